// Each line of a story about a send, an answer, a drop or a holder agrees with the recorded packets and states.
//
// The oracle reads the printed sentences, as a person does. It shares no code with tools/reports/explaining/.
#include <algorithm>
#include <cstdlib>
#include <map>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/strings/match.h"
#include "absl/strings/str_split.h"
#include "gtest/gtest.h"
#include "sim/observers/timeline.h"
#include "tests/harness/regex.h"
#include "tools/binding/observer.h"
#include "tools/reports/explaining/explanation.h"
#include "tools/reports/explaining/story.h"
#include "tools/running/names.h"

namespace story_truth_test {
namespace {

using absl::StrContains;
using Packet = sim::Timeline::Packet;

// The spans of a run, and the events in which the engine has delivered each.
struct Deliveries {
  std::vector<facts::SpanEmitted> spans;
  std::map<core::Fingerprint, std::set<std::uint64_t>> events;

  void On(core::NodeId /*node*/, const facts::SpanEmitted& f, core::TrueTime /*now*/) { spans.push_back(f); }
  void On(core::NodeId /*node*/, const facts::SpanCarried& f, core::TrueTime /*now*/) {
    events[f.content].insert(core::ThisThreadsCheckContext().event + 1);
  }
};

struct Ruling {
  std::string rule;  // empty: the sentence is about something else
  bool is_true = true;
};

struct Oracle {
  const sim::Report& report;
  std::string span{};  // its fingerprint
  std::set<std::uint64_t> carried{};
  const sim::Timeline& timeline = *report.timeline;

  [[nodiscard]] Ruling Check(std::uint64_t event, const std::string& sentence) const {
    static const std::regex kHears(R"(^(\S+) hears from (\S+): )"), kReceives(R"(^(\S+) receives the span from (\S+))"),
        kSends(R"(^(\S+) sends the span to (\S+) \(([^;)]+))"), kLoses(R"(^(\S+) sends ([a-z]\S+) .*\(([^,(]+).*\)$)"),
        kAnswers(R"(^(\S+) (?:acknowledges|sends a (\w+) error for) the span(?: to (\S+))?)"),
        kGets(R"(^(\S+) gets (?:the acknowledgement of|a (\w+) error from) (\S+))"), kDrops(R"(^(\S+) drops )"),
        kHolds(R"(^(\S+) still holds )");
    std::smatch m;
    const auto is = [&](const std::regex& pattern) { return std::regex_search(sentence, m, pattern); };
    if (is(kHears)) {
      return {"hears", Any(m[2], m[1], [&](const Packet& p) {
                return p.delivered == event && m.suffix().str().starts_with(TextOf(p));
              })};
    }
    if (is(kReceives))
      return {"receives",
              carried.contains(event) && Any(m[2], m[1], [&](const Packet& p) { return p.delivered == event; })};
    if (is(kAnswers))
      return {"answers " + m[2].str(),
              Any(m[1], m[3], [&](const Packet& p) { return p.sent == event && IsAnswer(p, m[2]); })};
    if (is(kGets))
      return {"gets " + m[2].str(),
              Any(m[3], m[1], [&](const Packet& p) { return p.delivered == event && IsAnswer(p, m[2]); })};
    if (const bool is_export = is(kSends); is_export || is(kLoses)) {
      return {is_export ? "sends" : "loses", Any(m[1], m[2], [&](const Packet& p) {
                return p.sent == event && (!is_export || TextOf(p).starts_with("Export{")) &&
                       sim::Timeline::kFateNames.at(static_cast<std::size_t>(p.fate)) == m[3].str();
              })};
    }
    if (is(kDrops)) return {"drops", Drops(m[1], event)};
    return is(kHolds) ? Ruling{"holds", Holds(m[1], event)} : Ruling{};
  }

  // Checks the first message after each "sends". A long message is cut.
  [[nodiscard]] Ruling CheckEffects(std::uint64_t event, const std::string& node, const std::string& effects) const {
    static const std::regex kSends(R"((?:(after a sync, sends|a sync releases)|sends) (.+?)(?:\.\.\.)? to ([^ ,;]+))");
    Ruling ruling;
    std::smatch m;
    for (std::string rest = effects; ruling.is_true && std::regex_search(rest, m, kSends); rest = m.suffix()) {
      ruling = {m[1].matched ? "sends later" : "sends now", Any(node, m[3], [&](const Packet& p) {
                  return (m[1].matched ? IsLaterSync(p.sent, event) : p.sent == event) &&
                         TextOf(p).starts_with(m[2].str());
                })};
    }
    return ruling;
  }

