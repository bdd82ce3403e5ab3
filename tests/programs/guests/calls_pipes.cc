// Descriptors, pipes, eventfd, and the three ways to wait for them.
#include <fcntl.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/uio.h>

#include "tests/programs/guests/tasks.h"

namespace {

char bytes[200'000];
int ends[2];

int Events(int fd) {
  pollfd entry{fd, POLLIN | POLLOUT, 0};
  poll(&entry, 1, 1);
  return entry.revents;
}

void Descriptors() {
  SAY(pipe2(ends, 1));
  SAY(syscall(SYS_pipe, 8));
  SAY(pipe2(ends, O_CLOEXEC));
  SAY(dup(ends[1]));
  SAY(dup2(99, 99));
  SAY(dup2(ends[0], -1));
  SAY(dup3(ends[0], ends[0], 0));
  SAY(fcntl(ends[1], F_DUPFD, 20));
  SAY(fcntl(20, F_GETFD));
  SAY(fcntl(ends[1], F_GETFD));
  SAY(fcntl(20, F_SETFL, O_NONBLOCK | O_RDWR));
  SAY(fcntl(ends[1], F_GETFL));
  SAY(fcntl(20, 999));
  SAY(ioctl(20, TCGETS, bytes));
  SAY(read(20, bytes, 1));
  SAY(close_range(3, ~0U, 0));
  SAY(Events(20));
}

void Pipes() {
  SAY(pipe2(ends, O_NONBLOCK));
  SAY(read(ends[0], bytes, 1));
  SAY(read(ends[0], bytes, 0));
  SAY(write(ends[1], bytes, sizeof bytes));
  SAY(Events(ends[1]));
  SAY(fcntl(ends[1], F_SETPIPE_SZ, 1));
  const iovec parts[] = {{bytes, 3}, {nullptr, 0}, {bytes, 4}};
  SAY(readv(ends[0], parts, 3));
  SAY(write(ends[1], bytes, 100));
  SAY(syscall(SYS_read, ends[0], 8, 1));
  SAY(lseek(ends[0], 0, SEEK_SET));
  close(ends[1]);
  SAY(Events(ends[0]));
  SAY(read(ends[0], bytes, sizeof bytes));
  SAY(Events(ends[0]));
  SAY(read(ends[0], bytes, 1));

  SAY(pipe(ends));
  const pid_t writer = Child([] { _exit(write(ends[1], bytes, sizeof bytes) == sizeof bytes); });
  for (long left = sizeof bytes; left > 0;) left -= read(ends[0], bytes, 9000);
  SAY(StatusOf(writer));
  close(ends[0]);
  Handle(SIGPIPE);
  SAY(Events(ends[1]));
  SAY(write(ends[1], bytes, 1));
  SAY(handled);
}

void CountersAndSelect() {
  const int counter = eventfd(1, EFD_NONBLOCK | EFD_SEMAPHORE);
  eventfd_t value = 0;
  SAY(eventfd_write(counter, ~eventfd_t{0}));
  SAY(eventfd_write(counter, ~eventfd_t{1}));
  SAY(read(counter, bytes, 7));
  SAY(eventfd_read(counter, &value));
  SAY(eventfd_read(counter, &value));
  fd_set reads{};
  FD_SET(counter, &reads);
  fd_set writes = reads;
  timeval brief{0, 1000};
  SAY(select(FD_SETSIZE, &reads, &writes, nullptr, nullptr));
  SAY(FD_ISSET(counter, &reads));
  SAY(select(FD_SETSIZE, &writes, nullptr, nullptr, &brief));
  SAY(brief.tv_usec);
  FD_SET(30, &reads);
  SAY(select(31, &reads, nullptr, nullptr, nullptr));
}

int Control(int epoll, int operation, int fd, unsigned events = EPOLLIN) {
  epoll_event event{events, {.fd = fd}};
  return epoll_ctl(epoll, operation, fd, &event);
}

int Next(int epoll, int milliseconds = 1) {
  epoll_event event{};
  return epoll_wait(epoll, &event, 1, milliseconds) < 0 ? -1 : event.data.fd;
}

void Epoll() {
  const int epoll = epoll_create1(0);
  const int outer = epoll_create(1);
  static const int first = eventfd(1, 0);
  const int second = eventfd(1, 0);
  SAY(Next(first));
  SAY(Control(epoll, EPOLL_CTL_ADD, epoll));
  SAY(Control(epoll, EPOLL_CTL_ADD, creat("file", 0600)));
  SAY(Control(epoll, EPOLL_CTL_MOD, first));
  for (int i = 0; i < 2; ++i) SAY(Control(epoll, EPOLL_CTL_ADD, first));
  SAY(Control(epoll, EPOLL_CTL_ADD, second));
  for (int i = 0; i < 3; ++i) SAY(Next(epoll));
  const int copy = dup(second);
  close(second);
  SAY(Next(epoll));
  close(copy);
  SAY(Control(epoll, EPOLL_CTL_MOD, first, EPOLLIN | EPOLLONESHOT));
  for (int i = 0; i < 2; ++i) SAY(Next(epoll));
  SAY(Control(epoll, EPOLL_CTL_MOD, first, EPOLLIN | EPOLLET));
  for (int i = 0; i < 2; ++i) SAY(Next(epoll));
  SAY(Control(outer, EPOLL_CTL_ADD, epoll, EPOLLIN | EPOLLET));
  SAY(Control(epoll, EPOLL_CTL_ADD, outer));
  for (int i = 0; i < 2; ++i) {
    const pthread_t writer = Thread([] { eventfd_write(first, 1); });
    SAY(Next(outer, -1));
    pthread_join(writer, nullptr);
    SAY(Next(epoll));
  }
}

void SignalOnInput() {
  Handle(SIGIO);
  SAY(pipe(ends));
  SAY(fcntl(ends[0], F_SETOWN, getpid()));
  SAY(write(ends[1], bytes, 1));
  SAY(handled);
  SAY(fcntl(ends[0], F_SETFL, O_ASYNC));
  SAY(write(ends[1], bytes, 1));
  SAY(handled);
  close(ends[0]);
}

void NamedPipes() {
  SAY(mkfifo("fifo", 0640));
  SAY(open("fifo", O_WRONLY | O_NONBLOCK));
  SAY(open("fifo", O_ACCMODE));
  const int reader = open("fifo", O_RDONLY | O_NONBLOCK);
  SAY(Events(reader));
  SAY(read(reader, bytes, 1));
  const int writer = open("fifo", O_WRONLY | O_TRUNC);
  const int both = open("fifo", O_RDWR);
  SAY(read(reader, bytes, 1));
  SAY(write(writer, bytes, 2));
  SAY(Events(both));
  SAY(read(both, bytes, 1));
  close(writer);
  SAY(Events(reader));
  close(both);
  SAY(Events(reader));
  const int late = open("fifo", O_RDONLY | O_NONBLOCK);
  SAY(Events(late));
  struct stat status {};
  SAY(fstat(late, &status));
  SAY(status.st_mode);
  close(late);
  close(reader);  // the unread byte is dropped
}

void WaitsForTheOtherEnd() {
  Handle(SIGALRM);
  AlarmEvery(1000);
  const int interrupted = open("fifo", O_WRONLY);
  AlarmEvery(0);
  SAY(interrupted);
  const pid_t writer = Child([] { _exit(write(open("fifo", O_WRONLY), bytes, 5) == 5 && unlink("fifo") == 0); });
  const int reader = open("fifo", O_RDONLY);
  for (int i = 0; i < 2; ++i) SAY(read(reader, bytes, 9));
  SAY(StatusOf(writer));
}

}  // namespace

int main() {
  close_range(3, ~0U, 0);
  Descriptors();
  Pipes();
  CountersAndSelect();
  Epoll();
  SignalOnInput();
  NamedPipes();
  WaitsForTheOtherEnd();
}
