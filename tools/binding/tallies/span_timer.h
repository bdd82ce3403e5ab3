// Span timer: times every span in true time, from its end until each sim::SpanStage.
//
// A span is everywhere at the first moment at which every healthy node of the backend has it. A node is healthy while
// it is up, not paused, and a member. A node behind a partition is healthy, since its queries would miss the span.
// After the storm, only the nodes of the healed core count.
//
// For example, a span ends at 1 s, n0 stores it at 2 s, and n1 at 3 s. If n2 crashes at 5 s without it, the span was
// stored after 1 s, and everywhere after 4 s.
//
// The timer keeps only the spans that are on their way, in blocks of 64 consecutive numbers.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <variant>
#include <vector>

#include "invariants/span_index.h"
#include "invariants/span_set.h"
#include "protocols/core/facts.h"
#include "protocols/core/facts/backend_facts.h"
#include "protocols/core/facts/tier_facts.h"
#include "protocols/core/membership.h"
#include "protocols/core/types.h"
#include "sim/plan.h"
#include "sim/results/service_levels.h"

namespace tools {

class SpanWaits;

class SpanTimer {
 public:
  using Fact =
      std::variant<facts::SpanEmitted, facts::SpanConfirmed, facts::SpanStored, facts::SpanFiled, facts::ReportMerged,
                   facts::SpanDiscarded, facts::StoreShared, facts::StoreEmptied, facts::Crashed, facts::Restarted,
                   facts::PauseChanged, facts::MembershipAdopted, facts::InCore>;

  // The place at which spans count as stored: the cluster, or a tier's own store.
  struct Backend {
    facts::Destinations destination = facts::kBackend;
    std::uint32_t first = 0, nodes = 0;
    bool has_replicas = false;  // each node gets every span
  };
  // The last two may be null. The plan must outlive the timer.
  SpanTimer(const sim::Plan& plan, Backend backend, sim::ServiceObserver* observer, SpanWaits* waits = nullptr);

  // `span` is the number of the fact's span, if it has one.
  void On(core::NodeId node, const facts::SpanEmitted& f, std::uint32_t span, core::TrueTime now);
  void On(core::NodeId node, const facts::SpanConfirmed& f, std::uint32_t span, core::TrueTime now);
  void On(core::NodeId node, const facts::SpanStored& f, std::uint32_t span, core::TrueTime now);
  void On(core::NodeId node, const facts::SpanFiled& f, std::uint32_t span, core::TrueTime now);
  void On(core::NodeId node, const facts::ReportMerged& f, std::uint32_t span, core::TrueTime now);
  void On(core::NodeId node, const facts::SpanDiscarded& f, std::uint32_t span, core::TrueTime now);
  void OnStored(core::NodeId node, invariants::SpanSet::Words spans, core::TrueTime now);

  void On(core::NodeId node, const facts::StoreShared& f, std::uint32_t span, core::TrueTime now);
  void On(core::NodeId node, const facts::StoreEmptied& f, std::uint32_t span, core::TrueTime now);
  void On(core::NodeId node, const facts::Crashed& f, std::uint32_t span, core::TrueTime now);
  void On(core::NodeId node, const facts::Restarted& f, std::uint32_t span, core::TrueTime now);
  void On(core::NodeId node, const facts::PauseChanged& f, std::uint32_t span, core::TrueTime now);
  void On(core::NodeId node, const facts::MembershipAdopted& f, std::uint32_t span, core::TrueTime now);
  void On(core::NodeId node, const facts::InCore& f, std::uint32_t span, core::TrueTime now);

  // A hidden store has acknowledged these spans. It has lost the first, and nobody has asked it for the second.
  void CountUnreturned(const invariants::SpanSet& lost, const invariants::SpanSet& unknown);
  // The run ends, and `lost` will never be stored. Fills `delays` and `late_spans`. Call it once.
  void Finish(const invariants::SpanSet& lost, const invariants::SpanIndex& index, core::TrueTime now,
              sim::ServiceLevels& levels);

 private:
  static constexpr std::uint32_t kSpansOfBlock = 64;
  static constexpr std::uint32_t kNone = UINT32_MAX;

  struct Block {
    std::array<core::TrueTime, kSpansOfBlock> ended{};
    std::array<std::uint8_t, kSpansOfBlock> regions{};
    std::array<std::uint64_t, sim::kSpanStageNames.size()> pending{};  // by stage, a bit for each span
    std::uint32_t word = 0;                                            // as in invariants::SpanSet
    std::uint32_t spreading = kNone;                                   // its place in `spreading_`
  };
  // A block with spans that some nodes have, and others lack.
  struct Spreading {
    std::uint32_t block = 0;
    std::uint32_t lagging = 0;        // the node that last lacked one of them, and so is asked first
    std::vector<std::uint64_t> held;  // by node
  };
  // The spans of one region, beside the limit.
  struct Lateness : sim::LateSpans {
    invariants::SpanSet in_time{};
    core::Duration latest_delay{};
    std::uint32_t latest_span = kNone;
  };
  enum Ailment : std::uint8_t { kDown = 1, kPaused = 2, kRemoved = 4, kOutsideCore = 8 };

  Block* BlockOf(std::uint32_t word);
  void Store(core::NodeId node, invariants::SpanSet::Word spans, core::TrueTime now);
  void Spread(Block& block, std::uint64_t spans, core::TrueTime now);
  void Reach(Block& block, sim::SpanStage stage, std::uint64_t spans, core::TrueTime now);
  void Count(const Block& block, std::uint32_t bit, const sim::ServiceObserver::Span& span, bool is_late);
  void Release(Block& block);
  [[nodiscard]] sim::LateSpans WorstLateness(const invariants::SpanIndex& index) const;
  void SetAilment(core::NodeId node, Ailment ailment, bool has_it, core::TrueTime now);
  void CatchUp(core::TrueTime now);

  const sim::Plan& plan_;
  Backend backend_;
  sim::ServiceObserver* observer_;
  SpanWaits* waits_;
  std::uint32_t first_application_;
  std::optional<sim::SpanStage> limited_;  // the stage of Plan::max_delay

  invariants::SpanSet emitted_;
  std::vector<std::uint32_t> places_;  // by word: in `blocks_`, or kNone
  std::vector<Block> blocks_;
  std::vector<std::uint32_t> free_blocks_;
  std::vector<Spreading> spreading_;  // the first `spreading_count_` are in use
  std::uint32_t spreading_count_ = 0;

  std::vector<std::uint8_t> ailments_;     // by node of the backend
  std::optional<core::Index> membership_;  // the index of `members_`
  core::Membership members_;
  bool has_core_ = false;
  core::TrueTime changed_at_ = core::TrueTime::max();  // of `ailments_`, until CatchUp has looked at them

  std::vector<sim::SpanDelays::ByStage> delays_;  // by region
  std::vector<Lateness> late_;                    // likewise
};

}  // namespace tools
