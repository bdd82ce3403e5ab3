// SAY prints a call with its result, so that two kernels' answers can be compared line by line.
#pragma once

#include <cerrno>
#include <cstdio>
#include <cstring>

#define SAY(call) Say(__func__, #call, (call))

inline void Say(const char* story, const char* call, long result) {
  printf("%s: %s = %ld %s\n", story, call, result, result < 0 ? strerror(errno) : "");
  fflush(stdout);
}
