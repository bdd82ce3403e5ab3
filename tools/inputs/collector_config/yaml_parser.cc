// Builds trees from the events of yaml-cpp. Its own trees share aliased values, may be cyclic, and ignore `<<`.
#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/exceptions.h>
#include <yaml-cpp/parser.h>

#include <algorithm>
#include <map>
#include <optional>
#include <sstream>
#include <utility>

#include "tools/inputs/collector_config/yaml.h"

namespace tools::importing {
namespace {

// Maps the lines of a text, counted from 0, to those of its file.
struct TextOrigin {
  std::string_view file;
  int first_line = 1;
  bool has_lines = true;  // false: a quoted or folded string, which counts as one line

  [[nodiscard]] int Line(int line) const { return first_line + (has_lines ? std::max(line, 0) : 0); }
  [[nodiscard]] absl::Status Error(int line, const std::string& cause) const {
    return absl::InvalidArgumentError(NoteText({"", {std::string(file), Line(line)}, cause}));
  }
};

std::size_t HeightOf(const Yaml& value) {
  std::size_t below = 0;
  for (const Yaml& child : value.children) below = std::max(below, HeightOf(child));
  return below + 1;
}

class TreeBuilder : public YAML::EventHandler {
 public:
  TreeBuilder(const std::string& text, const TextOrigin& origin, YamlParser& parser)
      : text_(text), origin_(origin), parser_(parser) {}

  std::vector<Yaml> documents;
  YAML::Mark latest;

  void OnDocumentStart(const YAML::Mark& mark) override {
    latest = mark;
    // At a stray comma, yaml-cpp 0.7 reports empty documents forever.
    if (mark.pos == std::exchange(document_start_, mark.pos)) Refuse("a character that begins no value");
    anchors_.clear();
  }
  void OnDocumentEnd() override {}
  void OnNull(const YAML::Mark& mark, YAML::anchor_t anchor) override { Add(New(Yaml::Kind::kNull, mark), anchor); }
  void OnScalar(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                const std::string& text) override {
    Yaml scalar = New(Yaml::Kind::kScalar, mark);
    Spend(text.size());
    scalar.text = text;
    scalar.quoted = tag == "!" || tag.ends_with(":str");
    const auto at = static_cast<std::size_t>(mark.pos);
    if (at < text_.size() && text_[at] == '|') scalar.block_line = scalar.line;
    Add(std::move(scalar), anchor);
  }
  void OnAlias(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    latest = mark;
    const auto found = anchors_.find(anchor);
    if (found == anchors_.end()) Refuse("an alias inside its own anchor");
    Spend(found->second.Bytes());
    CheckDepth(HeightOf(found->second));
    Add(found->second, YAML::NullAnchor);
  }
  void OnSequenceStart(const YAML::Mark& mark, const std::string&, YAML::anchor_t anchor,
                       YAML::EmitterStyle::value) override {
    Begin(New(Yaml::Kind::kList, mark), anchor);
  }
  void OnMapStart(const YAML::Mark& mark, const std::string&, YAML::anchor_t anchor,
                  YAML::EmitterStyle::value) override {
    Begin(New(Yaml::Kind::kMap, mark), anchor);
  }
  void OnSequenceEnd() override { End(); }
  void OnMapEnd() override { End(); }

 private:
  static constexpr std::size_t kMostEntries = 1000;

  struct Open {
    Yaml value;
    YAML::anchor_t anchor;
    std::optional<Yaml> key{};  // awaits its value
    std::vector<Yaml> merged{};
    bool is_template = false;
  };

  // Only an exception stops the parser.
  [[noreturn]] void Refuse(const char* cause) const { throw YAML::ParserException(latest, cause); }
  void Spend(std::size_t bytes) {
    if (!parser_.Afford(bytes)) Refuse("the values and their aliases expand to more than 64 MiB");
  }
  void CheckDepth(std::size_t more) const {
    if (open_.size() + more > kMostDepth) Refuse("nested more than 64 levels deep");
  }
  void CheckRoom(const std::vector<Yaml>& entries) const {
    if (entries.size() >= kMostEntries) Refuse("more than 1000 keys in a map, or documents in a file");
  }
  Yaml New(Yaml::Kind kind, const YAML::Mark& mark) {
    latest = mark;
    Spend(sizeof(Yaml));
    return {.kind = kind, .file = origin_.file, .line = origin_.Line(mark.line)};
  }

  void Begin(Yaml value, YAML::anchor_t anchor) {
    CheckDepth(1);
    open_.push_back({std::move(value), anchor});
  }
  void End() {
    Open ended = std::move(open_.back());
    open_.pop_back();
    // A map's own keys win, then those of earlier merges (yaml.org/type/merge.html).
    for (const Yaml& merged : ended.merged) {
      if (merged.kind != Yaml::Kind::kMap) Refuse("`<<` needs a map or a list of maps");
      for (const Yaml& entry : merged.children) {
        CheckRoom(ended.value.children);
        if (ended.value.Find(entry.key) == nullptr) ended.value.Entry(entry.key) = entry;
      }
    }
    if (ended.is_template)
      ended.value = {
          .kind = Yaml::Kind::kUnknown, .text = kTemplateAdvice, .file = origin_.file, .line = ended.value.line};
    Add(std::move(ended.value), ended.anchor);
  }

