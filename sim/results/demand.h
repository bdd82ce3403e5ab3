// Demand: something that runs must show before they may hold. tools/running/verdicts/ lists the demands and judges
// them.
#pragma once

#include <cstdint>
#include <string>

namespace sim {

struct Demand {
  enum class Kind : std::uint8_t {
    kCheck,        // an invariant is decided, after at least one check
    kAnswer,       // the nodes serve
    kStoredSpan,   // a span reaches the backend
    kFaultEffect,  // a fault does something
    kOperation,    // an operation on programs succeeds
    kPromise,      // a fault comes between a change and a read of it
    kTest,         // the user's test passes
    kViolation,    // the invariant of `expect.violates` is violated
    kFact,         // some node announces a fact that the scenario lists
  };
  enum class Scope : std::uint8_t {
    kEachRun,
    kTestedRun,  // a run without it is untested: it does not hold, but a campaign only needs some tested run
    kSomeRun,    // only a campaign needs it
  };

  Kind kind{};
  std::string subject{};  // "atomic-decision", "write at n1", "faults[0] (crash)"; empty: any
  Scope scope{};
  std::uint64_t met = 0;          // how often the run has shown it
  std::string obstacle{};         // only for people; no code reads it
  bool is_unfinished = false;     // work or a check was left unfinished; false: there was nothing to check
  bool is_after_healing = false;  // an invariant of progress would report its lack too
  bool is_hopeless = false;       // more time cannot meet it
};

}  // namespace sim
