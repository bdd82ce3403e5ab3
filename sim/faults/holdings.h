// Holdings: which disks hold which updates, in a protocol that spreads them without a leader.
//
// A member with a new disk is one copy short of each acknowledged update that its old disk held. Until it has them
// again, it counts as a lost disk. Otherwise a second loss could destroy an update, and the protocol would be blamed.
#pragma once

#include <cstdint>
#include <vector>

#include "protocols/core/facts/update_facts.h"
#include "protocols/core/pool.h"

namespace sim {

class Holdings {
 public:
  // Only a run that may replace a disk pays for the table.
  void Track(std::uint32_t members) { lacking_.resize(members); }
  [[nodiscard]] bool tracks() const { return !lacking_.empty(); }

  void Known(std::uint32_t node, const facts::UpdateName& name);
  void Acknowledged(const facts::UpdateName& name);
  void Replaced(std::uint32_t node);

  [[nodiscard]] bool Lacks(std::uint32_t node) const { return node < lacking_.size() && lacking_[node] > 0; }

 private:
  enum class Copy : std::uint8_t { kNever, kHeld, kLost };
  struct Update {
    bool is_acknowledged = false;
    core::List<Copy> copies;  // by member
  };

  Update& Of(const facts::UpdateName& name);

  core::Map<facts::UpdateName, Update> updates_;
  std::vector<std::uint64_t> lacking_;  // by member: its lost copies of acknowledged updates
};

}  // namespace sim
