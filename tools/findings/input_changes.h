// Input changes: finds the real file that has made a run of programs differ from its recording.
//
// Many inputs may differ without effect, such as the time of a library. The suspects are those that a node got while
// its run was still the recorded one. A file that has appeared or vanished weighs most, and a time or a listing least.
// Among equals the last one is the likeliest, since the run has outlived the others.
#pragma once

#include <string>

#include "scenarios/format/seed_file.h"

namespace tools {

// "the first differing call is n0's call 213, openat: /usr/share/zoneinfo is missing". The report has a trail and
// another digest. Empty: the seed file is older than the recording of inputs, or the cause is known otherwise.
std::string InputBehindDifference(const scenarios::LoadedSeed& seed, const faultline::scenarios::Platform& now,
                                  const sim::Report& report);

// Whether a file has other contents than in the recording, or was not read then.
bool ReadsOtherContents(const faultline::scenarios::Platform& recorded, const faultline::scenarios::Platform& now);

// Whether a file beside the scenario now exists that the recorded run looked for in vain.
bool FindsAnAbsentFile(const faultline::scenarios::Platform& recorded, const faultline::scenarios::Platform& now);

}  // namespace tools
