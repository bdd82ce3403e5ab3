// A released program may register a Protocol whose runs give only a recording, in the wording of commit 92c520c9.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/observers/entry.h"
#include "sim/report.h"

namespace tools {

// By event, from 0. Only facts get their kind and their node.
std::vector<std::vector<sim::Entry>> EntriesOfRecording(const sim::Report& report);

}  // namespace tools
