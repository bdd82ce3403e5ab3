// Checks that each invariant accepts its passing example and rejects its failing one. An invariant that accepts
// everything would make every protocol look correct.
#pragma once

#include <string>
#include <vector>

namespace invariants {

// Names each invariant that gets an example wrong, and the example. Sorted by name; includes a project's own
// invariants.
std::vector<std::string> MisjudgedExamples();

}  // namespace invariants
