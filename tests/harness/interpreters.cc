// Separate from the other conversation code, so that a mutant does not link the unmodified protocol from here.
#include "tests/harness/interpreter.h"

namespace harness {

const InterpreterMap& Interpreters() {
  static const InterpreterMap interpreters = [] {
    InterpreterMap map;
    internal::AddConsensus(map);
    internal::AddOthers(map);
    return map;
  }();
  return interpreters;
}

}  // namespace harness
