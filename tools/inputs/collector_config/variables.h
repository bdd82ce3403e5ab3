// Substitutes ${env:NAME}, ${env:NAME:-default}, ${NAME} and $$, by the rules of the Collector's confmap/expand.go.
//
// The Collector takes an unset variable as empty. Here its value is unknown, which is an error only where the model
// needs the value. The environment of this process is never read: it is not the collector's.
#pragma once

#include <map>
#include <string>

#include "tools/inputs/collector_config/yaml.h"

namespace tools::importing {

using Variables = std::map<std::string, std::string>;

bool IsVariableName(const std::string& name);
void Substitute(Yaml& config, const Variables& variables, YamlParser& parser);

}  // namespace tools::importing
