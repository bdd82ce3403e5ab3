#include "tools/findings/shrinking/protocols/edits.h"

#include <algorithm>
#include <array>
#include <map>
#include <string>
#include <utility>

#include "tools/findings/shrinking/calls.h"
#include "tools/findings/shrinking/candidates.h"
#include "tools/findings/shrinking/dice.h"
#include "tools/findings/shrinking/protocols/trace_edits.h"

namespace scenarios {
namespace edits {

using core::Duration;
using faultline::scenarios::Request;
using faultline::scenarios::Window;

Duration Read(const std::string& time) { return core::ParseDuration(time).value_or(Duration{}); }
Duration StormOf(const SeedFile& file) { return Read(file.scenario().run().duration()); }

std::uint32_t DrawNode(const SeedFile& file, Dice& dice) {
  return static_cast<std::uint32_t>(dice.Below(std::max(file.scenario().cluster().nodes(), 1U)));
}

void SortRequests(SeedFile& file) {
  auto& requests = *file.mutable_requests()->mutable_request();
  std::stable_sort(requests.pointer_begin(), requests.pointer_end(),
                   [](const Request* a, const Request* b) { return Read(a->at()) < Read(b->at()); });
  std::map<std::uint32_t, std::uint64_t> sent;
  for (Request& request : requests) {
    std::uint64_t& last = sent[request.client()];
    last = std::max(last + 1, core::ParseCount(request.sequence()).value_or(0));
    request.set_sequence(std::to_string(last));
  }
}

namespace {

template <class List, class Predicate>
void EraseIf(List& list, Predicate predicate) {
  list.erase(std::remove_if(list.begin(), list.end(), predicate), list.end());
}

// --- times ---

// Faults that reach beyond the slice stay.
void EmptySlice(SeedFile& file, Duration begin, Duration end) {
  const auto inside = [=](const std::string& text) {
    const Duration time = Read(text);
    return begin <= time && time < end;
  };
  EraseIf(*file.mutable_windows(), [&](const Window& one) { return inside(one.begin()) && inside(one.end()); });
  EraseIf(*file.mutable_input(), [&](const auto& one) { return inside(one.at()); });
  if (file.has_requests())
    EraseIf(*file.mutable_requests()->mutable_request(), [&](const Request& one) { return inside(one.at()); });
}

void CloseSlice(SeedFile& file, Duration begin, Duration end) {
  ChangeTimes(file, [=](Duration time) { return time - (std::clamp(time, begin, end) - begin); });
}

void CutSlice(SeedFile& file, Dice& dice) {
  const Duration length = dice.PartOf(StormOf(file));
  const Duration begin = dice.OneIn(6) ? Duration{} : dice.Before(StormOf(file) - length);
  if (dice.OneIn(2)) EmptySlice(file, begin, begin + length);
  CloseSlice(file, begin, begin + length);
}

void SpeedUp(SeedFile& file, Dice& dice) {
  const int percent = dice.OneOf({25, 50, 70, 85, 95});
  ChangeTimes(file, [=](Duration time) { return time / 100 * percent; });
}

// The end of the storm heals all faults in one event, and makes every client send a request.
void EndSooner(SeedFile& file, Dice& dice) {
  if (auto shorter = EndingAt(file, StormOf(file) - dice.PartOf(StormOf(file)))) file = *std::move(shorter);
  if (auto shorter = SettlingLess(file); shorter && dice.OneIn(2)) file = *std::move(shorter);
}

Duration DrawShift(const SeedFile& file, Dice& dice) {
  const Duration length = dice.PartOf(StormOf(file));
  return dice.OneIn(3) ? length : -length;
}

// --- faults ---

void MoveWindow(SeedFile& file, Dice& dice) {
  if (file.windows().empty()) return;
  Window& window = dice.ElementOf(*file.mutable_windows());
  const Duration shift = DrawShift(file, dice);
  const auto [moves_begin, moves_end] = dice.OneOf<std::pair<int, int>>({{1, 0}, {0, 1}, {1, 1}});
  const Duration begin = std::clamp(Read(window.begin()) + moves_begin * shift, Duration{}, StormOf(file));
  window.set_begin(core::FormatDuration(begin));
  window.set_end(core::FormatDuration(std::clamp(Read(window.end()) + moves_end * shift, begin, StormOf(file))));
  if (moves_begin != 0) window.clear_when();
}

// A certain effect needs fewer packets than a rare one, and a brief effect is over sooner.
void SharpenWindow(SeedFile& file, Dice& dice) {
  if (file.windows().empty()) return;
  Window& window = dice.ElementOf(*file.mutable_windows());
  if (window.params().empty()) return window.clear_when();
  auto& parameter = dice.ElementOf(*window.mutable_params());
  if (parameter.key() == "chance") parameter.set_value(dice.OneOf({"50%", "100%"}));
  for (const char* delay : {"by", "after", "down", "restart", "retry_after"}) {
    if (parameter.key() == delay) DivideTime(*parameter.mutable_value(), dice.OneOf({2, 10}));
  }
}

// --- nodes ---

void ExchangeAnyNodes(SeedFile& file, Dice& dice) {
  const std::uint32_t one = DrawNode(file, dice);
  ExchangeNodes(file, one, DrawNode(file, dice));
}

void RemoveAnyNode(SeedFile& file, Dice& dice) {
  const std::uint32_t nodes = file.scenario().cluster().nodes();
  if (nodes < 2) return;
  ExchangeNodes(file, DrawNode(file, dice), nodes - 1);
  TakeOne(WithFewerNodes(file), file, dice);
}

// Removing the regions, or one of their nodes, would also remove the delay that the violation may need.
void MergeRegions(SeedFile& file, Dice& dice) {
  auto& cluster = *file.mutable_scenario()->mutable_cluster();
  if (cluster.region_links().empty()) return;
  cluster.mutable_network()->set_latency(dice.ElementOf(cluster.region_links()).latency());
  cluster.clear_regions();
  cluster.clear_region_links();
}

// --- requests ---

void SimplifyCall(const SeedFile& file, Request& request, Dice& dice) {
  const absl::StatusOr<core::ClientCall> call = ParseCall(request.call());
  const std::vector<core::ClientCall> simpler =
      call.ok() ? tools::SimplerCalls(file, *call) : std::vector<core::ClientCall>();
  if (!simpler.empty()) *request.mutable_call() = StoredCall(simpler[dice.Below(simpler.size())]);
}

void ChangeRequest(SeedFile& file, Dice& dice) {
  constexpr std::uint64_t kContents = 1000;
  if (file.requests().request().empty()) return;
  Request& request = dice.ElementOf(*file.mutable_requests()->mutable_request());
  switch (dice.Below(5)) {
    case 0:
      return request.set_node(DrawNode(file, dice));
    case 1:
      return request.has_call() ? SimplifyCall(file, request, dice)
                                : request.set_draws(std::to_string(dice.Below(kContents)));
    case 2:
      request.set_client(dice.ElementOf(file.requests().request()).client());
      break;
    default:
      request.set_at(
          core::FormatDuration(std::clamp(Read(request.at()) + DrawShift(file, dice), Duration{}, StormOf(file))));
  }
  SortRequests(file);
}

// Unlike the removal of a range, this leaves some load in every phase.
void ThinOutRequests(SeedFile& file, Dice& dice) {
  if (!file.has_requests()) return;
  const int one_in = dice.OneOf({2, 4});
  auto& requests = *file.mutable_requests()->mutable_request();
  for (int i = requests.size(); i-- > 0;) {
    if (dice.OneIn(one_in)) requests.DeleteSubrange(i, 1);
  }
}

// The seed decides the content of each request, so a rare operation or a conflict rarely survives a new seed.
void SharpenMix(SeedFile& file, Dice& dice) {
  if (!file.scenario().has_workload()) return;
  auto& workload = *file.mutable_scenario()->mutable_workload();
  for (std::string* share : {workload.mutable_changes(), workload.mutable_transfers()}) {
    if (core::ParsePartsPerBillion(*share).value_or(0) > 0 && dice.OneIn(2)) *share = dice.OneOf({"25%", "50%"});
  }
  if (dice.OneIn(4)) workload.set_keys(1);
  if (dice.OneIn(4)) workload.set_reads("10%");
}

// --- the rest ---

void RemoveParts(SeedFile& file, Dice& dice) { file = WithoutSomeParts(file, dice); }

void RemoveKindOfFault(SeedFile& file, Dice& dice) {
  if (file.windows().empty()) return;
  const std::string kind = dice.ElementOf(file.windows()).kind();
  EraseIf(*file.mutable_windows(), [&](const Window& window) { return window.kind() == kind; });
}

void LightenLoad(SeedFile& file, Dice& dice) {
  TakeOne(file.has_requests() && dice.OneIn(2) ? WithFewerClients(file) : AskingLess(file), file, dice);
}

void LowerCount(SeedFile& file, const std::vector<core::Parameter>& least, Dice& dice) {
  if (file.scenario().cluster().config().empty()) return;
  auto& given = dice.ElementOf(*file.mutable_scenario()->mutable_cluster()->mutable_config());
  const auto lowest = std::ranges::find(least, given.key(), &core::Parameter::key);
  if (lowest == least.end()) return;
  const auto from = core::ParseCount(given.value()), to = core::ParseCount(lowest->value);
  if (from.ok() && to.ok() && *to < *from) given.set_value(std::to_string(*to + dice.Below(*from - *to) / 2));
}

// An edit that is listed twice is drawn twice as often.
constexpr std::array kEdits{RemoveParts, RemoveParts,     RemoveParts,      RemoveParts,   RemoveParts,
                            RemoveParts, CutSlice,        CutSlice,         CutSlice,      SpeedUp,
                            MoveWindow,  MoveWindow,      SharpenWindow,    ChangeRequest, ChangeRequest,
                            SharpenMix,  ThinOutRequests, ExchangeAnyNodes, RemoveAnyNode, RemoveKindOfFault,
                            LightenLoad, MergeRegions,    EndSooner,        EndSooner};

void Edit(SeedFile& file, const std::vector<core::Parameter>& least, Dice& dice) {
  if (file.scenario().has_traces() && !dice.OneIn(3)) return EditTraces(file, dice);
  if (dice.OneIn(8)) return LowerCount(file, least, dice);
  dice.ElementOf(kEdits)(file, dice);
}

}  // namespace
}  // namespace edits

SeedFile EditedCandidate(SeedFile file, const std::vector<core::Parameter>& least, std::uint64_t number) {
  constexpr int kMostAttempts = 32;  // many edits do not apply to a small file
  Dice dice(number);
  std::string before = file.SerializeAsString();
  for (int attempt = 0; attempt < kMostAttempts; ++attempt) {
    edits::Edit(file, least, dice);
    std::string after = file.SerializeAsString();
    if (after != before && dice.OneIn(2)) break;
    before = std::move(after);
  }
  return file;
}

SeedFile EndingCandidate(const SeedFile& file, core::Duration violation, std::uint64_t number) {
  Dice dice(~number);  // independent of the edits with this number
  SeedFile ending = file;
  const core::Duration last = std::min(violation, edits::StormOf(file));
  const core::Duration end = last - dice.PartOf(last);
  const core::Duration begin = dice.PartOf(end / 2);
  edits::EmptySlice(ending, dice.OneIn(2) ? begin : core::Duration{}, end);
  edits::CloseSlice(ending, begin, end);
  return ending;
}

}  // namespace scenarios
