#include "tools/reports/explaining/parting.h"

#include <algorithm>
#include <deque>
#include <iterator>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "protocols/core/check.h"
#include "tools/reports/explaining/brief_messages.h"

namespace tools {
namespace parting {
namespace {

using Before = StepDifference::Before;
using Side = StepDifference::Side;
using Effects = std::vector<const StepEffect*>;

constexpr std::size_t kMostShown = 4, kMostBehind = 3;
constexpr std::uint64_t kFewSteps = 20;  // a reader can check that many by hand

// The input without its contents. A sync's number of records is an effect of earlier steps.
std::string TriggerOf(const RecordedStep& step) {
  std::string trigger = step.input.substr(0, step.input.find('{'));
  if (const std::size_t synced = trigger.find(" synced "); synced != std::string::npos) trigger.resize(synced);
  if (const std::size_t crashes = trigger.find(" crashes, "); crashes != std::string::npos) trigger.resize(crashes);
  return trigger;
}

// For each step of `now`, its twin.
std::vector<const RecordedStep*> TwinsOf(const StepRecording& baseline, const StepRecording& now) {
  std::map<std::pair<core::Duration, std::string>, std::deque<const RecordedStep*>> waiting;
  for (const RecordedStep& step : baseline.steps) waiting[{step.time, TriggerOf(step)}].push_back(&step);
  std::vector<const RecordedStep*> twins;
  twins.reserve(now.steps.size());
  for (const RecordedStep& step : now.steps) {
    const auto alike = waiting.find({step.time, TriggerOf(step)});
    const bool has_twin = alike != waiting.end() && !alike->second.empty();
    twins.push_back(has_twin ? alike->second.front() : nullptr);
    if (has_twin) alike->second.pop_front();
  }
  return twins;
}

// The positions at which two printed structs differ: " 1 3".
std::string DifferingParts(const std::string& one, const std::string& other) {
  const std::vector<std::string> these = story::FieldsIn(one), those = story::FieldsIn(other);
  const auto value = [](const std::vector<std::string>& fields, std::size_t at) {
    return at < fields.size() ? fields[at].substr(fields[at].find('=') + 1) : "";
  };
  std::string parts;
  for (std::size_t at = 0; at < std::max(these.size(), those.size()); ++at) {
    if (value(these, at) != value(those, at)) absl::StrAppend(&parts, " ", at);
  }
  return parts;
}

// The effects that `others` lack, each as often as it is lacking.
Effects Without(Effects effects, const Effects& others) {
  for (const StepEffect* other : others) {
    const auto same = std::ranges::find_if(effects, [&](const StepEffect* effect) { return *effect == *other; });
    if (same != effects.end()) effects.erase(same);
  }
  return effects;
}

using DifferenceKind = std::tuple<StepEffect::Kind, std::string, std::string>;  // the name, and how it differs

std::set<DifferenceKind> KindsOf(Effects removed, const Effects& added) {
  std::set<DifferenceKind> kinds;
  for (const StepEffect* effect : added) {
    const auto old = std::ranges::find_if(
        removed, [&](const StepEffect* other) { return other->kind == effect->kind && other->name == effect->name; });
    kinds.emplace(effect->kind, effect->name, old == removed.end() ? "+" : DifferingParts((*old)->text, effect->text));
    if (old != removed.end()) removed.erase(old);
  }
  for (const StepEffect* effect : removed) kinds.emplace(effect->kind, effect->name, "-");
  return kinds;
}

class Comparison {
 public:
  Comparison(const StepRecording& baseline, const StepRecording& now, std::span<const std::uint64_t> past)
      : baseline_(baseline), now_(now), past_(past), twins_(TwinsOf(baseline, now)), has_twin_(baseline.steps.size()) {
    for (const RecordedStep* twin : twins_) {
      if (twin != nullptr) has_twin_[twin->event] = true;
    }
    std::ranges::set_symmetric_difference(std::set(baseline.fields.begin(), baseline.fields.end()),
                                          std::set(now.fields.begin(), now.fields.end()),
                                          std::back_inserter(parting_.unshared_fields));
  }

