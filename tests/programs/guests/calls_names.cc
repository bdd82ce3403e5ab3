// Interfaces and host names. The output is the same on every machine, and no name here needs a name server.
#include <ifaddrs.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <netdb.h>

#include "tests/programs/guests/sockets.h"

namespace sockets {

bool IsLoopback(const sockaddr* address, int port = 0) {
  return address != nullptr && memcmp(address, Loopback(port).get(), 8) == 0;
}

void Interfaces() {
  ifaddrs* list = nullptr;
  SAY(getifaddrs(&list));
  for (const ifaddrs* entry = list; entry != nullptr; entry = entry->ifa_next) {
    if (IsLoopback(entry->ifa_addr)) printf("%s %x\n", entry->ifa_name, entry->ifa_flags & 0xFFFF);
  }
  freeifaddrs(list);
  char name[IFNAMSIZ] = {};
  SAY(if_nametoindex("lo"));
  SAY(if_indextoname(1, name) != nullptr && strcmp(name, "lo") == 0);
}

void Ioctls() {
  const int fd = socket(AF_INET, SOCK_DGRAM, 0);
  ifconf list{};
  SAY(ioctl(fd, SIOCGIFCONF, &list) == 0 && list.ifc_len > 0);
  ifreq first{};
  list.ifc_len = sizeof first;
  list.ifc_req = &first;
  SAY(ioctl(fd, SIOCGIFCONF, &list) == 0 ? list.ifc_len : -1);
  puts(first.ifr_name);
  SAY(ioctl(fd, SIOCGIFFLAGS, &first) == 0 ? first.ifr_flags : -1);
  SAY(ioctl(fd, SIOCGIFHWADDR, &first) == 0 ? first.ifr_hwaddr.sa_family : -1);
  SAY(ioctl(fd, SIOCGIFADDR, &first) == 0 && IsLoopback(&first.ifr_addr));
  first.ifr_name[0] = '?';
  SAY(ioctl(fd, SIOCGIFFLAGS, &first));
}

void Routes() {
  const int fd = socket(AF_NETLINK, SOCK_RAW, NETLINK_ROUTE);
  const struct {
    nlmsghdr header;
    rtmsg body;
  } request{{sizeof request, RTM_GETROUTE, NLM_F_REQUEST | NLM_F_DUMP, 7, 0}, {}};
  SAY(write(fd, &request, sizeof request));
  nlmsghdr reply{};
  SAY(read(fd, &reply, sizeof reply));
  SAY(reply.nlmsg_type);
  SAY(reply.nlmsg_seq);
}

void Hosts() {
  addrinfo hints{};
  hints.ai_family = AF_INET;
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  // A minimal real system lacks this file, and would ask its name server.
  const char* const name = access("/etc/hosts", R_OK) == 0 ? "localhost" : "127.0.0.1";
  SAY(getaddrinfo(name, "80", &hints, &found) == 0 && IsLoopback(found->ai_addr, 80));
  hints.ai_flags = AI_NUMERICHOST;
  SAY(getaddrinfo("localhost", "80", &hints, &found) == EAI_NONAME);
}

}  // namespace sockets

int main() {
  using namespace sockets;
  Interfaces();
  Ioctls();
  Routes();
  Hosts();
}
