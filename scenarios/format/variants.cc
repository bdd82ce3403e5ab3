#include "scenarios/format/variants.h"

#include <filesystem>
#include <set>

#include "scenarios/format/field_reader.h"
#include "scenarios/format/set.h"

namespace scenarios {

std::pair<std::string, std::string> SplitVariant(const std::string& name) {
  const std::size_t colon = name.rfind(':');
  std::error_code ignored;
  if (colon == std::string::npos || !FieldReader::IsName(name.substr(colon + 1)) ||
      std::filesystem::exists(name, ignored)) {
    return {name, ""};
  }
  return {name.substr(0, colon), name.substr(colon + 1)};
}

absl::Status ChooseVariant(const std::string& name, faultline::scenarios::Scenario& scenario, Locations& where) {
  constexpr int kMostVariants = 100;
  const auto variants = scenario.variants();
  scenario.clear_variants();
  FieldReader reader(where, "");
  if (variants.size() > kMostVariants) reader.Problem("variants", "want at most 100 variants");
  std::set<std::string> names;
  for (int i = 0; i < std::min(variants.size(), kMostVariants); ++i) {
    const std::string path = FieldReader::Element("variants", i);
    reader.NewName(path + ".name", variants[i].name(), names);
    if (name.empty() || variants[i].name() != name) continue;
    if (!variants[i].summary().empty()) scenario.set_summary(variants[i].summary());
    for (int k = 0; k < variants[i].set_size(); ++k) {
      const absl::Status set = Set(variants[i].set(k), scenario, where);
      if (!set.ok()) reader.Problem(FieldReader::Element(path + ".set", k), std::string(set.message()));
    }
  }
  if (!name.empty() && !names.contains(name)) {
    reader.Problem("variants", "no variant \"" + name + "\"; there " +
                                   (names.empty() ? "are none" : "is: " + absl::StrJoin(names, ", ")));
  }
  return reader.status();
}

}  // namespace scenarios