 private:
  [[nodiscard]] std::string NameOf(std::uint32_t place) const {
    return place < timeline.nodes ? tools::NameOfNode(report.node_names, place)
                                  : "c" + std::to_string(place - timeline.nodes);
  }
  [[nodiscard]] std::string TextOf(const Packet& p) const {
    return tools::WithNodeNames(ContentOf(timeline, p), report.node_names);
  }
  [[nodiscard]] bool Any(const std::string& from, const std::string& to,
                         absl::FunctionRef<bool(const Packet&)> test) const {
    return std::ranges::any_of(timeline.packets, [&](const Packet& p) {
      return test(p) && NameOf(p.from) == from && (to.empty() || NameOf(p.to) == to);
    });
  }
  [[nodiscard]] bool IsLaterSync(std::uint64_t sync, std::uint64_t event) const {
    return sync > event && timeline.events[sync].kind == sim::Timeline::Kind::kSync;
  }

  // Whether the packet gives this error, or none, for an export that had brought the span to its sender.
  [[nodiscard]] bool IsAnswer(const Packet& answer, const std::string& error) const {
    const std::vector<std::string> words = absl::StrSplit(TextOf(answer), absl::ByAnyChar("{ "));
    if (words[0] != "ExportAnswer" && words[0] != "ExportRefused") return false;
    if (error != (words[2] == "Ok" ? "" : words[2] == "permanent" ? "permanent" : "retryable")) return false;
    return Any(NameOf(answer.to), NameOf(answer.from), [&](const Packet& p) {
      return p.delivered <= answer.sent && carried.contains(p.delivered) &&
             TextOf(p).starts_with("Export{" + words[1] + " ");
    });
  }

  [[nodiscard]] bool Drops(const std::string& node, std::uint64_t event) const {
    return std::ranges::any_of(timeline.events[event].entries, [&](const sim::Entry& entry) {
      return (entry.type == "SpanDropped" || entry.type == "SpanDiscarded") &&
             NameOf(core::Number(entry.node)) == node && StrContains(entry.content, span) &&
             !StrContains(entry.content, "Duplicate");
    });
  }

  [[nodiscard]] bool Holds(const std::string& node, std::uint64_t event) const {
    std::map<std::string, std::string> fields;
    for (const sim::Timeline::Change& change : timeline.changes) {
      if (change.event <= event && NameOf(change.node) == node) fields[timeline.fields[change.field]] = change.value;
    }
    if (StrContains(fields.at("tier"), " spans")) return !StrContains(fields.at("tier"), " 0 spans");
    return fields.at("application.exporter.sending") != "-" || fields.at("application.finished") != "[]";
  }
};

class StoryTruth : public testing::Test {
 protected:
  static std::uint64_t Seeds(std::uint64_t usual) {
    const char* const wanted = std::getenv("FAULTLINE_STORIES");
    return wanted != nullptr ? std::stoull(wanted) : usual;
  }

  // The run ends early, so that spans are left on their way.
  static tools::Experiment Drawn(const std::string& scenario, const std::string& protocol, std::uint64_t seed) {
    const auto loaded = tools::Load(scenario, {"cluster.protocol=" + protocol});
    tools::Experiment experiment = tools::ForSeed(tools::Prepare(loaded.value(), "").value(), seed).value();
    experiment.scenario.plan.max_events = 300 + seed * 137 % 900;
    return experiment;
  }

  void CheckStory(const tools::story::Story& story, const Oracle& oracle) {
    for (const tools::story::Line* line : story.Choose(tools::story::kAllLines)) {
      const std::string sentence = story.Sentence(*line), node = sentence.substr(0, sentence.find(' '));
      for (const Ruling& ruling :
           {oracle.Check(line->event, sentence),
            oracle.CheckEffects(line->event, node, line->lanes.size() == 1 ? line->effects : "")}) {
        ASSERT_TRUE(ruling.is_true) << "event " << line->event << ": " << sentence << " => " << line->effects;
        rules_.insert(ruling.rule);
      }
    }
  }
  void ExpectChecked(const std::vector<std::string>& rules) const {
    for (const std::string& rule : rules) EXPECT_TRUE(rules_.contains(rule)) << rule;
  }

