#include "tools/binding/workloads/promises.h"

#include <algorithm>
#include <array>
#include <memory>
#include <set>
#include <utility>

#include "sim/programs/plan.h"
#include "sim/results/promise_counts.h"

namespace tools {
namespace {

using CallFunction = core::ClientCall::Function;

// Each kept key costs a final read through each server. So the more there are, the fewer are added. Up to these totals:
constexpr std::size_t kMostAtFirst = 8;     // the first changes, until one is alone on its key
constexpr std::size_t kMostInPlenty = 24;   // the latest change of each server, and at a stop the latest few of all
constexpr std::size_t kMostAtWindows = 48;  // the latest change when a fault begins or ends
constexpr std::size_t kMostAtStops = 200;   // the latest change when a process ends
constexpr std::size_t kLatestFew = 3;

// The samples count apart from those totals. Each change that is kept as it happens is half as far again as the last.
constexpr std::size_t kMostSamples = 100, kMostSamplesAtStop = 16, kFirstSample = 4;

constexpr std::array kStopNames{"", "the shutdown", "the crash", "the power failure"};

template <class Call, class Visit>
void ForEachKey(Call& call, const Visit& visit) {
  if (!call.has_steps()) visit(call.function, call.key);
  for (auto& step : call.steps) visit(step.function, step.key);
}

// A dequeue or a release ends a promise.
bool Stores(CallFunction function) {
  constexpr std::array kOthers{CallFunction::kRead, CallFunction::kDequeue, CallFunction::kRelease,
                               CallFunction::kPoll, CallFunction::kCommit,  CallFunction::kCommitted};
  return std::ranges::count(kOthers, function) == 0;
}

bool MakesPromise(const core::ClientCall& call) {
  return call.has_steps() ? std::ranges::any_of(call.steps, Stores, &core::ClientCall::Step::function)
                          : Stores(call.function);
}

std::uint64_t CountUntil(const std::vector<core::Duration>& times, core::Duration end) {
  return static_cast<std::uint64_t>(std::ranges::upper_bound(times, end) - times.begin());
}

// Servers that need no packet across a partition have still withstood it.
bool HasStruck(const std::string& kind, const sim::Plan& plan, const sim::Report& report) {
  const auto fault = std::ranges::find(report.faults, kind, &sim::FaultReport::kind);
  if (fault == report.faults.end()) return false;
  return fault->effects > 0 ||
         (plan.nodes > 1 && sim::FaultKinds()[static_cast<std::size_t>(sim::FindFaultKind(kind))]->cuts_links);
}

}  // namespace

Promises::Promises(const sim::Plan& plan)
    : plan_(plan),
      are_tested_(!plan.quirks.overwrites_promises && (plan.windows || !plan.faults.empty())),
      keeps_samples_(plan.programs && !sim::programs::QuirksOf(plan).keeps_few_keys),
      next_sample_(kFirstSample),
      last_register_(plan.workload.mix.keys) {}

void Promises::NoteFaults(const sim::RequestDraw& draw) {
  if (std::exchange(fault_changes_, draw.fault_changes) != draw.fault_changes) KeepLatest(kMostAtWindows);
}

void Promises::NoteStop(core::NodeId node, Stop stop, core::TrueTime now, const std::string& program) {
  if (stop != Stop::kNone) {
    stops_[stop].push_back(now.time_since_epoch());
    if (stop >= harshest_stops_[node].kind) harshest_stops_[node] = {stop, now.time_since_epoch(), program};
  }
  for (std::size_t age = 1; age <= std::min(kLatestFew, latest_.size()); ++age)
    Keep(latest_[latest_.size() - age], kMostInPlenty);
  KeepLatest(kMostAtStops);
  KeepSampleSinceLastStop();
}

void Promises::KeepAsSample(std::uint64_t key) {
  if (!keeps_samples_ || samples_ == kMostSamples || std::ranges::count(kept_, key) > 0) return;
  kept_.push_back(key);
  ++samples_;
}

// Half of the samples are left for the changes that are still to come.
void Promises::KeepSampleSinceLastStop() {
  const std::size_t begin = std::exchange(sampled_until_, latest_.size());
  const std::size_t distance = 1 + (latest_.size() - begin) / kMostSamplesAtStop;
  std::set<std::uint64_t> overwritten;
  for (std::size_t place = latest_.size(); place-- > begin && samples_ < kMostSamples / 2;) {
    if (overwritten.insert(latest_[place]).second && (place - begin) % distance == 0 &&
        latest_.size() - place > kLatestFew)
      KeepAsSample(latest_[place]);
  }
}

void Promises::KeepLatest(std::size_t most) {
  if (latest_.empty()) return;
  for (const auto& [server, key] : std::exchange(latest_of_servers_, {})) Keep(key, kMostInPlenty);
  Keep(latest_.back(), most);
}

void Promises::Keep(std::uint64_t key, std::size_t most) {
  if (kept_.size() - samples_ < most && std::ranges::count(kept_, key) == 0) kept_.push_back(key);
}

void Promises::Divert(core::ClientCall& call, absl::FunctionRef<std::uint64_t()> new_key) {
  const auto in_use = [&](std::uint64_t drawn) {
    const auto found = diverted_.find(drawn);
    return found == diverted_.end() ? drawn : found->second;
  };
  ForEachKey(call, [&](CallFunction function, std::uint64_t key) {
    if (function == CallFunction::kRead || std::ranges::count(kept_, in_use(key)) == 0) return;
    const std::uint64_t old = in_use(key);
    replaced_[diverted_[key] = new_key()] = old;
  });
  ForEachKey(call, [&](CallFunction function, std::uint64_t& key) {
    key = in_use(key);
    if (function == CallFunction::kRead && replaced_.contains(key)) key = replaced_.at(key);
  });
}

std::uint64_t Promises::KeyOfRegister(std::uint64_t drawn, facts::Operation operation) {
  core::ClientCall call{operation == facts::Operation::kRead ? CallFunction::kRead : CallFunction::kWrite, drawn};
  Divert(call, [this] { return ++last_register_; });
  return call.key;
}

void Promises::NoteTried(const core::ClientCall& call, core::TrueTime now) {
  if (!are_tested_) return;
  if (MakesPromise(call)) tried_.push_back(now.time_since_epoch());
  ForEachKey(call, [&](CallFunction function, std::uint64_t key) {
    if (!has_sure_promise_ && function != CallFunction::kRead) ++tries_[key];
  });
}

// Another change of the same key may be on its way, or may have an unknown outcome. It could still cover a loss.
void Promises::NoteAcknowledged(const core::ClientCall& call, core::NodeId server, core::TrueTime now) {
  if (!are_tested_ || !MakesPromise(call)) return;
  acknowledged_.push_back(now.time_since_epoch());
  ForEachKey(call, [&](CallFunction function, std::uint64_t key) {
    if (!Stores(function)) return;
    replaced_.erase(key);
    latest_.push_back(latest_of_servers_[server] = key);
    if (latest_.size() == next_sample_) {
      next_sample_ += next_sample_ / 2;
      if (has_sure_promise_) KeepAsSample(key);
    }
    if (has_sure_promise_) return;
    Keep(key, kMostAtFirst);
    has_sure_promise_ = tries_[key] == 1 || kept_.size() - samples_ >= kMostAtFirst;
  });
}

// The latest comes first. A fault that stops no process, such as a partition, also tests the changes during it.
std::vector<Promises::Fault> Promises::HarshestFaults(const sim::Report& report) const {
  std::vector<Fault> faults;
  if (!stops_.empty()) {
    const auto& [stop, times] = *stops_.rbegin();
    for (const core::Duration time : times) faults.push_back({kStopNames[static_cast<std::size_t>(stop)], time, time});
  }
  for (const sim::FaultWindow& window : report.windows) {
    if (!stops_.empty() || !HasStruck(window.kind, plan_, report)) continue;
    if (window.kind == "operation" && !window.params.empty()) {  // its commands run when it begins
      faults.push_back({"the operation " + window.params.front().value, window.begin, window.begin});
    } else {
      faults.push_back({"the end of the fault " + window.kind, window.begin, std::min(window.end, plan_.storm)});
    }
  }
  std::ranges::stable_sort(faults, std::greater(), &Fault::end);
  return faults;
}

// A change must precede the last of each act on a node, the last shutdown, and the last of each node's harshest stops.
// For a stop, another node of the same program may stand in: a scenario may keep a node down so that it misses changes.
std::vector<Promises::Fault> Promises::LastChances() const {
  const auto at = [this](const std::string& name, core::NodeId node, core::Duration time) {
    const auto read = first_reads_.find(node);
    return Fault{name, time, time, read != first_reads_.end() && read->second > time ? core::Text(node) : ""};
  };
  std::vector<Fault> faults;
  faults.reserve(acts_.size() + harshest_stops_.size() + 1);
  for (const auto& [act, time] : acts_) faults.push_back(at(act.first, act.second, time));
  for (const auto& [node, stop] : harshest_stops_) {
    const auto stands_in = [&, own = stop](const auto& entry) {
      const auto& [peer, other] = entry;
      return other.program == own.program && other.kind >= own.kind && CountUntil(acknowledged_, other.at) > 0 &&
             at("", peer, other.at).unused.empty();
    };
    if (std::ranges::none_of(harshest_stops_, stands_in))
      faults.push_back(at(kStopNames[static_cast<std::size_t>(stop.kind)], node, stop.at));
  }
  if (const auto shutdowns = stops_.find(Stop::kShutdown); shutdowns != stops_.end())
    faults.push_back({"the shutdown", shutdowns->second.back(), shutdowns->second.back()});
  return faults;
}

void Promises::AddTo(sim::Report& report, absl::FunctionRef<std::uint64_t(const FaultTimes&)> count_kept) const {
  if (!are_tested_ || report.violation || !report.cut_short.empty()) return;
  for (const auto& [name, begin, end, unused] : LastChances()) {
    const std::uint64_t acknowledged = CountUntil(acknowledged_, end);
    if (acknowledged > 0 && unused.empty()) continue;
    report.promises = std::make_shared<sim::PromiseCounts>(
        sim::PromiseCounts{name, end, CountUntil(tried_, end), acknowledged, 0, unused});
    return;
  }
  for (const auto& [name, begin, end, unused] : HarshestFaults(report)) {
    const std::uint64_t acknowledged = CountUntil(acknowledged_, end);
    const std::uint64_t kept =
        acknowledged == 0 ? 0 : count_kept({begin.count(), end.count(), std::max(end, plan_.storm).count()});
    CHECK(kept <= acknowledged);
    if (kept == 0 && report.promises) continue;
    report.promises = std::make_shared<sim::PromiseCounts>(
        sim::PromiseCounts{name, end, CountUntil(tried_, end), acknowledged, kept, "", begin < end});
    if (kept > 0) return;
  }
}

void Promises::AddTo(sim::Report& report) const {
  AddTo(report, [this](const FaultTimes& fault) { return CountUntil(acknowledged_, core::Duration{fault.end}); });
}

}  // namespace tools
