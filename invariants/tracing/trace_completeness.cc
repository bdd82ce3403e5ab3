// Trace completeness: after the settle time, every span is accounted for, and every acknowledged span is stored exactly
// once on every node of the core.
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
#include "invariants/node_set.h"
#include "invariants/settle_time.h"
#include "protocols/core/fingerprint_map.h"
#include "protocols/core/pool.h"
#include "protocols/core/text.h"

namespace invariants::trace_completeness {
namespace {

struct Whereabouts {
  NodeSet stored;             // since each node last started
  std::uint64_t emitted{};    // counts exact duplicates; excludes spans lost in a crash
  std::uint64_t accounted{};  // confirmed or dropped
  bool acknowledged{};
  bool late{};  // first acknowledged during the closing phase, so it may still be on its way to some nodes
};

struct TraceCompleteness {
  core::FingerprintMap<Whereabouts> spans;
  core::Map<core::NodeId, core::FingerprintMap<std::uint64_t>> held;  // by application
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
  Ruling On(core::NodeId node, const facts::SpanEmitted& f) {
    ++spans[f.content].emitted;
    ++held[node][f.content];
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::SpanConfirmed& f) {
    served += closing;
    return Account(node, f.content);
  }
  Ruling On(core::NodeId node, const facts::SpanDropped& f) { return Account(node, f.content); }
  Ruling On(core::NodeId, const facts::SpanAcknowledged& f) {
    Whereabouts& span = spans[f.content];
    if (closing && !span.acknowledged) {
      span.late = true;
      ++served;
    }
    span.acknowledged = true;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::SpanStored& f) {
    ++stored[node];
    if (spans[f.content].stored.Insert(node)) return Ruling::Fine();
    return Ruling::Broken(core::Text(node) + " stored one span twice");
  }
  Ruling On(core::NodeId node, const facts::StoreEmptied&) {
    for (auto& [content, whereabouts] : spans) whereabouts.stored.Remove(node);
    stored[node] = 0;
    return Ruling::Noted();
  }
  // Stores are volatile and are rebuilt from the log.
  Ruling On(core::NodeId node, const facts::Crashed&) {
    for (auto& [content, whereabouts] : spans) whereabouts.stored.Remove(node);
    stored[node] = 0;
    for (const auto& [content, number] : held[node]) spans[content].emitted -= number;
    held.erase(node);
    return Ruling::Noted();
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
    std::vector<Ruling> rulings;
    std::uint64_t waiting = 0;
    for (const auto& [content, span] : Sorted()) {
      // Checked span by span: a span that is counted twice must not hide one that is lost.
      if (span.accounted > span.emitted) {
        rulings.push_back(Ruling::Broken("the span " + core::Text(content) + " was emitted " +
                                         std::to_string(span.emitted) + " times, confirmed or dropped " +
                                         std::to_string(span.accounted) + " times"));
        return rulings;
      }
      waiting += span.emitted - span.accounted;
      if (!span.acknowledged) continue;
      rulings.push_back(JudgeStored(content, span, logs));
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
  std::vector<std::pair<core::Fingerprint, Whereabouts>> Sorted() const {
    std::vector<std::pair<core::Fingerprint, Whereabouts>> sorted(spans.begin(), spans.end());
    std::ranges::sort(sorted, {}, &std::pair<core::Fingerprint, Whereabouts>::first);
    return sorted;
  }
  Ruling Account(core::NodeId node, const core::Fingerprint& content) {
    ++spans[content].accounted;
    std::uint64_t* number = held[node].Find(content);
    if (number != nullptr && *number > 0) --*number;
    return Ruling::Noted();
  }
  Ruling JudgeStored(const core::Fingerprint& content, const Whereabouts& span, const LogViews& logs) {
    for (const core::NodeId node : core_nodes) {
      if (span.stored.Contains(node) || !logs.IsMember(node)) continue;  // a removed node receives no more spans
      const std::string problem = core::Texts(node, " does not hold the acknowledged span ", content);
      if (span.late) return JudgeSlow(settle, problem, 1, 1);
      if (!closing || stored[node] <= at_closing[node]) return JudgeUnconverged(settle, problem);
      return JudgeSlow(settle, problem, spans.size() - stored[node], stored[node] - at_closing[node]);
    }
    return Ruling::Fine();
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
