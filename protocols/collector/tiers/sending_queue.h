// The sending queue with its retries (opentelemetry-collector, exporter/exporterhelper).
//
// Each consumer takes one request and holds it through all its back-offs, so a receiver that is down soon blocks the
// whole queue. Attempts go to the receivers round-robin. A request that timed out may have arrived, so duplicates are
// normal (OTLP specification, "Duplicate Data"). A persistent queue writes a request to disk before it acknowledges
// upstream, and removes it after the acknowledgement from downstream.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "protocols/collector/tiers/context.h"
#include "protocols/core/pool.h"

namespace collector::inline shipped::tiers {

// The configuration and receivers of one queue.
struct Route {
  const QueueConfig& config;
  Nodes receivers;
  facts::Destinations destinations;
  QueueName name{};
};

struct Response {
  std::uint64_t sequence{};
  facts::ExportOutcome outcome{};
  core::Duration retry_after{};
};

struct SendingQueue {
  struct Request {
    std::uint64_t number{};
    tracing::Batch batch;
  };
  struct Consumer {
    std::optional<Request> request;
    std::uint64_t sequence{};  // of the attempt in flight; 0: none
    std::uint32_t turn{};      // selects the next receiver
    core::LocalTime first_attempt{};
    core::Duration interval{};     // of the next back-off, before jitter
    core::LocalTime due = kNever;  // the timeout, or the end of the back-off
  };

  core::Queue<Request> waiting;
  core::List<Consumer> consumers;
  std::uint32_t turns{};
  std::uint32_t requests{};  // waiting, or with a consumer
  std::uint64_t spans{};     // in those requests
  bool closed{};

  bool HasRoom(const Route& route) const { return requests < route.config.queue_size; }

  void Offer(tracing::Batch batch, const Route& route, const Context& context) {
    if (closed) return Discard(batch, DiscardReason::kShutdown, route, context);
    if (!HasRoom(route)) return Discard(batch, DiscardReason::kQueueFull, route, context);
    const std::uint64_t number = context.NewNumber();
    if (route.config.persistent) context.Write({Enqueued{number, route.name, batch}});
    Push({number, std::move(batch)});
    Dispatch(route, context);
  }

  // After a restart, call Restore for each request on disk, in order, and then Start.
  void Restore(const Enqueued& record, const Route& route, const Context& context) {
    for (const auto& span : record.batch.spans()) {
      context.env.Announce(facts::SpanAccepted{span.content, route.destinations, false});
    }
    Push({record.request, record.batch});
  }
  // The requests that were in flight go to the end of the queue, as in exporterhelper's persistent queue.
  void Start(const Route& route, const Context& context) {
    turns = context.member();
    for (std::uint32_t i = std::min(requests, route.config.num_consumers); i > 0; --i) waiting.push_back(PopWaiting());
    Dispatch(route, context);
  }

  void On(core::NodeId from, const Response& response, const Route& route, const Context& context) {
    const std::uint64_t connection = response.sequence % kConnections;
    if (connection >= consumers.size() || consumers[connection].sequence != response.sequence) return;
    Consumer& consumer = consumers[connection];
    EndAttempt(consumer, response, context);
    // Partial successes and permanent errors are not retried (OTLP specification, "Partial Success" and "Failures").
    const bool partial = response.outcome == facts::ExportOutcome::kPartialSuccess;
    if (response.outcome == facts::ExportOutcome::kRetryableError || (partial && route.config.retry.partial_success)) {
      BackOff(consumer, response.retry_after, route, context);
    } else if (response.outcome == facts::ExportOutcome::kPermanentError) {
      Drop(consumer, DiscardReason::kRefused, route, context);
    } else {
      for (const auto& span : consumer.request->batch.spans()) {
        context.env.Announce(facts::SpanForwarded{span.content, route.destinations, from});
      }
      Finish(consumer, route, context);
    }
    Dispatch(route, context);
  }

  core::LocalTime due() const {
    core::LocalTime earliest = kNever;
    for (const Consumer& consumer : consumers) earliest = std::min(earliest, consumer.due);
    return earliest;
  }
  void Tick(const Route& route, const Context& context) {
    for (Consumer& consumer : consumers) {
      if (consumer.due > context.now) continue;
      if (consumer.sequence == 0) {
        Attempt(consumer, route, context);
        continue;
      }
      EndAttempt(consumer, {.outcome = facts::ExportOutcome::kTimeout}, context);
      BackOff(consumer, {}, route, context);
    }
    Dispatch(route, context);
  }

