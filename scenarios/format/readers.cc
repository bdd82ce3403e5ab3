#include "scenarios/format/readers.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "scenarios/format/plain_fields.h"

namespace scenarios {
namespace readers {
namespace {

std::optional<core::Duration> ReadPromise(const std::string& text, FieldReader& reader) {
  const char* const path = "traces.readers.promise";
  if (text.empty()) return std::nullopt;
  if (text == "at once") return core::AnswerPromise::kAtOnce;
  if (text == "in the end") return core::AnswerPromise::kInTheEnd;
  const absl::StatusOr<core::Duration> within = core::ParseDuration(text);
  if (!within.ok()) reader.Problem(path, R"(want "at once", "in the end" or a duration, got ")" + text + "\"");
  reader.CheckLength(path, text, within.value_or(core::Duration{}));
  return within.value_or(core::Duration{});
}

std::optional<std::uint32_t> ReadNodes(const std::string& path, const std::string& text, FieldReader& reader) {
  if (text.empty()) return std::nullopt;
  if (text == "any") return core::AnswerPromise::kAny;
  const absl::StatusOr<std::uint64_t> count = core::ParseCount(text);
  if (!count.ok()) reader.Problem(path, R"(want a number of nodes or "any", got ")" + text + "\"");
  return static_cast<std::uint32_t>(std::min<std::uint64_t>(count.value_or(0), core::AnswerPromise::kAny));
}

}  // namespace
}  // namespace readers

sim::ReadersPlan ReadReaders(const faultline::scenarios::Readers& from, bool asks_programs, FieldReader& reader) {
  constexpr std::uint32_t kMostTraces = 100'000;
  constexpr std::chrono::milliseconds kShortest{1};
  // A real backend takes thousands of times as long for a query as a simulated one.
  constexpr sim::ReadersPlan kOfPrograms{.traces = 20, .first_pause = std::chrono::seconds(1)};
  sim::ReadersPlan plan = asks_programs ? kOfPrograms : sim::ReadersPlan{};
  ReadPlainFields(reader, "traces.readers", from, {"traces", "promise", "crashes", "lost_nodes"}, plan);
  reader.Count("traces.readers.traces", from.traces(), kMostTraces, plan.traces);
  reader.AtLeast("traces.readers.first_pause", kShortest, plan.first_pause);
  reader.AtLeast("traces.readers.timeout", kShortest, plan.timeout);
  plan.whole_within = readers::ReadPromise(from.promise(), reader);
  plan.most_crashes = readers::ReadNodes("traces.readers.crashes", from.crashes(), reader);
  plan.most_lost_nodes = readers::ReadNodes("traces.readers.lost_nodes", from.lost_nodes(), reader);
  return plan;
}

}  // namespace scenarios
