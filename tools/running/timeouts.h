// Timeouts: detects that a protocol served no client because a timeout is shorter than the time an answer takes. That
// is a configuration error and not a protocol bug, so the verdict names the parameter and a sufficient value.
#pragma once

#include <string>

#include "sim/liveness/time_bounds.h"
#include "sim/plan.h"
#include "sim/report.h"
#include "tools/binding/catalog.h"

namespace tools {

// The key of a scenario's locations under which `compare` notes the protocol's entry in --protocols.
inline constexpr const char* kComparedAs = "--protocols";

// The time that a node waits for another one's answer. Without syncs, no answer waits for the disk.
sim::Delay AwaitedAnswer(sim::Plan plan);

// The diagnosis, if an answer takes this long. Empty: the timeout allows that. With `compared_as`, the advice is a new
// entry for --protocols, since --set may not reach this protocol.
std::string ShortTimeout(const Protocol& protocol, const sim::Plan& plan, core::Duration answer,
                         const std::string& compared_as = "");

// Raises each timeout of the protocol until it allows an answer that takes `answer`, as far as the protocol accepts.
void LengthenTimeouts(const Protocol& protocol, core::Duration answer, sim::Plan& plan);

}  // namespace tools
