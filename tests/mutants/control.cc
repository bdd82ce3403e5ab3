// The hunter interface for an unpatched protocol. It uses the program's bindings, where a mutant uses planted.cc.
#include "tests/mutants/hunter.h"

std::string_view hunter::Protocol() { return HUNTED_PROTOCOL; }

std::unique_ptr<harness::Interpreter> hunter::MakeInterpreter() {
  return harness::Interpreters().at(HUNTED_PROTOCOL)();
}
