// Span waits: the steps of each span from its end until it is stored (sim/results/waits.h).
//
// A span's way has a leg at its application, and one at each tier. A leg lasts until the next one begins, and the
// export that ended it has its steps. That export may end after the span is stored, so a way is summed once it has them
// all.
#pragma once

#include <cstdint>
#include <optional>
#include <variant>
#include <vector>

#include "invariants/log_view.h"
#include "invariants/span_index.h"
#include "protocols/core/facts/span_facts.h"
#include "protocols/core/facts/tier_facts.h"
#include "sim/plan.h"
#include "sim/results/service_levels.h"
#include "sim/results/waits.h"

namespace tools {

class SpanWaits final : public sim::ExportObserver {
 public:
  using Fact = std::variant<facts::SpanEmitted, facts::SpanConfirmed, facts::SpanDropped, facts::SpanAccepted,
                            facts::SpanForwarded, facts::SpanDiscarded, facts::TraceDecided, facts::TraceFinalized,
                            facts::ProcessorChanged>;
  using Index = invariants::SpanIndex;

  // Follows the copies for `destination`. It keeps the steps of the span `told`, or else those of the slowest.
  SpanWaits(const sim::Plan& plan, facts::Destinations destination, std::optional<core::Fingerprint> told);

  void OnExport(std::uint32_t caller, const sim::ExportWait& wait, core::TrueTime now) override;
  // `index` must have selected the fact's span.
  void On(core::NodeId node, const facts::SpanEmitted& f, const Index& index, core::TrueTime now);
  void On(core::NodeId node, const facts::SpanConfirmed& f, const Index& index, core::TrueTime now);
  void On(core::NodeId node, const facts::SpanDropped& f, const Index& index, core::TrueTime now);
  void On(core::NodeId node, const facts::SpanAccepted& f, const Index& index, core::TrueTime now);
  void On(core::NodeId node, const facts::SpanForwarded& f, const Index& index, core::TrueTime now);
  void On(core::NodeId node, const facts::SpanDiscarded& f, const Index& index, core::TrueTime now);
  void On(core::NodeId node, const facts::TraceDecided& f, const Index& index, core::TrueTime now);
  void On(core::NodeId node, const facts::TraceFinalized& f, const Index& index, core::TrueTime now);
  void On(core::NodeId node, const facts::ProcessorChanged& f, const Index& index, core::TrueTime now);
  void OnStored(core::NodeId node, std::uint32_t span, core::TrueTime now);

  // The run ends. Fills `waits` and `told_wait`.
  void Finish(const Index& index, sim::ServiceLevels& levels);

 private:
  static constexpr std::uint32_t kNone = UINT32_MAX, kSpansOfBlock = 64;
  struct Leg {
    std::uint32_t node = kNone;  // kNone: the span has not come here
    std::uint32_t sent = kNone;  // its export, in `exports_`
    core::TrueTime arrived{}, held_until{};
  };
  // The ways of 64 consecutive spans, which mostly travel together.
  struct Block {
    std::uint64_t open = 0;  // a bit for each that is on its way
    std::vector<Leg> legs;
  };
  struct Export {
    sim::ExportWait wait;
    std::uint32_t users = 0;
  };

  [[nodiscard]] std::uint32_t LevelOf(core::NodeId node) const;
  Leg* WayOf(std::uint32_t span);
  Leg* CurrentWay(const Index& index);
  void Decide(core::NodeId node, const facts::TraceId& trace, const Index& index, core::TrueTime now);
  void Leave(core::NodeId node, const Index& index, core::TrueTime now);
  void SumIfComplete(std::uint32_t span);
  void Sum(std::uint32_t span);
  void AddSteps(const Leg& leg, core::TrueTime until, bool is_store);
  void Forget(std::uint32_t span);
  void Release(std::uint32_t sent);

  facts::Destinations destination_;
  std::optional<core::Fingerprint> told_;
  std::vector<std::uint32_t> levels_;  // by node up to the applications: 1 + its tier; 0 for a member
  std::uint32_t legs_of_way_;          // of the application, each tier, and the store

  std::vector<std::uint32_t> places_;  // by the block's number: in `blocks_`, or kNone
  std::uint32_t next_span_ = 0;
  std::vector<Block> blocks_;
  std::vector<Export> exports_ = std::vector<Export>(1);
  std::vector<std::uint32_t> free_blocks_, free_exports_;
  std::uint32_t last_export_ = 0, last_caller_ = kNone;
  core::TrueTime last_ended_{};
  std::vector<core::TrueTime> decided_at_;  // by trace
  std::uint32_t deciding_levels_ = 0;       // a bit for each

  sim::WaitSums sums_;
  std::vector<sim::WaitStep> steps_;  // of the way that is being summed, up to `summed_until_`
  core::TrueTime summed_until_{};
  std::uint32_t told_span_ = kNone;
  std::optional<sim::Wait> told_wait_;
};

}  // namespace tools
