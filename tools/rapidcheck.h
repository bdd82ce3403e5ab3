// RapidCheck: runs as test data, for a project's own GoogleTest suite.
//
//   RC_GTEST_PROP(Ledger, KeepsItsPromises, ()) {
//     const scenarios::SeedFile run = *tools::AnyRunOf("ledger");
//     RC_ASSERT(tools::ViolatedBy(run) == "");
//   }
//
// Each run is drawn like a swarm's: cluster, network, disks, clocks, configuration, load, faults and their sizes.
// A failing run is shrunk and saved as a seed file. The test prints its story, and the command that repeats it.
// When the test ends, its runs are also judged together, so that it fails wherever `fuzz` does.
#pragma once

#include <rapidcheck.h>  // in quotes, the name would find this file

#include <concepts>
#include <cstdint>
#include <iostream>
#include <ostream>
#include <string>
#include <vector>

#include "tools/properties/campaign.h"
#include "tools/properties/drawn_run.h"
#include "tools/properties/failure.h"
#include "tools/properties/program_end.h"
#include "tools/properties/saved_run.h"

namespace tools {

inline rc::Gen<scenarios::SeedFile> AnyRunOf(const std::string& protocol, const std::string& scenario = "swarm",
                                             const std::vector<std::string>& overrides = {}) {
  const property_tests::Target target{protocol, scenario, overrides};
  if (auto saved = property_tests::TakeSavedRun(target)) return rc::gen::just(*std::move(saved));
  // RapidCheck's own numbers have fewer bits at small sizes. Its first case has the size 0.
  return [target](rc::Random random, int size) {
    return rc::shrinkable::shrinkRecur(
        property_tests::DrawCase(target, random.next(), size == 0), [](const scenarios::SeedFile& run) {
          return rc::seq::filter(rc::seq::fromContainer(property_tests::ShrinksOf(run)), &property_tests::KeepsFailure);
        });
  };
}

namespace property_tests {

#ifdef GTEST_TEST
// A listener may still fail the test that has just ended (GoogleTest's advanced guide, "Generating Failures in
// Listeners").
class CampaignListener : public ::testing::EmptyTestEventListener {
  void OnTestProgramStart(const ::testing::UnitTest& /*tests*/) override {
    JudgeAtExit();
  }  // not if it only lists them
  void OnTestEnd(const ::testing::TestInfo& test) override {
    const CampaignEnd end = EndCampaign();
    if (test.result()->Failed()) return;
    if (end.exit_code == 0) {
      std::cout << end.text;
    } else {
      ADD_FAILURE_AT(test.file(), test.line()) << end.text;
    }
  }
};
inline const bool kJudgesEachTest =
    (::testing::UnitTest::GetInstance()->listeners().Append(new CampaignListener), true);
#else
inline const bool kJudgesAtExit = (JudgeAtExit(), true);
#endif

}  // namespace property_tests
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
  out << ::tools::property_tests::ReportFailure(run, option);
}

}  // namespace faultline::scenarios
