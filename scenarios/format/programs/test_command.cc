#include "scenarios/format/programs/test_command.h"

#include <unistd.h>

#include <cstdlib>
#include <filesystem>

#include "absl/strings/match.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "scenarios/format/file.h"
#include "scenarios/format/programs/checkout.h"
#include "scenarios/format/programs/command_words.h"
#include "scenarios/format/programs/placeholders.h"
#include "scenarios/format/programs/programs.h"

namespace scenarios {
namespace test_command {
namespace {

namespace fs = std::filesystem;

// As the user's shell would find it.
fs::path FindProgram(const std::string& word, std::span<const std::string> variables) {
  if (absl::StrContains(word, '/')) return fs::absolute(word).lexically_normal();
  const char* search = std::getenv("PATH");
  for (const std::string& variable : variables) {
    if (variable.starts_with("PATH=")) search = &variable[variable.find('=') + 1];
  }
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
std::string AsText(const std::string& text) {
  return absl::StrReplaceAll(AsLiteralText(text),
                             {{"\n", "{{bytes 0a}}"}, {"\r", "{{bytes 0d}}"}, {"\t", "{{bytes 09}}"}});
}

std::string AsWord(const std::string& word) {
  const bool is_plain = !word.empty() && word.find_first_of(" \t\n'\"\\|&;<>$`") == std::string::npos;
  return AsText(is_plain ? word : "'" + absl::StrReplaceAll(word, {{"'", "'\\''"}}) + "'");
}

bool IsAssignment(const std::string& word) { return word.find('=') < word.find('/'); }

}  // namespace
}  // namespace test_command

absl::StatusOr<LoadedScenario> LoadTestCommand(const std::string& name, std::span<const std::string> sets,
                                               const CheckNames& check) {
  absl::StatusOr<std::vector<std::string>> words = SplitCommand(name);
  std::error_code error;
  const std::filesystem::path here = std::filesystem::current_path(error);
  if (!words.ok()) return words.status();
  const auto command = std::find_if_not(words->begin() + 1, words->end(), test_command::IsAssignment);
  if (command == words->end() || error)
    return absl::InvalidArgumentError("want a command after --, in a folder that exists");
  const std::vector<std::string> variables(words->begin() + 1, command);
  words->erase(words->begin(), command);
  // Tests also read the folders above their own.
  const std::filesystem::path folder = CheckoutOf(here).empty() ? here : CheckoutOf(here);

  Scenario scenario;
  scenario.mutable_swarm();
  faultline::scenarios::Program& program = *scenario.mutable_cluster()->add_programs();
  program.set_is_test(true);
  program.set_working_folder(AsLiteralText(test_command::AsSeenByTest(here, folder)));
  words->front() = test_command::FindProgram(words->front(), variables);
  const auto sets_processors = [](const std::string& variable) { return variable.starts_with("GOMAXPROCS="); };
  if (std::ranges::any_of(*words, test_command::IsGoProgram) && std::ranges::none_of(variables, sets_processors)) {
    program.add_env("GOMAXPROCS={{GOMAXPROCS}}");
    faultline::scenarios::Program::Variable& processors = *program.add_variables();
    processors.set_key("GOMAXPROCS");
    for (const char* value : {"4", "1", "2", "8"}) processors.add_values(value);
  }
  for (const std::string& variable : variables) program.add_env(test_command::AsText(variable));
  words->front() = test_command::AsSeenByTest(words->front(), folder);
  for (const std::string& word : *words)
    program.mutable_command()->append(program.command().empty() ? "" : " ").append(test_command::AsWord(word));
  return ParseScenario(PrintText(scenario), {.name = NameOfProgram(program), .file = "the command", .folder = folder},
                       sets, check);
}

}  // namespace scenarios
