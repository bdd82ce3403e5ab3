// Helpers of the guests that start threads and children, or use signals.
#pragma once

#include <pthread.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>

#include "tests/programs/guests/say.h"

template <class Body>
pid_t Child(Body body) {
  const pid_t child = fork();
  if (child != 0) return child;
  body();
  _exit(0);
}

// Without the flag for a core dump, which depends on the machine.
inline int StatusOf(pid_t child, int options = 0) {
  int status = -1;
  TEMP_FAILURE_RETRY(waitpid(child, &status, options));
  return WIFSIGNALED(status) ? WTERMSIG(status) : status;
}

inline pthread_t Thread(void (*body)()) {
  const auto run = [](void* function) -> void* {
    reinterpret_cast<void (*)()>(function)();
    return nullptr;
  };
  pthread_t thread{};
  pthread_create(&thread, nullptr, run, reinterpret_cast<void*>(body));
  return thread;
}

inline volatile sig_atomic_t handled = 0;
inline siginfo_t last_signal;

inline void Remember(int /*signal*/, siginfo_t* info, void* /*context*/) {
  handled = handled + 1;
  last_signal = *info;
}

inline int Handle(int signal, int flags = 0, void (*handler)(int, siginfo_t*, void*) = Remember) {
  struct sigaction action {};
  action.sa_sigaction = handler;
  action.sa_flags = SA_SIGINFO | flags;
  handled = 0;
  return sigaction(signal, &action, nullptr);
}

inline sigset_t Mask(int how, int signal) {
  sigset_t set{};
  sigaddset(&set, signal);
  sigprocmask(how, &set, nullptr);
  return set;
}

// SIGALRM comes again and again, so it interrupts a call however late that begins.
inline void AlarmEvery(long microseconds) {
  const itimerval timer{{0, microseconds}, {0, microseconds}};
  setitimer(ITIMER_REAL, &timer, nullptr);
}
