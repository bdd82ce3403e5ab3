// Exporter: the SDK's batch span processor and its OTLP exporter.
//
// Spans wait in a bounded queue and leave in batches, one export at a time. Spans
// that find the queue full are dropped and counted, the others of their batch
// are not. An export that is not answered or answered "unavailable" is sent again,
// to the next collector, after a back-off that grows and jitters, until it has been
// tried for too long; then its spans are dropped and counted. A collector may ask
// for a longer wait, or refuse an export for good: then it is dropped at once.
// (OpenTelemetry specification, "Batching processor"; OTLP specification, "Failures",
// "Throttling" and "Duplicate Data": a resent export may be stored twice, which is
// the store's business.)
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <utility>

#include "protocols/collector/messages.h"
#include "protocols/collector/traffic.h"
#include "protocols/core/pool.h"
#include "protocols/core/types.h"

namespace collector {

struct Exporter {
  struct Sending {
    tracing::Batch batch;
    std::uint64_t sequence{};
    std::uint32_t attempt{};  // from 0
    core::LocalTime first{};  // of the first attempt
    bool pausing{};           // backing off: the answer was no, or none
  };

  core::List<tracing::Batch> queue;
  std::uint64_t queued{};  // spans in it
  std::optional<Sending> sending;
  std::uint64_t sequence{};  // of the last export
  std::uint32_t endpoint{};  // the collector tried last

  // An incarnation of its own: answers to an earlier one must not be taken for ours. And a later
  // one, since a collector that still owes the last one an answer takes smaller numbers for old
  // copies. The monotonic clock outlives an application; nobody exports 65536 times in a nanosecond.
  template <class Env>
  void Start(Env& env) {
    constexpr int kBits = 16;
    const auto started = static_cast<std::uint64_t>(env.now().time_since_epoch().count());
    sequence = (started << kBits) + env.Draw(std::uint64_t{1} << kBits);
    endpoint = core::Number(env.self()) / env.config().traffic->tiers.regions % Endpoints(env);
  }

  bool busy() const { return sending.has_value() || !queue.empty(); }
  std::uint64_t held() const { return queued + (sending ? sending->batch.spans().size() : 0); }

  // A batch is ready. `waiting` spans are held elsewhere on behalf of the same bound. A batch that leaves
  // at once needs no room: a recorded one may be larger than the queue.
  template <class Env>
  void Enqueue(tracing::Batch batch, std::uint64_t waiting, Env& env) {
    const std::uint64_t most = env.config().traffic->exporter.max_queue;
    const std::uint64_t room = busy() ? most - std::min(most, queued + waiting) : batch.spans().size();
    if (room < batch.spans().size()) {
      Drop(batch.spans().subspan(room), facts::DropReason::kQueueFull, env);
      if (room == 0) return;
      batch = batch.First(room);
    }
    queued += batch.spans().size();
    queue.push_back(std::move(batch));
    SendNext(env);
  }

  template <class Env>
  void OnAnswer(const ExportAnswer& m, Env& env) {
    if (!sending || m.sequence != sending->sequence) return;  // an answer to what we gave up on
    if (m.status == ExportStatus::kUnavailable) {
      if (!sending->pausing) BackOff({}, env);  // else the same answer again
      return;
    }
    for (const tracing::SpanSummary& span : sending->batch.spans()) {
      if (span.valid) {
        env.Announce(facts::SpanConfirmed{span.content});
      } else {
        env.Announce(facts::SpanDropped{span.content, facts::DropReason::kRejected});
      }
    }
    Finish(env);
  }

  template <class Env>
  void OnRefusal(const ExportRefused& m, Env& env) {
    if (!sending || m.sequence != sending->sequence) return;
    // OTLP specification, "Failures": the client must drop what got a not-retryable error. "Bad Data": nor may it be
    // sent again.
    if (m.permanent) return DropExport(facts::DropReason::kRefused, env);
    if (!sending->pausing) BackOff(m.retry_after, env);
  }

  // What can no longer be exported is counted, with the reason.
  template <class Env>
  static void Drop(std::span<const tracing::SpanSummary> spans, facts::DropReason reason, Env& env) {
    for (const tracing::SpanSummary& span : spans) env.Announce(facts::SpanDropped{span.content, reason});
  }

