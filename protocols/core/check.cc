#include "protocols/core/check.h"

#include <cstdio>
#include <string>

#include "protocols/core/failed_check.h"
#include "protocols/core/guard.h"

namespace core {
namespace {

thread_local int catchers = 0;

}  // namespace

CatchChecks::CatchChecks() { ++catchers; }
CatchChecks::~CatchChecks() { --catchers; }

CheckContext& ThisThreadsCheckContext() {
  thread_local CheckContext context;
  return context;
}

void CheckFailed(const char* condition, const char* file, int line) {
  if (crashes::IsGuarded()) crashes::FailAssertion("CHECK", condition, file, static_cast<unsigned>(line));
  const std::string what = "CHECK(" + std::string(condition) + ") failed at " + file + ":" + std::to_string(line);
  if (catchers > 0) throw FailedCheck(what);
  std::fflush(stdout);
  crashes::Fail(what);
}

}  // namespace core
