// The answers as text: a few lines for each, then the changes that they refer to, the assumptions and the verdicts.
//
// Several answers often share a change. Each change is therefore printed once, under a number.
#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "tools/reports/text/columns.h"
#include "tools/sizing/answers_report.h"
#include "tools/support/number_text.h"

namespace tools::sizing {
namespace {

constexpr const char* kBudgetAdvice = "; a larger --budget looks closer";

std::string AmountText(Question question, std::uint64_t amount) {
  if (question == Question::kPeak) return Grouped(amount) + " spans/s";
  return amount % 60 == 0 && amount > 0 ? absl::StrCat(amount / 60, "m") : absl::StrCat(amount, "s");
}

// "12..40 spans". Empty if the count is always 0.
std::string SpreadText(const Sample& sample, std::uint64_t Trial::*count, const std::string& unit) {
  const auto [least, most] = std::ranges::minmax(sample, {}, count);
  if (most.*count == 0) return "";
  return (least.*count == most.*count ? "" : Grouped(least.*count) + "..") + Count(most.*count, unit);
}

// A run without a loss proves nothing if the model has guessed a setting that decides the result.
std::string LosslessText(const Subject& subject) {
  const auto is_guess = [](const Gap& gap) { return gap.MaySave(Question::kSteady); };
  return std::ranges::any_of(subject.options.gaps, is_guess) ? "loss unknown (none in the model)" : "no loss";
}

std::string DamageText(const Subject& subject, const Sample& sample) {
  const Trial& worst = sample[Worst(sample)];
  std::string text = worst.lossless() ? LosslessText(subject) : "inconclusive: " + worst.doubt;
  if (worst.growth) text = "not steady, but " + LosslessText(subject) + " yet";
  if (worst.lost > 0)
    text = (worst.doubt.empty() && !worst.is_cut ? "loses " : "loses at least ") +
           SpreadText(sample, &Trial::lost, "span");
  const std::string split = SpreadText(sample, &Trial::split, "trace");
  const std::string partial = SpreadText(sample, &Trial::partial, "trace");
  if (!split.empty()) text += ", splits " + split;
  if (!partial.empty() && worst.lost == 0) text += ", " + partial + " partial";
  const std::string wanted = SpreadText(sample, &Trial::too_early, "wanted trace");
  if (!wanted.empty()) text += ", " + wanted + " decided too early";
  return text;
}

// Only for runs without a loss, in which every span has arrived.
std::string DelayText(const sim::Delays& delays) {
  return absl::StrCat("stored after ", Rounded(delays.Median()), " (median), ", Rounded(delays.Percentile(99)),
                      " (99th percentile), at most ", Rounded(delays.LongestEnded()));
}

std::string CausesText(const Sample& sample) {
  std::vector<std::string> causes;
  for (const auto& [tier, reason] : CausesOf(sample)) causes.push_back(absl::StrCat(reason, " at ", tier));
  return causes.empty() ? "" : " (" + absl::StrJoin(causes, ", ") + ")";
}

std::string LimitText(const Subject& subject, const Answer& answer) {
  const Question question = answer.stress.question;
  const Limit& limit = *answer.limit;
  std::string text =
      limit.holds == 0 ? "none found without loss" : LosslessText(subject) + " at " + AmountText(question, limit.holds);
  if (question == Question::kPeak) text += " for " + core::FormatDuration(answer.load);
  if (!limit.is_complete) return text + kBudgetAdvice;
  if (limit.fails == 0)
    return text + ", the most that was tried; " + (question == Question::kPeak ? "--peak" : "--survives") +
           " tries more";
  return limit.holds == 0 ? text : text + " on every seed";
}

std::string LabelOf(const Subject& subject, const Stress& stress) {
  constexpr std::array kLabels{"no fault", "backend outage", "peak",     "rolling restart",
                               "kill",     "power failure",  "scale-out"};
  std::string label = kLabels.at(static_cast<std::size_t>(stress.question));
  if (stress.tier < 0) return label;
  const sim::TierPlan& tier = subject.scenario.plan.tiers[stress.tier];
  if (stress.question == Question::kRestart && tier.nodes > kMostRestarted)
    absl::StrAppend(&label, " of ", kMostRestarted);
  return tier.name + ": " + label;
}

std::string FailureWithoutFault(const Subject& subject, const Sample& steady) {
  if (steady.empty()) return "";
  const Trial& worst = steady[Worst(steady)];
  if (worst.lost > 0) return "; spans are lost even without a fault";
  return worst.growth ? "; " + BacklogName(subject, *worst.growth) + " grows even without a fault" : "";
}

std::string VerdictIn(const Style& style, const Subject& subject, const Requirement& requirement,
                      const Sample& steady) {
  const std::array words{style.Good("met"), style.Doubtful("inconclusive"), style.Bad("NOT MET")};
  const Stress& stress = requirement.stress;
  return absl::StrCat(words.at(static_cast<std::size_t>(requirement.fulfilment)), ": ", LabelOf(subject, stress),
                      stress.amount == 0 ? "" : " of " + AmountText(stress.question, stress.amount), " without loss",
                      requirement.fulfilment == Fulfilment::kMissed ? FailureWithoutFault(subject, steady) : "");
}

class AnswersPage {
 public:
  AnswersPage(const Subject& subject, const Answers& answers, const OutputOptions& output)
      : subject_(subject), answers_(answers), output_(output) {}

