#include "tools/binding/parameters.h"

namespace tools::internal {

std::vector<Parameter> DescribeParameters(const ParameterFields& fields, const void* defaults) {
  std::vector<Parameter> described;
  for (const ParameterField& field : fields) {
    described.push_back({field.name, field.format(static_cast<const char*>(defaults) + field.offset), field.help});
    if (field.names != nullptr) described.back().words = WordsOf(*field.names);
  }
  return described;
}

}  // namespace tools::internal
