// Through the format: an adapter for our own Raft and SWIM. It turns their facts into the lines of JSON that a program
// would write, and judges those as a program's. Both ways must give the same verdict.
#pragma once

#include <algorithm>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "absl/strings/str_cat.h"
#include "tests/harness/typed.h"
#include "tools/binding/observer.h"
#include "tools/programs/facts/fact_rules.h"
#include "tools/running/experiment.h"

namespace harness {

struct TwoVerdicts {
  std::string as_protocol{};  // the violated invariant, if the format offers it
  std::set<std::string> as_program{};
  std::string explanation{};  // of the first of those, or why its facts stopped

  // A program's report may begin with the cause of the protocol's violation.
  [[nodiscard]] bool agree() const {
    return as_protocol.empty() ? as_program.empty() && explanation.empty() : as_program.contains(as_protocol);
  }
};

class FormatAdapter {
 public:
  using Heard = std::variant<facts::EpochEntered, facts::VoteCast, facts::LeaderElected, facts::LogRecovered,
                             facts::EntryAppended, facts::LogTruncated, facts::MatchAdvanced, facts::Committed,
                             facts::EntryApplied, facts::SnapshotRestored, facts::MembershipAdopted,
                             facts::ViewRecovered, facts::IncarnationTaken, facts::MemberAnswered, facts::MemberAccused,
                             facts::MemberDeclaredDead, facts::MemberSeen, facts::Crashed, facts::Halted,
                             facts::DiskReplaced, facts::InCore, facts::Closing, facts::TimeToSettle>;

  FormatAdapter(std::uint32_t nodes, bool is_of_swim) : members_(nodes) {
    using enum sim::programs::FactKind;
    for (const auto kind : is_of_swim ? std::vector{kIncarnation, kMember, kAccuse, kDeclare, kAnswered}
                                      : std::vector{kTerm, kVote, kLeader, kAppend, kTruncate, kSnapshot, kRecovered,
                                                    kCommit, kApply, kMatch}) {
      facts_->written.Add(kind);
      facts_->all.Add(kind);
    }
    facts_->nodes = nodes;
    facts_->saves_before_commit = true;
    plan_.programs = std::make_shared<sim::programs::ProgramsPlan>(
        sim::programs::ProgramsPlan{.machines = std::vector<sim::programs::MachinePlan>(1), .facts = facts_});
    for (const auto tag : invariants::internal::kTagsOf<tools::programs::Fact>) setup_.silent.push_back(tag);
    setup_.silent.push_back(invariants::TagOf<facts::Vitals>());
    SelectFactRules(setup_);
    announcements_.emplace(*facts_, sim::programs::KernelPlan{});
    panel_.emplace(AnnouncerOf<tools::programs::Node>(), setup_.silent);
    rules_.emplace(setup_, *announcements_, *panel_);
  }

  template <class F>
  void On(core::NodeId node, const F& fact, core::TrueTime now) {
    if (!is_expressible_) return;
    constexpr bool kIsOfLoad =
        core::AlternativeOf<F, std::variant<facts::EntryAppended, facts::MembershipAdopted, facts::SnapshotRestored>>;
    if (loading_ && (!kIsOfLoad || loading_->node != node || now != now_)) EndLoad();
    panel_->OnTime(now_ = now);
    if constexpr (core::AlternativeOf<F, facts::Engine>) {
      Take(node, fact);
      panel_->OnEngineFact(node, fact);
      rules_->OnEngineFact(node, fact);
    } else {
      Take(node, fact);
    }
  }

  // Nothing: the run has changed its members or lost a disk, which the format cannot say.
  std::optional<TwoVerdicts> Compare(const sim::Report& report) {
    if (loading_) EndLoad();
    const std::string violated = report.violation ? report.violation->monitor : "";
    const bool has_ended = !report.violation || !report.violation->node;
    if (!is_expressible_ || !report.cut_short.empty() || (report.violation && !rules_->Has(violated)))
      return std::nullopt;
    if (has_ended) panel_->AtEnd();
    TwoVerdicts verdicts{violated};
    for (const auto& seat : panel_->seats()) {
      if (!rules_->Has(seat.name) || seat.monitor->violation.empty()) continue;
      verdicts.as_program.insert(seat.name);
      if (verdicts.explanation.empty()) verdicts.explanation = seat.monitor->violation;
    }
    if (announcements_->is_misused()) verdicts.explanation = announcements_->Shortfall({}, {});
    return verdicts;
  }

