// Where this checkout is, and the program that was built from it.
//
// A path that is compiled into a test would keep checkouts from sharing its object. So each macro is a placeholder with
// a suffix. The suffix applies to all adjacent literals, and fills the paths in when the test runs:
//
//   "run " FAULTLINE_SOURCE_DIR "/a.txtpb"   is a const char* to   "run /the/checkout/a.txtpb"
#pragma once

#include <cstddef>

const char* operator""_with_paths(const char* text, std::size_t size);

#define FAULTLINE_SOURCE_DIR "@source@"_with_paths
#define FAULTLINE_PROGRAM "@program@"_with_paths
#define GUESTS "@build@/tests/programs/guests"_with_paths
