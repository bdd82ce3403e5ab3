// FailedCheck: thrown by a failing CHECK while its thread has a CatchChecks, instead of ending the process. A caller
// whose runs may well fail a CHECK then loses only that run.
#pragma once

#include <stdexcept>

namespace core {

struct FailedCheck : std::logic_error {
  using std::logic_error::logic_error;
};

// The engine has detected that a node violates the contract in docs/protocols/writing-a-protocol.md.
struct BrokenContract : std::logic_error {
  using std::logic_error::logic_error;
};

class CatchChecks {
 public:
  CatchChecks();
  ~CatchChecks();
  CatchChecks(const CatchChecks&) = delete;
  CatchChecks& operator=(const CatchChecks&) = delete;
};

}  // namespace core
