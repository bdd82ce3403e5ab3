// Fault: a kind of failure that affects some victims during a window of time.
//
// Each kind is one file in sim/faults/kinds/ that defines a FaultKind named like the file; the build collects them. A
// kind changes the physics when its window begins and undoes the change when the window ends. Its effects on packets,
// syncs and processes are counted under its name, and a kind without effects is reported. A kind that acts during its
// window schedules ticks.
//
// Each parameter declares its form, its limits and the range that a swarm draws from, so a kind needs no validation
// code. Parameters are parsed when a window begins, and the kind accesses them by position.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "protocols/core/order.h"
#include "protocols/core/params.h"
#include "protocols/core/pool.h"
#include "sim/model/physics.h"
#include "sim/plan.h"

namespace sim {

struct FaultParameter {
  enum class Form : std::uint8_t {
    kDuration,  // "5ms" or "1ms..10ms"
    kShare,     // "5%" or "0%..5%"
    kCount,     // "3" or "2..10"
    kFlag,      // "true" or "false"
    kWord,      // one of `limits`
    kPlace,     // a target, such as "n0" or "leader": the other end of a link; "all": any endpoint
    kSetting,   // "election_timeout=1s..2s": a parameter of the protocol
    kMessage,   // "Vote": one of the protocol's types of messages; "all": any packet
    kText,      // a name or a pattern that the programs of the scenario give a meaning
  };
  std::string_view name;
  Form form;
  std::string_view fallback;
  std::string_view help;
  std::string_view limits = "";  // kWord: the words, "both|in|out"; else the widest range, "0%..10%"; empty: none
  // The values that a swarm draws from, within the limits: some of the words, or a range for a log-uniform draw. Empty:
  // the fallback.
  std::string_view swarm = "";
  // Set if the parameter affects monotonic clocks. It restricts a swarm's draws when the protocol's guarantees rely on
  // those clocks. For a word it lists the permitted words; for a share, kMostDrift means at most the drift that the
  // protocol tolerates.
  std::string_view steady = "";
};
inline constexpr std::string_view kMostDrift = "most drift";

// A parsed parameter. A word is stored as its index among the words, a flag as 0 or 1.
struct ParameterValue {
  std::int64_t min = 0;
  std::int64_t max = 0;
};

// The fate of a packet that was sent to a node before it went down and is still in flight when it restarts.
enum class Mail : std::uint8_t { kDeliver, kDrop };
inline constexpr FaultParameter kMailParameter{
    "mail",
    FaultParameter::Form::kWord,
    "deliver",
    "packets still in flight to the node when it restarts: deliver them to the new incarnation, or drop them",
    "deliver|drop",
    "deliver|drop"};

// The state of a fault window: its victims, and the changes to undo at its end.
struct ActiveFault {
  std::uint32_t kind = 0;   // index in FaultKinds()
  std::uint32_t place = 0;  // index in Plan::faults, unless the plan has fixed windows
  FaultWindow window;
  core::List<ParameterValue> values;  // in the order of the kind's parameters
  core::List<std::uint64_t> undo;     // private state of the kind
  core::TrueTime next_tick{};         // zero: no tick is scheduled
  std::uint32_t ticks = 0;
  core::List<std::uint64_t> tally;  // by FaultKind::reasons
  core::List<core::NodeId> others;  // the nodes that the kind's kPlace parameter names
  core::List<core::NodeId> before;  // earlier victims, if it follows the leader; see FaultWindow::targets
  std::uint32_t slot = 0;           // index in Engine::windows()
  bool moves = false;               // it is about to move to a new leader
  bool over = false;                // it ends now, before the end of its window
  bool begun = false;
  bool awaited = false;                    // its trigger has not occurred, so its time is unknown
  std::optional<std::uint32_t> trigger{};  // the node at which the trigger occurred
  std::optional<std::uint32_t> message{};  // the type that the kind's kMessage parameter names
  core::Duration wanted{};                 // the drawn length, before the storm's end or a quiet period cut it
  bool has_victims = false;                // a chain has chosen them, instead of the fault's targets

  bool HasCome(core::TrueTime now) const { return !awaited && core::TrueTime{window.begin} <= now; }
};

// The context that a kind receives at both ends of a window and at its ticks.
class FaultScope {
 public:
  enum class Act : std::uint8_t { kVictims, kBegin, kEnd, kSchedule, kTick, kQuiet, kOthers };
  FaultScope(Physics& physics, ActiveFault& active, Act act, core::Chooser& chooser)
      : physics(physics), active(active), act_(act), chooser_(chooser) {}

  Physics& physics;
  ActiveFault& active;

  const core::List<core::NodeId>& victims() const { return active.window.nodes; }
  bool IsVictim(std::uint32_t node) const;

  // The parameter at this position. For a range, each call draws a new value.
  core::Between Between(std::size_t parameter) const;
  core::Duration Duration(std::size_t parameter);
  Ratio Share(std::size_t parameter);
  std::uint64_t Count(std::size_t parameter);
  bool Flag(std::size_t parameter) const { return active.values[parameter].min != 0; }
  std::size_t Word(std::size_t parameter) const { return static_cast<std::size_t>(active.values[parameter].min); }

