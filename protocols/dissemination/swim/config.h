// SWIM's parameters, which trade detection speed against false positives, and the values derived from them. Logarithms
// are fixed-point integers, in 65536ths, so that results are the same on every machine.
#pragma once

#include <algorithm>
#include <bit>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "protocols/core/needs.h"
#include "protocols/core/types.h"

namespace swim::inline shipped {

inline constexpr std::uint64_t kOne = 1 << 16;  // 1 in 65536ths

// The logarithm to base 2 of n >= 1, in 65536ths, rounded down: one bit after the other, by squaring.
constexpr std::uint64_t Log2(std::uint32_t n) {
  const int whole = std::bit_width(n) - 1;
  std::uint64_t log = static_cast<std::uint64_t>(whole);
  std::uint64_t rest = std::uint64_t{n} << (31 - whole);  // n / 2^whole, from 1 to below 2, in units of 2^-31
  for (int bit = 0; bit < 16; ++bit) {
    rest = (rest * rest) >> 31;
    const std::uint64_t digit = rest >> 32;
    log = 2 * log + digit;
    rest >>= digit;
  }
  return log;
}
constexpr std::uint64_t Log10(std::uint32_t n) { return Log2(n) * kOne / Log2(10); }

constexpr core::Duration Scale(core::Duration duration, std::uint64_t factor) {
  return core::Duration{static_cast<std::int64_t>(static_cast<__int128>(duration.count()) * factor / kOne)};
}

struct Config {
  std::uint32_t nodes = 5;
  core::Between probe_interval{std::chrono::milliseconds(100), std::chrono::milliseconds(120)};
  core::Duration probe_timeout = std::chrono::milliseconds(40);
  std::optional<std::uint32_t> indirect_probes = 3;
  std::uint32_t suspicion_multiplier = 4;
  std::uint32_t suspicion_max_multiplier = 6;
  std::optional<std::uint32_t> confirmations = 3;
  std::optional<std::uint32_t> max_health = 8;
  core::Between gossip_interval{std::chrono::milliseconds(40), std::chrono::milliseconds(60)};
  std::optional<std::uint32_t> fan_out = 3;
  std::uint32_t retransmit_multiplier = 4;
  std::uint32_t max_updates = 8;
  core::Between push_pull_interval{std::chrono::milliseconds(400), std::chrono::milliseconds(800)};

  template <class F>
  static void ForEachParameter(F&& f) {
    f("probe_interval", &Config::probe_interval,
      "interval between probes; an unanswered probe then raises a suspicion");
    f("probe_timeout", &Config::probe_timeout, "time without an answer before indirect probes start");
    f("indirect_probes", &Config::indirect_probes,
      "number of members asked to probe indirectly; none: direct probes only");
    f("suspicion_multiplier", &Config::suspicion_multiplier,
      "minimum suspicion timeout, in probe intervals; multiplied by log10(nodes) above 10 nodes");
    f("suspicion_max_multiplier", &Config::suspicion_max_multiplier,
      "timeout of an unconfirmed suspicion, as a multiple of the minimum");
    f("confirmations", &Config::confirmations,
      "further accusers that cut a suspicion's timeout to the minimum; a cluster too small for them awaits none");
    f("max_health", &Config::max_health,
      "a node that misses answers slows its probes, by a factor of up to 1 plus this; none: it never slows");
    f("gossip_interval", &Config::gossip_interval, "interval between gossip rounds");
    f("fan_out", &Config::fan_out,
      "number of peers in a gossip round; none: updates travel only on probes and their answers");
    f("retransmit_multiplier", &Config::retransmit_multiplier,
      "transmissions of each update; multiplied by log10(nodes + 1), rounded up");
    f("max_updates", &Config::max_updates, "maximum number of membership updates in one message");
    f("push_pull_interval", &Config::push_pull_interval,
      "interval between exchanges of whole tables; longer above 32 nodes");
  }

  // There is no quorum: any group of connected members, however small, must agree on its membership.
  std::uint32_t Electorate() const { return 1; }

