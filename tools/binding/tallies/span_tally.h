// Span tally: counts the outcomes of a run's spans, from the same facts that the monitors check.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <type_traits>
#include <variant>

#include "invariants/by_node.h"
#include "invariants/column.h"
#include "invariants/log_view.h"
#include "invariants/span_set.h"
#include "protocols/core/facts.h"
#include "protocols/core/fingerprint_map.h"
#include "protocols/core/variants.h"
#include "sim/report.h"
#include "tools/binding/tallies/span_waits.h"
#include "tools/binding/tallies/tier_tally.h"

namespace tools {

class SpanTally {
 public:
  SpanTally();
  SpanTally(const SpanTally&);
  SpanTally& operator=(const SpanTally&);
  ~SpanTally();

  // For a tally without a panel.
  template <class F>
  void On(core::NodeId node, const F& f) {
    own_logs_.Observe(node, f);
    On(node, f, own_logs_);
  }

  using Fact = std::variant<facts::SpanEmitted, facts::SpanConfirmed, facts::SpanDropped, facts::SpanAcknowledged,
                            facts::SpanStored, facts::StoreEmptied, facts::Crashed, facts::InCore,
                            facts::MembershipAdopted, facts::ChildStarted>;
  // `logs` must have observed the fact.
  using Logs = invariants::LogViews;
  void On(core::NodeId node, const facts::SpanEmitted&, const Logs& logs);
  void On(core::NodeId node, const facts::SpanConfirmed&, const Logs&);
  void On(core::NodeId node, const facts::SpanDropped& f, const Logs&);
  void On(core::NodeId, const facts::SpanAcknowledged&, const Logs& logs);
  void On(core::NodeId node, const facts::SpanStored&, const Logs& logs);
  void OnStored(core::NodeId node, const invariants::StoredRun& run, const Logs& logs) {
    stored_[logs.StoreOf(node)].MarkAll(run.words);
  }
  void On(core::NodeId node, const facts::StoreEmptied&, const Logs&);
  void On(core::NodeId node, const facts::Crashed&, const Logs& logs);
  void On(core::NodeId node, const facts::InCore&, const Logs& logs);
  void On(core::NodeId, const facts::MembershipAdopted& f, const Logs&) {
    if (!members_ || f.index >= members_->index) members_ = f;
  }
  void On(core::NodeId /*node*/, const facts::ChildStarted& f, const Logs& /*logs*/) {
    if (f.origin.caller != 0 && f.origin.caller != f.parent)
      counts_.broken_traces += broken_.insert(f.origin.request).second;
  }
  template <class F>
  void On(core::NodeId, const F&, const Logs&) {}

  sim::SpanCounts Counts() const;
  // With the lost spans and the timestamps, for which it needs the logs that observed the facts.
  [[nodiscard]] sim::SpanCounts Counts(const Logs& logs) const { return CountsWith({}, {}, logs); }
  // The same if each acknowledged span that no node holds in memory is lost, and not merely unread on a disk. None:
  // there is no such span.
  [[nodiscard]] std::optional<sim::SpanCounts> CountsIfUnheldAreLost(const Logs& logs) const;
  // The same for a backend whose store is hidden, so that only its answers show what it has.
  [[nodiscard]] sim::SpanCounts CountsByAnswers(const Logs& logs) const;
  [[nodiscard]] invariants::SpanSet LostSpans(const invariants::SpanLedger& ledger) const;

 private:
  [[nodiscard]] sim::SpanCounts CountsWith(const invariants::SpanSet& vanished, const invariants::SpanSet& unknown,
                                           const Logs& logs) const;
  [[nodiscard]] sim::SpanAccount AccountOf(const invariants::SpanSet& lost, const invariants::SpanSet& vanished,
                                           const invariants::SpanLedger& ledger) const;
  [[nodiscard]] sim::TraceCounts FatesOfTraces(const invariants::SpanSet& lost, const invariants::SpanSet& unknown,
                                               const invariants::SpanLedger& ledger) const;

  Logs own_logs_;
  sim::SpanCounts counts_;
  std::array<std::uint64_t, facts::kDiscardReasonNames.size()> dropped_{};
  invariants::ByNode<std::uint64_t> held_;  // by application: neither confirmed nor dropped
  invariants::SpanSet emitted_, acknowledged_, traces_;
  invariants::ByNode<invariants::SpanSet> waiting_;  // the spans of `held_`
  invariants::ByNode<invariants::SpanSet> stored_;
  std::set<core::NodeId> core_;
  std::optional<facts::MembershipAdopted> members_;  // the latest; none: the protocol announces no membership
  std::set<std::uint64_t> broken_;                   // requests
  invariants::SpanSet confirmed_, duplicated_;
  std::array<invariants::SpanSet, facts::kDiscardReasonNames.size()> given_up_{};  // by reason
  invariants::Column repeats_;  // by span: its further emissions, less its further arrivals
  std::uint64_t extra_copies_ = 0;
};

}  // namespace tools
