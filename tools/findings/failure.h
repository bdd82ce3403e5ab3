// Failure: the identity of a violation, and every way in which two of them count as the same.
//
// An invariant is too coarse, since all crashes violate one, and all failed tests another. A sentence is too fine,
// since its times, nodes and offsets differ from run to run.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/report.h"

namespace tools {

struct Failure {
  std::string invariant;
  std::string signature{};              // the message of a crash or of a program, without its numbers
  std::vector<std::string> tests{};     // that failed; the first may have caused the others
  std::string assertion{};              // of a program
  std::optional<std::uint32_t> kind{};  // which of the invariant's checks failed; a stored failure has none
  bool is_known_gap = false;
  bool is_unreachable = false;  // a stored assertion says that its place is never reached, so a fix may remove it
  std::string function{};       // see scenarios::FaultingFunction
  // The signature is only a service's name. This is always false for a stored failure.
  bool names_only_service = false;

  // "restart: panic: entry * is missing", or "no-crash: in Append"
  [[nodiscard]] std::string Name() const;
  // Of a failed assert(3), without spaces: "stock>=*". Otherwise empty.
  [[nodiscard]] std::string Condition() const;
  // The name without all that a rebuild in another folder or a formatter may change.
  [[nodiscard]] std::string Key() const;
  // The first read that misses a write decides which of several invariants reports it.
  [[nodiscard]] bool IsWrongRead() const;
};

// Nothing if the run has no violation. For a seed file, see stored_signature.h.
std::optional<Failure> FailureOf(const sim::Report& report);

// Each comparison is false if there is no failure `now`.

// The narrow one: this is the recorded failure. A crash's signature may change with a rebuild, so only another
// invariant, test or assertion makes it another one. The condition of assert(3) counts as an assertion.
bool IsRecorded(const Failure& recorded, const std::optional<Failure>& now);
// The broad one: a shrunk file that fails like this is not fixed. Any wrong read may show the recorded loss.
// A bad address in another function is another bug.
bool RefutesFix(const Failure& recorded, const std::optional<Failure>& now);

// For the shrinker of protocols: the same check has failed, with the same key.
bool FailsSameCheck(const Failure& original, const std::optional<Failure>& now);
// For the shrinker of programs: the same key, or two wrong reads.
bool FailsAlike(const Failure& original, const std::optional<Failure>& now);
// For a repeated search, which meets the scenario's other bugs too: it fails alike, or in the recorded test,
// assertion or function. Services share their code, and a run blames only the first one, so any service will do.
bool IsFoundAgain(const Failure& recorded, const std::optional<Failure>& now);

}  // namespace tools
