// Service levels: the outages and delays of one run, as its users see them. How late were their spans, and when were
// their requests not served? All times are true times. docs/reference/figures.md defines each figure.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/core/fingerprint.h"
#include "protocols/core/types.h"
#include "sim/results/delays.h"
#include "sim/results/waits.h"

namespace sim {

// A span is timed from its end until each of these.
enum class SpanStage : std::uint8_t {
  kAcknowledged,  // its application has the acknowledgement
  kStored,        // a node of the backend has it
  kEverywhere,    // every healthy node of the backend has it
};
inline constexpr std::array<std::string_view, 3> kSpanStageNames{"acknowledged", "stored", "everywhere"};

// A span that was sampled out counts only in the first stage. Any other that has not arrived counts as Delays::kNever.
struct SpanDelays {
  using ByStage = std::array<Delays, kSpanStageNames.size()>;
  struct Region {
    std::string name;
    ByStage stages{};
  };

  ByStage stages{};
  std::vector<Region> regions{};  // of the spans' applications, in the scenario's order; empty: there are no regions
  bool has_replicas = false;      // false: the backend is one store, so kEverywhere only repeats kStored
};

// kAny also has the requests that neither read nor write, and all exports. It does not have the readers' queries.
enum class RequestKind : std::uint8_t { kAny, kRead, kWrite, kQuery };
inline constexpr std::array<std::string_view, 4> kRequestKindNames{"any", "reads", "writes", "queries"};

inline constexpr std::string_view kHopOfClients = "cluster";

struct Outage {
  core::Duration from{}, until{};
  bool is_open = false;  // the run ended at `until`
  [[nodiscard]] core::Duration length() const { return until - from; }
  bool operator==(const Outage&) const = default;
};

// Names a group of work.
struct ServiceGroup {
  std::string hop{};      // the receivers: "backend", the name of a tier, or kHopOfClients
  bool is_first = false;  // the callers are clients, applications or readers; otherwise collectors
  RequestKind kind = RequestKind::kAny;
  std::string region{};    // of the callers; empty: all of them
  std::string receiver{};  // of callers that cannot use another one: "gateway/0"; empty: all of them
  std::string sender{};    // the one collector that calls; empty: all of them

  // Whether all work of `part` belongs to this group too. The first hop counts as one, whichever receivers it has.
  [[nodiscard]] bool Contains(const ServiceGroup& part) const;
  // " in ap", " at gateway/0", or nothing.
  [[nodiscard]] std::string PlaceWords() const;
  // Of a later hop: "backend", "sampler/1", "backend from ap" or "backend from gateway/0".
  [[nodiscard]] std::string HopWords() const;
};

// The service that one group got; sim/observers/outages.h defines an outage.
struct ServiceLevel : ServiceGroup {
  std::vector<Outage> outages{};  // in order; the last may outlast the fault phase
  core::Duration storm{};         // as far as the run got
  core::Duration unserved{};      // of the storm
  // Attempts. Only a request or a query is ever `excused`; see sim/observers/wait_ledger.h.
  std::uint64_t answered = 0, failed = 0, excused = 0;
  std::uint64_t given_up = 0;  // pieces of work: the other failed requests, and the exports that are not retried
  Delays latency{};            // of the answered attempts
  std::vector<core::Duration> excused_at{};  // when the first few thousand of the excused attempts ended