  std::string Text() {
    if (answers_.answers.empty()) return Heading() + Verdicts();
    std::ptrdiff_t previous = 0;
    for (const Answer& answer : answers_.answers) {
      const std::ptrdiff_t first = std::ssize(rows_);
      AddAnswer(answer);
      if (answer.stress.question == Question::kPower) FoldIfRepeated(previous, first);
      previous = first;
    }
    std::string text = Heading() + Flush();
    AddChanges();
    text += Flush();
    AddAssumptions();
    AddLines("not modelled", NotModelled(subject_));
    AddLines("note", subject_.notes);
    AddViews();
    return text + Flush() + Verdicts();
  }

 private:
  [[nodiscard]] std::string Heading() const {
    std::string text;
    for (const sim::TierPlan& tier : subject_.scenario.plan.tiers) {
      if (!subject_.options.backends.contains(tier.name)) text += tier.name + " (" + Count(tier.nodes, "node") + "), ";
    }
    if (const std::size_t backends = subject_.options.outage_targets.size(); backends > 1)
      text += Count(backends, "backend") + ", each of which counts its own losses, ";
    const SeedRange seeds = subject_.options.seeds;
    return absl::StrCat(text, Grouped(answers_.rate), " spans/s, ",
                        seeds.first == seeds.last ? absl::StrCat("seed ", seeds.first)
                                                  : absl::StrCat("seeds ", seeds.first, "..", seeds.last,
                                                                 "; a range is from the best seed to the worst"),
                        "\n");
  }

  void AddAnswer(const Answer& answer) {
    const std::string label = LabelOf(subject_, answer.stress);
    const Sample& sample = answer.sample;
    if (sample.empty()) return Add(label, "not simulated: " + answer.skipped);
    const bool is_steady = answer.stress.question == Question::kSteady;
    const std::string damage = DamageText(subject_, sample) + CausesText(sample);
    if (answer.limit) {
      Add(label, LimitText(subject_, answer));
      const std::uint64_t fails = answer.limit->fails, shown = answer.stress.amount;
      if (fails != 0 && fails != shown)
        Add("  at " + AmountText(answer.stress.question, fails), DamageText(subject_, {answer.limit->failure}));
      if (fails != 0) Add("  at " + AmountText(answer.stress.question, shown), damage);
    } else {
      Add(label,
          is_steady ? damage + " in " + core::FormatDuration(std::ranges::min(sample, {}, &Trial::load).load) : damage);
    }
    if (is_steady || answer.limit) AddDelay(sample);
    if (const auto& growth = sample[Worst(sample)].growth) Add("", GrowthText(*growth));
    if (answer.diagnosis.limit) Add("  limit", SettingText(*answer.diagnosis.limit, "not set"));
    if (answer.diagnosis.cure) AddCure(*answer.diagnosis.cure);
    if (is_steady && !answers_.presumed.empty() && answers_.questions > 1)
      Add("", "All answers below presume this fix.");
  }

  void AddDelay(const Sample& sample) {
    const sim::Delays delays = DelaysOf(sample);
    if (delays.count() > 0 && delays.never() == 0) Add("  delay", DelayText(delays));
  }

