// The answers as one JSON object. docs/reference/json.md lists its names.
#include "tools/reports/text/json_fields.h"
#include "tools/sizing/answers_report.h"

namespace tools::sizing {
namespace {

class AnswersWriter {
 public:
  explicit AnswersWriter(const Subject& subject) : subject_(subject) {}

  std::string Take(const Answers& answers) {
    out_.BeginObject();
    out_.Text("scenario", subject_.scenario.plan.name);
    out_.Whole("rate", answers.rate);
    out_.Flag("interrupted", answers.is_interrupted);
    List("answers", answers.answers);
    List("presumed", answers.presumed);
    List("requirements", answers.requirements);
    List("assumed", Assumptions(subject_));
    List("not_modelled", NotModelled(subject_));
    List("notes", subject_.notes);
    out_.EndObject();
    return out_.Take();
  }

 private:
  void Write(const Answer& answer) {
    out_.BeginObject();
    WriteFields(answer.stress);
    answer.sample.empty() ? out_.Text("skipped", answer.skipped)
                          : out_.Text("variant", RunName(subject_, answer.stress));
    if (answer.limit) {
      out_.Whole("holds", answer.limit->holds);
      List("holds_by_seed", answer.limit->by_seed);
    }
    List("runs", answer.sample);
    Optional("limit", answer.diagnosis.limit);
    Optional("cure", answer.diagnosis.cure);
    if (answer.limit && !answer.limit->is_complete) out_.Flag("budget_ended", true);
    out_.EndObject();
  }

  void Write(const Cure& cure) {
    out_.BeginObject();
    out_.Flag("complete", cure.complete);
    if (cure.stress.amount != 0) out_.Whole("amount", cure.stress.amount);
    if (!cure.obstacle.empty()) out_.Text("obstacle", cure.obstacle);
    List("changes", cure.changes);
    List("runs", cure.sample);
    if (cure.lacks_budget) out_.Flag("budget_ended", true);
    out_.EndObject();
  }

  void Write(const Trial& trial) {
    out_.BeginObject();
    out_.Whole("seed", trial.seed);
    out_.Time("load_ns", trial.load);
    out_.Whole("emitted", trial.emitted);
    out_.Whole("lost", trial.lost);
    out_.Whole("in_flight", trial.in_flight);
    out_.Whole("split", trial.split);
    out_.Whole("partial", trial.partial);
    List("losses", trial.causes);
    if (!trial.doubt.empty()) out_.Text("inconclusive", trial.doubt);
    if (trial.too_early > 0) out_.Whole("decided_too_early", trial.too_early);
    if (trial.is_cut) out_.Flag("ended_at_first_loss", true);
    Optional("growth", trial.growth);
    WriteDelay(trial.delays);
    out_.EndObject();
  }

  // Until a span is stored. A percentile is null if it is among the spans that never were.
  void WriteDelay(const sim::Delays& delays) {
    const auto write = [this](std::string_view key, core::Duration delay) {
      if (delay != sim::Delays::kNever) return out_.Time(key, delay);
      out_.Key(key);
      out_.Null();
    };
    out_.Key("delay");
    out_.BeginObject();
    write("median_ns", delays.Median());
    write("p99_ns", delays.Percentile(99));
    write("longest_ns", delays.Longest());
    out_.EndObject();
  }

  void Write(const Growth& growth) {
    out_.BeginObject();
    out_.Text("tier", growth.tier);
    out_.Text("backlog", BacklogName(subject_, growth));
    out_.Whole("per_minute", growth.per_minute);
    out_.EndObject();
  }

  void Write(const Margin& margin) {
    out_.BeginObject();
    out_.Text("of", margin.of == Margin::Of::kLatency ? "backend_latency_ms" : "span_size");
    out_.Whole("assumed", margin.assumed);
    out_.Whole("holds", margin.limit.holds);
    if (margin.limit.fails != 0) {
      out_.Whole("fails", margin.limit.fails);
      out_.Key("run");
      Write(margin.limit.failure);
    }
    if (!margin.limit.is_complete) out_.Flag("budget_ended", true);
    out_.EndObject();
  }

  void Write(const KnownDefect& defect) {
    out_.BeginObject();
    out_.Text("tier", defect.tier);
    out_.Text("version", kCollectorVersion);
    out_.Text("title", defect.title);
    out_.Text("effect", defect.effect);
    out_.EndObject();
  }

  void Write(const std::pair<const LossCause, std::uint64_t>& loss) {
    out_.BeginObject();
    out_.Text("tier", loss.first.first);
    out_.Text("reason", loss.first.second);
    out_.Whole("spans", loss.second);
    out_.EndObject();
  }

  void Write(const Setting& setting) {
    const Spelling spelling = Spell(subject_, setting);
    out_.BeginObject();
    out_.Text("file", spelling.file);
    out_.Whole("line", spelling.line);
    out_.Text("key", spelling.key);
    out_.Text("value", spelling.value);
    if (!spelling.hint.empty()) out_.Text("hint", spelling.hint);
    out_.Text("field", setting.path());
    out_.EndObject();
  }

  void Write(const Requirement& requirement) {
    constexpr std::array kVerdicts{"met", "inconclusive", "missed"};
    out_.BeginObject();
    WriteFields(requirement.stress);
    out_.Text("verdict", kVerdicts.at(static_cast<std::size_t>(requirement.fulfilment)));
    if (!requirement.gaps.empty()) List("not_modelled", requirement.gaps);
    if (!requirement.doubt.empty()) out_.Text("inconclusive", requirement.doubt);
    if (!requirement.margins.empty()) List("margins", requirement.margins);
    if (!requirement.defects.empty()) List("known_defects", requirement.defects);
    Optional("growth", requirement.growth);
    out_.EndObject();
  }

  void WriteFields(const Stress& stress) {
    out_.Text("question", NameOf(stress.question));
    if (stress.tier >= 0) out_.Text("tier", subject_.scenario.plan.tiers[stress.tier].name);
    if (stress.amount != 0) out_.Whole("amount", stress.amount);
  }
  void Write(const std::string& text) { out_.String(scenarios::Printable(text)); }
  void Write(std::uint64_t number) { out_.NumberAsString(number); }

  template <class Range>
  void List(const char* key, const Range& elements) {
    out_.Key(key);
    out_.BeginArray();
    for (const auto& element : elements) Write(element);
    out_.EndArray();
  }
  template <class T>
  void Optional(const char* key, const std::optional<T>& value) {
    if (!value) return;
    out_.Key(key);
    Write(*value);
  }

  const Subject& subject_;
  FieldWriter out_;
};

}  // namespace

std::string AnswersJson(const Subject& subject, const Answers& answers) { return AnswersWriter(subject).Take(answers); }

}  // namespace tools::sizing
