// Most bugs need a fault while the protocol still recovers from the previous one. So faults recur within a few of the
// protocol's own timeouts, and some wait for one of its facts or messages. Nothing here knows any protocol.
#include "scenarios/swarm/swarm_faults.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/swarm/swarm_deposals.h"
#include "scenarios/swarm/swarm_fault_parts.h"
#include "scenarios/swarm/swarm_sequences.h"
#include "scenarios/swarm/swarm_stream.h"
#include "sim/faults/fault.h"

namespace scenarios {
namespace {

using namespace std::chrono_literals;
using core::Duration;
using faultline::scenarios::Fault;
using sim::FaultParameter;
using Form = FaultParameter::Form;

// How a swarm uses one kind of fault. The numbers are chances in percent.
struct Usage {
  std::string_view kind;  // empty: every kind that its table does not name
  std::uint32_t first;    // of one such fault
  std::uint32_t second;   // of another one
  std::uint32_t at_leader;
  std::uint32_t brief;  // of windows shorter than a timeout
};
// The last row is for all other kinds.
using Mix = std::span<const Usage>;

// The cluster replaces nodes, which later return with unfinished work.
constexpr std::array kFailovers{Usage{"partition", 65, 65, 70, 10},
                                Usage{"crash", 45, 45, 40, 30},
                                Usage{"pause", 25, 25, 40, 10},
                                Usage{"clog", 20, 20, 40, 10},
                                Usage{"disk_stall", 15, 15, 40, 10},
                                Usage{"crash_at_storage_op", 10, 10, 40, 10},
                                Usage{"", 4, 0, 0, 10}};
// Nodes with slow disks lose power, and restart before the others have noticed.
constexpr std::array kPowerCuts{
    Usage{"crash", 100, 100, 20, 100},  Usage{"disk_stall", 70, 70, 20, 50},          Usage{"pause", 40, 40, 20, 50},
    Usage{"partition", 25, 25, 70, 50}, Usage{"crash_at_storage_op", 20, 20, 20, 50}, Usage{"", 4, 0, 0, 50}};
constexpr std::array kHalfOfAll{Usage{"", 50, 0, 20, 20}};
constexpr std::array kAllKinds{Usage{"", 100, 0, 20, 20}};

const Usage& UsageOf(std::string_view kind, Mix mix) {
  return *std::find_if(mix.begin(), mix.end() - 1, [kind](const Usage& usage) { return usage.kind == kind; });
}

std::uint32_t Parts(std::string_view text) { return core::ParsePartsPerBillion(text).value(); }

// Draws a value log-uniformly from `range`, "low..high". A duration is returned as a range that ends at that value.
std::string DrawValue(const FaultParameter& parameter, std::string_view range, Stream& draw) {
  const std::size_t dots = range.find("..");
  const std::string_view low = range.substr(0, dots);
  const std::string_view high = dots == std::string_view::npos ? low : range.substr(dots + 2);
  switch (parameter.form) {
    case Form::kDuration: {
      const core::Between between = core::ParseBetween(range).value();
      const Duration most = draw.Length(between.min, between.max);
      return RangeText(std::max(most / 10, between.min), most);
    }
    case Form::kShare:
      return core::FormatPartsPerBillion(static_cast<std::uint32_t>(draw.Magnitude(Parts(low), Parts(high))));
    case Form::kCount:
      return std::to_string(draw.Magnitude(core::ParseCount(low).value(), core::ParseCount(high).value()));
    case Form::kPlace:
    case Form::kSetting:
    case Form::kMessage:
    case Form::kText:
      break;  // a swarm does not draw these
    case Form::kFlag:
    case Form::kWord: {
      std::vector<std::string_view> words;
      for (std::string_view rest = range; !rest.empty();) {
        const std::size_t bar = rest.find('|');
        words.push_back(rest.substr(0, bar));
        rest.remove_prefix(bar == std::string_view::npos ? rest.size() : bar + 1);
      }
      return std::string(draw.OneOf(words));
    }
  }
  return "";
}

class Storm {
 public:
  Storm(core::Chooser& chooser, const StormConditions& conditions, Scenario& scenario)
      : chooser_(chooser), conditions_(conditions), timeout_(conditions.timeout), scenario_(scenario) {}