  // A shutdown ends all retries. A queue in memory still tries each waiting request once; a persistent one keeps them.
  void Close(const Route& route, const Context& context) {
    closed = true;
    for (Consumer& consumer : consumers) {
      if (consumer.request && consumer.sequence == 0) BackOff(consumer, {}, route, context);
    }
    Dispatch(route, context);
  }

  // Empties the queue. Each batch goes to `take` before it is removed from disk, so a crash in between loses nothing.
  template <class Take>
  void Evacuate(const Route& route, const Context& context, Take take) {
    for (Consumer& consumer : consumers) {
      if (consumer.request) waiting.push_front(*std::exchange(consumer, {}).request);
    }
    while (!waiting.empty()) {
      const Request request = PopWaiting();
      take(request.batch);
      Forget(request, route, context);
    }
  }
  void DiscardAll(DiscardReason reason, const Route& route, const Context& context) {
    Evacuate(route, context, [&](const tracing::Batch& batch) { Discard(batch, reason, route, context); });
  }

 private:
  void Push(Request request) {
    ++requests;
    spans += request.batch.spans().size();
    waiting.push_back(std::move(request));
  }
  Request PopWaiting() {
    Request first = std::move(waiting.front());
    waiting.pop_front();
    return first;
  }

  void Dispatch(const Route& route, const Context& context) {
    if (closed && route.config.persistent) return;
    for (std::uint32_t i = 0; i < route.config.num_consumers && !waiting.empty(); ++i) {
      Consumer& consumer = i < consumers.size() ? consumers[i] : consumers.emplace_back();
      if (consumer.request) continue;
      consumer = {PopWaiting(), 0, turns++, context.now, route.config.retry.initial_interval};
      Attempt(consumer, route, context);
    }
  }

  void Attempt(Consumer& consumer, const Route& route, const Context& context) {
    const RetryConfig& retry = route.config.retry;
    consumer.sequence = context.NewNumber() * kConnections + static_cast<std::uint64_t>(&consumer - consumers.data());
    consumer.due = context.now + route.config.timeout;
    context.env.Announce(facts::ExportAttempted{consumer.request->number, context.now, retry.initial_interval / 2,
                                                retry.max_elapsed_time});
    context.env.Send(route.receivers[consumer.turn++ % route.receivers.count],
                     Export{consumer.sequence, consumer.request->batch});
  }
  static void EndAttempt(Consumer& consumer, const Response& response, const Context& context) {
    context.env.Announce(
        facts::AttemptEnded{consumer.request->number, context.now, response.outcome, response.retry_after});
    consumer.sequence = 0;
    consumer.due = kNever;
  }

  // Waits 0.5 to 1.5 times the interval, which grows by half each time. The receiver's `retry_after` is the minimum
  // wait (OTLP specification, "Throttling").
  void BackOff(Consumer& consumer, core::Duration retry_after, const Route& route, const Context& context) {
    const RetryConfig& retry = route.config.retry;
    if (closed && route.config.persistent) return waiting.push_front(*std::exchange(consumer, {}).request);
    if (closed) return Drop(consumer, DiscardReason::kShutdown, route, context);
    consumer.due = context.now + std::max(consumer.interval / 2 + context.DrawUpTo(consumer.interval), retry_after);
    consumer.interval = std::min(consumer.interval * 3 / 2, retry.max_interval);
    const bool late =
        retry.max_elapsed_time.count() > 0 && consumer.due - consumer.first_attempt > retry.max_elapsed_time;
    if (late || !retry.enabled) Drop(consumer, DiscardReason::kGaveUp, route, context);
  }

  void Drop(Consumer& consumer, DiscardReason reason, const Route& route, const Context& context) {
    Discard(consumer.request->batch, reason, route, context);
    Finish(consumer, route, context);
  }
  void Finish(Consumer& consumer, const Route& route, const Context& context) {
    Forget(*std::exchange(consumer, {}).request, route, context);
  }
  void Forget(const Request& request, const Route& route, const Context& context) {
    --requests;
    spans -= request.batch.spans().size();
    if (route.config.persistent) context.Write({Dequeued{request.number}});
  }
  static void Discard(const tracing::Batch& batch, DiscardReason reason, const Route& route, const Context& context) {
    for (const auto& span : batch.spans())
      context.env.Announce(facts::SpanDiscarded{span.content, route.destinations, reason});
  }
};

}  // namespace collector::inline shipped::tiers
