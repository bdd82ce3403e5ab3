#include "tools/shrinking/driver.h"

#include <string>

namespace tools::trials {

std::uint64_t SeedOf(const scenarios::SeedFile& file) { return std::stoull(file.seed()); }

scenarios::SeedFile WithSeed(scenarios::SeedFile file, std::uint64_t seed) {
  file.set_seed(std::to_string(seed));
  return file;
}

void Driver::AblateParts(const scenarios::SeedFile& file, std::size_t most,
                         absl::FunctionRef<std::uint32_t(const scenarios::SeedFile&)> count,
                         Counterfactuals& ablation) const {
  using scenarios::Part;
  for (const Part part : {Part::kWindow, Part::kRequest, Part::kExport}) {
    const std::size_t all = CountParts(file, part), tested = std::min(all, most - ablation.parts.size());
    for (std::size_t place = 0; place < tested && !stopped(); ++place)
      ablation.parts.push_back({part, place, count(WithoutParts(file, part, place, place + 1))});
    ablation.more += all - tested;
  }
}

}  // namespace tools::trials
