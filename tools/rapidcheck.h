// RapidCheck: runs as test data, for a project's own GoogleTest suite.
//
//   RC_GTEST_PROP(Ledger, KeepsItsPromises, ()) {
//     const scenarios::SeedFile run = *tools::AnyRunOf("ledger");
//     RC_ASSERT(tools::ViolatedBy(run) == "");
//   }
//
// Each run is drawn like a swarm's: cluster, network, disks, clocks, configuration, load, faults and their sizes.
// A failing run is shrunk and saved as a seed file. The test prints its story, and the command that repeats it.
#pragma once

#include <rapidcheck.h>  // in quotes, the name would find this file

#include <concepts>
#include <cstdint>
#include <ostream>
#include <string>
#include <vector>

#include "tools/commands/failed_property.h"
#include "tools/shrinking/drawn_run.h"

namespace tools {

inline rc::Gen<scenarios::SeedFile> AnyRunOf(const std::string& protocol, const std::string& scenario = "swarm",
                                             const std::vector<std::string>& overrides = {}) {
  if (auto saved = internal::RunToReplay(protocol, scenario)) return rc::gen::just(*std::move(saved));
  return rc::gen::shrink(rc::gen::map(rc::gen::noShrink(rc::gen::arbitrary<std::uint64_t>()),
                                      [=](std::uint64_t seed) { return DrawRun(protocol, seed, scenario, overrides); }),
                         [](const scenarios::SeedFile& run) {
                           return rc::seq::filter(rc::seq::fromContainer(SmallerRuns(run)), &Finishes);
                         });
}

}  // namespace tools

namespace faultline::scenarios {

// RapidCheck calls it once, with its final counterexample. It is a template so that a user's own overload wins.
template <std::same_as<SeedFile> Run>
void showValue(const Run& run, std::ostream& out) {  // NOLINT(readability-identifier-naming): RapidCheck's name
  std::string option;                                // so that the command repeats only this property
#ifdef GTEST_TEST
  if (const auto* test = ::testing::UnitTest::GetInstance()->current_test_info())
    option = std::string("--gtest_filter=") + test->test_suite_name() + "." + test->name();
#endif
  out << ::tools::internal::ReportFailedProperty(run, option);
}

}  // namespace faultline::scenarios
