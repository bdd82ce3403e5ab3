#include "invariants/examples.h"

#include <memory>

#include "invariants/invariant.h"

namespace invariants {
namespace {

// Whether the invariant made at least one check on the example and reached the expected verdict.
bool Judges(const Invariant& invariant, void (*tell)(Story&), bool violated) {
  const std::unique_ptr<Monitor> monitor = invariant.make();
  Story story(*monitor);
  tell(story);
  return monitor->judged > 0 && monitor->violation.empty() != violated;
}

}  // namespace

std::vector<std::string> MisjudgedExamples() {
  std::vector<std::string> misjudged;
  for (const Invariant& invariant : Catalogue()) {
    const std::string name(invariant.name);
    if (!Judges(invariant, invariant.accepted, false))
      misjudged.push_back(name + " does not judge and accept its first story");
    if (!Judges(invariant, invariant.rejected, true)) misjudged.push_back(name + " does not reject its second story");
  }
  return misjudged;
}

}  // namespace invariants
