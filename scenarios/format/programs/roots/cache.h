// Cache: keeps unpacked images and packs in the user's folder for caches (XDG Base Directory Specification).
//
// Each has a folder there, which gets its final name only when it is complete.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "scenarios/format/programs/roots/manifest.h"
#include "scenarios/format/text.h"

namespace scenarios::roots {

// The identity must determine the result of `unpack`, which is called only if the cache lacks it. The contents in both
// manifests are real paths. Throws BadInput.
Manifest Cached(const std::string& identity, absl::FunctionRef<Manifest(Store&)> unpack);

// Changes with the file.
std::string StampOf(const std::string& path);

// Each run loads its scenario again, so a process remembers its opened archives. An error begins with the name.
template <class T>
absl::StatusOr<std::shared_ptr<const T>> OpenOnce(const std::string& name, const std::string& key,
                                                  absl::FunctionRef<T()> open) try {
  static std::mutex mutex;
  static std::map<std::string, std::shared_ptr<const T>> opened;
  const std::scoped_lock lock(mutex);
  std::shared_ptr<const T>& known = opened[key];
  if (!known) known = std::make_shared<const T>(open());
  return known;
} catch (const std::runtime_error& error) {
  return absl::InvalidArgumentError(Printable(name + ": " + error.what()));
}

}  // namespace scenarios::roots
