// Traces: reads the input as a file of any format, and again as text, without format detection by the first bytes.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "tools/inputs/traces/trace_files.h"
#include "tools/inputs/traces/trace_text.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view content(reinterpret_cast<const char*>(data), size);
  static_cast<void>(tracing::ParseTraces("fuzzed", content));
  static_cast<void>(tracing::ReadTraceText(content, "fuzzed", [](const auto&, std::size_t) { return true; }));
  return 0;
}