  // How long a healthy cluster may take until all views are right: each member probes all others in turn, waits out a
  // suspicion, and exchanges tables with all.
  core::Duration RecoveryTimeout() const {
    return LongestSuspicion() + (probe_interval.max + PushPullInterval().max) * (2 * nodes + 4);
  }
  [[nodiscard]] core::Needs Needs() const {
    core::Needs needs;
    needs.probe = probe_interval.max * (1 + std::int64_t{max_health.value_or(0)});
    needs.suspicion = SuspicionOf(1);
    return needs.AnswerWithin(probe_interval.min / 2, "probe_interval");
  }

  // --- suspicion (Lifeguard, LHA-Suspicion) -----------------------------------------------------------------

  core::Duration LeastSuspicion() const {
    return Scale(probe_interval.max * suspicion_multiplier, std::max(kOne, Log10(nodes)));
  }
  core::Duration LongestSuspicion() const { return LeastSuspicion() * suspicion_max_multiplier; }
  // The suspicion timeout with this number of accusers. The first accuser does not shorten it, and each further one
  // shortens it less than the one before.
  core::Duration SuspicionOf(std::size_t accusers) const {
    const std::size_t others = std::min<std::size_t>(std::max<std::size_t>(accusers, 1), MostAccusers()) - 1;
    const core::Duration least = LeastSuspicion();
    if (MostAccusers() == 1) return least;  // no confirmations are expected
    const std::uint64_t share =
        Log2(static_cast<std::uint32_t>(others + 1)) * kOne / Log2(static_cast<std::uint32_t>(MostAccusers()));
    return LongestSuspicion() - Scale(LongestSuspicion() - least, share);
  }
  // Accusers beyond this number have no effect. Besides the suspect and the first accuser, nodes - 2 members can
  // confirm a suspicion. If they are fewer than `confirmations`, none is awaited, since one of them may be down too
  // (hashicorp/memberlist, state.go, suspectNode).
  std::size_t MostAccusers() const {
    const std::size_t wanted = confirmations.value_or(0);
    return nodes >= wanted + 2 ? 1 + wanted : 1;
  }

  // --- dissemination ---------------------------------------------------------------------------------

  // How often one update is sent (SWIM, §4.1: lambda times log n).
  std::uint32_t MostTransmissions() const {
    return retransmit_multiplier * static_cast<std::uint32_t>((Log10(nodes + 1) + kOne - 1) / kOne);
  }
  // A table has a row for each node, and each node is sent one. So the interval grows above 32 nodes.
  core::Between PushPullInterval() const {
    const std::uint64_t times = nodes <= 32 ? 1 : 1 + (Log2(nodes) - Log2(32) + kOne - 1) / kOne;
    return {push_pull_interval.min * static_cast<std::int64_t>(times),
            push_pull_interval.max * static_cast<std::int64_t>(times)};
  }

  template <class Draw>
  void Randomize(core::Duration round_trip, Draw&& draw) {
    const auto least = std::chrono::floor<std::chrono::milliseconds>(round_trip) + std::chrono::milliseconds(10);
    const auto times = [&](std::uint64_t from, std::uint64_t kinds) {
      return static_cast<std::int64_t>(from + draw(kinds));
    };
    probe_timeout = least * times(1, 3);
    probe_interval.min = probe_timeout * times(3, 3);  // an indirect probe takes two more round trips
    probe_interval.max = probe_interval.min + least * times(0, 3);
    indirect_probes = NoneOr(draw(5));
    suspicion_multiplier = 3 + static_cast<std::uint32_t>(draw(4));
    suspicion_max_multiplier = 1 + static_cast<std::uint32_t>(draw(6));
    confirmations = NoneOr(draw(4));
    max_health = NoneOr(draw(9));
    gossip_interval.min = least * times(1, 4);
    gossip_interval.max = gossip_interval.min * times(1, 2);
    fan_out = NoneOr(draw(4));
    retransmit_multiplier = 1 + static_cast<std::uint32_t>(draw(5));
    max_updates = std::uint32_t{1} << draw(6);
    push_pull_interval.min = probe_interval.max * times(1, 6);
    push_pull_interval.max = push_pull_interval.min * times(1, 3);
  }

 private:
  static std::optional<std::uint32_t> NoneOr(std::uint64_t count) {
    if (count == 0) return std::nullopt;
    return static_cast<std::uint32_t>(count);
  }
};

}  // namespace swim::inline shipped
