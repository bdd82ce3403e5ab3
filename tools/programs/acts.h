// Acts: the actions of a program or its machine, as data. An entry of the timeline has one as its detail
// (sim::Entry::Kind::kOfMachine). All texts in them are printable.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>

#include "sim/faults/roles.h"
#include "sim/programs/machine.h"

namespace tools::programs {

namespace acts {

struct Sends {
  struct Segment {
    sim::programs::Packet::Kind kind{};
    std::uint16_t from_port = 0;
    std::uint16_t to_port = 0;
    std::uint64_t size = 0;
  };
  std::uint32_t to = 0;
  std::string message;             // the text of the whole message
  std::string payload;             // an excerpt of the bytes that the program has sent
  std::optional<Segment> segment;  // none: a line of Maelstrom's protocol, or a call
};
struct Logs {
  std::string line;
};
struct TakesRole {
  sim::Role role{};
};
struct UsesFile {
  sim::programs::FileAction file;  // its paths are relative, if they lie in the node's folder
  sim::programs::SyncFate::Kind fate = sim::programs::SyncFate::Kind::kDone;
};
struct Loses {
  sim::programs::LostChange change;
};
struct LosesPower {
  std::uint64_t lost = 0;
  std::uint64_t unsynced = 0;
};
struct IsKilled {};
struct Exits {
  sim::programs::Exit exit;
};
struct EndsOperation {
  std::uint64_t sequence = 0;
  std::string error;
};
// The operator's work on the node.
struct Operates {
  std::string text;      // such as "runs `initdb`"
  bool is_step = false;  // a command or its output
};
struct Stalls {
  int thread = 0;
  sim::programs::Stall stall;
};

// Anything of which no tool needs more than its words.
struct Other {
  std::string text;
};

}  // namespace acts

using Act = std::variant<acts::Sends, acts::Logs, acts::TakesRole, acts::UsesFile, acts::Loses, acts::LosesPower,
                         acts::IsKilled, acts::Exits, acts::EndsOperation, acts::Other, acts::Operates, acts::Stalls>;

// Follows the node's name: "exits with status 3".
std::string WordsOf(const Act& act);
// "with status 3" or "of SIGSEGV".
std::string CauseOfExit(sim::programs::Exit exit);

// As core::Details has it.
inline int StatusOf(sim::programs::Exit exit) { return exit.signal == 0 ? exit.code : -exit.signal; }

}  // namespace tools::programs
