// Sums: the values that a counter or a balance may have, if some of its changes may or may not have happened.
//
// It keeps their range and their last digits. After a certain -1 and a possible +30, a balance of 100 lies between 99
// and 129, and ends in 9. So it cannot be 100 again.
#pragma once

#include <bitset>
#include <cstdint>

#include "invariants/workloads/workload.h"

namespace invariants::workloads {

class Sums {
 public:
  static constexpr std::int64_t kBase = 10;

  explicit Sums(std::int64_t first = 0) { Add(first); }

  void Add(std::int64_t change) {
    least_ += change;
    most_ += change;
    digits_ = DigitsAfter(change);
  }
  void PerhapsAdd(std::int64_t change) {
    (change < 0 ? least_ : most_) += change;
    digits_ |= DigitsAfter(change);
  }
  // Adds the operation's change as the read would see it, if the fault had undone everything before it.
  void AddIfAfter(const FaultTimes& fault, const consistency::Operation& operation, std::int64_t change,
                  const consistency::Operation& read) {
    if (IsVoid(operation) || fault.Follows(operation) || Precedes(read, operation)) return;
    operation.called_ns > fault.end&& Precedes(operation, read) ? Add(change) : PerhapsAdd(change);
  }

  [[nodiscard]] std::int64_t least() const { return least_; }
  [[nodiscard]] std::int64_t most() const { return most_; }
  [[nodiscard]] bool Has(std::int64_t sum) const { return least_ <= sum && sum <= most_ && digits_[DigitOf(sum)]; }

 private:
  static std::size_t DigitOf(std::int64_t number) { return static_cast<std::size_t>((number % kBase + kBase) % kBase); }
  [[nodiscard]] std::bitset<kBase> DigitsAfter(std::int64_t change) const {
    return digits_ << DigitOf(change) | digits_ >> (kBase - DigitOf(change));
  }

  std::int64_t least_ = 0;
  std::int64_t most_ = 0;
  std::bitset<kBase> digits_{1};
};

}  // namespace invariants::workloads