  void Draw() {
    Stream draw = Of("faults");
    const std::uint64_t percent = draw(100);
    std::vector<const sim::FaultKind*> kinds;
    for (const sim::FaultKind* kind : sim::FaultKinds()) {
      if (kind->beyond.empty() && !kind->traits.is_chain && Allows(kind->name)) kinds.push_back(kind);
    }
    if (percent < 2 || kinds.empty()) return;
    if (percent < 7) return DrawRecurring(*draw.OneOf(kinds), kAllKinds.front(), "fault ");
    const Mix mix = percent < 9    ? Mix(kAllKinds)
                    : percent < 15 ? Mix(kHalfOfAll)
                    : percent < 40 ? Mix(kPowerCuts)
                                   : Mix(kFailovers);
    if (DrawDeposals(chooser_, conditions_, scenario_)) return;  // other faults would keep the cluster from recovering
    if (Holds(SwarmFeature::kSequences)) {
      DrawSequences(chooser_, conditions_, scenario_);
    } else if (percent >= 90 && scenario_.cluster().nodes() >= 3 && scenario_.has_workload()) {
      DrawHandovers();
    } else {
      DrawMix(kinds, mix);
    }
    if (Holds(SwarmFeature::kStandingFault)) DrawStandingFault();
    if (Holds(SwarmFeature::kLateCopies)) DrawLateCopies();
    if (!Holds(SwarmFeature::kCalmStart)) DrawRoughNetwork();
    if (!Holds(SwarmFeature::kCalmStart)) DrawCopiesOfOneType();
    DrawBlackout();
    DrawReplacement();
    DrawNewDisks();
  }

  // Other drawn faults hit an application only if it happens to be their trigger, and seldom hit the links of a tier.
  void DrawOutsideCluster(bool may_move_clocks, bool may_delay) {
    constexpr std::array kOfClocks{"clock_step",  "clock_step",   "clock_strobe", "clock_freeze",
                                   "clock_drift", "clock_wander", "leap_second",  "clock_discipline"};
    constexpr std::array kOfProcesses{"pause", "hang", "slow_cpu", "partition", "partition"};
    constexpr std::array kOfLinks{"clog", "packet_delay", "packet_loss", "packet_duplication", "packet_reordering"};
    Stream draw = Of("faults outside the cluster");
    const auto add = [&](std::string_view name, bool may, std::uint32_t percent, const std::string& target) {
      if (!draw.Chance(percent) || !may || !Allows(name)) return;
      const auto kind = std::ranges::find(sim::FaultKinds(), name, &sim::FaultKind::name);
      DrawRecurring(**kind, {name, 0, 0, 0, 20}, target + "'s ", target.c_str());
    };
    add(draw.OneOf(kOfClocks), may_move_clocks, 50, "application");
    add(draw.OneOf(kOfProcesses), may_delay, 30, "application");
    add(draw.OneOf(kOfLinks), may_delay, 50, "application");
    for (const auto& tier : scenario_.traces().tiers())
      add(draw.OneOf(kOfLinks), may_delay, 25, "tier:" + tier.name() + "/any");
  }

 private:
  Stream Of(std::string_view part) { return {chooser_, part}; }
  [[nodiscard]] bool Allows(std::string_view kind) const { return AllowsFault(scenario_, kind); }
  [[nodiscard]] bool Holds(SwarmFeature feature) const { return conditions_.features.Has(feature); }
  Fault& Add(std::string_view kind) {
    Fault& fault = *scenario_.add_faults();
    fault.set_kind(std::string(kind));
    return fault;
  }

