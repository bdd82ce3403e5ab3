#include "tools/reports/pictures/pipeline_recorder.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <utility>

#include "absl/container/inlined_vector.h"
#include "protocols/core/fingerprint_map.h"
#include "tools/binding/observer.h"

namespace tools {
namespace {

class PipelineRecorder {
 public:
  PipelineRecorder(PipelinePicture& picture, const PipelineRecorderOptions& options)
      : picture_(picture),
        options_(options),
        until_sweep_(options.generation),
        spans_(picture.destinations.size()),
        processes_(picture.nodes.size()) {}

  template <class F>
  void On(core::NodeId node, const F& fact, core::TrueTime now) {
    node_ = core::Number(node);
    const auto second = std::chrono::floor<std::chrono::seconds>(now.time_since_epoch());
    if (second > now_ && options_.reached) options_.reached(second);
    now_ = now.time_since_epoch();
    On(fact);
  }

  void Finish() {
    const sim::Report& report = picture_.report;
    for (std::size_t destination = 0; destination < spans_.size(); ++destination) {
      for (const auto& [content, span] : spans_[destination]) Settle(destination, span);
    }
    for (const sim::FaultWindow& window : report.windows) last_change_ = std::max(last_change_, window.end);
    picture_.plotted = last_change_.count() > 0 ? std::min(report.simulated, 2 * last_change_) : report.simulated;
    for (auto& [ending, group] : picture_.groups) group.series.ExtendTo(picture_.plotted);
    for (PipelinePicture::Node& node : picture_.nodes) {
      node.queue.ExtendTo(picture_.plotted);
      node.memory.ExtendTo(picture_.plotted);
    }
  }

 private:
  using Action = PipelinePicture::Action;
  using Fate = PipelinePicture::Fate;
  using Hop = PipelinePicture::Hop;
  using Reason = facts::DiscardReason;
  static constexpr facts::Destinations kAll = UINT16_MAX;
  static constexpr std::size_t kMostExamples = 5, kMostHops = 24;

  struct Copy {
    std::uint32_t node : 31;
    bool filed : 1;
    bool operator==(const Copy&) const = default;
  };
  // For one destination.
  struct Span {
    facts::TraceId trace;
    absl::InlinedVector<Copy, 4> copies{};
    Hop stored{};             // the first time
    Hop discarded{};          // the one that explains its absence
    std::uint32_t place = 0;  // in FollowedTrace::spans
    bool in_backend = false;
    bool recent = true;  // it has moved since the last sweep
  };
  struct FirstDecision {
    core::NodeId decider{};
    bool keep = false, split = false, contradicted = false;
  };
  struct Process {
    std::optional<core::Duration> down_since;
    bool starting = false;  // it announces the spans on its disk
  };

  // --- spans ---

