// Details: the data of a violation, or of an undecided check, that the tools need besides its sentence. All is
// optional.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocols/core/fingerprint.h"
#include "protocols/core/types.h"

namespace core {

struct Details {
  // How the work that is pending at the end of a run has fared in the closing phase.
  enum class Work : std::uint8_t { kNone, kStalled, kShrinking };

  std::vector<NodeId> nodes{};          // whose last facts are compared; empty: those that the sentence names
  std::optional<std::uint64_t> key{};   // that was read wrongly
  std::vector<std::uint64_t> values{};  // of the writes to that key that show it
  Duration settle_needed{};             // with this `run.settle`, the check could be decided
  std::optional<Fingerprint> span{};    // that the sentence names; the tools put its id in place of this fingerprint

  // The rest is about crashes and other failures of a process.
  // Tells failures of one invariant apart: "panic: entry * is missing". Stored causes are named after it.
  std::string signature{};
  bool is_slow = false;                // the crash costs far more processor time than an event
  std::optional<Duration> cause_at{};  // since then the node has failed to start
  std::optional<int> exit_status{};    // or minus the number of the fatal signal
  std::string unquoted{};  // the sentence without the lines that it quotes from a log; empty: it quotes none

  std::vector<RequestId> requests{};  // whose results prove a violation of a workload
  Work work{};                        // kNone: more time would not change the ruling
  std::vector<std::string> tests{};   // of a program, which failed; the first may have caused the others
  std::string assertion{};            // the name of a program's assertion that failed

  // Of a program's crash, which may come long before its violation.
  std::vector<std::string> stack{};  // becomes sim::Violation::stack
  std::uint64_t crash_event = 0;     // in which the process died; 0: none did

  bool is_hopeless = false;      // of an undecided ruling: no further time, of the run or of a search, can decide it
  bool is_short_answer = false;  // an answer of the first of `nodes` lacks `span`
};

}  // namespace core
