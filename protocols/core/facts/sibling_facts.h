// Facts about the values of a store that keeps siblings. The other facts of such a store (update_facts.h) name only its
// updates, whereas clients see values.
#pragma once

#include <cstdint>

#include "protocols/core/facts/update_facts.h"
#include "protocols/core/list.h"

namespace facts {

// The update that this node has just issued writes this value.
struct SiblingWritten {
  static constexpr bool kOptional = true;  // see variants.h
  std::uint64_t value{};
  operator SiblingsRecovered() const { return {}; }  // NOLINT(google-explicit-constructor)
};
// This node answers a client's read with these values.
struct SiblingsRead {
  static constexpr bool kOptional = true;
  core::Fingerprint subject;
  core::List<std::uint64_t> values;
  operator SiblingsRecovered() const { return {}; }  // NOLINT(google-explicit-constructor)
};

}  // namespace facts