  void On(const facts::ChildStarted& f) {
    if (picture_.traces.contains(f.trace)) starts_[f.span] = {f.start.time_since_epoch(), now_};
  }
  void On(const facts::SpanEmitted& f) {
    if (follows() && !picture_.traces.contains(f.trace)) return;
    if (--until_sweep_ == 0) Sweep();
    for (core::FingerprintMap<Span>& spans : spans_) {
      const auto [span, is_new] = spans.TryEmplace(f.content, {f.trace});
      if (!is_new) continue;
      span->discarded = {now_, node_, Action::kDiscarded, Reason::kCrash};
      if (!follows()) continue;
      auto& followed = picture_.traces[f.trace].spans;
      span->place = static_cast<std::uint32_t>(followed.size());
      const auto [stamp, began] = starts_.try_emplace(f.span, core::Duration{}, now_).first->second;
      followed.push_back({.id = f.span,
                          .root = f.parent == 0,
                          .parent = f.parent,
                          .application = core::NodeId{node_},
                          .start = stamp,
                          .length = now_ - began});
    }
    Take(f.content, kAll, Action::kEmitted);
  }
  void On(const facts::SpanAccepted& f) {
    Take(f.content, f.destinations, processes_[node_].starting ? Action::kRestored : Action::kReceived);
  }
  // Only a tier announces the copy that it takes. Without tiers, a span that is never stored is missing at the
  // receiver.
  void On(const facts::SpanConfirmed& f) {
    On(facts::SpanForwarded{f.content, kAll});
    if (picture_.has_tiers) return;
    ForEach(f.content, kAll, [&](Span& span) {
      if (span.discarded.reason != Reason::kDiskLost) span.discarded = {now_, 0, Action::kReceived};
    });
  }
  void On(const facts::SpanForwarded& f) {
    ++picture_.nodes[node_].forwarded;
    ForEach(f.content, f.destinations, [&](Span& span) {
      if (Release(span)) Log(span, {now_, node_, Action::kForwarded});
    });
  }
  void On(const facts::SpanDropped& f) { On(facts::SpanDiscarded{f.content, kAll, static_cast<Reason>(f.reason)}); }
  void On(const facts::SpanDiscarded& f) {
    std::uint64_t& received = picture_.nodes[node_].received;
    if (f.reason == Reason::kDuplicate && received > 0) --received;  // a spare copy
    ForEach(f.content, f.destinations, [&](Span& span) {
      if (Release(span) && f.reason != Reason::kDuplicate) Discard(span, now_, f.reason);
    });
  }
  void On(const facts::SpanFiled& f) {
    ForEach(f.content, f.destinations, [&](Span& span) {
      if (Release(span)) f.repeat ? Discard(span, now_, Reason::kDuplicate) : File(span);
    });
  }
  void On(const facts::ReportMerged& f) {
    ForEach(f.content, f.destination, [&](Span& span) { File(span); });
  }
  void On(const facts::SpanStored& f) {
    ForEach(f.content, facts::kBackend, [&](Span& span) {
      if (picture_.follows_backend) return File(span);
      if (!std::exchange(span.in_backend, true)) Store(span);
    });
  }
  void On(const facts::StoreEmptied&) {
    if (IsFollowedBackend()) LoseCopies(now_);
  }

  void On(const facts::TraceDecided& f) {
    if (follows()) {
      const auto trace = picture_.traces.find(f.trace);
      if (trace != picture_.traces.end() && core::Number(f.name.decider) == node_ &&
          trace->second.decisions.size() < kMostHops) {
        trace->second.decisions.push_back({now_, node_, f.keep});
      }
      return;
    }
    last_change_ = now_;
    if (decisions_.size() >= 2 * options_.generation) older_decisions_ = std::exchange(decisions_, {});
    const core::Fingerprint key = core::FingerprintOf(f.trace);
    FirstDecision* first = older_decisions_.Find(key);
    if (first == nullptr) first = decisions_.TryEmplace(key, {f.name.decider, f.keep}).first;
    const std::size_t stage = picture_.nodes[node_].stage;
    if (f.name.decider != first->decider && !std::exchange(first->split, true))
      Add({DestinationBehind(stage), stage, Fate::kSplit}, {now_, node_}, f.trace);
    if (f.keep != first->keep && !std::exchange(first->contradicted, true))
      Add({DestinationBehind(stage), stage, Fate::kContradicted}, {now_, node_}, f.trace);
  }

  // --- processes ---

  void On(const facts::ExporterLevel& f) {
    // `held` includes the export in flight, which has left the queue.
    SetQueue(std::min(f.held, picture_.application_queue_size), picture_.application_queue_size);
  }
  void On(const facts::CollectorLevel& f) {
    processes_[node_].starting = false;
    SetQueue(f.queue_used, f.queue_size);
    Set(picture_.nodes[node_].memory, static_cast<std::int64_t>(f.memory));
  }
  // Only the restart of a collector shows which spans its disk has kept.
  void On(const facts::Crashed&) {
    PipelinePicture::Node& node = picture_.nodes[node_];
    Set(node.queue, TimeSeries::kDown);
    Set(node.memory, TimeSeries::kDown);
    if (node.stage == 0 || IsFollowedBackend()) return LoseCopies(now_);
    if (!processes_[node_].down_since) processes_[node_].down_since = now_;
  }
  void On(const facts::Restarted&) { Set(picture_.nodes[node_].queue, 0); }
  void On(const facts::CollectorStarted&) {
    LoseCopies(processes_[node_].down_since.value_or(now_));
    processes_[node_] = {std::nullopt, true};
  }