  void DrawMix(const std::vector<const sim::FaultKind*>& kinds, Mix mix) {
    for (const sim::FaultKind* kind : kinds) {
      const Usage& usage = UsageOf(kind->name, mix);
      Stream part = Of("take part " + std::string(kind->name));
      if (part.Chance(usage.first)) DrawRecurring(*kind, usage, "fault ");
      if (part.Chance(usage.second)) DrawRecurring(*kind, usage, "another ");
    }
  }

  void DrawHandovers() {
    const Duration pace = Of("handovers").Length(timeout_ / 3, 2 * timeout_);
    const Duration warm_up = core::ParseDuration(scenario_.run().warm_up()).value_or(Duration{});
    if (AllowsHandovers(scenario_) && warm_up < conditions_.storm)
      AddHandovers({warm_up, conditions_.storm}, pace, scenario_);
  }

  void DrawRecurring(const sim::FaultKind& kind, const Usage& usage, const std::string& which,
                     const char* target = nullptr) {
    const std::string part = which + std::string(kind.name);
    Stream draw = Of(part);
    Fault& fault = Add(kind.name);
    if (draw.Chance(40)) DrawTrigger(draw, conditions_, fault);
    target == nullptr ? DrawTarget(draw, usage, fault) : fault.add_targets(target);
    DrawState(draw, conditions_.names, fault);
    // The defaults give a kind's plainest form: a partition isolates its victims, a crash loses unsynced records.
    const bool is_plain = !usage.kind.empty() && draw.Chance(40);
    DrawRhythm(draw, usage, is_plain, fault);
    for (const FaultParameter& parameter : kind.parameters) {
      if (is_plain && parameter.form != Form::kDuration && parameter.form != Form::kCount) continue;
      Stream value = Of(part + " " + std::string(parameter.name));
      if (parameter.form == Form::kMessage) DrawMessage(value, fault);
      // A fault of one link is milder, so the kinds on which the search relies seldom get it.
      if (parameter.form == Form::kPlace && target == nullptr && value.Chance(usage.kind.empty() ? 10 : 2))
        SetFaultParameter(parameter.name, "any", fault);
      if (parameter.swarm.empty()) continue;
      SetFaultParameter(parameter.name, DrawValue(parameter, RangeOf(kind, parameter), value), fault);
    }
  }

  // A victim returns before it is missed, at about the time when it is replaced, or long after.
  void DrawRhythm(Stream& draw, const Usage& usage, bool is_plain, Fault& fault) const {
    const bool crashes = fault.kind() == "crash";
    // A long fault at a majority would only stop all work.
    const std::string_view target = fault.targets().empty() ? std::string_view() : fault.targets(0);
    const bool stops_all = !usage.kind.empty() && (target == "all" || target == "majority");
    const bool is_brief = draw.Chance(usage.brief) || stops_all;
    // Only clean failures may be very long. Held packets would pile up, and not every protocol tolerates one-way links.
    const bool is_long = draw.Chance(8) && (crashes || (is_plain && fault.kind() == "partition"));
    const Duration brief = crashes ? draw.Length(timeout_ / 200, timeout_ / 4) : draw.Length(timeout_ / 10, timeout_);
    const Duration lasts = is_brief  ? brief
                           : is_long ? draw.Length(10 * timeout_, 100 * timeout_)
                                     : draw.Length(timeout_, 4 * timeout_);
    const Duration storm = conditions_.storm;
    const Duration shortest = std::max({timeout_ / (is_brief && !stops_all ? 10 : 2), storm / 300, Duration(2ms)});
    const Duration every = draw.Length(shortest, std::clamp(storm / 2, shortest, 6 * shortest));
    fault.set_every(RangeText(every / 2, 2 * every));
    fault.set_lasts(RangeText(lasts / 4, lasts));
  }

