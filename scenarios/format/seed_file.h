// Seed file: a self-contained reproduction of one run.
//
// It holds the scenario after --set, the seed, the fault windows that occurred, and the traces unless they are built
// into the program. It also holds the result: verdict, digest, and a ladder of intermediate digests that locates the
// first difference. Replaying it needs neither the scenario's file nor the code that drew the faults. It contains no
// wall time, host or path, except the platform of programs (platform.h).
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "scenarios/format/load.h"
#include "sim/report.h"

namespace scenarios {

using faultline::scenarios::Search;
using faultline::scenarios::SeedFile;

inline constexpr std::size_t kMostSeedFileBytes = std::size_t{256} << 20;
inline constexpr std::uint32_t kSeedFileFormat = 1;

// One recorded export. Mirrors tracing::RecordedExport, which this folder may not include.
struct InputExport {
  core::Duration at{};
  std::string request;  // an ExportTraceServiceRequest in binary
};

struct Rung {
  std::uint64_t event = 0;
  core::Duration time{};
  std::string digest;
};

// The result of the saved run.
struct Expected {
  sim::Outcome verdict = sim::Outcome::kInconclusive;
  std::string monitor;  // the violated invariant; empty for any other verdict
  std::uint64_t event = 0;
  std::string explanation;
  std::string digest;
  std::uint64_t events = 0;
  std::vector<Rung> ladder;
  sim::Trail trail;                         // empty if the run was saved without a trail
  std::string signature{};                  // see core::Details
  std::vector<std::string> tests{};         // see sim::programs::TestNames::suspects
  std::vector<std::string> failed_tests{};  // these two as in core::Details
  std::string assertion{};
  std::string function{};  // see FaultingFunction
};

// See stored_search.h.
struct LoadedSearch {
  Search stored;
  std::uint64_t first_seed = 0, runs = 0;
  std::vector<InputExport> input{};
  bool lacks_an_edit = false;
  absl::Status problem{};  // an option that changes the seed file does not fit its search
};

struct LoadedSeed {
  std::string file;
  std::string version;  // of the faultline that wrote it
  std::uint64_t seed = 0;
  LoadedScenario scenario;  // plan.windows is set
  std::vector<InputExport> input;
  Expected expected;
  std::string shrunk;  // describes the file before shrinking; empty if it was not shrunk
  faultline::scenarios::Platform platform{};
  faultline::scenarios::Rate rate{};  // no runs: it was not measured
  std::optional<LoadedSearch> search{};
};

// A bad address or a division by zero has no message, so its innermost function with a source line identifies it.
// Empty for any other violation.
std::string FaultingFunction(const sim::Violation& violation);

// The part of a report that a seed file keeps.
Expected ExpectedOf(const sim::Report& report);

SeedFile SeedFileOf(const LoadedScenario& scenario, const sim::Report& report, const std::vector<InputExport>& input,
                    std::string_view version);
std::string PrintSeedFile(const SeedFile& file);
// Writes the file atomically.
absl::Status SaveSeedFile(const std::string& path, const LoadedScenario& scenario, const sim::Report& report,
                          const std::vector<InputExport>& input, std::string_view version);
absl::Status SaveSeedFile(const std::string& path, const SeedFile& file);

// The path may also be that of a pack.
absl::StatusOr<LoadedSeed> LoadSeedFile(const std::string& path);
// See scenarios/format/programs/roots/replacement.h.
absl::StatusOr<LoadedSeed> LoadPack(const std::string& path, const std::vector<std::string>& replacements);
// The seed file with these assignments (set.h) applied to its scenario. Its recorded result stays.
absl::StatusOr<LoadedSeed> LoadChangedSeedFile(const std::string& path, const std::vector<std::string>& sets);
// Returns the message as written, after the same checks as LoadSeedFile.
absl::StatusOr<SeedFile> ReadSeedFile(const std::string& path);
absl::StatusOr<LoadedSeed> ParseSeedFile(std::string_view text, const std::string& file);

// Loads from a message, for callers that modify seed files. Ignores the recorded result.
absl::StatusOr<LoadedSeed> Resolve(SeedFile proto, Locations where, const std::string& file);
// Likewise, with the files of this pack unless it is null.
absl::StatusOr<LoadedSeed> ResolveIn(std::shared_ptr<const Pack> pack, SeedFile proto, Locations where,
                                     const std::string& file);

std::string_view OutcomeName(sim::Outcome outcome);

}  // namespace scenarios
