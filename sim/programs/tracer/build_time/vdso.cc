// A replacement for the kernel's vDSO that gives simulated time without a stop. Programs find it through the auxiliary
// vector, so it also serves static ones. vdso(7) lists the names.
#include <sys/syscall.h>
#include <sys/time.h>

#include <bit>
#include <ctime>

#include "sim/programs/tracer/clock_page.h"

namespace sim::programs {

// The linker defines it.
[[gnu::visibility("hidden")]] extern char vdso_beginning[] asm("__ehdr_start");

namespace {

int ReadClock(clockid_t clock, timespec* time) {
  auto& page = *std::bit_cast<ClockPage*>(std::bit_cast<std::uint64_t>(&vdso_beginning[0]) + kVdsoBytes);
  const bool wall = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE;
  const bool monotonic = clock == CLOCK_MONOTONIC || clock == CLOCK_MONOTONIC_COARSE ||
                         (page.has_raw_clock != 0 && (clock == CLOCK_MONOTONIC_RAW || clock == CLOCK_BOOTTIME));
  if (!(wall || monotonic) || page.readings >= ClockPage::kMostReadings) {
    int result = SYS_clock_gettime;
    asm volatile("syscall" : "+a"(result), "=m"(*time) : "D"(clock), "S"(time) : "rcx", "r11", "memory");
    return result;
  }
  const std::int64_t now = (wall ? page.wall : page.monotonic) + ++page.readings * ClockPage::kNanosecondsPerReading;
  *time = {now / 1'000'000'000, now % 1'000'000'000};
  return 0;
}

}  // namespace

int ClockGetTime(clockid_t clock, timespec* time) asm("__vdso_clock_gettime");
int GetTimeOfDay(timeval* time, struct timezone* zone) asm("__vdso_gettimeofday");
time_t Time(time_t* time) asm("__vdso_time");
int GetCpu(unsigned* cpu, unsigned* node) asm("__vdso_getcpu");

int ClockGetTime(clockid_t clock, timespec* time) { return ReadClock(clock, time); }

int GetTimeOfDay(timeval* time, struct timezone* zone) {
  timespec now{};
  ReadClock(CLOCK_REALTIME, &now);
  if (time != nullptr) *time = {now.tv_sec, now.tv_nsec / 1000};
  if (zone != nullptr) *zone = {};
  return 0;
}

time_t Time(time_t* time) {
  timespec now{};
  ReadClock(CLOCK_REALTIME, &now);
  if (time != nullptr) *time = now.tv_sec;
  return now.tv_sec;
}

int GetCpu(unsigned* cpu, unsigned* node) {
  if (cpu != nullptr) *cpu = 0;
  if (node != nullptr) *node = 0;
  return 0;
}

}  // namespace sim::programs
