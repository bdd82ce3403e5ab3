// Each rule tests the topology that the run uses, and names a field only if the scenario sets it.
#include "scenarios/format/tier_notes.h"

#include <algorithm>
#include <initializer_list>

#include "absl/strings/str_cat.h"
#include "protocols/core/check.h"
#include "scenarios/format/tiers.h"

namespace scenarios {
namespace tier_notes {
namespace {

namespace tiers = collector::tiers;
using faultline::scenarios::Scenario;
using faultline::scenarios::Tier;
using Fields = std::initializer_list<const char*>;
using Notes = std::vector<std::pair<std::string, std::string>>;

// One block of the scenario's text.
template <class Message>
struct Typed {
  const Message& text;
  std::string path;
  Notes& notes;

  const Message* operator->() const { return &text; }
  template <class Inner>
  Typed<Inner> In(const std::string& field, const Inner& inner) const {
    return {inner, absl::StrCat(path, ".", field), notes};
  }

  // Skips the fields that are not set.
  void Note(Fields fields, const std::string& sentence) const {
    const google::protobuf::Reflection& reflection = *Message::GetReflection();
    for (const char* name : fields) {
      const google::protobuf::FieldDescriptor* field = Message::descriptor()->FindFieldByName(name);
      CHECK(field != nullptr);
      if (field->is_repeated() ? reflection.FieldSize(text, field) > 0 : reflection.HasField(text, field))
        notes.emplace_back(absl::StrCat(path, ".", name), sentence);
    }
  }
  void NoEffect(Fields fields, const std::string& reason) const { Note(fields, "has no effect: " + reason); }
  void NotModelled(Fields fields, const std::string& instead) const { Note(fields, "is not modelled: " + instead); }
};

void Check(const Typed<Tier::MemoryLimiter>& limiter, const tiers::Tier& tier) {
  if (!tier.memory_limiter)
    return limiter.NotModelled({"limit_percentage"}, "the tier runs without a limiter; set limit_mib");
  limiter.NoEffect({"limit_percentage", "spike_limit_percentage"}, "limit_mib is set");
  if (tier.memory_limiter->permanent) limiter.NoEffect({"retry_after"}, "a refusal with this status is not retried");
  const bool on_disk = std::ranges::all_of(tier.exporters, [](const auto& each) { return each.queue.persistent; });
  if (on_disk && !tier.decides() && !tier.batch) limiter.NoEffect({"limit_mib"}, "the tier holds no span in memory");
}

void Check(const Typed<Tier::Policies>& policies, const tiers::Policies& used, const Scenario& scenario) {
  if (policies->always_sample()) policies.NoEffect({"probabilistic"}, "every trace is kept");
  if (used.probability == sim::Ratio::kBillion)
    return policies.NoEffect({"latency", "status_code"}, "every trace is kept");
  if (!used.errors) return policies.NotModelled({"status_code"}, "only \"ERROR\" matches a span");
  if (scenario.traces().source().empty() && scenario.traces().generated().services() > 0)
    policies.Note({"status_code"}, "has no effect on generated spans: they never fail");
}

void Check(const Typed<Tier::TailSampling>& sampling, const tiers::Tier& tier, const Scenario& scenario) {
  sampling.NoEffect({"expected_new_traces_per_sec", "sample_on_first_match"}, "it only tunes the Collector's speed");
  sampling.NotModelled({"block_on_overflow"}, "a full sampler evicts its oldest trace");
  sampling.NotModelled({"decision_wait_after_root_received"}, "every trace waits for decision_wait");
  sampling.NotModelled({"maximum_trace_size_bytes"}, "a trace may have any size");
  if (tier.nodes.count == 1) sampling.NoEffect({"hand_over"}, "the tier has one node");
  const tiers::Policies& policies = tier.tail_sampling->policies;
  if (policies.probability == sim::Ratio::kBillion)
    sampling.In("decision_cache", sampling->decision_cache())
        .NoEffect({"non_sampled_cache_size"}, "every trace is kept");
  Check(sampling.In("policies", sampling->policies()), policies, scenario);
}

void Check(const Typed<Tier::Assemble>& assemble, const tiers::Tier& tier, const Scenario& scenario) {
  const tiers::AssembleConfig& used = *tier.assemble;
  if (tier.nodes.count == 1 && used.lease.count() == 0) assemble.NoEffect({"fetch_timeout"}, "the tier has one node");
  // The round that decides an overdue trace may wait for an earlier round, and for the pause after it.
  if (used.quiet > 2 * (used.timeout + used.fetch_timeout))
    assemble.NoEffect({"max_clock_skew", "adjust_clocks", "late_spans"}, "a trace times out before it is quiet");
  Check(assemble.In("policies", assemble->policies()), used.policies, scenario);
}

void Check(const Typed<Tier::Batch>& batch, const tiers::BatchConfig& used) {
  batch.NotModelled({"metadata_keys", "metadata_cardinality_limit"}, "all senders share one batch");
  if (used.send_batch_size == 1) return batch.NoEffect({"timeout"}, "a batch of one span never waits");
  if (used.timeout.count() == 0 && used.send_batch_max_size == 0)
    batch.NoEffect({"send_batch_size"}, "with a timeout of 0s, a batch never waits");
}

void Check(const Typed<Tier::SendingQueue>& queue, const tiers::QueueConfig& used) {
  if (!queue->enabled())
    queue.NotModelled({"enabled"}, absl::StrCat("the exporter has a queue of size ", used.queue_size));
  if (queue->sizer() != "requests") queue.NotModelled({"sizer"}, "queue_size counts requests");
  queue.NotModelled({"block_on_overflow"}, "a full queue refuses a request");
  queue.NotModelled({"wait_for_result"}, "a request is acknowledged when it is queued");
  queue.NotModelled({"batch"}, "requests are sent as they are; the tier's batch block merges them");
  if (used.num_consumers > used.queue_size)
    queue.Note({"num_consumers"}, absl::StrCat("is limited to queue_size, ", used.queue_size));
}

void Check(const Typed<Tier::Retry>& retry, const tiers::RetryConfig& used, const tiers::Tier* receiver) {
  const Fields timing{"initial_interval", "max_interval", "max_elapsed_time", "multiplier", "randomization_factor"};
  if (receiver == nullptr || receiver->max_span_size == 0)
    retry.NoEffect({"partial_success"}, "the receiver has no max_span_size");
  if (!used.enabled) return retry.NoEffect(timing, "retries are off");
  if (retry->multiplier() != "1.5") retry.NotModelled({"multiplier"}, "the run uses 1.5");
  if (retry->randomization_factor() != "0.5") retry.NotModelled({"randomization_factor"}, "the run uses 0.5");
  if (used.max_elapsed_time.count() > 0 && used.max_elapsed_time < used.initial_interval / 2)
    retry.Note({"max_elapsed_time"}, "allows no retry: the first back-off is at least half of initial_interval");
}

void Check(const Typed<Tier::Resolver>& resolver, const tiers::ExporterConfig& exporter) {
  const tiers::ResolverConfig& used = *exporter.resolver;
  resolver.NoEffect({"hostname", "hostnames", "service", "port"}, "the members are the nodes of the endpoint's tier");
  if (!used.fixed && resolver->type() != "dns")
    resolver.NotModelled({"type"}, "it runs as \"dns\", with a new list every " + core::FormatDuration(used.interval));
  if (used.fixed || exporter.receivers.count == exporter.regions)
    return resolver.NoEffect({"interval", "timeout", "reroute"},
                             "a static list, or a list of one member, never changes");
  if (core::ParseDuration(resolver->timeout()).value_or(used.timeout) > used.timeout)
    resolver.Note({"timeout"}, "is limited to the interval, " + core::FormatDuration(used.interval));
}

// `sender` is an exporter, or a balancer's `protocol.otlp`.
template <class Sender>
void CheckSender(const Typed<Sender>& sender, const tiers::ExporterConfig& used, const tiers::Topology& topology) {
  sender.NoEffect({"tls", "headers"}, "simulated links need no authentication");
  if (sender->compression() != "none") sender.NotModelled({"compression"}, "an export has its uncompressed size");
  const auto next =
      std::ranges::find(topology.tiers, used.receivers.first, [](const auto& tier) { return tier.nodes.first; });
  Check(sender.In("sending_queue", sender->sending_queue()), used.queue);
  Check(sender.In("retry_on_failure", sender->retry_on_failure()), used.queue.retry,
        next == topology.tiers.end() ? nullptr : &*next);
}

void Check(const Typed<Tier::Exporter>& exporter, const tiers::ExporterConfig& used, const tiers::Topology& topology) {
  if (used.resolver) {
    if (exporter->routing_key() != "traceID") exporter.NotModelled({"routing_key"}, "spans are routed by trace id");
    exporter.NoEffect({"balancer_name"}, "spans are routed by trace id");
    Check(exporter.In("resolver", exporter->resolver()), used);
  } else {
    exporter.NoEffect({"routing_key"}, "the exporter's type is not \"loadbalancing\"");
    if (exporter->balancer_name() != "round_robin")
      exporter.NotModelled({"balancer_name"}, "the run uses \"round_robin\"");
  }
  if (!exporter->has_protocol()) return CheckSender(exporter, used, topology);
  exporter.NotModelled({"timeout", "sending_queue", "retry_on_failure", "compression", "tls", "headers"},
                       "only the settings under protocol.otlp apply");
  CheckSender(exporter.In("protocol.otlp", exporter->protocol().otlp()), used, topology);
}

void Check(const Typed<Tier::Replicate>& replicate, const tiers::Tier& tier) {
  if (tier.nodes.count == 1)
    return replicate.NoEffect({"acks", "interval", "max_batch", "merge"}, "the tier has one node");
  if (replicate->acks() == "remote" && tier.occupied_regions == 1)
    replicate.Note({"acks"}, "runs as \"region\": cluster.regions names no second region");
  if (replicate->acks() == "region" && tier.occupied_regions > tier.regions)
    replicate.Note({"acks"}, "waits for a majority of the whole tier: the tier is not regional");
}

void Check(const Typed<Tier>& tier, const tiers::Tier& used, const tiers::Topology& topology,
           const Scenario& scenario) {
  if (used.regions == 1) tier.NoEffect({"regional"}, "cluster.regions names no second region");
  tier.NotModelled({"max_recv_msg_size_mib"}, "an export may have any size");
  if (used.exporters.empty() || (!used.batch && !used.tail_sampling))
    tier.NoEffect({"exporters_stop_first"}, "no batch or tail_sampling flushes into an exporter");
  Check(tier.In("memory_limiter", tier->memory_limiter()), used);
  if (tier->groupbytrace().num_workers() > 1)
    tier.In("groupbytrace", tier->groupbytrace()).NotModelled({"num_workers"}, "one worker holds all traces");
  if (used.tail_sampling) Check(tier.In("tail_sampling", tier->tail_sampling()), used, scenario);
  if (used.assemble) Check(tier.In("assemble", tier->assemble()), used, scenario);
  if (used.batch) Check(tier.In("batch", tier->batch()), *used.batch);
  for (int i = 0; i < tier->exporters_size(); ++i)
    Check(tier.In(FieldReader::Element("exporters", i), tier->exporters(i)),
          used.exporters[static_cast<std::size_t>(i)], topology);
  if (used.replicates()) Check(tier.In("store.replicate", tier->store().replicate()), used);
}

}  // namespace
}  // namespace tier_notes

std::vector<std::pair<std::string, std::string>> UnusedTierSettings(const faultline::scenarios::Scenario& scenario) {
  const Locations nowhere;
  FieldReader reader(nowhere, "");
  sim::Plan plan;
  plan.nodes = 1;  // no rule depends on the backend's size
  plan.regions.resize(static_cast<std::size_t>(scenario.cluster().regions_size()));
  const auto topology = ReadTiers(scenario.traces(), reader, plan);
  tier_notes::Notes notes;
  if (topology == nullptr || !reader.status().ok()) return notes;
  for (int i = 0; i < scenario.traces().tiers_size(); ++i) {
    tier_notes::Check({scenario.traces().tiers(i), FieldReader::Element("traces.tiers", i), notes},
                      topology->tiers[static_cast<std::size_t>(i)], *topology, scenario);
  }
  return notes;
}

}  // namespace scenarios
