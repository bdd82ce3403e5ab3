#include "tools/reports/pictures/chart_axes.h"

#include <algorithm>
#include <bit>
#include <chrono>

namespace tools {
namespace {

// In 65,536ths. Squaring a number doubles its logarithm, which moves the next bit in front of the point.
std::int64_t BinaryLogarithm(std::int64_t value) {
  constexpr unsigned kPoint = 62;
  const auto whole = static_cast<unsigned>(std::bit_width(static_cast<std::uint64_t>(value)) - 1);
  unsigned __int128 rest = static_cast<std::uint64_t>(value) << (kPoint - whole);  // in [1, 2)
  std::int64_t logarithm = whole;
  for (int bit = 0; bit < 16; ++bit) {
    rest = rest * rest >> kPoint;
    const auto carry = static_cast<unsigned>(rest >> (kPoint + 1));
    logarithm = 2 * logarithm + carry;
    rest >>= carry;
  }
  return logarithm;
}

constexpr std::int64_t kHighestPower = 1'000'000'000'000'000'000;

}  // namespace

LogAxis LogAxis::Over(std::int64_t least, std::int64_t most) {
  LogAxis axis{.top = 100};
  while (2 * axis.top < std::min(most, kHighestPower)) axis.top *= 10;
  axis.bottom = axis.top / 100;
  for (int powers = 2; powers < 6 && axis.bottom > std::max<std::int64_t>(least, 1); ++powers) axis.bottom /= 10;
  if (most > axis.top) axis.top *= 2;
  return axis;
}

int LogAxis::PlaceOf(std::int64_t value, int length) const {
  const std::int64_t from = BinaryLogarithm(bottom), range = BinaryLogarithm(top) - from;
  return static_cast<int>(((BinaryLogarithm(std::clamp(value, bottom, top)) - from) * length + range / 2) / range);
}

std::vector<std::int64_t> LogAxis::Ticks() const {
  std::vector<std::int64_t> ticks{bottom};
  while (ticks.back() <= top / 10) ticks.push_back(ticks.back() * 10);
  return ticks;
}

std::int64_t RoundTop(std::int64_t value) {
  for (std::int64_t power = 1;; power *= 10) {
    for (const int factor : {1, 2, 3, 4, 5, 6, 8}) {
      if (power * factor >= std::min(value, kHighestPower)) return power * factor;
    }
  }
}

core::Duration TickDistance(core::Duration end, int most) {
  using namespace std::chrono_literals;
  // Beyond 1,000 s, ChartTime counts in minutes and hours.
  core::Duration power = end > 6h ? 1h : end > 1000s ? 1min : core::Duration{1us};
  for (;; power *= 10) {
    for (const int factor : {1, 2, 5}) {
      if (end / (power * factor) < most) return power * factor;
    }
  }
}

}  // namespace tools
