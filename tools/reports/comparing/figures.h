// Figures: the one list of measured quantities. `run`, `sweep`, `compare`, `--margin` and `merge --baseline` all
// print from it, so a new figure is one entry in figures.cc and one row in docs/reference/figures.md.
//
// A figure is a question, such as the longest outage. A reading is its answer for some runs, either as a whole or for
// one scope, such as writes or a region. The key `longest_outage_ns.region:ap` names such a reading.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/results/delays.h"
#include "sim/results/waits.h"
#include "tools/running/summary.h"

namespace tools {

struct Measures;
struct FigureSubject;

struct Figure {  // NOLINT(clang-analyzer-optin.performance.Padding): in the order of an entry in the list
  // Times are in nanoseconds, and shares per million.
  enum class Unit : std::uint8_t { kCount, kTime, kShare, kBytes, kTenths };
  enum class Worse : std::uint8_t { kHigher, kLower, kNeither };
  // A comparison of builds lists its changes in this order.
  enum class Impact : std::uint8_t {
    kFelt,     // by the users of the cluster
    kSymptom,  // that its operator sees
    kCost,
  };
  // When a table has a row for the figure.
  enum class Shown : std::uint8_t {
    kAlarm,   // if it differs between the columns, or shows any harm
    kRow,     // if it differs
    kDetail,  // if it differs, and the screen has room
  };
  // The readings that it has.
  enum class Scopes : std::uint8_t {
    kNone,
    kRegions,       // all spans, and those of each region's applications
    kServices,      // the first hop, its groups, and each later hop
    kSides,         // only each side of partitions
    kCauses,        // only each place and reason of a loss
    kWaitStates,    // only each state in which the slowest hundredth waited
    kDestinations,  // only each destination of tiers besides the backend
  };
  // A table puts the figures with one heading and row side by side.
  struct Grid {
    std::string_view heading{}, row{}, column{};
  };

  std::string_view name;  // in JSON
  std::string_view label;
  Unit unit{};
  Worse worse{};
  Impact impact{};
  Shown shown{};
  std::optional<std::uint64_t> (*value)(const FigureSubject&) = nullptr;  // nothing: it does not apply
  // Where a run's JSON had this figure before there was a list. Corpora keep it under that name.
  std::string_view counter{};
  Scopes scopes = Scopes::kNone;
  Grid grid{};
  bool is_in_brief = false;  // a brief report has no sentence for it, and lists it unless it is 0
  // `--margin` searches for the value at which it rises above 0, and reports that with these words.
  std::string_view onset{}, no_onset{};
};

// In the order of a table's rows.
std::span<const Figure> Figures();

struct Reading {
  // The time of a wait that did not end. It is larger than any other.
  static constexpr auto kNever = static_cast<std::uint64_t>(sim::Delays::kNever.count());

  const Figure* figure = nullptr;
  std::string scope{};  // "writes", "region:ap", "region:ap.writes", "hop:backend"; empty: the whole
  std::uint64_t value = 0;
  bool is_pending = false;  // with kNever: the run ended, and the spans were not lost
  bool is_lower_bound = false;
  bool is_minor = false;  // less than a tenth of the sum of its scopes

  [[nodiscard]] std::string Key() const;
  [[nodiscard]] std::string Label() const;       // "longest outage (region ap)"
  [[nodiscard]] std::string ScopeWords() const;  // "region ap"
  [[nodiscard]] bool IsNever() const { return figure->unit == Figure::Unit::kTime && value == kNever; }
  // It is not the best value that the figure can have.
  [[nodiscard]] bool ShowsHarm() const;
};

// "until a timeout"
std::string_view WordsOf(sim::WaitState state);

// All readings that apply, in the order of the list. Only `compare` has `measures`.
std::vector<Reading> ReadingsOf(const Summary& summary, const Measures* measures = nullptr);
std::vector<Reading> ReadingsOf(const sim::Report& report);

// A corpus keeps the readings that have no `counter` under their keys, after this prefix.
inline constexpr std::string_view kFigureCounters = "figures.";
std::vector<Reading> ReadingsWithoutCounter(const sim::Report& report);
// The reading that a counter of a corpus holds, without its value. Nothing: the counter is no figure.
std::optional<Reading> ReadingOfCounter(std::string_view counter);

}  // namespace tools
