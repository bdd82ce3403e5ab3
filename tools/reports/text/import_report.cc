#include "tools/reports/text/import_report.h"

#include <vector>
#include "absl/strings/str_join.h"

namespace tools {
namespace {

struct ImportSection {
  const char *json_name, *title;
  std::vector<ImportNote> Imported::*notes;
};
constexpr ImportSection kImportSections[] = {{"modelled", "modelled", &Imported::modelled},
                                             {"ignored", "ignored as harmless", &Imported::ignored},
                                             {"assumed", "assumed", &Imported::assumed},
                                             {"not_modelled", "not modelled", &Imported::not_modelled}};

}  // namespace

std::string ImportText(const Imported& imported, const OutputOptions& output) {
  std::string text;
  for (const std::vector<std::string>& path : imported.paths) text += absl::StrJoin(path, " -> ") + "\n";
  for (const ImportSection& section : kImportSections) {
    if (output.quiet && section.notes != &Imported::not_modelled) continue;
    const std::vector<ImportNote>& notes = imported.*section.notes;
    text += std::string(section.title) + (notes.empty() ? ": nothing\n" : ":\n");
    for (const ImportNote& note : notes) text += "  " + NoteText(note) + "\n";
  }
  return text;
}

void WriteImportLists(const Imported& imported, FieldWriter& out) {
  out.Key("tiers");
  out.BeginArray();
  for (const std::string& tier : imported.tiers) out.String(tier);
  out.EndArray();
  for (const ImportSection& section : kImportSections) {
    out.Key(section.json_name);
    out.BeginArray();
    for (const ImportNote& note : imported.*section.notes) {
      out.BeginObject();
      out.Text("tier", note.tier);
      out.Text("file", note.where.file);
      out.Whole("line", static_cast<std::uint64_t>(note.where.line));
      out.Text("key", note.where.key);
      out.Text("text", note.text);
      out.EndObject();
    }
    out.EndArray();
  }
}

}  // namespace tools
