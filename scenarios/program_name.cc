#include "scenarios/program_name.h"

#include <utility>

namespace scenarios {
namespace {

std::string& StoredProgramName() {
  static std::string name = "faultline";
  return name;
}

}  // namespace

const std::string& ProgramName() { return StoredProgramName(); }

void SetProgramName(std::string name) { StoredProgramName() = std::move(name); }

}  // namespace scenarios
