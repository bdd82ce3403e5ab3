#include "sim/results/waits.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <functional>
#include <tuple>

#include "sim/faults/fault.h"
#include "sim/results/delays.h"

namespace sim {

// The links of a node outside the healed core are cut by no kind of fault.
std::string_view NameOf(Culprit culprit) {
  constexpr std::array<std::string_view, 7> kNames{"",        "loss",     "full_link", "full_queue",
                                                   "refusal", "election", "exit"};
  const auto place = static_cast<std::size_t>(culprit);
  if (!IsFault(culprit)) return kNames[place];
  return place - kNames.size() < FaultKinds().size() ? FaultKinds()[place - kNames.size()]->name : "outside_core";
}

void WaitSums::Bucket::Add(WaitReason reason, std::uint64_t time) {
  // One comparison, which is hard enough to predict.
  const auto key_of = [](WaitReason one) {
    return static_cast<unsigned>(one.culprit) << 8U | static_cast<unsigned>(one.state);
  };
  for (auto& [known, sum] : microseconds) {
    if (key_of(known) != key_of(reason)) continue;
    sum += time;
    return;
  }
  microseconds.emplace_back(reason, time);
}

WaitSums::Bucket& WaitSums::BucketAt(std::size_t number) {
  if (number >= places_.size()) places_.resize(number + 1);
  if (places_[number] == 0) {
    buckets_.push_back({number});
    places_[number] = static_cast<std::uint16_t>(buckets_.size());
  }
  return buckets_[places_[number] - 1];
}

void WaitSums::Add(core::Duration delay, std::span<const WaitStep> steps) {
  Bucket& bucket = BucketAt(Delays::BucketOf(delay));
  ++bucket.waits;
  for (const WaitStep& step : steps) bucket.Add(step.reason, step.length / std::chrono::microseconds(1));
}

void WaitSums::Add(const WaitSums& other) {
  for (const Bucket& from : other.buckets_) {
    Bucket& bucket = BucketAt(from.number);
    bucket.waits += from.waits;
    for (const auto& [reason, time] : from.microseconds) bucket.Add(reason, time);
  }
}

// The last bucket that is needed counts in proportion.
std::vector<std::pair<WaitReason, core::Duration>> WaitSums::OfSlowest() const {
  std::uint64_t waits = 0;
  for (const Bucket& bucket : buckets_) waits += bucket.waits;
  Bucket slowest;
  const std::uint64_t wanted = (waits + 99) / 100;
  for (auto place = places_.rbegin(); slowest.waits < wanted; ++place) {
    if (*place == 0) continue;
    const Bucket& bucket = buckets_[*place - 1];
    const std::uint64_t taken = std::min(bucket.waits, wanted - slowest.waits);
    slowest.waits += taken;
    for (const auto& [reason, time] : bucket.microseconds)
      slowest.Add(reason, static_cast<std::uint64_t>(__uint128_t{time} * taken / bucket.waits));
  }
  std::vector<std::pair<WaitReason, core::Duration>> means;
  for (const auto& [reason, time] : slowest.microseconds)
    means.emplace_back(reason, std::chrono::microseconds(time / std::max<std::uint64_t>(wanted, 1)));
  std::ranges::sort(means, std::greater{},
                    [](const auto& mean) { return std::tuple(mean.second, mean.first.state, mean.first.culprit); });
  return means;
}

}  // namespace sim