  void DrawTarget(Stream& draw, const Usage& usage, Fault& fault) const {
    constexpr std::array kTargets{"leader",   "follower",  "any", "minority", "shortest_log",
                                  "majority", "candidate", "all", "voter",    "in_doubt"};
    const char* target = draw.OneOf(kTargets);
    const auto& tiers = scenario_.traces().tiers();
    if (!tiers.empty() && draw.Chance(60)) {
      const std::string tier = "tier:" + tiers[static_cast<int>(draw(static_cast<std::uint64_t>(tiers.size())))].name();
      fault.add_targets(draw.Chance(80) ? tier + "/any" : tier);
    } else if (!fault.when().empty() && draw.Chance(60)) {
      fault.add_targets("trigger");
    } else if (draw.Chance(usage.at_leader)) {
      fault.add_targets("leader");
    } else if (draw.Chance(50)) {
      fault.add_targets(target);
    }
  }

  // Returns whether the fault is limited to one type of message.
  bool DrawMessage(Stream& draw, Fault& fault) const {
    if (conditions_.names.messages.empty() || !draw.Chance(50)) return false;
    SetFaultParameter(sim::kMessageParameter.name, draw.OneOf(conditions_.names.messages), fault);
    return true;
  }

  // The other faults then meet a cluster that has no node to spare.
  void DrawStandingFault() {
    Stream draw = Of("standing fault");
    const std::string_view kind = draw.Chance(50) ? "crash" : "partition";
    if (!Allows(kind)) return;
    Fault& fault = Add(kind);
    fault.set_at(core::FormatDuration(conditions_.storm / (Holds(SwarmFeature::kCalmStart) ? 2 : 8)));
    fault.set_lasts(core::FormatDuration(conditions_.storm / 2));
    fault.add_targets("any");
    if (kind == "partition") SetFaultParameter("shape", "spur", fault);
  }

  // The window ends early enough for the last late packet to arrive in the storm.
  Fault& AddToAllLinks(std::string_view kind, Duration late) {
    Fault& fault = Add(kind);
    fault.set_at("0s");
    fault.set_lasts(core::FormatDuration(conditions_.storm - late));
    fault.add_targets("all");
    return fault;
  }

  void DrawLateCopies() {
    if (!Allows("packet_duplication") || scenario_.cluster().network().fifo()) return;  // they would block the link
    const Duration late = std::min(Of("late copies").Length(timeout_, 16 * timeout_), conditions_.storm / 2);
    Fault& fault = AddToAllLinks("packet_duplication", late);
    SetFaultParameter("chance", "60%", fault);
    SetFaultParameter("after", RangeText({}, late), fault);
  }

  // A rare message, such as a vote or a snapshot, is seldom among random copies. Here each one returns many timeouts
  // late.
  void DrawCopiesOfOneType() {
    Stream draw = Of("copies of one type");
    if (!draw.Chance(8) || conditions_.names.messages.empty() || !Allows("packet_duplication")) return;
    if (scenario_.cluster().network().fifo()) return;  // a late copy would block the link
    const Duration late = draw.Length(conditions_.storm / 10, conditions_.storm / 2);
    Fault& fault = AddToAllLinks("packet_duplication", late);
    SetFaultParameter(sim::kMessageParameter.name, draw.OneOf(conditions_.names.messages), fault);
    SetFaultParameter("chance", "100%", fault);
    SetFaultParameter("after", RangeText(late / 4, late), fault);
  }

