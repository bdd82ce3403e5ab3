// Idle settings: the --set options of `replay` that change no event of a seed file's run.
//
// A file that still fails seems to refute a fix. That is wrong if the file is too small for the setting to matter.
#pragma once

#include <atomic>
#include <string>
#include <vector>

#include "sim/report.h"

namespace tools {

// A sentence for each of `sets` without which the file has the digest of `report`. It makes one run for each.
std::vector<std::string> IdleSettings(const std::string& file, const std::vector<std::string>& sets,
                                      const sim::Report& report, std::atomic<bool>* stop);

}  // namespace tools
