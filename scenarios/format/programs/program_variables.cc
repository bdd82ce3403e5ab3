#include "scenarios/format/programs/program_variables.h"

#include <algorithm>
#include <set>

#include "protocols/core/support/nearest.h"
#include "scenarios/format/programs/placeholders.h"

namespace scenarios {

void CheckVariables(const std::string& field, const faultline::scenarios::Program& program, FieldReader& reader) {
  std::set<std::string> keys;
  for (int i = 0; i < program.variables_size(); ++i) {
    const auto& variable = program.variables(i);
    const std::string element = FieldReader::Element(field + ".variables", i), &key = variable.key();
    if (variable.values().empty())
      reader.Problem(element, "the variable \"" + key + "\" has no `values`" + core::DidYouMean(key, keys));
    reader.NewName(element + ".key", key, keys);
    if (std::ranges::count(kPlaceholderWords, key) > 0)
      reader.Problem(element + ".key", "{{" + key + "}} has a meaning already");
    // An empty `value` selects the first.
    if (variable.values_size() > 1 && std::count(variable.values().begin() + 1, variable.values().end(), "") > 0)
      reader.Problem(element, "only the first of the `values` may be empty");
  }
}

std::vector<core::Parameter> VariablesOf(const faultline::scenarios::Program& program) {
  std::vector<core::Parameter> variables;
  for (const auto& variable : program.variables()) {
    const bool is_default = variable.value().empty() && !variable.values().empty();
    variables.push_back({variable.key(), is_default ? variable.values(0) : variable.value()});
  }
  return variables;
}

}  // namespace scenarios
