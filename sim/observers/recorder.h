// Recorder: the recording of a run, with a line for each thing that happens.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/observers/entry.h"
#include "sim/run_options.h"

namespace sim {

struct Recorder {
  const RunOptions& options;
  std::vector<std::string> lines{};
  std::vector<Entry> entries{};  // those that the timeline has not taken yet

  [[nodiscard]] bool Wants(std::uint64_t event) const { return event >= options.record_from_event; }
  void Add(std::uint64_t event, core::Duration now, Entry entry);
  void Add(std::uint64_t event, core::Duration now, const EntrySource& source);
};

}  // namespace sim
