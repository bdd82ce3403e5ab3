// The requests and replies of Maelstrom's workloads `kafka`, `txn-list-append` and `txn-rw-register` ("Workloads").
#pragma once

#include "protocols/core/client_call.h"
#include "tools/programs/maelstrom/envelope.h"

namespace tools::programs::maelstrom {

// It lacks `msg_id`.
Body RequestBody(const core::ClientCall& call);
// Throws Malformed.
core::ClientResult ResultOf(const core::ClientCall& call, const Body& reply);

}  // namespace tools::programs::maelstrom
