// Stream: a swarm's random draws for one named part of a scenario. Adding or removing a part changes no other part.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

#include "protocols/core/chooser.h"
#include "protocols/core/fingerprint.h"
#include "protocols/core/params.h"
#include "sim/model/distribution.h"

namespace scenarios {

// Keeps two digits, which are enough for a magnitude and easier to read.
inline std::uint64_t Rounded(std::uint64_t number) {
  std::uint64_t unit = 1;
  while (number / unit >= 100) unit *= 10;
  return number / unit * unit;
}
inline core::Duration Rounded(core::Duration length) {
  return core::Duration{static_cast<core::Duration::rep>(Rounded(static_cast<std::uint64_t>(length.count())))};
}

inline std::string RangeText(core::Duration from, core::Duration to) { return core::FormatBetween({from, to}); }

class Stream {
 public:
  Stream(core::Chooser& chooser, std::string_view part)
      : chooser_(chooser), name_{core::Purpose::kSwarm, static_cast<std::uint32_t>(NameOf(part)), 0, 0} {}

  std::uint64_t operator()(std::uint64_t bound) {
    ++name_.occurrence;
    return chooser_.Choose(name_, bound);
  }
  bool Chance(std::uint32_t percent) { return (*this)(100) < percent; }
  template <class List>
  auto OneOf(const List& list) {
    return list[(*this)(std::size(list))];
  }
  // Log-uniform.
  std::uint64_t Magnitude(std::uint64_t low, std::uint64_t high) {
    return std::clamp(Rounded(sim::LogUniform(low, high, *this)), low, high);
  }
  core::Duration Length(core::Duration low, core::Duration high) {
    const auto from = static_cast<std::uint64_t>(low.count());
    return core::Duration{static_cast<core::Duration::rep>(Magnitude(from, static_cast<std::uint64_t>(high.count())))};
  }

 private:
  static std::uint64_t NameOf(std::string_view part) { return core::FingerprintOf(std::string(part)).high; }

  core::Chooser& chooser_;
  core::ChoiceName name_;
};

}  // namespace scenarios
