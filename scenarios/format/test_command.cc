#include "scenarios/format/test_command.h"

#include <unistd.h>

#include <cstdlib>
#include <filesystem>

#include "absl/strings/match.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "scenarios/format/checkout.h"
#include "scenarios/format/command_words.h"
#include "scenarios/format/file.h"
#include "scenarios/format/placeholders.h"
#include "scenarios/format/programs.h"

namespace scenarios {
namespace test_command {
namespace {

namespace fs = std::filesystem;

// As the user's shell would find it.
fs::path FindProgram(const std::string& word) {
  if (absl::StrContains(word, '/')) return fs::absolute(word).lexically_normal();
  const char* const search = std::getenv("PATH");
  for (const absl::string_view folder : absl::StrSplit(search == nullptr ? "" : search, ':')) {
    const fs::path path = fs::path(std::string(folder)) / word;
    if (std::error_code ignored; fs::is_regular_file(path, ignored) && ::access(path.c_str(), X_OK) == 0)
      return fs::absolute(path).lexically_normal();
  }
  return word;
}

std::string AsSeenByTest(const fs::path& path, const fs::path& folder) {
  const fs::path within = path.lexically_relative(folder);
  if (within.empty() || *within.begin() == ".." || folder == "/") return path;
  return std::string(sim::programs::kScenarioFolder) + (within == "." ? "" : "/" + within.string());
}

// Go's linker writes a note with the type 4 and the name "Go" near the beginning (cmd/internal/buildid).
bool IsGoProgram(const std::string& path) {
  constexpr std::size_t kBeginning = 32 << 10;
  const std::string bytes = ReadBeginning(path, kBeginning);
  return bytes.starts_with("\177ELF") && bytes.find(std::string_view("\4\0\0\0Go\0\0", 8)) != std::string::npos;
}

// A scenario's text has no line breaks.
std::string AsWord(const std::string& word) {
  const bool is_plain = !word.empty() && word.find_first_of(" \t\n'\"\\|&;<>$`") == std::string::npos;
  const std::string quoted = is_plain ? word : "'" + absl::StrReplaceAll(word, {{"'", "'\\''"}}) + "'";
  return absl::StrReplaceAll(AsLiteralText(quoted),
                             {{"\n", "{{bytes 0a}}"}, {"\r", "{{bytes 0d}}"}, {"\t", "{{bytes 09}}"}});
}

}  // namespace
}  // namespace test_command

absl::StatusOr<LoadedScenario> LoadTestCommand(const std::string& name, std::span<const std::string> sets,
                                               const CheckNames& check) {
  absl::StatusOr<std::vector<std::string>> words = SplitCommand(name);
  std::error_code error;
  const std::filesystem::path here = std::filesystem::current_path(error);
  if (!words.ok() || words->size() < 2 || error)
    return absl::InvalidArgumentError("want a command after --, in a folder that exists");
  words->erase(words->begin());
  if (words->front().find('=') < words->front().find('/')) words->insert(words->begin(), "env");
  // Tests also read the folders above their own.
  const std::filesystem::path folder = CheckoutOf(here).empty() ? here : CheckoutOf(here);

  Scenario scenario;
  scenario.mutable_swarm();
  faultline::scenarios::Program& program = *scenario.mutable_cluster()->add_programs();
  program.set_is_test(true);
  program.set_working_folder(AsLiteralText(test_command::AsSeenByTest(here, folder)));
  words->front() = test_command::FindProgram(words->front());
  if (std::ranges::any_of(*words, test_command::IsGoProgram)) {
    program.add_env("GOMAXPROCS={{GOMAXPROCS}}");
    faultline::scenarios::Program::Variable& processors = *program.add_variables();
    processors.set_key("GOMAXPROCS");
    for (const char* value : {"4", "1", "2", "8"}) processors.add_values(value);
  }
  words->front() = test_command::AsSeenByTest(words->front(), folder);
  for (const std::string& word : *words)
    program.mutable_command()->append(program.command().empty() ? "" : " ").append(test_command::AsWord(word));
  return ParseScenario(PrintText(scenario), {.name = NameOfProgram(program), .file = "the command", .folder = folder},
                       sets, check);
}

}  // namespace scenarios
