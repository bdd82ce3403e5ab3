#include "sim/programs/kernel/refusal_log.h"

#include <sys/syscall.h>

#include <algorithm>
#include <cerrno>
#include <system_error>

namespace sim::programs {
namespace {

constexpr std::size_t kMostRefusals = 5;

bool IsRefusal(const Call& call, int error) {
  // The C library tries these in every process, and does without them.
  if (call.number == SYS_rseq || call.number == SYS_clone3) return false;
  if (!call.context.limit.empty()) return error != EAGAIN;
  if (error != ENOENT && (call.number == SYS_access || call.number == SYS_faccessat || call.number == SYS_faccessat2))
    return false;
  if (error == ENOENT)
    return call.path.starts_with("/proc/") || call.path.starts_with("/sys/") || call.path.starts_with("/dev/");
  constexpr std::array kErrors{ENOSYS,          EPERM,       EACCES,      EROFS,         EOPNOTSUPP, EAFNOSUPPORT,
                               EPROTONOSUPPORT, ENOPROTOOPT, ENETUNREACH, EADDRNOTAVAIL, EMFILE};
  return std::ranges::count(kErrors, error) > 0;
}

std::string_view RemedyOf(const Call& call, int error) {
  if (!call.context.limit.empty()) return call.context.limit;
  if (error == EROFS) return "add the folder to `volumes`";
  if (error == ENETUNREACH || error == EADDRNOTAVAIL) return "only the nodes' addresses and loopback exist";
  return error == EPERM ? "programs have no privileges" : "";
}

}  // namespace

void RefusalLog::Note(const Call& call, Result result) {
  const auto error = static_cast<int>(-result);
  if (result >= 0 || !IsRefusal(call, error)) return;
  std::string text = CallName(call.number) + (call.path.empty() ? "" : " " + call.path) + ": " +
                     std::generic_category().message(error);
  if (const std::string_view remedy = RemedyOf(call, error); !remedy.empty()) text.append(" (").append(remedy) += ')';
  std::erase(texts_, text);
  if (texts_.size() == kMostRefusals) texts_.erase(texts_.begin());
  texts_.push_back(std::move(text));
}

}  // namespace sim::programs
