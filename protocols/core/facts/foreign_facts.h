// Facts of a node that runs a foreign library (protocols/foreign/node.h).
#pragma once

#include <string>

namespace facts {

struct LibraryStarted {};
// The library has crashed, or has violated its own interface. `what` completes a sentence that starts with the node's
// name.
struct LibraryFailed {
  std::string what;
};

}  // namespace facts
