// The model of a workload, and its calls in a seed file.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "protocols/core/client_call.h"
#include "scenarios/scenario.pb.h"

namespace scenarios {

// Its `model`, or the one of its Maelstrom workload. Empty: it has none.
std::string ModelOf(const faultline::scenarios::Workload& workload);

absl::StatusOr<core::ClientCall> ParseCall(const faultline::scenarios::Call& stored);
// `call` is as it was drawn: only a transfer has values.
faultline::scenarios::Call StoredCall(const core::ClientCall& call);

}  // namespace scenarios
