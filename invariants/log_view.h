// LogViews: the replicated logs of all nodes, rebuilt from facts.
//
// A log is stored as a hash chain: the fingerprint at index i covers entries 1 to i with their epochs. Two logs agree
// up to i if and only if their chains at i are equal, so comparing two prefixes compares two words. Facts are announced
// only after the disk has synced, so a view shows the durable log.
//
// A snapshot replaces a prefix of a log, and the node does not announce the entries of that prefix. The view takes them
// from the committed log, which is stored as one more chain. Memberships are stored too, since they define majorities.
#pragma once

#include <algorithm>
#include <cstdint>

#include "invariants/by_index.h"
#include "invariants/slot_view.h"
#include "invariants/stored_run.h"
#include "protocols/core/boxed.h"
#include "protocols/core/erased/fact_handler.h"
#include "protocols/core/facts.h"
#include "protocols/core/facts/adapter_facts.h"
#include "protocols/core/facts/backend_facts.h"
#include "protocols/core/facts/query_facts.h"
#include "protocols/core/facts/tier_facts.h"
#include "protocols/core/fingerprint.h"
#include "protocols/core/likely.h"
#include "protocols/core/membership.h"
#include "protocols/core/pool.h"
#include "protocols/core/quorum.h"
#include "protocols/core/variants.h"

namespace invariants {
class AnswerView;
}  // namespace invariants
// Without this, a source that also includes boxed_definitions.h would need the complete type.
extern template class core::Boxed<invariants::AnswerView>;

namespace invariants {

struct Link {
  core::Epoch epoch;
  std::uint64_t chain{};  // covers this entry and all earlier ones
};

struct LogView {
  ByIndex<Link> links;   // entry i is links[i - 1]
  core::Index base;      // a snapshot covers the log up to here
  bool followed = true;  // the last announced entry directly followed its predecessor

  std::uint64_t size() const { return links.size(); }
  std::uint64_t ChainAt(core::Index index) const { return index.value == 0 ? 0 : links[index.value - 1].chain; }
  bool Holds(core::Index index, std::uint64_t chain) const {
    return index.value <= links.size() && ChainAt(index) == chain;
  }

  // An entry that does not directly follow the last one is ignored, and log-matching reports it. The size cannot show
  // this, since the log may hold another entry at that index.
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

using AnswerFact = std::variant<facts::ReaderStarted, facts::SpanEmitted, facts::SpanAcknowledged, facts::TraceQueried,
                                facts::SpanReturned, facts::QueryAnswered, facts::TimeToSettle, facts::InCore>;

// The logs of all nodes, the spans in tiers, and the answers to queries. All invariants share one instance.
class LogViews {
 public:
  // Empty for a node that never announced a log.
  [[gnu::always_inline]] const LogView& operator[](core::NodeId node) const {
    return core::Number(node) < views_.size() ? views_[core::Number(node)] : Nothing();
  }
  // Nodes that ever had a log: 0 to members() - 1.
  std::uint32_t members() const { return static_cast<std::uint32_t>(views_.size()); }
  // For protocols whose log is a sequence of slots that may have holes.
  const SlotViews& slots() const { return slots_; }
  // The committed log. Each entry comes from the first node that announced its commit.
  const LogView& committed() const { return committed_; }
  // In a run without tiers, it only numbers the spans.
  const SpanLedger& ledger() const { return ledger_.get() != nullptr ? *ledger_.get() : EmptyLedger(); }
  // Null in a run without readers.
  [[nodiscard]] const AnswerView* answers() const { return answers_.get(); }
  bool store_is_shared() const { return store_is_shared_; }
  // A shared store counts as that of n0.
  core::NodeId StoreOf(core::NodeId node) const { return store_is_shared_ ? core::NodeId{} : node; }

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
  void Observe(core::NodeId /*node*/, const facts::CommittedUnsaved& f) {
    Observe(f.holder, facts::Committed{f.index, f.epoch});
  }
  // Two logs may hold different memberships at one index until one is committed. A node that was disconnected may
  // announce the other membership much later.
  void Observe(core::NodeId node, const facts::MembershipAdopted& f);
  void Observe(core::NodeId node, const facts::CollectorStarted& f);
  void Observe(core::NodeId node, const facts::SpanCarried& f);
  void Observe(core::NodeId node, const facts::SpanAcknowledged& f);
  void Observe(core::NodeId node, const facts::SpanStored& f);
  void Observe(core::NodeId node, const facts::TraceDecided& f);
  void Observe(core::NodeId node, const facts::TraceFinalized& f);
  void Observe(core::NodeId node, const facts::ChildStarted& f, core::TrueTime now = {});
  template <class F>
  void Observe(core::NodeId node, const F& f, core::TrueTime now) {
    Observe(node, f);
    ObserveForAnswers(node, f, now);
  }
  template <class F>
  void ObserveForAnswers([[maybe_unused]] core::NodeId node, [[maybe_unused]] const F& f,
                         [[maybe_unused]] core::TrueTime now) {
    if constexpr (core::AlternativeOf<F, AnswerFact>) {
      if (std::is_same_v<F, facts::ReaderStarted> || core::Rarely(answers() != nullptr)) EnterInAnswers(node, f, now);
    }
  }
  void Observe(core::NodeId /*node*/, const facts::StoreShared& /*f*/) { store_is_shared_ = true; }
  template <class F>
  void Observe([[maybe_unused]] core::NodeId node, [[maybe_unused]] const F& f) {
    if constexpr (core::AlternativeOf<F, LedgerFact>) {
      EnterInLedger(node, f);
    } else if constexpr (requires { slots_.Observe(node, f); }) {
      slots_.Observe(node, f);
    }
  }

