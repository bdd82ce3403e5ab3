// The ring: a tracing backend that keeps each trace on a few members, as Grafana Tempo 2 does with dskit. It uses only
// the interface of backend.h. docs/collectors/ring.md lists its weaknesses and the limits of the model.
//
// Every member has Tempo's three roles. As a distributor, it sends the spans of an export to their owners, and
// acknowledges it once each trace has a quorum. As an ingester, it keeps spans. As a querier, it asks all members, and
// merges the first answers, of which an empty one counts too. Nothing repairs a replica.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <span>
#include <string_view>
#include <utility>
#include <variant>

#include "protocols/backend/backend.h"
#include "protocols/backend/ring/config.h"
#include "protocols/backend/ring/view.h"
#include "protocols/core/fingerprint_map.h"

namespace ring::inline shipped {

inline constexpr std::string_view kSummary = "a tracing backend: each trace on a quorum of a hash ring (Grafana Tempo)";

// A distributor or querier numbers its requests.
struct Push {
  std::uint64_t request{};
  backend::Spans spans;
};
struct Pushed {
  std::uint64_t request{};
};
struct CancelPush {
  std::uint64_t request{};
};
struct Find {
  std::uint64_t request{};
  backend::TraceId trace;
};
struct Found {
  std::uint64_t request{};
  backend::Spans spans;
};
struct Gossip {
  core::List<Entry> entries;
};
struct Flushed {
  backend::Spans spans;
};

// Real members talk over TCP, so a request is repeated until it is answered or times out.
struct Attempts {
  static constexpr std::chrono::milliseconds kFirstPause{200};  // Linux's least timeout for a retransmission

  core::LocalTime first{}, last{};

  bool TakeNext(core::LocalTime now) {
    if (now - last < std::max<core::Duration>(kFirstPause, last - first)) return false;
    last = now;
    return true;
  }
};

// Appends those that are absent. `more` has no span twice.
inline void AddNew(const backend::Spans& more, backend::Spans& spans) {
  if (std::ranges::equal(more, spans, {}, &backend::Span::content, &backend::Span::content)) return;
  core::List<core::Fingerprint> known;
  for (const backend::Span& span : spans) known.push_back(span.content);
  std::ranges::sort(known);
  for (const backend::Span& span : more) {
    if (!std::ranges::binary_search(known, span.content)) spans.push_back(span);
  }
}

struct Node {
  using Config = ring::Config;
  using Message = std::variant<Push, Pushed, CancelPush, Find, Found, Gossip>;
  using Record = std::variant<Flushed>;
  enum class Timer : std::uint8_t { kHeartbeat, kGossip, kIngest, kFlush, kResend };

  static constexpr std::chrono::microseconds kIngestTime{500};  // a cancellation within this time stops a write
  static constexpr std::uint32_t kFanOut = 2;                   // of gossip; Tempo's gossip_nodes
  static constexpr std::uint64_t kFirstRequests = std::uint64_t{1} << 48;

  struct Writing {
    backend::ExportId id;
    Attempts attempts;
    core::Map<core::NodeId, backend::Spans> open;  // by the owners that have not answered
    core::List<WriteSet> lacking;                  // of the traces without a quorum, with the successes that each needs
  };
  struct Reading {
    backend::QueryId id;
    Attempts attempts;
    ReadSet open;  // counts down
    backend::Spans spans{};
  };
  struct Arrived {
    core::NodeId from{};
    Push push;
  };

  core::Map<backend::TraceId, backend::Spans> traces;
  core::FingerprintMap<core::None> further_spans;  // of large traces; see Keep
  backend::Spans unflushed;
  core::List<Arrived> arrived;
  View view;
  State wanted = State::kActive;  // for its own entry
  std::uint64_t request{};        // the number of the last one
  core::Map<std::uint64_t, Writing> writes;
  core::Map<std::uint64_t, Reading> reads;

  void Replay(const Flushed& record) {
    for (const backend::Span& span : record.spans) Keep(span);
  }

  // Requests count from a random number, so that no late answer matches one of the next incarnation.
  void Start(auto& env) {
    request = env.Draw(kFirstRequests);
    view.entries.resize(env.config().nodes);
    view.arrived.resize(env.config().nodes);
    On(Timer::kHeartbeat, env);
    On(Timer::kGossip, env);
  }

  void Drain(auto& env) {
    wanted = env.config().unregister == Switch::kOn ? State::kLeft : State::kLeaving;
    arrived.clear();
    env.Sometimes(!unflushed.empty(), "a ring member drains with spans in its memory"_name);
    Flush(env);
    Beat(env);
    Tell(env);
  }

