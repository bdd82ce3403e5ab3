// FailedCheck: what a CHECK throws when it fails while its thread has a CatchChecks, instead of ending the process. For
// whoever makes runs that may well trip over one: it costs them that run.
#pragma once

#include <stdexcept>

namespace core {

struct FailedCheck : std::logic_error {
  using std::logic_error::logic_error;
};

// The engine has caught a node at something that protocols/README.md forbids.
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
