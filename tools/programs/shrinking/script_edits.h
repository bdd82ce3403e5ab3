// Edits: smaller versions of a script. Only a run can show whether one still fails. An edit that does not apply returns
// the script unchanged.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "absl/functional/function_ref.h"
#include "tools/programs/shrinking/script.h"

namespace tools::scripts {

// For windows, requests and settings.
std::size_t Count(const Script& script, scenarios::Part part);
Script Without(Script script, scenarios::Part part, std::size_t begin, std::size_t end);

// Changes the node numbers of faults and requests.
Script Renumbered(Script script, absl::FunctionRef<std::uint32_t(std::uint32_t)> number);
Script Exchanged(Script script, core::NodeId one, core::NodeId other);
Script WithNodes(Script script, std::uint32_t nodes);
// The remaining clients take over the requests of the others.
Script WithClients(Script script, std::uint32_t clients);
// Resets links, disks, clocks and thread schedules.
Script WithDefaultHardware(Script script);
// Versions with each milder file system, the mildest first.
std::vector<Script> OnMilderFileSystems(const Script& script);
// Versions in which one fault has fewer victims or plainer parameters.
std::vector<Script> WithPlainerFault(const Script& script, std::size_t place);
// Versions in which one request has a plainer call.
std::vector<Script> WithPlainerCall(const Script& script, std::size_t place);
// Versions in which one variable has another of its values.
std::vector<Script> WithOtherValues(const Script& script);

// Moves everything, so that the first fault or request is at `time`.
Script BeginningAt(Script script, core::Duration time);
// Shortens each later period in which no request is sent and no fault begins or ends.
Script WithGapsUpTo(Script script, core::Duration longest);
Script InWholeMilliseconds(Script script);

}  // namespace tools::scripts
