// Children, execve, process groups, and the description of the machine.
#include <fcntl.h>
#include <spawn.h>
#include <sys/prctl.h>
#include <sys/random.h>
#include <sys/resource.h>

#include "tests/programs/guests/tasks.h"

namespace {

void Children() {
  SAY(wait(nullptr));
  Handle(SIGCHLD);
  SAY(StatusOf(Child([] { _exit(259); })));
  SAY(last_signal.si_status);
  signal(SIGCHLD, SIG_DFL);
  const pid_t child = Child(pause);
  SAY(waitpid(child, nullptr, WNOHANG));
  SAY(waitpid(child, nullptr, 0x100));
  SAY(setpgid(child, 0));
  SAY(getpgid(child) == child);
  SAY(kill(child, SIGSTOP));
  SAY(StatusOf(child, WUNTRACED));
  SAY(kill(child, SIGCONT));
  SAY(StatusOf(child, WCONTINUED));
  SAY(kill(-child, SIGKILL));
  siginfo_t info{};
  SAY(waitid(P_PID, child, &info, WEXITED | WNOWAIT));
  SAY(info.si_code * 100 + info.si_status);
  SAY(StatusOf(-child));
  SAY(StatusOf(Child([] { _exit(setsid() == getpid() && setsid() < 0 ? errno : 0); })));
  signal(SIGCHLD, SIG_IGN);
  SAY(StatusOf(Child([] {})));
  signal(SIGCHLD, SIG_DFL);
}

int Spawn(const char* path, const char* text = nullptr, mode_t mode = 0700) {
  if (text != nullptr) {
    const int file = creat(path, mode);
    dprintf(file, "%s", text);
    close(file);
  }
  char word[] = "WORD=word";
  char* words[] = {word, word, nullptr};
  pid_t child = 0;
  errno = posix_spawn(&child, path, nullptr, nullptr, words, words + 1);
  return errno != 0 ? -1 : StatusOf(child);
}

void Executing() {
  SAY(Spawn("missing"));
  SAY(Spawn("."));
  SAY(Spawn("text", "no program"));
  SAY(Spawn("forbidden", "#!/bin/sh\n", 0600));
  SAY(Spawn("orphan", "#!/missing\n"));
  SAY(Spawn("loop", "#!loop\n"));
  SAY(Spawn("echo", "#! /bin/echo  one  argument \n"));
  SAY(Spawn("script", "#!/bin/sh\necho $0 $1 $WORD | /bin/cat; exit 4"));
  dup3(1, 50, 0);
  dup3(1, 51, O_CLOEXEC);
  Handle(SIGUSR1);
  signal(SIGUSR2, SIG_IGN);
  SAY(StatusOf(
      Child([] { pthread_join(Thread([] { execl("/proc/self/exe", "self", "again", nullptr); }), nullptr); })));
}

void AfterExecuting() {
  SAY(gettid() == getpid());
  SAY(close(50));
  SAY(close(51));
  SAY(raise(SIGUSR2));
  SAY(raise(SIGUSR1));
}

void Machine() {
  char text[16] = {};
  SAY(prctl(PR_SET_NAME, "a name that is too long"));
  SAY(prctl(PR_GET_NAME, text) + puts(text));
  SAY(getrandom(text, sizeof text, 0));
  SAY(getrandom(text, sizeof text, 0x80));
  SAY(syscall(SYS_getrandom, 8, 8, 0));
  SAY(syscall(SYS_uname, 8));
  SAY(syscall(SYS_sched_getaffinity, 0, 1, text));
  SAY(setuid(getuid()));
  rlimit limit{2, 1};
  SAY(setrlimit(RLIMIT_NOFILE, &limit));
  limit = {2, 9};
  SAY(setrlimit(RLIMIT_NOFILE, &limit));
  SAY(dup(1));
}

}  // namespace

int main(int count, char** /*arguments*/) {
  if (count > 1) AfterExecuting();
  Children();
  Executing();
  Machine();
}
