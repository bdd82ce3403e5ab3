// RapidCheck: runs as test data, for a project's own GoogleTest suite.
//
//   RC_GTEST_PROP(Ledger, KeepsItsPromises, ()) {
//     const scenarios::SeedFile run = *tools::AnyRunOf("ledger");
//     RC_LOG() << tools::Describe(run);
//     RC_ASSERT(tools::ViolatedBy(run) == "");
//   }
//
// Each run is drawn like a swarm's: cluster, network, disks, clocks, configuration, load, faults and their sizes.
// RapidCheck shrinks a failing run, as `faultline shrink` does, and prints a seed file.
#pragma once

#include <rapidcheck.h>  // in quotes, the name would find this file

#include <cstdint>
#include <string>
#include <vector>

#include "tools/shrinking/drawn_run.h"

namespace tools {

inline rc::Gen<scenarios::SeedFile> AnyRunOf(const std::string& protocol, const std::string& scenario = "swarm",
                                             const std::vector<std::string>& overrides = {}) {
  return rc::gen::shrink(rc::gen::map(rc::gen::noShrink(rc::gen::arbitrary<std::uint64_t>()),
                                      [=](std::uint64_t seed) { return DrawRun(protocol, seed, scenario, overrides); }),
                         [](const scenarios::SeedFile& run) {
                           return rc::seq::filter(rc::seq::fromContainer(SmallerRuns(run)), &Finishes);
                         });
}

}  // namespace tools
