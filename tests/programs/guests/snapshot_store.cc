// A server for the clients of register_store. It logs writes, and takes a snapshot of their count at an interval.
//
//   snapshot_store INTERVAL
//
// The planted mistake: a snapshot becomes durable before the log does, and recovery refuses a log that is behind.
#include <arpa/inet.h>
#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <cstring>

namespace {

struct Record {
  char key[32] = "", value[32] = "null";
};
constexpr long kRecordSize = sizeof(Record);

void Load(int log, Record& wanted) {
  Record record;
  for (long at = 0; pread(log, &record, kRecordSize, at) == kRecordSize; at += kRecordSize) {
    if (strcmp(record.key, wanted.key) == 0) wanted = record;
  }
}

void TakeSnapshot(long writes) {
  const int file = open("new", O_WRONLY | O_CREAT, 0600);
  if (write(file, &writes, sizeof writes) < 0) abort();
  fsync(file);
  close(file);
  rename("new", "snapshot");
}

long Recover(int log) {
  const long logged = lseek(log, 0, SEEK_END) / kRecordSize;
  long in_snapshot = 0;
  if (read(open("snapshot", O_RDONLY), &in_snapshot, sizeof in_snapshot) <= 0 || in_snapshot <= logged) return logged;
  fprintf(stderr, "panic: the snapshot has %ld writes, the log %ld\n", in_snapshot, logged);
  exit(2);
}

}  // namespace

int main(int argc, char** argv) {
  const long interval = argc > 1 ? atol(argv[1]) : 1;
  const int log = open("log", O_RDWR | O_CREAT | O_APPEND, 0600);
  long writes = Recover(log);
  const int listener = socket(AF_INET, SOCK_STREAM, 0), yes = 1;
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
  const sockaddr_in address{AF_INET, htons(7000), {}, {}};
  if (bind(listener, reinterpret_cast<const sockaddr*>(&address), sizeof address) < 0) abort();
  listen(listener, 64);
  while (true) {
    const int peer = accept(listener, nullptr, nullptr);
    char request[64] = {};
    Record record;
    if (read(peer, request, sizeof request - 1) > 0 && sscanf(request, "%31s %31s", record.key, record.value) == 2) {
      if (++writes % interval == 0) TakeSnapshot(writes);
      if (write(log, &record, kRecordSize) < 0) abort();
      fsync(log);
    } else {
      Load(log, record);
    }
    send(peer, record.value, strlen(record.value), MSG_NOSIGNAL);
    close(peer);
  }
}
