#include "sim/faults/fault.h"

#include <algorithm>
#include <limits>
#include <set>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "protocols/core/check.h"
#include "protocols/core/fingerprint.h"
#include "sim/faults/targets.h"

namespace sim {
namespace {

using Form = FaultParameter::Form;

// Draws are named by fault, act, window and number within the window; see FaultWindow::fault.
constexpr int kWindowBits = 32;
constexpr int kTickBits = 12;  // draws of one tick

absl::Status Invalid(std::string text) { return absl::InvalidArgumentError(text); }

// The index of a word in "both|in|out", or -1.
int WordPlace(std::string_view word, std::string_view words) {
  for (int place = 0; !words.empty(); ++place) {
    const std::size_t bar = words.find('|');
    if (words.substr(0, bar) == word) return place;
    words.remove_prefix(bar == std::string_view::npos ? words.size() : bar + 1);
  }
  return -1;
}

absl::StatusOr<ParameterValue> ParseCounts(std::string_view text) {
  constexpr std::uint64_t kMost = std::numeric_limits<std::int64_t>::max();
  const std::size_t dots = text.find("..");
  const auto min = core::ParseCount(text.substr(0, dots));
  const auto max = dots == std::string_view::npos ? min : core::ParseCount(text.substr(dots + 2));
  if (!min.ok() || !max.ok() || *max > kMost || *min > *max) {
    return Invalid(absl::StrCat("want \"3\" or \"2..10\", got \"", std::string(text), "\""));
  }
  return ParameterValue{static_cast<std::int64_t>(*min), static_cast<std::int64_t>(*max)};
}

absl::StatusOr<ParameterValue> Parse(Form form, std::string_view limits, std::string_view text) {
  switch (form) {
    case Form::kDuration: {
      const auto value = core::ParseBetween(text);
      if (!value.ok()) return value.status();
      return ParameterValue{value->min.count(), value->max.count()};
    }
    case Form::kShare: {
      const auto value = core::ParseShareBetween(text);
      if (!value.ok()) return value.status();
      return ParameterValue{value->min, value->max};
    }
    case Form::kCount:
      return ParseCounts(text);
    case Form::kFlag: {
      const auto value = core::ParseFlag(text);
      if (!value.ok()) return value.status();
      return ParameterValue{*value, *value};
    }
    case Form::kPlace:    // its validity depends on the cluster; see CheckPlaces
    case Form::kMessage:  // its validity depends on the protocol
    case Form::kText:
      return ParameterValue{};
    case Form::kSetting: {
      const std::size_t equals = text.find('=');
      if (text.empty() || (equals > 0 && equals < text.size() - 1)) return ParameterValue{};
      return Invalid(
          absl::StrCat("want a parameter of the protocol and its new value, as in "
                       "\"election_timeout=1s..2s\", got \"",
                       std::string(text), "\""));
    }
    case Form::kWord: {
      const int place = WordPlace(text, limits);
      if (place < 0)
        return Invalid(absl::StrCat("want one of ", std::string(limits), ", got \"", std::string(text), "\""));
      return ParameterValue{place, place};
    }
  }
  return Invalid("no such form");
}

// A rate in bytes per second may also have a unit, as a link's bandwidth has.
absl::StatusOr<ParameterValue> ValueOf(const FaultParameter& parameter, std::string_view text) {
  absl::StatusOr<ParameterValue> value = Parse(parameter.form, parameter.limits, text);
  if (value.ok() || parameter.name != "rate") return value;
  const absl::StatusOr<std::uint64_t> rate = core::ParseByteRate(text);
  return rate.ok() ? ParseCounts(std::to_string(*rate)) : value;
}

// Whether a value is within its parameter's limits.
absl::Status CheckParameter(const FaultParameter& parameter, std::string_view text) {
  const auto value = ValueOf(parameter, text);
  if (!value.ok()) return value.status();
  const bool limited = !parameter.limits.empty() && parameter.form != Form::kWord && parameter.form != Form::kFlag;
  if (!limited) return absl::OkStatus();
  const ParameterValue limits = Parse(parameter.form, "", parameter.limits).value();
  if (limits.min <= value->min && value->max <= limits.max) return absl::OkStatus();
  return Invalid(
      absl::StrCat("want a value within ", std::string(parameter.limits), ", got \"", std::string(text), "\""));
}

std::string_view TextOf(const FaultParameter& parameter, const std::vector<core::Parameter>& given) {
  for (const core::Parameter& one : given) {
    if (one.key == parameter.name && !one.value.empty()) return one.value;
  }
  return parameter.fallback;
}

// Plans are checked when they are read, so the texts parse.
void ReadParameters(ActiveFault& active, const Physics& physics) {
  active.values.clear();
  for (const FaultParameter& parameter : FaultKinds()[active.kind]->parameters) {
    const std::string_view text = TextOf(parameter, active.window.params);
    if (parameter.form == Form::kMessage && text != kAnyMessage) active.message = physics.network.FindMessage(text);
    active.values.push_back(ValueOf(parameter, text).value());
  }
}

// Sorts by beginning. The windows of recurring triggers come last: the digest includes a window's position, and a seed
// file omits those that never began. A window is large, so it is moved only once.
std::vector<ActiveFault> InOrder(std::vector<ActiveFault> windows) {
  std::vector<std::tuple<bool, core::Duration, std::size_t>> keys;
  keys.reserve(windows.size());
  for (const ActiveFault& active : windows) {
    const FaultWindow& window = active.window;
    keys.emplace_back(window.when && window.when->since != core::Duration{}, window.begin, keys.size());
  }
  std::sort(keys.begin(), keys.end());
  std::vector<ActiveFault> sorted;
  sorted.reserve(windows.size());
  for (const auto& key : keys) sorted.push_back(std::move(windows[std::get<2>(key)]));
  return sorted;
}

}  // namespace

core::Between FaultScope::Between(std::size_t parameter) const {
  const ParameterValue& value = active.values[parameter];
  return {core::Duration{value.min}, core::Duration{value.max}};
}
std::string_view FaultScope::Text(std::size_t parameter) const {
  return TextOf(FaultKinds()[active.kind]->parameters[parameter], active.window.params);
}

core::Duration FaultScope::Duration(std::size_t parameter) { return DrawFrom(Between(parameter)); }
std::uint64_t FaultScope::Count(std::size_t parameter) {
  const ParameterValue& value = active.values[parameter];
  const auto min = static_cast<std::uint64_t>(value.min);
  if (value.min == value.max) return min;
  return min + Draw(static_cast<std::uint64_t>(value.max - value.min) + 1);
}
Ratio FaultScope::Share(std::size_t parameter) { return Ratio{static_cast<std::uint32_t>(Count(parameter))}; }

std::uint64_t FaultScope::Draw(std::uint64_t bound) {
  std::uint64_t number = draws_++;
  if (act_ == Act::kTick) number += static_cast<std::uint64_t>(active.ticks) << kTickBits;
  const std::uint64_t occurrence = (std::uint64_t{active.window.ordinal} << kWindowBits) + number;
  return chooser_.Choose({core::Purpose::kFault, active.window.fault, static_cast<std::uint32_t>(act_), occurrence},
                         bound);
}

core::Duration FaultScope::DrawFrom(const core::Between& between) {
  if (between.min == between.max) return between.min;
  return between.min + core::Duration{Draw(static_cast<std::uint64_t>((between.max - between.min).count()) + 1)};
}

bool FaultScope::Spares(std::uint32_t node) { return physics.Spares(node, active.kind); }

bool FaultScope::Crash(std::uint32_t node, Keeps keeps) {
  if (Spares(node)) return false;
  active.undo.push_back(node);
  if (physics.Crash(node, keeps)) Effect();
  return true;
}

void FaultScope::Restart(std::uint32_t node, Mail mail) {
  if (!physics.Restart(node) || mail == Mail::kDeliver) return;
  const auto no_kind = static_cast<std::uint32_t>(FaultKinds().size());  // its effects are its crashes
  for (std::uint32_t from = 0; from < physics.network.endpoints(); ++from) {
    if (from != node) physics.network.KillInFlight(from, node, no_kind);
  }
}

void FaultScope::RestartAll(Mail mail) {
  for (const std::uint64_t node : active.undo) Restart(static_cast<std::uint32_t>(node), mail);
}

bool FaultScope::IsVictim(std::uint32_t node) const {
  const auto& nodes = active.window.nodes;
  return std::find(nodes.begin(), nodes.end(), core::NodeId{node}) != nodes.end();
}

void FaultScope::Interfere(EditPacket edit, Links links, std::array<std::int64_t, 4> numbers) {
  Interference interference{edit, active.kind, active.window.fault, std::move(links), numbers,
                            {},   false,       active.message};
  active.undo.push_back(physics.network.Add(std::move(interference)));
}

void FaultScope::StopInterfering() {
  for (const std::uint64_t number : active.undo) physics.network.Remove(static_cast<std::uint32_t>(number));
  active.undo.clear();
}

void StopInterfering(FaultScope& scope) { scope.StopInterfering(); }

Links LinksOfVictims(const FaultScope& scope, Side side) {
  Links links(scope.physics.network.endpoints());
  for (const core::NodeId victim : scope.victims()) {
    if (side != Side::kIn) links.AddSender(core::Number(victim));
    if (side != Side::kOut) links.AddReceiver(core::Number(victim));
  }
  if (!scope.active.others.empty()) links.RequireOther(scope.active.others);
  return links;
}

void RequireClass(std::size_t word, Links& links) {
  if (word > 0) links.RequireClass(static_cast<LinkClass>(word - 1));
}

Links LinksOfVictims(const FaultScope& scope, std::size_t direction, std::size_t links) {
  Links chosen = LinksOfVictims(scope, static_cast<Side>(scope.Word(direction)));
  RequireClass(scope.Word(links), chosen);
  return chosen;
}

const FaultTraits& TraitsOf(std::string_view kind) {
  static constexpr FaultTraits kOfUnknown;
  const int place = FindFaultKind(kind);
  return place < 0 ? kOfUnknown : FaultKinds()[static_cast<std::size_t>(place)]->traits;
}

FaultTraits::Stop StopOf(std::string_view kind, const std::vector<core::Parameter>& params) {
  const FaultTraits::Stop stop = TraitsOf(kind).stop;
  const bool keeps_all = std::ranges::count(params, core::Parameter{"keeps", "all"}) > 0;
  return stop == FaultTraits::Stop::kPowerFailure && keeps_all ? FaultTraits::Stop::kKill : stop;
}

int FindFaultKind(std::string_view name) {
  const auto& kinds = FaultKinds();
  for (std::size_t i = 0; i < kinds.size(); ++i) {
    if (kinds[i]->name == name) return static_cast<int>(i);
  }
  return -1;
}

absl::Status CheckParameters(const FaultKind& kind, const std::vector<core::Parameter>& params) {
  for (const core::Parameter& given : params) {
    const auto declared = std::find_if(kind.parameters.begin(), kind.parameters.end(),
                                       [&](const FaultParameter& p) { return p.name == given.key; });
    if (declared == kind.parameters.end()) {
      return Invalid(absl::StrCat("the fault \"", std::string(kind.name), "\" has no parameter \"", given.key, "\""));
    }
    if (given.value.empty()) continue;
    if (const absl::Status status = CheckParameter(*declared, given.value); !status.ok()) {
      return Invalid(absl::StrCat(given.key, ": ", std::string(status.message())));
    }
  }
  return absl::OkStatus();
}

absl::Status CheckPlaces(const FaultKind& kind, const std::vector<core::Parameter>& params, std::uint32_t members,
                         const std::vector<RegionPlan>& regions, const std::vector<TierPlan>& tiers) {
  for (const FaultParameter& parameter : kind.parameters) {
    const std::string_view text = TextOf(parameter, params);
    if (parameter.form != Form::kPlace || text == kAnyPlace) continue;
    if (const absl::Status status = CheckPlace(text, members, regions, tiers); !status.ok())
      return Invalid(absl::StrCat(std::string(parameter.name), ": ", std::string(status.message())));
  }
  return absl::OkStatus();
}

std::optional<std::string_view> PlaceOf(const FaultKind& kind, const std::vector<core::Parameter>& params) {
  const auto parameter = std::ranges::find(kind.parameters, Form::kPlace, &FaultParameter::form);
  if (parameter == kind.parameters.end() || TextOf(*parameter, params) == kAnyPlace) return std::nullopt;
  return TextOf(*parameter, params);
}

std::optional<core::Parameter> SettingOf(const FaultKind& kind, const std::vector<core::Parameter>& params) {
  for (const FaultParameter& parameter : kind.parameters) {
    if (parameter.form != Form::kSetting) continue;
    const std::string text(TextOf(parameter, params));
    const std::size_t equals = text.find('=');
    return equals == std::string::npos ? core::Parameter{}
                                       : core::Parameter{text.substr(0, equals), text.substr(equals + 1)};
  }
  return std::nullopt;
}

std::vector<core::Parameter> Revisions(const Plan& plan) {
  std::vector<core::Parameter> revisions;
  const auto add = [&revisions](const auto& faults) {
    for (const auto& fault : faults) {
      const int kind = FindFaultKind(fault.kind);
      auto changed = kind < 0 ? std::nullopt : SettingOf(*FaultKinds()[static_cast<std::size_t>(kind)], fault.params);
      if (changed) revisions.push_back(*std::move(changed));
    }
  };
  plan.windows ? add(*plan.windows) : add(plan.faults);
  return revisions;
}

absl::Status CheckFault(const FaultPlan& plan, std::uint32_t members, const std::vector<RegionPlan>& regions,
                        const std::vector<TierPlan>& tiers) {
  const int kind = FindFaultKind(plan.kind);
  if (kind < 0) return Invalid(absl::StrCat("there is no fault \"", plan.kind, "\""));
  if (plan.at.has_value() == (plan.every.has_value() || plan.when.has_value()))
    return Invalid("give one of `at`, `every` and `when`");
  if (plan.every && plan.every->min + plan.lasts.min < core::Duration{1'000'000}) {
    return Invalid("`every` and `lasts` together must be at least 1ms");
  }
  for (const std::string& target : plan.targets) {
    if (absl::Status status = CheckTarget(target, members, regions, tiers); !status.ok()) return status;
  }
  const FaultKind& known = *FaultKinds()[static_cast<std::size_t>(kind)];
  if (known.traits.is_chain && plan.when) return Invalid(plan.kind + " chooses its own moments; give `at` or `every`");
  if (absl::Status status = CheckParameters(known, plan.params); !status.ok()) return status;
  return CheckPlaces(known, plan.params, members, regions, tiers);
}

namespace {

ActiveFault& AddWaiting(FaultWindow window, int kind, std::vector<ActiveFault>& windows) {
  ActiveFault& active = windows.emplace_back();
  active.kind = static_cast<std::uint32_t>(kind);
  active.awaited = window.when.has_value();
  active.window = std::move(window);
  return active;
}

// The number depends only on kind, times and targets. With other parameters, a fault still hits the same nodes at the
// same times. Duplicates, and faults whose fingerprints collide, take the next free number.
std::uint32_t NumberOf(const FaultPlan& fault, std::set<std::uint32_t>& taken) {
  struct Strikes {
    std::string kind;
    std::optional<core::Duration> at;
    std::optional<Latency> every;
    Latency lasts{};
    std::vector<std::string> targets;
    std::vector<core::Parameter> none;
  };
  std::string kind = fault.kind;
  if (fault.when) kind += " when " + FormatTrigger(*fault.when);
  const Strikes strikes{std::move(kind), fault.at, fault.every, fault.lasts, fault.targets, {}};
  auto number = static_cast<std::uint32_t>(core::FingerprintOf(strikes).high);
  while (!taken.insert(number).second) ++number;
  return number;
}

// Draws durations from a separate random stream.
class LengthDraw {
 public:
  LengthDraw(std::uint32_t fault, FaultScope::Act act, core::Chooser& chooser)
      : chooser_(chooser), name_{core::Purpose::kFault, fault, static_cast<std::uint32_t>(act), 0} {}
  core::Duration operator()(const Latency& length) {
    return length.Sample([&](std::uint64_t bound) {
      ++name_.occurrence;
      return chooser_.Choose(name_, bound);
    });
  }

