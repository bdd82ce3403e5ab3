// Exporter: the SDK's batch span processor and its OTLP exporter.
//
// Spans wait in a bounded queue and are sent in batches, one export at a time. Spans that do not fit into the queue are
// dropped and counted; the rest of their batch is kept.
//
// After a timeout or an "unavailable" answer, the export is retried at the next collector, with exponential back-off
// and jitter. When the retry time is used up, its spans are dropped and counted. A collector may request a longer wait.
// It may also refuse an export permanently, and the export is then dropped immediately. A retried export may arrive
// twice, and the store must deduplicate it.
//
// A collector that is down refuses the connection, so the attempt fails at once. An exporter with `one_endpoint` stays
// with its collector of the first tier, like an SDK. A backend is one service, so every exporter tries its next node.
// A regional exporter knows only the collectors of its own region, and waits for them if they are all down.
//
// Sources: OpenTelemetry specification, "Batching processor"; OTLP specification, "Failures", "Throttling" and
// "Duplicate Data".
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <utility>

#include "protocols/collector/messages.h"
#include "protocols/collector/traffic.h"
#include "protocols/core/pool.h"
#include "protocols/core/process.h"
#include "protocols/core/types.h"

namespace collector::inline shipped {

struct Exporter {
  struct Sending {
    tracing::Batch batch;
    std::uint64_t sequence{};
    std::uint32_t attempt{};      // from 0
    core::LocalTime first{};      // of the first attempt
    bool pausing{};               // backing off after an error or a timeout
    std::uint32_t incarnation{};  // of the receiver, when this attempt began
  };

  core::List<tracing::Batch> queue;
  std::uint64_t queued{};  // spans in `queue`
  std::optional<Sending> sending;
  std::uint64_t sequence{};  // of the last export
  std::uint32_t endpoint{};  // the collector tried last

  // Each incarnation starts above the sequence numbers of the previous one. So it cannot mistake old answers for its
  // own, and a collector with an old request pending does not take new exports for stale duplicates. This works because
  // the monotonic clock outlives the process, and no application exports 65536 times in a nanosecond.
  template <class Env>
  void Start(Env& env) {
    constexpr int kBits = 16;
    const auto started = static_cast<std::uint64_t>(env.now().time_since_epoch().count());
    sequence = (started << kBits) + env.Draw(std::uint64_t{1} << kBits);
    const Traffic& traffic = *env.config().traffic;
    const auto regions = traffic.homes.empty() ? traffic.tiers.regions : traffic.homes.size();
    endpoint = static_cast<std::uint32_t>(core::Number(env.self()) / regions % Endpoints(env));
  }

  bool busy() const { return sending.has_value() || !queue.empty(); }
  [[nodiscard]] bool pauses() const { return sending && sending->pausing; }
  std::uint64_t held() const { return queued + (sending ? sending->batch.spans().size() : 0); }

  template <class Env>
  [[nodiscard]] core::NodeId LastReceiver(const Env& env) const {
    return Receiver(env);
  }

  // Queues a batch. `waiting` spans are held elsewhere but count towards the same bound. A batch that is sent
  // immediately needs no room, so a recorded batch may be larger than the queue.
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
    if (!sending || m.sequence != sending->sequence) return;  // an answer to an earlier export
    if (m.status == ExportStatus::kUnavailable) {
      if (!sending->pausing) BackOff({}, env);  // otherwise a duplicate answer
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
    // OTLP specification, "Failures" and "Bad Data": after a non-retryable error, the client must drop the data and
    // must not resend it.
    if (m.permanent) return DropExport(facts::DropReason::kRefused, env);
    if (!sending->pausing) BackOff(m.retry_after, env);
  }

  // Announces each dropped span with the reason.
  template <class Env>
  static void Drop(std::span<const tracing::SpanSummary> spans, facts::DropReason reason, Env& env) {
    for (const tracing::SpanSummary& span : spans) env.Announce(facts::SpanDropped{span.content, reason});
  }
  template <class Env>
  static void Drop(const tracing::Batch& batch, facts::DropReason reason, Env& env) {
    Drop(batch.spans(), reason, env);
  }

  // When the application stops, unconfirmed spans are dropped and counted.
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
    MoveOn(env);
    Transmit(env);
  }

  // The end of a process resets its connections, which fails the attempt before its timeout.
  template <class Env>
  void CheckConnection(Env& env) {
    if (!sending || sending->pausing) return;
    const core::Peer peer = PeerOf(env);
    if (peer.reachable && peer.incarnation != sending->incarnation) return BackOff({}, env);
    ArmConnection(env);
  }

