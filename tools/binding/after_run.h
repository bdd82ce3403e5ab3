// Judges an invariant that needs only the counts of a finished run, and so costs other runs nothing.
#pragma once

#include <string_view>

#include "absl/functional/function_ref.h"
#include "invariants/invariant.h"
#include "sim/plan.h"
#include "sim/report.h"

namespace tools {

// `tell` gives the invariant its facts. Its result is added to the report.
void JudgeAfterRun(std::string_view invariant, const sim::Plan& plan, absl::FunctionRef<void(invariants::Story&)> tell,
                   sim::Report& report);

}  // namespace tools
