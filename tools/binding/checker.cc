#include "tools/binding/checker.h"

#include "sim/engine/world.h"
#include "tools/binding/workloads/workload_driver.h"
#include "tools/inputs/histories/history_recorder.h"

namespace tools {
namespace {

void AddMonitor(const std::string& name, const invariants::Monitor& monitor, std::uint32_t nodes, sim::Report& report) {
  sim::internal::ReportMonitor(name, monitor.judged, monitor.violation, monitor.undecided, monitor.NoOccasion(nodes),
                               monitor.details.settle_needed, report);
  const bool is_final = !monitor.violation.empty() && monitor.details.work == core::Details::Work::kNone;
  if (!is_final) report.monitors.back().work = monitor.work;
  report.monitors.back().is_hopeless = monitor.violation.empty() && monitor.details.is_hopeless;
}

}  // namespace

invariants::Announcer AnnouncerOf(const core::NodeType& type) {
  return {type.fact_tags, type.clients.takes_requests, type.clients.describe_request != nullptr, false,
          type.has_backlogs};
}

PanelChecker::PanelChecker(const invariants::Announcer& announcer, const std::vector<invariants::FactTag>& silent)
    : panel_(announcer, silent) {}
PanelChecker::~PanelChecker() = default;

void PanelChecker::TakeCallsFrom(WorkloadDriver* driver) {
  driver_ = driver;
  if (driver != nullptr) panel_.AddObserver(driver->Attach(panel_));
}

void PanelChecker::OnFact(core::NodeId node, const core::Any& fact) {
  if (const auto* stored = recorder_ != nullptr ? fact.If<facts::ValueStored>() : nullptr) {
    recorder_->At(panel_.now());
    recorder_->On(node, *stored);
  }
  panel_.OnFact(node, fact.place(), fact.value());
}

void PanelChecker::OnEngineFact(core::NodeId node, const facts::Engine& fact) {
  if (recorder_ != nullptr) {
    recorder_->At(panel_.now());
    recorder_->OnEngineFact(node, fact);
  }
  panel_.OnEngineFact(node, fact);
}

std::optional<core::ClientCall> PanelChecker::NextCall(const sim::RequestDraw& draw, std::uint32_t& server) {
  if (driver_ == nullptr) return std::nullopt;
  return driver_->Ask(draw, server);
}

void PanelChecker::EndCall(core::RequestId id, const core::ClientResult& result, core::NodeId server) {
  if (driver_ != nullptr) driver_->End(id, result, server);
}

void PanelChecker::Prepare(const sim::Plan& plan) {
  if (!plan.until.empty()) panel_.GoOnTo(plan.until);
  panel_.Expect(plan.violates);
  for (const sim::KnownGap& gap : plan.known_gaps) panel_.GoPast(gap.monitor);
  for (const sim::Caveat& caveat : plan.caveats) {
    if (caveat.kind == sim::Caveat::Kind::kExcuse) panel_.Excuse(caveat.monitors, caveat.text);
  }
  for (const std::string_view name : plan.without) panel_.Excuse({&name, 1}, "it is in expect.without");
  if (const std::optional<std::string> only = sim::internal::OnlyAlarmOf(plan)) panel_.KeepAlarmOf(*only);
}

const std::string* PanelChecker::EndEvent(const sim::World& world) {
  if (panel_.FindNextAlarm() <= panel_.now()) panel_.OnHealth(world.Health());
  const invariants::Panel::Seat* seat = panel_.broken();
  return seat != nullptr ? &seat->name : nullptr;
}

void PanelChecker::JudgeEnd() {
  if (recorder_ != nullptr) {
    recorder_->At(panel_.now());
    for (std::uint32_t node = 0; node < panel_.logs().members(); ++node) {
      if (!panel_.logs().IsMember(core::NodeId{node})) recorder_->Removed(core::NodeId{node});
    }
    recorder_->AtEnd();
  }
  panel_.AtEnd();
}

sim::Checker::Broken PanelChecker::broken() const {
  const invariants::Panel::Seat* seat = panel_.broken();
  if (seat == nullptr) return {};
  return {&seat->name, &seat->monitor->violation, panel_.broken_at(), seat->monitor->kind, &seat->monitor->details};
}

void PanelChecker::ReportMonitors(std::uint32_t nodes, sim::Report& report) {
  report.monitors.reserve(panel_.seats().size());
  for (const invariants::Panel::Seat& seat : panel_.seats()) AddMonitor(seat.name, *seat.monitor, nodes, report);
}

void PanelChecker::PreviewEnd(std::uint32_t nodes, sim::Report& report) {
  panel_.PreviewEnd(
      [&](const std::string& name, const invariants::Monitor& monitor) { AddMonitor(name, monitor, nodes, report); });
}

}  // namespace tools
