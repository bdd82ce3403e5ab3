#include "tools/running/notes.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <string>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "google/protobuf/descriptor.h"
#include "protocols/core/params.h"
#include "scenarios/format/tier_notes.h"
#include "sim/faults/fault.h"
#include "tools/binding/parameter_limits.h"

namespace tools {
namespace {

sim::Note RecordingNote(const Experiment& experiment) {
  const auto length = std::chrono::ceil<std::chrono::seconds>(collector::ReplayLength(*experiment.traffic));
  return {"run.duration", absl::StrCat("the fault phase lasts ", core::FormatDuration(length),
                                       ", as long as the recording; traces.speed replays it faster")};
}

class NoteTaker {
 public:
  explicit NoteTaker(const Experiment& experiment)
      : experiment_(experiment), scenario_(experiment.scenario.proto), plan_(experiment.scenario.plan) {}

  std::vector<sim::Note> Take() {
    NoteZeros(scenario_, "");
    NoteCluster();
    experiment_.traffic ? NoteTraces(*experiment_.traffic) : NoteWorkload();
    NoteRun();
    for (auto& [path, text] : UnusedParameters(*experiment_.protocol, plan_)) Add(path, text);
    for (const auto& note : scenarios::UnusedTierSettings(scenario_)) Add(note.path, note.text);
    return std::move(notes_);
  }

 private:
  // Protobuf cannot tell a count of 0 from one that was left out.
  void NoteZeros(const google::protobuf::Message& message, const std::string& prefix) {
    const google::protobuf::Reflection& reflection = *message.GetReflection();
    for (int i = 0; i < message.GetDescriptor()->field_count(); ++i) {
      const google::protobuf::FieldDescriptor* field = message.GetDescriptor()->field(i);
      const std::string path = absl::StrCat(prefix, field->name());
      if (field->message_type() == nullptr) {
        if (ZeroIsDefault(*field) && !reflection.HasField(message, field) && IsTyped(path))
          Add(path, "0 means the default, which ran instead");
      } else if (field->is_repeated()) {
        for (int at = 0; at < reflection.FieldSize(message, field); ++at)
          NoteZeros(reflection.GetRepeatedMessage(message, field, at), absl::StrCat(path, "[", at, "]."));
      } else if (reflection.HasField(message, field)) {
        NoteZeros(reflection.GetMessage(message, field), path + ".");
      }
    }
  }
  static bool ZeroIsDefault(const google::protobuf::FieldDescriptor& field) {
    using google::protobuf::FieldDescriptor;
    constexpr auto kMeansNone = std::to_array<std::string_view>(
        {"max_span_size", "non_sampled_cache_size", "sampled_cache_size", "send_batch_max_size", "services"});
    const bool is_count =
        field.cpp_type() == FieldDescriptor::CPPTYPE_UINT32 || field.cpp_type() == FieldDescriptor::CPPTYPE_UINT64;
    return is_count && field.containing_type()->name() != "Region" && std::ranges::count(kMeansNone, field.name()) == 0;
  }

  void NoteCluster() {
    const auto& cluster = scenario_.cluster();
    NoteLink("cluster.network", plan_.peer);
    NoteLink("cluster.clients", plan_.client);
    NoteLink("cluster.exports", plan_.exporter);
    if (cluster.has_clients() && experiment_.traffic)
      Add("cluster.clients", "has no effect: applications use cluster.exports");
    if (cluster.has_network() && cluster.has_exports() && plan_.protocol == scenarios::kPlainBackend)
      Add("cluster.network", "has no effect: all packets of this scenario use cluster.exports");
    if (cluster.has_exports() && !MayHaveTraces()) Add("cluster.exports", "has no effect without a `traces` block");
    if (plan_.disk.order == sim::DiskOrder::kPrefix && !scenario_.has_swarm())
      Unused("cluster.disk.persist", "while cluster.disk.order is prefix");
    NoteUnsyncedWindow();
  }

  // A record waits for the sync in progress, and then for its own.
  void NoteUnsyncedWindow() {
    if (plan_.disk.sync || plan_.disk.write_back.count() > 0) return;
    const core::Duration window = 2 * plan_.disk.sync_latency.Longest();
    if (window >= std::chrono::seconds(1)) return;
    const bool is_drawn = scenario_.has_swarm() && scenario_.cluster().disk().sync_latency().empty();
    Add("cluster.disk.no_sync",
        absl::StrCat("a power failure loses only the last ", is_drawn ? "milliseconds" : core::FormatDuration(window),
                     " of writes; for fsync off as on Linux, set cluster.disk.write_back=30s"));
  }
  void NoteLink(const std::string& path, const sim::LinkPlan& link) {
    if (link.reorder == sim::Ratio{}) Unused(path + ".reorder_delay", "without " + path + ".reorder");
  }

