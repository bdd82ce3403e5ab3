// The JSON of steps and of their results, which client programs share with Maelstrom nodes ("Workloads").
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "protocols/core/client_call.h"
#include "protocols/core/support/json.h"

namespace tools::programs {

// [["r",1,null],["append",2,7]]
std::string StepsJson(const core::ClientCall& transaction);

// Each reader leaves its errors in `in`.

// null, a number, or a list of numbers.
std::vector<std::int64_t> ReadNumbers(tracing::JsonReader& in);
// The transaction's steps, with the results of its reads.
std::vector<std::vector<std::int64_t>> ReadSteps(tracing::JsonReader& in, const core::ClientCall& transaction);
// null or [[offset,message],…]; the result has no inner lists.
std::vector<std::int64_t> ReadEntries(tracing::JsonReader& in);

}  // namespace tools::programs
