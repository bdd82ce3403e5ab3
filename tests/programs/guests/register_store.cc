// A key-value server with one file for each key, and its client program. Each can have a planted mistake.
//
//   register_store server correct|no_file_sync|no_directory_sync|early_reply|aborts|quits|stalls|lags|starts_once
//   register_store server hides_full_disk|admits_full_disk
//   register_store client correct|sticks|denies|babbles|rambles|prefers_n1|ends_lines
//   register_store server|client refuses|ignores|fakes read|write FROM_SECOND
//   register_store clock|spin|unknown_call
#include <arpa/inet.h>
#include <fcntl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <ctime>

namespace {

const char* variant = "";
const time_t kStarted = time(nullptr);
bool Is(const char* name) { return strcmp(variant, name) == 0; }

const char* flawed_operation = "";
long flawed_from = 0;
bool IsFlawed(const char* flaw, bool writes) {
  constexpr time_t kFirstDate = 1'767'225'600;  // of every run
  return Is(flaw) && strcmp(flawed_operation, writes ? "write" : "read") == 0 &&
         time(nullptr) >= kFirstDate + flawed_from;
}

long Must(long result, const char* call) {
  if (result >= 0) return result;
  perror(call);
  exit(1);
}

sockaddr_in AddressOf(const char* ip) { return {AF_INET, htons(7000), {inet_addr(ip)}, {}}; }

void SetTimeouts(int socket, long microseconds) {
  const timeval timeout{microseconds / 1'000'000, microseconds % 1'000'000};
  setsockopt(socket, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
  setsockopt(socket, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
}

void SendText(int socket, const char* text) { send(socket, text, strlen(text), MSG_NOSIGNAL); }

// A value has a fixed size and lies within one sector, so a write is atomic.
using Value = char[24];

void Store(int folder, const char* key, const Value& value, int peer) {
  const bool renames = Is("correct") || Is("no_directory_sync");
  const int file = open(renames ? "new" : key, O_WRONLY | O_CREAT, 0600);
  const long written = file < 0 ? file : write(file, value, sizeof value);
  if (written < 0 && (Is("hides_full_disk") || Is("admits_full_disk"))) {
    close(file);
    return SendText(peer, Is("hides_full_disk") ? value : "no");
  }
  Must(written, file < 0 ? "open" : "write");
  if (Is("early_reply")) SendText(peer, value);
  if (!Is("no_file_sync")) Must(fsync(file), "fsync");
  close(file);
  if (renames) Must(rename("new", key), "rename");
  if (!Is("no_directory_sync")) Must(fsync(folder), "fsync");
  if (!Is("early_reply")) SendText(peer, value);
}

void Load(const char* key, int peer) {
  Value value{};
  const int file = Is("lags") && time(nullptr) < kStarted + 2 ? -1 : open(key, O_RDONLY);
  SendText(peer, read(file, value, sizeof value) > 0 && value[0] != 0 ? value : "null");
  close(file);
}

// A connection carries one request: "KEY" or "KEY VALUE".
void Serve() {
  const int folder = open(".", O_RDONLY);
  Must(fsync(folder), "fsync");  // a killed predecessor may have left a rename unsynced
  if (Is("starts_once")) {
    if (open("lock", O_CREAT | O_EXCL | O_WRONLY, 0600) < 0) pause();
    usleep(200'000);
  }
  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  const int yes = 1;
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
  const sockaddr_in address = AddressOf("0.0.0.0");
  Must(bind(listener, reinterpret_cast<const sockaddr*>(&address), sizeof address), "bind");
  listen(listener, 64);
  fputs("ready\n", stderr);
  for (int served = 0; served < 5 || !(Is("aborts") || Is("quits") || Is("stalls")); ++served) {
    const int peer = accept(listener, nullptr, nullptr);
    SetTimeouts(peer, 50'000);
    char request[64] = {};
    Value key{}, value{};
    const int words = read(peer, request, sizeof request - 1) > 0 ? sscanf(request, "%23s %23s", key, value) : 0;
    if (IsFlawed("refuses", words == 2)) {
      SendText(peer, "no");
    } else if (IsFlawed("fakes", words == 2)) {
      SendText(peer, "null");
    } else if (!IsFlawed("ignores", words == 2)) {
      if (words == 1) Load(key, peer);
      if (words == 2) Store(folder, key, value, peer);
    }
    close(peer);
  }
  if (Is("stalls")) pause();
  if (Is("quits")) exit(0);
  fputs("panic: \033[2Jtired", stderr);
  abort();
}

struct Field {
  Field(const char* line, const char* before) {
    if (const char* at = strstr(line, before)) sscanf(at + strlen(before), "%23[0-9.]", text);
  }
  Value text{};
};

void Perform(const char* line) {
  const Field id(line, "\"id\":"), written(line, "\"value\":");
  const bool writes = written.text[0] != 0;
  if (IsFlawed("ignores", writes)) return;
  if (IsFlawed("refuses", writes) || IsFlawed("fakes", writes)) {
    printf("{\"id\":%s,\"type\":\"%s\",\"value\":null}\n", id.text, Is("fakes") ? "ok" : "fail");
    return;
  }
  const int server = socket(AF_INET, SOCK_STREAM, 0);
  SetTimeouts(server, static_cast<long>(atof(Field(line, "\"timeout\":").text) * 450'000));
  const sockaddr_in address = AddressOf(Is("prefers_n1") ? "127.0.1.2" : Field(line, "\"address\":\"").text);
  const bool connected = connect(server, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0;
  char request[64];
  snprintf(request, sizeof request, "%s %s", Field(line, "\"key\":").text, written.text);
  if (Is("ends_lines")) strncat(request, "\n", 2);
  if (connected) SendText(server, request);
  if (Value value{}; connected && read(server, value, sizeof value - 1) > 0) {
    if (strcmp(value, "no") == 0) {
      printf("{\"id\":%s,\"type\":\"fail\",\"error\":\"read-only\"}\n", id.text);
    } else {
      printf("{\"id\":%s,\"type\":\"%s\",\"value\":%s}\n", id.text, Is("denies") && writes ? "fail" : "ok", value);
    }
  } else {
    printf("{\"id\":%s,\"type\":\"%s\",\"error\":\"%s\"}\n", id.text, connected ? "info" : "fail", strerror(errno));
  }
  close(server);
}

void RunClient() {
  if (Is("babbles")) puts("hello");
  while (Is("rambles")) printf("%65536s", "");
  for (char line[256]; fgets(line, sizeof line, stdin) != nullptr; fflush(stdout)) {
    if (Is("sticks") && strstr(line, "\"id\":2,") != nullptr) pause();
    Perform(line);
  }
}

void PrintClocks() {
  for (timespec monotonic{}; clock_gettime(CLOCK_MONOTONIC, &monotonic) == 0; sleep(1))
    fprintf(stderr, "up %ld, wall %ld\n", monotonic.tv_sec, time(nullptr));
}

}  // namespace

int main(int argc, char** argv) {
  const char* role = argc > 1 ? argv[1] : "";
  if (argc > 2) variant = argv[2];
  if (argc > 4) {
    flawed_operation = argv[3];
    flawed_from = strtol(argv[4], nullptr, 10);
  }
  if (strcmp(role, "server") == 0) Serve();
  if (strcmp(role, "client") == 0) RunClient();
  if (strcmp(role, "clock") == 0) PrintClocks();
  if (strcmp(role, "unknown_call") == 0) syscall(SYS_lookup_dcookie, 0, 0, 0);
  for (const volatile bool spins = strcmp(role, "spin") == 0; spins;) continue;
  for (volatile unsigned long rounds = strcmp(role, "count") == 0 ? 1 : 0; rounds != 0;) rounds = rounds + 1;
  fputs("no such role\n", stderr);
  return 2;
}
