// SAY prints a call with its result, so that two kernels' answers can be compared line by line.
#pragma once

#include <cerrno>
#include <cstdio>
#include <cstring>

#define SAY(call) Say(__LINE__, #call, (call))

inline void Say(int line, const char* call, long result) {
  printf("%d: %s = %ld %s\n", line, call, result, result < 0 ? strerror(errno) : "");
  fflush(stdout);
}
