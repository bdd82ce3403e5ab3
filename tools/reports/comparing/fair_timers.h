// Fair timers: a comparison must not blame a protocol for default timers that were made for another network.
//
// For example, a scenario has links of 200 ms and gives Raft `election_timeout=3s..6s`. Multi-Paxos has a timer of that
// name, and gets the same value. Zab has none, so its `tick` doubles until it allows for an answer.
//
// Below, `scenario` is the plan as written, and `plan` is that of a compared protocol with the user's parameters for
// it.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "protocols/core/params.h"
#include "sim/plan.h"
#include "tools/binding/catalog.h"

namespace tools {

// Whether the protocol works with these parameters added to `plan`.
using TimerTrial = absl::FunctionRef<bool(const std::vector<core::Parameter>&)>;

// A trial ignores the scenario's limits: timers that work but miss a limit are a result.
void DropLimitsOnService(sim::Plan& plan);

// The parameters to add to a valid `plan`. None: its defaults suit the scenario, or the user has chosen its timers.
std::vector<core::Parameter> FairTimers(const sim::Plan& scenario, const Protocol& protocol, const sim::Plan& plan,
                                        TimerTrial works);

// A limit such as `expect.availability` rests on the scenario's timers. A protocol that cannot take them is excused
// until the user chooses its own. `timers` are its fair timers, and `name` is its entry in --protocols.
std::optional<sim::Caveat> ExcuseForTimers(const sim::Plan& scenario, const Protocol& protocol, const sim::Plan& plan,
                                           const std::vector<core::Parameter>& timers, const std::string& name);

}  // namespace tools
