#include "tools/findings/idle_settings.h"

#include <cstddef>

#include "absl/strings/str_cat.h"
#include "scenarios/format/seed_file.h"
#include "tools/running/experiment.h"
#include "tools/support/number_text.h"
#include "tools/support/shell_words.h"

namespace tools {

std::vector<std::string> IdleSettings(const std::string& file, const std::vector<std::string>& sets,
                                      const sim::Report& report, std::atomic<bool>* stop) {
  std::vector<std::string> sentences;
  for (std::size_t place = 0; place < sets.size(); ++place) {
    std::vector<std::string> others = sets;
    others.erase(others.begin() + static_cast<std::ptrdiff_t>(place));
    const absl::StatusOr<scenarios::LoadedSeed> seed = scenarios::LoadChangedSeedFile(file, others);
    const absl::StatusOr<Experiment> experiment = seed.ok() ? Prepare(*seed) : seed.status();
    if (!experiment.ok()) continue;  // the others need this one
    const absl::StatusOr<sim::Report> without =
        Run(*experiment, {.seed = report.seed, .stop = stop, .confirms = false, .seeks_causes = false});
    if (!without.ok() || without->digest != report.digest) continue;
    sentences.push_back(absl::StrCat("--set ", ShellQuoted(sets[place]), " changes no event in this run of ",
                                     Count(experiment->scenario.plan.nodes, "node"), " and ",
                                     Count(report.events, "event"), ", so try it on the scenario too"));
  }
  return sentences;
}

}  // namespace tools
