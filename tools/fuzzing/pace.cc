#include "tools/fuzzing/pace.h"

#include <algorithm>

#include "protocols/core/support/json.h"
#include "scenarios/format/file.h"

namespace tools {

Pace PaceOf(const std::vector<std::string>& corpora) {
  constexpr std::size_t kMostBytes = std::size_t{16} << 20;
  constexpr std::uint64_t kMinute = 60'000;
  Pace pace;
  for (const std::string& corpus : corpora) {
    const absl::StatusOr<std::string> text = scenarios::ReadTextFile(corpus + "/stats.json", kMostBytes);
    if (!text.ok()) continue;
    std::uint64_t runs = 0, milliseconds = 0;
    std::optional<std::uint64_t> time;
    tracing::JsonReader in(*text, "stats.json");
    in.BeginObject();
    while (const auto key = in.NextKey()) {
      if (*key == "runs_of_this_sitting") {
        runs = in.ReadUint64();
      } else if (*key == "milliseconds") {
        milliseconds = in.ReadUint64();
      } else if (*key == "unix_time") {
        time = in.ReadUint64();
      } else {
        in.Skip();
      }
    }
    if (!in.ok()) continue;
    pace.ended = std::max(pace.ended, time);
    if (milliseconds == 0) continue;
    const std::uint64_t speed = runs * kMinute / milliseconds;
    pace.slowest = pace.processes++ == 0 ? speed : std::min(pace.slowest, speed);
    pace.fastest = std::max(pace.fastest, speed);
    pace.runs_a_minute += speed;
  }
  return pace;
}

}  // namespace tools