  // For the whole storm, some packets are lost, or arrive or are repeated several timeouts late. If only one type of
  // message suffers, the protocol still makes progress, so the chance can be higher.
  void DrawRoughNetwork() {
    if (!Of("rough network").Chance(75)) return;
    constexpr std::array<std::array<std::string_view, 2>, 4> kKindsAndDelays{{{"packet_reordering", "by"},
                                                                              {"packet_reordering", "by"},
                                                                              {"packet_duplication", "after"},
                                                                              {"packet_loss", ""}}};
    int number = 0;
    for (const auto& [kind, delay] : kKindsAndDelays) {
      Stream draw = Of("rough network " + std::to_string(++number));
      if (!draw.Chance(50) || !Allows(kind)) continue;
      const Duration late = std::min(draw.Length(timeout_ / 2, 8 * timeout_), conditions_.storm / 2);
      Fault& fault = AddToAllLinks(kind, late);
      const std::uint64_t most = delay.empty() ? 30 : 60;
      const std::uint64_t percent =
          DrawMessage(draw, fault) ? draw.Magnitude(30, 100) : draw.Magnitude(most / 10, most);
      SetFaultParameter("chance", std::to_string(percent) + "%", fault);
      if (!delay.empty()) SetFaultParameter(delay, RangeText({}, late), fault);
      if (draw.Chance(70)) SetFaultParameter(sim::kLinksParameter.name, "peer", fault);
    }
  }

  // Some storms end with a power failure of all nodes. Each node must then recover its state from disk, which exposes
  // any earlier failure to persist promised data.
  void DrawBlackout() {
    Stream draw = Of("blackout");
    const Duration before = draw.Length(timeout_ / 30, timeout_);
    if (!draw.Chance(40) || !Allows("crash") || conditions_.storm <= before) return;
    Fault& fault = Add("crash");
    fault.set_at(core::FormatDuration(conditions_.storm - before));
    fault.set_lasts(RangeText(before / 10, before));
    fault.add_targets("all");
  }

  // An operator removes a member, wipes it and adds it again. Clients that change the membership would undo the steps.
  void DrawReplacement() {
    constexpr std::array kSteps{"remove_member", "wipe", "add_member"};
    Stream draw = Of("replacement");
    const bool clients_order = core::ParsePartsPerBillion(scenario_.workload().changes()).value_or(0) > 0;
    if (!conditions_.can_remove || clients_order || !draw.Chance(40)) return;
    if (!std::ranges::all_of(kSteps, [this](const char* kind) { return Allows(kind); })) return;
    const std::string member =
        "n" + std::to_string(draw(std::min(scenario_.cluster().nodes(), core::Membership::kChangeable)));
    Duration at = draw.Length(conditions_.storm / 10, conditions_.storm / 4);
    for (const std::string_view kind : kSteps) {
      const Duration lasts = draw.Length(conditions_.storm / (kind == "wipe" ? 100 : 8), conditions_.storm / 4);
      Fault& fault = Add(kind);
      fault.set_at(core::FormatDuration(at));
      fault.set_lasts(core::FormatDuration(lasts));
      fault.add_targets(member);
      at += lasts;
    }
  }

  // Where members do not vote, an operator only replaces lost disks, and the others then transfer their state. The disk
  // budget chooses the victims. In a further round, a node may lose its disk during that transfer.
  void DrawNewDisks() {
    Stream draw = Of("new disks");
    if (!conditions_.members_rejoin || !draw.Chance(15) || !Allows("wipe") || !Allows("add_member")) return;
    // A failure detector has no quorum and no callers' data, so the default budget would protect every disk.
    const bool only_detects = std::ranges::count(conditions_.names.facts, "MemberDeclaredDead") > 0 &&
                              !scenario_.has_traces() && scenario_.cluster().disk().budget().empty();
    if (only_detects) scenario_.mutable_cluster()->mutable_disk()->set_budget("unrestricted");
    const Duration storm = conditions_.storm;
    Duration at = draw.Length(storm / 4, storm / 2);
    if (Holds(SwarmFeature::kCalmStart)) at = storm / 2;
    for (std::uint64_t rounds = 1 + draw(3); rounds > 0; --rounds) {
      for (const std::string_view kind : {"wipe", "add_member"}) {
        const Duration lasts = draw.Length(storm / 200, storm / 12);
        Fault& fault = Add(kind);
        fault.set_at(core::FormatDuration(at));
        fault.set_lasts(core::FormatDuration(lasts));
        fault.add_targets(only_detects && kind == "wipe" ? "any" : "all");
        at += lasts;
      }
    }
  }

