#include "scenarios/format/stored_search.h"

#include <cstddef>
#include <string>
#include <utility>

#include "protocols/core/fingerprint.h"
#include "protocols/core/params.h"
#include "scenarios/format/programs/program_trust.h"

namespace scenarios {
namespace stored_search {
namespace {

constexpr std::size_t kMostBytesOfInput = std::size_t{1} << 20, kDigitsOfHash = 16;

std::string HashOf(const Scenario& scenario) {
  return core::ToHex(core::FingerprintOf(scenario.SerializeAsString())).substr(0, kDigitsOfHash);
}

}  // namespace
}  // namespace stored_search

Search StoredSearch(const LoadedScenario& searched, const std::vector<InputExport>& input, std::uint64_t first_seed,
                    std::uint64_t runs) {
  Search search;
  *search.mutable_scenario() = searched.proto;
  search.set_first_seed(std::to_string(first_seed));
  search.set_runs(std::to_string(runs));
  if (!input.empty()) search.mutable_scenario()->mutable_traces()->set_source("input");
  std::size_t bytes = 0;
  for (const InputExport& one : input) bytes += one.request.size();
  if (bytes > stored_search::kMostBytesOfInput) return search;
  for (const InputExport& one : input) {
    faultline::scenarios::Input& added = *search.add_input();
    added.set_at(core::FormatDuration(one.at));
    added.set_request(one.request);
  }
  return search;
}

SeedFile WithSearch(SeedFile file, Search search) {
  if (file.expected().monitor().empty() || !search.has_scenario()) return file;
  search.set_hash(stored_search::HashOf(search.scenario()));
  search.set_hash_of_file(stored_search::HashOf(file.scenario()));
  *file.mutable_search() = std::move(search);
  return file;
}

void NoteEditOfScenario(SeedFile& file) {
  const Search& search = file.search();
  if (search.hash() == stored_search::HashOf(search.scenario()) &&
      search.hash_of_file() != stored_search::HashOf(file.scenario()))
    file.mutable_search()->set_lacks_an_edit(true);
}

absl::StatusOr<LoadedSeed> ResolveSearch(const LoadedSeed& seed) {
  if (!seed.search->problem.ok()) return seed.search->problem;
  Scenario proto = seed.search->stored.scenario();
  Origin origin = seed.scenario.origin;
  origin.own_input = proto.traces().source() == "input";
  if (!origin.pack) origin.program_quirks.reset();
  if (!origin.pack) PreferSources(proto, origin.folder);
  absl::StatusOr<LoadedScenario> scenario =
      Resolve(std::move(proto), {.file = seed.file, .where = {}}, origin, "search.scenario.");
  if (!scenario.ok()) return scenario.status();
  LoadedSeed search;
  search.file = seed.file;
  search.scenario = *std::move(scenario);
  if (origin.own_input) search.input = seed.search->input.empty() ? seed.input : seed.search->input;
  return search;
}

}  // namespace scenarios
