// Facts about the values of a store that keeps siblings. The other facts of such a store (update_facts.h) name only its
// updates, whereas clients see values.
#pragma once

#include <cstdint>

#include "protocols/core/facts/update_facts.h"
#include "protocols/core/list.h"

namespace facts {

// The update that this node has just issued writes this value.
struct SiblingWritten {
  std::uint64_t value{};
};
// This node answers a client's read with these values.
struct SiblingsRead {
  core::Fingerprint subject;
  core::List<std::uint64_t> values;
};

}  // namespace facts
