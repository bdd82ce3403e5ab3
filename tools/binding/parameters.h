// Describes a protocol's parameters for the catalog.
#pragma once

#include <vector>

#include "protocols/core/parameter_fields.h"
#include "tools/binding/catalog.h"

namespace tools::internal {

using core::parameters::Format;
using core::parameters::ParameterField;
using core::parameters::ParameterFields;
using core::parameters::ParameterFieldsOf;
using core::parameters::ParseInto;
using core::parameters::SetParameter;
using core::parameters::SetParameters;
using core::parameters::WordsOf;
using core::parameters::WriteParameters;

std::vector<Parameter> DescribeParameters(const ParameterFields& fields, const void* defaults);
template <class Config>
std::vector<Parameter> DescribeParameters() {
  const Config defaults;
  return DescribeParameters(ParameterFieldsOf<Config>(), &defaults);
}

}  // namespace tools::internal