  // Makes the call of Observe with three arguments, for a fact with this tag. Null: the views ignore that fact.
  using Observer = core::FactHandler<LogViews&, core::NodeId, core::TrueTime>;
  static Observer ObserverOf(const char* tag);

  // These start to load the memory that Observe will read for the fact.
  void Prefetch(const facts::ChildStarted& f) const;
  void Prefetch(const facts::SpanEmitted& f) const;

  // With tiers, each fact changes the ledger, so the invariants must get them one by one.
  [[nodiscard]] bool TakesRuns() const;
  void Number(StoredRun& run);

  // No alarm of a monitor is due before this time. Each handler of a monitor with an alarm may lower it.
  mutable core::TrueTime next_alarm = core::TrueTime::min();

  // For a run that does not ask whether children are stamped before their parents.
  void IgnoreStamps() { pairs_stamps_ = false; }

  // Whether the nodes that satisfy `has(node)` are a majority of the voters. The last committed membership counts, and
  // so does any later one that a node already uses. If no membership was announced, every node with a log is a voter.
  //
  // A leader uses a membership as soon as it appends it. Commits under that membership can be announced before the
  // membership itself is on any disk. So once a joint membership is committed, its successor counts too.
  template <class Has>
  bool HasMajority(Has&& has) const {
    if (!memberships_.empty()) {
      return std::ranges::any_of(memberships_, [&](const Known& known) {
        const core::Membership& membership = known.membership;
        return membership.HasMajority(has) ||
               (membership.joint() && known.index.value <= committed_.size() && membership.Settled().HasMajority(has));
      });
    }
    std::uint32_t holders = 0;
    for (std::uint32_t node = 0; node < members(); ++node) holders += has(core::NodeId{node});
    return holders >= core::Majority(members());
  }

  // Whether the node belongs to the membership in effect. True if no membership was announced.
  bool IsMember(core::NodeId node) const {
    return memberships_.empty() || memberships_.front().membership.Contains(node);
  }

 private:
  [[gnu::cold, gnu::noinline]] static const LogView& Nothing() {
    static const LogView kEmpty;
    return kEmpty;
  }

  // The membership at `index` of the log that `chain` identifies.
  struct Known {
    core::Index index;
    std::uint64_t chain{};
    core::Membership membership;
  };

  // False for Paxos, whose logs have holes.
  bool tells_of_logs() const { return !views_.empty(); }

  // Drops the memberships that were overwritten, and those older than the one in effect. In a log, a membership is an
  // entry and takes effect permanently when that entry is committed. With slots, a membership is chosen long before the
  // first slot that it governs, and takes effect when that slot is next. From then on removed nodes are not served,
  // even if no value is ever chosen in that slot.
  void ForgetMemberships();

  static const SpanLedger& EmptyLedger();
  void EnterInLedger(core::NodeId node, const LedgerFact& fact);
  void EnterInAnswers(core::NodeId node, const AnswerFact& fact, core::TrueTime now);

  LogView& Of(core::NodeId node) {
    if (core::Number(node) >= views_.size()) views_.resize(core::Number(node) + 1);
    return views_[core::Number(node)];
  }
  core::List<LogView> views_;
  SlotViews slots_;
  core::Index reached_;            // the highest index known to be committed
  LogView committed_;              // up to `reached_`, if the protocol announces logs
  core::List<Known> memberships_;  // sorted by index: the one in effect, then later ones
  core::Boxed<SpanLedger> ledger_;
  bool store_is_shared_ = false;
  bool pairs_stamps_ = true;
  core::Boxed<AnswerView> answers_;
};

}  // namespace invariants
