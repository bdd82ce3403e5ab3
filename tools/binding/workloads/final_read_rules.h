// FinalReadRules: which keys the final reads take, which healed servers must serve them, and how long those may take.
// The readers of all workloads follow these rules.
//
// Each server must serve every read. A stale result is tried again, until its server has had time to catch up. In some
// systems only the leader serves. So if exactly one server has finished and still serves, a refusal or a redirection is
// enough from the others. Silence is not.
//
// After each failure, a server that has finished is asked again. That shows whether it has lost its office since:
//
//   server   result    servers that have finished and still serve
//   n0       ok        n0
//   n1       refused   n0
//   n0       refused   n0
//   n1       ok        n0 n1
//   n2       refused   n0 n1
//   n0       refused   n1, so n2 may refuse
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "protocols/core/types.h"

namespace tools {

class FinalReadRules {
 public:
  struct Times {
    core::Duration for_all{};        // the reads stop this long after they have begun
    core::Duration to_catch_up{};    // a server may return stale results for this long
    core::Duration to_serve{};       // once a server has finished, those that may refuse are tried for this long
    core::TrueTime catch_up_from{};  // the time to catch up begins no sooner
    // Servers that refuse twice while another one serves need no further time. This suits a system whose servers are
    // all up to date once one is.
    bool takes_refusals_at_once = false;
    bool asks_again = false;  // as above; seed files of 0.4.0 and protocols do without
  };
  struct Server {
    core::NodeId node{};
    bool has_answered = false;  // it has sent a client something during a final read
    bool is_excused = false;    // a fault has damaged its disk, so it may refuse to serve
    std::optional<core::TrueTime> stale_since{};
    std::optional<core::TrueTime> finished{};
    std::uint32_t refusals = 0;  // in a row, since some server has finished
  };

  // `changed` has the key of each change, in their order. Returns the 100 latest keys, the latest first, and then the
  // kept ones (promises.h).
  static std::vector<std::uint64_t> KeysToRead(const std::vector<std::uint64_t>& changed,
                                               const std::vector<std::uint64_t>& kept);
  // The client waits this long before its next read. `spent` is the time since the reads began.
  static core::Duration PauseAfter(bool succeeded, core::Duration spent);

  // Returns the place of the first server from `place` on, cyclically, that must still be asked.
  [[nodiscard]] std::optional<std::size_t> NextDue(std::size_t place, core::TrueTime now) const;
  // After a failed read: the place of a finished server that is to be asked again. They take turns.
  std::optional<std::size_t> NextToAskAgain();
  // A server has answered a read: with a value, which may be stale, or with a refusal.
  void NoteAnswer(Server& server, bool is_served);
  // Whether a stale result of a read that begins now is a violation.
  [[nodiscard]] bool MustBeFresh(const Server& server, core::TrueTime now) const;
  // Whether the server has neither finished nor a right to refuse.
  [[nodiscard]] bool Owes(const Server& server) const;

  Times times{};
  std::vector<Server> servers{};
  std::size_t asked_again = 0;  // the place of the last one
};

}  // namespace tools