 private:
  std::set<std::string> rules_;
};

TEST_F(StoryTruth, OfRandomTiers) {
  for (std::uint64_t seed = 1; seed <= Seeds(20); ++seed) {
    const tools::Experiment experiment = Drawn("tier_swarm", "raft", seed);
    Deliveries deliveries;
    tools::Observer<Deliveries, std::variant<facts::SpanEmitted, facts::SpanCarried>> observer({&deliveries});
    const sim::Report run =
        tools::Run(experiment, {.seed = seed, .seeks_causes = false, .span_observer = &observer}).value();
    for (std::size_t third = 0; third < 3 && !deliveries.spans.empty(); ++third) {
      const facts::SpanEmitted& span = deliveries.spans[deliveries.spans.size() * third / 3];
      // Several reports of one span would share its story.
      if (std::ranges::count(deliveries.spans, span.span, &facts::SpanEmitted::span) > 1) continue;
      SCOPED_TRACE(testing::Message() << "seed " << seed << ", span " << std::hex << span.span);
      const auto told = tools::Explain(experiment, seed,
                                       {.runs = 0,
                                        .timeline = sim::TimelineOptions{.fields_from_event = run.events},
                                        .question = {.span = span.span},
                                        .steps = false,
                                        .seeks_causes = false});
      CheckStory(*told.value().story, {told->report, core::Text(span.content), deliveries.events[span.content]});
    }
  }
  ExpectChecked({"receives", "sends", "answers ", "answers retryable", "gets ", "gets retryable", "drops", "holds"});
}

TEST_F(StoryTruth, OfRandomProtocols) {
  const std::vector<std::string> protocols{"raft", "multi_paxos", "zab", "gossip", "swim", "two_phase_commit"};
  for (std::uint64_t seed = 1; seed <= Seeds(6); ++seed) {
    SCOPED_TRACE(seed);
    const tools::Experiment experiment = Drawn("swarm", protocols[seed % protocols.size()], seed);
    const std::uint64_t last = tools::Run(experiment, {.seed = seed, .seeks_causes = false}).value().events;
    const auto told = tools::Explain(
        experiment, seed, {.runs = 0, .question = {.events = {last}}, .steps = false, .seeks_causes = false});
    CheckStory(*told.value().story, {told->report});
  }
  ExpectChecked({"hears", "loses", "sends now", "sends later"});
}

TEST_F(StoryTruth, TheOracleRejectsFalseLines) {
  sim::Report report;
  report.timeline = std::make_shared<sim::Timeline>();
  sim::Timeline& timeline = *report.timeline;
  timeline.nodes = 2;
  timeline.events.resize(2);
  timeline.events[1].entries = {{.content = "Export{7 shop(1 spans)}"},
                                {.type = "SpanDiscarded", .content = "SpanDiscarded{abc 1 Duplicate}"}};
  timeline.packets = {{.from = 1, .delivered = 1, .fate = sim::Timeline::Fate::kDelivered, .text = ""},
                      {.to = 1, .sent = 1, .text = "ExportAnswer{7 Ok 0}"}};
  timeline.fields = {"tier"};
  timeline.changes = {{.value = "Node{Running, 0 spans}"}};
  const Oracle oracle{report, "abc", {1}};
  EXPECT_TRUE(oracle.Check(1, "n0 acknowledges the span to n1").is_true);
  for (const char* sentence :
       {"n0 sends a retryable error for the span to n1", "n0 drops the span: it holds an equal copy",
        "n0 still holds the span", "n1 gets the acknowledgement of n0 for the span", "n1 receives the span from n0",
        "n0 sends the span to n1 (still in flight)", "n0 hears from n1: Vote{t1}",
        "n0 sends n1 2 messages (lost by the link)"})
    EXPECT_FALSE(oracle.Check(1, sentence).is_true) << sentence;
  EXPECT_FALSE(oracle.CheckEffects(1, "n0", "after a sync, sends ExportAnswer{7 Ok 0} to n1").is_true);
}

}  // namespace
}  // namespace story_truth_test
