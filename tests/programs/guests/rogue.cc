// Misbehaves in ways that test a tracer inside its process: rogue WAY [ADDRESS]. With `refuse`, it runs a command for
// which the kernel refuses syscall user dispatch.
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cfenv>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <map>
#include <string>
#include <thread>

#include "tests/programs/guests/say.h"

namespace {

constexpr std::size_t kPage = 4096;

char* target = nullptr;

void ReportFault(int signal, siginfo_t* info, void* /*context*/) {
  printf("signal %d, code %d, %s\n", signal, info->si_code, info->si_addr == target ? "at the target" : "elsewhere");
  fflush(stdout);
  _exit(1);
}

void Store() { *static_cast<volatile char*>(target) = 'x'; }
void Load() { SAY(*static_cast<volatile char*>(target)); }
void Jump() { reinterpret_cast<void (*)()>(target)(); }
void Map() { SAY(mmap(target, kPage, PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED, -1, 0) == target); }
void Unmap() { SAY(munmap(target, kPage)); }
void Protect() { SAY(mprotect(target, kPage, PROT_NONE)); }

// All addresses between its own heap and its own libraries.
void UnmapAll() { SAY(syscall(SYS_munmap, 0x5564'0000'0000, 0x7FF0'0000'0000 - 0x5564'0000'0000)); }

// Each gets other rights than its neighbour, so that they stay apart.
void MapUntilRefused() {
  int count = 0;
  while (mmap(nullptr, kPage, count % 2 == 0 ? PROT_READ : PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0) != MAP_FAILED)
    ++count;
  SAY(count);
}

void PassToCalls() {
  std::array<int, 2> ends{};
  SAY(pipe(ends.data()));
  SAY(write(ends[1], target, 1));
  SAY(write(ends[1], "x", 1));
  SAY(read(ends[0], target, 1));
}

// The target is a `syscall` instruction.
void OpenSocketThere() {
  asm volatile("jmp *%0" : : "r"(target), "a"(SYS_socket), "D"(AF_UNIX), "S"(SOCK_STREAM), "d"(0));
}

void CallWithAlignmentCheck() {
  long result = SYS_getpid;
  asm volatile(
      "sub $128, %%rsp; pushfq; orl $0x40000, (%%rsp); popfq; syscall;"
      "pushfq; andl $~0x40000, (%%rsp); popfq; add $128, %%rsp"
      : "+a"(result)
      :
      : "rcx", "r11", "cc");
  SAY(result);
}

void CallAs32Bits() {
  long result = 20;  // getpid
  asm volatile("int $0x80" : "+a"(result));
}

// Each thread has its own rounding, vector registers and thread-local variables.
void KeepRegisters() {
  static thread_local int own = 0;
  const auto work = [](int rounding) {
    std::fesetround(own = rounding);
    std::int64_t kept = 0, result = SYS_sched_yield;
    for (int i = 0; i < 100; ++i, result = SYS_sched_yield) {
      asm volatile("movq %2, %%xmm9; syscall; movq %%xmm9, %1"
                   : "+a"(result), "=r"(kept)
                   : "r"(std::int64_t{rounding})
                   : "rcx", "r11", "xmm9");
      if (kept != rounding || own != rounding || std::fegetround() != rounding) std::abort();
    }
    SAY(kept);
  };
  std::thread other(work, FE_UPWARD);
  work(FE_DOWNWARD);
  other.join();
}

// Some frame of a signal lies below all pages that the stack has had.
void SignalAtEachDepth(int depth) {
  std::array<volatile char, 1000> frame{};
  syscall(SYS_kill, getpid(), SIGUSR1);
  if (depth > 0) SignalAtEachDepth(depth - 1);
  frame[0] = 1;
}

void SignalDeeply() {
  std::signal(SIGUSR1, [](int /*signal*/) {});
  SignalAtEachDepth(300);
  SAY(1);
}

void ForkMany() {
  constexpr int kChildren = 80;
  for (int child = 0; child < kChildren; ++child) {
    if (fork() != 0) continue;
    usleep(1000 * (kChildren - child));
    _exit(child);
  }
  int sum = 0;
  for (int status = 0; wait(&status) > 0;) sum += WEXITSTATUS(status);
  SAY(sum);
}

void RefuseDispatch(char** command) {
  constexpr std::uint32_t kSetDispatch = 59;
  std::array<sock_filter, 6> code{
      {BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr)), BPF_JUMP(BPF_JMP | BPF_JEQ, SYS_prctl, 0, 3),
       BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, args)),
       BPF_JUMP(BPF_JMP | BPF_JEQ, kSetDispatch, 0, 1), BPF_STMT(BPF_RET, SECCOMP_RET_ERRNO | EINVAL),
       BPF_STMT(BPF_RET, SECCOMP_RET_ALLOW)}};
  const sock_fprog filter{code.size(), code.data()};
  if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 && prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter) == 0)
    execv(command[0], command);
  std::abort();
}

}  // namespace

int main(int count, char** arguments) {
  if (arguments[1] == std::string("refuse")) RefuseDispatch(arguments + 2);
  if (count > 2) sscanf(arguments[2], "%p", reinterpret_cast<void**>(&target));
  struct sigaction action {};
  action.sa_sigaction = ReportFault;
  action.sa_flags = SA_SIGINFO;
  sigaction(SIGSEGV, &action, nullptr);
  const std::map<std::string, void (*)()> ways{{"store", Store},
                                               {"load", Load},
                                               {"jump", Jump},
                                               {"map", Map},
                                               {"unmap", Unmap},
                                               {"protect", Protect},
                                               {"unmap-all", UnmapAll},
                                               {"map-all", MapUntilRefused},
                                               {"calls", PassToCalls},
                                               {"socket", OpenSocketThere},
                                               {"alignment", CallWithAlignmentCheck},
                                               {"32-bits", CallAs32Bits},
                                               {"registers", KeepRegisters},
                                               {"signals", SignalDeeply},
                                               {"forks", ForkMany}};
  ways.at(arguments[1])();
}
