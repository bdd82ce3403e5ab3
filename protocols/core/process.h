// Process: extra facilities for a node that wraps a foreign program. It gets files that sync independently, the state
// of its disk and links, and a way to exit.
//
// The journal blocks: no output leaves before its records are durable. A file does not block. Messages leave while it
// syncs, and the node is notified when a record is durable. A write to a file is an output like a message, so it never
// overtakes the journal. A node opts in with `static constexpr std::uint32_t kExtraFiles`; other nodes pay nothing.
#pragma once

#include <concepts>
#include <cstdint>

#include "protocols/core/types.h"

namespace core {

template <class N>
concept ProcessNode = requires {
  { N::kExtraFiles } -> std::convertible_to<std::uint32_t>;
};

template <class N>
concept HasFiles = ProcessNode<N> && N::kExtraFiles >
0;

// Another node, as seen through a connection attempt and through the cluster's name service.
struct Peer {
  bool listens = true;          // false while it is down or shutting down
  bool ready = true;            // it listens, and is not paused
  bool reachable = true;        // no partition lies between the two nodes
  std::uint32_t incarnation{};  // changes whenever its process ends
};

// A node that is not a ProcessNode gets these with `static constexpr bool kUsesDevices = true`.
class Devices {
 public:
  virtual bool DiskIsFull() const = 0;
  virtual bool LinkIsOpen(NodeId to) const = 0;
  [[nodiscard]] virtual Peer PeerAt(NodeId /*node*/) const { return {}; }
  // Kills the process after this step. It starts again after `down`.
  virtual void Kill(Duration /*down*/) const {}

 protected:
  ~Devices() = default;
};

// The effect of a failed write: the node is notified, or its process stops and restarts.
enum class OnFailure : std::uint8_t { kTell, kStop };

}  // namespace core
