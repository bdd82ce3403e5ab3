#include "tools/commands/completions.h"

#include <filesystem>
#include <set>
#include <string_view>

#include "scenarios/embedded.h"
#include "scenarios/format/field_guide.h"
#include "tools/binding/catalog.h"
#include "tools/binding/registries.h"

namespace tools {
namespace completions {
namespace {

std::vector<std::string> ProtocolNames() {
  std::vector<std::string> names;
  for (const auto& [name, protocol] : Catalog()) names.push_back(name);
  return names;
}

// A path through a list needs an index, and a shell would take its brackets for a pattern. So those are left out.
std::vector<std::string> Settings() {
  std::set<std::string> paths;
  std::string list = "?";
  for (const scenarios::FieldEntry& entry : scenarios::AllFields()) {
    if (entry.path.starts_with(list)) continue;
    if (entry.field->message_type() == nullptr) {
      paths.insert(entry.path + "=");
    } else if (entry.field->is_repeated()) {
      list = entry.path + ".";
    }
  }
  for (const auto& [name, protocol] : Catalog()) {
    for (const Parameter& parameter : protocol.parameters) paths.insert("cluster.config." + parameter.name + "=");
  }
  return {paths.begin(), paths.end()};
}

std::vector<std::string> Blocks() {
  std::vector<std::string> paths;
  for (const scenarios::FieldEntry& entry : scenarios::AllFields()) {
    if (entry.field->message_type() != nullptr) paths.push_back(entry.path);
  }
  return paths;
}

std::vector<std::string> Listed() {
  std::set<std::string> names{"protocols", "faults", "targets",       "invariants",
                              "scenarios", "models", "consistencies", "fields"};
  for (const auto& list : {ProtocolNames(), Names(Faults()), Names(Invariants()), NamesOfScenarios()})
    names.insert(list.begin(), list.end());
  return {names.begin(), names.end()};
}

}  // namespace
}  // namespace completions

std::vector<std::string> NamesOfScenarios() {
  constexpr std::string_view kEnding = ".txtpb";
  std::vector<std::string> names;
  for (const scenarios::EmbeddedFile& file : scenarios::EmbeddedFiles()) {
    if (file.path.ends_with(kEnding) && !file.path.starts_with("programs/released/"))
      names.push_back(std::filesystem::path(file.path).stem().string());
  }
  return names;
}

std::vector<std::string> CompletionsOf(const std::string& command, const std::string& argument) {
  if (argument.ends_with("SCENARIO") || argument == "--determinism") return NamesOfScenarios();
  if (argument == "--protocol" || argument == "--protocols") return completions::ProtocolNames();
  if (argument == "--set" || argument == "--vary" || argument == "--margin") return completions::Settings();
  if (command == "list" && argument == "WHAT") return completions::Listed();
  if (command == "list" && argument == "PATH") return completions::Blocks();
  return {};
}

}  // namespace tools