  // The arguments are the first rows of the last two answers.
  void FoldIfRepeated(std::ptrdiff_t previous, std::ptrdiff_t last) {
    const auto same_text = [](const auto& a, const auto& b) { return a.back() == b.back(); };
    const auto middle = rows_.begin() + last;
    if (middle + 1 == rows_.end() || !std::equal(rows_.begin() + previous, middle, middle, rows_.end(), same_text))
      return;
    middle->back() = "the same";
    rows_.erase(middle + 1, rows_.end());
  }

  void AddCure(const Cure& cure) {
    const std::string goal =
        cure.stress.amount == 0 ? "" : " for " + AmountText(cure.stress.question, cure.stress.amount);
    const std::string effect =
        cure.changes.empty() ? "" : "with " + Numbers(cure.changes) + ": " + DamageText(subject_, cure.sample);
    if (cure.complete) {
      Add("  fix" + goal, effect);
      if (cure.stress.amount != 0) AddDelay(cure.sample);
      return;
    }
    const char* const none = cure.lacks_budget ? "not known; a larger --budget seeks one" : "none found";
    const std::string why = cure.obstacle.empty() ? none : "none, since " + cure.obstacle;
    Add("  fix" + goal, effect.empty() ? why : why + "; " + effect);
  }

  // "[1-3,7]"
  std::string Numbers(const Settings& changes) {
    for (const Setting& change : changes) {
      if (std::ranges::count(changes_, change) == 0) changes_.push_back(change);
    }
    const auto has = [&](std::size_t i) { return i < changes_.size() && std::ranges::count(changes, changes_[i]) > 0; };
    std::vector<std::string> ranges;
    for (std::size_t i = 0; i < changes_.size(); ++i) {
      if (!has(i)) continue;
      const std::size_t first = i;
      while (has(i + 1)) ++i;
      ranges.push_back(first == i ? absl::StrCat(i + 1) : absl::StrCat(first + 1, "-", i + 1));
    }
    return "[" + absl::StrJoin(ranges, ",") + "]";
  }

  void AddChanges() {
    for (std::size_t i = 0; i < changes_.size(); ++i) {
      const std::string hint = Spell(subject_, changes_[i]).hint;
      Add(absl::StrCat("[", i + 1, "]"), SettingText(changes_[i], "remove it") + (hint.empty() ? "" : "  # " + hint));
    }
  }

  [[nodiscard]] std::string SettingText(const Setting& setting, const char* if_empty) const {
    const auto [file, line, key, value, hint] = Spell(subject_, setting);
    const std::string place = WithoutFolder(line > 0 ? absl::StrCat(file, ":", line) : file);
    if (file.empty() && !value.empty()) return key + "=" + value;
    return absl::StrCat(place, place.empty() ? "" : " ", key, ": ", value.empty() ? if_empty : value);
  }

  // A folder that holds all the files tells the reader nothing.
  [[nodiscard]] std::string WithoutFolder(const std::string& text) const {
    if (!subject_.imported || output_.verbose) return text;
    const std::vector<std::string>& files = subject_.imported->files;
    const std::string folder = files.front().substr(0, files.front().rfind('/') + 1);
    const auto is_inside = [&](const std::string& path) { return path.starts_with(folder); };
    return is_inside(text) && std::ranges::all_of(files, is_inside) ? text.substr(folder.size()) : text;
  }

  void AddAssumptions() {
    std::vector<std::string> lines = Assumptions(subject_, output_.verbose);
    if (!output_.verbose) lines.emplace_back("--verbose shows the option that changes each assumption");
    AddLines("assumed", lines);
  }

  void AddViews() {
    std::vector<std::string> names;
    for (const Answer& answer : answers_.answers) {
      if (!answer.sample.empty()) names.push_back(RunName(subject_, answer.stress));
    }
    const bool is_saved = !subject_.saved.empty();
    const std::string run = (is_saved ? subject_.saved : "runs.txtpb") + ":" + names[names.size() > 1 ? 1 : 0];
    Add("see a run",
        absl::StrCat(is_saved ? "" : "add --save runs.txtpb, then: ", ProgramName(), " view ", ShellQuoted(run)));
    if (is_saved)
      Add("", absl::StrCat(absl::StrJoin(names, " "), "; add ", kChangedRun, " to a name for its run with the fix"));
  }

  [[nodiscard]] std::string Verdicts() const {
    std::string text = answers_.requirements.empty() ? "" : "\n";
    const Sample steady = answers_.answers.empty() ? Sample{} : answers_.answers.front().sample;
    for (const Requirement& requirement : answers_.requirements) {
      absl::StrAppend(&text, VerdictIn(StyleOf(output_.color), subject_, requirement, steady), "\n");
      for (const std::string& line : RemarksOn(requirement))
        absl::StrAppend(&text, "  ", scenarios::Printable(line), "\n");
    }
    return text;
  }

