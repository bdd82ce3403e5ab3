// Facts of a node that runs a foreign library (protocols/foreign/node.h).
#pragma once

#include <string>

namespace facts {

struct LibraryStarted {};
// The library has crashed, or has broken a rule of its own interface. `what` goes on from the node's name.
struct LibraryFailed {
  std::string what;
};

}  // namespace facts
