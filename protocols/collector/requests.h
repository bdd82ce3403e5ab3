// Requests: when generated requests arrive, and which operations they cause.
//
// The call tree of a request is a function of one random key. So the load does not depend on the order of events, on
// node numbers or on the exporters, and the size of a trace is known before it starts.
#pragma once

#include <cstdint>

#include "absl/functional/function_ref.h"
#include "protocols/collector/traffic.h"
#include "protocols/core/list.h"
#include "protocols/core/types.h"
#include "protocols/tracing/span.h"

namespace collector::inline shipped {

// One operation of a request, with all the operations that it causes.
struct CallTree {
  std::uint64_t key{};
  std::uint32_t depth{};  // levels below this operation
  bool has_error{};       // exactly one of its operations fails

  static CallTree OfRequest(std::uint64_t key, const GeneratedConfig& config);

  [[nodiscard]] std::uint32_t Calls(const GeneratedConfig& config) const;
  [[nodiscard]] CallTree Child(std::uint32_t call, const GeneratedConfig& config) const;
  // The service that runs this operation: any but the caller.
  [[nodiscard]] std::uint32_t Callee(std::uint32_t caller, const GeneratedConfig& config) const;
  [[nodiscard]] bool Fails(const GeneratedConfig& config) const;
  [[nodiscard]] core::Duration Work(const GeneratedConfig& config) const;
  [[nodiscard]] std::uint64_t Details(const GeneratedConfig& config) const { return config.rich ? key | 1 : 0; }
};

// About how many requests enter the system in this time.
std::uint64_t RequestsWithin(core::Duration time, const GeneratedConfig& config);

// Valid ids that look random.
tracing::TraceId TraceIdFor(std::uint64_t key);
tracing::SpanId SpanIdFor(std::uint64_t key, core::LocalTime start, std::uint64_t operation);

// The next requests of one service.
struct Arrivals {
  struct Arrival {
    core::LocalTime at{};
    std::uint64_t key{};
  };
  core::List<Arrival> planned;  // the earliest last
  core::LocalTime until{};      // the end of the time that has been planned

  // Ensures that `planned` is not empty. `draw(bound)` is uniform in [0, bound).
  void Plan(core::LocalTime now, const GeneratedConfig& config, absl::FunctionRef<std::uint64_t(std::uint64_t)> draw);
};

}  // namespace collector::inline shipped