  [[nodiscard]] std::vector<std::string> RemarksOn(const Requirement& requirement) const {
    std::vector<std::string> lines;
    if (!requirement.doubt.empty()) lines.push_back(requirement.doubt);
    for (const std::string& gap : requirement.gaps) lines.push_back("not modelled: " + WithoutFolder(gap));
    if (requirement.fulfilment != Fulfilment::kMet || answers_.answers.empty()) return lines;
    if (requirement.delays.count() > 0) lines.push_back("spans are " + DelayText(requirement.delays));
    const Answer& steady = answers_.answers.front();
    if (const std::string traces = SpreadText(steady.sample, &Trial::too_early, "trace"); !traces.empty()) {
      const auto& limit = steady.diagnosis.limit;
      lines.push_back("but the sampler drops " + traces + " that its policies want" +
                      (limit ? ": see " + SettingText(*limit, "not set") : ""));
    }
    if (requirement.growth) lines.push_back("but not for long: " + GrowthText(*requirement.growth));
    for (const Margin& margin : requirement.margins) lines.push_back(MarginText(margin));
    for (const auto& [tier, title, effect] : requirement.defects)
      lines.push_back(
          absl::StrCat("known defect of Collector ", kCollectorVersion, " at ", tier, ": ", title, ": ", effect));
    return lines;
  }

  [[nodiscard]] std::string MarginText(const Margin& margin) const {
    const bool is_latency = margin.of == Margin::Of::kLatency;
    const auto amount = [&](std::uint64_t value) {
      return is_latency ? core::FormatDuration(std::chrono::milliseconds(value)) : Count(value, "byte");
    };
    const Limit& limit = margin.limit;
    std::string text =
        absl::StrCat(is_latency ? "backend latency: " : "span size: ",
                     is_latency || margin.assumed > 0 ? amount(margin.assumed) : "no padding", " assumed");
    if (limit.holds > margin.assumed) text += ", still met at " + amount(limit.holds);
    if (limit.fails == 0) return text + (limit.is_complete ? ", the most that was tried" : kBudgetAdvice);
    const Trial& failure = limit.failure;
    text += "; at " + amount(limit.fails);
    if (failure.lost > 0) return text + " spans are lost" + CausesText({failure});
    return text + (failure.growth ? " " + BacklogName(subject_, *failure.growth) + " grows"
                                  : " inconclusive: " + failure.doubt);
  }

  [[nodiscard]] std::string GrowthText(const Growth& growth) const {
    const std::string name = BacklogName(subject_, growth);
    if (growth.kind == Growth::Kind::kTimeouts) return name + " grows, and no export is answered in time";
    if (growth.per_minute == 0) return name + " grows until it is full";
    return absl::StrCat(name, " grows by ",
                        Count(growth.per_minute, growth.kind == Growth::Kind::kSampler ? "trace" : "span"),
                        " a minute");
  }

  void Add(const std::string& label, const std::string& text) { rows_.push_back({label, scenarios::Printable(text)}); }
  void AddLines(std::string label, const std::vector<std::string>& lines) {
    constexpr std::size_t kWidth = 116;  // short lines share a row
    for (const std::string& whole : lines) {
      const std::string line = WithoutFolder(whole);
      if (label.empty() && rows_.back().back().size() + line.size() < kWidth) {
        rows_.back().back() += "; " + scenarios::Printable(line);
      } else {
        Add(std::exchange(label, ""), line);
      }
    }
  }
  std::string Flush() { return rows_.empty() ? "" : "\n" + AlignedColumns(std::exchange(rows_, {})); }

  const Subject& subject_;
  const Answers& answers_;
  const OutputOptions& output_;
  std::vector<std::vector<std::string>> rows_;
  Settings changes_;  // in the order of their numbers
};

}  // namespace

std::string VerdictText(const Subject& subject, const Requirement& requirement, const Sample& steady) {
  return VerdictIn({}, subject, requirement, steady);
}

std::string AnswersText(const Subject& subject, const Answers& answers, const OutputOptions& output) {
  return AnswersPage(subject, answers, output).Text();
}

}  // namespace tools::sizing