 private:
  struct Member {
    bool runs = false;
    std::uint64_t term = 0;
    std::optional<facts::VoteCast> vote{};
  };
  // The protocol announces a log entry by entry, and then the snapshot. A program has the opposite order.
  struct Load {
    core::NodeId node{};
    bool is_start = false;
    std::uint64_t last = 0;
    std::vector<std::string> lines{};
  };

  static std::string Line(const char* fact, const std::string& fields = "") {
    return absl::StrCat(R"({"fact":")", fact, "\"", fields, "}");
  }
  static std::string Number(const char* name, std::uint64_t value) { return absl::StrCat(",\"", name, "\":", value); }
  static std::string Text(const char* name, const std::string& value) {
    return absl::StrCat(",\"", name, "\":\"", value, "\"");
  }
  template <class F>
  static std::string Entry(const F& f) {
    return Number("index", f.index.value) + Number("term", f.epoch.value) + Text("digest", core::ToHex(f.command));
  }
  static std::string At(core::LocalTime time) {
    constexpr std::chrono::hours kBeforeAnyClock(24 * 365 * 100);
    return Number("at_ms", static_cast<std::uint64_t>((time.time_since_epoch() + kBeforeAnyClock) /
                                                      std::chrono::milliseconds(1)));
  }

  void Emit(core::NodeId node, const tools::programs::Fact& fact) {
    panel_->OnFact(node, fact.index(), core::internal::HeldBy(fact));
    rules_->OnFact(node, fact);
  }
  void Write(core::NodeId node, const std::string& line) {
    announcements_->Take({core::Number(node), now_}, tools::programs::ReadStatement(line).value(), line,
                         [&](const tools::programs::Fact& fact) { Emit(node, fact); });
  }
  void Start(core::NodeId node) {
    if (std::exchange(members_.at(core::Number(node)).runs, true)) return;
    Emit(node, facts::LibraryStarted{});
    announcements_->OnStart(core::Number(node), now_, [&](const tools::programs::Fact& fact) { Emit(node, fact); });
    has_just_started_ = true;
  }
  void EndLoad() {
    const Load load = *std::exchange(loading_, std::nullopt);
    const Member& member = members_[core::Number(load.node)];
    // The protocol does not say which vote it has read from its disk.
    if (const auto vote = member.vote; load.is_start && vote && vote->epoch.value == member.term)
      Take(load.node, *vote);
    for (const std::string& line : load.lines) Write(load.node, line);
    Write(load.node, load.is_start ? Line("recovered") : Line("truncate", Number("from", load.last + 1)));
  }

  void Take(core::NodeId node, const facts::EpochEntered& f) {
    Start(node);
    members_[core::Number(node)].term = f.epoch.value;
    Write(node, Line("term", Number("term", f.epoch.value)));
  }
  void Take(core::NodeId node, const facts::VoteCast& f) {
    members_[core::Number(node)].vote = f;
    Write(node, Line("vote", Number("term", f.epoch.value) + Text("for", core::Text(f.candidate))));
  }
  void Take(core::NodeId node, const facts::LeaderElected& f) {
    Write(node, Line("leader", Number("term", f.epoch.value)));
  }
  void Take(core::NodeId node, const facts::LogRecovered& f) {
    loading_ = {node, std::exchange(has_just_started_, false), f.base.value};
  }
  void Take(core::NodeId node, const facts::EntryAppended& f) {
    if (!loading_) return Write(node, Line("append", Entry(f)));
    loading_->lines.push_back(Line("append", Entry(f)));
    loading_->last = f.index.value;
  }
  void Take(core::NodeId node, const facts::SnapshotRestored& f) {
    const std::string line = Line("snapshot", Number("index", f.index.value) + Number("term", f.epoch.value));
    if (!loading_) return Write(node, line);
    loading_->lines.insert(loading_->lines.begin(), line);
    EndLoad();
  }
  void Take(core::NodeId node, const facts::LogTruncated& f) {
    Write(node, Line("truncate", Number("from", f.from.value)));
  }
  void Take(core::NodeId node, const facts::Committed& f) {
    Write(node, Line("commit", Number("index", f.index.value)));
  }
  void Take(core::NodeId node, const facts::EntryApplied& f) { Write(node, Line("apply", Entry(f))); }
  void Take(core::NodeId node, const facts::MatchAdvanced& f) {
    Write(node, Line("match", Text("follower", core::Text(f.follower)) + Number("index", f.match.value) +
                                  Number("next", f.next.value)));
  }
  void Take(core::NodeId /*node*/, const facts::MembershipAdopted& f) {
    is_expressible_ = f.membership == core::Membership::Of(facts_->nodes, facts_->nodes);
  }

