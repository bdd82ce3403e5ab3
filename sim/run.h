// Run: one world with its passive observers: monitors, recording, limits.
//
// A run stops at the first violation, at the end of the plan, when the event budget is used up, or on request. It
// returns a Report.
//
// With `keep_going`, a violation does not end the run: each monitor checks to the end and keeps its first violation.
// Later violations mean less, because one broken guarantee breaks those that depend on it. They still show which
// invariants failed in that run. The reported violation is the first that is not a known gap, or else the first.
//
// With `Plan::settles_until_done`, a run that would end with work pending gets more time (more_time.h). Copies of the
// monitors show whether it would, so a run that needs no more time is the same as with a fixed `settle`.
//
// With `Plan::until`, the run continues until that monitor is violated. Other violations count only if it never is.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/core/details.h"
#include "sim/engine/nodes.h"
#include "sim/observers/observer.h"
#include "sim/plan.h"
#include "sim/report.h"
#include "sim/run_options.h"

namespace sim {

class World;
struct ActiveFault;
struct Physics;

// The invariants of one run, as the run loop needs them. tools/binding/checker.h has the real ones.
class Checker : public Observer {
 public:
  // The monitor whose violation counts.
  struct Broken {
    const std::string* name = nullptr;  // null: there is none
    const std::string* violation = nullptr;
    core::NodeId node{};
    std::uint32_t kind = 0;
    const core::Details* details = nullptr;
  };

  // Before the start: applies the plan's expectations and excuses.
  virtual void Prepare(const Plan& plan) = 0;
  // The run has broken the assumption under which this fact was promised.
  virtual void Withdraw(const Exclusion& lapsed) = 0;
  // An event before this time needs no EndEvent. The reference stays valid, and each fact may change its value.
  [[nodiscard]] virtual const core::TrueTime& next_look() const = 0;
  // After an event: tells the monitors whose alarm is due. Returns `broken().name`.
  virtual const std::string* EndEvent(const World& world) = 0;
  virtual void JudgeEnd() = 0;

  [[nodiscard]] virtual Broken broken() const = 0;
  [[nodiscard]] virtual bool GoesOn() const = 0;
  virtual void ReportMonitors(std::uint32_t nodes, Report& report) = 0;
  // Like JudgeEnd and ReportMonitors, but changes no monitor.
  virtual void PreviewEnd(std::uint32_t nodes, Report& report) = 0;
  [[nodiscard]] virtual std::string WhyAbsent(const std::string& monitor) const = 0;
  [[nodiscard]] virtual std::span<const Silenced> silenced() const = 0;
};

Report Run(const std::shared_ptr<const Plan>& plan, Nodes nodes, Checker& checker, const RunOptions& options);

namespace internal {

std::vector<FaultReport> ReportFaults(const std::vector<ActiveFault>& windows, const Physics& physics);
std::vector<FaultWindow> ReportWindows(const std::vector<ActiveFault>& windows, core::Duration now);
void ReportMonitor(const std::string& name, std::uint64_t judged, const std::string& violation,
                   const std::string& undecided, std::string_view no_occasion, core::Duration settle_needed,
                   Report& report);

// A scenario that waits for a violation must get it before an alarm ends the run. Returns the only invariant that keeps
// its alarm, which may be none (""). Unset: all do.
std::optional<std::string> OnlyAlarmOf(const Plan& plan);

}  // namespace internal
}  // namespace sim
