#include "tools/findings/shrinking/reduce.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "google/protobuf/descriptor.h"
#include "google/protobuf/message.h"
#include "invariants/traits.h"
#include "protocols/core/params.h"
#include "protocols/core/text.h"
#include "scenarios/format/programs/programs.h"
#include "scenarios/format/text.h"
#include "scenarios/swarm/swarm.h"
#include "sim/faults/fault.h"
#include "sim/faults/trigger.h"

namespace scenarios {
namespace {

using namespace std::chrono_literals;
using core::Duration;
using faultline::scenarios::Cluster;
using faultline::scenarios::Parameter;
using faultline::scenarios::Window;
using google::protobuf::FieldDescriptor;
using google::protobuf::Message;
using google::protobuf::Reflection;
using google::protobuf::RepeatedPtrField;

// --- settings --------------------------------------------------------------------

// A field with a non-default value, and a function that resets it.
struct Setting {
  std::string path;
  std::string value;
  std::function<void()> clear;
};

// Fields that do not count as settings, because they define the experiment or are reduced separately.
constexpr std::string_view kFixed[] = {"cluster.protocol",
                                       "cluster.nodes",
                                       "workload.clients",
                                       "run.duration",
                                       "run.settle",
                                       "run.seed",
                                       "run.seeds",
                                       "run.max_events",
                                       "traces.source",
                                       "traces.generated",
                                       "traces.readers.promise",
                                       "traces.readers.crashes",
                                       "traces.readers.lost_nodes",
                                       "traces.readers.horizon",
                                       "workload.client",
                                       "workload.served_by",
                                       "workload.consistency",
                                       "workload.maelstrom",
                                       "workload.model",
                                       "run.max_calls",
                                       "run.max_calls_after_violation",
                                       "workload.test",
                                       "cluster.kernel.file_system",
                                       "cluster.kernel.addresses"};

bool IsFixed(const std::string& path) {
  return std::find(std::begin(kFixed), std::end(kFixed), path) != std::end(kFixed);
}

std::string ValueOf(const Message& message, const FieldDescriptor& field) {
  const Reflection& reflection = *message.GetReflection();
  switch (field.cpp_type()) {
    case FieldDescriptor::CPPTYPE_STRING:
      return reflection.GetString(message, &field);
    case FieldDescriptor::CPPTYPE_BOOL:
      return reflection.GetBool(message, &field) ? "true" : "false";
    case FieldDescriptor::CPPTYPE_UINT32:
      return std::to_string(reflection.GetUInt32(message, &field));
    default:
      return std::to_string(reflection.GetUInt64(message, &field));
  }
}

// Skips repeated fields. The caller adds the protocol's parameters by name.
void AddSettings(Message& message, const std::string& prefix, std::vector<Setting>& settings) {
  const Reflection& reflection = *message.GetReflection();
  std::vector<const FieldDescriptor*> fields;
  reflection.ListFields(message, &fields);
  for (const FieldDescriptor* field : fields) {
    const std::string path = absl::StrCat(prefix, field->name());
    if (field->is_repeated() || IsFixed(path)) continue;
    // The default is harsher, and could keep the file failing after the fix.
    if (path == "cluster.kernel.tcp_splits" && core::ParsePartsPerBillion(ValueOf(message, *field)).value_or(1) == 0)
      continue;
    // Without it, a violation after a trial's last event could replace the backstop's.
    if (path == "run.until" && invariants::HasTraits(ValueOf(message, *field), invariants::kBackstop)) continue;
    if (field->cpp_type() == FieldDescriptor::CPPTYPE_MESSAGE) {
      AddSettings(*reflection.MutableMessage(&message, field), path + ".", settings);
    } else {
      settings.push_back({path, ValueOf(message, *field),
                          [&message, field] { message.GetReflection()->ClearField(&message, field); }});
    }
  }
}

void Remove(RepeatedPtrField<Parameter>& list, const std::string& key) {
  for (int i = 0; i < list.size(); ++i) {
    if (list.Get(i).key() == key) return list.DeleteSubrange(i, 1);
  }
}

void AddVariables(faultline::scenarios::Program& program, const std::string& name, std::vector<Setting>& settings) {
  for (auto& variable : *program.mutable_variables()) {
    if (variable.value().empty() || variable.values().empty() || variable.value() == variable.values(0)) continue;
    settings.push_back({Printable(name + ".variables." + variable.key()), Printable(variable.value()),
                        [&variable] { variable.clear_value(); }});
  }
}

// A queue that counts spans or bytes may be too small for the default batch, and would then refuse it forever.
bool NeedsSmallExports(const faultline::scenarios::Tier& tier) {
  return std::ranges::any_of(tier.exporters(), [](const auto& one) { return !one.sending_queue().sizer().empty(); });
}

std::vector<Setting> SettingsOf(SeedFile& file) {
  std::vector<Setting> settings;
  faultline::scenarios::Scenario& scenario = *file.mutable_scenario();
  Cluster& cluster = *scenario.mutable_cluster();
  AddSettings(cluster, "cluster.", settings);
  for (const Parameter& parameter : cluster.config()) {
    settings.push_back({"cluster.config." + parameter.key(), parameter.value(),
                        [&cluster, key = parameter.key()] { Remove(*cluster.mutable_config(), key); }});
  }
  if (cluster.regions_size() > 0) {
    settings.push_back({"cluster.regions", std::to_string(cluster.regions_size()), [&cluster] {
                          cluster.clear_regions();
                          cluster.clear_region_links();
                        }});
  }
  for (auto& program : *cluster.mutable_programs()) AddVariables(program, NameOfProgram(program), settings);
  if (scenario.workload().has_client())
    AddVariables(*scenario.mutable_workload()->mutable_client(), "workload.client", settings);
  if (scenario.has_workload()) AddSettings(*scenario.mutable_workload(), "workload.", settings);
  if (scenario.has_traces()) AddSettings(*scenario.mutable_traces(), "traces.", settings);
  if (std::ranges::any_of(scenario.traces().tiers(), NeedsSmallExports))
    std::erase_if(settings, [](const Setting& setting) { return setting.path == "traces.exporter.max_batch"; });
  if (scenario.has_run()) AddSettings(*scenario.mutable_run(), "run.", settings);
  return settings;
}

// Removes empty blocks. Use it only where an empty block means the same as an absent one.
void Prune(Message& message) {
  const Reflection& reflection = *message.GetReflection();
  std::vector<const FieldDescriptor*> fields;
  reflection.ListFields(message, &fields);
  for (const FieldDescriptor* field : fields) {
    if (field->is_repeated() || field->cpp_type() != FieldDescriptor::CPPTYPE_MESSAGE) continue;
    Message& inner = *reflection.MutableMessage(&message, field);
    Prune(inner);
    std::vector<const FieldDescriptor*> left;
    inner.GetReflection()->ListFields(inner, &left);
    if (left.empty()) reflection.ClearField(&message, field);
  }
}

void PruneSettings(SeedFile& file) {
  Prune(*file.mutable_scenario()->mutable_cluster());
  if (file.scenario().has_run()) Prune(*file.mutable_scenario()->mutable_run());
}

SeedFile WithoutSettings(SeedFile file, std::size_t begin, std::size_t end) {
  const std::vector<Setting> settings = SettingsOf(file);
  for (std::size_t i = begin; i < std::min(end, settings.size()); ++i) settings[i].clear();
  PruneSettings(file);
  return file;
}

// --- victims ---------------------------------------------------------------------

// The only victim of a window is not a separate part: the window is removed instead.
std::size_t CountVictims(const SeedFile& file) {
  std::size_t count = 0;
  for (const Window& window : file.windows()) {
    if (window.nodes_size() > 1) count += static_cast<std::size_t>(window.nodes_size());
  }
  return count;
}

SeedFile WithoutVictims(SeedFile file, std::size_t begin, std::size_t end) {
  RepeatedPtrField<Window> windows;
  std::size_t place = 0;
  for (Window& window : *file.mutable_windows()) {
    if (window.nodes_size() > 1) {
      google::protobuf::RepeatedField<std::uint32_t> kept;
      for (const std::uint32_t node : window.nodes()) {
        if (place < begin || place >= end) kept.Add(node);
        ++place;
      }
      if (kept.empty()) continue;  // drop a window that has no victims left
      *window.mutable_nodes() = std::move(kept);
    }
    *windows.Add() = std::move(window);
  }
  *file.mutable_windows() = std::move(windows);
  return file;
}

// --- clients ---------------------------------------------------------------------

// The clients that have requests, in ascending order.
std::vector<std::uint32_t> ClientsOf(const SeedFile& file) {
  std::vector<std::uint32_t> clients;
  for (const auto& request : file.requests().request()) clients.push_back(request.client());
  std::sort(clients.begin(), clients.end());
  clients.erase(std::unique(clients.begin(), clients.end()), clients.end());
  return clients;
}

SeedFile WithoutClients(SeedFile file, std::size_t begin, std::size_t end) {
  const std::vector<std::uint32_t> clients = ClientsOf(file);
  auto& requests = *file.mutable_requests()->mutable_request();
  requests.erase(
      std::remove_if(requests.begin(), requests.end(),
                     [&](const auto& request) {
                       const auto rank = static_cast<std::size_t>(
                           std::lower_bound(clients.begin(), clients.end(), request.client()) - clients.begin());
                       return begin <= rank && rank < end;
                     }),
      requests.end());
  return file;
}

// --- times -----------------------------------------------------------------------

// Maps a time to a new one. ChangeTime leaves text that it cannot parse, and Resolve reports it later.
using Change = std::function<Duration(Duration)>;

void ChangeTime(std::string* text, const Change& change) {
  const absl::StatusOr<Duration> time = core::ParseDuration(*text);
  if (time.ok()) *text = core::FormatDuration(std::max(change(*time), Duration{}));
}

Duration TimeOf(const std::string& text) {
  const absl::StatusOr<Duration> time = core::ParseDuration(text);
  return time.ok() ? *time : Duration{};
}

Duration FirstTime(const SeedFile& file) {
  Duration first = Duration::max();
  for (const Window& window : file.windows()) first = std::min(first, TimeOf(window.begin()));
  for (const auto& request : file.requests().request()) first = std::min(first, TimeOf(request.at()));
  for (const auto& input : file.input()) first = std::min(first, TimeOf(input.at()));
  return first == Duration::max() ? Duration{} : first;
}

constexpr Duration kLeastStorm = 1ms;  // the shortest duration that a scenario allows

// Cuts `length` out of the timeline at `begin`. Times within the slice move to `begin`.
Change Without(Duration begin, Duration length) {
  return [begin, length](Duration time) { return time - std::clamp(time - begin, 0ns, length); };
}

// Calls `take` with the beginning and the length of each half of the storm, then of each quarter …
template <class Take>
void ForEachSlice(const SeedFile& file, int most, Take&& take) {
  const Duration storm = TimeOf(file.scenario().run().duration());
  for (int slices = 2; slices <= most && storm / slices >= kLeastStorm; slices *= 2) {
    for (int slice = 0; slice < slices; ++slice) take(slice * (storm / slices), storm / slices);
  }
}

std::vector<Change> ChangesToSooner(const SeedFile& file) {
  std::vector<Change> changes;
  const auto add = [&](Change change) { changes.push_back(std::move(change)); };
  for (const int divisor : {8, 4, 2}) add([divisor](Duration time) { return time / divisor; });
  if (const Duration first = FirstTime(file); first >= 1ms) add([first](Duration time) { return time - first; });
  ForEachSlice(file, 16, [&](Duration begin, Duration length) { add(Without(begin, length)); });
  for (const int tenths : {7, 9}) add([tenths](Duration time) { return time * tenths / 10; });
  return changes;
}

// Removes the elements whose time, given by `time_of`, is in [begin, begin + length).
template <class List, class Of>
void RemoveFrom(List& list, Duration begin, Duration length, Of&& time_of) {
  list.erase(std::remove_if(list.begin(), list.end(),
                            [&](const auto& one) {
                              const Duration time = TimeOf(time_of(one));
                              return time >= begin && time < begin + length;
                            }),
             list.end());
}

// --- the time to settle ------------------------------------------------------------

// The settle time, in timeouts, after a short storm with no lasting faults. Of 180,000 one-second swarm runs over all
// protocols, 27 needed more than four timeouts, and each of those had a fault that lasted for seconds. With default
// links and disks and short client timeouts, one run in 38,000 needed more than three. None of 47,000 runs without a
// fault did.
constexpr std::uint64_t kTimeoutsAfterAShortStorm = 4, kTimeoutsOverPlainLinks = 3;
constexpr Duration kShortStorm = 1s, kSoonOver = 100ms;
// The fault parameters that set how long an effect can outlast its window.
constexpr std::string_view kOfWhatGoesOn[] = {"by", "down", "restart"};

bool GoesOn(const Window& window) {
  const int kind = sim::FindFaultKind(window.kind());
  if (kind < 0) return true;
  const std::vector<sim::FaultParameter>& parameters = sim::FaultKinds()[static_cast<std::size_t>(kind)]->parameters;
  return std::any_of(parameters.begin(), parameters.end(), [&](const sim::FaultParameter& parameter) {
    if (std::count(std::begin(kOfWhatGoesOn), std::end(kOfWhatGoesOn), parameter.name) == 0) return false;
    std::string length(parameter.fallback);
    for (const Parameter& given : window.params()) {
      if (given.key() == parameter.name) length = given.value();
    }
    const absl::StatusOr<core::Between> read = core::ParseBetween(length);
    return !read.ok() || read->max > kSoonOver;
  });
}

bool HasItsOwnLinksOrDisks(const Cluster& cluster) {
  return cluster.has_network() || cluster.has_clients() || cluster.has_exports() || cluster.has_disk() ||
         !cluster.regions().empty();
}

std::uint64_t TimeoutsToSettle(const SeedFile& file) {
  const bool soon_over = TimeOf(file.scenario().run().duration()) <= kShortStorm &&
                         std::none_of(file.windows().begin(), file.windows().end(), GoesOn);
  if (!soon_over) return kFewestTimeouts;
  return HasItsOwnLinksOrDisks(file.scenario().cluster()) ? kTimeoutsAfterAShortStorm : kTimeoutsOverPlainLinks;
}

// Long enough for the default links and disks. With slower ones, a request would time out before its reply can arrive.
constexpr std::string_view kLeastTimeout = "100ms", kLeastPause = "50ms";
constexpr std::string_view kRarely = "500ms";  // between generated requests

// An empty field has its default, which is longer than `least`.
void Shorten(std::string& text, std::string_view least) {
  if (text.empty() || TimeOf(text) > *core::ParseDuration(least)) text = least;
}

// --- nodes -----------------------------------------------------------------------

// Maps each victim through `place`, which returns nullopt to drop it. Removes a window that loses all its victims.
template <class Place>
void ChangeVictims(SeedFile& file, Place&& place) {
  auto& windows = *file.mutable_windows();
  for (int i = windows.size(); i-- > 0;) {
    Window& window = *windows.Mutable(i);
    const bool struck = window.nodes_size() > 0;
    google::protobuf::RepeatedField<std::uint32_t> kept;
    for (const std::uint32_t node : window.nodes()) {
      const std::optional<std::uint32_t> at = place(node);
      if (at && std::find(kept.begin(), kept.end(), *at) == kept.end()) kept.Add(*at);
    }
    *window.mutable_nodes() = std::move(kept);
    if (struck && window.nodes().empty()) windows.DeleteSubrange(i, 1);
  }
}

// Maps the nodes that fault parameters name, such as `with` for the other end of a link.
template <class Place>
void ChangeNamedNodes(SeedFile& file, Place&& place) {
  for (Window& window : *file.mutable_windows()) {
    for (Parameter& parameter : *window.mutable_params()) {
      const std::string& value = parameter.value();
      if (parameter.key() != sim::kWithParameter.name || !value.starts_with('n')) continue;
      const absl::StatusOr<std::uint64_t> node = core::ParseCount(value.substr(1));
      const std::optional<std::uint32_t> at = node.ok() ? place(static_cast<std::uint32_t>(*node)) : std::nullopt;
      if (at) parameter.set_value("n" + std::to_string(*at));
    }
  }
}

SeedFile WithNodes(SeedFile file, std::uint32_t nodes, bool others_take_part) {
  Cluster& cluster = *file.mutable_scenario()->mutable_cluster();
  const std::uint32_t before = cluster.nodes();
  cluster.set_nodes(nodes);
  cluster.clear_regions();
  cluster.clear_region_links();
  const auto place = [&](std::uint32_t node) -> std::optional<std::uint32_t> {
    if (node >= before) return node - before + nodes;  // applications are numbered after the nodes
    if (node >= nodes && !others_take_part) return std::nullopt;
    return node % nodes;
  };
  ChangeVictims(file, place);
  ChangeNamedNodes(file, place);
  if (file.has_requests()) {
    for (auto& request : *file.mutable_requests()->mutable_request()) request.set_node(request.node() % nodes);
  }
  return file;
}

// --- descriptions ----------------------------------------------------------------

enum class Times : std::uint8_t { kExact, kRounded };

// "47ms after EntryAppended #3", for the trigger "EntryAppended #3 +47ms".
std::string TriggerInWords(const std::string& when) {
  absl::StatusOr<sim::Trigger> trigger = sim::ParseTrigger(when);
  if (!trigger.ok() || trigger->after == Duration{}) return "when " + when;
  const Duration after = std::exchange(trigger->after, {});
  return core::FormatDuration(after) + " after " + sim::FormatTrigger(*trigger);
}

std::string DescribeWindow(const Window& window, Times times) {
  std::string text = window.kind() + FaultPointOf(window);
  for (const std::uint32_t node : window.nodes()) text += " n" + std::to_string(node);
  if (!window.when().empty())
    text += "  " + (times == Times::kRounded ? TriggerInWords(window.when()) : "when " + window.when());
  const absl::StatusOr<core::Duration> begin = core::ParseDuration(window.begin()),
                                       end = core::ParseDuration(window.end());
  return text + "  " +
         (times == Times::kRounded && begin.ok() && end.ok()
              ? (window.when().empty() ? "" : "at ") + RoundedWindow(*begin, *end)
              : window.begin() + ".." + window.end());
}

// For programs, a kill and a power failure are different faults.
std::string DescribeWindowOfPrograms(const Window& window, Times times) {
  std::string text = DescribeWindow(window, times);
  for (const std::string& target : window.targets()) text += "  " + target;
  for (const Parameter& parameter : window.params()) text += "  " + parameter.key() + "=" + parameter.value();
  return Printable(text);
}

// Requests count the nodes of the program that serves them.
std::uint32_t FirstServerOf(const SeedFile& file) {
  const std::string& served_by = file.scenario().workload().served_by();
  Cluster before;
  for (const auto& program : file.scenario().cluster().programs()) {
    if (served_by.empty() || NameOfProgram(program) == served_by) break;
    *before.add_programs() = program;
  }
  return MembersOf(before);
}

std::string DescribeCall(const faultline::scenarios::Call& call) {
  if (call.amount() != 0)
    return core::Texts(call.f(), " ", call.amount(), " from account ", call.key(), " to ", call.to());
  std::string text;
  for (const auto& step : call.steps()) text += core::Texts(text.empty() ? "" : ", ", step.f(), " k", step.key());
  return text.empty() ? core::Texts(call.f(), " k", call.key()) : text;
}

std::string DescribeRequest(const faultline::scenarios::Request& request, std::uint32_t first_server, Times times) {
  std::string text = "c" + std::to_string(request.client()) + " asks n" + std::to_string(first_server + request.node());
  if (!request.operation().empty()) text += " to " + request.operation() + " k" + std::to_string(request.key());
  if (request.has_call()) text += " to " + DescribeCall(request.call());
  const absl::StatusOr<core::Duration> at = core::ParseDuration(request.at());
  return text + "  " + (times == Times::kRounded && at.ok() ? RoundedWindow(*at, *at) : request.at());
}

std::string DescribeVictim(const SeedFile& file, std::size_t place) {
  for (const Window& window : file.windows()) {
    if (window.nodes_size() < 2) continue;
    if (place < static_cast<std::size_t>(window.nodes_size()))
      return window.kind() + " of n" + std::to_string(window.nodes(static_cast<int>(place)));
    place -= static_cast<std::size_t>(window.nodes_size());
  }
  return "";
}

template <class List>
void RemoveRange(List& list, std::size_t begin, std::size_t end) {
  const std::size_t last = std::min(end, static_cast<std::size_t>(list.size()));
  if (begin < last) list.DeleteSubrange(static_cast<int>(begin), static_cast<int>(last - begin));
}

}  // namespace

std::string FaultPointOf(const Window& window) {
  const auto name = std::ranges::find(window.params(), sim::kFaultPointName, &Parameter::key);
  return window.kind() == sim::kFaultPointKind && name != window.params().end()
             ? " \"" + Printable(name->value()) + "\""
             : "";
}

std::string RoundedWindow(core::Duration begin, core::Duration end) {
  const auto text = [](std::chrono::microseconds time) {
    constexpr std::int64_t kPerSecond = 1'000'000;
    std::string fraction = std::to_string(kPerSecond + time.count() % kPerSecond).substr(1);
    fraction.erase(fraction.find_last_not_of('0') + 1);
    return std::to_string(time.count() / kPerSecond) + (fraction.empty() ? "" : ".") + fraction + "s";
  };
  using std::chrono::microseconds, std::chrono::milliseconds, std::chrono::round;
  if (begin == end) return text(round<milliseconds>(begin));
  if (end - begin < milliseconds(10)) return text(round<microseconds>(begin)) + ".." + text(round<microseconds>(end));
  return text(round<milliseconds>(begin)) + ".." + text(round<milliseconds>(end));
}

std::size_t CountParts(const SeedFile& file, Part part) {
  switch (part) {
    case Part::kWindow:
      return static_cast<std::size_t>(file.windows_size());
    case Part::kVictim:
      return CountVictims(file);
    case Part::kClient:
      return ClientsOf(file).size();
    case Part::kRequest:
      return static_cast<std::size_t>(file.requests().request_size());
    case Part::kExport:
      return static_cast<std::size_t>(file.input_size());
    case Part::kSetting: {
      SeedFile copy;
      *copy.mutable_scenario() = file.scenario();
      return SettingsOf(copy).size();
    }
  }
  return 0;
}

SeedFile WithoutParts(const SeedFile& file, Part part, std::size_t begin, std::size_t end) {
  SeedFile less = file;
  switch (part) {
    case Part::kWindow:
      RemoveRange(*less.mutable_windows(), begin, end);
      break;
    case Part::kVictim:
      return WithoutVictims(std::move(less), begin, end);
    case Part::kClient:
      return WithoutClients(std::move(less), begin, end);
    case Part::kRequest:
      RemoveRange(*less.mutable_requests()->mutable_request(), begin, end);
      break;
    case Part::kExport:
      RemoveRange(*less.mutable_input(), begin, end);
      break;
    case Part::kSetting:
      return WithoutSettings(std::move(less), begin, end);
  }
  return less;
}

SeedFile WithoutSettingsIf(SeedFile file, absl::FunctionRef<bool()> drops) {
  const std::vector<Setting> settings = SettingsOf(file);
  bool dropped = false;
  for (std::size_t place = settings.size(); place-- > 0;) {
    if (!drops()) continue;
    settings[place].clear();
    dropped = true;
  }
  if (dropped) PruneSettings(file);
  return file;
}

namespace {

std::string DescribePartWith(Times times, const SeedFile& file, Part part, std::size_t place) {
  const int at = static_cast<int>(place);
  switch (part) {
    case Part::kWindow:
      return (HasPrograms(file.scenario()) ? DescribeWindowOfPrograms : DescribeWindow)(file.windows(at), times);
    case Part::kVictim:
      return DescribeVictim(file, place);
    case Part::kClient:
      return "c" + std::to_string(ClientsOf(file)[place]);
    case Part::kRequest:
      return DescribeRequest(file.requests().request(at), FirstServerOf(file), times);
    case Part::kExport:
      return "export  " + file.input(at).at();
    case Part::kSetting: {
      SeedFile copy;
      *copy.mutable_scenario() = file.scenario();
      const Setting setting = SettingsOf(copy)[place];
      return setting.path + "  " + setting.value;
    }
  }
  return "";
}

}  // namespace

std::string DescribePart(const SeedFile& file, Part part, std::size_t place) {
  return DescribePartWith(Times::kExact, file, part, place);
}

std::string DescribePartRounded(const SeedFile& file, Part part, std::size_t place) {
  return DescribePartWith(Times::kRounded, file, part, place);
}

SeedFileSize SizeOf(const SeedFile& file) {
  return {CountParts(file, Part::kWindow), CountParts(file, Part::kRequest) + CountParts(file, Part::kExport),
          file.scenario().cluster().nodes(), file.scenario().workload().clients(), CountParts(file, Part::kSetting)};
}

std::optional<SeedFile> EndingAt(const SeedFile& file, Duration end) {
  end = std::max(end, kLeastStorm);
  if (TimeOf(file.scenario().run().duration()) <= end) return std::nullopt;
  SeedFile less = file;
  less.mutable_scenario()->mutable_run()->set_duration(core::FormatDuration(end));
  less.mutable_scenario()->mutable_run()->clear_warm_up();
  less.mutable_scenario()->mutable_run()->clear_quiet();
  auto& faults = *less.mutable_scenario()->mutable_faults();
  faults.erase(std::remove_if(faults.begin(), faults.end(),
                              [end](const auto& fault) { return !fault.at().empty() && TimeOf(fault.at()) > end; }),
               faults.end());
  auto& windows = *less.mutable_windows();
  for (int i = windows.size(); i-- > 0;) {
    if (TimeOf(windows.Get(i).begin()) > end) {
      windows.DeleteSubrange(i, 1);
    } else if (TimeOf(windows.Get(i).end()) > end) {
      windows.Mutable(i)->set_end(core::FormatDuration(end));
    }
  }
  if (less.has_requests()) {
    auto& requests = *less.mutable_requests()->mutable_request();
    while (!requests.empty() && TimeOf(requests.rbegin()->at()) > end) requests.RemoveLast();
  }
  auto& input = *less.mutable_input();
  while (!input.empty() && TimeOf(input.rbegin()->at()) > end) input.RemoveLast();
  return less;
}

std::vector<SeedFile> WithoutATime(const SeedFile& file) {
  std::vector<SeedFile> versions;
  ForEachSlice(file, 8, [&](Duration begin, Duration length) {
    SeedFile& less = versions.emplace_back(file);
    RemoveFrom(*less.mutable_windows(), begin, length, [](const Window& window) { return window.begin(); });
    if (less.has_requests()) {
      RemoveFrom(*less.mutable_requests()->mutable_request(), begin, length,
                 [](const auto& request) { return request.at(); });
    }
    RemoveFrom(*less.mutable_input(), begin, length, [](const auto& input) { return input.at(); });
    ChangeTimes(less, Without(begin, length));
  });
  return versions;
}

std::optional<SeedFile> AtFixedTimes(const SeedFile& file) {
  SeedFile fixed = file;
  bool changed = false;
  for (Window& window : *fixed.mutable_windows()) {
    const absl::StatusOr<sim::Trigger> trigger = sim::ParseTrigger(window.when());
    if (!trigger.ok() || trigger->since == Duration{}) continue;
    window.clear_when();
    changed = true;
  }
  if (!changed) return std::nullopt;
  std::stable_sort(fixed.mutable_windows()->pointer_begin(), fixed.mutable_windows()->pointer_end(),
                   [](const Window* a, const Window* b) { return TimeOf(a->begin()) < TimeOf(b->begin()); });
  return fixed;
}

std::optional<SeedFile> SettlingLess(const SeedFile& file) {
  const std::string least = std::to_string(TimeoutsToSettle(file)) + " timeouts";
  if (file.scenario().run().settle() == least) return std::nullopt;
  SeedFile less = file;
  less.mutable_scenario()->mutable_run()->set_settle(least);
  return less;
}

std::vector<SeedFile> AskingLess(const SeedFile& file) {
  std::vector<SeedFile> versions;
  if (file.scenario().has_traces()) {
    SeedFile& client = versions.emplace_back(file);
    client.clear_input();
    client.mutable_requests();  // none in the storm
    client.mutable_scenario()->clear_traces();
    ChangeVictims(client, [nodes = file.scenario().cluster().nodes()](std::uint32_t node) {
      return node < nodes ? std::optional(node) : std::nullopt;
    });
    client.mutable_scenario()->mutable_workload()->set_clients(1);
    SeedFile quiet = file;
    faultline::scenarios::Generated& generated = *quiet.mutable_scenario()->mutable_traces()->mutable_generated();
    generated.set_services(1);
    generated.clear_spans_per_second();
    generated.set_every(std::string(kRarely));
    generated.set_depth(1);
    generated.set_fan_out(1);
    if (file.scenario().traces().has_generated() && quiet.SerializeAsString() != file.SerializeAsString())
      versions.push_back(std::move(quiet));
  }
  if (HasItsOwnLinksOrDisks(file.scenario().cluster())) return versions;
  SeedFile hasty = file;
  if (hasty.scenario().has_traces()) {
    faultline::scenarios::Exporter& exporter = *hasty.mutable_scenario()->mutable_traces()->mutable_exporter();
    Shorten(*exporter.mutable_timeout(), kLeastTimeout);
    for (std::string* pause :
         {exporter.mutable_schedule_delay(), exporter.mutable_initial_backoff(), exporter.mutable_max_backoff()}) {
      Shorten(*pause, kLeastPause);
    }
  } else {
    Shorten(*hasty.mutable_scenario()->mutable_workload()->mutable_timeout(), kLeastTimeout);
  }
  if (hasty.SerializeAsString() != file.SerializeAsString()) versions.push_back(std::move(hasty));
  return versions;
}

std::vector<SeedFile> WithLeastCounts(const SeedFile& file, const std::vector<core::Parameter>& least) {
  SeedFile all = file;
  std::vector<int> counts;
  for (int i = 0; i < file.scenario().cluster().config_size(); ++i) {
    Parameter& given = *all.mutable_scenario()->mutable_cluster()->mutable_config(i);
    if (!core::ParseCount(given.value()).ok()) continue;
    for (const core::Parameter& parameter : least) {
      if (parameter.key != given.key() || !core::ParseCount(parameter.value).ok()) continue;
      given.set_value(parameter.value);
      counts.push_back(i);
    }
  }
  std::vector<SeedFile> versions{all};
  for (std::size_t kept = 0; counts.size() > 1 && kept < counts.size(); ++kept) {
    SeedFile& one = versions.emplace_back(all);
    auto& config = *one.mutable_scenario()->mutable_cluster()->mutable_config();
    for (std::size_t i = counts.size(); i-- > 0;) {
      if (i != kept) config.DeleteSubrange(counts[i], 1);
    }
  }
  const std::string before = file.SerializeAsString();
  std::erase_if(versions, [&](const SeedFile& version) { return version.SerializeAsString() == before; });
  return versions;
}

std::vector<SeedFile> WithFewerNodes(const SeedFile& file) {
  std::vector<SeedFile> smaller;
  for (std::uint32_t nodes = 1; nodes < file.scenario().cluster().nodes(); ++nodes) {
    smaller.push_back(WithNodes(file, nodes, false));
    smaller.push_back(WithNodes(file, nodes, true));
  }
  return smaller;
}

void ForgetNodes(SeedFile& file, std::uint32_t first, std::uint32_t count) {
  const auto place = [&](std::uint32_t node) -> std::optional<std::uint32_t> {
    if (node < first) return node;
    return node < first + count ? std::nullopt : std::optional(node - count);
  };
  ChangeVictims(file, place);
  ChangeNamedNodes(file, place);
}

void ExchangeNodes(SeedFile& file, std::uint32_t one, std::uint32_t other) {
  const auto place = [=](std::uint32_t node) { return node == one || node == other ? one + other - node : node; };
  const auto kept = [&](std::uint32_t node) { return std::optional(place(node)); };
  ChangeVictims(file, kept);
  ChangeNamedNodes(file, kept);
  if (!file.has_requests()) return;
  for (auto& request : *file.mutable_requests()->mutable_request()) request.set_node(place(request.node()));
}

std::vector<SeedFile> WithFewerClients(const SeedFile& file) {
  std::vector<SeedFile> smaller;
  const std::uint32_t clients = file.scenario().workload().clients();
  const std::vector<std::uint32_t> asking = ClientsOf(file);
  const auto add = [&](std::uint32_t count, bool renumbered) {
    SeedFile changed = file;
    changed.mutable_scenario()->mutable_workload()->set_clients(count);
    if (renumbered && file.has_requests()) {
      for (auto& request : *changed.mutable_requests()->mutable_request()) {
        const auto rank = std::lower_bound(asking.begin(), asking.end(), request.client()) - asking.begin();
        request.set_client(static_cast<std::uint32_t>(rank));
      }
    }
    if (changed.SerializeAsString() != file.SerializeAsString()) smaller.push_back(std::move(changed));
  };
  const std::uint32_t least = std::max(static_cast<std::uint32_t>(asking.size()), 1u);
  if (least <= clients) add(least, true);
  for (std::uint32_t more = 1; least + more < clients; more *= 2) add(least + more, true);
  if (!asking.empty() && asking.back() + 1 < clients) add(asking.back() + 1, false);
  return smaller;
}

std::vector<SeedFile> Plainer(const SeedFile& file, const SeedFile& before) {
  std::vector<SeedFile> plainer;
  for (int i = 0; i < file.windows_size(); ++i) {
    for (const std::string_view kind : {"crash", "partition"}) {
      const Window& window = file.windows(i);
      if (window.kind() == kind) break;
      const auto known = std::find_if(before.windows().begin(), before.windows().end(),
                                      [kind](const Window& one) { return one.kind() == kind; });
      if (known == before.windows().end()) continue;
      SeedFile changed = file;
      Window& plain = *changed.mutable_windows(i);
      plain = *known;
      plain.set_begin(window.begin());
      plain.set_end(window.end());
      plain.set_when(window.when());
      *plain.mutable_nodes() = window.nodes();
      if (!plain.nodes().empty()) plainer.push_back(std::move(changed));
    }
  }
  return plainer;
}

std::vector<std::string*> TimesOf(SeedFile& file) {
  std::vector<std::string*> times;
  for (Window& window : *file.mutable_windows()) {
    times.push_back(window.mutable_begin());
    times.push_back(window.mutable_end());
  }
  if (file.has_requests()) {
    for (auto& request : *file.mutable_requests()->mutable_request()) times.push_back(request.mutable_at());
  }
  for (auto& input : *file.mutable_input()) times.push_back(input.mutable_at());
  times.push_back(file.mutable_scenario()->mutable_run()->mutable_duration());
  return times;
}

void ChangeTimes(SeedFile& file, const Change& change) {
  for (std::string* time : TimesOf(file)) ChangeTime(time, change);
  for (Window& window : *file.mutable_windows()) {
    if (window.when().empty()) continue;
    absl::StatusOr<sim::Trigger> trigger = sim::ParseTrigger(window.when());
    if (!trigger.ok()) continue;
    trigger->since = std::max(change(trigger->since), Duration{});
    window.set_when(sim::FormatTrigger(*trigger));
  }
}

void DivideTime(std::string& text, int divisor) {
  const absl::StatusOr<core::Between> range = core::ParseBetween(text);
  if (!range.ok()) return;
  text = core::FormatDuration(range->min / divisor);
  if (range->max > range->min) text += ".." + core::FormatDuration(range->max / divisor);
}

std::vector<SeedFile> Sooner(const SeedFile& file) {
  std::vector<SeedFile> sooner;
  for (const Change& change : ChangesToSooner(file)) ChangeTimes(sooner.emplace_back(file), change);
  return sooner;
}

SeedFile OneSooner(SeedFile file, absl::FunctionRef<std::size_t(std::size_t)> choose) {
  const std::vector<Change> changes = ChangesToSooner(file);
  ChangeTimes(file, changes[choose(changes.size())]);
  return file;
}

std::vector<SeedFile> Rounder(const SeedFile& file, Duration unit) {
  std::vector<SeedFile> rounder;
  const auto nearest = [unit](Duration time) { return (time + unit / 2) / unit * unit; };
  SeedFile all = file;
  const std::size_t count = TimesOf(all).size();
  ChangeTimes(all, nearest);
  const std::string before = file.SerializeAsString();
  if (all.SerializeAsString() == before) return rounder;
  rounder.push_back(std::move(all));
  for (std::size_t i = 0; i < count; ++i) {
    SeedFile one = file;
    ChangeTime(TimesOf(one)[i], nearest);
    if (one.SerializeAsString() != before) rounder.push_back(std::move(one));
  }
  return rounder;
}

}  // namespace scenarios