  [[nodiscard]] std::string RangeOf(const sim::FaultKind& kind, const FaultParameter& parameter) const {
    if (conditions_.spare_drift && !parameter.steady.empty()) return SteadyRangeOf(parameter);
    if (parameter.form != Form::kDuration || kind.name.starts_with("clock_")) return std::string(parameter.swarm);
    // A delay or a restart may outlast its window. It must leave most of the settle time to the protocol.
    const core::Between declared = core::ParseBetween(parameter.swarm).value();
    if (declared.max <= 2 * timeout_) return std::string(parameter.swarm);
    return RangeText(std::clamp(declared.min, timeout_ / 10, timeout_), 2 * timeout_);
  }

  // If a guarantee assumes bounded drift, keeps the clock faults within that bound. Two kinds of faults change a
  // clock's rate and can affect the same node, so each gets half of the allowance.
  [[nodiscard]] std::string SteadyRangeOf(const FaultParameter& parameter) const {
    if (parameter.steady != sim::kMostDrift) return std::string(parameter.steady);
    constexpr std::uint32_t kPerMillion = 1000;
    constexpr std::uint32_t kKinds = 2;
    const std::uint32_t left = std::min(conditions_.spare_drift.value_or(0), 1'000'000U) * kPerMillion;
    const std::size_t dots = parameter.swarm.find("..");
    const std::uint32_t high = std::clamp(left / kKinds, 1U, Parts(parameter.swarm.substr(dots + 2)));
    const std::uint32_t low = std::min(high, Parts(parameter.swarm.substr(0, dots)));
    return core::FormatPartsPerBillion(low) + ".." + core::FormatPartsPerBillion(high);
  }

  core::Chooser& chooser_;
  const StormConditions& conditions_;
  const Duration timeout_;
  Scenario& scenario_;
};

}  // namespace

void DrawFaults(core::Chooser& chooser, const StormConditions& conditions, Scenario& scenario) {
  Storm(chooser, conditions, scenario).Draw();
}

// Some rules of liveness judge no node while one of its points is on, so most runs have none.
void DrawFaultPoints(core::Chooser& chooser, const StormConditions& conditions, Scenario& scenario) {
  const std::vector<std::string>& points = conditions.names.fault_points;
  Stream draw(chooser, "fault points");
  const Duration warm_up = core::ParseDuration(scenario.run().warm_up()).value_or(Duration{});
  if (points.empty() || !AllowsFault(scenario, sim::kFaultPointKind) || warm_up >= conditions.storm || !draw.Chance(25))
    return;
  const std::string& first = points[draw(points.size())];
  for (const std::string& point : points) {
    Stream part(chooser, "fault point " + point);
    if (!part.Chance(30) && point != first) continue;
    Fault& fault = *scenario.add_faults();
    fault.set_kind(std::string(sim::kFaultPointKind));
    fault.set_at(core::FormatDuration(warm_up));
    fault.set_lasts(core::FormatDuration(conditions.storm - warm_up));
    fault.add_targets(part.Chance(70) ? "all" : "any");
    SetFaultParameter(sim::kFaultPointName, point, fault);
    SetFaultParameter("chance", part.OneOf(std::array{"2%", "10%", "25%", "25%", "60%"}), fault);
  }
}

void DrawFaultsOutsideCluster(core::Chooser& chooser, const StormConditions& conditions, Scenario& scenario) {
  const auto& tiers = scenario.traces().tiers();
  const bool limits_skew = !scenario.expect().max_clock_skew().empty() ||
                           std::ranges::any_of(tiers, &faultline::scenarios::Tier::has_assemble);
  Storm(chooser, conditions, scenario).DrawOutsideCluster(!limits_skew, scenario.expect().max_dropped().empty());
}

}  // namespace scenarios
