// Committed is durable: the entries that a node considers committed are in its own durable log, and stay there.
//
// A node announces a recovered log entry by entry in a single step, during which no node commits. Missing entries are
// therefore detected at the next commit of any node, or at the end. A program also says when its log is complete.
// saved-is-durable finds a loss that is repaired sooner.
#include <optional>
#include <utility>
#include <vector>

#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "protocols/core/facts/adapter_facts.h"
#include "protocols/core/text.h"

namespace invariants::committed_is_durable {
namespace {

struct CommittedPart {
  core::Index index;
  std::uint64_t chain{};
  bool recovered = false;  // and not checked since
};

struct CommittedIsDurable {
  static constexpr Traits kTraits = kInCausalOrder;
  using OptionalFacts = std::variant<facts::LogComplete>;
  ByNode<CommittedPart> parts;
  bool any_recovered = false;

  Ruling On(core::NodeId node, const facts::LogRecovered&) {
    parts[node].recovered = any_recovered = true;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId /*node*/, const facts::LogComplete& /*f*/, const LogViews& logs) {
    const std::optional<core::NodeId> forgetful = LookAtRecovered(logs);
    return forgetful ? Forgotten(*forgetful, parts[*forgetful].index) : Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::DiskReplaced& /*f*/) {
    parts[node] = {};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::Committed& f, const LogViews& logs) {
    if (const auto forgetful = LookAtRecovered(logs)) return Forgotten(*forgetful, parts[*forgetful].index);
    const LogView& log = logs[node];
    if (f.index.value > log.size()) {
      return Ruling::Broken(node, " says that ", f.index, " is committed; its own log ends at ",
                            core::Index{log.size()});
    }
    CommittedPart& part = parts[node];
    if (!log.Holds(part.index, part.chain)) return Forgotten(node, part.index);
    if (f.index > part.index) part = {f.index, log.ChainAt(f.index)};
    return Ruling::Fine();
  }
  Ruling On(core::NodeId node, const facts::LogTruncated& f) {
    const core::Index committed = parts[node].index;
    if (f.from > committed) return Ruling::Fine();
    return Ruling::Broken(node, " cut its log at ", f.from, ", although it had committed up to ", committed);
  }
  std::vector<Ruling> AtEnd(const LogViews& logs) {
    std::vector<Ruling> rulings;
    for (std::uint32_t node = 0; node < parts.values.size(); ++node) {
      const CommittedPart& part = parts.values[node];
      const core::NodeId id{node};
      rulings.push_back(logs[id].Holds(part.index, part.chain) ? Ruling::Fine() : Forgotten(id, part.index));
    }
    return rulings;
  }

 private:
  // Returns a node whose recovered log lacks committed entries, if there is one.
  std::optional<core::NodeId> LookAtRecovered(const LogViews& logs) {
    if (!std::exchange(any_recovered, false)) return std::nullopt;
    for (std::uint32_t node = 0; node < parts.values.size(); ++node) {
      const core::NodeId id{node};
      CommittedPart& part = parts.values[node];
      if (std::exchange(part.recovered, false) && !logs[id].Holds(part.index, part.chain)) return id;
    }
    return std::nullopt;
  }
  static Ruling Forgotten(core::NodeId node, core::Index index) {
    return Ruling::Broken(node, " has lost log entries after it had committed up to ", index);
  }
};

void Accepted(Story& story) {
  story(1, facts::EntryAppended{{1}, {1}, {7, 7}});
  story(1, facts::EntryAppended{{2}, {1}, {8, 8}});
  story(1, facts::Committed{{1}, {1}});
  story(1, facts::LogTruncated{{2}});
}
void Rejected(Story& story) {
  story(1, facts::EntryAppended{{1}, {1}, {7, 7}});
  story(1, facts::Committed{{2}, {1}});
}
REGISTER_INVARIANT("committed-is-durable", CommittedIsDurable,
                   "the entries that a node considers committed are in its durable log, and stay there",
                   "etcd, etcdraft.tla, CommittedIsDurableInv", facts::Committed, facts::LogTruncated,
                   facts::LogRecovered, facts::DiskReplaced);

}  // namespace
}  // namespace invariants::committed_is_durable