  Parting Go() {
    const std::uint64_t last = past_.empty() ? UINT64_MAX : past_.back();
    for (const RecordedStep& step : now_.steps) {
      // A cut recording says nothing about later steps.
      if (step.event > last || (baseline_.is_cut && step.time >= baseline_.steps.back().time)) break;
      const RecordedStep* const twin = twins_[step.event];
      PassBaseline(
          [&](const RecordedStep& old) { return twin != nullptr ? old.event < twin->event : old.time < step.time; });
      if (twin == nullptr) NoteUnmatched(step, false);
      if (twin == nullptr || !IsInStep(step)) continue;
      parting_.compared += step.event > 0 && IsRelevant(step) ? 1 : 0;
      Compare(*twin, step);
    }
    if (past_.empty() && !now_.is_cut) PassBaseline([](const RecordedStep& /*old*/) { return true; });
    parting_.relevant = past_.empty() ? now_.steps.size() - 1 : past_.size();
    CHECK(parting_.compared <= parting_.relevant);
    Choose();
    return std::move(parting_);
  }

 private:
  struct Node {
    bool is_in_step = true;
    std::set<std::pair<StepEffect::Kind, std::string>> differing{};  // its fields, records and timers
  };

  [[nodiscard]] bool IsRelevant(const RecordedStep& step) const {
    return past_.empty() || step.event == 0 || std::ranges::binary_search(past_, step.event);
  }
  // A fault at several nodes shows the state of each, so all must be in step.
  bool IsInStep(const RecordedStep& step) {
    return std::ranges::all_of(step.places, [&](std::uint32_t place) { return nodes_[place].is_in_step; });
  }

  template <class IsEarlier>
  void PassBaseline(IsEarlier is_earlier) {
    for (; passed_ < baseline_.steps.size() && is_earlier(baseline_.steps[passed_]); ++passed_) {
      if (!has_twin_[passed_]) NoteUnmatched(baseline_.steps[passed_], true);
    }
  }
  void NoteUnmatched(const RecordedStep& step, bool is_of_baseline) {
    for (const std::uint32_t place : step.places) nodes_[place].is_in_step = false;
    if (!parting_.unmatched) parting_.unmatched = {is_of_baseline, step.event, step.time, step.input};
  }

  [[nodiscard]] Effects SharedEffectsOf(const RecordedStep& step) const {
    Effects effects;
    for (const StepEffect& effect : step.effects) {
      if (effect.kind != StepEffect::Kind::kChanges ||
          !std::ranges::binary_search(parting_.unshared_fields, effect.name))
        effects.push_back(&effect);
    }
    return effects;
  }

  void Compare(const RecordedStep& old, const RecordedStep& step) {
    const Effects then = SharedEffectsOf(old), now = SharedEffectsOf(step);
    const Effects removed = Without(then, now), added = Without(now, then);
    const std::set<DifferenceKind> kinds = KindsOf(removed, added);
    const auto state_differs = [&](std::uint32_t place) { return !nodes_[place].differing.empty(); };
    const Before before = old.input != step.input                           ? Before::kInput
                          : std::ranges::any_of(step.places, state_differs) ? Before::kState
                                                                            : Before::kNothing;
    for (const std::uint32_t place : step.places) NoteState(now, kinds, nodes_[place]);
    if (kinds.empty() || !IsNews(kinds, IsRelevant(step))) return;
    StepDifference& difference = found_.emplace_back(StepDifference{.event = step.event,
                                                                    .time = step.time,
                                                                    .input = step.input,
                                                                    .input_then = old.input,
                                                                    .before = before,
                                                                    .is_first = found_.empty(),
                                                                    .is_in_past = !past_.empty() && IsRelevant(step)});
    for (const StepEffect* effect : Without(now, added)) difference.effects.push_back({Side::kBoth, effect->text});
    for (const StepEffect* effect : removed) difference.effects.push_back({Side::kBaseline, effect->text});
    for (const StepEffect* effect : added) difference.effects.push_back({Side::kNow, effect->text});
    for (std::size_t i = 0; i < std::min(step.behind.size(), kMostBehind); ++i) {
      const RecordedStep& cause = now_.steps[step.behind[i]];
      difference.behind.push_back({cause.event, cause.time, cause.places, cause.input});
    }
  }