  // The application ends: what was not confirmed until now is lost, and counted.
  template <class Env>
  void Stop(Env& env) {
    if (sending) Drop(sending->batch.spans(), facts::DropReason::kShutdown, env);
    for (const tracing::Batch& batch : queue) Drop(batch.spans(), facts::DropReason::kShutdown, env);
    sending.reset();
    queue.clear();
    queued = 0;
  }

  template <class Env>
  void OnTimeout(Env& env) {
    if (sending) BackOff({}, env);
  }

  template <class Env>
  void OnRetry(Env& env) {
    if (!sending) return;
    if (IsLate(env)) return DropExport(facts::DropReason::kGaveUp, env);
    ++sending->attempt;
    endpoint = (endpoint + 1) % Endpoints(env);
    Transmit(env);
  }

 private:
  template <class Env>
  static std::uint32_t Endpoints(const Env& env) {
    const std::uint32_t entries = env.config().traffic->tiers.entries;
    return entries > 0 ? entries : env.config().collectors;
  }

  template <class Env>
  core::NodeId Receiver(const Env& env) const {
    const TiersOnTheWay& tiers = env.config().traffic->tiers;
    if (tiers.entries == 0) return core::NodeId{endpoint};
    const std::uint32_t first = env.config().collectors;
    return core::NodeId{first + (core::Number(env.self()) - first) % tiers.regions + endpoint * tiers.regions};
  }

  template <class Env>
  void SendNext(Env& env) {
    if (sending || queue.empty()) return;
    sending = Sending{std::move(queue.front()), ++sequence, 0, env.now(), false};
    queue.erase(queue.begin());
    queued -= sending->batch.spans().size();
    Transmit(env);
  }

  template <class Env>
  void Transmit(Env& env) {
    const core::Duration timeout = InTime(env.config().traffic->exporter.timeout, env);
    sending->pausing = false;
    env.Send(Receiver(env), Export{sending->sequence, sending->batch});
    env.Arm(ApplicationTimer{ApplicationTimer::Kind::kExportTimeout}, {timeout, timeout});
  }

  // OpenTelemetry specification, "OTLP Exporter", Timeout: an SDK's export has so long, with all its retries.
  template <class Env>
  bool IsLate(Env& env) const {
    const core::Duration deadline = env.config().traffic->exporter.deadline;
    return deadline.count() > 0 && env.now() - sending->first >= deadline;
  }
  // `wait`, or what is left until the deadline.
  template <class Env>
  core::Duration InTime(core::Duration wait, Env& env) const {
    const core::Duration deadline = env.config().traffic->exporter.deadline;
    if (deadline.count() == 0) return wait;
    return std::clamp<core::Duration>(deadline - (env.now() - sending->first), core::Duration{}, wait);
  }

  // OTLP exporter retry: initial × 1.5^attempt, at most max, half to one and a half of that; but no less than the
  // collector asks for (OTLP specification, "Throttling").
  template <class Env>
  void BackOff(core::Duration retry_after, Env& env) {
    const ExporterConfig& config = env.config().traffic->exporter;
    env.Cancel(ApplicationTimer{ApplicationTimer::Kind::kExportTimeout});
    const bool gives_up = config.give_up.count() > 0 && env.now() - sending->first >= config.give_up;
    if (gives_up || IsLate(env)) return DropExport(facts::DropReason::kGaveUp, env);
    sending->pausing = true;
    core::Duration pause = std::min(config.initial_backoff, config.max_backoff);
    for (std::uint32_t i = 0; i < sending->attempt && pause < config.max_backoff; ++i) {
      pause = std::min(pause + pause / 2, config.max_backoff);
    }
    const core::Between wait{std::max(pause / 2, retry_after), std::max(pause + pause / 2, retry_after)};
    env.Arm(ApplicationTimer{ApplicationTimer::Kind::kRetry}, {InTime(wait.min, env), InTime(wait.max, env)});
  }

  template <class Env>
  void DropExport(facts::DropReason reason, Env& env) {
    Drop(sending->batch.spans(), reason, env);
    Finish(env);
  }

  template <class Env>
  void Finish(Env& env) {
    env.Cancel(ApplicationTimer{ApplicationTimer::Kind::kExportTimeout});
    env.Cancel(ApplicationTimer{ApplicationTimer::Kind::kRetry});
    sending.reset();
    SendNext(env);
  }
};

}  // namespace collector
