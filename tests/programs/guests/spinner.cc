// Makes the call that its argument names, again and again, and never asks to wait.
#include <poll.h>
#include <sched.h>
#include <sys/epoll.h>
#include <sys/select.h>

#include <cstring>

int main(int argc, char** argv) {
  const auto wants = [&](const char* call) { return std::strcmp(argv[argc - 1], call) == 0; };
  const int epoll = epoll_create1(0);
  epoll_event event{};
  timeval zero{};
  for (int result = 0; result == 0;) {
    if (wants("poll")) result = poll(nullptr, 0, 0);
    if (wants("select")) result = select(0, nullptr, nullptr, nullptr, &zero);
    if (wants("epoll_wait")) result = epoll_wait(epoll, &event, 1, 0);
    if (wants("sched_yield")) result = sched_yield();
  }
}