  void On(Timer timer, auto& env) {
    const Config& config = env.config();
    switch (timer) {
      case Timer::kHeartbeat:
        Beat(env);
        ForgetTheDead(env);
        return env.Arm(timer, {config.heartbeat_period, config.heartbeat_period});
      case Timer::kGossip:
        Tell(env);
        return env.Arm(timer, {config.gossip_interval * 3 / 4, config.gossip_interval});
      case Timer::kIngest:
        return Ingest(env);
      case Timer::kFlush:
        return Flush(env);
      case Timer::kResend:
        return Resend(env);
    }
  }

  // --- the distributor (dskit's ring.DoBatch) ------------------------------------------------

  void On(const backend::Export& m, auto& env) {
    if (!IsReady(env) || env.FaultPoint("distributor refuses an export"_name)) return env.Refuse(m.id);
    core::Map<backend::TraceId, backend::Spans> by_trace;
    for (const backend::Span& span : m.spans) by_trace[span.trace].push_back(span);
    Writing write{m.id, {env.now(), env.now()}, {}, {}};
    const Now now = NowOf(env);
    for (const auto& [trace, spans] : by_trace) {
      WriteSet set = view.WritersOf(trace, now, env.config());
      if (set.owners.size() < set.quorum) return env.Refuse(m.id);
      for (const core::NodeId owner : set.owners) {
        for (const backend::Span& span : spans) write.open[owner].push_back(span);
      }
      write.lacking.push_back(std::move(set));
    }
    BeginRequest(env);
    SendOpen(request, writes[request] = std::move(write), env);
  }

  void On(core::NodeId from, const Pushed& m, auto& env) {
    const auto known = writes.find(m.request);
    if (known == writes.end() || known->second.open.erase(from) == 0) return;
    Writing& write = known->second;
    const bool lacked_quorum = !write.lacking.empty();
    for (WriteSet& set : write.lacking) set.quorum -= static_cast<std::uint32_t>(std::ranges::count(set.owners, from));
    core::EraseIf(write.lacking, [](const WriteSet& set) { return set.quorum == 0; });
    if (!write.lacking.empty()) return;
    if (lacked_quorum) env.Acknowledge(write.id);
    if (env.config().late_writes == LateWrites::kFinish && !write.open.empty()) return;
    for (const auto& [owner, spans] : write.open) env.Send(owner, CancelPush{m.request});  // Tempo issue 5342
    writes.erase(known);
  }

  // --- the ingester -----------------------------------------------------------------------------

  void On(core::NodeId from, const Push& m, auto& env) {
    if (wanted != State::kActive) return;
    if (arrived.empty()) env.Arm(Timer::kIngest, {kIngestTime, kIngestTime});
    arrived.push_back({from, m});
  }
  void On(core::NodeId from, const CancelPush& m, auto& /*env*/) {
    core::EraseIf(arrived, [&](const Arrived& one) { return one.from == from && one.push.request == m.request; });
  }
  void On(core::NodeId from, const Find& m, auto& env) {
    const auto known = traces.find(m.trace);
    env.Send(from, Found{m.request, known == traces.end() ? backend::Spans() : known->second});
  }

  // --- the querier (dskit's ring.DoUntilQuorum) -------------------------------------------------

  void On(const backend::Query& m, auto& env) {
    ReadSet set = view.Readers(NowOf(env), env.config());
    if (!IsReady(env) || !set.is_possible) return env.Fail(m.id);
    BeginRequest(env);
    SendOpen(request, reads[request] = {m.id, {env.now(), env.now()}, std::move(set)}, env);
  }

  void On(core::NodeId from, const Found& m, auto& env) {
    const auto known = reads.find(m.request);
    if (known == reads.end()) return;
    auto& [id, attempts, open, spans] = known->second;
    const auto member = std::ranges::lower_bound(open.members, from);
    if (member == open.members.end() || *member != from) return;
    open.members.erase(member);
    AddNew(m.spans, spans);
    if (--open.sizes[env.config().ZoneOf(from)] > 0 || --open.zones_needed > 0) return;
    env.Answer(id, spans);
    reads.erase(known);
  }

  // --- the ring ---------------------------------------------------------------------------------

  // A counter moves past the entry of an earlier incarnation. A wall clock cannot, if that is from the future.
  void On(core::NodeId /*from*/, const Gossip& m, auto& env) {
    const Now now = NowOf(env);
    for (std::uint32_t member = 0; member < m.entries.size(); ++member)
      view.Put(core::NodeId{member}, m.entries[member], now);
    if (view.StateOf(env.self()) != wanted) Beat(env);
  }