  // A timer that both builds set alike is equal again. An equal change of a field does not make its values equal.
  static void NoteState(const Effects& effects, const std::set<DifferenceKind>& kinds, Node& node) {
    using Kind = StepEffect::Kind;
    for (const StepEffect* effect : effects) {
      if (effect->kind == Kind::kTimer) node.differing.erase({effect->kind, effect->name});
    }
    for (const auto& [kind, name, how] : kinds) {
      if (kind != Kind::kSends && kind != Kind::kOther) node.differing.emplace(kind, name);
    }
  }

  // A kind that has shown only outside the causal past is news again inside it.
  bool IsNews(const std::set<DifferenceKind>& kinds, bool is_relevant) {
    bool is_news = false;
    std::set<std::size_t> repeated;
    for (const DifferenceKind& kind : kinds) {
      const auto [first, is_new] = first_of_kind_.try_emplace(kind, found_.size());
      const bool enters_past = !is_new && is_relevant && !past_.empty() && !found_[first->second].is_in_past;
      if (enters_past) first->second = found_.size();
      if (!is_new && !enters_past) repeated.insert(first->second);
      is_news = is_news || is_new || enters_past;
    }
    for (const std::size_t place : repeated) ++found_[place].repeats;
    return is_news;
  }

  // The first difference, then those that the code alone explains, then the earliest. A harmless edit may make every
  // state differ, so the last is kept too.
  void Choose() {
    std::vector<std::size_t> order(found_.size());
    std::size_t last = 0;
    for (std::size_t place = 0; place < found_.size(); ++place) {
      order[place] = place;
      if (past_.empty() || found_[place].is_in_past) last = place;
    }
    std::ranges::stable_sort(order, {}, [&](std::size_t place) {
      const StepDifference& one = found_[place];
      return std::tuple(!one.is_first, !past_.empty() && !one.is_in_past, one.before != Before::kNothing,
                        place != last);
    });
    order.resize(std::min(order.size(), kMostShown));
    std::ranges::sort(order);
    for (const std::size_t place : order) parting_.differences.push_back(std::move(found_[place]));
    parting_.other_kinds = found_.size() - order.size();
  }

  const StepRecording &baseline_, &now_;
  std::span<const std::uint64_t> past_;
  std::vector<const RecordedStep*> twins_;  // by event of `now_`
  std::vector<bool> has_twin_;              // by event of `baseline_`
  std::size_t passed_ = 0;                  // steps of `baseline_`
  std::map<std::uint32_t, Node> nodes_;
  std::map<DifferenceKind, std::size_t> first_of_kind_;  // in `found_`
  std::vector<StepDifference> found_;
  Parting parting_;
};

}  // namespace
}  // namespace parting

bool Parting::is_early() const { return relevant - compared > std::max(compared, parting::kFewSteps); }

const StepDifference* Parting::suspect() const {
  const auto found = std::ranges::find(differences, true, &StepDifference::is_in_past);
  return found == differences.end() ? nullptr : &*found;
}

Parting FindParting(const StepRecording& baseline, const StepRecording& now, std::span<const std::uint64_t> past) {
  CHECK(!baseline.steps.empty() && !now.steps.empty());
  return parting::Comparison(baseline, now, past).Go();
}

}  // namespace tools
