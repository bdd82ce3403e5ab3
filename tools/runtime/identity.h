// Identity: a node's cluster and its place there. Its data folder and its peers must agree with it.
#pragma once

#include <cstdint>
#include <string>

namespace tools::runtime {

// Data folders and logs of facts store its wire form, so a change needs new formats.
struct Identity {
  std::string cluster;
  std::string protocol;
  std::string store;  // "spans" or "kv"; empty if the protocol has only one kind of node
  std::uint32_t nodes{};
  std::uint32_t self{};

  bool operator==(const Identity&) const = default;
  [[nodiscard]] std::string Text() const {
    return "n" + std::to_string(self) + " of " + std::to_string(nodes) + " in cluster \"" + cluster + "\" (" +
           protocol + (store.empty() ? "" : ", " + store) + ")";
  }
};

}  // namespace tools::runtime
