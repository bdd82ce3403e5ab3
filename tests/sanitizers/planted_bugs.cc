// One bug each for the library's assertions, AddressSanitizer and UndefinedBehaviorSanitizer. The argument selects it.
#include <cstdio>
#include <limits>
#include <string_view>

#include "protocols/core/list.h"

int main(int argc, char** argv) {
  const std::string_view bug = argc > 1 ? argv[1] : "";
  core::List<int> list;
  list.reserve(8);  // the element after the last is allocated, so only a bounds check can report it
  list.push_back(std::numeric_limits<int>::max());
  if (bug == "past-the-end") std::printf("%d\n", list[list.size()]);
  if (bug == "overflow") std::printf("%d\n", list.front() + 1);
  if (bug == "after-free") {
    const int& first = list.front();
    list.reserve(1000);
    std::printf("%d\n", first);
  }
}
