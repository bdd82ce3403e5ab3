// The log of the facts that a node announced during one start: `facts.1`, `facts.2` and so on in its data folder.
//
// Real clocks cannot order the facts of different nodes, but causality can (Lamport, "Time, Clocks, and the Ordering of
// Events", 1978). Each frame carries the position of its sender's log, and the receiver logs that before it acts.
//
// A file is kFactLogMagic, followed by blocks. A block is its length (4 bytes) and its contents, each followed by its
// CRC-32C. The first block holds a FactLogHeader, and the others hold the entries of whole events, all in wire form. A
// block is written before any later output or record leaves the process. It is not synced, so a log survives a kill,
// but not a power failure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "protocols/core/params.h"
#include "tools/runtime/identity.h"

namespace tools::runtime {

inline constexpr std::string_view kFactLogMagic = "faultline facts 1\n";
inline constexpr std::string_view kFactLogPrefix = "facts.";
// Holds the number of the last start as text, even if that start kept no log.
inline constexpr std::string_view kLastStartFile = "last_start";

inline std::string FactLogName(std::uint64_t start) { return std::string(kFactLogPrefix) + std::to_string(start); }

struct FactLogHeader {
  Identity identity;
  std::uint64_t folder{};  // the random id of the data folder
  std::uint64_t start{};
  std::vector<core::Parameter> parameters;
  std::vector<std::string> names, shapes;  // of the alternatives of the node's Fact
  bool kill_loses_facts{};                 // see Description
  std::uint32_t log{};                     // random, and never 0
  std::string boot{};                      // the kernel's id of this boot; empty: unknown
  std::uint64_t previous_bytes{};          // the size of the previous start's log
};

struct LogPosition {
  std::uint64_t start{};
  std::uint64_t entries{};
  std::uint32_t log{};  // 0 if the node keeps no log
  bool operator==(const LogPosition&) const = default;
};

// Later entries happened after that node's log had reached this position.
struct Heard {
  std::uint32_t from{};
  LogPosition position;
};

// The last entry after a shutdown. It shows that the log is complete.
struct Stopped {};

// The string is the wire form of a Fact.
using FactLogEntry = std::variant<std::string, Heard, Stopped>;

}  // namespace tools::runtime
