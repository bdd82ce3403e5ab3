// ReplayCache: lets a restart replay only the records that were written since the node's previous restart.
//
// A journal grows with the run if its node writes no checkpoints, or always crashes before one is due. Replaying all of
// it at each restart would cost the square of the run's length. But Replay depends only on the node and the record, so
// the state after a prefix of the journal can be kept and copied. The node cannot tell the difference.
#pragma once

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <memory>

#include "protocols/core/env.h"
#include "protocols/core/handler.h"
#include "protocols/core/host.h"
#include "protocols/core/pool.h"
#include "protocols/core/variants.h"

namespace sim {

// The state of a process need not be a value, and its other files change independently.
template <class N>
class ReplayCache {
 public:
  void Crash(std::uint32_t /*node*/, core::Host<N>& host, std::uint64_t survivors) { host.Crash(survivors); }
  void Recover(std::uint32_t /*node*/, core::Host<N>& host) { host.Recover(); }
};

template <std::copyable N>
requires(!core::ProcessNode<N> && !core::HasFiles<N>) class ReplayCache<N> {
 public:
  // A shorter journal is not worth a second copy of the node.
  static constexpr std::size_t kFewestRecords = 2'048;

  // These two have the effect of the host's own methods.
  void Crash(std::uint32_t node, core::Host<N>& host, std::uint64_t survivors) {
    host.Crash(survivors);
    const auto at = prefixes_.find(node);
    if (at != prefixes_.end() && (at->second.end > survivors || at->second.first != host.dropped)) prefixes_.erase(at);
  }
  [[gnu::cold]] void Recover(std::uint32_t node, core::Host<N>& host) {
    if (host.journal.size() < kFewestRecords) return host.Recover();
    const auto [at, is_new] = prefixes_.try_emplace(node);
    Prefix& prefix = at->second;
    if (is_new) prefix.first = prefix.end = host.dropped;
    const auto replay = [&](const auto& record) {
      FAULTLINE_HANDLER(node, core::crashes::kReplay, prefix.state.Replay(record));
    };
    for (; prefix.end < host.written(); ++prefix.end) core::Visit(replay, host.journal[prefix.end - host.dropped]);
    std::destroy_at(&host.node);  // most nodes never need to compile an assignment
    std::construct_at(&host.node, prefix.state);
  }

 private:
  // A new node that has replayed the records from number `first` to before number `end`.
  struct Prefix {
    std::uint64_t first = 0;
    std::uint64_t end = 0;
    N state{};
  };
  core::Map<std::uint32_t, Prefix> prefixes_;  // by node
};

}  // namespace sim
