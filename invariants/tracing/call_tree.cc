// Call tree: stored spans form the tree of the calls that were really made.
//
// Each call carries its caller's context, and each stored span has the context that its call delivered. By induction,
// one request is one trace and each parent is the true caller. A fault changes headers only between those two checks,
// so it needs no exemption.
#include <cstdint>
#include <string>
#include <string_view>

#include "invariants/invariant.h"
#include "invariants/recent_map.h"
#include "protocols/core/facts/witness_facts.h"

namespace invariants::call_tree {
namespace {

struct SpanName {
  std::uint64_t id;
  void AppendTo(std::string& text) const { text += id == 0 ? "none" : core::ToHex({id, 0}).substr(0, 2 * sizeof(id)); }
};

std::string_view TakeMember(std::string_view& list) {
  const std::string_view member = list.substr(0, list.find(','));
  list.remove_prefix(std::min(list.size(), member.size() + 1));
  return member;
}

// A writer's member moves to the front, and the others keep their order (W3C Trace Context Level 2, §3.5).
// "b=2" turns "a=1,b=1,c=1" into "b=2,a=1,c=1".
bool PassesOn(std::string_view received, const facts::CallMade& call) {
  std::string_view sent = call.context.state;
  if (call.own_member.empty()) return sent == received;
  if (TakeMember(sent) != call.own_member) return false;
  const std::string_view key = call.own_member.substr(0, call.own_member.find('=') + 1);
  while (!received.empty()) {
    const std::string_view member = TakeMember(received);
    if (!member.starts_with(key) && TakeMember(sent) != member) return false;
  }
  return sent.empty();
}

struct CallTree {
  static constexpr Traits kTraits = kBackstop;
  static constexpr std::string_view kNoOccasion = "no call or stored span had a known cause";
  static constexpr std::uint8_t kSampled = 1;

  struct Operation {
    facts::TraceId trace;  // of a root: zero until it is seen
    std::uint64_t parent{};
    std::uint8_t flags{};
    std::string state;
  };
  RecentMap<Operation> operations;  // by span
  RecentMap<core::None> traces;

  Ruling On(core::NodeId node, const facts::CallServed& f) {
    if (f.span == 0) return Ruling::Broken(node, " served a call without starting a span");
    const auto [operation, fresh] = operations.TryEmplace(core::FingerprintOf(f.span));
    if (!fresh) return Ruling::Broken(node, " gave the span id ", SpanName{f.span}, " to a second operation");
    *operation = {f.context.trace, f.context.parent, f.context.flags, std::string(f.context.state)};
    return Ruling::Noted();
  }

  Ruling On(core::NodeId node, const facts::CallMade& f) {
    Operation* const caller = operations.Find(core::FingerprintOf(f.span));
    if (caller == nullptr) return Ruling::Noted();
    if (f.context.parent == 0) return Ruling::Broken(node, " made a call without a valid traceparent");
    if (f.context.parent != f.span) {
      return Ruling::Broken(node, " made a call from the span ", SpanName{f.span}, ", but its traceparent names ",
                            SpanName{f.context.parent});
    }
    if (caller->parent == 0) caller->flags = f.context.flags | kSampled;  // a root records its own span
    if (f.context.flags != caller->flags) {
      return Ruling::Broken(node, " made a call with the trace flags ", unsigned{f.context.flags}, " instead of ",
                            unsigned{caller->flags});
    }
    if (PassesOn(caller->state, f)) return JudgeTrace(node, f.span, f.context.trace, *caller);
    return Ruling::Broken(core::Text(node) + " received the tracestate \"" + caller->state + "\" and adds \"" +
                          std::string(f.own_member) + "\", but passed on \"" + std::string(f.context.state) + "\"");
  }

  Ruling On(core::NodeId node, const facts::SpanDecoded& f) {
    Operation* const operation = operations.Find(core::FingerprintOf(f.span));
    if (operation == nullptr) return Ruling::Noted();  // it is recorded, or forgotten
    if (f.context.parent != operation->parent) {
      return Ruling::Broken(node, " has a span ", SpanName{f.span}, " with the parent ", SpanName{f.context.parent},
                            ", but its call named ", SpanName{operation->parent});
    }
    if (f.context.state == operation->state) return JudgeTrace(node, f.span, f.context.trace, *operation);
    return Ruling::Broken(core::Text(node) + " has a span " + core::Text(SpanName{f.span}) + " with the tracestate \"" +
                          std::string(f.context.state) + "\", but its call brought \"" + operation->state + "\"");
  }

 private:
  Ruling JudgeTrace(core::NodeId node, std::uint64_t span, const facts::TraceId& trace, Operation& operation) {
    if (operation.trace == facts::TraceId{}) {
      operation.trace = trace;
      if (!traces.TryEmplace(core::FingerprintOf(trace)).second)
        return Ruling::Broken(node, " has a second request in the trace ", trace);
    }
    if (trace == operation.trace) return Ruling::Fine();
    return Ruling::Broken(node, " has the span ", SpanName{span}, " in the trace ", trace,
                          ", but that span belongs to the trace ", operation.trace);
  }
};

void CallAs(Story& story, std::uint64_t parent) {
  story(7, facts::CallServed{2, {{0, 1}, 1, 1, "a=1,b=1"}});
  story(7, facts::CallMade{2, {{0, 1}, parent, 1, "b=2,a=1"}, "b=2"});
  story(0, facts::SpanDecoded{{2, 2}, 2, {{0, 1}, 1, 0, "a=1,b=1"}});
}
void Accepted(Story& story) { CallAs(story, 2); }
void Rejected(Story& story) { CallAs(story, 1); }

REGISTER_INVARIANT("call-tree", CallTree,
                   "unless a fault damages a header, one request is one trace, each parent is the true caller, and the "
                   "context arrives whole",
                   "W3C Trace Context Level 2, §3.4, §3.5 and §4", facts::CallServed, facts::CallMade,
                   facts::SpanDecoded);

}  // namespace
}  // namespace invariants::call_tree
