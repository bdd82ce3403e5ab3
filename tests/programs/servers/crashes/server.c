// In its second life, a thread of this server crashes: server null|assert.
#include <assert.h>
#include <pthread.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

int* volatile entry;

static void apply_entry(const char* way) {
  if (strcmp(way, "assert") == 0) assert(entry != NULL);
  *entry = 1;
}

static void* recover(void* way) {
  apply_entry(way);
  return NULL;
}

int main(int argc, char** argv) {
  pthread_t thread;
  if (argc == 2 && mkdir("data", S_IRWXU) != 0) pthread_create(&thread, NULL, recover, argv[1]);
  pause();
}
