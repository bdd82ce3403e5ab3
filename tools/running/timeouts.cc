#include "tools/running/timeouts.h"

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "protocols/core/params.h"

namespace tools {
namespace {

constexpr int kMostDoublings = 20;

std::string& ValueOf(std::string_view name, const Protocol& protocol, sim::Plan& plan) {
  for (core::Parameter& parameter : plan.config) {
    if (parameter.key == name) return parameter.value;
  }
  const auto known = std::find_if(protocol.parameters.begin(), protocol.parameters.end(),
                                  [&](const Parameter& parameter) { return parameter.name == name; });
  plan.config.push_back({std::string(name), known == protocol.parameters.end() ? "" : known->fallback});
  return plan.config.back().value;
}

// Doubles the timeout until it allows an answer that takes `answer`, and returns that value. Another timeout may then
// still be too short.
std::optional<std::string> Enough(const Protocol& protocol, sim::Plan plan, core::Duration answer) {
  const core::Needs before = protocol.needs(plan);
  std::string& value = ValueOf(before.timeout, protocol, plan);
  for (int i = 0; i < kMostDoublings; ++i) {
    const absl::StatusOr<core::Between> timeout = core::ParseBetween(value);
    if (!timeout.ok()) return std::nullopt;
    value = core::FormatBetween({2 * timeout->min, 2 * timeout->max});
    if (!protocol.check(plan).ok()) return std::nullopt;
    const core::Needs after = protocol.needs(plan);
    if (after.answer.value_or(answer) >= answer || *before.answer >= answer / (2 << i)) return value;
  }
  return std::nullopt;
}

// A longer timeout may outgrow another duration, as `retry` does a barrier's `wait`. The obstacle then begins with the
// name of that duration, which is doubled too.
void KeepPace(const Protocol& protocol, sim::Plan& plan) {
  sim::Plan longer = plan;
  for (int i = 0; i < kMostDoublings; ++i) {
    const std::string_view obstacle = protocol.needs(longer).obstacle;
    if (obstacle.empty()) {
      plan = std::move(longer);
      return;
    }
    std::string& value = ValueOf(obstacle.substr(0, obstacle.find(' ')), protocol, longer);
    const absl::StatusOr<core::Between> duration = core::ParseBetween(value);
    if (!duration.ok()) return;
    value = core::FormatBetween({2 * duration->min, 2 * duration->max});
    if (!protocol.check(longer).ok()) return;
  }
}

// "raft:reads=index:election_timeout=1s..2s"
std::string EntryWith(const std::string& entry, const std::string& key, const std::string& value) {
  std::vector<std::string> parts = absl::StrSplit(entry, ':');
  std::erase_if(parts, [&](const std::string& part) { return part.starts_with(key + "="); });
  return absl::StrJoin(parts, ":") + ":" + key + "=" + value;
}

}  // namespace

sim::Delay AwaitedAnswer(sim::Plan plan) {
  if (!plan.disk.sync) plan.disk.sync_latency = {};
  return sim::AnswerOf(plan);
}

void LengthenTimeouts(const Protocol& protocol, core::Duration answer, sim::Plan& plan) {
  const bool had_obstacle = !protocol.needs(plan).obstacle.empty();
  for (std::size_t tried = 0; tried < protocol.parameters.size(); ++tried) {
    const core::Needs needs = protocol.needs(plan);
    const auto enough = needs.answer.value_or(answer) < answer ? Enough(protocol, plan, answer) : std::nullopt;
    if (!enough) break;
    ValueOf(needs.timeout, protocol, plan) = *enough;
  }
  if (!had_obstacle) KeepPace(protocol, plan);
}

std::string ShortTimeout(const Protocol& protocol, const sim::Plan& plan, core::Duration answer,
                         const std::string& compared_as) {
  const core::Needs needs = protocol.needs ? protocol.needs(plan) : core::Needs{};
  if (!needs.answer || *needs.answer >= answer) return "";
  const std::string name = "cluster.config." + std::string(needs.timeout);
  std::string why = name + " is too short for these links and disks: an answer takes up to " +
                    core::FormatDuration(std::chrono::ceil<std::chrono::milliseconds>(answer)) +
                    ", but the timeout allows " +
                    core::FormatDuration(std::chrono::floor<std::chrono::milliseconds>(*needs.answer));
  const std::optional<std::string> enough = Enough(protocol, plan, answer);
  if (!enough) return why;
  if (compared_as.empty()) return why + "; try --set " + name + "=" + *enough;
  return why + "; try " + EntryWith(compared_as, std::string(needs.timeout), *enough) + " in --protocols";
}

}  // namespace tools
