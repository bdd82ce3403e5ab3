#include "scenarios/format/programs/program_trust.h"

#include <algorithm>
#include <array>
#include <atomic>
#include <filesystem>
#include <set>

#include "absl/strings/escaping.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "scenarios/embedded.h"
#include "scenarios/format/file.h"
#include "scenarios/format/programs/placeholders.h"
#include "scenarios/format/variants.h"
#include "scenarios/program_name.h"

namespace scenarios {
namespace {

constexpr std::string_view kProgramsFolder = "programs/", kScenarioEnding = ".txtpb";
constexpr std::size_t kMostBytesOfCopy = 1 << 20, kMostBytesOfCopies = 16 << 20;

std::atomic<bool> programs_are_allowed = false;

struct ProgramBlock {
  std::string field;
  Program* program;
};

std::vector<ProgramBlock> BlocksOf(Scenario& scenario) {
  std::vector<ProgramBlock> blocks;
  for (Program& program : *scenario.mutable_cluster()->mutable_programs())
    blocks.push_back({ProgramField(static_cast<int>(blocks.size())), &program});
  if (scenario.workload().has_client()) blocks.push_back({kClientField, scenario.mutable_workload()->mutable_client()});
  if (scenario.workload().has_test()) blocks.push_back({kTestField, scenario.mutable_workload()->mutable_test()});
  return blocks;
}

const std::string& SourceOf(const Program::File& file) { return file.from().empty() ? file.template_() : file.from(); }

// Empty if the file is no copy, or if its source does not exist.
std::string PresentSourceOf(const Program::File& file, const std::filesystem::path& folder) {
  const std::string& source = file.was_from().empty() ? file.was_template() : file.was_from();
  std::error_code ignored;
  return std::filesystem::is_regular_file(folder / source, ignored) ? source : "";
}

bool IsAmbiguous(const Program::File& file) {
  return !file.text().empty() + !file.from().empty() + !file.template_().empty() > 1;
}

void SetContents(Program::File& file, std::string_view contents) {
  if (file.path().empty()) file.set_path(std::filesystem::path(SourceOf(file)).filename().string());
  file.set_text(file.from().empty() ? AsFileText(contents) : AsLiteralText(contents));
  file.clear_from();
  file.clear_template_();
}

// The prefixes of the files' forms in the releases, from the oldest to today's. A release that lacks a file has the
// next one's.
constexpr std::array kPrefixesOfReleases{"released/", "released/3a7a8fac_", "released/f09f4312_", ""};

void CopyBuiltInFiles(Program& program, std::size_t release = kPrefixesOfReleases.size() - 1) {
  for (Program::File& file : *program.mutable_files()) {
    std::optional<std::string_view> contents;
    for (std::size_t later = release; !contents && later < kPrefixesOfReleases.size(); ++later)
      contents = BuiltInProgramFile(kPrefixesOfReleases.at(later) + SourceOf(file));
    if (contents && !IsAmbiguous(file)) SetContents(file, *contents);
  }
}

// Names the fields that do not count, so that a new field counts.
std::string IdentityOf(Program program) {
  program.clear_nodes();
  program.clear_recovery_timeout();
  program.clear_facts();
  for (Program::File& file : *program.mutable_files()) {
    file.clear_was_from();
    file.clear_was_template();
  }
  for (Program::Variable& variable : *program.mutable_variables()) {
    if (std::ranges::count(variable.values(), variable.value()) > 0) variable.clear_value();
  }
  return PrintText(program);
}

bool IsProgramScenario(const EmbeddedFile& file) {
  return file.path.starts_with(kProgramsFolder) && file.path.ends_with(kScenarioEnding);
}

// The tests load every built-in scenario and variant, so errors are ignored here.
std::set<std::string> BuiltInIdentities() {
  std::set<std::string> identities;
  for (const EmbeddedFile& file : EmbeddedFiles()) {  // including the earlier forms in released/
    if (!IsProgramScenario(file)) continue;
    Scenario written;
    Locations where;
    ParseText(file.bytes, std::string(file.path), written, where).IgnoreError();
    for (int i = -1; i < written.variants_size(); ++i) {
      Scenario scenario = written;
      ChooseVariant(i < 0 ? "" : written.variants(i).name(), scenario, where).IgnoreError();
      for (const ProgramBlock& block : BlocksOf(scenario)) {
        // Stored seed files contain the files of their time.
        for (std::size_t release = 0; release < kPrefixesOfReleases.size(); ++release) {
          Program program = *block.program;
          CopyBuiltInFiles(program, release);
          identities.insert(IdentityOf(std::move(program)));
        }
      }
    }
  }
  return identities;
}

bool IsBuiltIn(const ProgramBlock& block) {
  static const std::set<std::string> identities = BuiltInIdentities();
  return identities.contains(IdentityOf(*block.program));
}

// ASCII only: invisible and right-to-left characters could disguise a command.
std::string Undisguised(const std::string& text) {
  return "\"" + absl::StrReplaceAll(absl::CEscape(text), {{"\\'", "'"}}) + "\"";
}

std::vector<std::string> OperatorCommandsOf(const Program& program) {
  std::vector<std::string> commands;
  const auto add = [&](const auto& list) { commands.insert(commands.end(), list.begin(), list.end()); };
  for (const auto* list : {&program.setup(), &program.bootstrap(), &program.join()}) add(*list);
  if (!program.ready().command().empty()) commands.push_back(program.ready().command());
  for (const Program::Operation& operation : program.operations()) {
    add(operation.begin());
    add(operation.end());
  }
  return commands;
}

std::string RefusalOf(const Program& program) {
  const bool is_of_image = program.command().empty() && !program.root().empty();
  std::string text = "runs " + (is_of_image ? "its image's command" : Undisguised(program.command()));
  if (!program.root().empty()) text += " in the root " + Undisguised(program.root());
  for (const std::string& command : OperatorCommandsOf(program)) text += ", and " + Undisguised(command);
  for (const std::string& variable : program.env()) text += ", env " + Undisguised(variable);
  for (const Program::Variable& variable : program.variables()) {
    std::string values = absl::StrJoin(variable.values(), " | ");  // a fault may choose any of them
    if (!variable.value().empty() && std::ranges::count(variable.values(), variable.value()) == 0)
      values.insert(0, variable.value() + " | ");
    text += ", variable " + Undisguised(variable.key() + "=" + values);
  }
  for (const Program::File& file : program.files())
    text += ", file " + Undisguised(SourceOf(file).empty() ? file.path() : SourceOf(file));
  return text + "; if you trust it, add --allow-programs";
}

absl::Status CopyRealFile(Program::File& file, const Origin& origin, std::vector<std::string>& copied) {
  if (IsAmbiguous(file)) return absl::InvalidArgumentError("want only one of `text`, `template` and `from`");
  const std::string source = SourceOf(file), path = (std::filesystem::path(origin.folder) / source).string();
  const absl::StatusOr<std::string> contents = (file.from().empty() ? ReadTextFile : ReadFile)(path, kMostBytesOfCopy);
  if (contents.ok()) {
    file.set_was_from(file.from());
    file.set_was_template(file.template_());
    SetContents(file, *contents);
    copied.push_back(path);
    return absl::OkStatus();
  }
  std::error_code ignored;
  const bool exists = std::filesystem::exists(std::filesystem::symlink_status(path, ignored));
  if (!exists && NeedsNoCopy(file.from())) {
    SetContents(file, *BuiltInProgramFile(source));
    return absl::OkStatus();
  }
  const std::string advice = exists                       ? "; programs can read it below {{scenario}}"
                             : BuiltInProgramFile(source) ? "; `" + ProgramName() + " list " + source + "` prints it"
                                                          : "";
  return absl::InvalidArgumentError(std::string(contents.status().message()) + advice);
}

void CopyRealFiles(const ProgramBlock& block, const Origin& origin, FieldReader& reader,
                   std::vector<std::string>& copied) {
  std::size_t bytes = 0;
  for (int i = 0; i < block.program->files_size(); ++i) {
    Program::File& file = *block.program->mutable_files(i);
    if (SourceOf(file).empty()) continue;
    const std::string field = FieldReader::Element(block.field + ".files", i);
    const absl::Status read = CopyRealFile(file, origin, copied);
    if (!read.ok()) reader.Problem(field, std::string(read.message()));
    bytes += file.text().size();
    if (bytes > kMostBytesOfCopies) return reader.Problem(field, "want at most 16 MiB of files");
  }
}

}  // namespace

void AllowPrograms(bool allowed) { programs_are_allowed = allowed; }
bool ProgramsAreAllowed() { return programs_are_allowed; }

std::vector<std::string> ProgramScenarios() {
  std::vector<std::string> names;
  for (const EmbeddedFile& file : EmbeddedFiles()) {
    if (IsProgramScenario(file) && file.path.find('/', kProgramsFolder.size()) == file.path.npos)
      names.push_back(std::filesystem::path(file.path).stem().string());
  }
  return names;
}

std::optional<std::string_view> BuiltInProgramFile(const std::string& name) {
  for (const EmbeddedFile& file : EmbeddedFiles()) {
    if (file.path.starts_with(kProgramsFolder) && file.path.substr(kProgramsFolder.size()) == name) return file.bytes;
  }
  return std::nullopt;
}

std::set<std::string> SourcesOfCopies(Scenario scenario, const std::string& folder) {
  std::set<std::string> sources;
  for (const ProgramBlock& block : BlocksOf(scenario)) {
    for (const Program::File& file : block.program->files()) sources.insert(PresentSourceOf(file, folder));
  }
  sources.erase("");
  return sources;
}

void PreferSources(Scenario& scenario, const std::string& folder) {
  if (!ProgramsAreAllowed()) return;
  for (const ProgramBlock& block : BlocksOf(scenario)) {
    for (Program::File& file : *block.program->mutable_files()) {
      if (PresentSourceOf(file, folder).empty()) continue;
      file.clear_text();
      file.set_from(file.was_from());
      file.set_template_(file.was_template());
    }
  }
}

absl::StatusOr<bool> ReplaceCopies(Scenario& scenario, const std::string& name, const std::string& path) {
  const auto is_meant = [&](const std::string& other) { return !other.empty() && ("/" + other).ends_with("/" + name); };
  std::set<std::string> replaced;
  for (const ProgramBlock& block : BlocksOf(scenario)) {
    for (Program::File& file : *block.program->mutable_files()) {
      const std::string source = file.was_from() + file.was_template();
      if (!is_meant(source) && !is_meant(file.path()) &&
          std::filesystem::path(sim::programs::kNodeFolder) / file.path() != name)
        continue;
      const bool is_verbatim = !file.was_from().empty();
      const absl::StatusOr<std::string> contents = (is_verbatim ? ReadFile : ReadTextFile)(path, kMostBytesOfCopy);
      if (!contents.ok()) return contents.status();
      file.set_text(is_verbatim ? AsLiteralText(*contents) : AsFileText(*contents));
      replaced.insert(source.empty() ? file.path() : source);
    }
  }
  if (replaced.size() > 1)
    return absl::InvalidArgumentError("want PATH=FILE with one of " + absl::StrJoin(replaced, ", "));
  return !replaced.empty();
}

bool HasRoots(const Scenario& scenario) {
  const auto has_one = [](const Program& program) { return !program.root().empty(); };
  return std::ranges::any_of(scenario.cluster().programs(), has_one) || has_one(scenario.workload().client()) ||
         has_one(scenario.workload().test());
}

Trust AdmitPrograms(Scenario& scenario, const Origin& origin, FieldReader& reader, std::vector<std::string>& copied) {
  const std::vector<ProgramBlock> blocks = BlocksOf(scenario);
  for (const ProgramBlock& block : blocks) {
    if (origin.built_in) CopyBuiltInFiles(*block.program);
  }
  if (std::all_of(blocks.begin(), blocks.end(), IsBuiltIn)) return Trust::kBuiltIn;
  if (!ProgramsAreAllowed()) {
    for (const ProgramBlock& block : blocks) reader.Problem(block.field, RefusalOf(*block.program));
    return Trust::kRefused;
  }
  for (const ProgramBlock& block : blocks) CopyRealFiles(block, origin, reader, copied);
  return Trust::kAllowed;
}

}  // namespace scenarios
