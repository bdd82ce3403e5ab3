// Application: the source of spans.
//
// An application either replays its share of the recorded exports at the recorded pace, or is a virtual service.
// Requests enter at the first service, or at every service if the load is a rate. Each operation creates a span, works
// for a while and calls other services. Their spans become its children through the trace context in the call. Callers
// do not wait, so children can outlive their parents, as in production.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "protocols/collector/calls.h"
#include "protocols/collector/exporter.h"
#include "protocols/collector/messages.h"
#include "protocols/collector/requests.h"
#include "protocols/collector/traffic.h"
#include "protocols/core/chooser.h"
#include "protocols/tracing/span_builder.h"
#include "protocols/tracing/trace_context.h"

namespace collector::inline shipped {

struct Application {
  struct Operation {
    std::uint64_t number{};
    tracing::GeneratedSpan span;
    core::LocalTime ends{};
  };

  Exporter exporter;
  tracing::Service service;                      // set only for a virtual service
  std::uint32_t replayed{};                      // recorded exports emitted so far
  core::List<tracing::GeneratedSpan> finished;   // spans that wait for a batch
  core::List<Operation> running;                 // a heap: the first one ends next
  std::uint64_t operations{};                    // started so far
  bool due{};                                    // the schedule delay ended while an export was in flight
  core::List<tracing::SpanSummary> summaries{};  // of `finished`
  Arrivals arrivals{};
  std::uint64_t next_draw{};  // see DrawLoad

  template <class Env>
  void Start(Env& env) {
    exporter.Start(env);
    SkipRecorded(env);
    ArmRecorded(env);
    if (!IsService(env)) return;
    const Traffic& traffic = *env.config().traffic;
    const auto make = traffic.generated.rich ? tracing::Service::Rich : tracing::Service::Named;
    service = make("service-" + std::to_string(ServiceNumber(env)));
    service.span_size = traffic.generated.span_size;
    arrivals.until = env.now();
    next_draw = static_cast<std::uint64_t>(env.now().time_since_epoch().count());
    // Real processes start at different times, so each has its own export phase.
    const core::Duration delay = traffic.exporter.schedule_delay;
    ArmSchedule(delay - core::Duration{DrawLoad(static_cast<std::uint64_t>(delay.count()), env)}, env);
    if (ServiceNumber(env) == 0 || traffic.generated.spans_per_second > 0) ArmEnter(env);
  }

  template <class Env>
  void On(ApplicationTimer timer, Env& env) {
    switch (timer.kind) {
      case ApplicationTimer::Kind::kRecorded:
        Replay(env);
        break;
      case ApplicationTimer::Kind::kSchedule:
        OnSchedule(env);
        break;
      case ApplicationTimer::Kind::kExportTimeout:
        exporter.OnTimeout(env);
        break;
      case ApplicationTimer::Kind::kRetry:
        exporter.OnRetry(env);
        break;
      case ApplicationTimer::Kind::kEnter:
        Enter(env);
        break;
      case ApplicationTimer::Kind::kWork:
        EndOperations(env);
        break;
      case ApplicationTimer::Kind::kConnection:
        exporter.CheckConnection(env);
        break;
    }
    ExportDue(env);
    facts::ExporterLevel level = Level(env);
    level.retried = timer.kind == ApplicationTimer::Kind::kRetry;
    env.Announce(level);
  }

  // Starts no new work. Running operations continue, and their spans are exported as they end, without batching
  // (OpenTelemetry specification, "Shutdown" and "ForceFlush").
  template <class Env>
  void Drain(Env& env) {
    env.Cancel(ApplicationTimer{ApplicationTimer::Kind::kRecorded});
    env.Cancel(ApplicationTimer{ApplicationTimer::Kind::kEnter});
    ExportFinished(env);
  }
  bool Drained() const { return running.empty() && finished.empty() && exporter.held() == 0; }
  // Called whether or not draining has finished. Drops and counts all unconfirmed spans.
  template <class Env>
  void Stop(Env& env) {
    exporter.Stop(env);
    Exporter::Drop({summaries.data(), summaries.size()}, facts::DropReason::kShutdown, env);
    summaries.clear();
    finished.clear();
    AnnounceLevel(env);
  }

  template <class Env>
  void On(const ExportAnswer& m, Env& env) {
    exporter.OnAnswer(m, env);
    ExportDue(env);
    AnnounceLevel(env);
  }

  template <class Env>
  void On(const ExportRefused& m, Env& env) {
    exporter.OnRefusal(m, env);
    ExportDue(env);
    AnnounceLevel(env);
  }

  template <class Env>
  void On(const Call& m, Env& env) {
    if (!IsService(env)) return;
    StartOperation({m.key, m.depth, m.has_error}, ExtractFromCall(m), m.origin, env);
  }

  // Exports all spans that are waiting for a batch.
  template <class Env>
  void ExportFinished(Env& env) {
    while (!finished.empty()) CutBatch(env);
  }

 private:
  template <class Env>
  static std::uint32_t FirstApplication(const Env& env) {
    return env.config().collectors + env.config().traffic->tiers.nodes;
  }

