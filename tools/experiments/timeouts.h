// Timeouts: detects that a protocol served no client because a timeout is shorter than the time an answer takes. That
// is a configuration error and not a protocol bug, so the verdict names the parameter and a sufficient value.
#pragma once

#include <string>

#include "sim/plan.h"
#include "sim/report.h"
#include "tools/binding/catalog.h"

namespace tools {

// The diagnosis, if an answer takes this long. Empty: the timeout allows that.
std::string ShortTimeout(const Protocol& protocol, const sim::Plan& plan, core::Duration answer);

// Only for released programs. Adds the diagnosis to a violation of `majority-serves`, `progress` or `livelock-freedom`.
void NameShortTimeout(const Protocol& protocol, const sim::Plan& plan, sim::Report& report);

// Raises each timeout of the protocol until it allows an answer that takes `answer`, as far as the protocol accepts.
void LengthenTimeouts(const Protocol& protocol, core::Duration answer, sim::Plan& plan);

}  // namespace tools
