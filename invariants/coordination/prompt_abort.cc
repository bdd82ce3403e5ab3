// Prompt abort: a prepared participant learns of an abort at once, and releases its locks. An inquiry would end the
// transaction too, so transactions-end holds while every conflict blocks the keys for a whole timeout.
//
// One participant is watched at a time, so a fact costs no search beyond the prepared transactions.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <utility>

#include "invariants/coordination/coordination_view.h"

namespace invariants::prompt_abort {
namespace {

struct PromptAbort {
  static constexpr Traits kTraits = kBackstop;
  static constexpr std::string_view kNoOccasion = "no prepared transaction was aborted";
  static constexpr std::uint32_t kExcused = 2;  // in a row; a packet or a sync may be unusually slow

  struct Part {
    core::NodeId participant{};
    facts::TransactionId id;
    bool operator==(const Part&) const = default;
  };
  struct Watch {
    Part part;
    core::NodeId coordinator{};
    core::TrueTime aborted{};
  };
  core::Duration within{};
  core::List<Part> prepared;
  std::optional<Watch> watch;
  std::uint32_t late{};
  core::TrueTime alarm = kNever;

  Ruling On(core::NodeId /*nobody*/, const facts::PromptnessPromised& f) {
    within = f.answer;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::TransactionPrepared& f) {
    prepared.push_back({node, f.id});
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::Crashed& /*f*/) {
    core::EraseIf(prepared, [node](const Part& part) { return part.participant == node; });
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::TransactionAborted& f, core::TrueTime now) {
    const auto part = std::ranges::find(prepared, f.id, &Part::id);
    if (watch || part == prepared.end()) return Ruling::Noted();
    watch = {*part, node, now};
    alarm = now + within;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::TransactionFinished& f, core::TrueTime now) {
    const Part part{node, f.id};
    std::erase(prepared, part);
    if (!watch || watch->part != part || now > alarm) return Ruling::Noted();
    watch.reset();
    late = 0;
    alarm = kNever;
    return Ruling::Fine();
  }

  Ruling On(core::NodeId /*nobody*/, const facts::Health& health, const LogViews& /*logs*/, core::TrueTime /*now*/) {
    alarm = kNever;
    const std::optional<Watch> overdue = std::exchange(watch, std::nullopt);
    if (!overdue || LosslessSince(health, overdue->coordinator, overdue->part.participant) > overdue->aborted ||
        ++late <= kExcused)
      return Ruling::Noted();
    return Ruling::Broken(overdue->part.participant, " held the locks of ", overdue->part.id, " for more than ", within,
                          " after ", overdue->coordinator,
                          " aborted it, although no fault affected either; it is the third such abort in a row");
  }
};

void AbortThreeTimes(Story& story, bool tells) {
  story(0, facts::PromptnessPromised{std::chrono::seconds(1), std::chrono::milliseconds(10)});
  for (std::uint64_t number = 1; number <= PromptAbort::kExcused + 1; ++number) {
    story(1, facts::TransactionPrepared{StoryId(0, number), {}});
    story(0, facts::TransactionAborted{StoryId(0, number)});
    if (tells) story(1, facts::TransactionFinished{StoryId(0, number), false});
    story(0, AllHealthy(2));
  }
}
void Accepted(Story& story) { AbortThreeTimes(story, true); }
void Rejected(Story& story) { AbortThreeTimes(story, false); }
REGISTER_INVARIANT("prompt-abort", PromptAbort,
                   "a prepared participant that reaches its coordinator learns of an abort within a round trip",
                   "Mohan et al., R*, §2.1 (the coordinator sends ABORT to the prepared subordinates)",
                   facts::PromptnessPromised, facts::TransactionPrepared, facts::TransactionAborted,
                   facts::TransactionFinished, facts::Crashed);

}  // namespace
}  // namespace invariants::prompt_abort