 private:
  template <class Env>
  static void ArmConnection(Env& env) {
    constexpr std::chrono::milliseconds kInterval{500};
    env.Arm(ApplicationTimer{ApplicationTimer::Kind::kConnection}, {kInterval, kInterval});
  }

  template <class Env>
  core::Peer PeerOf(const Env& env) const {
    if constexpr (requires { env.node_context(); }) {
      if (const core::Devices* devices = env.node_context().devices) return devices->PeerAt(Receiver(env));
    }
    return {};
  }

  template <class Env>
  void MoveOn(const Env& env) {
    const Traffic& traffic = *env.config().traffic;
    if (!traffic.exporter.one_endpoint || traffic.tiers.entries == 0) endpoint = (endpoint + 1) % Endpoints(env);
  }

  // A Service picks one of the ready pods at random (Kubernetes, "Virtual IPs and Service Proxies").
  template <class Env>
  [[gnu::cold, gnu::noinline]] void Reconnect(Env& env) {
    core::List<std::uint32_t> ready;
    for (endpoint = 0; endpoint < Endpoints(env); ++endpoint) {
      if (PeerOf(env).ready) ready.push_back(endpoint);
    }
    endpoint = ready.empty() ? 0 : ready[env.Draw(ready.size())];
  }

  // Null unless the exporter is regional. Applications are assigned to regions round-robin (sim/model/network.h).
  template <class Env>
  static const Home* HomeOf(const Env& env) {
    const Traffic& traffic = *env.config().traffic;
    if (traffic.homes.empty()) return nullptr;
    const std::uint32_t application = core::Number(env.self()) - env.config().collectors - traffic.tiers.nodes;
    return &traffic.homes[application % traffic.homes.size()];
  }

  template <class Env>
  static std::uint32_t Endpoints(const Env& env) {
    if (const Home* home = HomeOf(env)) return home->count;
    const std::uint32_t entries = env.config().traffic->tiers.entries;
    return entries > 0 ? entries : env.config().collectors;
  }

  template <class Env>
  core::NodeId Receiver(const Env& env) const {
    if (const Home* home = HomeOf(env)) return core::NodeId{home->first + endpoint * home->step};
    const TiersOnTheWay& tiers = env.config().traffic->tiers;
    if (tiers.entries == 0) return core::NodeId{endpoint};
    const std::uint32_t first = env.config().collectors;
    const std::uint32_t region = (core::Number(env.self()) - first - tiers.nodes) % tiers.regions;
    return core::NodeId{first + region + endpoint * tiers.regions};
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
    if (env.config().traffic->tiers.has_service && !PeerOf(env).listens) Reconnect(env);
    const core::Peer peer = PeerOf(env);
    if (peer.reachable && !peer.listens) return BackOff({}, env);
    sending->pausing = false;
    sending->incarnation = peer.incarnation;
    ArmConnection(env);
    env.Send(Receiver(env), Export{sending->sequence, sending->batch});
    env.Arm(ApplicationTimer{ApplicationTimer::Kind::kExportTimeout}, {timeout, timeout});
  }

  // An SDK's timeout covers an export with all its retries (OpenTelemetry specification, "OTLP Exporter", Timeout).
  template <class Env>
  bool IsLate(Env& env) const {
    const core::Duration deadline = env.config().traffic->exporter.deadline;
    return deadline.count() > 0 && env.now() - sending->first >= deadline;
  }
  // `wait`, capped at the time left until the deadline.
  template <class Env>
  core::Duration InTime(core::Duration wait, Env& env) const {
    const core::Duration deadline = env.config().traffic->exporter.deadline;
    if (deadline.count() == 0) return wait;
    return std::clamp<core::Duration>(deadline - (env.now() - sending->first), core::Duration{}, wait);
  }

  // The interval is initial × 1.5^attempt, capped at max. The wait is 0.5 to 1.5 times that, but at least the
  // collector's `retry_after` (OTLP specification, "Throttling").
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
    if (reason == facts::DropReason::kGaveUp) MoveOn(env);
    Finish(env);
  }

  template <class Env>
  void Finish(Env& env) {
    env.Cancel(ApplicationTimer{ApplicationTimer::Kind::kExportTimeout});
    env.Cancel(ApplicationTimer{ApplicationTimer::Kind::kRetry});
    env.Cancel(ApplicationTimer{ApplicationTimer::Kind::kConnection});
    sending.reset();
    SendNext(env);
  }
};

}  // namespace collector::inline shipped
