// Includes <regex>, inside which GCC 12 gives a false warning, depending on inlining.
#pragma once

#pragma GCC diagnostic push
#ifndef __clang__
#pragma GCC diagnostic ignored "-Wmaybe-uninitialized"
#endif
#include <regex>  // IWYU pragma: export
#pragma GCC diagnostic pop