 private:
  core::Chooser& chooser_;
  core::ChoiceName name_;
};

struct Period {
  core::Duration begin{};
  core::Duration end{};
};

std::vector<Period> DrawQuiet(const Plan& plan, std::uint32_t number, core::Chooser& chooser) {
  std::vector<Period> periods;
  if (!plan.quiet) return periods;
  LengthDraw draw(number, FaultScope::Act::kQuiet, chooser);
  for (core::Duration begin = plan.warm_up + draw(plan.quiet->every); begin < plan.storm;
       begin = periods.back().end + draw(plan.quiet->every)) {
    periods.push_back({begin, begin + draw(plan.quiet->lasts)});
  }
  return periods;
}

// The end of a window from `begin` to `end`, cut short by the next quiet period. If not after `begin`, drop the window.
core::Duration EndBeforeQuiet(core::Duration begin, core::Duration end, const std::vector<Period>& quiet) {
  const auto next = std::partition_point(quiet.begin(), quiet.end(), [&](const Period& p) { return p.end <= begin; });
  return next == quiet.end() ? end : std::min(end, next->begin);
}

}  // namespace

std::vector<ActiveFault> DrawWindows(const Plan& plan, core::Chooser& chooser) {
  constexpr std::uint32_t kNoFault = 0;
  std::vector<ActiveFault> windows;
  std::set<std::uint32_t> numbers{kNoFault};
  if (plan.windows) {
    for (const FaultWindow& window : *plan.windows) {
      if (!window.when && window.begin >= plan.storm) continue;  // no fault begins during settle
      ActiveFault& added = AddWaiting(window, FindFaultKind(window.kind), windows);
      if (!window.when) added.window.end = std::min(window.end, plan.storm);
    }
    return windows;
  }
  constexpr std::size_t kUsualWindows = 8;  // of one fault
  windows.reserve(kUsualWindows * plan.faults.size());
  const std::vector<Period> quiet = DrawQuiet(plan, kNoFault, chooser);
  for (std::uint32_t place = 0; place < plan.faults.size(); ++place) {
    const FaultPlan& what = plan.faults[place];
    const std::uint32_t number = NumberOf(what, numbers);
    const int kind = FindFaultKind(what.kind);
    LengthDraw draw(number, FaultScope::Act::kSchedule, chooser);
    core::Duration begin = what.at ? *what.at : what.every ? plan.warm_up + draw(*what.every) : core::Duration{};
    for (std::uint32_t ordinal = 0; begin < plan.storm; ++ordinal) {
      const core::Duration length = draw(what.lasts), end = std::min(begin + length, plan.storm);
      const core::Duration until = what.every ? EndBeforeQuiet(begin, end, quiet) : end;
      const bool is_squeezed = until < begin + length && FaultKinds()[kind]->traits.needs_whole_window;
      if ((until > begin || until == end) && !is_squeezed) {
        AddWaiting({what.kind, number, ordinal, begin, until, {}, what.params, what.when}, kind, windows).place = place;
        windows.back().wanted = length;
        if (what.when && what.every) windows.back().window.when->since = std::max(begin, what.when->since);
        if (FollowsLeader(what.targets)) windows.back().window.targets = what.targets;
      }
      if (!what.every) break;
      begin = end + draw(*what.every);
    }
  }
  return InOrder(std::move(windows));
}

void AimFault(const Plan& plan, ActiveFault& active, Physics& physics, core::Chooser& chooser) {
  ReadParameters(active, physics);
  if (!active.has_victims && (!plan.windows || !active.window.targets.empty())) {
    FaultScope scope(physics, active, FaultScope::Act::kVictims, chooser);
    const std::vector<std::string>& targets = plan.windows ? active.window.targets : plan.faults[active.place].targets;
    ChooseVictims(targets, plan, scope);
    if (targets.empty()) AddVictims(FaultKinds()[active.kind]->targets, scope);
  }
  if (const std::optional<std::string_view> place = PlaceOf(*FaultKinds()[active.kind], active.window.params)) {
    FaultScope scope(physics, active, FaultScope::Act::kOthers, chooser);
    active.others = OthersAt(*place, plan.services, scope);
  }
}

void BeginFault(const Plan& plan, ActiveFault& active, Physics& physics, core::Chooser& chooser) {
  const FaultKind& kind = *FaultKinds()[active.kind];
  AimFault(plan, active, physics, chooser);
  active.tally.resize(kind.reasons.size());
  active.over = false;
  for (const core::NodeId victim : active.window.nodes) physics.CountVictim(active.kind, core::Number(victim));
  FaultScope scope(physics, active, FaultScope::Act::kBegin, chooser);
  active.begun = true;
  kind.begin(scope);
}

void MoveFault(const Plan& plan, ActiveFault& active, Physics& physics, core::Chooser& chooser) {
  EndFault(active, physics, chooser);
  for (const core::NodeId victim : active.window.nodes) {
    if (std::find(active.before.begin(), active.before.end(), victim) == active.before.end())
      active.before.push_back(victim);
  }
  active.undo.clear();
  BeginFault(plan, active, physics, chooser);
}

void TickFault(ActiveFault& active, Physics& physics, core::Chooser& chooser) {
  active.next_tick = {};
  FaultScope scope(physics, active, FaultScope::Act::kTick, chooser);
  FaultKinds()[active.kind]->tick(scope);
  ++active.ticks;
}

void EndFault(ActiveFault& active, Physics& physics, core::Chooser& chooser) {
  FaultScope scope(physics, active, FaultScope::Act::kEnd, chooser);
  FaultKinds()[active.kind]->end(scope);
  active.begun = false;
  active.next_tick = {};
}

}  // namespace sim
