// Mutation: bugs that can be injected into any protocol, derived from its types.
#pragma once

namespace core {

// Each field is an index into the Record or Message variant, or -1.
struct Mutation {
  int forget_record = -1;   // never written, though the node continues as if it were
  int early_message = -1;   // sent before the writes that it depends on are durable
  int ignore_message = -1;  // its handler is not called

  [[nodiscard]] bool any() const { return (forget_record & early_message & ignore_message) >= 0; }
};

}  // namespace core