  [[nodiscard]] bool is_measured() const { return answered + failed > 0 || !outages.empty(); }
  [[nodiscard]] Outage Longest() const;  // empty if there is none
  // The share of the storm without an outage, rounded down.
  [[nodiscard]] std::uint32_t available_per_billion() const;
};

// The periods after the first election in which no leader ran and reached a majority.
struct WithoutLeader {
  core::Duration total{}, longest{};
};

// How the spans compare with Plan::max_delay. With regions, these are the spans of the worst one.
struct LateSpans {
  std::optional<std::uint32_t> region{};  // its place in Plan::regions
  SpanStage stage{};                      // that of Plan::delay_until
  std::uint64_t spans = 0;
  std::uint64_t late = 0;                     // they took longer, or are lost
  std::uint64_t pending = 0;                  // the run ended before their time was up, or their fate is unknown
  std::uint64_t vanished = 0;                 // of the late ones: a hidden store acknowledged them, and lost them
  std::optional<core::Fingerprint> latest{};  // the one that took longest, or else one that never arrived
};

// The readers' queries. An answer is short if it lacks a span that was acknowledged before its query was sent.
struct QueryCounts {
  struct Audit {
    std::uint64_t acknowledged = 0;  // traces with such a span
    std::uint64_t traces = 0;        // of those, the ones with an answer
    std::uint64_t unread = 0;        // of those, the ones outside the sample
    std::uint64_t answered = 0, failed = 0, short_answers = 0;
  };

  // All but `audit` is about the sample.
  std::uint64_t traces = 0;    // that were followed
  std::uint64_t answered = 0;  // in time, and without an error
  std::uint64_t failed = 0;    // an error, or no answer within the timeout
  std::uint64_t short_answers = 0;
  std::optional<core::Duration> last_short{};  // the time of that answer
  // For each trace with an answer: from the acknowledgement of the span that its last short answer lacked, until the
  // next whole answer. It is 0 without a short answer, and Delays::kNever if no whole one followed.
  Delays until_whole{};
  std::optional<core::Fingerprint> a_missing_span{};  // a lost one, or else one of the last short answer
  Audit audit{};

  void Add(const QueryCounts& other);
};

struct ServiceLevels {
  // The first is that of all requests at the first hop. Each group precedes its narrower ones.
  std::vector<ServiceLevel> services{};
  std::optional<WithoutLeader> without_leader{};  // only if a leader was elected
  WaitSums waits{};                               // of the spans until they were stored, or of the clients' requests
  std::optional<Wait> told_wait{};                // the longest of those, or that of RunOptions::told_span
  std::optional<SpanDelays> delays{};             // only with applications
  std::optional<LateSpans> late_spans{};
  // Reads that missed a write which had been acknowledged before they began. Unset: requests are no reads and writes.
  std::optional<std::uint64_t> stale_reads{};
  // Only with RunOptions::has_measures, since they need every record and packet serialised.
  std::optional<std::uint64_t> stored_bytes{};           // the journals of the cluster's nodes, at the end
  std::optional<std::uint64_t> bytes_between_regions{};  // of all packets, with their headers; unset without regions
  std::optional<QueryCounts> queries{};                  // only with readers

  // The level with the most time in outages, among the groups of the first hop, or of the later hops. Null: none.
  [[nodiscard]] const ServiceLevel* WorstOfFirstHop() const;
  [[nodiscard]] const ServiceLevel* WorstOfLaterHops() const;
};

// Gets each span and attempt of a run, for a picture. RunOptions::service_observer names it.
class ServiceObserver {
 public:
  struct Span {
    SpanStage stage{};
    std::uint32_t region = 0;  // its application's place in Plan::regions; 0 without regions
    core::Duration ended{};
    core::Duration delay{};  // Delays::kNever is told at the end of the run
    bool is_lost = false;    // with kNever; false: it was still on its way
  };
  // A client's request, or one attempt to export.
  struct Attempt {
    enum class Outcome : std::uint8_t { kServed, kFailed };
    std::string_view hop;  // as in ServiceLevel
    bool is_first = false;
    RequestKind kind{};
    std::uint32_t region = 0;  // of the caller
    core::Duration began{}, ended{};
    Outcome outcome{};
  };

  // Once for each stage of each span that SpanDelays counts.
  virtual void OnSpan(const Span& span) = 0;
  virtual void OnAttempt(const Attempt& attempt) = 0;

 protected:
  ~ServiceObserver() = default;
};

}  // namespace sim
