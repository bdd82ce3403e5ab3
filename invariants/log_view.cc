#include "invariants/log_view.h"

#include <algorithm>

#include "invariants/answer_view.h"
#include "invariants/span_ledger.h"
#include "protocols/core/boxed_definitions.h"
#include "protocols/core/facts/paxos_facts.h"

template class core::Boxed<invariants::SpanLedger>;
template class core::Boxed<invariants::AnswerView>;

namespace invariants {

const SpanLedger& LogViews::EmptyLedger() {
  static const SpanLedger kEmpty;
  return kEmpty;
}

// tests/lint/facts.sh checks that the list has each fact with an overload of Observe.
LogViews::Observer LogViews::ObserverOf(const char* tag) {
  using ViewedFact = core::JoinVariants<
      std::variant<facts::LogRecovered, facts::LogTruncated, facts::EntryAppended, facts::Committed,
                   facts::CommittedUnsaved, facts::MembershipAdopted, facts::ValueProposed, facts::ValueAccepted,
                   facts::ValueRecovered, facts::CollectorStarted, facts::SpanCarried, facts::SpanAcknowledged,
                   facts::SpanStored, facts::TraceDecided, facts::TraceFinalized, facts::ChildStarted,
                   facts::StoreShared>,
      LedgerFact, AnswerFact>;
  return core::HandlerAmong<ViewedFact, LogViews&, core::NodeId, core::TrueTime>(
      tag,
      [](const auto& fact, LogViews& logs, core::NodeId node, core::TrueTime now) { logs.Observe(node, fact, now); });
}

void LogViews::Observe(core::NodeId node, const facts::CollectorStarted& f) {
  SpanLedger& ledger = ledger_.Open();
  ledger.last_was_possible = ledger.Enter(node, f);
}

void LogViews::Observe(core::NodeId node, const facts::SpanCarried& f) {
  SpanIndex& index = ledger_.Open().spans.index;
  index.Select(f.content);
  index.CarryTo(node);
}
void LogViews::Observe(core::NodeId /*node*/, const facts::SpanAcknowledged& f) {
  ledger_.Open().spans.index.Select(f.content);
}
void LogViews::Observe(core::NodeId node, const facts::SpanStored& f) {
  SpanLedger& ledger = ledger_.Open();
  if (!ledger.has_tiers) return ledger.spans.index.Select(f.content);
  ledger.last_was_possible = ledger.Enter(node, f);
}
void LogViews::Observe(core::NodeId node, const facts::ChildStarted& f, core::TrueTime now) {
  SpanLedger& ledger = ledger_.Open();
  if (f.parent == 0) ledger.index().Prefetch(f.trace);
  if (pairs_stamps_) ledger.stamps.Enter(node, f, now);
}
void LogViews::Observe(core::NodeId /*node*/, const facts::TraceDecided& f) {
  ledger_.Open().spans.index.Select(f.trace);
}
void LogViews::Observe(core::NodeId /*node*/, const facts::TraceFinalized& f) {
  ledger_.Open().spans.index.Select(f.trace);
}

void LogViews::Prefetch(const facts::ChildStarted& f) const {
  ledger().stamps.recent.Prefetch(KeyOfSpan(f.trace, f.span));
}
void LogViews::Prefetch(const facts::SpanEmitted& f) const { ledger().index().Prefetch(f.content); }

bool LogViews::TakesRuns() const { return !ledger().has_tiers; }
void LogViews::Number(StoredRun& run) { ledger_.Open().spans.index.Number(run); }

void LogViews::EnterInAnswers(core::NodeId node, const AnswerFact& fact, core::TrueTime now) {
  core::Visit([&](const auto& f) { answers_.Open().Enter(node, f, *this, now); }, fact);
}

void LogViews::EnterInLedger(core::NodeId node, const LedgerFact& fact) {
  if (ledger_.get() == nullptr && std::holds_alternative<facts::Crashed>(fact)) return;
  SpanLedger& ledger = ledger_.Open();
  core::Visit(
      [&]<class F>(const F& f) {
        if constexpr (std::is_same_v<F, facts::SpanEmitted>) ledger.stamps.Enter(node, f);
        if (ledger.has_tiers) {
          ledger.last_was_possible = ledger.Enter(node, f);
        } else if constexpr (std::is_same_v<F, facts::SpanEmitted>) {
          ledger.spans.index.Select(node, f);
        } else if constexpr (!std::is_same_v<F, facts::Crashed>) {
          ledger.spans.index.Select(f.content);
        }
      },
      fact);
}

void LogViews::Observe(core::NodeId node, const facts::LogRecovered& f) {
  LogView& log = Of(node);
  log.followed = f.base.value <= committed_.size();
  log.base = log.followed ? f.base : core::Index{};
  log.links = committed_.links;
  log.links.CutTo(log.base.value);
}

void LogViews::Observe(core::NodeId node, const facts::MembershipAdopted& f) {
  if (!tells_of_logs()) slots_.Observe(f);
  const LogView& log = (*this)[node];
  const LogView& says = f.index.value <= log.size() ? log : committed_;  // a snapshot may be ahead of the log
  if (tells_of_logs() && f.index.value > says.size()) return;
  const Known told{f.index, tells_of_logs() ? says.ChainAt(f.index) : 0, f.membership};
  const auto same = [&](const Known& known) { return known.index == told.index && known.chain == told.chain; };
  if (std::any_of(memberships_.begin(), memberships_.end(), same)) return;
  if (!memberships_.empty() && told.index < memberships_.front().index) return;  // a later one is committed
  const auto later = std::find_if(memberships_.begin(), memberships_.end(),
                                  [&](const Known& known) { return known.index > told.index; });
  memberships_.insert(later, told);
  ForgetMemberships();
}

void LogViews::ForgetMemberships() {
  if (tells_of_logs()) {
    core::EraseIf(memberships_, [&](const Known& known) {
      return known.index.value <= committed_.size() && !committed_.Holds(known.index, known.chain);
    });
  }
  const std::uint64_t holds = tells_of_logs() ? committed_.size() : reached_.value + 1;
  while (memberships_.size() > 1 && memberships_[1].index.value <= holds) {
    memberships_.erase(memberships_.begin());
  }
}

}  // namespace invariants
