// System V semaphores and queues, asynchronous input and output, timers of processor time, and rarer calls.
#include <fcntl.h>
#include <linux/aio_abi.h>
#include <linux/futex.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/msg.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/sem.h>
#include <sys/timex.h>
#include <sys/uio.h>

#include <array>
#include <cstdint>
#include <ctime>

#include "tests/programs/guests/tasks.h"

namespace {

int Change(int set, unsigned short number, short by, short flags = 0) {
  sembuf operation{number, by, flags};
  return semop(set, &operation, 1);
}

void Semaphores() {
  const int set = semget(IPC_PRIVATE, 2, 0600);
  SAY(Change(set, 0, -1, IPC_NOWAIT));
  SAY(Change(set, 2, 1));
  SAY(semctl(set, 1, SETVAL, 5));
  std::array<sembuf, 2> both{{{1, -1, 0}, {0, -1, 0}}};
  const timespec brief{0, 1'000'000};
  SAY(semtimedop(set, both.data(), both.size(), &brief));
  SAY(semctl(set, 1, GETVAL));
  const pid_t child = Child([&] { Change(set, 1, -2, SEM_UNDO), Change(set, 0, 1); });
  SAY(Change(set, 0, -1));
  SAY(StatusOf(child));
  SAY(semctl(set, 1, GETVAL));
  semid_ds status{};
  SAY(semctl(set, 0, IPC_STAT, &status) + static_cast<long>(status.sem_nsems));
  SAY(semctl(set, 0, IPC_RMID));
  SAY(Change(set, 0, 1));
}

void Queues() {
  struct Letter {
    long type;
    std::array<char, 8> text;
  };
  const int queue = msgget(IPC_PRIVATE, 0600);
  for (const long type : {3, 2, 1, 2}) {
    const Letter letter{type, {'a', 'b'}};
    SAY(msgsnd(queue, &letter, type, 0));
  }
  Letter got{};
  SAY(msgrcv(queue, &got, 1, 3, 0));
  SAY(msgrcv(queue, &got, 8, 4, IPC_NOWAIT));
  for (const long type : {-2, 2, 0}) SAY(msgrcv(queue, &got, 8, type, 0));
  SAY(msgctl(queue, IPC_RMID, nullptr));
}

void Asynchronous() {
  aio_context_t context = 0;
  SAY(syscall(SYS_io_setup, 0, &context));
  SAY(syscall(SYS_io_setup, 8, &context));
  const int file = open("async", O_RDWR | O_CREAT, 0600), counter = eventfd(0, 0);
  std::array<char, 6> text{"hello"};
  const auto request = [&](std::uint16_t code, int fd) {
    iocb block{};
    block.aio_data = code + 100;
    block.aio_lio_opcode = code;
    block.aio_fildes = fd;
    block.aio_buf = code == IOCB_CMD_FDSYNC ? 0 : reinterpret_cast<std::uint64_t>(text.data());
    block.aio_nbytes = code == IOCB_CMD_FDSYNC ? 0 : text.size();
    block.aio_flags = IOCB_FLAG_RESFD;
    block.aio_resfd = counter;
    return block;
  };
  for (iocb block : {request(IOCB_CMD_PWRITE, file), request(IOCB_CMD_FDSYNC, file), request(IOCB_CMD_PREAD, file)}) {
    iocb bad = request(IOCB_CMD_PREAD, 99);
    std::array blocks{&block, &bad};
    SAY(syscall(SYS_io_submit, context, 1, &blocks[1]));
    SAY(syscall(SYS_io_submit, context, 2, blocks.data()));
    eventfd_t count = 0;
    SAY(eventfd_read(counter, &count) + static_cast<long>(count));
    io_event event{};
    SAY(syscall(SYS_io_getevents, context, 1, 1, &event, nullptr));
    SAY(static_cast<long>(event.data) * 100 + event.res);
  }
  io_event event{};
  timespec brief{0, 1'000'000};
  SAY(syscall(SYS_io_getevents, context, 1, 1, &event, &brief));
  SAY(syscall(SYS_io_destroy, context));
  SAY(syscall(SYS_io_destroy, context));
}

void ProcessorTimers() {
  Handle(SIGPROF);
  const itimerval once{{}, {0, 2000}};
  SAY(setitimer(ITIMER_PROF, &once, nullptr));
  while (handled == 0) getppid();
  SAY(last_signal.si_signo);

  Handle(SIGALRM);
  timer_t timer{};
  const itimerspec long_wait{{}, {0, 50'000'000}};
  SAY(timer_create(CLOCK_THREAD_CPUTIME_ID, nullptr, &timer));
  SAY(timer_settime(timer, 0, &long_wait, nullptr));
  usleep(100'000);
  SAY(handled);
  SAY(timer_delete(timer));
}

pthread_mutex_t inheriting;

void Locks() {
  pthread_mutexattr_t kind;
  pthread_mutexattr_init(&kind);
  pthread_mutexattr_setprotocol(&kind, PTHREAD_PRIO_INHERIT);
  SAY(pthread_mutex_init(&inheriting, &kind));
  SAY(pthread_mutex_lock(&inheriting));
  const auto contend = [] { pthread_mutex_lock(&inheriting), usleep(1000), pthread_mutex_unlock(&inheriting); };
  const std::array threads{Thread(contend), Thread(contend)};
  usleep(5000);
  SAY(pthread_mutex_unlock(&inheriting));
  for (const pthread_t thread : threads) SAY(pthread_join(thread, nullptr));
  int first = 0, second = 5;
  SAY(syscall(SYS_futex, &first, FUTEX_WAKE_OP_PRIVATE, 1, 1, &second, FUTEX_OP(FUTEX_OP_ADD, 2, FUTEX_OP_CMP_GT, 0)));
  SAY(second);
}

void Processes() {
  SAY(prctl(PR_SET_CHILD_SUBREAPER, 1));
  SAY(StatusOf(Child([] { Child([] { usleep(10'000), _exit(7); }); })));
  SAY(StatusOf(-1));

  const pid_t waiter = Child([] {
    epoll_event event{};
    _exit(epoll_wait(epoll_create1(0), &event, 1, 20'000) < 0 ? errno : 0);
  });
  siginfo_t ended{};
  while (waitid(P_PID, waiter, &ended, WEXITED | WNOHANG) == 0 && ended.si_pid == 0) {
    kill(waiter, SIGSTOP), usleep(5000), kill(waiter, SIGCONT), usleep(5000);
  }
  SAY(ended.si_status);

  long from = 42, to = 0;
  const iovec source{&from, sizeof from}, target{&to, sizeof to};
  SAY(process_vm_readv(getpid(), &target, 1, &source, 1, 0) + to);
  SAY(personality(0xFFFFFFFF) >= 0);
  timespec slice{};
  SAY(sched_rr_get_interval(0, &slice));
  std::array<int, 12> attributes{};
  SAY(syscall(SYS_sched_getattr, 0, attributes.data(), sizeof attributes, 0) + attributes[0]);
  SAY(syscall(SYS_get_robust_list, 0, &from, &to) + to);
  timex clock{};
  SAY(adjtimex(&clock) >= 0 && clock.tick == 10'000);
}

void UseStack() {
  std::array<volatile char, 12 << 20> large;
  large[0] = 1;
  SAY(large[0]);
}

void Memory() {
  rlimit stack{};
  getrlimit(RLIMIT_STACK, &stack);
  stack.rlim_cur = 16 << 20;
  SAY(setrlimit(RLIMIT_STACK, &stack));
  UseStack();

  const int file = open("mapped", O_RDWR | O_CREAT, 0600);
  SAY(ftruncate(file, 4096));
  auto* const page = static_cast<char*>(mmap(nullptr, 4096, PROT_READ, MAP_SHARED, file, 0));
  SAY(mprotect(page, 4096, PROT_READ | PROT_WRITE));
  page[0] = 'x';
  char byte = 0;
  SAY(read(file, &byte, 1) + byte);

  std::array<int, 2> one{}, other{};
  SAY(pipe(one.data()) + pipe(other.data()) + write(one[1], "abc", 3));
  SAY(tee(one[0], other[1], 2, 0));
  SAY(read(other[0], &byte, 1) + byte);
  SAY(fcntl(one[0], F_SETOWN, getpid()) + fcntl(one[0], F_GETOWN) - getpid());
}

void WaitersOfALargeSet() {
  const int set = semget(IPC_PRIVATE, 300, 0600);
  SAY(semctl(set, 299, GETNCNT));
  SAY(semctl(set, 300, GETZCNT));
  const pid_t child = Child([&] { Change(set, 299, -1); });
  while (semctl(set, 299, GETNCNT) == 0) usleep(1000);
  SAY(semctl(set, 299, GETNCNT));
  SAY(semctl(set, 299, GETZCNT) + semctl(set, 0, GETNCNT));
  SAY(Change(set, 299, 1));
  SAY(StatusOf(child));
  SAY(semctl(set, 299, GETNCNT));
  SAY(semctl(set, 0, IPC_RMID));
  SAY(access("/proc/sys/kernel/sem", R_OK));
}

void SmallQueue() {
  const int queue = msgget(IPC_PRIVATE, 0600);
  msqid_ds status{};
  SAY(msgctl(queue, IPC_STAT, &status));
  status.msg_qbytes = 4;
  SAY(msgctl(queue, IPC_SET, &status));
  const std::array<long, 2> letter{1, 0};
  for (const int bytes : {5, 4}) SAY(msgsnd(queue, letter.data(), bytes, IPC_NOWAIT));
  SAY(msgctl(queue, IPC_RMID, nullptr));
}

void DestroyedContext() {
  static aio_context_t context = 0;
  SAY(syscall(SYS_io_setup, 8, &context));
  const pthread_t collector = Thread([] {
    io_event event{};
    SAY(syscall(SYS_io_getevents, context, 1, 1, &event, nullptr));
  });
  usleep(5000);
  syscall(SYS_io_destroy, context);
  SAY(pthread_join(collector, nullptr));
}

template <int kSeconds>
void LockWithin() {
  timespec deadline{};
  clock_gettime(CLOCK_MONOTONIC, &deadline);
  deadline.tv_sec += kSeconds;
  SAY(pthread_mutex_clocklock(&inheriting, CLOCK_MONOTONIC, &deadline));
}

void MonotonicLocks() {
  SAY(pthread_mutex_lock(&inheriting));
  SAY(pthread_join(Thread(LockWithin<0>), nullptr));
  const pthread_t waiter = Thread(LockWithin<60>);
  usleep(5000);
  pthread_mutex_unlock(&inheriting);
  SAY(pthread_join(waiter, nullptr));
}

void PartialCopy() {
  std::array<char, 16> from{"abc"}, to{};
  const std::array<iovec, 2> sources{{{from.data(), 3}, {nullptr, 8}}};
  const iovec target{to.data(), to.size()};
  SAY(process_vm_readv(getpid(), &target, 1, sources.data(), 2, 0));
  SAY(to[2]);
  SAY(process_vm_readv(getpid(), &target, 1, &sources[1], 1, 0));
}

void Policies() {
  const sched_param priority{};
  SAY(sched_setscheduler(0, SCHED_BATCH, &priority));
  SAY(sched_setscheduler(0, 99, &priority));
  SAY(sched_setparam(0, &priority));
  SAY(sched_getscheduler(0));
  SAY(StatusOf(Child([] { SAY(sched_getscheduler(0)); })));
}

}  // namespace

int main() {
  Semaphores();
  Queues();
  Asynchronous();
  ProcessorTimers();
  Locks();
  Processes();
  Memory();
  WaitersOfALargeSet();
  SmallQueue();
  DestroyedContext();
  MonotonicLocks();
  PartialCopy();
  Policies();
}
