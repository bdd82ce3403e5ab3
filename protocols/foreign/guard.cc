#include "protocols/foreign/guard.h"

#include <string_view>
#include <vector>

#include "absl/cleanup/cleanup.h"
#include "protocols/core/guard.h"
#include "protocols/core/os.h"

namespace foreign {
namespace {

constexpr std::size_t kFramesTold = 6;

// The functions from the crash outward. For a C library, only its own: their names are the same in every build.
std::vector<std::string> CrashedFunctions(const core::crashes::Crash& crash) {
  std::vector<std::string> all;
  std::vector<std::string> of_c;
  for (const std::string_view name : crash.functions) {
    const auto has_prefix = [name](auto... prefixes) { return (name.starts_with(prefixes) || ...); };
    if (has_prefix("foreign::", "std::", "absl::", "_", "raise", "gsignal", "abort", "killpg")) continue;
    const bool is_cpp = name.find('(') != std::string_view::npos;
    all.emplace_back(name.substr(0, name.find(is_cpp ? "()" : ".")));  // without ".constprop.0"
    if (!is_cpp) of_c.push_back(all.back());
  }
  return of_c.empty() ? all : of_c;
}

std::string DescribeCrash(const core::crashes::Crash& crash) {
  std::string text = crash.what;
  const std::vector<std::string> functions = CrashedFunctions(crash);
  for (std::size_t i = 0; i < functions.size() && i < kFramesTold; ++i)
    text.append(i == 0 ? " in " : i == 1 ? ", called by " : ", ").append(functions[i]);
  return text;
}

}  // namespace

void ReportCrashes() { core::crashes::CatchSignals(); }

std::optional<std::string> Guard(absl::FunctionRef<void()> call) {
  core::os::BeginIgnoringLeaks();  // memory owned by the frames that a crash jumps over is never freed
  const absl::Cleanup enable = core::os::EndIgnoringLeaks;
  const auto crash = core::crashes::Guard(core::crashes::Guarded::kLibrary, call);
  if (!crash) return std::nullopt;
  return DescribeCrash(*crash);
}

void Fail(const std::string& what) { core::crashes::Fail(what); }

}  // namespace foreign
