// Waits: where the time of a span or a request went. At each moment, it is in exactly one state.
//
// For example, a span waits 2 s in its batch. A partition swallows its export, which waits 30 s for its timeout and
// backs off for 5 s. These three steps add up to the span's delay.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/container/inlined_vector.h"
#include "protocols/core/fingerprint.h"
#include "protocols/core/types.h"
#include "sim/model/culprit.h"

namespace sim {

enum class WaitState : std::uint8_t {
  kBatch,     // that is not yet full or due
  kHeld,      // by a sampler or an assembler
  kQueue,     // behind other work
  kNetwork,   // including retransmissions
  kTimeout,   // the request or its answer never comes
  kBackOff,   // after a failure, whose culprit it inherits
  kPaused,    // at a paused receiver
  kNoLeader,  // at a receiver without a working leader
  kReceiver,  // the rest
};
inline constexpr std::array<std::string_view, 9> kWaitStateNames{"batch",   "held",   "queue",     "network", "timeout",
                                                                 "backoff", "paused", "no_leader", "receiver"};

// "loss", or the kind of a fault. Empty for Culprit::kNone.
std::string_view NameOf(Culprit culprit);

struct WaitReason {
  WaitState state{};
  Culprit culprit{};
  bool operator==(const WaitReason&) const = default;
};

struct WaitStep {
  WaitReason reason;
  std::uint32_t node = 0;  // that holds the work, or that it was sent to
  core::Duration length{};
  core::TrueTime struck_at{};  // by the culprit
};

// One wait in full.
struct Wait {
  core::Duration began{}, length{};
  std::vector<WaitStep> steps{};
  std::optional<core::Fingerprint> span{};  // unset: it is that of `request`
  core::RequestId request{};
  bool is_served = true;
};

// The wait of one export at one hop.
struct ExportWait {
  core::TrueTime began{};         // its first attempt
  std::vector<WaitStep> steps{};  // from then on
  core::TrueTime queued_since{};  // its caller has been busy with earlier exports since then
  WaitStep queue{};               // with the culprit that held those up
  core::TrueTime resumed_at{};    // its caller was down or paused until then
  WaitStep stop{};                // with the culprit of that
};

// Gets each export whenever one of its attempts ends, and before the facts about its spans.
class ExportObserver {
 public:
  virtual void OnExport(std::uint32_t caller, const ExportWait& wait, core::TrueTime now) = 0;

 protected:
  ~ExportObserver() = default;
};

// The steps of many waits, summed by their reasons in the buckets of Delays. So the sums of runs can be added.
class WaitSums {
 public:
  void Add(core::Duration delay, std::span<const WaitStep> steps);
  void Add(const WaitSums& other);
  // The mean times of the slowest hundredth, the longest first.
  [[nodiscard]] std::vector<std::pair<WaitReason, core::Duration>> OfSlowest() const;

 private:
  struct Bucket {
    std::size_t number = 0;
    std::uint64_t waits = 0;
    absl::InlinedVector<std::pair<WaitReason, std::uint64_t>, 4> microseconds{};
    void Add(WaitReason reason, std::uint64_t time);
  };
  Bucket& BucketAt(std::size_t number);

  std::vector<std::uint16_t> places_;  // by number: in `buckets_`, from 1
  std::vector<Bucket> buckets_;
};

}  // namespace sim
