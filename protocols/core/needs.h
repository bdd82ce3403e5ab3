// Needs: the assumptions about its environment under which a configured protocol keeps its promises. Swarms draw
// clocks, clients and faults that satisfy them, and a verdict names any that was not met.
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <string_view>

#include "protocols/core/types.h"

namespace core {

// The nodes without which no request can be served. The default claims nothing but the one node that a caller asks.
struct NeededNodes {
  std::uint32_t nodes = 1;          // that run and are connected, including the one that is asked
  bool majority_of_voters = false;  // of the membership that the nodes announce (facts::MembershipAdopted)
  bool operator==(const NeededNodes&) const = default;
};

// A tracing backend's promise about its answers to queries, with the faults that it tolerates. An answer is whole if it
// has every span that was acknowledged before its query was sent.
struct AnswerPromise {
  static constexpr Duration kAtOnce{}, kInTheEnd = Duration::max();
  static constexpr std::uint32_t kAny = std::numeric_limits<std::uint32_t>::max();

  // How long after its acknowledgement an answer may still lack a span, even during faults.
  Duration whole_within = kInTheEnd;
  // The end is at least this long after the faults. The backend's timeouts and links give a horizon too.
  Duration horizon{};
  // How many different nodes may crash during a run. With more, nothing is promised.
  std::uint32_t crashes = kAny;
  // How many nodes may be gone for good, with their disks, while the others still serve every export and query.
  std::uint32_t lost_nodes = 0;
  // False: it serves only while its wall clocks are about right, so a swarm moves no clock.
  bool survives_wrong_clocks = true;
  // False: answers may lack the spans of a node that has stopped gracefully, until it returns.
  bool whole_during_stops = true;
  // A graceful stop is no crash once the node has drained. The binding sets this for a node with `Drain`.
  bool drains = false;
};

struct Needs {
  // The bound on the drift of monotonic clocks, in parts per million. Empty: no promise depends on clocks.
  std::optional<std::uint32_t> drift;
  // The maximum number of concurrent clients. Empty: any number.
  std::optional<std::uint32_t> clients;
  // The maximum number of requests in progress. Further requests wait, and client timeouts must allow for that.
  std::uint64_t room = std::numeric_limits<std::uint32_t>::max();
  // The bound on a reply's delay, including its sync. Beyond it, timeouts abort healthy operations. Empty: no bound.
  std::optional<Duration> answer{};
  std::string_view timeout{};  // the name of the parameter that sets `answer`
  // How long a request may take without any fault, if it needs many rounds or waits for others. 0: one round.
  Duration request{};
  // While `answer` holds and no packet is lost, an idle cluster keeps its leader. Checked by stable-leader.
  bool keeps_leader = false;
  // How many keys or spans a lagging node receives per round trip, if it shows no progress until it has all. 0: it
  // does.
  std::uint32_t chunk = 0;
  // Why this configuration may prevent progress on any network, beginning with the parameter's name. Empty: it does
  // not.
  std::string_view obstacle{};
  // The interval of an idle cluster's messages. Checked by messages-per-request. 0: the protocol has no such budget.
  Duration heartbeat{};
  // A client may ask any member, and need not find a leader. Checked by member-serves.
  bool every_member_serves = false;
  // A member answers its clients even if it reaches no other member. Checked by minority-serves.
  bool minority_serves = false;
  // A minority of a view stops issuing updates within the recovery timeout. Checked by minority-stops.
  bool minority_stops = false;
  // A steady leader sends a lagging member at least this many entries a round. Checked by member-catches-up. 0: the
  // protocol promises no such pace.
  std::uint32_t catch_up_batch = 0;
  // No member deposes a leader that a majority still hears, as with Raft's pre-vote. Checked by leader-kept.
  bool resists_disruption = false;
  // Healthy members exchange their updates within the recovery timeout. Checked by member-learns and bounded-repeats.
  bool exchanges_updates = false;
  // A member answers a read from its own copy of the store. Checked by latest-read.
  bool reads_own_copy = false;
  // A failure detector probes its members in turn. These are its longest probe and its longest suspicion. Checked by
  // swim-detection-time and swim-no-false-suspicion. 0: the protocol states no such times.
  Duration probe{}, suspicion{};
  // Undisturbed nodes act at once, and not at their next timeout. They refuse their waiting clients in a new epoch,
  // campaign when told to take over, pass an abort on, and renew their sessions. Checked by the invariants that
  // docs/reference/liveness.md lists under "Prompt nodes".
  bool is_prompt = false;
  // While fewer nodes run, an attempt at a stopped one counts towards an outage. An export is a write.
  NeededNodes write_quorum{}, read_quorum{};
  // The entries that a log keeps behind its snapshot, and the parameter that sets this. Empty: it keeps all.
  std::optional<std::uint32_t> kept_entries{};
  std::string_view keeps{};
  // Set for a backend that only its answers can judge (protocols/backend/backend.h).
  std::optional<AnswerPromise> answers{};
  // The slowest answer may take this long, if the usual one keeps to `answer`. Unset: no longer than that.
  std::optional<Duration> slowest_answer{};

  Needs& Prompt() {
    is_prompt = true;
    return *this;
  }

  // The parameter `name` allows an answer to take this long. The strictest such parameter is kept.
  Needs& AnswerWithin(Duration allowed, std::string_view name) {
    if (slowest_answer && *slowest_answer > allowed) slowest_answer = allowed;
    if (answer && *answer <= allowed) return *this;
    answer = allowed;
    slowest_answer.reset();
    timeout = name;
    return *this;
  }
};

// Candidates whose timeouts hardly differ split the vote again and again (Raft, §5.2 and §9.3).
inline bool IsNarrow(const Between& election_timeout) {
  return election_timeout.max < election_timeout.min + election_timeout.min / 2;
}
inline constexpr std::string_view kNarrowElectionTimeout = "election_timeout is too narrow a range to end split votes";

}  // namespace core
