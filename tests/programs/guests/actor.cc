// A program whose actions are known in advance.
//
//   actor files      makes each kind of file action once
//   actor rota N     is node N of three, which lead in turn for a second each
//   actor handover   gives writes to another thread, and trusts it to be quick
#include <fcntl.h>
#include <pthread.h>
#include <semaphore.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <ctime>

namespace {

void UseFiles() {
  dprintf(creat("/tmp/scratch", 0600), "unseen");
  const int file = open("a.tmp", O_WRONLY | O_CREAT, 0600);
  dprintf(file, "hello");
  fsync(file);
  if (ftruncate(file, 2) != 0) abort();
  rename("a.tmp", "b.log");
  unlink("b.log");
  for (int step = 1; step <= 5; ++step) fprintf(stderr, "step %d\n", step);
  pause();
}

void TakeTurns(int number) {
  const char* const roles[] = {"leads", "follows", "stands"};
  for (;; sleep(1)) fprintf(stderr, "node %d %s\n", number, roles[(time(nullptr) + 4 - number) % 3]);
}

sem_t work;
int journal;

void* WriteJournal(void* /*unused*/) {
  while (sem_wait(&work) == 0 && write(journal, "x", 1) == 1) continue;
  return nullptr;
}

void HandOver() {
  journal = creat("journal", 0600);
  sem_init(&work, 0, 0);
  pthread_t writer{};
  pthread_create(&writer, nullptr, WriteJournal, nullptr);
  for (int writes = 1; writes <= 50; ++writes) {
    sem_post(&work);
    usleep(1000);
    if (lseek(journal, 0, SEEK_END) < writes) fputs("overtaken\n", stderr);
  }
  sleep(1);
  fprintf(stderr, "%ld written\n", lseek(journal, 0, SEEK_END));
}

}  // namespace

int main(int argc, char** argv) {
  if (argc == 2 && strcmp(argv[1], "files") == 0) UseFiles();
  if (argc == 3 && strcmp(argv[1], "rota") == 0) TakeTurns(atoi(argv[2]));
  if (argc == 2 && strcmp(argv[1], "handover") == 0) HandOver();
}
