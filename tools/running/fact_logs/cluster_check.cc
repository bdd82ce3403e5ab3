#include "tools/running/fact_logs/cluster_check.h"

#include <algorithm>
#include <memory>
#include <set>
#include <span>
#include <utility>

#include "absl/strings/str_cat.h"
#include "invariants/dissemination/recovery_facts.h"
#include "invariants/ranges.h"
#include "tools/binding/catalog.h"
#include "tools/running/fact_logs/applicability.h"
#include "tools/running/fact_logs/causal_merge.h"

namespace tools::fact_logs {
namespace {

bool HasTypes(const runtime::FactLogHeader& header, std::span<const FactType* const> types) {
  // Logs of 0.4.0 and earlier lack this last type.
  if (types.size() > header.names.size() && types.back()->tag == invariants::TagOf<facts::UpdatesKnown>())
    types = types.first(types.size() - 1);
  const auto has_shape = [](const FactType* type, const std::string& shape) {
    return type->shape == nullptr || type->shape(runtime::kShapeDepth - 1) == shape;
  };
  return std::ranges::equal(types, header.names, {}, &FactType::name) &&
         std::ranges::equal(types, header.shapes, has_shape);
}

class ClusterCheck {
 public:
  ClusterCheck(const Protocol& protocol, std::map<std::uint32_t, NodeLog>& logs) : protocol_(protocol), logs_(logs) {
    const runtime::FactLogHeader& header = logs.begin()->second.first();
    report_.identity = header.identity;
    const bool has_spans = !HasTypes(header, protocol.fact_types);
    facts_.logged = has_spans ? protocol.span_fact_types : protocol.fact_types;
    if (has_spans) facts_.of_collectors = protocol.of_collectors.facts;
  }

  absl::StatusOr<ClusterReport> Run() {
    for (const auto& [node, log] : logs_) {
      for (const auto& [start, header] : log.headers()) {
        if (absl::Status accepted = Accept(log, start); !accepted.ok()) return accepted;
      }
    }
    SelectInvariants();
    auto gaps = MergeCausally(logs_, [this](std::uint32_t node, const Step& step) { return Take(node, step); });
    if (!gaps.ok()) return gaps.status();
    report_.gaps = *std::move(gaps);
    for (Seat& seat : seats_) {
      for (const invariants::Ruling& ruling : seat.monitor->AtEnd(views_)) {
        if (seat.monitor->Count(ruling)) NoteViolation(seat, "at the end of the logs");
      }
      report_.monitors.push_back(ReportOf(seat));
    }
    if (report_.outcome != sim::Outcome::kViolated) report_.reason = WhyInconclusive();
    if (report_.reason.empty()) report_.outcome = sim::Outcome::kHolds;
    return report_;
  }

 private:
  struct Seat {
    const invariants::Invariant* invariant;
    std::unique_ptr<invariants::Monitor> monitor;
  };

  absl::Status Accept(const NodeLog& log, std::uint64_t start) {
    const runtime::FactLogHeader& header = log.headers().at(start);
    sim::Plan plan;
    plan.nodes = header.identity.nodes;
    plan.config = header.parameters;
    const absl::Status valid =
        HasTypes(header, facts_.logged) ? protocol_.check(plan) : absl::InvalidArgumentError("its facts differ");
    if (!valid.ok()) {
      return absl::InvalidArgumentError(absl::StrCat(log.PathOf(start), " is of another version of ", protocol_.name,
                                                     " than this program: ", valid.message()));
    }
    for (const invariants::FactTag tag : protocol_.silent(plan)) facts_.silent.push_back(tag);
    return absl::OkStatus();
  }

  void SelectInvariants() {
    for (const invariants::Invariant& invariant : invariants::Catalogue()) {
      std::unique_ptr<invariants::Monitor> monitor = invariant.make();
      if (!Concerns(*monitor, facts_)) continue;
      if (const std::string why = WhyNotApplicable(invariant, *monitor, facts_); why.empty()) {
        seats_.push_back({&invariant, std::move(monitor)});
      } else {
        report_.not_applied.emplace(invariant.name, why);
      }
    }
  }