  [[nodiscard]] std::string_view Text(std::size_t parameter) const;

  // Uniform in [0, bound).
  std::uint64_t Draw(std::uint64_t bound);
  core::Duration DrawFrom(const core::Between& between);

  // Stores or reads the kind's state for its i-th victim. The size of `Notes` must be a multiple of 64 bits.
  template <class Notes>
  void Note(std::size_t victim, const Notes& notes);
  template <class Notes>
  Notes Noted(std::size_t victim) const;

  // Counts actual effects, not attempts.
  void Effect(std::uint64_t count = 1) { physics.effects[active.kind] += count; }
  // Counts an effect under this index of the kind's reasons.
  void EffectOf(std::size_t reason) {
    Effect();
    ++active.tally[reason];
  }

  // For kinds that take victims down: whether this node must stay up to keep a quorum. If so, it is counted as spared.
  bool Spares(std::uint32_t node);
  // Crashes the node until the kind's `end`, and notes it in `undo`. False: the node is spared.
  bool Crash(std::uint32_t node, Keeps keeps);
  void Restart(std::uint32_t node, Mail mail);
  // Restarts all nodes in `undo`.
  void RestartAll(Mail mail);

  // Calls the kind's `tick` after `delay`, unless the window has ended by then.
  void TickAfter(core::Duration delay) { active.next_tick = physics.now + std::max(delay, core::Duration{1}); }
  // Ends the window early; for the kind's `tick`.
  void Finish() { active.over = true; }

  // From now to the end of the window, `edit` is called for every packet on these links.
  void Interfere(EditPacket edit, Links links, std::array<std::int64_t, 4> numbers = {});
  // Give `edit` a number for each link (initially 0), or the packet sizes. Call after Interfere.
  void Remember() { physics.network.Remember(static_cast<std::uint32_t>(active.undo.back())); }
  void WantSizes() { physics.network.WantSizes(static_cast<std::uint32_t>(active.undo.back())); }
  // Undoes Interfere; for the kind's `end`.
  void StopInterfering();

 private:
  Act act_;
  core::Chooser& chooser_;
  std::uint64_t draws_ = 0;
};

template <class Notes>
void FaultScope::Note(std::size_t victim, const Notes& notes) {
  constexpr std::size_t kWords = sizeof(Notes) / sizeof(std::uint64_t);
  const auto words = std::bit_cast<std::array<std::uint64_t, kWords>>(notes);
  if (active.undo.size() < (victim + 1) * kWords) active.undo.resize((victim + 1) * kWords);
  std::copy(words.begin(), words.end(), active.undo.begin() + static_cast<std::ptrdiff_t>(victim * kWords));
}

template <class Notes>
Notes FaultScope::Noted(std::size_t victim) const {
  constexpr std::size_t kWords = sizeof(Notes) / sizeof(std::uint64_t);
  std::array<std::uint64_t, kWords> words;
  std::copy_n(active.undo.begin() + static_cast<std::ptrdiff_t>(victim * kWords), kWords, words.begin());
  return std::bit_cast<Notes>(words);
}

// The properties of a kind that the engine and the tools must know, besides its physics.
struct FaultTraits {
  enum class Stop : std::uint8_t { kNone, kShutdown, kKill, kPowerFailure };
  enum class Disk : std::uint8_t { kIntact, kFails, kLies, kDamaged };

  Stop stop = Stop::kNone;       // how the victims' processes end; see StopOf
  bool stops_in_window = false;  // at moments of its own, and not for the whole window
  bool pauses = false;           // the victims' processes stand still
  Disk disk = Disk::kIntact;     // kLies and kDamaged lose synced data, so the disk budget applies
  bool moves_clocks = false;     // and does nothing else
  bool holds_packets = false;    // they pile up while it lasts; it counts each as an effect
  bool leaves_queues = false;    // whose length depends on the load
  // The parameter that says how long a packet, a sync, a restart or an exporter may be held up after the window. A
  // count multiplies a packet's delay if the kind holds packets, and otherwise a sync's.
  std::string_view outlasts_by = "";
  bool needs_traces = false;
  std::string_view not_for_programs = "";  // why whole programs refuse it

  bool needs_programs = false;
  bool is_chain = false;            // it opens windows of other kinds, which replace its own (handovers.h)
  bool delays_only_copies = false;  // which hold up other packets only on a FIFO link
  bool needs_whole_window = false;  // a shorter one would be another fault, so a window that does not fit is left out

