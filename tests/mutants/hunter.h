// The hunter's interface to the protocol under test. For a mutant, planted.cc.in implements it against the patched
// headers, and also adds the mutant to the catalog. For the unpatched protocol, control.cc implements it.
#pragma once

#include <memory>
#include <string_view>

#include "tests/harness/interpreter.h"

namespace hunter {

std::string_view Protocol();

// An interpreter that runs conversations on the protocol's nodes. Null if the mutant's patch has no "Story:".
std::unique_ptr<harness::Interpreter> MakeInterpreter();

}  // namespace hunter
