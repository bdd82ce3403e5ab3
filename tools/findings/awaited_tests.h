// AwaitedTests: the tests of a finding that no run after its fix has tried yet.
//
// A name may have a random part, as "TestPay/order=6efd10" does. A name that differs only in its numbers then takes
// its place, but only if such names change from run to run. So "TestPay/size=1024" never stands for
// "TestPay/size=4096".
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/programs/report.h"

namespace tools::programs {

// unittest names a fixture, such as "setUpClass (shop.Shop)", only if it fails.
bool IsFixture(const std::string& name);

class AwaitedTests {
 public:
  explicit AwaitedTests(const std::vector<std::string>& tests);

  // The names are those of a run that has ended.
  void Add(const sim::programs::TestNames& names);
  // Empty: all were tried.
  [[nodiscard]] std::string First() const { return similar_.empty() ? "" : similar_.begin()->first; }

 private:
  std::map<std::string, std::set<std::string>> similar_;  // for each awaited test, such names of an earlier run
};

}  // namespace tools::programs
