// Assumptions: each condition on a plan's settings under which a guarantee holds, stated once and with a name.
//
// A guarantee lists its assumptions (tools/binding/applicability/guarantees.h). The selection of invariants, the report
// and the manual all read that list, so a run that breaks one can say which. For example, a loss of 1 % breaks
// kLosslessMembers, and the report then says that stable-leader needs links without loss.
//
// Whether a bandwidth is far above the load shows only in the run. So a plan meets kShortQueues provisionally, and the
// run loses those guarantees at the first packet that waits too long (Plan::provisional).
//
// Several conditions say that a timeout suits the links. They differ in the harm of one late answer:
//
//   condition                 compares                                  because
//   kLongestAnswerInTime      the longest answer with Needs::answer     one late heartbeat deposes a leader
//   kUsualAnswerInTime        the usual answer with it                  a rare election only delays the work
//   kUsualAnswerWithinTwice   half of the usual answer with it          only the time under a steady leader counts
//   kPatientCallers           three requests with the callers' timeout  a request may wait for another, and be resent
//   kAnswerBeforeTimeout      AnswerWithin with that timeout            each timeout counts, and not only their share
//
// Three more decide no guarantee. BrokenForSpread needs the longest answer in time, but ignores a timer's
// slack. ShortTimeout (tools/running/timeouts.h) gives a hint on the same grounds, without syncs that nobody
// awaits. CaveatsOfClients excuses a stall only if even the usual request times out.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <string_view>

namespace sim {

struct Plan;

struct Assumption {
  // The part of a run that can break it. A report names the first kind always, and the second with --verbose.
  enum class Of : std::uint8_t { kSetting, kKindOfRun, kProtocol };

  std::string_view name;  // for JSON
  std::string_view need;  // completes "it needs …"
  std::string_view why;   // a sentence on why no guarantee can do without it
  // Null if the plan does not tell, as for the components of tiers.
  bool (*is_met)(const Plan&) = nullptr;
  Of of = Of::kSetting;
};

// A fact that a run lacks, with an assumption that the run breaks. No invariant that needs the fact judges that run.
struct Exclusion {
  const char* fact = nullptr;  // an invariants::FactTag
  const Assumption* broken = nullptr;
  bool operator==(const Exclusion&) const = default;
};

// Null if the plan meets them all.
const Assumption* FirstBroken(const Plan& plan, std::initializer_list<const Assumption*> assumptions);
bool MeetsAll(const Plan& plan, std::initializer_list<const Assumption*> assumptions);

// The scenario does not name the invariant in `expect.without`.
extern const Assumption kNotLeftOut;

// --- the cluster ---
extern const Assumption kSteadyConfig;
extern const Assumption kNoObstacle;
extern const Assumption kKnownRecoveryTimeout;
extern const Assumption kNoTiers;
extern const Assumption kSyncedDisks;
extern const Assumption kProtectedDisks;
extern const Assumption kSmallDrift;
extern const Assumption kDriftWithinLease;

// --- the links between members ---
extern const Assumption kLosslessMembers;
extern const Assumption kBoundedLoss;
extern const Assumption kModerateLoss;
extern const Assumption kLightLoss;
extern const Assumption kShortQueues;
extern const Assumption kOnceInOrder;
extern const Assumption kLongestAnswerInTime;
extern const Assumption kUsualAnswerInTime;
extern const Assumption kUsualAnswerWithinTwice;
extern const Assumption kSyncWithinSilence;

// --- the callers ---
extern const Assumption kClients;
extern const Assumption kNoOrders;
extern const Assumption kCallers;
extern const Assumption kDirectCallers;
extern const Assumption kLightLossOfCallers;
extern const Assumption kShortQueuesOfCallers;
extern const Assumption kPerfectLinksOfCallers;
extern const Assumption kFewEndpoints;
extern const Assumption kRoomForCallers;
extern const Assumption kPatientCallers;
extern const Assumption kAnswerBeforeTimeout;
extern const Assumption kCallersMoveOn;

// --- a backend with readers; only the run can break these (promise_watch.h) ---
extern const Assumption kWithinPromise;
extern const Assumption kNoGracefulStop;

}  // namespace sim
