// Copies a route's processors. A tier has at most one of each type, in a fixed order: memory_limiter, groupbytrace,
// tail_sampling, batch.
//
// A batch before a sampler is left out, not moved. After the sampler it would hide that each trace takes a place in the
// sending queue.
#include <algorithm>
#include <chrono>
#include <span>

#include "protocols/core/params.h"
#include "tools/inputs/collector_config/tier.h"

namespace tools::importing {
namespace {

void NoteOtherProcessor(const Component& processor, Findings& findings) {
  const YamlKey& where = processor.config.where;
  if (Among(processor.type,
            "attributes resource span transform redaction schema geoip groupbyattrs k8sattributes "
            "k8s_attributes k8s_tagger resourcedetection resource_detection gen_ai_normalizer")) {
    findings.Ignored(where, "only edits spans");
  } else if (!Among(processor.type, "filter probabilistic_sampler")) {
    findings.NotModelled(where, "an unknown processor, which may hold or drop spans; here all pass at once",
                         kRiskEitherWay);
  }
}

bool AnyOfTypes(std::span<const Component> processors, std::string_view types) {
  return std::any_of(processors.begin(), processors.end(),
                     [&](const Component& one) { return Among(one.type, types); });
}

// Empty if the tier can have the processor at this place.
std::string ReasonToLeaveOut(const Hop& hop, std::size_t place, const Hop* decider) {
  const std::span<const Component> all = hop.route.processors, before = all.first(place),
                                   after = all.subspan(place + 1);
  const std::string& type = all[place].type;
  if (type == "batch" && AnyOfTypes(after, "groupbytrace tail_sampling"))
    return "a later processor splits its batches into traces, and the model batches only after that";
  if (AnyOfTypes(type == "batch" ? after : before, type)) return "a tier has only one " + type;
  if (Among(type, "groupbytrace tail_sampling") && decider != &hop) return "only one tier may group or sample";
  if (type == "groupbytrace" && AnyOfTypes(before, "tail_sampling")) return "the model groups only before it samples";
  return "";
}

void CopyLimiter(Block& block) {
  block.Times("check_interval");
  block.Counts("limit_mib spike_limit_mib limit_percentage spike_limit_percentage");
  block.Removed("ballast_size_mib");
  block.Harmless(
      "min_gc_interval_when_soft_limited min_gc_interval_when_hard_limited "
      "max_gc_interval_when_soft_limited max_gc_interval_when_hard_limited");
}

void CopyGrouper(Block& block) {
  block.Times("wait_duration");
  block.PositiveCounts("num_traces");
  if (block.Take("num_workers").text() != "1") block.NotModelled("num_workers", "one worker holds all traces");
  block.NotModelled("discard_orphans store_on_disk", "the Collector does not implement it either");
}

void CopySampler(Block& block) {
  block.Times("decision_wait decision_wait_after_root_received");
  block.PositiveCounts("num_traces");
  block.Counts("maximum_trace_size_bytes");
  block.Flags("block_on_overflow sample_on_first_match drop_pending_traces_on_shutdown");
  block.Word("sampling_strategy", "trace-complete span-ingest");
  block.Harmless("expected_new_traces_per_sec");
  block.NotModelled("tail_storage", "pending traces stay in memory", kRiskEitherWay);
  if (const Cursor from = block.Take("decision_cache"); from.set()) {
    Block cache = block.Add("decision_cache", from);
    cache.Counts("sampled_cache_size non_sampled_cache_size");
    cache.Finish();
  }
}

void CopyBatcher(Block& block) {
  block.Counts("send_batch_size send_batch_max_size");
  block.Times("timeout");
  block.NotModelled("metadata_keys metadata_cardinality_limit", "all spans share one batch");
}

// Its defaults are those of `batch`: 8192 spans or 200 ms, and it blocks its callers when full (processor/
// queuebatchprocessor, createDefaultConfig).
void CopyQueueBatcher(Block& block) {
  Findings& findings = block.findings;
  Block batch(block.Take("batch"), block.to, block.path, findings);
  for (const auto& [key, field] :
       {std::pair("min_size", "send_batch_size"), std::pair("max_size", "send_batch_max_size")}) {
    const std::optional<std::uint64_t> spans = findings.Count(batch.Take(key));
    block.Set(field, spans ? std::to_string(std::min<std::uint64_t>(*spans, UINT32_MAX)) : "", batch.from[key].where);
  }
  const std::optional<core::Duration> timeout = findings.Time(batch.Take("flush_timeout"));
  block.Set("timeout", timeout ? InQuotes(core::FormatDuration(*timeout)) : "", batch.from["flush_timeout"].where);
  for (const auto& [key, usual] :
       {std::pair(batch.Take("enabled"), "true"), std::pair(batch.Take("sizer"), "items"),
        std::pair(block.Take("enabled"), "true"), std::pair(block.Take("block_on_overflow"), "true")}) {
    if (key.set() && key.text() != usual) findings.NotModelled(key.where, std::string("runs as ") + usual);
  }
  for (const Cursor& key : {block.Take("storage"), block.Take("wait_for_result")}) {
    if (key.set() && key.text() != "false")
      findings.NotModelled(key.where, "here it acknowledges spans in memory", kRiskEitherWay);
  }
  block.NotModelled("queue_size num_consumers sizer", "it holds one batch, and hands on one at a time");
  batch.NotModelled("partition", "all spans share one batch");
  batch.Finish();
}

void CopyProcessor(const Component& processor, const ImportOptions& options, Block& tier, Tiers& tiers) {
  Block block = tier.Add(processor.type, processor.config);
  if (processor.id != processor.type) block.to.comment = processor.config.where.key;
  const auto wait = [&](const char* key, int seconds) {
    tiers.waits += tier.findings.Time(block.from[key]).value_or(std::chrono::seconds(seconds));
  };
  std::string role;
  if (processor.type == "memory_limiter") {
    CopyLimiter(block);
    role = "refuses spans above its limit";
  } else if (processor.type == "groupbytrace") {
    CopyGrouper(block);
    wait("wait_duration", 1);
    role = "holds each trace";
  } else if (processor.type == "tail_sampling") {
    CopySampler(block);
    WritePolicies(options, block, tiers);
    wait("decision_wait", 30);
    role = block.from["policies"].Children().empty() ? "has no policy, so it drops every trace"
                                                     : "holds and samples each trace";
  } else {
    TypeOfId(processor.id) == "batch" ? CopyBatcher(block) : CopyQueueBatcher(block);
    wait("timeout", 0);
    role = "joins requests";
  }
  block.Finish();
  tier.findings.Modelled(block.from.where, role);
}

}  // namespace

void WriteProcessors(const Hop& hop, const Hop* decider, const ImportOptions& options, Block& tier, Tiers& tiers) {
  // A processor that the tier lacks would need an id that no pipeline uses.
  const Cursor defined = hop.collector->root()["processors"];
  for (const std::string& type : SplitWords(kModelledProcessors))
    tier.Locate(type, defined[defined[type].exists() ? type + "/new" : type].where);
  const std::span<const Component> processors = hop.route.processors;
  for (std::size_t place = 0; place < processors.size(); ++place) {
    const Component& processor = processors[place];
    if (!Among(processor.type, kModelledProcessors)) {
      NoteOtherProcessor(processor, tier.findings);
    } else if (const std::string reason = ReasonToLeaveOut(hop, place, decider); !reason.empty()) {
      // The batch or the sampler after it holds spans in memory too.
      const bool is_batch = processor.type == "batch";
      tier.findings.NotModelled(processor.config.where, "is left out: " + reason,
                                is_batch ? kNoRisk : kRiskWithoutFault | kRiskOfFalseLoad);
      if (is_batch) tier.findings.result.further_batches.emplace(hop.name, processor.config.where);
    } else {
      if (processor.type == "memory_limiter" && AnyOfTypes(processors.first(place), kModelledProcessors))
        tier.findings.NotModelled(
            processor.config.where,
            "runs first here, so senders retry; at its real place, the spans that it refuses are lost", kRiskUnderLoad);
      CopyProcessor(processor, options, tier, tiers);
    }
  }
  WriteHeadSamplers(hop, options, tier, tiers);
  for (const Exit& exit : hop.exits) {
    for (const Component& processor : exit.route.processors) {
      if (!Among(processor.type, kModelledProcessors)) NoteOtherProcessor(processor, tier.findings);
    }
  }
}

}  // namespace tools::importing
