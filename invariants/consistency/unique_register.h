// Unique register: an online linearizability check for one register whose written values are unique. It needs no
// search. From the past it keeps only the values of abandoned writes, because they may still be read.
//
// As in intervals.h, the operations on one value are adjacent in a linearization. Two values clash if each has an
// operation that was called after an operation of the other returned. Consider the values that have an operation
// called after the first return of a value v. They overwrite v, so v is *over* as soon as one of them has returned.
//
// An operation that is called after that and returns v is a clash. A read of a value that is not stored here is a
// violation too: the value was never written, or is long over. A clash depends only on completed operations, so it is
// found at the return that completes it.
#pragma once

#include <algorithm>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>

#include "protocols/core/check.h"
#include "protocols/core/fingerprint.h"
#include "protocols/core/pool.h"

namespace consistency {

class UniqueRegister {
 public:
  using Value = std::optional<std::uint64_t>;  // nullopt is the initial value
  using Time = std::uint64_t;                  // of calls and returns; distinct, starting at 1

  // A violation: the register held `other` both before and after `value`. Without `other`, `value` was never written or
  // was already over.
  struct Clash {
    Value value;
    std::optional<Value> other;
  };

  UniqueRegister() { values_[std::nullopt].returned = 0; }

  void WriteCalled(std::uint64_t value, Time now) {
    repeated_ = repeated_ || values_.count(value) != 0 || !written_.emplace(value, now).second;
    open_.push_back(now);
  }
  void ReadCalled(Time now) { open_.push_back(now); }
  // Abandons the operation that was called at `called`.
  void GivenUp(Time called) { Close(called); }
  std::optional<Clash> Returned(Value value, Time called, Time now) {
    Close(called);
    if (!IsKnown(value)) return Clash{value, std::nullopt};
    std::optional<Clash> clash = See(values_.find(value), called, now);
    if (!clash) Forget();
    return clash;
  }

  // An abandoned write has had no effect. False: its value has been read.
  bool WriteFailed(std::uint64_t value) { return written_.erase(value) != 0; }

  // Whether a value was written twice. From then on, results may be wrong.
  bool repeated() const { return repeated_; }
  std::size_t size() const { return written_.size() + values_.size() + open_.size(); }
  core::Fingerprint fingerprint() const {
    core::Fingerprint fingerprint;
    core::Absorb(fingerprint, written_);
    core::Absorb(fingerprint, values_);
    core::Absorb(fingerprint, open_);
    core::Absorb(fingerprint, repeated_);
    return fingerprint.Finished();
  }

 private:
  static constexpr Time kNever = std::numeric_limits<Time>::max();
  struct Seen {
    Time returned = kNever;  // the earliest return of its operations
    Time called = 0;         // the latest call of its completed operations
    Time over = kNever;
  };
  using Place = std::map<Value, Seen>::iterator;

  // The first return of a value proves that its write took effect, even if the write itself never returns.
  bool IsKnown(Value value) {
    if (values_.count(value) != 0) return true;
    const auto written = value ? written_.find(*value) : written_.end();
    if (written == written_.end()) return false;
    values_[value].called = written->second;
    written_.erase(written);
    return true;
  }

  void Close(Time called) {
    const auto found = std::lower_bound(open_.begin(), open_.end(), called);
    CHECK(found != open_.end());
    open_.erase(found);
  }

  std::optional<Clash> See(Place place, Time called, Time now) {
    auto& [value, seen] = *place;
    seen.called = std::max(seen.called, called);
    seen.returned = std::min(seen.returned, now);
    // The value that overwrote this one is remembered at least as long, so the clash can be detected from either.
    for (auto& [other, earlier] : values_) {
      if (&earlier == &seen || earlier.returned >= seen.called || earlier.over <= seen.returned) continue;
      earlier.over = seen.returned;
      if (earlier.called > earlier.over) return Clash{other, value};
    }
    return std::nullopt;
  }

  // Forgets the values that were over before the oldest open call. Any later return of one is a violation.
  void Forget() {
    const Time oldest = open_.empty() ? kNever : open_.front();
    std::erase_if(values_, [&](const auto& entry) { return entry.second.over < oldest; });
  }

  std::map<std::uint64_t, Time>
      written_;                   // writes whose value has not been returned yet; an abandoned one may stay forever
  std::map<Value, Seen> values_;  // returned at least once, and not yet forgotten
  core::List<Time> open_;         // call times of the open operations, sorted
  bool repeated_ = false;
};

}  // namespace consistency