  void SetQueue(std::uint64_t used, std::uint64_t size) {
    PipelinePicture::Node& node = picture_.nodes[node_];
    Set(node.queue, static_cast<std::int64_t>(size == 0 ? 0 : (used * 1'000'000 + size - 1) / size));
    if (size == 0 || used * node.queue_size < node.queue_used * size) return;
    node.queue_used = used;
    node.queue_size = size;
  }
  void Set(TimeSeries& series, std::int64_t level) {
    if (level != series.level) last_change_ = now_;
    series.Set(now_, level);
  }

  // --- copies ---

  void ForEach(const core::Fingerprint& content, facts::Destinations destinations, const auto& change) {
    for (std::size_t i = 0; i < spans_.size(); ++i) {
      if ((picture_.destinations[i].bit & destinations) == 0) continue;
      if (Span* span = spans_[i].Find(content)) change(*span);
    }
  }
  void Take(const core::Fingerprint& content, facts::Destinations destinations, Action action) {
    picture_.nodes[node_].received += action != Action::kRestored;
    ForEach(content, destinations, [&](Span& span) {
      span.copies.push_back({node_, false});
      Log(span, {now_, node_, action});
    });
  }
  bool Release(Span& span) const {
    const auto* copy = std::find(span.copies.begin(), span.copies.end(), Copy{node_, false});
    if (copy == span.copies.end()) return false;
    span.copies.erase(copy);
    return true;
  }
  void File(Span& span) {
    if (std::count(span.copies.begin(), span.copies.end(), Copy{node_, true}) > 0) return;
    span.copies.push_back({node_, true});
    Store(span);
  }
  void Store(Span& span) {
    const Hop hop{now_, node_, Action::kStored};
    if (span.stored.action != Action::kStored) span.stored = hop;
    Log(span, hop);
  }
  // Sampling outranks a rejection, which outranks every later loss.
  void Discard(Span& span, core::Duration time, Reason reason) {
    const Hop hop{time, node_, Action::kDiscarded, reason};
    const Reason earlier = span.discarded.reason;
    if (reason == Reason::kSampledOut || (earlier != Reason::kSampledOut && earlier != Reason::kRejected))
      span.discarded = hop;
    Log(span, hop);
  }
  void LoseCopies(core::Duration time) {
    for (core::FingerprintMap<Span>& spans : spans_) {
      for (auto& entry : spans) {
        core::EraseIf(entry.second.copies, [&](Copy copy) {
          if (copy.node == node_) Discard(entry.second, time, copy.filed ? Reason::kDiskLost : Reason::kCrash);
          return copy.node == node_;
        });
      }
    }
  }
  void Log(Span& span, const Hop& hop) {
    span.recent = true;
    last_change_ = now_;
    if (!follows()) return;
    PipelinePicture::FollowedSpan& followed = picture_.traces[span.trace].spans[span.place];
    if (followed.hops.size() < kMostHops) return followed.hops.push_back(hop);
    followed.hops.back() = hop;
    ++followed.hops_left_out;
  }

  // --- endings ---

  // After these losses a request with the span may still wait at a paused receiver, on a disk, or in a program.
  static bool MayReturn(const Span& span) {
    const Reason reason = span.discarded.reason;
    return !span.in_backend && (reason == Reason::kGaveUp || reason == Reason::kShutdown || reason == Reason::kCrash ||
                                reason == Reason::kEndpointRemoved || reason == Reason::kOutOfMemory ||
                                reason == Reason::kDiskLost || span.discarded.action == Action::kReceived);
  }
  void Sweep() {
    until_sweep_ = options_.generation;
    for (std::size_t destination = 0; destination < spans_.size(); ++destination) {
      for (auto& [content, span] : std::exchange(spans_[destination], {})) {
        if (std::exchange(span.recent, false) || !span.copies.empty() || MayReturn(span)) {
          spans_[destination].TryEmplace(content, std::move(span));
        } else {
          Settle(destination, span);
        }
      }
      until_sweep_ = std::max(until_sweep_, spans_[destination].size() / 4);
    }
  }

