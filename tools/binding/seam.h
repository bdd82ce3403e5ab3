// The seam: the main things that the commands do differently for whole programs. The defaults are those of protocols,
// and tools/programs/entry.cc has the values for programs. So generic code asks the catalog's entry, and not the plan.
// tests/lint/seams.py lists the exceptions.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/report.h"

namespace consistency {
struct Counterexample;
struct History;
}  // namespace consistency
namespace faultline::scenarios {
class SeedFile;
}

namespace tools {

struct Counterfactuals;
struct Question;
struct ShrinkOptions;
struct ShrinkOutcome;
namespace story {
struct Story;
}

// The commands make this many runs unless an option sets the number.
struct DefaultBudgets {
  std::optional<std::uint64_t> fuzz_runs{};     // none: the command's own default
  std::optional<std::uint64_t> runs_per_job{};  // between two saves of a campaign; likewise
  std::uint64_t suggested_seeds = 100;          // in the hint after a single run
  std::uint64_t nearby_events = 850'000;        // for the seeds that are always tried when a seed file no longer fails
  std::uint64_t repeated_events = 50'000;       // of a run that is checked for determinism
  std::uint64_t twin_trials = UINT64_MAX;
  // Whether further runs are cheap enough for odds, ablations, likely causes, a corpus's twins and a margin's sample.
  bool spare_runs = true;
};

struct RefusedField {
  std::string path;  // "faults[2].kind"
  std::string reason;
};

// An override replaces a step of a command. Where a function is null, the command's own step applies.
struct Overrides {
  using SeedFile = faultline::scenarios::SeedFile;

  bool has_handlers = true;           // a debugger can stop in them; false: the nodes have logs instead
  std::string_view fuzzed_variant{};  // `fuzz` takes this variant of a built-in scenario
  std::string_view trigger_noun = "fact or message";

  // The fields of a scenario that would have no effect, or a misleading one. This replaces the check of orders.
  std::vector<RefusedField> (*refuse)(const sim::Plan&, bool has_traces, const std::string& prefix) = nullptr;
  // The end of the error for two runs that differ.
  std::string (*why_different)(const sim::Report&, const sim::Report&) = nullptr;
  // A story takes the place of the causal past, and of the last events.
  story::Story (*tell)(const sim::Report&, const consistency::History&,
                       const std::optional<consistency::Counterexample>&) = nullptr;
  // Likewise for the span or trace of a question. Nothing: no call or export of the run has it.
  std::optional<story::Story> (*tell_trace)(const sim::Report&, const Question&) = nullptr;
  // Likewise for a stored span, which the notes follow; see story::NoteSpans.
  story::Story (*tell_span)(const sim::Report&, story::Story notes) = nullptr;
  absl::StatusOr<ShrinkOutcome> (*shrink)(const SeedFile&, const ShrinkOptions&,
                                          const std::function<void(const ShrinkOutcome&)>&) = nullptr;
  Counterfactuals (*ablate)(const SeedFile&, const std::string& monitor, const ShrinkOptions&) = nullptr;
};

}  // namespace tools
