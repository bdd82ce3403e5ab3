// Saved is durable: a node restarts with all that it had saved, even if its leader would soon send it the rest again.
//
// One loss is excused. A node may cut entries for the leader of a later epoch, and crash before it announces that. So
// once any node is in a later epoch than a log's last entry, only the committed part of that log is owed.
//
// A node announces its recovered log entry by entry, all at one instant. An entry that comes later was sent again.
#include <algorithm>
#include <optional>
#include <variant>
#include <vector>

#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "protocols/core/facts/adapter_facts.h"
#include "protocols/core/likely.h"
#include "protocols/core/text.h"

namespace invariants::saved_is_durable {
namespace {

struct Debt {
  core::Index index;  // 0: the node owes nothing
  std::uint64_t chain{};
  std::optional<core::TrueTime> recovered_at{};
  core::Index recovered{};    // the end of the log that it has announced at that time
  bool has_new_disk = false;  // and has yet to announce its log, so the view still shows the old disk
};

struct SavedIsDurable {
  static constexpr Traits kTraits = kBackstop | kInCausalOrder;
  static constexpr std::string_view kNoOccasion = "no node restarted after it had saved something";
  using OptionalFacts = std::variant<facts::PromisesRecovered>;

  ByNode<Debt> debts;
  core::Epoch latest;  // of all nodes
  std::uint32_t recovering = 0;

  Ruling On(core::NodeId /*node*/, const facts::EpochEntered& f) {
    latest = std::max(latest, f.epoch);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::Crashed& /*f*/, const LogViews& logs) {
    if (debts[node].recovered_at) return Lost(node);
    if (debts[node].has_new_disk) return Ruling::Noted();
    const LogView& log = logs[node];
    core::Index owed{log.size()};
    if (owed.value > 0 && log.links.back().epoch < latest) {
      owed.value = std::min(owed.value, logs.committed().size());
      if (!log.Holds(owed, logs.committed().ChainAt(owed))) owed = {};
    }
    debts[node] = {owed, log.ChainAt(owed)};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::DiskReplaced& /*f*/) {
    Settle(node);
    debts[node].has_new_disk = true;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::LogRecovered& /*f*/, const LogViews& logs, core::TrueTime now) {
    debts[node].has_new_disk = false;
    if (Debt& debt = debts[node]; debt.index.value > 0 && !debt.recovered_at) {
      debt.recovered_at = now;
      ++recovering;
    }
    return Judge(node, logs, now);
  }
  Ruling On(core::NodeId node, const facts::EntryAppended& /*f*/, const LogViews& logs, core::TrueTime now) {
    return core::Rarely(recovering > 0) ? Judge(node, logs, now) : Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::PromisesRecovered& f) {
    if (debts[node].recovered_at) return Lost(node);
    const auto& [before, now] = f;
    if (now.term < before.term)
      return Ruling::Broken(node, " restarts in ", now.term, ", although it had saved ", before.term);
    const bool keeps_vote = std::max(now.term, now.term_of_vote) > before.term_of_vote || !before.vote ||
                            (now.term_of_vote == before.term_of_vote && now.vote == before.vote);
    if (!keeps_vote)
      return Ruling::Broken(node, " restarts without its saved vote for ", *before.vote, " in ", before.term_of_vote);
    return before.term.value > 0 ? Ruling::Fine() : Ruling::Noted();
  }
  std::vector<Ruling> AtEnd() {
    std::vector<Ruling> rulings;
    for (std::uint32_t node = 0; node < debts.values.size(); ++node) {
      if (debts.values[node].recovered_at) rulings.push_back(Lost(core::NodeId{node}));
    }
    return rulings;
  }

 private:
  [[gnu::cold]] Ruling Judge(core::NodeId node, const LogViews& logs, core::TrueTime now) {
    for (std::uint32_t other = 0; other < debts.values.size(); ++other) {
      if (debts.values[other].recovered_at.value_or(now) < now) return Lost(core::NodeId{other});
    }
    Debt& debt = debts[node];
    if (!debt.recovered_at) return Ruling::Noted();
    debt.recovered = {logs[node].size()};
    if (!logs[node].Holds(debt.index, debt.chain)) return Ruling::Noted();
    Settle(node);
    return Ruling::Fine();
  }
  void Settle(core::NodeId node) {
    recovering -= debts[node].recovered_at ? 1 : 0;
    debts[node] = {};
  }
  Ruling Lost(core::NodeId node) {
    const Debt debt = debts[node];
    Settle(node);
    const core::Details details{.nodes = {node}, .cause_at = debt.recovered_at->time_since_epoch()};
    if (debt.recovered >= debt.index)
      return Ruling::Broken(node, " restarts with other entries than it had saved up to ", debt.index).With(details);
    return Ruling::Broken(node, " has lost log entries in a restart: it had saved up to ", debt.index, ", and has ",
                          debt.recovered.value, " of them")
        .With(details);
  }
};

void Restart(Story& story, core::Duration entry_returns_at) {
  story(1, facts::EpochEntered{{1}});
  story(1, facts::EntryAppended{{1}, {1}, {7, 7}});
  story(1, facts::Crashed{});
  story(1, facts::LogRecovered{});
  story.At(entry_returns_at);
  story(1, facts::EntryAppended{{1}, {1}, {7, 7}});
  story.AtEnd();
}
void Accepted(Story& story) {
  // n2 crashes again before it has announced the log of its new disk.
  story(2, facts::EntryAppended{{1}, {1}, {7, 7}});
  story(2, facts::DiskReplaced{});
  story(2, facts::Crashed{});
  story(2, facts::LogRecovered{});
  Restart(story, {});
}
void Rejected(Story& story) { Restart(story, std::chrono::milliseconds(1)); }
REGISTER_INVARIANT("saved-is-durable", SavedIsDurable,
                   "a node restarts with the entries that it had saved, and a program also with its term and vote",
                   "Raft, Figure 2, persistent state; Ongaro's thesis, §3.8", facts::EpochEntered, facts::EntryAppended,
                   facts::LogRecovered, facts::Crashed, facts::DiskReplaced);

}  // namespace
}  // namespace invariants::saved_is_durable
