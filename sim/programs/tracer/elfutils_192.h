// The static libraries of elfutils 0.192, which Debian 13 has, call six functions that they do not contain. These stand
// in for them, unless a repaired archive brings its own. Only stack.cc includes this file.
//
// A tree of lib/eu-search.h begins with its root for tsearch(3). Its lock is not needed, as stack.cc has one.
#pragma once

#include <elfutils/version.h>

#if _ELFUTILS_VERSION == 192

#include <search.h>

#include <utility>

#pragma GCC visibility push(hidden)
extern "C" {
[[gnu::weak]] void* eu_tsearch(const void* key, void** root, comparison_fn_t order) {
  return tsearch(key, root, order);
}
[[gnu::weak]] void* eu_tfind(const void* key, void** root, comparison_fn_t order) { return tfind(key, root, order); }
[[gnu::weak]] void* eu_tdelete(const void* key, void** root, comparison_fn_t order) {
  return tdelete(key, root, order);
}
[[gnu::weak]] void eu_tdestroy(void** root, void (*release)(void*)) {
  tdestroy(std::exchange(*root, nullptr), release);
}
[[gnu::weak]] void eu_search_tree_init(void** root) { *root = nullptr; }
[[gnu::weak]] void eu_search_tree_fini(void** root, void (*release)(void*)) { eu_tdestroy(root, release); }
}
#pragma GCC visibility pop

#endif
