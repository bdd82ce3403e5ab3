// Trace completeness: after the settle time, every span is accounted for, and every acknowledged span is stored exactly
// once on every node of the core. A shared store (facts::StoreShared) must have received it at least once.
//
// The applications announce the spans that they emit. A span that its application dropped and counted is accounted for;
// a span that still waits at the end is not. Spans that an application held in memory when it crashed are exempt, since
// the engine saw the crash. If they were acknowledged, they must still be stored.
//
// A span that may still be on its way leaves the invariant undecided; see settle_time.h.
#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "invariants/settle_time.h"
#include "invariants/span_ledger.h"
#include "protocols/core/pool.h"
#include "protocols/core/text.h"

namespace invariants::trace_completeness {
namespace {

struct TraceCompleteness {
  Column emitted;    // counts exact duplicates; excludes spans lost in a crash
  Column accounted;  // confirmed or dropped
  Column acknowledged;
  Column late;            // first acknowledged during the closing phase, so it may still be on its way to some nodes
  ByNode<Column> held;    // by application
  ByNode<Column> stores;  // since each node last started
  core::List<core::NodeId> core_nodes;
  facts::TimeToSettle settle;
  std::uint64_t served{};            // spans confirmed or first acknowledged since the closing phase began
  ByNode<std::uint64_t> stored;      // the number of spans in each store
  ByNode<std::uint64_t> at_closing;  // the same when the closing phase began
  bool closing{};

  Ruling On(core::NodeId, const facts::TimeToSettle& f) {
    settle = f;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::SpanEmitted&, const LogViews& logs) {
    emitted.Increment(logs.ledger().span());
    held[node].Increment(logs.ledger().span());
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::SpanConfirmed&, const LogViews& logs) {
    served += closing;
    return Account(node, logs.ledger().span());
  }
  Ruling On(core::NodeId node, const facts::SpanDropped&, const LogViews& logs) {
    return Account(node, logs.ledger().span());
  }
  Ruling On(core::NodeId, const facts::SpanAcknowledged&, const LogViews& logs) {
    if (acknowledged.Mark(logs.ledger().span()) && closing) {
      late.Mark(logs.ledger().span());
      ++served;
    }
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::SpanStored&, const LogViews& logs) {
    ++stored[node];
    if (stores[logs.StoreOf(node)].Mark(logs.ledger().span()) || logs.store_is_shared()) return Ruling::Fine();
    return Ruling::Broken(core::Text(node) + " stored one span twice");
  }
  Ruling On(core::NodeId node, const facts::StoreEmptied&) {
    stores[node] = {};
    stored[node] = 0;
    return Ruling::Noted();
  }
  // A node's own store is volatile and is rebuilt from the log.
  Ruling On(core::NodeId node, const facts::Crashed&, const LogViews& logs) {
    held[node].ForEach([&](std::uint32_t span, std::uint64_t count) { emitted.Set(span, emitted[span] - count); });
    held[node] = {};
    return logs.store_is_shared() ? Ruling::Noted() : On(node, facts::StoreEmptied{});
  }
  Ruling On(core::NodeId, const facts::Closing&) {
    closing = true;
    at_closing = stored;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::InCore&) {
    core_nodes.push_back(node);
    return Ruling::Noted();
  }
  std::vector<Ruling> AtEnd(const LogViews& logs) {
    const SpanIndex& index = logs.ledger().index();
    std::uint64_t waiting = 0;
    std::uint32_t fine = 0;
    std::vector<std::pair<core::Fingerprint, std::uint32_t>> suspects;
    for (std::uint32_t span = 0; span < index.size(); ++span) {
      waiting += emitted[span] - accounted[span];
      // Checked span by span: a span that is counted twice must not hide one that is lost.
      if (accounted[span] > emitted[span] || MissingAt(span, logs) != facts::kNobody) {
        suspects.emplace_back(index.ContentOf(span), span);
      } else {
        fine += acknowledged.Has(span);
      }
    }
    std::vector<Ruling> rulings;
    rulings.push_back(Ruling::Fine(fine));
    std::ranges::sort(suspects);
    for (const auto& [content, span] : suspects) {
      rulings.push_back(JudgeSuspect(content, span, logs));
      if (rulings.back().broken()) return rulings;
    }
    const bool owed = !core_nodes.empty();  // without a core, no export can be served
    if (waiting > 0 && owed) {
      const std::string problem = std::to_string(waiting) + " spans are neither confirmed nor dropped at the end";
      rulings.push_back(served > 0 ? JudgeSlow(settle, problem, 2 * waiting, served)
                                   : JudgeWaiting(settle, "exporters", problem));
    }
    return rulings;
  }

 private:
  Ruling Account(core::NodeId node, std::uint32_t span) {
    accounted.Increment(span);
    if (const std::uint64_t count = held[node][span]; count > 0) held[node].Set(span, count - 1);
    return Ruling::Noted();
  }
  // The first node that must hold the span and does not. A removed node receives no more spans.
  core::NodeId MissingAt(std::uint32_t span, const LogViews& logs) {
    if (!acknowledged.Has(span)) return facts::kNobody;
    for (const core::NodeId node : core_nodes) {
      if (!stores[logs.StoreOf(node)].Has(span) && logs.IsMember(node)) return node;
    }
    return facts::kNobody;
  }
  Ruling JudgeSuspect(const core::Fingerprint& content, std::uint32_t span, const LogViews& logs) {
    if (accounted[span] > emitted[span]) {
      return Ruling::Broken("the span ", content, " was emitted ", emitted[span], " times, confirmed or dropped ",
                            accounted[span], " times");
    }
    const core::NodeId node = MissingAt(span, logs);
    const std::string problem = core::Texts(node, " does not hold the acknowledged span ", content);
    if (late.Has(span)) return JudgeSlow(settle, problem, 1, 1);
    if (!closing || stored[node] <= at_closing[node]) return JudgeUnconverged(settle, problem);
    return JudgeSlow(settle, problem, logs.ledger().index().size() - stored[node], stored[node] - at_closing[node]);
  }
};

void TellStored(Story& story, std::uint32_t nodes) {
  story(6, facts::SpanEmitted{{1, 1}, {0, 1}, 1, 0});
  for (std::uint32_t node = 0; node < nodes; ++node) story(node, facts::SpanStored{{1, 1}, {0, 1}, 1, 0});
  story(0, facts::SpanAcknowledged{{1, 1}});
  story(6, facts::SpanConfirmed{{1, 1}});
  for (std::uint32_t node = 0; node < 3; ++node) story(node, facts::InCore{});
  story.AtEnd();
}
void Accepted(Story& story) { TellStored(story, 3); }
void Rejected(Story& story) { TellStored(story, 2); }
REGISTER_INVARIANT(
    "trace-completeness", TraceCompleteness,
    "after settling, every span is accounted for, and each acknowledged one is stored once per core node",
    "Alpern & Schneider, Defining liveness, with a time bound", facts::SpanEmitted, facts::SpanConfirmed,
    facts::SpanDropped, facts::SpanAcknowledged, facts::SpanStored, facts::StoreEmptied, facts::Crashed, facts::InCore,
    facts::TimeToSettle, facts::Closing);

}  // namespace
}  // namespace invariants::trace_completeness
