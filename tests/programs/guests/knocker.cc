// knocker knock|hold TYPE PORT: sends to that loopback port, or binds it and waits.
// knocker interfaces: prints the machine's addresses.
#include <ifaddrs.h>
#include <netdb.h>

#include <cstdlib>

#include "tests/programs/guests/sockets.h"

static void Print(const char* name, const sockaddr* address) {
  if (address->sa_family != AF_INET) return;
  printf("%s %s\n", name, inet_ntoa(reinterpret_cast<const sockaddr_in*>(address)->sin_addr));
}

static void PrintInterfaces() {
  ifaddrs* list = nullptr;
  getifaddrs(&list);
  for (; list != nullptr; list = list->ifa_next) Print(list->ifa_name, list->ifa_addr);
  addrinfo* found = nullptr;
  if (getaddrinfo("n0", nullptr, nullptr, &found) == 0) Print("n0", found->ai_addr);  // no hints: AI_ADDRCONFIG
}

int main(int count, char** words) {
  using namespace sockets;
  if (count < 4) {
    PrintInterfaces();
    return 0;
  }
  const int type = atoi(words[2]);
  const int fd = socket(AF_INET, type, 0);
  const Name name = Loopback(atoi(words[3]));
  if (strcmp(words[1], "knock") == 0) {
    if (Connect(fd, name) < 0 || Send(fd, "x") < 0 || Receive(fd) < 0) puts(strerror(errno));
    return 0;
  }
  if (Bind(fd, name) == 0 && (type == SOCK_DGRAM || listen(fd, 1) == 0)) puts("bound");
  fflush(stdout);
  pause();
}
