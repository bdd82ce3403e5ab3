// Balance constant: transfers move money but create none, so every audit finds the opening total and no overdraft.
#include "invariants/coordination/coordination_view.h"

namespace invariants::balance_constant {
namespace {

struct BalanceConstant {
  std::int64_t opened{};
  static constexpr std::string_view kNoOccasion = "no audit committed";

  Ruling On(core::NodeId, const facts::AuditBegun& f) {
    opened = f.total;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::BalancesRead& f) {
    std::int64_t total = 0;
    for (const std::int64_t balance : f.balances) {
      if (balance < 0) return Ruling::Broken(core::Texts("the audit ", f.id, " finds a balance of ", balance));
      total += balance;
    }
    if (total == opened) return Ruling::Fine();
    return Ruling::Broken(core::Texts("the audit ", f.id, " finds a total of ", total, " instead of ", opened));
  }
};

void Tell(Story& story, std::int64_t second) {
  story(0, facts::AuditBegun{StoryId(0), 200});
  story(0, facts::BalancesRead{StoryId(0), {90, second}});
}
void Accepted(Story& story) { Tell(story, 110); }
void Rejected(Story& story) { Tell(story, 100); }
REGISTER_INVARIANT("balance-constant", BalanceConstant, "every audit finds the opening total and no overdrawn account",
                   "Jepsen, the bank workload", facts::AuditBegun, facts::BalancesRead);

}  // namespace
}  // namespace invariants::balance_constant
