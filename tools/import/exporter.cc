// Copies a route's exporter: its timeout, queue and retries, and a balancer's resolver.
#include <algorithm>

#include "tools/import/addresses.h"
#include "tools/import/tier.h"

namespace tools::importing {
namespace {

// The mount with the longest path that contains the directory; absent if there is none.
Cursor MountOf(const std::string& directory, const Collector& collector) {
  Cursor best;
  for (const Cursor& mount : collector.mounts.Children()) {
    const std::string path = mount["mountPath"].text();
    const bool contains = (directory + "/").starts_with(path.ends_with('/') ? path : path + "/");
    if (contains && path.size() > best["mountPath"].text().size()) best = mount;
  }
  return best;
}

// Kubernetes, "Volumes": a container's own files end with it, and an emptyDir with its pod. A mount without a volume is
// a StatefulSet's claim.
void NoteLifeOfDirectory(const Cursor& extension, const Collector& collector, Findings& findings) {
  const Cursor directory = extension["directory"];
  if (collector.mounts.where.file.empty() || directory.Is(Yaml::Kind::kUnknown))
    return findings.Assumed(extension.where,
                            "a restarted replica finds its directory again, which an emptyDir does not ensure");
  const Cursor mount = MountOf(directory.set() ? directory.text() : "/var/lib/otelcol/file_storage", collector);
  if (!mount.exists()) {
    return findings.NotModelled(directory.where, "is on no volume, so the queue ends with its container",
                                kRiskAtRestart | kRiskAtKill | kRiskAtPowerFailure);
  }
  for (const Cursor& volume : collector.volumes.Children()) {
    if (volume["name"].text() != mount["name"].text()) continue;
    if (volume["emptyDir"]["medium"].text() == "Memory") {
      findings.NotModelled(volume.where, "is in memory, so the queue ends with its pod or its machine's power",
                           kRiskAtRestart | kRiskAtPowerFailure);
    } else if (volume["emptyDir"].exists() || volume["ephemeral"].exists()) {
      findings.NotModelled(volume.where, "ends with its pod, and so does the queue", kRiskAtRestart);
    } else if (volume["hostPath"].exists() && collector.kind != "daemonset") {
      findings.NotModelled(volume.where, "stays behind if the next pod runs on another machine", kRiskAtRestart);
    }
  }
}

void CopyStorage(Block& queue, const Collector& collector) {
  const Cursor root = collector.root();
  Findings& findings = queue.findings;
  const Cursor id = queue.Take("storage");
  queue.Locate("fsync", root["extensions"]["file_storage"]["fsync"].where);
  if (!findings.Has(id, Yaml::Kind::kScalar, "the id of an extension")) return;
  const std::vector<Cursor> started = findings.List(root["service"]["extensions"]);
  const Cursor extension = root["extensions"][id.text()];
  if (!extension.exists() ||
      std::none_of(started.begin(), started.end(), [&](const Cursor& one) { return one.text() == id.text(); }))
    return findings.Error(id.where, "want an id that is defined under extensions and listed in service.extensions");
  queue.Set("storage", InQuotes("file_storage"), id.where);
  if (TypeOfId(id.text()) != "file_storage")
    return findings.NotModelled(extension.where, "runs as file_storage without fsync");
  Block storage(extension, queue.to, queue.path, findings);
  storage.Flags("fsync");
  storage.NotModelled("max_size", "only queue_size limits the queue");
  storage.Harmless("directory timeout compaction create_directory directory_permissions recreate");
  storage.Finish();
  findings.Modelled(extension.where, "keeps the queue on disk");
  NoteLifeOfDirectory(extension, collector, findings);
}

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

void CopyQueue(Block& sender, const Collector& collector) {
  const Cursor from = sender.Take("sending_queue");
  sender.Locate("sending_queue.fsync", collector.root()["extensions"]["file_storage"]["fsync"].where);
  if (!from.exists()) return;
  Block queue = sender.Add("sending_queue", from);
  queue.Flags("enabled");
  if (!TurnedOn(from, sender.findings)) return;
  queue.PositiveCounts("queue_size num_consumers");
  queue.Word("sizer", "requests items bytes");
  queue.Flags("block_on_overflow wait_for_result");
  CopyStorage(queue, collector);
  CopyQueueBatch(queue);
  queue.Finish();
}

// The keys that all exporters share (exporter/exporterhelper).
void CopySender(Block& sender, const Collector& collector) {
  sender.Times("timeout");
  CopyQueue(sender, collector);
  const Cursor from = sender.Take("retry_on_failure");
  if (!from.set()) return;
  Block retry = sender.Add("retry_on_failure", from);
  retry.Flags("enabled");
  if (!TurnedOn(from, sender.findings)) return;
  retry.Times("initial_interval max_interval max_elapsed_time");
  retry.Decimals("multiplier randomization_factor");
  retry.Finish();
}

// Limits on size apply after decompression, so compression is harmless.
void FinishClient(Block& client) {
  client.Take("endpoint");
  client.Take("traces_endpoint");
  client.Harmless(
      "tls headers auth authority user_agent compression compression_params encoding cookies proxy_url "
      "read_buffer_size write_buffer_size metrics_endpoint logs_endpoint profiles_endpoint max_idle_conns "
      "max_idle_conns_per_host idle_conn_timeout disable_keep_alives force_attempt_http2");
  client.NotModelled(
      "wait_for_ready keepalive max_conns_per_host middlewares http2_read_idle_timeout http2_ping_timeout",
      "connections behave as without it");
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

void CopyBalancer(Block& balancer, const Collector& collector) {
  balancer.Word("routing_key", "traceID service attributes resource metric streamID");
  balancer.Take("routing_attributes");
  CopyResolver(balancer);
  Block protocol = balancer.Add("protocol", balancer.Take("protocol"));
  Block member = protocol.Add("otlp", protocol.Take("otlp"));
  CopySender(member, collector);
  member.Harmless("balancer_name");
  FinishClient(member);
  protocol.Finish();
  balancer.Finish();
}

}  // namespace

void WriteExporter(const Hop& hop, std::size_t place, Block& tier) {
  Findings& findings = tier.findings;
  const auto& [route, endpoint, standby] = hop.exits[place];
  const Cursor root = hop.collector->root();
  const Component from =
      route.delivers ? route.exporter : Component{"otlp_grpc/new", "otlp_grpc", root["exporters"]["otlp_grpc/new"]};
  const std::string type = from.balances() ? "load_balancing" : "otlp_" + TransportOf(from);
  Block exporter = tier.Add("exporters[" + std::to_string(place) + "]", from.config);
  exporter.Set("type", InQuotes(type), from.config.where);
  exporter.Set("endpoint", InQuotes(endpoint), from.config["endpoint"].where);
  if (standby) exporter.to.Add("standby", "true");
  CopySender(exporter, *hop.collector);
  if (!route.delivers) {
    return findings.NotModelled(
        route.pipelines.back().config["exporters"].where,
        "none sends spans to a backend, so a default otlp_grpc exporter stands in: add the file that has the real one");
  }
  exporter.to.comment = from.config.where.key;
  findings.Modelled(from.config.where, "queue, retries and timeout, towards " + endpoint);
  if (from.balances()) return CopyBalancer(exporter, *hop.collector);
  if (!Among(from.type, "otlp otlp_grpc otlphttp otlp_http"))
    return findings.NotModelled(
        from.config.where,
        "runs as " + type + ", whose defaults may differ; only timeout, sending_queue and retry_on_failure are read");
  if (!from.config["endpoint"].set() && !from.config["traces_endpoint"].set())
    findings.Error(from.config.where, "needs an endpoint");
  if (type == "otlp_grpc") exporter.Word("balancer_name", "round_robin pick_first");
  FinishClient(exporter);
}

}  // namespace tools::importing