  void Add(Yaml value, YAML::anchor_t anchor) {
    if (anchor != YAML::NullAnchor) {
      Spend(value.Bytes());
      anchors_[anchor] = value;
    }
    if (open_.empty()) {
      CheckRoom(documents);
      if (value.kind != Yaml::Kind::kNull) documents.push_back(std::move(value));
    } else if (Open& around = open_.back(); around.value.kind == Yaml::Kind::kList) {
      around.value.children.push_back(std::move(value));
    } else if (around.key) {
      AddEntry(around, *around.key, std::move(value));
      around.key.reset();
    } else {
      around.key = std::move(value);
    }
  }
  void AddEntry(Open& map, const Yaml& key, Yaml value) {
    if (key.kind == Yaml::Kind::kMap) {  // to YAML, {{ x }} is a map whose key is a map
      map.is_template = true;
    } else if (key.text != "<<" || key.quoted) {
      CheckRoom(map.value.children);
      if (map.value.Find(key.text) != nullptr) parser_.repeated_keys.push_back({std::string(key.file), key.line});
      value.key = key.text;
      value.line = key.line;
      map.value.Entry(key.text) = std::move(value);
    } else if (value.kind == Yaml::Kind::kList) {
      for (Yaml& merged : value.children) map.merged.push_back(std::move(merged));
    } else {
      map.merged.push_back(std::move(value));
    }
  }

  const std::string& text_;
  const TextOrigin& origin_;
  YamlParser& parser_;
  std::vector<Open> open_;
  std::map<YAML::anchor_t, Yaml> anchors_;
  int document_start_ = -1;
};

std::string CauseInWords(const std::string& message) {
  namespace causes = YAML::ErrorMsg;
  if (message == causes::END_OF_MAP || message == causes::END_OF_SEQ) return "wrong indentation, or text after a value";
  if (message == causes::MAP_VALUE)
    return "an unexpected colon; check the indentation and the line above, or quote the value";
  if (message == causes::END_OF_MAP_FLOW) return "a { is not closed, or a ${...} inside braces needs quotes";
  if (message == causes::END_OF_SEQ_FLOW) return "a [ is not closed, or a ${...} inside brackets needs quotes";
  return message.substr(0, message.find(": "));  // the rest quotes the input
}

// Looks for a mistake of copying and pasting, up to the line `last`. yaml-cpp notices these late, or names no cause.
absl::Status CheckPasting(const std::string& text, int last, const TextOrigin& origin) {
  std::istringstream lines(text);
  int number = 0;
  for (std::string line; number <= last && std::getline(lines, line); ++number) {
    const std::size_t content = line.find_first_not_of(" \t\r");
    if (content == std::string::npos || line[content] == '#') continue;
    if (line.starts_with('\t')) return origin.Error(number, "indent with spaces, not tabs");
    if (line.starts_with("```")) return origin.Error(number, "remove the Markdown fence");
    if (line.find("\u00a0") == content || line.find(":\u00a0") != std::string::npos)
      return origin.Error(number, "replace the no-break space (U+00A0) with a space");
  }
  return absl::OkStatus();
}

absl::StatusOr<std::vector<Yaml>> ParseDocuments(const std::string& text, const TextOrigin& origin,
                                                 YamlParser& shared) {
  if (text.find('\0') != std::string::npos) return origin.Error(0, "is not text");
  // Without the end marker, yaml-cpp 0.7 lets an unclosed quote take the rest of the file.
  std::istringstream stream(text + "\n...\n");
  TreeBuilder builder(text, origin, shared);
  try {
    YAML::Parser parser(stream);
    while (parser.HandleNextDocument(builder)) {
    }
  } catch (const YAML::Exception& error) {
    const std::string broken = "cannot read the YAML: ";
    if (error.msg == YAML::ErrorMsg::DOC_IN_SCALAR)
      return origin.Error(builder.latest.line, broken + "a quote here or in the next value is not closed");
    if (absl::Status pasted = CheckPasting(text, error.mark.line, origin); !pasted.ok()) return pasted;
    const bool past_end = static_cast<std::size_t>(error.mark.pos) >= text.size();
    const std::string advice = text.find("{{") == std::string::npos ? "" : std::string(". The file ") + kTemplateAdvice;
    return origin.Error(past_end ? builder.latest.line : error.mark.line, broken + CauseInWords(error.msg) + advice);
  }
  return std::move(builder.documents);
}

}  // namespace

absl::StatusOr<std::vector<Yaml>> YamlParser::ParseFile(const std::string& text, std::string_view file) {
  return ParseDocuments(text, {file}, *this);
}

absl::StatusOr<Yaml> YamlParser::ParseScalar(const Yaml& scalar) {
  const bool block = scalar.block_line > 0;
  auto documents =
      ParseDocuments(scalar.text, {scalar.file, block ? scalar.block_line + 1 : scalar.line, block}, *this);
  if (!documents.ok()) return documents.status();
  if (documents->empty()) return Yaml{.file = scalar.file, .line = scalar.line};
  return std::move(documents->front());
}

}  // namespace tools::importing