 private:
  static Now NowOf(const auto& env) { return {env.now(), env.wall()}; }
  bool IsReady(const auto& env) const { return wanted == State::kActive && view.StateOf(env.self()) == State::kActive; }

  // Within one second, a real member waits for the next before it changes its state.
  void Beat(auto& env) {
    const Entry& own = view.entries[core::Number(env.self())];
    std::int64_t stamp = std::chrono::floor<std::chrono::seconds>(env.wall().time_since_epoch()).count();
    if (stamp == own.stamp && wanted != own.state) ++stamp;
    if (env.config().heartbeats == Heartbeats::kCounter) stamp = std::max<std::int64_t>(own.stamp, 0) + 1;
    view.Put(env.self(), {stamp, wanted}, NowOf(env));
  }

  // A forgotten member that still lives returns with its next heartbeat.
  void ForgetTheDead(auto& env) {
    const Config& config = env.config();
    const Now now = NowOf(env);
    for (std::uint32_t number = 0; config.forget_after && number < config.nodes; ++number) {
      const core::NodeId member{number};
      if (member != env.self() && view.Age(member, now, config) / *config.forget_after > config.heartbeat_timeout) {
        if (view.StateOf(member) != State::kLeft) env.Log("forgets ", member, ", whose heartbeat is too old");
        view.Put(member, {view.entries[number].stamp, State::kLeft}, now);
      }
    }
  }

  void Tell(auto& env) {
    const std::uint32_t nodes = env.config().nodes, others = nodes - 1;
    const auto first = static_cast<std::uint32_t>(others > kFanOut ? env.Draw(others) : 0);
    for (std::uint32_t told = 0; told < std::min(others, kFanOut); ++told)
      env.Send(core::NodeId{(core::Number(env.self()) + 1 + (first + told) % others) % nodes}, Gossip{view.entries});
  }

  // A search of the trace is quicker for the usual few spans.
  bool Keep(const backend::Span& span) {
    constexpr std::size_t kFewSpans = 32;
    backend::Spans& spans = traces[span.trace];
    const std::span few(spans.data(), std::min(spans.size(), kFewSpans));
    if (std::ranges::count(few, span.content, &backend::Span::content) > 0) return false;
    if (few.size() == kFewSpans && !further_spans.TryEmplace(span.content).second) return false;
    spans.push_back(span);
    return true;
  }

  void Ingest(auto& env) {
    const bool was_flushed = unflushed.empty();
    for (const auto& [from, push] : std::exchange(arrived, {})) {
      for (const backend::Span& span : push.spans) {
        if (Keep(span)) unflushed.push_back(span);
      }
      env.Send(from, Pushed{push.request});  // it waits for a write of this step
    }
    if (env.config().ack == Ack::kDisk || env.FaultPoint("ingester flushes early"_name)) return Flush(env);
    if (was_flushed && !unflushed.empty()) env.Arm(Timer::kFlush, env.config().flush);
  }
  void Flush(auto& env) {
    if (!unflushed.empty()) env.Write(Flushed{std::exchange(unflushed, {})});
  }

  void BeginRequest(auto& env) {
    ++request;
    if (writes.empty() && reads.empty()) env.Arm(Timer::kResend, {Attempts::kFirstPause, Attempts::kFirstPause});
  }
  static void SendOpen(std::uint64_t number, const Writing& write, auto& env) {
    for (const auto& [owner, spans] : write.open) env.Send(owner, Push{number, spans});
  }
  static void SendOpen(std::uint64_t number, const Reading& read, auto& env) {
    for (const core::NodeId member : read.open.members) env.Send(member, Find{number, read.id.trace});
  }
  static void GiveUp(const Writing& write, auto& env) {
    env.Sometimes(!write.lacking.empty(), "a ring's export times out without a quorum"_name);
    if (!write.lacking.empty()) env.Refuse(write.id);
  }
  static void GiveUp(const Reading& read, auto& env) { env.Fail(read.id); }

  void Resend(auto& env) {
    const core::LocalTime now = env.now();
    const auto resend = [&](auto& requests) {
      for (auto next = requests.begin(); next != requests.end();) {
        auto& [number, open] = *next;
        const bool is_late = now - open.attempts.first >= env.config().timeout;
        if (is_late) GiveUp(open, env);
        if (!is_late && open.attempts.TakeNext(now)) SendOpen(number, open, env);
        next = is_late ? requests.erase(next) : std::next(next);
      }
    };
    resend(writes);
    resend(reads);
    if (!writes.empty() || !reads.empty()) env.Arm(Timer::kResend, {Attempts::kFirstPause, Attempts::kFirstPause});
  }
};

}  // namespace ring::inline shipped
