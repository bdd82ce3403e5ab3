// A property without any test framework: without_framework PROTOCOL SCENARIO
#include <span>
#include <string>

#include "tools/rapidcheck.h"

int main(int argc, char** argv) {
  const std::span<char*> words(argv, static_cast<std::size_t>(argc));
  const auto holds = [&] { return tools::ViolatedBy(*tools::AnyRunOf(words[1], words[2])); };
  return argc == 3 && rc::check(holds) ? 0 : 1;
}
