// What the replicated logs look like from outside, rebuilt from facts.
//
// A log is kept as a chain: the fingerprint at index i covers entries 1 to i
// with their epochs. Two logs agree up to i if and only if their chains at i are
// equal, so every comparison of whole prefixes costs one comparison of two
// words. Since facts wait for the disk, a view shows what is durable.
//
// A snapshot stands for the beginning of a log, and nobody tells of entries that it
// stands for: up to there a log is what is committed, which is kept here as one more
// chain. Who votes is kept as well, since what a majority holds depends on it.
#pragma once

#include <algorithm>
#include <cstdint>

#include "invariants/by_index.h"
#include "invariants/slot_view.h"
#include "protocols/core/boxed.h"
#include "protocols/core/facts.h"
#include "protocols/core/fingerprint.h"
#include "protocols/core/membership.h"
#include "protocols/core/pool.h"
#include "protocols/core/quorum.h"
#include "protocols/core/tier_facts.h"
#include "protocols/core/variants.h"

namespace invariants {

struct Link {
  core::Epoch epoch;
  std::uint64_t chain{};  // of this entry and all before it
};

struct LogView {
  ByIndex<Link> links;   // entry i is links[i - 1]
  core::Index base;      // up to here a snapshot stands for it
  bool followed = true;  // the entry told of last came right after the one before it

  std::uint64_t size() const { return links.size(); }
  std::uint64_t ChainAt(core::Index index) const { return index.value == 0 ? 0 : links[index.value - 1].chain; }
  bool Holds(core::Index index, std::uint64_t chain) const {
    return index.value <= links.size() && ChainAt(index) == chain;
  }

  // An entry that does not follow the last one is left out, for log matching to
  // judge. The size does not tell: the log may hold another entry at that place.
  void Append(const facts::EntryAppended& f) {
    followed = f.index.value == links.size() + 1;
    if (followed) links.push_back({f.epoch, Next(ChainAt({links.size()}), f)});
  }
  void Truncate(core::Index from) {
    if (from.value >= 1) links.CutTo(from.value - 1);
  }

  static std::uint64_t Next(std::uint64_t before, const facts::EntryAppended& f) {
    core::Fingerprint chain{before, f.epoch.value};
    chain.Mix(f.command.high);
    chain.Mix(f.command.low);
    return chain.high ^ chain.low;
  }
};

struct SpanLedger;
using LedgerFact = std::variant<facts::SpanEmitted, facts::SpanConfirmed, facts::SpanDropped, facts::SpanAccepted,
                                facts::SpanForwarded, facts::SpanDiscarded, facts::SpanFiled, facts::SpanStored,
                                facts::ReportMerged, facts::Crashed>;

// The logs of all nodes, and the spans in tiers, kept once for all rules.
class LogViews {
 public:
  // Empty for a node that never told of its log.
  [[gnu::always_inline]] const LogView& operator[](core::NodeId node) const {
    return core::Number(node) < views_.size() ? views_[core::Number(node)] : Nothing();
  }
  // Nodes that ever had a log: 0 to members() - 1.
  std::uint32_t members() const { return static_cast<std::uint32_t>(views_.size()); }
  // Of a log that is a row of slots, and may have holes.
  const SlotViews& slots() const { return slots_; }
  // What is committed, each entry as the first who knew of it had it.
  const LogView& committed() const { return committed_; }
  // Empty in a run without tiers.
  const SpanLedger& ledger() const;

  void Observe(core::NodeId node, const facts::LogRecovered& f);
  void Observe(core::NodeId node, const facts::LogTruncated& f) { Of(node).Truncate(f.from); }
  void Observe(core::NodeId node, const facts::EntryAppended& f) { Of(node).Append(f); }
  void Observe(core::NodeId node, const facts::Committed& f) {
    if (f.index > reached_) {
      reached_ = f.index;
      if (memberships_.size() > 1) ForgetMemberships();
    }
    if (f.index.value <= committed_.size()) return;
    const ByIndex<Link>& links = (*this)[node].links;
    const std::uint64_t known = std::min(f.index.value, links.size());
    for (std::uint64_t i = committed_.size(); i < known; ++i) committed_.links.push_back(links[i]);
    if (memberships_.size() > 1) ForgetMemberships();
  }
  // Two logs may say different things at one place until one of them is committed, and a node that was
  // away may tell of the other long after that.
  void Observe(core::NodeId node, const facts::MembershipAdopted& f);
  void Observe(core::NodeId node, const facts::ValueProposed& f) { slots_.Observe(node, f); }
  void Observe(core::NodeId node, const facts::ValueAccepted& f) { slots_.Observe(node, f); }
  void Observe(core::NodeId node, const facts::ValueRecovered& f) { slots_.Observe(node, f); }
  void Observe(core::NodeId node, const facts::CollectorStarted& f);
  template <class F>
  void Observe([[maybe_unused]] core::NodeId node, [[maybe_unused]] const F& f) {
    if constexpr (core::AlternativeOf<F, LedgerFact>) {
      if (ledger_.get() != nullptr) EnterInLedger(node, f);
    }
  }

  // Whether the nodes for which `has(node)` are a majority of those who vote: by the last membership
  // that is known to be committed, or by one that somebody goes by already. Of all that have a log, if nobody tells.
  //
  // A leader goes by a membership as soon as it appends it, and what it commits by that is heard of before the
  // membership itself is on any disk: where one in between is committed, what it leads to counts.
  template <class Has>
  bool HasMajority(Has&& has) const {
    if (!memberships_.empty()) {
      return std::any_of(memberships_.begin(), memberships_.end(), [&](const Known& known) {
        const core::Membership& membership = known.membership;
        return membership.HasMajority(has) ||
               (membership.joint() && known.index.value <= committed_.size() && membership.Settled().HasMajority(has));
      });
    }
    std::uint32_t holders = 0;
    for (std::uint32_t node = 0; node < members(); ++node) holders += has(core::NodeId{node});
    return holders >= core::Majority(members());
  }

  // Whether the node is a member, by the last membership that holds; if nobody tells, it is.
  bool IsMember(core::NodeId node) const {
    return memberships_.empty() || memberships_.front().membership.Contains(node);
  }

 private:
  [[gnu::cold, gnu::noinline]] static const LogView& Nothing() {
    static const LogView kEmpty;
    return kEmpty;
  }

  // What the log says at `index`; `chain` tells which log.
  struct Known {
    core::Index index;
    std::uint64_t chain{};
    core::Membership membership;
  };

  // Paxos does not: its logs have holes.
  bool tells_of_logs() const { return !views_.empty(); }

  // Those that have come to nothing, and those before the last that holds. In a log a membership is an entry, and holds
  // for good when that is committed. Without one it has been chosen long before the first slot that it decides, and
  // holds when that slot is the next: whom it leaves out nobody serves from then on, even if nothing is ever chosen
  // there.
  void ForgetMemberships();

  void EnterInLedger(core::NodeId node, const LedgerFact& fact);

  LogView& Of(core::NodeId node) {
    if (core::Number(node) >= views_.size()) views_.resize(core::Number(node) + 1);
    return views_[core::Number(node)];
  }
  core::List<LogView> views_;
  SlotViews slots_;
  core::Index reached_;            // that is known to be committed
  LogView committed_;              // up to there, if logs are told of
  core::List<Known> memberships_;  // by index: one that holds, then later ones
  core::Boxed<SpanLedger> ledger_;
};

}  // namespace invariants
