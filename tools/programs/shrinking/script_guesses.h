// Guesses: the few faults and requests that probably cause a violation. A right guess saves dozens of trials.
//
// A wrong read usually needs the last write to its key, and a fault that ended after that write. A node that fails
// usually needs the last crash before its first failure, and the writes just before that crash.
#pragma once

#include <cstddef>
#include <vector>

#include "tools/programs/shrinking/script.h"

namespace tools::scripts {

// Each list has the boldest guess first.
std::vector<Script> GuessFaults(const Script& script);
std::vector<Script> GuessRequests(const Script& script);
// Guesses both at once.
Script GuessCause(const Script& script);
// For a violation of a workload, which names the requests of its proof. Otherwise there are none.
std::vector<Script> GuessFromProof(const Script& script);

// Keeps the wrong read, if any, and this many writes to any key.
Script WithLastWrites(const Script& script, std::size_t writes);

}  // namespace tools::scripts
