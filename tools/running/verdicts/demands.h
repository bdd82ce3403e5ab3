// Demands: all that a plan's runs must show, since a cluster that does nothing keeps every safety invariant.
//
// DemandsOf is the one list, and needs no run. evidence.h counts the evidence for each demand. A demand that
// nobody counts stays unmet, so a forgotten case is inconclusive and never a pass.
//
// For example, a scenario with clients and one crash demands of each run that its invariants are checked, that a
// request is answered, and that a fault has an effect. Of a campaign, it demands that the crash has one in some run.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "sim/plan.h"
#include "sim/results/demand.h"

namespace tools::verdicts {

// A demand with this subject is made of each subject that the run has, such as each invariant that applies to it.
inline constexpr std::string_view kEach = "*";
// The subjects of Demand::Kind::kAnswer, beside the operations and members of programs.
inline constexpr std::string_view kRequests = "request", kOutput = "output";
// This one becomes "reads" and "writes", so that a store cannot pass by serving only one of them.
inline constexpr std::string_view kEachKindOfRequest = "kinds";

// Of Demand::Kind::kStoredSpan: only the seeds that run an explored scenario as typed can meet it.
inline constexpr std::string_view kAsTyped = "as typed";
// Of Demand::Kind::kFaultEffect: it takes the place of the typed faults' demands if all of them are withheld.
inline constexpr std::string_view kSomeTypedFault = "some typed fault";

// In the order in which a report lists the unmet ones. None is met yet.
std::vector<sim::Demand> DemandsOf(const sim::Plan& plan);

// "faults[0] (crash)": the subject of the demand that this fault has an effect.
std::string SubjectOfFault(const sim::Plan& plan, std::size_t place);

}  // namespace tools::verdicts
