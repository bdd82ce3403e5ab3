// Folding: finds the steps of an explanation that belong to a consensus layer that is not to blame.
//
// A consensus layer is an inner node that may announce LeaderElected. It stays unfolded if a violated invariant
// * listens to a fact of consensus, such as Committed;
// * listens to no fact of the nodes outside the layer, as with linearizability, progress or a crash; or
// * listens to a fact of the layer that the violating event announced.
#pragma once

#include <string_view>

#include "tools/reports/explaining/explanation.h"

namespace tools {

// Sets `folded_layer`, and `folded` of the steps. The report must have a timeline.
void FoldConsensus(Explanation& explanation);

// Whether the entry is a fact of consensus, such as Committed.
bool AnnouncesConsensus(const sim::Entry& entry);
// "service.log" is in the layer "service".
bool IsFieldOfLayer(std::string_view field, std::string_view layer);

}  // namespace tools
