// The options of one run. The same struct is passed whole from a command down to the engine, and each layer reads the
// fields that concern it. Only the first group changes the course of the run.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <optional>

#include "protocols/core/fingerprint.h"
#include "protocols/core/mutation.h"
#include "sim/plan.h"
#include "sim/report.h"

namespace invariants {
class Monitor;
}
namespace tools {
struct RecordedHistory;
}

namespace sim {

namespace programs {
struct Capture;
}

struct Breakpoint;
struct Entry;
struct EntrySource;
class ExportObserver;
class ServiceObserver;
class SpanSearch;

struct RunOptions {
  // --- the course of the run ---
  std::uint64_t seed = 0;
  std::optional<FreshChoices> fresh{};
  core::Mutation mutation{};          // a bug that the host plants
  std::atomic<bool>* stop = nullptr;  // once it is true, the run ends early and is inconclusive
  bool keep_going = false;            // continue after the first violation, so that every invariant gets a verdict
  std::uint64_t vitals_every = 1024;  // events between two checks of facts::Vitals and `stop`; at least 1
  // For programs, if only one rule of safety about their facts is of interest. The run ends once the healed nodes have
  // caught up, but not before this event. See tools/findings/trial_end.h.
  std::optional<std::uint64_t> ends_early_from{};
  // With Plan::settles_until_done: whether a run with these results needs more time. tools::Run sets it.
  std::function<bool(Report)> is_pending{};
  // Likewise, whether a workload needs more time, whatever the invariants say. The binding sets it.
  std::function<bool()> asks_for_time{};

  // --- the checks ---
  bool has_invariants = true;  // false, only with collectors: the report has counts, but no verdict
  bool has_witness = true;   // of collectors (tools/binding/witness/); false: the invariants that need it do not apply
  bool confirms = true;      // for programs: repeat a run that violates an invariant
  bool seeks_causes = true;  // control runs test which settings a failure depends on (tools/running/hints.h)

  // --- optional parts of the report ---
  bool record = false;  // fill Report::recording
  std::uint64_t record_from_event = 0;
  std::optional<TimelineOptions> timeline{};  // with `record`: fill Report::timeline
  // With `record`: sets the phrase and count of a fact's entry, or returns false if it has no words for that fact.
  bool (*fact_words)(const EntrySource& fact, Entry& entry) = nullptr;
  bool trail = false;                            // fill Report::trail and Report::sent
  bool whole_trail = false;                      // with `trail`: no limit on its length
  bool causes = false;                           // fill Report::causes
  bool measure = false;                          // fill Report::effort
  bool has_measures = false;                     // fill Report::measures
  bool hashes_draw = true;                       // fill Report::configuration, for which a drawn scenario is printed
  std::optional<core::Fingerprint> told_span{};  // see ServiceLevels::told_wait

  // --- observers ---
  std::atomic<std::int64_t>* reached = nullptr;  // receives the simulated time in nanoseconds, for a progress line
  tools::RecordedHistory* history = nullptr;     // receives the clients' requests and replies; see tools::HasHistory
  invariants::Monitor* span_observer = nullptr;  // also receives the facts, with or without traces
  const programs::Capture* capture = nullptr;    // for programs: receives their packets and files
  Breakpoint* breakpoint = nullptr;              // see observers/breakpoint.h
  ServiceObserver* service_observer = nullptr;   // see service_levels.h
  SpanSearch* span_search = nullptr;             // see observers/span_search.h
  ExportObserver* export_observer = nullptr;     // see waits.h; the binding sets it
};

}  // namespace sim
