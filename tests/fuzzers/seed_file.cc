// A seed file is either rejected with a message, or run.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "scenarios/format/seed_file.h"
#include "tests/fuzzers/play.h"
#include "tools/running/experiment.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  auto seed = scenarios::ParseSeedFile(text, "fuzzed.seed");
  if (!seed.ok()) return 0;
  const std::uint64_t number = seed->seed;
  fuzzers::Play(tools::Prepare(*std::move(seed)), number);
  return 0;
}