  [[nodiscard]] bool loses_synced_data() const { return disk == Disk::kLies || disk == Disk::kDamaged; }
};

inline constexpr std::string_view kNoDamageToFiles = "they have files instead of records; use file_damage";
inline constexpr std::string_view kNoOrdersToPrograms = "give them `operations`, and use the fault operation";

// The kind that turns on a fault point, and its parameter that names the point.
inline constexpr std::string_view kFaultPointKind = "fault_point", kFaultPointName = "name";

struct FaultKind {
  std::string_view name;
  std::string_view summary;
  std::string_view targets;  // the default of FaultPlan::targets
  std::vector<FaultParameter> parameters;
  void (*begin)(FaultScope&);
  void (*end)(FaultScope&);
  void (*tick)(FaultScope&) = nullptr;
  // If not empty, the reason why no swarm draws this kind. Typically it breaks an assumption of every protocol here, or
  // has no effect on most of them.
  std::string_view beyond = "";
  std::vector<std::string_view> reasons = {};  // categories in which its effects are also counted; see EffectOf
  bool cuts_links = false;                     // it only cuts links, and its victims are only one side of them
  std::optional<core::Order::Kind> order{};    // the operator's order about the victims; see operator.h
  FaultTraits traits{};
};

// Sorted by name. The table is generated from the files of sim/faults/kinds/.
const std::vector<const FaultKind*>& FaultKinds();
// The kind's index in FaultKinds(), or -1.
int FindFaultKind(std::string_view name);
// An unknown kind has the defaults.
const FaultTraits& TraitsOf(std::string_view kind);
// How a window of this kind ends its victims' processes. A power failure with `keeps` `all` is a kill.
FaultTraits::Stop StopOf(std::string_view kind, const std::vector<core::Parameter>& params);

// Validates the kind, its parameters and its targets. `members`: the number of nodes in the cluster.
absl::Status CheckFault(const FaultPlan& plan, std::uint32_t members, const std::vector<RegionPlan>& regions = {},
                        const std::vector<TierPlan>& tiers = {});
// Validates only the parameters.
absl::Status CheckParameters(const FaultKind& kind, const std::vector<core::Parameter>& params);
// Checks that parameters which name nodes or regions refer to this cluster.
absl::Status CheckPlaces(const FaultKind& kind, const std::vector<core::Parameter>& params, std::uint32_t members,
                         const std::vector<RegionPlan>& regions, const std::vector<TierPlan>& tiers = {});

// The target that the kind's kPlace parameter names; none: it has no such parameter, or any endpoint will do.
std::optional<std::string_view> PlaceOf(const FaultKind& kind, const std::vector<core::Parameter>& params);

// The key and value of the kSetting parameter, such as "election_timeout=1s..2s"; nullopt: the kind has none.
std::optional<core::Parameter> SettingOf(const FaultKind& kind, const std::vector<core::Parameter>& params);

// The windows of a storm, sorted by their beginning. A quiet period ends the open windows and removes those that would
// begin in it; the others are unchanged. Victims are chosen only when a window begins, since some are chosen by role.
// If the plan has fixed windows, those are replayed.
std::vector<ActiveFault> DrawWindows(const Plan& plan, core::Chooser& chooser);

// Reads the parameters and chooses the victims. BeginFault does that too.
void AimFault(const Plan& plan, ActiveFault& active, Physics& physics, core::Chooser& chooser);
void BeginFault(const Plan& plan, ActiveFault& active, Physics& physics, core::Chooser& chooser);
void TickFault(ActiveFault& active, Physics& physics, core::Chooser& chooser);
// After a change of leader: ends a fault that follows the leader, and begins it again at the new leader.
void MoveFault(const Plan& plan, ActiveFault& active, Physics& physics, core::Chooser& chooser);
void EndFault(ActiveFault& active, Physics& physics, core::Chooser& chooser);

// The `end` function of kinds that only interfere with packets.
void StopInterfering(FaultScope& scope);

// The links of a window's victims: those on which they send, receive, or both.
enum class Side : std::uint8_t { kBoth, kIn, kOut };
inline constexpr FaultParameter kDirectionParameter{
    "direction",   FaultParameter::Form::kWord,
    "both",        "packets from and to the victims (both), or only those they receive (in) or send (out)",
    "both|in|out", "both|in|out"};
Links LinksOfVictims(const FaultScope& scope, Side side);

// Restricts those links to one class.
inline constexpr FaultParameter kLinksParameter{
    "links",
    FaultParameter::Form::kWord,
    "all",
    "all links, or only those between members (peer), with clients (client) or with applications (export)",
    "all|peer|client|export",
    "all|peer|client|export"};
void RequireClass(std::size_t word, Links& links);
// Applies the parameters at these positions. Keeps only links whose other end is named by the kind's kPlace parameter.
Links LinksOfVictims(const FaultScope& scope, std::size_t direction, std::size_t links);
inline constexpr std::string_view kAnyPlace = "all";
inline constexpr FaultParameter kWithParameter{
    "with", FaultParameter::Form::kPlace, kAnyPlace,
    "only links between the victims and this target, such as n0, leader or zone:eu"};
// Restricts FaultScope::Interfere to one type of message.
inline constexpr std::string_view kAnyMessage = "all";
inline constexpr FaultParameter kMessageParameter{"message", FaultParameter::Form::kMessage, kAnyMessage,
                                                  "only messages of this type, such as Vote"};

}  // namespace sim