  void NoteWorkload() {
    const Protocol& protocol = *experiment_.protocol;
    const sim::OperationMix& mix = plan_.workload.mix;
    const std::string on = "on " + protocol.name;
    // A protocol of the user's, or a library, may read any part of the mix.
    if (!protocol.workload.empty() || (protocol.collect && !HasLog(protocol))) {
      if (mix.changes != sim::Ratio{}) Unused("workload.changes", on);
      if (mix.transfers != sim::Ratio{}) Unused("workload.transfers", on);
    }
    if (!protocol.workload.empty() && protocol.workload != "bank") {
      for (const char* field : {"workload.keys", "workload.reads", "workload.hot"}) Unused(field, on);
    }
  }

  void NoteTraces(const collector::Traffic& traffic) {
    if (experiment_.own_input && traffic.generated.services > 0) {
      Add("traces.generated",
          "generated traces are counted beside the recorded ones; --set traces.generated= turns them off");
    }
    if (traffic.recorded.empty()) Unused("traces.speed", "without recorded traces");
    if (collector::ReplayLength(traffic) > plan_.storm && IsTyped("run.duration"))
      notes_.push_back(RecordingNote(experiment_));
    if (traffic.exporter.max_batch > traffic.exporter.max_queue)
      Unused("traces.exporter.max_batch", "above traces.exporter.max_queue");
    if (scenario_.traces().generated().ByteSizeLong() == 0) return;
    if (traffic.generated.services == 0) Add("traces.generated", "has no effect without `services`");
    if (traffic.generated.spans_per_second > 0) Unused("traces.generated.every", "beside `spans_per_second`");
    if (traffic.generated.slow == 0 && traffic.generated.slow_traces == 0)
      Unused("traces.generated.slow_work", "without traces.generated.slow");
  }

  void NoteRun() {
    if (experiment_.scenario.settle_timeouts != 0 && plan_.settle == kLongestSettleInTimeouts)
      Add("run.settle", "a number of timeouts is limited to 1h; a duration may be longer");
    const auto& expect = scenario_.expect();
    if (!expect.protocols().empty() && std::ranges::count(expect.protocols(), plan_.protocol) == 0)
      Add("expect.protocols", "does not list " + plan_.protocol + ", so `holds`, `violates` and gaps do not apply");
    for (const std::string& kind : scenario_.swarm().without()) {
      if (sim::FindFaultKind(kind) < 0) Add("swarm.without", "there is no fault \"" + kind + "\" to leave out");
    }
    const auto recurs = [](const sim::FaultPlan& fault) { return fault.every.has_value(); };
    if (scenario_.has_swarm() || std::ranges::any_of(plan_.faults, recurs)) return;
    Unused("run.warm_up", "without a swarm or a fault that has `every`");
    if (plan_.quiet) Add("run.quiet", "has no effect without a fault that has `every`");
  }

  [[nodiscard]] bool MayHaveTraces() const {
    return scenario_.has_traces() || !scenario_.workload().urls().empty() ||
           (scenario_.has_swarm() && !scenario_.has_workload());
  }
  // `--set PATH=` removes a field or a block.
  [[nodiscard]] bool IsTyped(const std::string& path) const {
    const auto& where = experiment_.scenario.where.where;
    const auto removes = [&](const auto& entry) {
      return entry.second.ends_with("=") && (path == entry.first || path.starts_with(entry.first + ".")) &&
             (path == entry.first || !where.at(path).starts_with("--set"));
    };
    return where.contains(path) && std::ranges::none_of(where, removes);
  }
  void Unused(const std::string& path, const std::string& when) {
    if (IsTyped(path)) Add(path, "has no effect " + when);
  }
  void Add(const std::string& path, std::string text) {
    notes_.push_back({path, std::move(text), path.starts_with("faults[")});
  }

  const Experiment& experiment_;
  const scenarios::Scenario& scenario_;
  const sim::Plan& plan_;
  std::vector<sim::Note> notes_;
};

}  // namespace

std::vector<sim::Note> NotesOn(const Experiment& experiment) { return NoteTaker(experiment).Take(); }

std::optional<sim::Note> LongRecording(const Experiment& experiment) {
  constexpr auto kMuchLonger = std::chrono::minutes(10);
  if (!experiment.traffic) return std::nullopt;
  if (collector::ReplayLength(*experiment.traffic) < experiment.scenario.plan.storm + kMuchLonger) return std::nullopt;
  return RecordingNote(experiment);
}

}  // namespace tools
