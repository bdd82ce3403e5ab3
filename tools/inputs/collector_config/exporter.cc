// Copies a route's exporter: its timeout, queue and retries, and a balancer's resolver.
#include <algorithm>
#include <chrono>

#include "absl/strings/str_cat.h"
#include "protocols/core/params.h"
#include "tools/inputs/collector_config/addresses.h"
#include "tools/inputs/collector_config/tier.h"
#include "tools/inputs/collector_config/vendors.h"

namespace tools::importing {
namespace {

// A key without a value turns an optional block on, and `enabled: false` turns it off (configoptional/optional.go).
bool TurnedOn(const Cursor& block, Findings& findings) {
  return block.exists() && findings.Flag(block["enabled"]).value_or(true);
}

void CopyQueueBatch(Block& queue) {
  const Cursor from = queue.Take("batch");
  if (!TurnedOn(from, queue.findings)) return;
  Block batch = queue.Add("batch", from);
  batch.Take("enabled");
  batch.Times("flush_timeout");
  batch.Counts("min_size max_size");
  batch.Word("sizer", "items bytes");
  // Only a block with a value inherits the queue's sizer (queuebatch/config.go, Unmarshal).
  if (const auto sizer = queue.findings.Word(queue.from["sizer"], "requests items bytes");
      sizer && !from["sizer"].set())
    batch.to.Add("sizer", InQuotes(from.set() ? *sizer : "items"));
  batch.NotModelled("partition", "all spans share one batch");
  batch.Finish();
}

void CopyQueue(Block& sender, const Hop& hop, const std::string& key) {
  const Cursor from = sender.Take(key);
  sender.Locate("sending_queue.fsync", hop.collector->root()["extensions"]["file_storage"]["fsync"].where);
  if (!from.exists()) return;
  Block queue = sender.Add("sending_queue", from);
  queue.Flags("enabled");
  if (!TurnedOn(from, sender.findings)) return;
  queue.PositiveCounts("queue_size num_consumers");
  queue.Word("sizer", "requests items bytes");
  queue.Flags("block_on_overflow wait_for_result");
  WriteStorage(hop, queue);
  CopyQueueBatch(queue);
  queue.Finish();
}

// The keys that all exporters share (exporter/exporterhelper).
void CopySender(Block& sender, const Hop& hop, const std::string& queue_key = "sending_queue") {
  sender.Times("timeout");
  CopyQueue(sender, hop, queue_key);
  const Cursor from = sender.Take("retry_on_failure");
  if (!from.set()) return;
  Block retry = sender.Add("retry_on_failure", from);
  retry.Flags("enabled");
  if (!TurnedOn(from, sender.findings)) return;
  retry.Times("initial_interval max_interval max_elapsed_time");
  retry.Decimals("multiplier randomization_factor");
  retry.Finish();
}

void NoteConnections(Block& client) {
  client.NotModelled("max_conns_per_host middlewares", "connections behave as without it", kRiskWithoutFault);
  client.NotModelled("wait_for_ready", "an attempt without a connection fails at once",
                     kRiskUnderLoad | kRiskOfFalseLoss);
}

// Limits on size apply after decompression, so compression is harmless. Pings only end a connection to a silent
// receiver sooner.
void FinishClient(Block& client) {
  client.Take("endpoint");
  client.Take("traces_endpoint");
  client.Harmless(
      "tls headers auth authority user_agent compression compression_params encoding cookies proxy_url "
      "read_buffer_size write_buffer_size metrics_endpoint logs_endpoint profiles_endpoint max_idle_conns "
      "max_idle_conns_per_host idle_conn_timeout disable_keep_alives force_attempt_http2 keepalive "
      "http2_read_idle_timeout http2_ping_timeout");
  client.Removed("insecure ca_file cert_file key_file insecure_skip_verify");
  NoteConnections(client);
  client.Finish();
}

void CopyResolver(Block& balancer) {
  const Cursor all = balancer.Take("resolver");
  std::vector<Cursor> given = balancer.findings.Map(all);
  std::erase_if(given, [](const Cursor& one) { return !one.set(); });
  if (given.size() != 1 || !Among(given[0].value->key, "static dns k8s aws_cloud_map"))
    return balancer.findings.Error(all.where, "want exactly one of static, dns, k8s and aws_cloud_map");
  const std::string& type = given[0].value->key;
  Block resolver = balancer.Add("resolver", given[0]);
  resolver.Set("type", InQuotes(type), all.where);
  if (type == "k8s") resolver.Harmless("timeout");
  if (type == "dns" || type == "aws_cloud_map") resolver.Times("interval timeout");
  for (const std::string& key : SplitWords(
           "hostname hostnames port ports service return_hostnames namespace service_name health_status owner_account"))
    resolver.Take(key);
  resolver.Finish();
}

void CopyBalancer(Block& balancer, const Hop& hop) {
  balancer.Word("routing_key", "traceID service attributes resource metric streamID");
  balancer.Take("routing_attributes");
  CopyResolver(balancer);
  Block protocol = balancer.Add("protocol", balancer.Take("protocol"));
  Block member = protocol.Add("otlp", protocol.Take("otlp"));
  CopySender(member, hop);
  member.Harmless("balancer_name");
  FinishClient(member);
  protocol.Finish();
  balancer.Finish();
}

// A request is one message, and a larger one fails for good (kafkaexporter/internal/kafkaclient/franzgo.go).
void CopyKafka(Block& exporter) {
  Block(exporter.from["producer"], exporter.to, exporter.path, exporter.findings).PositiveCounts("max_message_bytes");
  exporter.NotModelled("partition_traces_by_id", "a request is one message", kRiskOfFalseLoad);
  for (const Cursor& encoding : {exporter.from["encoding"], exporter.from["traces"]["encoding"]}) {
    if (encoding.set() && encoding.text() != "otlp_proto")
      exporter.findings.NotModelled(encoding.where, "a message has the size of its request in otlp_proto");
  }
}

void CopyVendor(const Vendor& vendor, const Hop& hop, Block& exporter) {
  Findings& findings = exporter.findings;
  const auto parsed = [](const std::string& text) { return YamlParser().ParseScalar({.text = text}).value(); };
  Yaml merged = parsed(vendor.defaults);
  const std::string key_of_queue = vendor.queue_key;
  const Cursor queue = exporter.from[key_of_queue];
  if (vendor.has_optional_queue && !queue.exists())
    MergeYaml(merged, parsed("{" + key_of_queue + ": {enabled: false}}"));
  if (queue["batch"].exists())
    MergeYaml(merged, parsed(absl::StrCat("{", key_of_queue, ": {batch: ", vendor.of_batch, "}}")));
  if (exporter.from.Is(Yaml::Kind::kMap)) MergeYaml(merged, *exporter.from.value);
  Block whole({&merged, exporter.from.where}, exporter.to, exporter.path, findings);
  CopySender(whole, hop, key_of_queue);
  if (key_of_queue != "sending_queue" && whole.from["sending_queue"].exists())
    findings.NotModelled(whole.from["sending_queue"].where, "is left out: this exporter's key is " + key_of_queue,
                         kRiskEitherWay);
  if (vendor.type == "kafka") CopyKafka(whole);
  whole.NotModelled("batcher", "requests are not merged");
  whole.NotModelled("max_event_size max_content_length_traces max_request_body_size payload_max_bytes",
                    "only the backend limits sizes");
  NoteConnections(whole);
  for (const std::string& key : SplitWords(vendor.fixed)) {
    findings.result.fixed_fields.push_back(absl::StrCat(exporter.path, ".", key));
    if (exporter.from[key].set())
      findings.NotModelled(exporter.from[key].where, "runs as written, but this exporter does not apply it so",
                           kRiskEitherWay);
  }
  findings.Assumed(whole.from.where, absl::StrCat("has its defaults of version ", vendor.version,
                                                  ", and sends each request in one call of OTLP's size"));
  if (vendor.has_own_retries)
    findings.NotModelled(whole.from.where, "its client library may retry", kRiskUnderLoad | kRiskOfFalseLoss);
}

void CopyExporter(const Component& from, const Hop& hop, Block& exporter) {
  if (const Vendor* vendor = FindVendor(from.type)) return CopyVendor(*vendor, hop, exporter);
  CopySender(exporter, hop);
  if (from.balances()) return CopyBalancer(exporter, hop);
  if (!Among(from.type, "otlp otlp_grpc otlphttp otlp_http")) {
    return exporter.findings.NotModelled(
        from.config.where,
        "runs as otlp_" + TransportOf(from) +
            ", whose defaults may differ; only timeout, sending_queue and retry_on_failure are read",
        kRiskEitherWay);
  }
  if (!from.config["endpoint"].set() && !from.config["traces_endpoint"].set())
    exporter.findings.Error(from.config.where, "needs an endpoint");
  if (TransportOf(from) == "grpc") exporter.Word("balancer_name", "round_robin pick_first");
  FinishClient(exporter);
}

}  // namespace

Block WriteExporter(const Hop& hop, std::size_t place, Block& tier) {
  Findings& findings = tier.findings;
  const auto& [route, endpoint, standby, alternates] = hop.exits[place];
  const Cursor root = hop.collector->root();
  const Component from =
      route.delivers ? route.exporter : Component{"otlp_grpc/new", "otlp_grpc", root["exporters"]["otlp_grpc/new"]};
  Block exporter = tier.Add("exporters[" + std::to_string(place) + "]", from.config);
  exporter.Set("type", InQuotes(from.balances() ? "load_balancing" : "otlp_" + TransportOf(from)), from.config.where);
  exporter.Set("endpoint", InQuotes(endpoint), from.config["endpoint"].where);
  if (standby) exporter.to.Add("standby", "true");
  if (alternates) exporter.to.Add("alternates", "true");
  if (!route.delivers) {
    CopySender(exporter, hop);
    findings.NotModelled(
        route.pipelines.back().config["exporters"].where,
        "none sends spans to a backend, so a default otlp_grpc exporter stands in: add the file that has the real one",
        kRiskEitherWay);
    return exporter;
  }
  exporter.to.comment = from.config.where.key;
  findings.Modelled(from.config.where, "queue, retries and timeout, towards " + endpoint);
  CopyExporter(from, hop, exporter);
  return exporter;
}

void WriteLatency(const Hop& hop, const Exit& to_backend, const ImportOptions& options, Block& exporter) {
  constexpr std::chrono::milliseconds kAcrossInternet{50};
  const YamlKey option{.key = "--backend-latency"};
  std::optional<core::Duration> latency =
      ParseGoDuration(options.backend_latency == "0" ? "0s" : options.backend_latency);
  if (options.backend_latency.empty()) {
    const bool is_near = IsInsideCluster(AddressOf(to_backend.route.exporter));
    const auto slows_it = [&](const Exit& other) {
      return other.target == to_backend.target && !IsInsideCluster(AddressOf(other.route.exporter));
    };
    if (is_near && std::ranges::any_of(hop.exits, slows_it))
      return exporter.findings.NotModelled(exporter.from.where, "shares the latency of a backend outside the cluster",
                                           kRiskOfFalseLoad);
    latency = is_near ? core::Duration{} : kAcrossInternet;
    exporter.findings.Assumed(
        exporter.from.where,
        is_near ? "its backend is inside the cluster, and answers at once"
                : "its backend is outside the cluster, and answers after " + core::FormatDuration(*latency),
        "--backend-latency TIME");
  }
  if (!latency || *latency > std::chrono::minutes(1))
    return exporter.findings.Error(option, "want a duration of at most 1m, such as 50ms");
  exporter.Set("latency", latency->count() > 0 ? InQuotes(core::FormatDuration(*latency)) : "", option);
}

}  // namespace tools::importing
