#include "tools/programs/acts.h"

#include "absl/strings/str_cat.h"
#include "protocols/core/params.h"
#include "sim/programs/signal_names.h"

namespace tools::programs {
namespace {

struct ActWords {
  std::string operator()(const acts::Sends& act) const { return absl::StrCat("sends n", act.to, " ", act.message); }
  std::string operator()(const acts::Logs& act) const { return "logs: " + act.line; }
  std::string operator()(const acts::TakesRole& act) const {
    return "becomes " + std::string(sim::kRoleNames[static_cast<std::size_t>(act.role)]);
  }
  std::string operator()(const acts::UsesFile& act) const {
    using sim::programs::Action;
    using Fate = sim::programs::SyncFate::Kind;
    const sim::programs::FileAction& file = act.file;
    switch (file.action) {
      case Action::kWrote:
        return absl::StrCat("writes ", file.path, " ", file.offset, "..", file.offset + file.size);
      case Action::kTruncated:
        return absl::StrCat("resizes ", file.path, " to ", file.size);
      case Action::kRenamed:
        return absl::StrCat("renames ", file.old_path, " to ", file.path);
      case Action::kCreated:
        return "creates " + file.path;
      case Action::kRemoved:
        return "removes " + file.path;
      case Action::kSyncBegan:
        return absl::StrCat("begins a sync of ", file.path, act.fate == Fate::kFails ? " that fails" : "",
                            act.fate == Fate::kLies ? " that persists nothing" : "");
      default:
        return "ends a sync of " + file.path;
    }
  }
  std::string operator()(const acts::Loses& act) const {
    const sim::programs::LostChange& change = act.change;
    const std::string loses = "disk: " + change.path + " loses ";
    if (change.operation.empty())
      return absl::StrCat(loses, "bytes ", change.begin, "..", change.end,
                          change.leaves_zeros ? ", and has zeros there" : "");
    return loses + "its " + std::string(change.operation) + (change.new_name.empty() ? "" : " to " + change.new_name);
  }
  std::string operator()(const acts::LosesPower& act) const {
    return absl::StrCat("loses power, and ", act.lost, " of ", act.unsynced, " unsynced changes");
  }
  std::string operator()(const acts::IsKilled& /*act*/) const { return "is killed"; }
  std::string operator()(const acts::Exits& act) const {
    return (act.exit.signal == 0 ? "exits " : "dies ") + CauseOfExit(act.exit);
  }
  std::string operator()(const acts::EndsOperation& act) const {
    return absl::StrCat("ends operation ", act.sequence, " with: ", act.error);
  }
  std::string operator()(const acts::Stalls& act) const {
    return absl::StrCat("stalls thread ", act.thread, " for ", core::FormatDuration(act.stall.length), " in ",
                        act.stall.place);
  }
  std::string operator()(const acts::Other& act) const { return act.text; }
  std::string operator()(const acts::Operates& act) const { return "operator: " + act.text; }
};

}  // namespace

std::string CauseOfExit(sim::programs::Exit exit) {
  // Seed files have the sentence, in which the signals above SIGTERM are numbers.
  if (exit.signal > sim::programs::kTerminationSignal) return absl::StrCat("of signal ", exit.signal);
  return exit.signal == 0 ? absl::StrCat("with status ", exit.code) : "of " + sim::programs::NameOfSignal(exit.signal);
}

std::string WordsOf(const Act& act) { return std::visit(ActWords{}, act); }

}  // namespace tools::programs
