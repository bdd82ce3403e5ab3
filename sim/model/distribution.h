// Random latencies and chances in integers only.
//
// The standard distributions differ between libraries, and libm's logarithm between machines, but a run must be the
// same everywhere. So logarithms and powers of two come from fixed-point tables with linear interpolation. The compiler
// computes the tables from exact integer square roots and squares.
//
// A draw source is any `std::uint64_t draw(std::uint64_t bound)`, uniform below `bound`, 1 <= bound <= 2^63. The number
// of draws per sample depends only on the shape, except where noted. A choice with only one possible result makes no
// draw.
#pragma once

#include <array>
#include <cstdint>

#include "protocols/core/types.h"

namespace sim {

// A probability. The values 0 and 1 make no draw.
struct Ratio {
  static constexpr std::uint32_t kBillion = 1'000'000'000;
  std::uint32_t parts_per_billion{};

  bool operator==(const Ratio&) const = default;

  template <class Draw>
  bool Happens(Draw&& draw) const {
    if (parts_per_billion == 0) return false;
    if (parts_per_billion >= kBillion) return true;
    return draw(kBillion) < parts_per_billion;
  }
};

// The time to send `bytes` at this rate, rounded down.
constexpr core::Duration TimeToSend(std::uint64_t bytes, std::uint64_t bytes_per_second) {
  return core::Duration{
      static_cast<std::int64_t>(static_cast<unsigned __int128>(bytes) * Ratio::kBillion / bytes_per_second)};
}

struct Latency {
  enum class Shape : std::uint8_t { kConstant, kUniform, kExponential, kLogNormal, kBimodal };

  Shape shape = Shape::kConstant;
  core::Duration min{};       // every shape: never less
  core::Duration max{};       // not kConstant: never more (kBimodal: when not slow)
  core::Duration mean{};      // kExponential, kLogNormal: before clamping to the bounds
  std::uint32_t sigma_ppm{};  // kLogNormal: standard deviation of the natural logarithm, up to 2'000'000
  Ratio slow_share{};         // kBimodal: how often the latency is drawn from `slow`
  core::Between slow{};       // kBimodal

  bool operator==(const Latency&) const = default;

  static Latency Uniform(core::Duration least, core::Duration most) {
    Latency latency;
    latency.shape = Shape::kUniform;
    latency.min = least;
    latency.max = most;
    return latency;
  }

  // A latency that is rarely exceeded.
  core::Duration Longest() const {
    constexpr int kMeans = 8;
    switch (shape) {
      case Shape::kConstant:
        return min;
      case Shape::kUniform:
        return max;
      case Shape::kBimodal:
        return slow.max;
      default:
        return mean < max / kMeans ? kMeans * mean : max;
    }
  }

  // Draws a latency:
  //   kConstant     min. No draw.
  //   kUniform      uniform over the nanoseconds of [min, max]; the mean is exactly (min + max) / 2. One draw.
  //   kExponential  min + an exponential with mean `mean - min`. The exponential is at most 44 times its mean, and its
  //                 error is below 3e-6 of that mean. One draw.
  //   kLogNormal    the underlying normal is a sum of twelve uniforms. It is within 0.003 of the true distribution
  //                 function, thinner beyond 3 sigma, and zero beyond 6. This makes the mean too small by 0.03 % at
  //                 sigma 0.5, 0.4 % at 1, and 6 % at 2. Four draws.
  //   kBimodal      uniform in [min, max], or in `slow` with probability slow_share. Two draws.
  template <class Draw>
  core::Duration Sample(Draw&& draw) const;
};

namespace internal {

inline constexpr std::uint64_t kDrawBits = 63;

// From one draw below 2^63: min + exponential, not yet bounded above; saturates.
[[gnu::noinline]] core::Duration Exponential(std::uint64_t draw, core::Duration min, core::Duration mean);
// The sum of the draw's three 21-bit numbers: a quarter of LogNormal's input.
std::uint64_t ThreeUniforms(std::uint64_t draw);
// From the sum of twelve 21-bit numbers; saturates.
[[gnu::noinline]] core::Duration LogNormal(std::uint64_t sum, core::Duration mean, std::uint32_t sigma_ppm);

// Fixed point with 32 fractional bits. Log2 takes v >= 1 and has an error below 3e-6. Exp2 has a relative error below
// 2e-6, plus one unit, and saturates from x = 31.
std::uint64_t Log2(std::uint64_t v);
std::uint64_t Exp2(std::int64_t x);
// 2^x for x from 0 to below 63, in whole numbers.
std::uint64_t WholeExp2(std::uint64_t x);

template <class Draw>
core::Duration Uniform(core::Duration min, core::Duration max, Draw& draw) {
  if (max <= min) return min;
  const auto span = static_cast<std::uint64_t>((max - min).count());
  return min + core::Duration(static_cast<std::int64_t>(draw(span + 1)));
}

}  // namespace internal

// A log-uniform value in [low, high], 1 <= low: each factor of two is equally likely. The size of a fault should not
// depend on how many digits its unit has. One draw.
template <class Draw>
std::uint64_t LogUniform(std::uint64_t low, std::uint64_t high, Draw&& draw) {
  const std::uint64_t from = internal::Log2(low);
  const std::uint64_t span = internal::Log2(high) - from;
  const std::uint64_t value = internal::WholeExp2(from + draw(span + 1));
  return value < low ? low : value > high ? high : value;
}

template <class Draw>
core::Duration Latency::Sample(Draw&& draw) const {
  const std::uint64_t all = std::uint64_t{1} << internal::kDrawBits;
  switch (shape) {
    case Shape::kConstant:
      return min;
    case Shape::kUniform:
      return internal::Uniform(min, max, draw);
    case Shape::kExponential: {
      const core::Duration sample = internal::Exponential(draw(all), min, mean);
      return sample < max ? sample : max;
    }
    case Shape::kLogNormal: {
      std::uint64_t sum = 0;
      for (int i = 0; i < 4; ++i) sum += internal::ThreeUniforms(draw(all));
      const core::Duration sample = internal::LogNormal(sum, mean, sigma_ppm);
      if (sample < min) return min;
      return sample < max ? sample : max;
    }
    case Shape::kBimodal: {
      const bool is_slow = slow_share.Happens(draw);
      return is_slow ? internal::Uniform(slow.min, slow.max, draw) : internal::Uniform(min, max, draw);
    }
  }
  return min;
}

}  // namespace sim
