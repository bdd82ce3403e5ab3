// The search as a property test: the invariants hold for any drawn cluster, network, load and faults.
#include "ledger.h"

#include "gtest/gtest.h"
#include "rapidcheck/gtest.h"
#include "tools/rapidcheck.h"

namespace {

RC_GTEST_PROP(Ledger, KeepsItsPromises, ()) {
  const scenarios::SeedFile run = *tools::AnyRunOf("ledger");
  RC_ASSERT(tools::ViolatedBy(run) == "");
}

}  // namespace
