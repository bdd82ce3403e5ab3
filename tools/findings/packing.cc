#include "tools/findings/packing.h"

#include "absl/strings/str_cat.h"
#include "scenarios/format/programs/platform.h"
#include "scenarios/format/programs/roots/image.h"
#include "scenarios/format/stored_search.h"
#include "sim/programs/report.h"
#include "tools/running/difference.h"
#include "tools/running/experiment.h"
#include "tools/support/build_info.h"
#include "tools/support/number_text.h"
#include "tools/support/shell_words.h"

namespace tools {
namespace packing {
namespace {

struct Recording {
  scenarios::SeedFile file;
  sim::Report report;
};

absl::StatusOr<Recording> RunAndRecord(const absl::StatusOr<scenarios::LoadedSeed>& seed) {
  const absl::StatusOr<Experiment> experiment = seed.ok() ? Prepare(*seed) : seed.status();
  if (!experiment.ok()) return experiment.status();
  absl::StatusOr<sim::Report> report = Run(*experiment, {.seed = seed->seed, .confirms = false, .trail = true});
  if (!report.ok()) return report.status();
  return Recording{scenarios::SeedFileOf(experiment->scenario, *report, OwnInput(*experiment), Version()),
                   *std::move(report)};
}

absl::StatusOr<scenarios::Pack> PackOfInputs(const sim::programs::Inputs& inputs, const scenarios::Origin& origin) {
  std::map<std::string, sim::programs::ImageSettings> settings;
  for (const auto& [place, input] : inputs) {
    const std::string& name = place.first;
    if (name.empty() || settings.contains(name)) continue;
    const auto root = origin.pack ? origin.pack->RootNamed(name) : scenarios::roots::OpenRoot(name, origin.folder);
    if (!root.ok()) return root.status();
    settings[name] = (*root)->settings;
  }
  return scenarios::PackOf(inputs, settings);
}

}  // namespace
}  // namespace packing

absl::StatusOr<scenarios::Pack> PackRun(const scenarios::LoadedSeed& seed, const std::string& path) {
  const auto refuse = [&](const std::string& why) {
    return absl::InvalidArgumentError(scenarios::Printable(path) + " was not written: " + why);
  };
  if (!seed.scenario.plan.programs) return refuse("only programs need a pack, and this seed file replays anywhere");
  absl::StatusOr<packing::Recording> here = packing::RunAndRecord(seed);
  if (!here.ok()) return here.status();
  const scenarios::Expected result = scenarios::ExpectedOf(here->report);
  if (result.verdict != seed.expected.verdict || result.monitor != seed.expected.monitor)
    return refuse("the run no longer has its recorded verdict; pack it where it was found");

  absl::StatusOr<scenarios::Pack> pack = packing::PackOfInputs(here->report.programs->inputs, seed.scenario.origin);
  if (!pack.ok()) return pack;
  const absl::StatusOr<packing::Recording> packed =
      packing::RunAndRecord(scenarios::ResolveIn(std::make_shared<scenarios::Pack>(*pack), here->file, {}, seed.file));
  if (!packed.ok()) return refuse("the packed files do not run: " + std::string(packed.status().message()));
  if (packed->report.digest != here->report.digest) {
    const std::string& lack = packed->report.programs->unsupported;
    return refuse("the packed files give another run; " +
                  (lack.empty() ? FirstDifference(result, scenarios::ExpectedOf(packed->report)) : lack));
  }

  *here->file.mutable_platform() = packed->file.platform();
  here->file.set_shrunk(seed.shrunk);
  if (seed.rate.runs() > 0) *here->file.mutable_rate() = seed.rate;
  if (seed.search) here->file = scenarios::WithSearch(std::move(here->file), seed.search->stored);
  pack->path = path;
  pack->seed_file = scenarios::PrintSeedFile(here->file);
  if (absl::Status written = scenarios::WritePack(*pack); !written.ok()) return written;
  return pack;
}

std::string PackText(const scenarios::Pack& pack) {
  constexpr std::size_t kWidthOfSizes = 14;
  std::string lines;
  std::uint64_t files = 0, bytes = 0;
  for (const auto& [name, root] : pack.roots) {
    for (const auto& [path, file] : root->index) {
      if (file.contents.empty() && !file.listing) continue;
      const std::string size = file.listing ? "names in" : Grouped(file.size);
      absl::StrAppend(&lines, std::string(kWidthOfSizes - std::min(size.size(), kWidthOfSizes), ' '), size, "  ",
                      scenarios::Printable(scenarios::PathInRoot(name, path)), "\n");
      files += file.listing ? 0 : 1;
      bytes += file.size;
    }
  }
  return absl::StrCat("packed        ", ShellQuoted(pack.path), ": the seed file and ", Count(files, "file"), " of ",
                      Count(bytes, "byte"), "; check them before you share it\n", lines);
}

}  // namespace tools
