#include "protocols/foreign/raft_disk.h"

namespace foreign {

ServerRole Servers::RoleOf(NodeId node) const {
  const std::uint64_t bit = std::uint64_t{1} << core::Number(node);
  if ((voters & bit) != 0) return ServerRole::kVoter;
  if ((learners & bit) != 0) return ServerRole::kLearner;
  return (spares & bit) != 0 ? ServerRole::kSpare : ServerRole::kAbsent;
}

void Servers::Add(NodeId node, ServerRole role) {
  const std::uint64_t bit = std::uint64_t{1} << core::Number(node);
  if (role == ServerRole::kVoter) voters |= bit;
  if (role == ServerRole::kLearner) learners |= bit;
  if (role == ServerRole::kSpare) spares |= bit;
}

std::optional<std::pair<NodeId, ServerRole>> Servers::NextChange(const core::MembershipChange& wanted,
                                                                 std::uint32_t nodes) const {
  std::optional<std::pair<NodeId, ServerRole>> next;
  for (std::uint32_t number = 0; number < nodes; ++number) {
    const NodeId node{number};
    const auto is_in = [node](const core::List<NodeId>& list) { return std::ranges::count(list, node) > 0; };
    ServerRole role = is_in(wanted.learners) ? ServerRole::kLearner : ServerRole::kAbsent;
    if (is_in(wanted.voters)) role = ServerRole::kVoter;
    if (role == RoleOf(node)) continue;
    if (role == ServerRole::kVoter) return std::pair(node, role);
    if (!next) next = {node, role};
  }
  return next;
}

void Servers::AppendTo(std::string& out) const {
  std::string text;
  for (std::uint32_t number = 0; number < core::Membership::kChangeable; ++number) {
    const NodeId node{number};
    if (RoleOf(node) == ServerRole::kVoter) text += core::Texts(" ", node);
    if (RoleOf(node) == ServerRole::kLearner) text += core::Texts(" ~", node);
    if (RoleOf(node) == ServerRole::kSpare) text += core::Texts(" (", node, ")");
  }
  out.append("{").append(text, text.empty() ? 0 : 1).append("}");
}

facts::MembershipAdopted RaftDisk::Members() const {
  for (Index index = last(); index > std::max(base, snapshot.index); index = index - 1) {
    const auto* servers = std::get_if<Servers>(&entries[index.value - base.value - 1].content);
    if (servers != nullptr) return {index, servers->Members()};
  }
  return {snapshot.index, snapshot.servers.Members()};
}

}  // namespace foreign
