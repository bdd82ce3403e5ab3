// Threads, futexes and shared memory.
#include <linux/futex.h>
#include <semaphore.h>
#include <sys/mman.h>
#include <sys/shm.h>

#include "tests/programs/guests/tasks.h"

namespace {

long Futex(void* word, int operation, int value, const void* time = nullptr, int* other = nullptr, int last = 0) {
  return syscall(SYS_futex, word, operation, value, time, other, last);
}

void Futexes() {
  static int words[2];
  const timespec brief{0, 1000};
  const timespec malformed{0, -1};
  SAY(Futex(words, FUTEX_WAIT, 1));
  SAY(Futex(words, FUTEX_WAIT, 0, &brief));
  SAY(Futex(words, FUTEX_WAIT, 0, &malformed));
  SAY(Futex(nullptr, FUTEX_WAIT, 0));
  SAY(Futex(reinterpret_cast<char*>(words) + 1, FUTEX_WAKE, 1));
  SAY(Futex(words, FUTEX_WAIT_BITSET, 0));
  SAY(Futex(words, FUTEX_WAIT_BITSET | FUTEX_CLOCK_REALTIME, 0, &brief, nullptr, 1));
  SAY(Futex(words, FUTEX_CMP_REQUEUE, 1, nullptr, words + 1, 7));
  const pthread_t waiter = Thread([] { Futex(words, FUTEX_WAIT_BITSET, 0, nullptr, nullptr, 2); });
  while (syscall(SYS_futex, words, FUTEX_CMP_REQUEUE, 0, 1, words + 1, 0) == 0) sched_yield();
  SAY(Futex(words, FUTEX_WAKE, 1));
  SAY(Futex(words + 1, FUTEX_WAKE_BITSET, 1, nullptr, nullptr, 1));
  SAY(Futex(words + 1, FUTEX_WAKE_BITSET, 9, nullptr, nullptr, 3));
  SAY(pthread_join(waiter, nullptr));
}

void Threads() {
  static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
  static int sum = 0;
  pthread_t threads[4];
  for (pthread_t& thread : threads) {
    thread = Thread([] {
      for (int i = 0; i < 20; ++i) {
        pthread_mutex_lock(&mutex);
        const int before = sum;
        sched_yield();
        sum = before + 1;
        pthread_mutex_unlock(&mutex);
      }
    });
  }
  for (const pthread_t thread : threads) pthread_join(thread, nullptr);
  SAY(sum);
  const pthread_t sleeper = Thread([] { pause(); });
  SAY(pthread_cancel(sleeper));
  SAY(pthread_join(sleeper, nullptr));
  const pid_t outlived = Child([] {
    static const pthread_t first = pthread_self();
    Thread([] { _exit(pthread_join(first, nullptr) + 6); });
    pthread_exit(nullptr);
  });
  SAY(StatusOf(outlived));
}

void BetweenProcesses() {
  struct Shared {
    sem_t locked;
    pthread_mutex_t mutex;
  };
  auto* shared = static_cast<Shared*>(mmap(nullptr, 4096, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0));
  pthread_mutexattr_t robust{};
  pthread_mutexattr_setpshared(&robust, PTHREAD_PROCESS_SHARED);
  pthread_mutexattr_setrobust(&robust, PTHREAD_MUTEX_ROBUST);
  pthread_mutex_init(&shared->mutex, &robust);
  sem_init(&shared->locked, 1, 0);
  const pid_t child = Child([&] {
    pthread_mutex_lock(&shared->mutex);
    usleep(2000);
    sem_post(&shared->locked);
    usleep(2000);
  });
  SAY(sem_wait(&shared->locked));
  SAY(pthread_mutex_lock(&shared->mutex) == EOWNERDEAD);
  SAY(StatusOf(child));
}

void Segments() {
  SAY(shmget(IPC_PRIVATE, 0, 0600));
  const int id = shmget(IPC_PRIVATE, 56, 0600);
  auto* count = static_cast<long*>(shmat(id, nullptr, 0));
  SAY(shmctl(id, IPC_RMID, nullptr));
  shmid_ds status{};
  const auto attachments = [&] {
    return shmctl(id, IPC_STAT, &status) < 0 ? -1 : static_cast<long>(status.shm_nattch);
  };
  SAY(StatusOf(Child([&] { *count = attachments(); })));
  SAY(*count);
  SAY(attachments());
  SAY(status.shm_perm.mode);
  for (int i = 0; i < 2; ++i) SAY(shmdt(count));
  SAY(attachments());
}

void Memory() {
  auto* page = static_cast<char*>(mmap(nullptr, 4096, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0));
  *page = 1;
  SAY(madvise(page, 4096, MADV_WIPEONFORK));
  SAY(StatusOf(Child([&] { _exit(*page); })));
  SAY(madvise(page, 4096, -1));
  SAY(madvise(page + 1, 1, MADV_RANDOM));
  SAY(syscall(SYS_mmap, 0, 4096, PROT_READ, MAP_PRIVATE, 99, 0));
  unsigned char resident = 0;
  SAY(mincore(page, 1, &resident));
  SAY(resident);
  munmap(page, 4096);
  SAY(mincore(page, 1, &resident));
}

}  // namespace

int main() {
  Futexes();
  Threads();
  BetweenProcesses();
  Segments();
  Memory();
}
