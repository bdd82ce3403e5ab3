// Context causality: a child span starts in a service only after a delivered message brought its parent's context
// there. The stored span names the same trace and parent. Roots have no parent and need no message. A called
// service may start a new trace only if its call had no valid context.
//
// A long run forgets the spans that have been emitted with the right parent: span-integrity guards them from there on.
#include <algorithm>
#include <optional>
#include <utility>
#include <variant>

#include "invariants/invariant.h"
#include "invariants/span_ledger.h"
#include "invariants/span_stamps.h"
#include "protocols/core/fingerprint_map.h"
#include "protocols/core/list.h"
#include "protocols/core/text.h"

namespace invariants::context_causality {
namespace {

struct Started {
  std::uint64_t parent{};
  bool emitted{};
};

struct ContextCausality {
  static constexpr std::uint64_t kAlwaysKept = 8192;

  core::List<std::optional<facts::ContextCarried>> arrived;  // by node: the last context, until its call starts a span
  core::FingerprintMap<std::monostate> brought;  // earlier contexts that no call has used, by receiving node
  core::FingerprintMap<Started> started;
  std::uint64_t forget_at = kAlwaysKept;  // a size of `started`
  SpanSet stored;

  static core::Fingerprint Key(core::NodeId node, const facts::TraceId& trace, std::uint64_t parent) {
    return core::FingerprintOf(std::pair(node, std::pair(trace, parent)));
  }

  Ruling On(core::NodeId node, const facts::ContextCarried& f) {
    Shelve(node);
    ArrivedAt(node) = f;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::ChildStarted& f) {
    if (started.size() >= forget_at) ForgetEmitted();
    started[KeyOfSpan(f.trace, f.span)] = {f.parent};
    std::optional<facts::ContextCarried>& context = ArrivedAt(node);
    if (f.parent == 0) {
      if (!context || context->parent != f.origin.caller) return Ruling::Noted();
      return Ruling::Broken(core::Text(node) + " started a new trace, although its call had a valid context");
    }
    if (context && context->trace == f.trace && context->parent == f.parent) {
      if (f.origin.caller != 0) context.reset();
      return Ruling::Fine();
    }
    if (brought.Find(Key(node, f.trace, f.parent)) != nullptr) return Ruling::Fine();
    return Ruling::Broken(core::Text(node) + " started a child of a parent that no delivered message told it of");
  }
  Ruling On(core::NodeId node, const facts::SpanEmitted& f) {
    Started* span = started.Find(KeyOfSpan(f.trace, f.span));
    if (span == nullptr) return Ruling::Noted();
    span->emitted = true;
    if (span->parent == f.parent) return Ruling::Noted();
    return Ruling::Broken(core::Text(node) + " emitted a span whose parent differs from the one it was started with");
  }
  // span-integrity demands the same ids of every further copy.
  Ruling On(core::NodeId node, const facts::SpanStored& f, const LogViews& logs) {
    if (!stored.Mark(logs.ledger().span())) return Ruling::Noted();
    const Started* span = started.Find(KeyOfSpan(f.trace, f.span));
    if (span == nullptr) return Ruling::Noted();  // the span comes from a recorded trace, or is forgotten
    if (span->parent == f.parent) return Ruling::Fine();
    return Ruling::Broken(node, " stored a span whose parent differs from the one it was started with");
  }
  [[nodiscard]] std::optional<std::uint32_t> TakeWhole(core::NodeId /*node*/, const StoredRun& run,
                                                       const LogViews& /*logs*/) const {
    return stored.HasAll(run.words) ? std::optional<std::uint32_t>(0) : std::nullopt;
  }
  // A service ignores calls while it shuts down.
  Ruling On(core::NodeId node, const facts::Crashed& /*fact*/) {
    Shelve(node);
    return Ruling::Noted();
  }

 private:
  std::optional<facts::ContextCarried>& ArrivedAt(core::NodeId node) {
    if (core::Number(node) >= arrived.size()) arrived.resize(std::size_t{core::Number(node)} + 1);
    return arrived[core::Number(node)];
  }
  void Shelve(core::NodeId node) {
    if (const auto unused = std::exchange(ArrivedAt(node), std::nullopt))
      brought.TryEmplace(Key(node, unused->trace, unused->parent));
  }
  void ForgetEmitted() {
    for (const auto& [key, span] : std::exchange(started, {})) {
      if (!span.emitted) started.TryEmplace(key, span);
    }
    forget_at = std::max<std::uint64_t>(kAlwaysKept, 2 * started.size());
  }
};

void Accepted(Story& story) {
  story(6, facts::ChildStarted{{0, 1}, 1, 0});
  story(7, facts::ContextCarried{{0, 1}, 1});
  story(7, facts::ChildStarted{{0, 1}, 2, 1});
  story(0, facts::SpanStored{{2, 2}, {0, 1}, 2, 1});
}
void Rejected(Story& story) {
  story(8, facts::ContextCarried{{0, 1}, 1});
  story(7, facts::ChildStarted{{0, 1}, 2, 1});
}
REGISTER_INVARIANT("context-causality", ContextCausality,
                   "a child span starts only after a delivered message brought its parent's context",
                   "W3C Trace Context; Lamport's happened-before", facts::ContextCarried, facts::ChildStarted,
                   facts::SpanStored, facts::SpanEmitted, facts::Crashed);

}  // namespace
}  // namespace invariants::context_causality
