// As in faultline itself, runs of scenarios use the faster tracer. Machines that a test makes itself use ptrace, unless
// the last argument is --inside.
#include <cstdio>
#include <string>
#include <string_view>

#include "gmock/gmock.h"
#include "sim/programs/inside.h"

int main(int count, char** arguments) {
  constexpr int kSkipped = 77;
  sim::programs::PrepareInside(arguments);
  testing::InitGoogleMock(&count, arguments);
  if (arguments[count - 1] != std::string_view("--inside")) return RUN_ALL_TESTS();

  if (const std::string why_not = sim::programs::WhyNotInside(); !why_not.empty()) {
    std::puts(why_not.c_str());
    return kSkipped;
  }
  int status = 1;
  const std::string why_given_up = sim::programs::RunInside([&] { status = RUN_ALL_TESTS(); }, [] {});
  std::puts(why_given_up.c_str());
  return why_given_up.empty() ? status : 1;
}