  template <class Env>
  static void ArmAt(ApplicationTimer::Kind kind, core::LocalTime at, Env& env) {
    const core::Duration after = std::max<core::Duration>(at - env.now(), {});
    env.Arm(ApplicationTimer{kind}, {after, after});
  }

  template <class Env>
  [[nodiscard]] facts::ExporterLevel Level(const Env& env) const {
    const std::uint64_t held = exporter.held() + finished.size();
    if (!exporter.sending) return {held};
    return {held, true, exporter.pauses(), false, exporter.LastReceiver(env), exporter.sending->sequence};
  }
  template <class Env>
  void AnnounceLevel(Env& env) {
    env.Announce(Level(env));
  }

  // Only one export is in flight, and a batch is cut only when it can be sent. Spans accumulate meanwhile, so a slow
  // collector gets larger batches, not more of them (OpenTelemetry specification, "Batching processor").
  template <class Env>
  void ExportDue(Env& env) {
    if (exporter.busy() || finished.empty()) return;
    if (!due && finished.size() < FullBatch(env)) return;
    CutBatch(env);
    due = due && !finished.empty();
  }

  template <class Env>
  std::size_t FullBatch(const Env& env) const {
    return std::min<std::size_t>(env.config().traffic->exporter.max_batch, service.MostSpansInExport());
  }

  template <class Env>
  void CutBatch(Env& env) {
    const std::size_t size = std::min(finished.size(), FullBatch(env));
    tracing::Batch batch = tracing::EncodeSummarised(service, {finished.data(), size}, {summaries.data(), size});
    summaries.erase(summaries.begin(), summaries.begin() + static_cast<std::ptrdiff_t>(size));
    finished.erase(finished.begin(), finished.begin() + static_cast<std::ptrdiff_t>(size));
    exporter.Enqueue(std::move(batch), finished.size(), env);
  }

  // --- replay ------------------------------------------------------------------

  template <class Env>
  static const core::List<std::uint32_t>& Share(const Env& env) {
    return env.config().assignment->recorded[core::Number(env.self()) - FirstApplication(env)];
  }

  // When the next recorded export is due.
  template <class Env>
  core::Duration NextRecorded(const Env& env) const {
    const Traffic& traffic = *env.config().traffic;
    return traffic.recorded[Share(env)[replayed]].at / traffic.speed;
  }

  // Skips the exports that were due before this incarnation: they were already emitted, or never will be.
  template <class Env>
  void SkipRecorded(Env& env) {
    const core::Duration now = env.now().time_since_epoch();
    while (replayed < Share(env).size() && NextRecorded(env) < now) ++replayed;
  }

  template <class Env>
  void ArmRecorded(Env& env) {
    if (replayed == Share(env).size()) return;
    ArmAt(ApplicationTimer::Kind::kRecorded, core::LocalTime{NextRecorded(env)}, env);
  }

  template <class Env>
  void Replay(Env& env) {
    const tracing::Batch& batch = env.config().traffic->recorded[Share(env)[replayed++]].batch;
    for (const tracing::SpanSummary& span : batch.spans())
      AnnounceEmitted(span, span.valid ? span.start_nanos : 0, env);
    exporter.Enqueue(batch, finished.size(), env);
    ArmRecorded(env);
  }

  template <class Env>
  static void AnnounceEmitted(const tracing::SpanSummary& span, std::uint64_t recorded_start, Env& env) {
    env.Announce(
        facts::SpanEmitted{span.content, ToFact(span.trace), span.id.value, span.parent.value, recorded_start});
  }

  // --- generated traffic --------------------------------------------------------

  template <class Env>
  static bool IsService(const Env& env) {
    return core::Number(env.self()) >= FirstApplication(env) + env.config().assignment->replaying;
  }
  template <class Env>
  static std::uint32_t ServiceNumber(const Env& env) {
    return core::Number(env.self()) - FirstApplication(env) - env.config().assignment->replaying;
  }

  // Env::Draw is named by the node, whose number changes with the size of a tier. This draw is named by the service.
  // An incarnation counts from its start time, so it repeats no request of an earlier one.
  template <class Env>
  std::uint64_t DrawLoad(std::uint64_t bound, Env& env) {
    return env.node_context().chooser->Choose({core::Purpose::kNode, ServiceNumber(env), 1, next_draw++}, bound);
  }

  template <class Env>
  void ArmEnter(Env& env) {
    arrivals.Plan(env.now(), env.config().traffic->generated,
                  [&](std::uint64_t bound) { return DrawLoad(bound, env); });
    ArmAt(ApplicationTimer::Kind::kEnter, arrivals.planned.back().at, env);
  }
  template <class Env>
  static void ArmSchedule(core::Duration delay, Env& env) {
    env.Arm(ApplicationTimer{ApplicationTimer::Kind::kSchedule}, {delay, delay});
  }

