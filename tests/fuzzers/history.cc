// A history is either rejected with a line number, or parsed. A parsed history must survive printing and parsing again.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "tests/fuzzers/round_trip.h"
#include "tools/inputs/histories/history_file.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  fuzzers::RoundTrip(
      {reinterpret_cast<const char*>(data), size},
      [](std::string_view text) { return tools::ParseHistory(text, "fuzzed.jsonl"); }, tools::PrintHistory);
  return 0;
}
