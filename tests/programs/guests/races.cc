// Classic races, none with a system call in its window: races NAME [twin]. The twin is correct.
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdio>
#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <thread>

namespace {

using Lock = std::unique_lock<std::mutex>;

bool is_twin = false;
std::mutex one, other;

void Both(const std::function<void()>& first, const std::function<void()>& second) {
  std::thread a(first), b(second);
  a.join();
  b.join();
}

bool LostUpdate() {
  int balance = 0;
  const auto deposit = [&] {
    Lock lock(one);
    const int before = balance;
    if (!is_twin) lock.unlock(), lock.lock();
    balance = before + 1;
  };
  Both(deposit, deposit);
  return balance == 2;
}

void Transfer(std::mutex& from, std::mutex& to) {
  const Lock first(from);
  const Lock second(to);
}

bool LockOrder() {
  Both([] { Transfer(one, other); }, [] { is_twin ? Transfer(one, other) : Transfer(other, one); });
  return true;
}

bool LostWakeUp() {
  std::atomic<bool> is_ready = false;
  std::condition_variable changed;
  const auto wait = [&] {
    Lock lock(one);
    while (!is_ready) changed.wait(lock);
  };
  Both(wait, [&] {
    const Lock lock = is_twin ? Lock(one) : Lock();
    is_ready = true;
    changed.notify_one();
  });
  return true;
}

bool DoubleRelease() {
  std::atomic<int> references = 2, releases = 0;
  const auto release = [&] {
    const int left = --references;
    if ((is_twin ? left : references.load()) == 0) ++releases;
  };
  Both(release, release);
  return releases == 1;
}

bool EarlyPublication() {
  std::atomic<bool> is_ready = false;
  int value = 0, seen = 0;
  const auto publish = [&] {
    if (!is_twin) is_ready = true;
    value = 1;
    is_ready = true;
  };
  Both(publish, [&] {
    while (!is_ready) continue;
    seen = value;
  });
  return seen == 1;
}

// The rest are no races.
bool TightTimeout() {
  std::atomic<bool> is_done = false;
  std::thread worker([&] { is_done = true; });
  std::this_thread::sleep_for(std::chrono::milliseconds(30));
  const bool was_done = is_done;
  worker.join();
  return was_done;
}

bool ManyLocksInTime() {
  const auto begun = std::chrono::steady_clock::now();
  const auto work = [] {
    for (int i = 0; i < 10; ++i) Transfer(one, other);
  };
  Both(work, work);
  return std::chrono::steady_clock::now() - begun < std::chrono::milliseconds(15);
}

bool ShortSleeps() {
  const auto begun = std::chrono::steady_clock::now();
  for (int i = 0; i < 100; ++i) std::this_thread::sleep_for(std::chrono::microseconds(100));
  return std::chrono::steady_clock::now() - begun < std::chrono::milliseconds(20);
}

bool WaitsBusily() {
  std::atomic<bool> is_done = false;
  const auto watch = [&] {
    while (!is_done) static_cast<void>(std::chrono::steady_clock::now());
  };
  const auto yield = [&] {
    while (!is_done) std::this_thread::yield();
  };
  Both([&] { Both(watch, yield); },
       [&] {
         for (int i = 0; i < 4; ++i) Transfer(one, other);
         is_done = true;
       });
  return true;
}

bool AwaitsDeadline() {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(5);
  while (std::chrono::steady_clock::now() < deadline) continue;
  return true;
}

bool ReadsRawClock() {
  constexpr int kReadings = 50'000;
  timespec first{}, last{};
  clock_gettime(CLOCK_MONOTONIC_RAW, &first);
  for (int reading = 0; reading < kReadings; ++reading) clock_gettime(CLOCK_MONOTONIC_RAW, &last);
  return last.tv_sec > first.tv_sec || last.tv_nsec > first.tv_nsec;
}

// The threads take turns. One waits in a bare loop, and one counts its pauses.
bool Spins() {
  constexpr int kTurns = 4;
  std::atomic<int> turn = 0;
  std::uint64_t pauses = 0;
  const auto play = [&](int first) {
    for (int own = first; own < kTurns; own += 2, ++turn) {
      while (turn != own) {
        if (first == 1) __builtin_ia32_pause(), ++pauses;
      }
    }
  };
  Both([&] { play(0); }, [&] { play(1); });
  std::printf("%lu pauses\n", pauses);
  return true;
}

// The registers recur at each turn, but the memory does not.
bool CountsInMemory() {
  static int left = 30'000'000;
  asm volatile("1: decl %0; jz 2f; xor %%eax, %%eax; jmp 1b; 2:" : "+m"(left) : : "rax", "cc");
  return true;
}

// Two threads may both buy the last item. A pause between their starts makes that rarer, and does not prevent it.
bool SellsOnce(std::chrono::milliseconds pause) {
  int stock = 1;
  const auto buy = [&] {
    Lock lock(one);
    const bool is_in_stock = stock > 0;
    if (!is_twin) lock.unlock(), lock.lock();
    if (is_in_stock) --stock;
  };
  std::thread first(buy);
  std::this_thread::sleep_for(pause);
  std::thread second(buy);
  first.join();
  second.join();
  return stock == 0;
}

}  // namespace

int main(int argc, char** argv) {
  is_twin = argc > 2;
  const std::map<std::string, bool (*)()> cases{
      {"lost_update", LostUpdate},
      {"lock_order", LockOrder},
      {"lost_wake_up", LostWakeUp},
      {"double_release", DoubleRelease},
      {"early_publication", EarlyPublication},
      {"tight_timeout", TightTimeout},
      {"many_locks_in_time", ManyLocksInTime},
      {"short_sleeps", ShortSleeps},
      {"waits_busily", WaitsBusily},
      {"awaits_deadline", AwaitsDeadline},
      {"reads_raw_clock", ReadsRawClock},
      {"spins", Spins},
      {"oversells", [] { return SellsOnce({}); }},
      {"oversells_despite_pause", [] { return SellsOnce(std::chrono::milliseconds(3)); }},
      {"counts_in_memory", CountsInMemory}};
  return argc > 1 && cases.contains(argv[1]) && cases.find(argv[1])->second() ? 0 : 1;
}
