// Reader: the part of an application that queries the backend for its own traces, as Grafana's tempo-vulture does.
//
// The seed draws a sample of the traces. A reader follows each from the moment at which its root span is acknowledged.
// Each pause is about as long as the trace is old, so a trace may be queried after 0, 0.2, 0.4, 0.7 and 1.3 s. After
// the load has ended, it is queried at least ten times during the time to settle. Each query goes to the next node.
//
// One reader also sends the queries of the audit.
//
// A reader neither waits for an answer nor judges it (invariants/answer_view.h does). It resumes its traces after a
// crash, or else a loss in them would go unseen.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <tuple>

#include "protocols/collector/messages.h"
#include "protocols/collector/reading.h"
#include "protocols/core/chooser.h"
#include "protocols/core/facts/query_facts.h"
#include "protocols/core/list.h"

namespace collector::inline shipped {

struct Reader {
  static constexpr std::int64_t kFinalRounds = 10;

  core::List<Followed> followed;  // a heap: the first is due next
  core::LocalTime turn{};         // from then on, it may follow one more trace
  std::uint64_t query{};          // the number of the last one
  std::optional<core::LocalTime> audit_due{};

  // Numbers count from the start time, so that an incarnation repeats none of an earlier one.
  template <class Env>
  [[gnu::cold]] void Start(Env& env) {
    Reading& reading = *env.config().reading;
    if (reading.turns)
      turn = env.now() + reading.turns->between_traces * (core::Number(env.self()) % reading.turns->readers);
    if (!reading.auditing) reading.auditing = env.self();
    if (reading.auditor != nullptr && reading.auditing == env.self()) audit_due = env.now();
    query = static_cast<std::uint64_t>(env.now().time_since_epoch().count());
    env.Announce(reading.rules);
    if (reading.whole_within != core::AnswerPromise::kInTheEnd)
      env.Announce(facts::WholeAnswersPromised{reading.whole_within});
    if (reading.taken.size() <= core::Number(env.self())) reading.taken.resize(core::Number(env.self()) + 1);
    followed = reading.taken[core::Number(env.self())];
    std::make_heap(followed.begin(), followed.end(), IsDueLater);
    if (!followed.empty() || audit_due) On(ReaderTimer{}, env);
  }

  template <class Env>
  [[gnu::cold]] void OnAcknowledged(std::span<const tracing::SpanSummary> spans, Env& env) {
    const std::size_t before = followed.size();
    for (const tracing::SpanSummary& span : spans) {
      if (!span.valid || IsValid(span.parent) || !Takes(span.trace, env)) continue;
      followed.push_back(
          {env.now(), env.now(), span.trace, static_cast<std::uint32_t>(env.Draw(env.config().collectors))});
      env.config().reading->taken[core::Number(env.self())].push_back(followed.back());
      std::push_heap(followed.begin(), followed.end(), IsDueLater);
    }
    if (followed.size() > before) On(ReaderTimer{}, env);
  }

  template <class Env>
  [[gnu::cold]] void On(ReaderTimer timer, Env& env) {
    const core::LocalTime now = env.now();
    while (!followed.empty() && followed.front().due <= now) {
      std::pop_heap(followed.begin(), followed.end(), IsDueLater);
      Followed& next = followed.back();
      Ask(next.trace, core::NodeId{next.node}, false, env);
      next.node = (next.node + 1) % env.config().collectors;
      next.due = NextQuery(next.since, env);
      std::push_heap(followed.begin(), followed.end(), IsDueLater);
    }
    if (audit_due && *audit_due <= now) {
      core::List<Auditor::Query> due;
      audit_due = now + env.config().reading->auditor->TakeDue(due);
      for (const auto& [trace, node] : due) Ask(trace, node, true, env);
    }
    constexpr core::LocalTime kNever = core::LocalTime::max();
    const core::Duration pause =
        std::min(followed.empty() ? kNever : followed.front().due, audit_due.value_or(kNever)) - now;
    env.Arm(timer, {pause, pause});
  }

  template <class Env>
  [[gnu::cold]] static void On(core::NodeId from, const TraceAnswer& m, Env& env) {
    for (const tracing::SpanSummary& span : m.spans)
      env.Announce(
          facts::SpanReturned{span.content, ToFact(span.trace), span.id.value, span.parent.value, TimesOf(span)});
    env.Announce(facts::QueryAnswered{ToFact(m.trace), m.query, from, m.has_failed});
  }

 private:
  // No two compare equal unless they are alike, since libraries differ in the order of equal elements in a heap.
  static bool IsDueLater(const Followed& a, const Followed& b) {
    return std::tie(a.due, a.since, a.trace, a.node) > std::tie(b.due, b.since, b.trace, b.node);
  }

  template <class Env>
  void Ask(tracing::TraceId trace, core::NodeId node, bool is_audit, Env& env) {
    env.Announce(facts::TraceQueried{ToFact(trace), ++query, node, is_audit});
    env.Send(node, TraceQuery{query, trace});
  }

  // The draw is named by the trace, so neither its place in an export nor its application matters.
  template <class Env>
  bool Takes(tracing::TraceId trace, Env& env) {
    constexpr std::uint32_t kOfSample = 2;  // beside the draws of Env and of the load
    constexpr std::uint64_t kAll = 1'000'000'000;
    Reading& reading = *env.config().reading;
    if (reading.turns) {
      if (turn > env.now() || turn.time_since_epoch() >= reading.turns->end) return false;
      turn += reading.turns->between_traces * reading.turns->readers;
      return true;
    }
    const core::Fingerprint key = core::FingerprintOf(trace);
    const std::uint64_t drawn =
        env.node_context().chooser->Choose({core::Purpose::kNode, 0, kOfSample, key.high}, kAll);
    return drawn < reading.followed_per_billion && reading.is_taken.TryEmplace(key).second;
  }

  template <class Env>
  static core::LocalTime NextQuery(core::LocalTime since, Env& env) {
    const Reading& reading = *env.config().reading;
    const core::LocalTime now = env.now(), load_ends{env.config().load_ends};
    const core::Duration round = std::max(reading.settle, now - load_ends) / kFinalRounds;
    const auto jittered = [&](core::Duration pause) {
      pause = std::max(pause, reading.first_pause);
      return pause - core::Duration{env.Draw(static_cast<std::uint64_t>(pause.count()) / 4 + 1)};
    };
    const core::LocalTime by_age = now + jittered(now - since);
    return std::min(by_age, std::max(now, load_ends) + jittered(round));
  }
};

}  // namespace collector::inline shipped
