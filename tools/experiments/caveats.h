// Caveats: the settings of a scenario that may keep a correct protocol from making progress, found before the run.
//
// A fault of the callers, such as a timeout that is shorter than a request takes, says nothing about the cluster. It
// excuses the invariants about serving them. A fault of the cluster's own settings is a real outage. Its violation
// counts, and the explanation names the setting if control runs confirm it (hints.h).
#pragma once

#include <array>
#include <string_view>
#include <vector>

#include "sim/plan.h"

namespace tools {

struct Experiment;

// The invariants about answering clients.
inline constexpr std::array<std::string_view, 3> kOfService{"livelock-freedom", "majority-serves", "progress"};

// The invariants that only a healed core must satisfy.
inline constexpr auto kOfHealedCore = std::to_array<std::string_view>(
    {"acknowledged-is-delivered", "clock-resynchronised", "core-convergence", "end-to-end-delivery",
     "membership-settles", "one-leader-followed", "one-view", "progress", "quiescence", "sagas-end", "sessions-end",
     "span-delivery", "swim-completeness", "swim-probes-answered", "tiers-drain", "trace-completeness",
     "transactions-end", "updates-spread"});

// How long a request usually takes. Callers take turns if the protocol has no room for all of them.
core::Duration RequestAmong(std::uint64_t callers, const sim::Plan& plan, const core::Needs& needs);

std::vector<sim::Caveat> CaveatsOf(const Experiment& experiment);

}  // namespace tools
