// The catalog's entry for whole programs: all that the commands do differently for them (tools/binding/seam.h).
#include "tools/programs/binding.h"
#include "tools/programs/refusals.h"
#include "tools/programs/shrinking/program_shrinker.h"
#include "tools/programs/story/program_story.h"
#include "tools/programs/tracers.h"
#include "tools/running/confirmation.h"

namespace tools {
namespace {

Protocol EntryOfPrograms() {
  Protocol entry = programs::DescribePrograms();
  const auto once = [run = entry.run](const Job& job) { return programs::RunWithEitherTracer(run, job); };
  entry.run = entry.collect = [once](const Job& job) { return RunConfirmed(once, job); };
  // A run takes seconds.
  entry.efforts = {.fuzz_runs = 200,
                   .runs_per_job = 4,
                   .suggested_seeds = 10,
                   .nearby_events = 3'000'000,
                   .repeated_events = 2'000,
                   .twin_trials = 8,
                   .spare_runs = false};
  entry.ways = {.has_handlers = false,
                .fuzzed_variant = "random",  // the faults of a built-in server are a fixed tour for `run`
                .trigger_noun = "action",
                .refuse = programs::RefusedFields,
                .why_different = WhyProgramsDiffer,
                .tell = story::Tell,
                .tell_trace = story::TellAskedTrace,
                .tell_span = story::TellStoredSpan,
                .shrink = ShrinkPrograms,
                .ablate = AblatePrograms};
  return entry;
}

[[maybe_unused]] const bool kProgramsAreBound = (AddUnlisted(EntryOfPrograms()), true);

}  // namespace
}  // namespace tools