  absl::Status Take(std::uint32_t node, const Step& step) {
    if (step.end.entries == 0) return Start(node, step);
    const bool recovers = restarted_.erase(node) > 0;
    if (recovers) Tell(node, step, facts::RecoveryBegan{});
    for (const std::string& bytes : step.facts) {
      ++report_.facts;
      core::WireReader in{bytes};
      const std::uint64_t index = in.Varint();
      if (in.ok && index < facts_.logged.size()) {
        const FactType& type = *facts_.logged[index];
        const auto tell = [&](const void* fact) {
          if (const auto observe = invariants::LogViews::ObserverOf(type.tag))
            observe(fact, views_, core::NodeId{node}, {});
          Tell(node, step, type.tag, fact);
        };
        if (type.read == nullptr || type.read(in.rest, tell)) continue;
      }
      return absl::InvalidArgumentError(logs_.at(node).PathOf(step.end.start) + " has an invalid fact");
    }
    if (recovers) Tell(node, step, facts::RecoveryEnded{});
    return absl::OkStatus();
  }

  absl::Status Start(std::uint32_t node, const Step& step) {
    ++report_.starts;
    if (step.end.start == 1) return absl::OkStatus();
    views_.Observe(core::NodeId{node}, facts::Crashed{});
    Tell(node, step, facts::Crashed{});
    Tell(node, step, facts::Restarted{});
    restarted_.insert(node);
    return Accept(logs_.at(node), step.end.start);  // the log may have appeared during the merge
  }

  template <class F>
  void Tell(std::uint32_t node, const Step& step, const F& fact) {
    Tell(node, step, invariants::TagOf<F>(), &fact);
  }
  void Tell(std::uint32_t node, const Step& step, invariants::FactTag tag, const void* fact) {
    for (Seat& seat : seats_) {
      const invariants::Monitor::Handler handler = invariants::HandlerOfAnnounced(*seat.monitor, tag);
      if (handler != nullptr && handler(*seat.monitor, core::NodeId{node}, fact, views_, {}))
        NoteViolation(seat, "in " + logs_.at(node).PathOf(step.end.start));
    }
  }

  void NoteViolation(const Seat& seat, const std::string& where) {
    if (std::exchange(report_.outcome, sim::Outcome::kViolated) == sim::Outcome::kViolated) return;
    report_.reason = std::string(seat.invariant->name) + " failed first, " + where;
    if (!seat.invariant->shipped) report_.reason += " (if it relies on real time, give it kNeedsRealTimeOrder)";
  }

  [[nodiscard]] sim::MonitorReport ReportOf(const Seat& seat) const {
    const invariants::Monitor& monitor = *seat.monitor;
    sim::MonitorReport report{std::string(seat.invariant->name), sim::Outcome::kInconclusive, monitor.judged, ""};
    if (!monitor.violation.empty()) {
      report.outcome = sim::Outcome::kViolated;
      report.explanation = monitor.violation;
    } else if (!monitor.undecided.empty() || !report_.gaps.empty()) {
      report.undecided = true;
      report.explanation = monitor.undecided.empty() ? "facts are missing" : monitor.undecided;
    } else if (monitor.judged == 0) {
      const std::string_view no_occasion = monitor.NoOccasion(report_.identity.nodes);
      report.no_occasion = !no_occasion.empty();
      report.explanation = report.no_occasion ? no_occasion : sim::kJudgedNothing;
    } else {
      report.outcome = sim::Outcome::kHolds;
    }
    return report;
  }

  [[nodiscard]] std::string WhyInconclusive() const {
    if (!report_.gaps.empty()) return "facts are missing";
    if (std::ranges::none_of(report_.monitors, &sim::MonitorReport::judged)) return "no invariant made a check";
    for (const sim::MonitorReport& monitor : report_.monitors) {
      if (monitor.outcome != sim::Outcome::kHolds && !monitor.no_occasion)
        return monitor.name + ": " + monitor.explanation;
    }
    return "";
  }

  const Protocol& protocol_;
  std::map<std::uint32_t, NodeLog>& logs_;
  ClusterFacts facts_;
  invariants::LogViews views_;
  std::vector<Seat> seats_;
  std::set<std::uint32_t> restarted_;  // and has not made a step since
  ClusterReport report_;
};

}  // namespace

absl::StatusOr<ClusterReport> CheckCluster(const std::vector<std::string>& folders) {
  absl::StatusOr<std::map<std::uint32_t, NodeLog>> logs = OpenCluster(folders);
  if (!logs.ok()) return logs.status();
  const std::string name = logs->begin()->second.first().identity.protocol;
  const Protocol* protocol = FindProtocol(name);
  if (protocol != nullptr && protocol->silent) return ClusterCheck(*protocol, *logs).Run();
  return absl::InvalidArgumentError("the logs are of the protocol \"" + name +
                                    "\"; check them with the program that registers it under that name");
}

}  // namespace tools::fact_logs
