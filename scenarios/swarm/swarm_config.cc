#include "scenarios/swarm/swarm_config.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <string>
#include <utility>

namespace scenarios {
namespace {

std::vector<core::Parameter> ConfigFor(core::Duration round_trip, const DrawConfig& configure, Stream draw) {
  return configure(round_trip, std::ref(draw));
}

// 0 if the parameter is no timer. The other timers must allow for the shortest timeout, but for the longest work.
core::Duration TimerIn(const std::vector<core::Parameter>& config, const std::string& key) {
  const auto found = std::ranges::find(config, key, &core::Parameter::key);
  if (found == config.end()) return {};
  const core::Between timer = core::ParseBetween(found->value).value_or(core::Between{});
  return key == "work" ? timer.max : timer.min;
}

void Replace(const core::Parameter& parameter, std::vector<core::Parameter>& config) {
  const auto same = std::ranges::find(config, parameter.key, &core::Parameter::key);
  (same == config.end() ? config.emplace_back() : *same) = parameter;
}

}  // namespace

std::optional<core::Between> RoundTripsOf(const std::vector<core::Parameter>& given, const DrawConfig& configure,
                                          const Stream& draw) {
  constexpr core::Duration kSlowest = std::chrono::minutes(2);  // drawn timers then stay below 24h
  constexpr core::Duration kPrecision = std::chrono::microseconds(250);
  std::optional<core::Between> all;
  for (const core::Parameter& parameter : given) {
    const core::Duration timer = TimerIn(given, parameter.key);
    if (timer == core::Duration{}) continue;
    const auto drawn_for = [&](core::Duration round_trip) {
      return TimerIn(ConfigFor(round_trip, configure, draw), parameter.key);
    };
    if (drawn_for(kPrecision) == drawn_for(kSlowest)) continue;
    core::Duration low{};
    for (core::Duration high = kSlowest; high - low > kPrecision;) {
      const core::Duration middle = (low + high) / 2;
      (drawn_for(middle) <= timer ? low : high) = middle;
    }
    all = all ? core::Between{std::min(all->min, low), std::max(all->max, low)} : core::Between{low, low};
  }
  return all;
}

std::vector<core::Parameter> DrawAround(const std::vector<core::Parameter>& given, const DrawConfig& configure,
                                        const Stream& draw, core::Between round_trips) {
  std::vector<core::Parameter> config = ConfigFor(round_trips.max, configure, draw);
  if (round_trips.min < round_trips.max) {
    core::Duration shortened{};  // the longest drawn timer that a shorter given one replaces
    for (const auto& [key, value] : given) {
      if (TimerIn(given, key) < TimerIn(config, key)) shortened = std::max(shortened, TimerIn(config, key));
    }
    for (const core::Parameter& shorter : ConfigFor(round_trips.min, configure, draw)) {
      if (TimerIn(config, shorter.key) <= shortened) Replace(shorter, config);
    }
  }
  for (const core::Parameter& parameter : given) Replace(parameter, config);
  return config;
}

DrawConfig WithLowLimits(DrawConfig configure) {
  return [configure = std::move(configure)](core::Duration round_trip, const SwarmDraw& draw) {
    return configure(round_trip, [&draw](std::uint64_t bound) {
      constexpr std::uint64_t kMostModes = 4;  // so few values are more likely a choice of modes than a size
      if (bound > kMostModes) bound = std::min(bound, std::uint64_t{2} << draw(3));
      return draw(bound);
    });
  };
}

}  // namespace scenarios
