// Judgement JSON: the result of a consistency checker. Names are stable. 64-bit numbers are strings, except for the
// history's values, which keep their type.
#pragma once

#include <string>

#include "invariants/consistency/check.h"
#include "protocols/core/support/json.h"

namespace tools {

// One object. A `level` replaces the name of the consistency.
std::string JudgementJson(const std::string& name, const consistency::History& history, std::string_view model,
                          consistency::Consistency consistency, const consistency::Judgement& judgement,
                          std::string_view level = {});

// The object for a consistency that could not be checked: verdict "unjudged".
std::string UnjudgedJson(const std::string& name, std::string_view model, consistency::Consistency consistency,
                         std::string_view reason);

// {"operations":[…],"audits":[…],"sentences":[…]}
void WriteCounterexample(const consistency::History& history, const consistency::Counterexample& counterexample,
                         tracing::JsonWriter& out);

}  // namespace tools
