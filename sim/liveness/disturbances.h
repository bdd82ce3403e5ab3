// Disturbances: when faults last affected each node, client and link.
//
// A guarantee is due once its own conditions have held for its bound. A fault elsewhere in the cluster must not restart
// that time, or a storm would excuse everything.
//
// This class only observes: it affects neither the run's decisions nor the digest.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "protocols/core/types.h"
#include "sim/model/network.h"

namespace sim {

class Disturbances {
 public:
  explicit Disturbances(std::uint32_t endpoints) : endpoints_(endpoints) {}

  void NoteEndpoint(std::uint32_t endpoint, bool is_disturbed, core::TrueTime now);
  // The effects of a fault that has ended may last until then.
  void NoteAftermath(std::uint32_t endpoint, core::TrueTime until);
  // A fault may have cut or restored links.
  void NoteLinks(const Network& network, core::TrueTime now);
  // The link has lost a packet by chance.
  void NoteLoss(std::uint32_t from, std::uint32_t to, core::TrueTime now);

  // `TrueTime::max()` if the endpoint is disturbed now.
  [[nodiscard]] core::TrueTime UndisturbedSince(std::uint32_t endpoint) const;
  // When the link was last cut or restored, in this direction.
  [[nodiscard]] core::TrueTime LinkSince(std::uint32_t from, std::uint32_t to) const;
  // The last loss between the two, or a later one at both. A number that no endpoint has stands for any endpoint.
  [[nodiscard]] core::TrueTime LostAt(std::uint32_t a, std::uint32_t b) const;

 private:
  static constexpr std::size_t kMostEndpoints = 256;  // beyond this, no link has times of its own
  struct State {
    core::TrueTime since{};
    bool is_affected = false;
    core::TrueTime lost_at = core::TrueTime::min();
  };

  std::vector<State> endpoints_;
  std::vector<State> links_;  // by sender, then receiver; empty before the first cut or loss, and in large networks
  core::TrueTime any_link_since_{};
  core::TrueTime any_lost_at_ = core::TrueTime::min();
};

}  // namespace sim
