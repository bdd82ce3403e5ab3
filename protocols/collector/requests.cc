#include "protocols/collector/requests.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "protocols/core/fingerprint.h"
#include "protocols/core/product.h"

namespace collector::inline shipped {
namespace {

constexpr std::uint64_t kAnyKey = ~std::uint64_t{0};
constexpr std::uint64_t kAllParts = 1'000'000'000;

// The independent decisions that a key makes. Call i uses kOfChild + i.
enum KeyUse : std::uint32_t { kOfError, kOfCalls, kOfCallee, kOfCulprit, kOfSlowness, kOfWork, kOfChild };

std::uint64_t FromKey(std::uint64_t key, std::uint32_t use, std::uint64_t bound) {
  return core::Multiply(core::FingerprintOf(std::pair(key, use)).low, bound).high;
}

std::uint64_t LengthsIn(core::Between range) { return static_cast<std::uint64_t>((range.max - range.min).count()) + 1; }

// 0: the operation itself fails; otherwise the error is below that call, counted from 1.
std::uint64_t CulpritOf(const CallTree& tree, const GeneratedConfig& config) {
  return FromKey(tree.key, kOfCulprit, std::uint64_t{tree.Calls(config)} + 1);
}

std::uint64_t SpansEmittedBy(const CallTree& tree, const GeneratedConfig& config) {
  std::uint64_t spans = config.early_reports ? 2 : 1;
  for (std::uint32_t call = tree.Calls(config); call > 0; --call)
    spans += SpansEmittedBy(tree.Child(call - 1, config), config) + (config.shared_ids ? 1 : 0);
  return spans;
}

}  // namespace

CallTree CallTree::OfRequest(std::uint64_t key, const GeneratedConfig& config) {
  return {key, config.depth, FromKey(key, kOfError, kAllParts) < config.failed_traces};
}

std::uint32_t CallTree::Calls(const GeneratedConfig& config) const {
  if (depth == 0 || config.services < 2) return 0;
  return static_cast<std::uint32_t>(FromKey(key, kOfCalls, std::uint64_t{config.fan_out} + 1));
}

CallTree CallTree::Child(std::uint32_t call, const GeneratedConfig& config) const {
  return {FromKey(key, kOfChild + call, kAnyKey), depth - 1, has_error && CulpritOf(*this, config) == call + 1};
}

std::uint32_t CallTree::Callee(std::uint32_t caller, const GeneratedConfig& config) const {
  const auto other = static_cast<std::uint32_t>(FromKey(key, kOfCallee, config.services - 1));
  return other >= caller ? other + 1 : other;
}

bool CallTree::Fails(const GeneratedConfig& config) const { return has_error && CulpritOf(*this, config) == 0; }

core::Duration CallTree::Work(const GeneratedConfig& config) const {
  const std::uint32_t slow = depth == config.depth ? config.slow_traces : config.slow;
  const core::Between work = FromKey(key, kOfSlowness, kAllParts) < slow ? config.slow_work : config.work;
  return work.min + core::Duration{FromKey(key, kOfWork, LengthsIn(work))};
}

std::uint64_t RequestsWithin(core::Duration time, const GeneratedConfig& config) {
  constexpr std::uint64_t kTrees = 64;
  if (config.services == 0) return 0;
  if (config.spans_per_second == 0)
    return static_cast<std::uint64_t>(2 * time / std::max(config.every.min + config.every.max, core::Duration{1}));
  std::uint64_t spans = 0;
  for (std::uint64_t key = 0; key < kTrees; ++key) spans += SpansEmittedBy({key, config.depth}, config);
  const auto milliseconds = static_cast<std::uint64_t>(time / std::chrono::milliseconds(1));
  return milliseconds * config.spans_per_second / std::milli::den * kTrees / spans;
}

tracing::TraceId TraceIdFor(std::uint64_t key) {
  const core::Fingerprint bits = core::FingerprintOf(key);
  return {bits.high, std::max<std::uint64_t>(bits.low, 1)};
}

// The key is not enough: a call that the network duplicates starts two operations.
tracing::SpanId SpanIdFor(std::uint64_t key, core::LocalTime start, std::uint64_t operation) {
  return {std::max<std::uint64_t>(core::FingerprintOf(std::pair(key, std::pair(start, operation))).low, 1)};
}

// A group of requests gets the time that its spans need at the wanted rate, and each arrives at a uniform point of that
// time. This is a Poisson process conditioned on its count: it has bursts, but even a short run has the right mean.
void Arrivals::Plan(core::LocalTime now, const GeneratedConfig& config,
                    absl::FunctionRef<std::uint64_t(std::uint64_t)> draw) {
  constexpr std::size_t kGroup = 16;
  constexpr std::chrono::seconds kLongestWait{1};
  if (!planned.empty()) return;
  if (config.spans_per_second == 0) {
    until = now + config.every.min + core::Duration{draw(LengthsIn(config.every))};
    planned.push_back({until, draw(kAnyKey)});
    return;
  }
  until = std::max(until, now - kLongestWait);  // a paused service does not catch up on older requests
  std::uint64_t spans = 0;
  planned.resize(kGroup);
  for (Arrival& arrival : planned) {
    arrival.key = draw(kAnyKey);
    spans += SpansEmittedBy({arrival.key, config.depth}, config);
  }
  const std::uint64_t nanoseconds = spans * config.services * std::nano::den / config.spans_per_second;
  for (Arrival& arrival : planned) arrival.at = until + core::Duration{draw(nanoseconds)};
  std::sort(planned.begin(), planned.end(),
            [](const Arrival& a, const Arrival& b) { return std::pair(a.at, a.key) > std::pair(b.at, b.key); });
  until += core::Duration{nanoseconds};
}

}  // namespace collector::inline shipped
