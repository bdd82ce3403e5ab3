// Links the collectors into one chain from the applications to the backend.
//
// A scenario allows only one path to its backend. So the chain takes one route through each collector, and the notes
// name every route that it leaves out.
#pragma once

#include <string>
#include <vector>

#include "tools/import/routes.h"

namespace tools::importing {

struct Hop {
  std::string name;            // of the tier
  const Collector* collector;  // null: it stands in for a balancer's members, which no file describes
  Route route{};
};

std::vector<Hop> LinkCollectors(const std::vector<Collector>& collectors, const ImportOptions& options,
                                Findings& findings);

}  // namespace tools::importing
