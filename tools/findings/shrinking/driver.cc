#include "tools/findings/shrinking/driver.h"

#include <string>

namespace tools::trials {

std::uint64_t SeedOf(const scenarios::SeedFile& file) { return std::stoull(file.seed()); }

scenarios::SeedFile WithSeed(scenarios::SeedFile file, std::uint64_t seed) {
  file.set_seed(std::to_string(seed));
  return file;
}

SeedLimit AllOf(std::uint64_t seeds) {
  return [=](std::uint64_t /*failed*/) { return seeds; };
}

SeedLimit UntilFailures(std::uint64_t wanted, std::uint64_t slack, std::uint64_t failing, std::uint64_t of) {
  CHECK(0 < failing && failing <= of);
  return [=](std::uint64_t failed) { return failed < wanted ? 1 + (failed + slack) * of / failing : 0; };
}

void Driver::AblateParts(const scenarios::SeedFile& file, std::size_t most,
                         absl::FunctionRef<std::uint32_t(const scenarios::SeedFile&)> count,
                         Counterfactuals& ablation) const {
  using scenarios::Part;
  for (const Part part : {Part::kWindow, Part::kRequest, Part::kExport}) {
    CHECK(ablation.parts.size() <= most);
    const std::size_t all = CountParts(file, part), tested = std::min(all, most - ablation.parts.size());
    for (std::size_t place = 0; place < tested && !stopped(); ++place)
      ablation.parts.push_back({part, place, count(WithoutParts(file, part, place, place + 1))});
    ablation.more += all - tested;
  }
}

}  // namespace tools::trials
