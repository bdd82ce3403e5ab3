// Prints a line for each source of chance that a process has.
#include <cpuid.h>
#include <sys/auxv.h>
#include <sys/random.h>

#include <ctime>

#include "tests/programs/guests/tasks.h"

int main() {
  pthread_t threads[4];
  for (pthread_t& thread : threads) {
    thread = Thread([] {
      for (int i = 0; i < 30; ++i) dprintf(1, "%d", gettid() % 10);
    });
  }
  for (const pthread_t thread : threads) pthread_join(thread, nullptr);
  unsigned long random = 0;
  if (getrandom(&random, sizeof random, 0) < 0) return 1;
  printf("\n%lx\n%lx\n", random, *__builtin_bit_cast(unsigned long*, getauxval(AT_RANDOM)));
  timespec now{};
  clock_gettime(CLOCK_REALTIME, &now);
  printf("%llu %ld %p %lx %d\n", __builtin_ia32_rdtsc(), now.tv_nsec, static_cast<void*>(&now), threads[0],
         sched_getcpu());
  unsigned features = 0, other = 0;
  __get_cpuid(1, &other, &other, &features, &other);
  printf("%s rdrand\n", (features & bit_RDRND) != 0 ? "has" : "lacks");
}
