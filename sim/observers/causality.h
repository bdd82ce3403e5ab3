// Causality: answers questions about the happened-before relation of a recorded run (causes.h).
//
// It is a clocks::CausalGraph whose processes are the run's places. An event with several places, such as a fault, is
// an event of the first, and has a stand-in at each other place.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "protocols/clocks/causal_graph.h"
#include "sim/report.h"

namespace sim {

// Events are numbered from 1. Each number that is passed must be that of an event.
class Causality {
 public:
  // `causes` must outlive this object.
  explicit Causality(std::span<const Cause> causes);

  [[nodiscard]] clocks::Order Compare(std::uint64_t a, std::uint64_t b) const;
  // These events and all that happened before any of them, in order.
  [[nodiscard]] std::vector<std::uint64_t> PastOf(std::span<const std::uint64_t> events) const;
  // The events by which the influence of `from` got from place to place until `to`, in order. Each is a delivery, or
  // has several places. Empty: both events happened at one place, or `from` did not happen before `to`.
  [[nodiscard]] std::vector<std::uint64_t> Chain(std::uint64_t from, std::uint64_t to) const;

 private:
  clocks::Dot Append(std::uint32_t process, std::uint64_t event, const core::List<clocks::Dot>& causes);
  [[nodiscard]] bool Reaches(std::uint64_t from, std::uint64_t to) const;
  // The event by which the influence of `from` came to this place, at `known` or before it.
  [[nodiscard]] std::uint64_t LinkTo(std::uint64_t from, std::uint32_t place, std::uint64_t known) const;

  std::span<const Cause> causes_;
  clocks::CausalGraph graph_{};
  std::vector<clocks::Dot> dots_;                   // by event; number 0: it has neither causes nor effects
  std::vector<std::vector<std::uint64_t>> events_;  // by process
};

}  // namespace sim
