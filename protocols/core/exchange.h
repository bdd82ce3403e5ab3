// Exchange: the export or query that a message between nodes belongs to. The simulator times its way.
#pragma once

#include <cstdint>

namespace core {

struct Exchange {
  std::uint64_t sequence = 0;  // unique for its caller
  bool is_query = false;
  bool is_answer = false;
};

}  // namespace core
