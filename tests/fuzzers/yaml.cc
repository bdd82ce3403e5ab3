// A Collector's configuration or a manifest is either refused, or imported as a scenario that loads.
#include <unistd.h>

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <fstream>
#include <string>

#include "scenarios/format/load.h"
#include "tools/inputs/collector_config/import.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const std::string file = "fuzzed-" + std::to_string(::getpid()) + ".yaml";
  std::ofstream(file, std::ios::binary) << std::string(reinterpret_cast<const char*>(data), size);
  const absl::StatusOr<tools::Imported> imported = tools::Import({.files = {file}});
  ::unlink(file.c_str());
  if (imported.ok() && !scenarios::ParseScenario(imported->scenario, {.name = "s", .file = "s", .folder = ""}).ok())
    std::abort();
  return 0;
}
