// A scenario is either rejected with a message, or run.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "scenarios/format/load.h"
#include "tests/fuzzers/play.h"
#include "tools/running/experiment.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  auto scenario = scenarios::ParseScenario(text, {.name = "fuzzed", .file = "fuzzed.txtpb", .folder = "/nowhere"});
  // Reading recorded traces takes a second each time, and has its own fuzzer.
  if (!scenario.ok() || (scenario->traces && !scenario->traces->source.empty())) return 0;
  fuzzers::Play(tools::Prepare(*std::move(scenario), ""), 1);
  return 0;
}