  void Take(core::NodeId node, const facts::ViewRecovered& f) {
    facts_->min_suspicion = f.least_suspicion - std::chrono::milliseconds(1);  // the times are rounded
    is_expressible_ = f.members == facts_->nodes;
    Start(node);
    for (std::uint32_t other = 0; other < f.members; ++other) Take(node, facts::MemberSeen{core::NodeId{other}, {}});
  }
  void Take(core::NodeId node, const facts::IncarnationTaken& f) {
    Write(node, Line("incarnation", Number("incarnation", f.incarnation.value)));
  }
  void Take(core::NodeId node, const facts::MemberAnswered& f) {
    Write(node, Line("answered", Text("member", core::Text(f.member))));
  }
  void Take(core::NodeId node, const facts::MemberAccused& f) {
    Write(node, Line("accuse", Text("member", core::Text(f.member))));
  }
  void Take(core::NodeId node, const facts::MemberDeclaredDead& f) {
    Write(node, Line("declare", Text("member", core::Text(f.member)) + At(f.at)));
  }
  void Take(core::NodeId node, const facts::MemberSeen& f) {
    constexpr std::array kStatuses{"alive", "suspect", "dead", "left"};
    Write(node, Line("member", Text("member", core::Text(f.member)) + Number("incarnation", f.incarnation.value) +
                                   Text("status", kStatuses.at(static_cast<std::size_t>(f.status))) + At(f.at)));
  }

  void Take(core::NodeId node, const facts::Crashed& /*f*/) {
    if (core::Number(node) < members_.size()) members_[core::Number(node)].runs = false;
  }
  void Take(core::NodeId /*node*/, const facts::DiskReplaced& /*f*/) { is_expressible_ = false; }
  template <class F>
  static void Take(core::NodeId /*node*/, const F& /*f*/) {}

  std::shared_ptr<sim::programs::FactsPlan> facts_ = std::make_shared<sim::programs::FactsPlan>();
  sim::Plan plan_;
  tools::Job job_{.plan = &plan_, .traffic = nullptr};
  tools::programs::Setup setup_{job_, plan_};
  std::optional<tools::programs::Announcements> announcements_;
  std::optional<invariants::Panel> panel_;
  std::optional<tools::programs::FactRules> rules_;
  std::vector<Member> members_;
  std::optional<Load> loading_;
  core::TrueTime now_{};
  bool has_just_started_ = false, is_expressible_ = true;
};

// Nothing: the format cannot describe this run, or does not offer the invariant that it violates.
inline std::optional<TwoVerdicts> RunThroughFormat(const tools::Experiment& experiment, std::uint64_t seed) {
  const absl::StatusOr<tools::Experiment> drawn = tools::ForSeed(experiment, seed);
  if (!drawn.ok() || drawn->scenario.plan.nodes > core::Membership::kChangeable) return std::nullopt;
  FormatAdapter adapter(drawn->scenario.plan.nodes, drawn->protocol->name == "swim");
  tools::Observer<FormatAdapter, FormatAdapter::Heard> observer({&adapter});
  const absl::StatusOr<sim::Report> report =
      tools::Run(*drawn, {.seed = seed, .seeks_causes = false, .span_observer = &observer});
  return report.ok() ? adapter.Compare(*report) : std::nullopt;
}

}  // namespace harness