  // A late timer admits all requests that are due, so that timer slack does not lower the rate.
  template <class Env>
  void Enter(Env& env) {
    const core::LocalTime now = env.now();
    if (now.time_since_epoch() >= env.config().load_ends || arrivals.planned.empty()) return;
    const core::Duration* const limit = env.config().traffic->load_limit;
    if (limit != nullptr && now.time_since_epoch() >= *limit) return;
    const GeneratedConfig& generated = env.config().traffic->generated;
    do {
      const std::uint64_t key = arrivals.planned.back().key;
      arrivals.planned.pop_back();
      StartOperation(CallTree::OfRequest(key, generated), std::nullopt, {key, 0}, env);
      ArmEnter(env);
    } while (arrivals.planned.back().at < now);
  }

  // Without a valid context, the operation starts a new trace (W3C Trace Context §4.2 and §4.3).
  template <class Env>
  void StartOperation(const CallTree& tree, std::optional<tracing::PropagatedContext> received,
                      facts::CallOrigin origin, Env& env) {
    const GeneratedConfig& generated = env.config().traffic->generated;
    const core::LocalTime now = env.now();
    const tracing::SpanId id = SpanIdFor(tree.key, now, ++operations);
    if (!received) {
      const tracing::TraceId trace = TraceIdFor(origin.caller == 0 ? tree.key : id.value);
      received = {{trace, {}, tracing::kSampled | tracing::kRandomTraceId}, {}};
    }
    tracing::GeneratedSpan span{.trace = received->context.trace,
                                .id = id,
                                .parent = received->context.parent,
                                .start_nanos = Nanos(env),
                                .name = ServiceNumber(env),
                                .kind = 2,  // server
                                .trace_state = tracing::FormatTracestate(received->state),
                                .details = tree.Details(generated)};
    env.Announce(facts::ChildStarted{ToFact(span.trace), id.value, span.parent.value, origin, env.wall()});
    received->context.parent = id;
    CallOthers(tree, *std::move(received), {origin.request, id.value}, env);
    if (generated.early_reports) Emit(span, env);
    span.failed = tree.Fails(generated);
    running.push_back({operations, std::move(span), now + tree.Work(generated)});
    std::push_heap(running.begin(), running.end(), EndsLater);
    if (running.front().number == operations) ArmAt(ApplicationTimer::Kind::kWork, running.front().ends, env);
  }

  template <class Env>
  static void CallOthers(const CallTree& tree, tracing::PropagatedContext context, facts::CallOrigin origin, Env& env) {
    const GeneratedConfig& generated = env.config().traffic->generated;
    const std::uint32_t calls = tree.Calls(generated);
    if (calls == 0) return;
    const std::uint32_t first = FirstApplication(env) + env.config().assignment->replaying;
    const auto send = [&](std::uint32_t number, Call call) {
      const CallTree child = tree.Child(number, generated);
      call.depth = child.depth;
      call.has_error = child.has_error;
      call.key = child.key;
      call.origin = origin;
      env.Send(core::NodeId{first + child.Callee(ServiceNumber(env), generated)}, std::move(call));
    };
    if (generated.rich) AddHop(ServiceNumber(env), context.state);
    Call headers = InjectIntoCall(context, ServiceNumber(env));
    for (std::uint32_t number = 1; number < calls; ++number) send(number, headers);
    send(0, std::move(headers));
  }

  static bool EndsLater(const Operation& a, const Operation& b) {
    return a.ends != b.ends ? a.ends > b.ends : a.number > b.number;
  }

  template <class Env>
  void EndOperations(Env& env) {
    for (const core::LocalTime now = env.now(); !running.empty() && running.front().ends <= now; running.pop_back()) {
      std::pop_heap(running.begin(), running.end(), EndsLater);
      tracing::GeneratedSpan& span = running.back().span;
      span.end_nanos = Nanos(env);
      Emit(span, env);
      if (!env.config().traffic->generated.shared_ids || !IsValid(span.parent)) continue;
      span.kind = 3;  // client
      Emit(span, env);
    }
    if (!running.empty()) ArmAt(ApplicationTimer::Kind::kWork, running.front().ends, env);
  }

  template <class Env>
  [[gnu::noinline]] void Emit(const tracing::GeneratedSpan& span, Env& env) {
    const tracing::SpanSummary summary = tracing::SummaryOf(service, span);
    AnnounceEmitted(summary, 0, env);
    if (exporter.queued + finished.size() >= env.config().traffic->exporter.max_queue) {
      env.Announce(facts::SpanDropped{summary.content, facts::DropReason::kQueueFull});
      return;
    }
    finished.push_back(span);
    summaries.push_back(summary);
  }

  template <class Env>
  void OnSchedule(Env& env) {
    due = !finished.empty();
    ArmSchedule(env.config().traffic->exporter.schedule_delay, env);
  }

  // Timestamps are the host's skewed wall clock, added to a fixed date.
  template <class Env>
  static std::uint64_t Nanos(Env& env) {
    constexpr std::uint64_t kStart = 1'767'225'600'000'000'000;  // 2026-01-01, so that no skew makes it negative
    return kStart + static_cast<std::uint64_t>(env.wall().time_since_epoch().count());
  }
};

}  // namespace collector::inline shipped
