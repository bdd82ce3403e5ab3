#include "sim/faults/fault_notes.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "protocols/core/params.h"
#include "sim/faults/region_notes.h"

namespace sim {
namespace {

// The windows of one fault.
struct WindowCounts {
  std::size_t begun = 0;
  std::size_t cut = 0;
  std::size_t cut_by_storm = 0;
  std::size_t without_victims = 0;
  std::size_t protected_disks = 0;  // windows with a victim whose disk may not lose records
  std::size_t protected_tiers = 0;  // the same, outside the cluster
};

void CountWindow(const ActiveFault& active, const Plan& plan, const Physics& physics, WindowCounts& counts) {
  const FaultWindow& window = active.window;
  const bool is_cut = window.end - window.begin < active.wanted;
  ++counts.begun;
  counts.cut += is_cut;
  counts.cut_by_storm += is_cut && window.end == plan.storm;
  counts.without_victims += window.nodes.empty() && active.before.empty();
  // A kind that takes its victim down may damage a removed member's disk, so only its own count shows a refusal.
  const FaultTraits& traits = FaultKinds()[active.kind]->traits;
  if (!traits.loses_synced_data() || (traits.stop != FaultTraits::Stop::kNone && physics.spared[active.kind] == 0))
    return;
  for (const core::NodeId victim : window.nodes) {
    const std::uint32_t node = core::Number(victim);
    if (!physics.MayDamage(node)) ++(node < physics.members ? counts.protected_disks : counts.protected_tiers);
  }
}

// The last window of a recurring fault may reach the end of the storm. That is noted only if no window was whole.
void NoteFault(const Plan& plan, std::size_t place, const WindowCounts& counts, const Engine& engine,
               std::vector<Note>& notes) {
  const FaultPlan& fault = plan.faults[place];
  const auto note = [&](const char* field, const std::string& text) {
    notes.push_back({absl::StrCat("faults[", place, "].", field), fault.kind + " " + text, true});
  };
  const auto storm_end = [&] {
    return "the fault phase ended at " + core::FormatDuration(plan.storm) + " (run.duration)";
  };
  if (counts.begun == 0) {
    if (engine.settling() && FaultKinds()[FindFaultKind(fault.kind)]->traits.needs_whole_window)
      return note("lasts", "was left out, since it could not end before " + storm_end());
    if (engine.settling()) note(fault.when ? "when" : fault.at ? "at" : "every", "never began before " + storm_end());
    return;
  }
  if (counts.cut == counts.begun)
    note("lasts", "was cut short " + (counts.cut_by_storm == counts.cut ? "when " + storm_end() : "by run.quiet"));
  if (counts.without_victims == counts.begun) note("targets", "found no such victim when it began");
  if (counts.protected_tiers > 0) note("targets", "spared a disk outside the cluster; a tier needs disk_faults=true");
}

// A setting that keeps a fault from every member, because the protocol can spare none.
enum class Withheld : std::uint8_t { kNo, kByBudget, kByQuorum };

// Without a window, nothing shows whom the fault would have hit.
bool HitsOnlyMembers(std::size_t place, const Engine& engine) {
  const Physics& physics = engine.physics();
  bool has_victims = false;
  for (const ActiveFault& active : engine.windows()) {
    if (active.place != place || !active.HasCome(physics.now)) continue;
    for (const core::NodeId victim : active.window.nodes) {
      if (core::Number(victim) >= physics.members || physics.IsRetired(core::Number(victim))) return false;
      has_victims = true;
    }
  }
  return has_victims;
}

Withheld WhyWithheld(const Plan& plan, std::size_t place, const Engine& engine) {
  const Physics& physics = engine.physics();
  const auto kind = static_cast<std::size_t>(FindFaultKind(plan.faults[place].kind));
  const FaultTraits& traits = FaultKinds()[kind]->traits;
  bool may_damage = false, may_fall = false;
  for (std::uint32_t member = 0; member < physics.members && !(may_damage && may_fall); ++member) {
    may_damage = may_damage || physics.MayDamage(member);
    may_fall = may_fall || physics.MayFall(member);
  }
  if (!may_damage && traits.loses_synced_data() &&
      (std::ranges::count(physics.may_damage, 1) == 0 || HitsOnlyMembers(place, engine)))
    return Withheld::kByBudget;
  const bool takes_down = traits.stop != FaultTraits::Stop::kNone || physics.spared[kind] > 0;
  return !may_fall && takes_down && HitsOnlyMembers(place, engine) ? Withheld::kByQuorum : Withheld::kNo;
}

void NoteWithheld(const Plan& plan, const std::vector<Withheld>& withheld, std::vector<Note>& notes) {
  const auto note = [&](Withheld why, const char* field, const char* reason) {
    std::vector<std::string> faults;
    for (std::size_t place = 0; place < withheld.size(); ++place) {
      if (withheld[place] == why) faults.push_back(absl::StrCat("faults[", place, "] (", plan.faults[place].kind, ")"));
    }
    if (!faults.empty())
      notes.push_back(
          {field, absl::StrCat("withheld ", absl::StrJoin(faults, ", "), ", since ", plan.protocol, reason), true});
  };
  note(Withheld::kByBudget, "cluster.disk.budget", " needs every disk here; \"unrestricted\" lets them hit");
  note(Withheld::kByQuorum, "run.keep_quorum", " needs every node here");
}

// One note for each setting that protects victims, however many faults it affects.
void NoteSpared(const Plan& plan, const std::vector<WindowCounts>& counts, const Engine& engine,
                std::vector<Note>& notes) {
  const Physics& physics = engine.physics();
  std::vector<std::size_t> by_budget, by_quorum;
  std::vector<Withheld> withheld;
  for (std::size_t place = 0; place < counts.size(); ++place) {
    if (withheld.emplace_back(WhyWithheld(plan, place, engine)) != Withheld::kNo) continue;
    const bool spared = physics.spared[static_cast<std::size_t>(FindFaultKind(plan.faults[place].kind))] > 0;
    if (counts[place].protected_disks > 0) {
      by_budget.push_back(place);
    } else if (plan.keep_quorum && spared && counts[place].begun > 0) {
      by_quorum.push_back(place);
    }
  }
  const auto note = [&](const char* field, const std::vector<std::size_t>& places, const char* reason) {
    if (places.empty()) return;
    const std::string faults =
        places.size() == 1 ? absl::StrCat("faults[", places.front(), "] (", plan.faults[places.front()].kind, ")")
                           : absl::StrCat(places.size(), " faults");
    notes.push_back({field, absl::StrCat(faults, " spared some nodes, ", reason), true});
  };
  NoteWithheld(plan, withheld, notes);
  note("cluster.disk.budget", by_budget, "so that enough disks stay intact; \"unrestricted\" spares none");
  note("run.keep_quorum", by_quorum, "so that a quorum stays up");
}

void NoteHalted(const Plan& plan, std::size_t typed, const Physics& physics, std::vector<Note>& notes) {
  if (!physics.members_rejoin || physics.roles.holdings.tracks()) return;
  if (std::ranges::none_of(physics.processes, &Process::halted)) return;
  for (std::size_t place = 0; place < typed; ++place) {
    if (plan.faults[place].kind != "wipe") continue;
    notes.push_back({absl::StrCat("faults[", place, "].kind"),
                     "a wiped member stays down until a fault add_member gives it a new disk", true});
    return;
  }
}

}  // namespace

void MarkWithheld(const Plan& plan, const Engine& engine, std::vector<TypedFaultReport>& typed) {
  for (std::size_t place = 0; place < typed.size(); ++place)
    typed[place].is_withheld = typed[place].effects == 0 && WhyWithheld(plan, place, engine) != Withheld::kNo;
}

std::vector<Note> NotesOnFaults(const Plan& plan, const Engine& engine) {
  std::vector<Note> notes;
  if (plan.windows) return notes;  // a seed file has the faults as they happened
  std::vector<WindowCounts> counts(std::min<std::size_t>(plan.faults.size(), plan.typed_faults));
  for (const ActiveFault& active : engine.windows()) {
    if (active.place >= counts.size() || !active.HasCome(engine.physics().now)) continue;
    CountWindow(active, plan, engine.physics(), counts[active.place]);
    NoteCutRegion(plan, active, engine.physics(), notes);
  }
  for (std::size_t place = 0; place < counts.size(); ++place) NoteFault(plan, place, counts[place], engine, notes);
  NoteSpared(plan, counts, engine, notes);
  NoteHalted(plan, counts.size(), engine.physics(), notes);
  return notes;
}

}  // namespace sim
