// Registries: the names of the faults and invariants that a scenario may use.
#pragma once

#include <string>
#include <vector>

#include "tools/binding/catalog.h"

namespace tools {

struct FaultEntry {
  std::string name;
  std::string summary;
  std::vector<Parameter> parameters;
};

struct InvariantEntry {
  std::string name;
  std::string statement;
  std::string source;
};

std::vector<FaultEntry> Faults();          // by name
std::vector<InvariantEntry> Invariants();  // by name

// Only the names.
template <class Entries>
std::vector<std::string> Names(const Entries& entries) {
  std::vector<std::string> names;
  for (const auto& entry : entries) names.push_back(entry.name);
  return names;
}

}  // namespace tools
