#include "tools/findings/awaited_tests.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"

namespace tools::programs {
namespace awaited_tests {
namespace {

// Each run of hexadecimal digits becomes one '#'.
std::string WithoutNumbers(const std::string& name) {
  std::string rest;
  for (const char letter : name) {
    const bool is_digit = absl::ascii_isxdigit(letter);
    if (!is_digit || !rest.ends_with('#')) rest += is_digit ? '#' : letter;
  }
  return rest;
}

// unittest names neither a fixture nor a subtest that passes.
bool HasTried(const sim::programs::TestNames& names, const std::string& test) {
  if (names.tried.contains(test) || names.skipped.contains(test)) return names.tried.contains(test);
  if (const std::size_t end = test.find(") "); end != std::string::npos)
    return names.tried.contains(test.substr(0, end + 1));
  if (!IsFixture(test)) return false;
  const std::string scope = test.substr(test.find('('), test.size() - test.find('(') - 1);
  return std::ranges::any_of(names.tried, [&](const std::string& one) {
    return absl::StrContains(one, scope + ".") || one.ends_with(scope + ")");
  });
}

// Each set has a name that the other lacks. A test that some runs skip does not cause that.
bool AreRenamed(const std::set<std::string>& before, const std::set<std::string>& after) {
  return !std::ranges::includes(before, after) && !std::ranges::includes(after, before);
}

}  // namespace
}  // namespace awaited_tests

bool IsFixture(const std::string& name) {
  return (name.starts_with("setUp") || name.starts_with("tearDown")) && name.ends_with(')') &&
         absl::StrContains(name, '(');
}

AwaitedTests::AwaitedTests(const std::vector<std::string>& tests) {
  for (const std::string& test : tests) similar_.try_emplace(test);
}

void AwaitedTests::Add(const sim::programs::TestNames& names) {
  using awaited_tests::WithoutNumbers;
  for (auto& [test, before] : std::exchange(similar_, {})) {
    if (awaited_tests::HasTried(names, test)) continue;
    const std::string form = WithoutNumbers(test);
    std::set<std::string> now;
    std::ranges::copy_if(names.tried, std::inserter(now, now.end()),
                         [&](const std::string& name) { return WithoutNumbers(name) == form; });
    if (names.skipped.contains(test) || !awaited_tests::AreRenamed(before, now))
      similar_[test] = std::move(now.empty() ? before : now);
  }
}

}  // namespace tools::programs
