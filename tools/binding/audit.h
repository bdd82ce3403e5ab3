// Audit: after the faults, reads every acknowledged trace at the nodes of the healed core.
//
// A trace is due in the last fifth of the time to settle, once the horizon has passed since the faults and since its
// last acknowledgement. Its round asks all nodes in one instant, so that no read repairs another. A round without any
// answer is repeated. So is one with a short answer, whenever the run gets more time.
//
// The audit only chooses the queries. A reader sends them, and the invariants judge the answers.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <queue>
#include <tuple>
#include <utility>
#include <variant>
#include <vector>

#include "invariants/answer_view.h"
#include "invariants/panel.h"
#include "protocols/collector/reading.h"
#include "sim/plan.h"
#include "tools/binding/observer.h"

namespace tools {

class TraceAudit final : public collector::Auditor {
 public:
  // `plan` has readers, and must outlive the audit. The `servers` take queries. At most `window` rounds are open.
  TraceAudit(const sim::Plan& plan, std::uint64_t seed, std::vector<core::NodeId> servers, std::size_t window)
      : plan_(plan), seed_(seed), servers_(std::move(servers)), window_(window) {}
  TraceAudit(const TraceAudit&) = delete;
  TraceAudit& operator=(const TraceAudit&) = delete;

  // Call it before the run starts, and add the result to the panel as an observer.
  invariants::Monitor& Watch(const invariants::Panel& panel) {
    panel_ = &panel;
    return healing_;
  }

  core::Duration TakeDue(core::List<Query>& due) override;
  // At the end of the time to settle: whether the run needs more for the audit.
  bool AsksForTime();

  // The answers learn of the healing only if someone listens, and a run may have no invariants.
  static void On(core::NodeId /*node*/, const auto& /*fact*/, core::TrueTime /*now*/) {}

 private:
  using AnswerView = invariants::AnswerView;
  // Its time, whether the trace is of the sample, a number that the seed draws, and the trace's place in the view.
  using Due = std::tuple<core::TrueTime, bool, std::uint64_t, std::uint32_t>;
  struct Progress {
    bool is_busy = false;  // it is due, or its round is open
    bool is_begun = false;
    std::uint32_t failures = 0;  // rounds in a row
  };

  [[nodiscard]] const AnswerView* Healed() const;
  [[nodiscard]] core::TrueTime ReadyAt(const AnswerView::Trace& trace) const;
  void Schedule(std::uint32_t place, core::TrueTime at);
  void Update();
  void RepeatShortAndFailed();
  void CloseRound(std::uint32_t place);
  void OpenRound(std::uint32_t place, core::List<Query>& due);

  const sim::Plan& plan_;
  const std::uint64_t seed_;
  const std::vector<core::NodeId> servers_;
  const std::size_t window_;
  const invariants::Panel* panel_ = nullptr;
  Observer<TraceAudit, std::variant<facts::TimeToSettle, facts::InCore>> healing_{{this}};

  std::vector<Progress> traces_;
  std::priority_queue<Due, std::vector<Due>, std::greater<>> due_;
  std::vector<std::uint32_t> open_;
  std::size_t listed_ = 0;  // of AnswerView::to_audit
  std::uint32_t begun_ = 0;
  std::size_t next_server_ = 0;
  std::optional<core::TrueTime> began_;
  core::Duration given_{};  // the time to settle, as last seen
  bool has_given_up_ = false;
};

}  // namespace tools
