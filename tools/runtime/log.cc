#include "tools/runtime/log.h"

#include <cstdio>
#include <cstdlib>
#include <utility>

namespace tools::runtime {
namespace {

std::string& LogName() {
  static std::string name;
  return name;
}

}  // namespace

void SetLogName(std::string name) { LogName() = std::move(name) + ": "; }

void Log(std::string_view text) {
  std::string line = LogName();
  for (const char c : text) line += static_cast<unsigned char>(c) < ' ' ? '?' : c;  // a peer may have chosen the text
  line += '\n';
  std::fputs(line.c_str(), stderr);
}

void Die(std::string_view why) {
  Log("error: " + std::string(why));
  std::_Exit(kFailure);
}

void DieUnlessOk(const absl::Status& status) {
  if (!status.ok()) Die(std::string(status.message()));
}

}  // namespace tools::runtime
