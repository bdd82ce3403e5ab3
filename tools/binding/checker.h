// PanelChecker: connects a run to the panel of its invariants, and to the history and the calls of its clients.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "invariants/panel.h"
#include "sim/run.h"

namespace tools {

class HistoryRecorder;
class WorkloadDriver;

// Without tiers, a workload or supplied facts.
invariants::Announcer AnnouncerOf(const core::NodeType& type);

class PanelChecker : public sim::Checker {
 public:
  // See invariants::Panel.
  PanelChecker(const invariants::Announcer& announcer, const std::vector<invariants::FactTag>& silent);
  ~PanelChecker() override;

  // Both may be null. The panel must have the driver's invariant.
  void RecordHistory(HistoryRecorder* recorder) { recorder_ = recorder; }
  void TakeCallsFrom(WorkloadDriver* driver);

  invariants::Panel& panel() { return panel_; }
  [[nodiscard]] const invariants::Panel& panel() const { return panel_; }

  void OnTime(core::TrueTime now) final { panel_.OnTime(now); }
  void OnFact(core::NodeId node, const core::Any& fact) override;
  void OnEngineFact(core::NodeId node, const facts::Engine& fact) override;
  std::optional<core::ClientCall> NextCall(const sim::RequestDraw& draw, std::uint32_t& server) final;
  void EndCall(core::RequestId id, const core::ClientResult& result, core::NodeId server) final;

  void Prepare(const sim::Plan& plan) final;
  void Withdraw(const sim::Exclusion& lapsed) final { panel_.Withdraw(lapsed.fact); }
  [[nodiscard]] const core::TrueTime& next_look() const final { return panel_.next_look(); }
  const std::string* EndEvent(const sim::World& world) final;
  void JudgeEnd() override;

  [[nodiscard]] Broken broken() const final;
  [[nodiscard]] bool GoesOn() const final { return panel_.GoesOn(); }
  void ReportMonitors(std::uint32_t nodes, sim::Report& report) final;
  void PreviewEnd(std::uint32_t nodes, sim::Report& report) final;
  [[nodiscard]] std::string WhyAbsent(const std::string& monitor) const final { return panel_.WhyAbsent(monitor); }
  [[nodiscard]] std::span<const sim::Silenced> silenced() const final { return panel_.silenced(); }

 private:
  invariants::Panel panel_;
  HistoryRecorder* recorder_ = nullptr;
  WorkloadDriver* driver_ = nullptr;
};

}  // namespace tools
