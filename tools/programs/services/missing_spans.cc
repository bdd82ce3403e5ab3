#include "tools/programs/services/missing_spans.h"

#include <algorithm>
#include <chrono>
#include <set>

namespace tools::programs::services {
namespace {

using sim::programs::WireExport;
using Fate = MissingSpan::Fate;
using Proof = MissingSpan::Proof;

// From the end of a span until another node reads its call or its export: a batch, and an export's timeout.
constexpr core::Duration kLongestWayOut = std::chrono::seconds(15);
// A sampler makes its decisions in the order of the traces' arrivals, once a second.
constexpr core::Duration kSamplerTick = std::chrono::seconds(1);

bool IsAccepted(const WireExport& sent) { return sent.answer == WireExport::Answer::kAccepted; }

// The export that the furthest node on the span's way has accepted. A later retry to an earlier node does not count.
const WireExport* LastAccepted(const WireSpan& span, const WireLog& log) {
  const WireExport* last = nullptr;
  for (const std::uint32_t place : span.exports) {
    const WireExport& sent = log.exports[place];
    if (IsAccepted(sent) && (last == nullptr || sent.from == last->to)) last = &sent;
  }
  return last;
}

bool WasSentBy(std::uint32_t node, const WireSpan& span, const WireLog& log, bool only_refused = false) {
  return std::ranges::any_of(span.exports, [&](std::uint32_t place) {
    return log.exports[place].from == node &&
           (!only_refused || log.exports[place].answer == WireExport::Answer::kRefused);
  });
}

}  // namespace

MissingSpanFinder::MissingSpanFinder(const TraceIndex& index, const Circumstances& circumstances)
    : index_(index),
      log_(index.log()),
      circumstances_(circumstances),
      excuses_(log_, circumstances),
      reads_unseen_(log_.lives.size()),
      serves_unnamed_(log_.lives.size()) {
  for (const auto& [ends, unread] : log_.unread) {
    reads_unseen_[ends.second] = true;
    has_unseen_load_ = has_unseen_load_ || circumstances.IsClient(ends.first);
  }
  for (const WireCall& call : log_.calls) {
    if (call.parent == 0 && call.receiver_works && call.read.time <= circumstances.until &&
        !circumstances.IsExempt(call))
      serves_unnamed_[call.to] = true;
  }
  for (const WireSpan& span : log_.spans) {
    for (const std::uint32_t place : span.exports) {
      const WireExport& sent = log_.exports[place];
      if (!span.stored || !IsAccepted(sent)) continue;
      core::Duration& until = delivered_until_[LifeAt(log_, sent.to, sent.read.time)];
      until = std::max(until, sent.read.time);
    }
  }
}

std::vector<MissingSpan> MissingSpanFinder::InTrace(const facts::TraceId& id, const Trace& trace) const {
  std::vector<MissingSpan> missing;
  for (const auto& [span, call] : trace.naming) AddNamed(call, trace, missing);
  std::set<std::uint64_t> parents;
  for (const std::uint32_t place : trace.spans) {
    const WireSpan& span = log_.spans[place];
    if (!span.stored) missing.push_back(OfExported(place, trace));
    if (span.parent != 0 && !trace.by_id.contains(span.parent) && parents.insert(span.parent).second)
      AddParent(place, trace, missing);
  }
  // The scenario's own load is not under test.
  std::erase_if(missing, [this](const MissingSpan& span) { return !index_.IsMember(span.holder); });
  for (MissingSpan& span : missing) span.trace = id;
  return missing;
}

MissingSpan MissingSpanFinder::OfReceiver(std::uint32_t call) const {
  const WireCall& served = log_.calls[call];
  const core::Duration read = served.read.time;
  const Trace& trace = index_.traces().at(served.trace);
  const Fate fate = IsAtWork(served.to, trace) ? Fate::kOpen : excuses_.FateOf(served.to, read, read);
  return {served.trace, 0, Proof::kServed, call, served.to, read, fate};
}

MissingSpan MissingSpanFinder::OfExported(std::uint32_t place, const Trace& trace) const {
  const WireSpan& span = log_.spans[place];
  const WireExport& first = log_.exports[span.exports.front()];
  const WireExport* const accepted = LastAccepted(span, log_);
  MissingSpan missing{span.trace, span.id, Proof::kExported, place, span.origin, first.sent_by};
  if (accepted != nullptr) {
    missing.holder = accepted->to;
    missing.since = accepted->read.time;
  }
  if (!index_.IsMember(missing.holder)) return missing;
  const bool is_in_collector = accepted != nullptr || index_.IsCollector(span.origin);
  missing.fate = WasSentBy(missing.holder, span, log_, true) ? Fate::kRefused
                 : accepted != nullptr                       ? FateInCollector(span, *accepted, trace)
                 : is_in_collector                           ? Fate::kLost
                                   : excuses_.FateOf(span.origin, first.sent_by, first.sent_by);
  return missing;
}

// Only the configuration can say that a Collector drops spans on purpose. A sampler drops whole traces, before they are
// exported. If a fault may have taken them too, the wire cannot tell which it was.
Fate MissingSpanFinder::FateInCollector(const WireSpan& span, const WireExport& accepted, const Trace& trace) const {
  if (accepted.rejected > 0) return Fate::kRejected;
  const auto& collectors = circumstances_.connections.collectors;
  const std::optional<CollectorOutline>& outline = collectors[accepted.to];
  if (!outline || WasSentBy(accepted.to, span, log_)) return Fate::kLost;
  const auto was_kept = [&](std::uint32_t other) {
    return std::ranges::any_of(log_.spans[other].exports, [&](std::uint32_t place) {
      const std::uint32_t from = log_.exports[place].from;
      return index_.IsMember(from) && collectors[from] && collectors[from]->samples;
    });
  };
  if (!outline->filters && (!outline->samples || std::ranges::any_of(trace.spans, was_kept))) return Fate::kLost;
  const core::Duration since = accepted.read.time;
  if (circumstances_.now - since <= outline->wait + kSamplerTick) return Fate::kOpen;
  const sim::programs::WireLife* const life = LifeAt(log_, accepted.to, since);
  const auto delivered = delivered_until_.find(life);
  const bool has_passed_it = delivered != delivered_until_.end() && delivered->second >= since + kSamplerTick;
  const bool may_have_lost_it =
      (life->ended && !has_passed_it) || excuses_.HasLongOutage(accepted.to, since, core::Duration::max());
  return may_have_lost_it ? Fate::kSampledOutOrLost : Fate::kSampledOut;
}

// W3C Trace Context Level 2, §3.2.2.5.1: with the sampled flag, the caller may have recorded. An SDK sets it if and
// only if it exports the span (OpenTelemetry specification, Trace SDK, "Sampling").
void MissingSpanFinder::AddNamed(std::uint32_t place, const Trace& trace, std::vector<MissingSpan>& missing) const {
  const WireCall& call = log_.calls[place];
  const std::uint32_t node = call.from;
  if (!call.is_sampled || trace.by_id.contains(call.parent) || !index_.IsMember(node)) return;
  if (circumstances_.IsExempt(call) || circumstances_.IsExempt(node)) return;
  if (reads_unseen_[node] && !index_.IsTraced(node)) return;  // it may be a proxy behind TLS
  const core::Duration since = BeganAt(node, trace, call.sent_by);
  const Fate fate = IsAtWork(node, trace) ? Fate::kOpen : excuses_.FateOf(node, call.sent_by, since);
  missing.push_back({call.trace, call.parent, Proof::kNamed, place, node, call.sent_by, fate});
}

void MissingSpanFinder::AddParent(std::uint32_t place, const Trace& trace, std::vector<MissingSpan>& missing) const {
  const WireSpan& child = log_.spans[place];
  const core::Duration exported = log_.exports[child.exports.front()].sent_by;
  if (const auto named = trace.naming.find(child.parent); named != trace.naming.end()) {
    const WireCall& call = log_.calls[named->second];
    if (!call.is_sampled && index_.IsMember(call.from) && !circumstances_.IsExempt(call))
      missing.push_back(
          {child.trace, child.parent, Proof::kUnsampledOrphan, place, child.origin, exported, Fate::kLost});
    return;
  }
  if (!index_.IsMember(child.origin) || circumstances_.IsExempt(child.origin)) return;
  // The context came by a way that the log lacks, such as a queue. So any traced node may have made the parent.
  const bool is_remote = child.serves || index_.IsCollector(child.origin);
  if (is_remote && has_unseen_load_) return;
  Fate mildest = Fate::kLost;
  for (std::uint32_t node = 0; index_.IsMember(node); ++node) {
    if (node != child.origin && !(is_remote && index_.IsTraced(node))) continue;
    const core::Duration since = BeganAt(node, trace, exported);
    const bool is_open = IsAtWork(node, trace) || serves_unnamed_[node];
    mildest = std::max(mildest, is_open ? Fate::kOpen : excuses_.FateOf(node, exported, since));
    if (is_remote) mildest = std::max(mildest, excuses_.FateOf(node, since, since));
  }
  missing.push_back({child.trace, child.parent, Proof::kOrphan, place, child.origin, exported, mildest});
}

// Whether the node has an open call in the trace. If so, its spans there may not have ended yet.
bool MissingSpanFinder::IsAtWork(std::uint32_t node, const Trace& trace) const {
  return std::ranges::any_of(trace.calls, [&](std::uint32_t place) {
    const WireCall& call = log_.calls[place];
    return (call.from == node && call.sender_waits) || (call.to == node && call.receiver_works);
  });
}

// The earliest time at which a span of the node can have ended, if the node was seen at work on the trace at `seen`.
core::Duration MissingSpanFinder::BeganAt(std::uint32_t node, const Trace& trace, core::Duration seen) const {
  const auto first = std::ranges::find(trace.calls, node, [this](std::uint32_t place) { return log_.calls[place].to; });
  if (first != trace.calls.end()) return std::min(log_.calls[*first].read.time, seen);
  return std::max(std::min(seen, trace.first) - kLongestWayOut, core::Duration{});
}

}  // namespace tools::programs::services
