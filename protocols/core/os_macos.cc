// This file has been compiled (tests/systems/macos), but never run.
#ifdef __APPLE__

#include <dlfcn.h>
#include <fcntl.h>
#include <libproc.h>
#include <mach/mach.h>
#include <pthread.h>
#include <unistd.h>

#include <csignal>
#include <thread>

#include "protocols/core/os.h"

namespace core::os {
namespace {

struct TickOrder {
  pthread_t receiver;
  Ticker::Clock clock;
  std::chrono::milliseconds period;
  std::atomic<bool>* runs;
};

std::chrono::microseconds ProcessorTime(pthread_t thread) {
  thread_basic_info info{};
  mach_msg_type_number_t count = THREAD_BASIC_INFO_COUNT;
  ::thread_info(::pthread_mach_thread_np(thread), THREAD_BASIC_INFO, reinterpret_cast<thread_info_t>(&info), &count);
  return std::chrono::seconds(info.user_time.seconds + info.system_time.seconds) +
         std::chrono::microseconds(info.user_time.microseconds + info.system_time.microseconds);
}

// macOS has no timer for a single thread, so a second thread sends the ticks.
void* SendTicks(void* given) {
  const TickOrder order = *static_cast<TickOrder*>(given);
  *order.runs = true;  // the constructor may now return, which destroys `given`
  for (auto due = ProcessorTime(order.receiver) + order.period; *order.runs;) {
    std::this_thread::sleep_for(order.period);
    const auto used = ProcessorTime(order.receiver);
    if (order.clock == Ticker::Clock::kThreadTime && used < due) continue;
    due = used + order.period;
    ::pthread_kill(order.receiver, SIGVTALRM);
  }
  return nullptr;
}

// Apple's linker refuses a weak symbol that no library defines.
auto FunctionIfLinked(const char* name) { return reinterpret_cast<void (*)()>(::dlsym(RTLD_DEFAULT, name)); }

}  // namespace

Ticker::Ticker(Clock clock, std::chrono::milliseconds period) {
  TickOrder order{::pthread_self(), clock, period, &runs_};
  pthread_t sender{};
  if (IsDebugged() || ::pthread_create(&sender, nullptr, SendTicks, &order) != 0) return;
  source_ = sender;
  while (!runs_) std::this_thread::yield();
}

Ticker::~Ticker() {
  if (runs_.exchange(false)) ::pthread_join(static_cast<pthread_t>(source_), nullptr);
}

std::optional<std::uintptr_t> StackEnd() {
  const auto top = reinterpret_cast<std::uintptr_t>(::pthread_get_stackaddr_np(::pthread_self()));
  return top - ::pthread_get_stacksize_np(::pthread_self());
}

std::int64_t ResidentBytes() {
  proc_taskinfo info{};
  ::proc_pidinfo(::getpid(), PROC_PIDTASKINFO, 0, &info, sizeof info);
  return static_cast<std::int64_t>(info.pti_resident_size);
}

bool IsDebugged() {
  proc_bsdshortinfo info{};
  ::proc_pidinfo(::getpid(), PROC_PIDT_SHORTBSDINFO, 0, &info, sizeof info);
  return (info.pbsi_flags & PROC_FLAG_TRACED) != 0;
}

std::string ProgramPath() {
  std::array<char, PROC_PIDPATHINFO_MAXSIZE> path{};
  return ::proc_pidpath(::getpid(), path.data(), path.size()) > 0 ? path.data() : "";
}

std::string ProgramImage() { return ProgramPath(); }

bool HasAddressSanitizer() {
  static const bool kIsLinked = FunctionIfLinked("__asan_init") != nullptr;
  return kIsLinked;
}

void BeginIgnoringLeaks() {
  static const auto kDisable = FunctionIfLinked("__lsan_disable");
  if (kDisable != nullptr) kDisable();
}

void EndIgnoringLeaks() {
  static const auto kEnable = FunctionIfLinked("__lsan_enable");
  if (kEnable != nullptr) kEnable();
}

bool MakePipe(std::array<int, 2>& ends) {
  if (::pipe(ends.data()) != 0) return false;
  for (const int end : ends) ::fcntl(end, F_SETFD, FD_CLOEXEC);
  return true;
}

// No public call of macOS changes this setting.
std::optional<bool> RandomiseAddresses(bool /*wanted*/) { return std::nullopt; }

}  // namespace core::os

#endif
