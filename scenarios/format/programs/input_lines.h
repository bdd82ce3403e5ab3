// Input lines: the form in which a seed file records each question to a real file, and its answer.
//
//   3fa1 stat file,34567,1700000000 /etc/ld.so.cache
//   3fa1 read 9c2e… /etc/ld.so.cache
//   77b0 stat absent /usr/share/zoneinfo
//
// The first word is a mark of the node's digest. So a replay can tell whether it was still the same run when it asked.
#pragma once

#include <string>
#include <vector>

#include "sim/programs/inputs.h"

namespace scenarios {

struct InputLine {
  static constexpr const char *kStat = "stat", *kRead = "read", *kList = "list", *kAbsent = "absent";

  // The result has the root's name in `path`, and of `use` only the mark.
  static InputLine Parse(const std::string& text);
  [[nodiscard]] std::string Text() const;

  sim::programs::InputUse use{};
  std::string question{}, answer{}, root{}, path{};
  bool is_code = false;
};

// In the order of the run. It reads the files, to hash them.
std::vector<InputLine> InputLinesOf(const sim::programs::Inputs& inputs);

}  // namespace scenarios
