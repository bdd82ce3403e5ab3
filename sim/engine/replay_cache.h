// ReplayCache: lets a restart replay only the records that were written since the node's previous restart.
//
// A journal grows with the run if its node writes no checkpoints, or always crashes before one is due. Replaying all of
// it at each restart would cost the square of the run's length. But Replay depends only on the node and the record, so
// the state after a prefix of the journal can be kept and copied. The node cannot tell the difference.
//
// It does not serve a process, whose state need not be a value, and whose other files change independently.
#pragma once

#include <cstddef>
#include <cstdint>

#include "protocols/core/host.h"
#include "protocols/core/pool.h"

namespace sim {

class ReplayCache {
 public:
  // A shorter journal is not worth a second copy of the node.
  static constexpr std::size_t kFewestRecords = 2'048;

  // These two have the effect of the host's own methods.
  void Crash(std::uint32_t node, core::Host& host, std::uint64_t survivors) {
    host.Crash(survivors);
    const auto at = prefixes_.find(node);
    if (at != prefixes_.end() && (at->second.end > survivors || at->second.first != host.dropped)) prefixes_.erase(at);
  }
  [[gnu::cold]] void Recover(std::uint32_t node, core::Host& host) {
    if (host.journal.size() < kFewestRecords) return host.Recover();
    auto at = prefixes_.find(node);
    if (at == prefixes_.end()) {
      host.node->Reset();
      at = prefixes_.emplace(node, Prefix{host.dropped, host.dropped, host.node}).first;
    }
    Prefix& prefix = at->second;
    for (; prefix.end < host.written(); ++prefix.end) prefix.state->Replay(host.journal[prefix.end - host.dropped]);
    host.node = prefix.state;
  }

 private:
  // A new node that has replayed the records from number `first` to before number `end`.
  struct Prefix {
    std::uint64_t first;
    std::uint64_t end;
    core::NodeBox state;
  };
  core::Map<std::uint32_t, Prefix> prefixes_;  // by node
};

}  // namespace sim
