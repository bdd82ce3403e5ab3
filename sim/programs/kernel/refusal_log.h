// RefusalLog: the last calls that failed here and might succeed on a real Linux. They may explain a failed start.
#pragma once

#include <string>
#include <vector>

#include "sim/programs/kernel/call.h"

namespace sim::programs {

class RefusalLog {
 public:
  void Note(const Call& call, Result result);
  void Clear() { texts_.clear(); }
  [[nodiscard]] const std::vector<std::string>& texts() const { return texts_; }

 private:
  std::vector<std::string> texts_;  // the last one comes last
};

}  // namespace sim::programs
