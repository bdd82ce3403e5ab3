#include "scenarios/format/kind.h"

#include <algorithm>
#include <initializer_list>

#include "absl/strings/str_cat.h"
#include "protocols/core/support/packed.h"
#include "protocols/core/support/saved_text.h"
#include "scenarios/format/file.h"
#include "scenarios/format/printable.h"
#include "scenarios/format/programs/roots/pack.h"
#include "scenarios/format/tokens.h"
#include "scenarios/program_name.h"
#include "scenarios/scenario.pb.h"

namespace scenarios {
namespace {

constexpr std::size_t kBeginning = 64 << 10;

bool HasAny(std::string_view text, std::initializer_list<std::string_view> words) {
  return std::any_of(words.begin(), words.end(), [&](std::string_view word) { return text.find(word) != text.npos; });
}

// Recognises traces by the field names of OTLP, Tempo and Jaeger, and histories by ours and Jepsen's.
FileKind KindOfJson(std::string_view text) {
  if (HasAny(text, {"\"resourceSpans\"", "\"resource_spans\"", "\"scopeSpans\"", "\"traceID\"", "\"localEndpoint\""}))
    return FileKind::kTraces;
  if (HasAny(text, {"\"process\"", "\"f\"", ":process "})) return FileKind::kHistory;
  return FileKind::kJson;
}

// Looks for a key alone on its line, followed by an indented list or more keys.
bool IsYaml(std::string_view text) {
  if (text.starts_with("---")) return true;
  Tokens tokens(text);
  for (Token name = tokens.Take(); name.kind != Token::Kind::kEnd; name = tokens.Take()) {
    if (name.kind != Token::Kind::kWord || !tokens.next().Is(':')) continue;
    Tokens ahead = tokens;
    ahead.Take();
    const Token below = ahead.Take();
    const bool deeper = below.kind == Token::Kind::kWord && below.line > name.line && below.column > name.column;
    if (deeper && (below.text == "-" || ahead.next().Is(':'))) return true;
  }
  return false;
}

// A binary Protobuf message starts with tags and lengths, which usually include control characters.
bool IsBinary(std::string_view text) {
  constexpr std::size_t kHead = 16;
  constexpr std::string_view kInTexts = "\t\n\v\f\r\x1b";
  const std::string_view head = text.substr(0, kHead);
  return std::any_of(head.begin(), head.end(),
                     [&](char c) { return static_cast<unsigned char>(c) < 0x20 && kInTexts.find(c) == kInTexts.npos; });
}

std::string FileAsTyped(const std::string& path) {
  const std::string shown = Printable(path);
  return shown.find_first_of(" '\"\\$&();<>|*?") == std::string::npos ? shown : "FILE";
}

// The advice for a file that is neither a scenario nor a seed file.
std::string Elsewhere(FileKind kind, const std::string& file) {
  if (kind == FileKind::kHistory)
    return absl::StrCat("is a history of clients; `", ProgramName(), " check ", file, "` judges it");
  const std::string traces = absl::StrCat("`", ProgramName(), " run flagship --traces ", file, "`");
  if (kind == FileKind::kTraces) return "has recorded traces; " + traces + " plays them to a scenario with collectors";
  if (kind == FileKind::kBinary) return "is not text; if it has recorded traces, " + traces + " plays them";
  return "";
}

absl::Status Say(const std::string& path, const std::string& what) {
  return what.empty() ? absl::OkStatus() : absl::InvalidArgumentError(Printable(path) + ": " + what);
}

struct Beginning {
  FileKind kind;
  std::string_view unpacks;  // the command that unpacks the file, if it is compressed
};

Beginning BeginningOf(const std::string& path) {
  const std::string bytes = ReadBeginning(path, kBeginning);
  if (HasEnding(path, kPackEnding) && !core::UnpackingCommand(bytes).empty()) return {FileKind::kSeedFile, ""};
  return {KindOf(core::ReadSavedText(bytes)), core::UnpackingCommand(bytes)};
}

absl::Status SayUnpack(const std::string& path, std::string_view command) {
  return Say(path, absl::StrCat("is compressed; unpack it with `", std::string(command), "`"));
}

std::string_view NameOf(FileKind kind) { return kind == FileKind::kJson ? "JSON" : "YAML"; }

}  // namespace

FileKind KindOf(std::string_view beginning) {
  using faultline::scenarios::Scenario;
  using faultline::scenarios::SeedFile;
  if (!core::UnpackingCommand(beginning).empty()) return FileKind::kPacked;
  if (IsBinary(beginning)) return FileKind::kBinary;
  if (beginning.starts_with("#jepsen")) return FileKind::kHistory;
  const Token first = Tokens(beginning).next();
  if (first.Is('{') || first.Is('[')) return KindOfJson(beginning);
  if (IsYaml(beginning)) return FileKind::kYaml;
  const std::string name(first.text);
  // A scenario may begin with a misplaced `seed` or `name`.
  if (SeedFile::descriptor()->FindFieldByName(name) != nullptr)
    return HasAny(beginning, {"format:", "scenario {", "windows {", "expected {"}) ? FileKind::kSeedFile
                                                                                   : FileKind::kScenario;
  if (Scenario::descriptor()->FindFieldByName(name) != nullptr) return FileKind::kScenario;
  return FileKind::kUnknown;
}

FileKind KindOfFile(const std::string& path) { return BeginningOf(path).kind; }

// A component of Alloy begins as in `otelcol.receiver.otlp "in" {`.
absl::Status InsteadOfCollectorYaml(const std::string& path) {
  const std::string text = "\n" + std::string(core::ReadSavedText(ReadBeginning(path, kBeginning)));
  if (!HasAny(text, {"\notelcol.receiver.", "\notelcol.processor.", "\notelcol.exporter."})) return absl::OkStatus();
  return Say(path,
             "is a configuration of Grafana Alloy, which faultline does not read; write its otelcol components as a "
             "Collector's YAML, which has the same settings");
}

absl::Status InsteadOfScenario(const std::string& path) {
  if (absl::Status alloy = InsteadOfCollectorYaml(path); !alloy.ok()) return alloy;
  const std::string file = FileAsTyped(path);
  const auto [kind, unpacks] = BeginningOf(path);
  if (kind == FileKind::kPacked) return SayUnpack(path, unpacks);
  if (kind == FileKind::kSeedFile)
    return Say(path, absl::StrCat("is a seed file; `", ProgramName(), " replay ", file, "` runs it again"));
  if (const std::string start = ReadBeginning(path, kBeginning);
      start.starts_with("\177ELF") || start.starts_with("#!/"))
    return Say(path, absl::StrCat("is a program; `", ProgramName(), " fuzz -- ", file, "` searches it as a test"));
  if (kind == FileKind::kYaml && HasAny(core::ReadSavedText(ReadBeginning(path, kBeginning)),
                                        {"receivers:", "processors:", "exporters:", "apiVersion:", "mode:"})) {
    return Say(path, absl::StrCat("is YAML; `", ProgramName(), " import ", file,
                                  " -o mine.txtpb` writes a scenario from a Collector's configuration"));
  }
  if (kind == FileKind::kJson || kind == FileKind::kYaml) {
    return Say(path, absl::StrCat("is ", std::string(NameOf(kind)),
                                  "; a scenario is Protobuf text, as in `cluster { protocol: \"raft\" nodes: 5 }`: `",
                                  ProgramName(), " list quiet >mine.txtpb` writes one to begin with"));
  }
  return Say(path, Elsewhere(kind, file));
}

absl::Status InsteadOfSeedFile(const std::string& path) {
  const std::string file = FileAsTyped(path);
  const auto [kind, unpacks] = BeginningOf(path);
  if (kind == FileKind::kPacked) return SayUnpack(path, unpacks);
  if (kind == FileKind::kScenario) {
    return Say(path, absl::StrCat("is a scenario; `", ProgramName(), " run ", file,
                                  "` runs it, and with `--save x.seed` writes a seed file"));
  }
  if (kind == FileKind::kJson || kind == FileKind::kYaml) {
    return Say(path, absl::StrCat("is ", std::string(NameOf(kind)), "; want a seed file: `", ProgramName(),
                                  " run SCENARIO --save x.seed` writes one"));
  }
  return Say(path, Elsewhere(kind, file));
}

absl::Status InsteadOfHistory(const std::string& path) {
  const std::string file = FileAsTyped(path);
  const auto [kind, unpacks] = BeginningOf(path);
  if (kind == FileKind::kPacked) return SayUnpack(path, unpacks);
  if (kind == FileKind::kScenario) {
    return Say(path, absl::StrCat("is a scenario; `", ProgramName(), " run ", file,
                                  " --history history.jsonl` writes the history of its clients"));
  }
  if (kind == FileKind::kSeedFile)
    return Say(path, absl::StrCat("is a seed file; `", ProgramName(), " replay ", file, "` runs it again"));
  return kind == FileKind::kTraces ? Say(path, Elsewhere(kind, file)) : absl::OkStatus();
}

}  // namespace scenarios
