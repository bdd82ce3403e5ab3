// Span tally: counts the outcomes of a run's spans, from the same facts that the monitors check.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <type_traits>
#include <variant>

#include "absl/container/btree_set.h"
#include "invariants/node_set.h"
#include "protocols/core/facts.h"
#include "protocols/core/fingerprint_map.h"
#include "protocols/core/variants.h"
#include "sim/report.h"
#include "tools/tallies/tier_tally.h"

namespace tools {

// The state of one distinct span.
struct SpanTrack {
  invariants::NodeSet stored;
  bool acknowledged = false;
};

class SpanTally {
 public:
  SpanTally();
  SpanTally(const SpanTally&);
  SpanTally& operator=(const SpanTally&);
  ~SpanTally();

  void On(core::NodeId node, const facts::SpanEmitted& f);
  void On(core::NodeId node, const facts::SpanConfirmed&);
  void On(core::NodeId node, const facts::SpanDropped& f);
  void On(core::NodeId, const facts::SpanAcknowledged& f);
  void On(core::NodeId node, const facts::SpanStored& f);
  void On(core::NodeId node, const facts::StoreEmptied&);
  void On(core::NodeId node, const facts::Crashed&);
  void On(core::NodeId node, const facts::InCore&);
  void On(core::NodeId, const facts::MembershipAdopted& f) {
    if (!members_ || f.index >= members_->index) members_ = f;
  }
  template <class F>
  void On(core::NodeId, const F&) {}

  sim::SpanCounts Counts() const;

 private:
  sim::SpanCounts counts_;
  std::map<core::NodeId, std::uint64_t> held_;  // by application: neither confirmed nor dropped
  core::FingerprintMap<SpanTrack> spans_;
  absl::btree_set<facts::TraceId> traces_;
  std::set<core::NodeId> core_;
  std::optional<facts::MembershipAdopted> members_;  // the latest; none: the protocol announces no membership
};

// A panel that also counts spans.
template <class Panel>
class Tally : public Panel {
 public:
  using Panel::Panel;
  template <class Fact>
  void OnFact(core::NodeId node, const Fact& fact) {
    core::Visit([&](const auto& f) { Note(node, f); }, fact);
    Panel::OnFact(node, fact);
  }
  // See sim::Watcher.
  using Visited = std::conditional_t < requires { requires std::same_as<typename Panel::Visited, Panel>; }
  , Tally, void > ;
  template <class F>
  void OnAlternative(core::NodeId node, std::size_t index, const F& f) {
    Note(node, f);
    Panel::OnAlternative(node, index, f);
  }
  void OnEngineFact(core::NodeId node, const facts::Engine& fact) {
    core::Visit([&](const auto& f) { Note(node, f); }, fact);
    Panel::OnEngineFact(node, fact);
  }
  sim::SpanCounts Counts() const { return tally_.Counts(); }
  const SpanTally& tally() const { return tally_; }
  // Also forwards facts to `tiers`, unless it is null.
  void TallyTiers(TierTally* tiers) { tiers_ = tiers; }

 private:
  template <class F>
  void Note(core::NodeId node, const F& f) {
    tally_.On(node, f);
    if constexpr (core::AlternativeOf<F, TierTally::Fact> && requires { this->now(); }) {
      if (tiers_ != nullptr) tiers_->On(node, f, this->now(), this->logs().ledger());
    }
  }

  SpanTally tally_;
  TierTally* tiers_ = nullptr;
};

}  // namespace tools
