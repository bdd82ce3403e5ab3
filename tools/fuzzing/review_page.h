// Review page: the reviews of a merge as one HTML file. It has no script and needs no network.
#pragma once

#include <string>
#include <vector>

#include "tools/fuzzing/pace.h"
#include "tools/fuzzing/review.h"
#include "tools/fuzzing/sightings.h"

namespace tools {

// `sightings` includes the reviewed campaigns. `page` is the path that the page will have: its links and commands lead
// from there to `corpus`. `code` is the exit code of the merge.
std::string ReviewPage(const std::vector<Review>& reviews, const Sightings& sightings, const Pace& pace,
                       const std::string& corpus, const std::string& page, int code);

}  // namespace tools