  std::pair<Fate, Hop> FateOf(const Span& span) const {
    if (span.in_backend || std::ranges::any_of(span.copies, [](Copy copy) { return copy.filed; }))
      return {Fate::kStored, span.stored};
    if (!span.copies.empty()) return {Fate::kInFlight, {picture_.report.simulated, span.copies.back().node}};
    return {span.discarded.reason == Reason::kSampledOut ? Fate::kSampledOut : Fate::kLost, span.discarded};
  }
  void Settle(std::size_t destination, const Span& span) {
    const auto [fate, hop] = FateOf(span);
    const PipelinePicture::Ending ending{destination, picture_.nodes[hop.node].stage, fate, hop.reason,
                                         fate == Fate::kLost && hop.action == Action::kReceived};
    if (follows()) picture_.traces[span.trace].spans[span.place].ending = ending;
    Add(ending, hop, span.trace);
  }
  void Add(const PipelinePicture::Ending& ending, const Hop& hop, const facts::TraceId& trace) {
    PipelinePicture::Group& group = picture_.groups[ending];
    ++group.count;
    if (!ending.is_missing) ++group.by_node[hop.node];
    group.first = std::min(group.first, hop.time);
    group.last = std::max(group.last, hop.time);
    group.series.Count(hop.time);
    last_change_ = std::max(last_change_, hop.time);
    if (ending.fate == Fate::kStored || ending.fate == Fate::kSampledOut) return;
    const core::Fingerprint rank = core::FingerprintOf(trace);
    if (group.examples.size() == kMostExamples && rank > group.examples.rbegin()->first) return;
    group.examples.try_emplace(rank, trace);
    if (group.examples.size() > kMostExamples) group.examples.erase(std::prev(group.examples.end()));
  }

  std::size_t DestinationBehind(std::size_t stage) const {
    for (std::size_t i = 0; i < picture_.destinations.size(); ++i) {
      if (std::ranges::count(picture_.destinations[i].path, stage) > 0) return i;
    }
    return 0;
  }
  bool IsFollowedBackend() const {
    return picture_.follows_backend && picture_.nodes[node_].stage == picture_.stages.size() - 1;
  }
  bool follows() const { return !picture_.traces.empty(); }

  PipelinePicture& picture_;
  const PipelineRecorderOptions& options_;
  std::size_t until_sweep_;                        // spans
  std::vector<core::FingerprintMap<Span>> spans_;  // by destination
  core::FingerprintMap<FirstDecision> decisions_, older_decisions_;
  std::vector<Process> processes_;
  std::map<std::uint64_t, std::pair<core::Duration, core::Duration>> starts_;  // of followed spans: stamped and true
  core::Duration last_change_{};
  std::uint32_t node_ = 0;  // of the current fact
  core::Duration now_{};
};

}  // namespace

absl::StatusOr<PipelinePicture> RecordPipeline(const Experiment& experiment, sim::RunOptions request,
                                               PipelinePicture layout, const PipelineRecorderOptions& options) {
  PipelineRecorder recorder(layout, options);
  Observer<PipelineRecorder,
           std::variant<facts::ChildStarted, facts::SpanEmitted, facts::SpanAccepted, facts::SpanConfirmed,
                        facts::SpanForwarded, facts::SpanDropped, facts::SpanDiscarded, facts::SpanFiled,
                        facts::ReportMerged, facts::SpanStored, facts::StoreEmptied, facts::TraceDecided,
                        facts::ExporterLevel, facts::CollectorLevel, facts::Crashed, facts::Restarted,
                        facts::CollectorStarted>>
      observer({&recorder});
  request.keep_going = true;
  request.span_observer = &observer;
  absl::StatusOr<sim::Report> report = Run(experiment, request);
  if (request.stop != nullptr && request.stop->load()) return absl::CancelledError("interrupted");
  if (!report.ok()) return report.status();
  layout.report = *std::move(report);
  recorder.Finish();
  return layout;
}

}  // namespace tools
