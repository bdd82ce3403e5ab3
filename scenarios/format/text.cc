#include "scenarios/format/text.h"

#include <algorithm>
#include <cstdint>
#include <limits>
#include <set>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "google/protobuf/descriptor.h"
#include "google/protobuf/io/tokenizer.h"
#include "google/protobuf/text_format.h"
#include "protocols/core/check.h"
#include "protocols/core/params.h"
#include "scenarios/format/field_guide.h"
#include "scenarios/format/programs/placeholders.h"
#include "scenarios/format/tokens.h"

namespace scenarios {
namespace {

using google::protobuf::Descriptor;
using google::protobuf::FieldDescriptor;
using google::protobuf::Message;
using google::protobuf::TextFormat;

std::string At(const std::string& file, const Token& token) {
  return absl::StrCat(file, ":", token.line, ":", token.column);
}

constexpr std::size_t kMostMistakes = 100;
// In Locations::where, this stands before the name of a field that does not exist: "faults[0].?rate".
constexpr const char* kUnknown = "?";

// Parses text into the fields of a message. It records each error and continues with the probably intended value, so
// that one mistake is not reported twice.
class TextReader {
 public:
  TextReader(std::string_view text, Locations& locations) : tokens_(text), locations_(locations) {}

  void ReadFields(Message& message, const std::string& prefix, const Token* opened);
  absl::Status status() const {
    if (mistakes_.empty()) return absl::OkStatus();
    const std::string all = absl::StrJoin(mistakes_, "\n");
    return lost_ ? absl::DataLossError(all) : absl::InvalidArgumentError(all);
  }

 private:
  void ReadField(Message& message, const std::string& prefix, const Token& name);
  const FieldDescriptor* ReadUnknown(const Message& message, const std::string& prefix, const Token& name);
  bool ReadSeparator(const std::string& path, const Token& name, bool optional);
  void ReadValue(Message& message, const FieldDescriptor& field, const std::string& prefix, const Token& at);
  void ReadBlock(Message& message, const FieldDescriptor& field, const std::string& list, const std::string& path,
                 const Token& at);
  void ReadText(Message& message, const FieldDescriptor& field, const std::string& path, const Token& at);
  void ReadWord(Message& message, const FieldDescriptor& field, const std::string& path, const Token& at);
  void ReadCount(Message& message, const FieldDescriptor& field, const std::string& path, const Token& at,
                 std::string_view word);
  void ReadFlag(Message& message, const FieldDescriptor& field, const std::string& path, const Token& at,
                std::string_view word);
  std::string PieceOfText(const std::string& path);
  std::string BareText();
  void Skip(const Token& name);

  void Mistake(const Token& at, const std::string& path, const std::string& problem) {
    mistakes_.push_back(
        Printable(absl::StrCat(At(locations_.file, at), ": ", path, path.empty() ? "" : ": ", problem)));
    lost_ = lost_ || mistakes_.size() == kMostMistakes;
  }
  // Records an error after which the structure of the remaining text is unknown.
  void Lose(const Token& at, const std::string& path, const std::string& problem) {
    Mistake(at, path, problem);
    lost_ = true;
  }

  Tokens tokens_;
  Locations& locations_;
  std::vector<std::string> mistakes_;
  std::set<const Descriptor*> explained_;  // an error has listed the meanings of their fields
  bool lost_ = false;
};

std::string Quote(std::string_view text) {
  constexpr std::size_t kLongest = 60;
  return absl::StrCat("\"", std::string(text.substr(0, kLongest)), text.size() > kLongest ? "..." : "", "\"");
}

std::string Got(const Token& token) {
  if (token.kind == Token::Kind::kEnd) return "the end of the file";
  const std::string quoted = Quote(token.text);
  return token.kind == Token::Kind::kText ? quoted.substr(1, quoted.size() - 2) : quoted;
}

// `opened` is the bracket that opens the block, or null for the whole file.
void TextReader::ReadFields(Message& message, const std::string& prefix, const Token* opened) {
  while (!lost_) {
    const Token name = tokens_.Take();
    if (name.Is(',') || name.Is(';')) continue;
    if (opened != nullptr && name.Is(opened->Is('{') ? '}' : '>')) return;
    if (name.kind == Token::Kind::kWord && static_cast<unsigned char>(name.text.front()) < ' ') {
      Lose(name, "", "a control character, such as NUL or a terminal's colour code; remove it");
    } else if (name.kind == Token::Kind::kWord) {
      ReadField(message, prefix, name);
    } else if (name.Is('}') && opened == nullptr) {
      Mistake(name, "", "this \"}\" closes no block");
    } else if (name.kind != Token::Kind::kEnd) {
      Lose(name, "", "want the name of a field, got " + Got(name));
    } else {
      if (opened != nullptr) Lose(*opened, "", "want a \"}\" that closes this block, got the end of the file");
      return;
    }
  }
}

void TextReader::ReadField(Message& message, const std::string& prefix, const Token& name) {
  const FieldDescriptor* field = message.GetDescriptor()->FindFieldByName(std::string(name.text));
  if (field == nullptr) field = ReadUnknown(message, prefix, name);
  if (field == nullptr) return Skip(name);
  const std::string path = absl::StrCat(prefix, field->name());
  if (!ReadSeparator(path, name, field->cpp_type() == FieldDescriptor::CPPTYPE_MESSAGE)) return Skip(name);
  if (!tokens_.next().Is('[')) return ReadValue(message, *field, prefix, name);
  if (!field->is_repeated()) {
    Mistake(name, path, "want one value, not a list");
    return Skip(name);
  }
  const Token list = tokens_.Take();
  while (!lost_ && !tokens_.next().Is(']')) {
    const Token at = tokens_.next();
    if (at.kind == Token::Kind::kEnd) return Lose(list, path, "want a \"]\" that closes this list");
    ReadValue(message, *field, prefix, at);
    // no value was consumed; the error is already recorded
    if (tokens_.next().text.data() == at.text.data()) lost_ = true;
    if (tokens_.next().Is(',')) tokens_.Take();
  }
  tokens_.Take();
}

// Reports an unknown field. Returns the probably intended field, if the following value fits it.
const FieldDescriptor* TextReader::ReadUnknown(const Message& message, const std::string& prefix, const Token& name) {
  Tokens ahead = tokens_;
  if (ahead.next().Is(':')) ahead.Take();
  const bool block = ahead.next().Is('{') || ahead.next().Is('<');
  std::string value(ahead.Take().text);
  if (block) value = "{" + std::string(ahead.next().text);
  locations_.where.emplace(absl::StrCat(prefix, kUnknown, std::string(name.text)), At(locations_.file, name));
  const std::string problem = UnknownFieldText(message, prefix, name.text, {}, value);
  const std::size_t meanings = std::min(problem.find('\n'), problem.size());
  Mistake(name, std::string(name.text), problem.substr(0, meanings));
  if (meanings < problem.size() && explained_.insert(message.GetDescriptor()).second)
    mistakes_.back() += problem.substr(meanings);
  const FieldDescriptor* field = LikelyField(message, prefix, name.text, value);
  if (field == nullptr || (!field->is_repeated() && locations_.where.contains(absl::StrCat(prefix, field->name()))))
    return nullptr;
  return block == (field->cpp_type() == FieldDescriptor::CPPTYPE_MESSAGE) ? field : nullptr;
}

// Returns whether a value may follow.
bool TextReader::ReadSeparator(const std::string& path, const Token& name, bool optional) {
  const Token next = tokens_.next();
  if (next.Is(':') || next.Is('=')) tokens_.Take();
  if (next.Is(':') || (optional && !next.Is('='))) return true;
  Mistake(name, path, absl::StrCat("want a \":\" behind ", std::string(name.text), ", got ", Got(next)));
  return next.Is('=') || next.kind == Token::Kind::kWord || next.kind == Token::Kind::kText;
}

// `at` is the position to report: the field's name, or the value itself within a list.
void TextReader::ReadValue(Message& message, const FieldDescriptor& field, const std::string& prefix, const Token& at) {
  const std::string list = absl::StrCat(prefix, field.name());
  const int before = field.is_repeated() ? message.GetReflection()->FieldSize(message, &field) : 0;
  const std::string path = field.is_repeated() ? absl::StrCat(list, "[", before, "]") : list;
  if (!locations_.where.emplace(path, At(locations_.file, at)).second)
    Mistake(at, path, "is specified multiple times; want it once");
  if (field.cpp_type() == FieldDescriptor::CPPTYPE_MESSAGE) return ReadBlock(message, field, list, path, at);
  if (field.cpp_type() == FieldDescriptor::CPPTYPE_STRING) return ReadText(message, field, path, at);
  ReadWord(message, field, path, at);
}

void TextReader::ReadBlock(Message& message, const FieldDescriptor& field, const std::string& list,
                           const std::string& path, const Token& at) {
  const Token open = tokens_.Take();
  if (!open.Is('{') && !open.Is('<')) {
    const std::size_t earlier = mistakes_.size();
    Lose(at, path, absl::StrCat("want a block, as in ", field.name(), " { ... }, got ", Got(open)));
    const std::string fields = FieldLinesOf(list);
    if (mistakes_.size() > earlier && !fields.empty())
      mistakes_.back() +=
          (field.is_repeated() ? "\n  write one block for each; its fields are:" : "\n  its fields are:") + fields;
    return;
  }
  const google::protobuf::Reflection& reflection = *message.GetReflection();
  Message& inner =
      *(field.is_repeated() ? reflection.AddMessage(&message, &field) : reflection.MutableMessage(&message, &field));
  ReadFields(inner, path + ".", &open);
  const FieldDescriptor* key = inner.GetDescriptor()->FindFieldByName("key");
  if (key == nullptr || key->cpp_type() != FieldDescriptor::CPPTYPE_STRING) return;
  locations_.where.emplace(list + "." + inner.GetReflection()->GetString(inner, key), At(locations_.file, at));
}

// Whether `text` has an escape that Protobuf's own parser would reject (io/tokenizer.h).
bool HasUnknownEscape(std::string_view text) {
  constexpr std::string_view kHexadecimal = "0123456789abcdefABCDEF";
  for (std::size_t at = text.find('\\'); at != text.npos; at = text.find('\\', at + 2)) {
    const std::string_view rest = text.substr(std::min(at + 1, text.size()));
    if (rest.empty() || std::string_view("abfnrtv\\?'\"01234567xXuU").find(rest[0]) == rest.npos) return true;
    const std::size_t digits = rest[0] == 'u' ? 4 : rest[0] == 'U' ? 8 : rest[0] == 'x' || rest[0] == 'X' ? 1 : 0;
    if (rest.size() <= digits || rest.substr(1, digits).find_first_not_of(kHexadecimal) != rest.npos) return true;
  }
  return false;
}

// Adjacent quoted strings are concatenated.
void TextReader::ReadText(Message& message, const FieldDescriptor& field, const std::string& path, const Token& at) {
  std::string value;
  if (tokens_.next().kind == Token::Kind::kWord) {
    value = WithUnitOf(field, BareText());
    Mistake(at, path, absl::StrCat("want text in quotes: ", field.name(), ": ", Quote(value)));
  } else if (tokens_.next().kind != Token::Kind::kText) {
    Mistake(at, path, "want text in quotes, got " + Got(tokens_.next()));
    return Skip(at);
  }
  while (tokens_.next().kind == Token::Kind::kText) value += PieceOfText(path);
  const bool is_file = field.full_name() == "faultline.scenarios.Program.File.text";
  if (field.type() != FieldDescriptor::TYPE_BYTES && !(is_file ? IsFileText(value) : IsPlainText(value))) {
    Mistake(at, path, "want UTF-8 text without control characters");
    value = Printable(value);
  }
  const google::protobuf::Reflection& reflection = *message.GetReflection();
  field.is_repeated() ? reflection.AddString(&message, &field, value)
                      : reflection.SetString(&message, &field, std::move(value));
}

std::string TextReader::PieceOfText(const std::string& path) {
  const Token piece = tokens_.Take();
  if (piece.text.size() < 2 || piece.text.back() != piece.text.front()) {
    Mistake(piece, path, "want a closing quote before the line ends, got " + Got(piece));
    lost_ = lost_ || piece.text.find_first_of("{}") != piece.text.npos;  // the string may have swallowed braces
    return std::string(piece.text.substr(1));
  }
  if (HasUnknownEscape(piece.text.substr(1, piece.text.size() - 2)))
    Mistake(piece, path, "want \"\\\\\" for a backslash, got " + Got(piece));
  // Protobuf's unescaping would silently stop at a NUL byte.
  if (piece.text.find('\0') != piece.text.npos) Mistake(piece, path, "want \"\\0\" for a NUL byte, got " + Got(piece));
  std::string text;
  google::protobuf::io::Tokenizer::ParseString(std::string(piece.text), &text);
  return text;
}

// Reads words up to the next field name or the end of the line, and strips typographic quotes.
std::string TextReader::BareText() {
  const std::size_t line = tokens_.next().line;
  std::string text(tokens_.Take().text);
  while (tokens_.next().line == line) {
    const Token word = tokens_.next();
    Tokens ahead = tokens_;
    ahead.Take();
    const bool names = ahead.next().Is(':') || ahead.next().Is('{');
    const bool joined = word.Is(':') && ahead.next().kind == Token::Kind::kWord;  // zone:west
    if (!joined && (word.kind != Token::Kind::kWord || names)) break;
    absl::StrAppend(&text, joined || text.ends_with(':') ? "" : " ", std::string(word.text));
    tokens_ = ahead;
  }
  return absl::StrReplaceAll(text, {{"“", ""}, {"”", ""}, {"„", ""}, {"‘", ""}, {"’", ""}, {"«", ""}, {"»", ""}});
}

void TextReader::ReadWord(Message& message, const FieldDescriptor& field, const std::string& path, const Token& at) {
  const Token next = tokens_.next();
  const bool quoted = next.kind == Token::Kind::kText && next.text.size() > 2;
  if (next.kind != Token::Kind::kWord && next.kind != Token::Kind::kText) {
    Mistake(at, path, "want a value, got " + Got(next));
    return Skip(at);
  }
  tokens_.Take();
  const std::string_view word = quoted ? next.text.substr(1, next.text.size() - 2) : next.text;
  const std::size_t before = mistakes_.size();
  field.cpp_type() == FieldDescriptor::CPPTYPE_BOOL ? ReadFlag(message, field, path, at, word)
                                                    : ReadCount(message, field, path, at, word);
  if (quoted && mistakes_.size() == before)
    Mistake(at, path, absl::StrCat("want it without quotes: ", field.name(), ": ", std::string(word)));
}

// Parses a count as --set does. Rejects 010, which Protobuf reads as 8 and people read as 10.
void TextReader::ReadCount(Message& message, const FieldDescriptor& field, const std::string& path, const Token& at,
                           std::string_view word) {
  const bool small = field.cpp_type() == FieldDescriptor::CPPTYPE_UINT32;
  const std::string_view digits = word.substr(std::min(word.find_first_not_of('0'), word.size() - 1));
  absl::StatusOr<std::uint64_t> count = core::ParseCount(word);
  if (!count.ok()) {
    const std::string problem(count.status().message());
    count = core::ParseCount(digits);
    Mistake(at, path, count.ok() ? absl::StrCat(problem, "; write ", std::string(digits)) : problem);
  } else if (small && *count > std::numeric_limits<std::uint32_t>::max()) {
    Mistake(at, path, "want a count below 2^32, got " + Quote(word));
    count = std::uint64_t{0};
  }
  const std::uint64_t value = count.value_or(0);
  const google::protobuf::Reflection& reflection = *message.GetReflection();
  if (small && field.is_repeated()) return reflection.AddUInt32(&message, &field, static_cast<std::uint32_t>(value));
  if (small) return reflection.SetUInt32(&message, &field, static_cast<std::uint32_t>(value));
  field.is_repeated() ? reflection.AddUInt64(&message, &field, value) : reflection.SetUInt64(&message, &field, value);
}

// Accepts the same spellings as Protobuf.
void TextReader::ReadFlag(Message& message, const FieldDescriptor& field, const std::string& path, const Token& at,
                          std::string_view word) {
  const bool yes = word == "true" || word == "True" || word == "t" || word == "1";
  const bool no = word == "false" || word == "False" || word == "f" || word == "0";
  if (!yes && !no) Mistake(at, path, "want true or false, got " + Quote(word));
  message.GetReflection()->SetBool(&message, &field, yes);
}

// Skips the value of `name`, which is malformed or belongs to an unknown field.
void TextReader::Skip(const Token& name) {
  const bool separated = tokens_.next().Is(':') || tokens_.next().Is('=');
  if (separated) tokens_.Take();
  if (tokens_.next().kind == Token::Kind::kWord) {
    if (separated || tokens_.next().line == name.line) BareText();  // otherwise `name` was a stray word
    return;
  }
  while (tokens_.next().kind == Token::Kind::kText) tokens_.Take();
  std::size_t open = 0;
  do {
    const Token next = tokens_.next();
    const bool opens = next.Is('{') || next.Is('<') || next.Is('[');
    const bool closes = next.Is('}') || next.Is('>') || next.Is(']');
    if (next.kind == Token::Kind::kEnd || (open == 0 && !opens)) return;
    open += opens;
    open -= closes;
    tokens_.Take();
  } while (open > 0);
}

}  // namespace

std::vector<std::string> FieldNames(const Descriptor& type) {
  std::vector<std::string> names;
  names.reserve(static_cast<std::size_t>(type.field_count()));
  for (int i = 0; i < type.field_count(); ++i) names.emplace_back(type.field(i)->name());
  return names;
}

std::string Locations::Of(std::string_view path) const {
  while (true) {
    const auto found = where.find(path);
    if (found != where.end()) return found->second;
    const std::size_t end = path.find_last_of(".[");
    if (end == std::string_view::npos) return file;
    path = path.substr(0, end);
  }
}

std::string Locations::Error(std::string_view path, std::string_view problem) const {
  if (problems != nullptr) problems->emplace_back(path, Printable(problem));
  return Printable(Of(path) + ": " + std::string(path) + ": " + std::string(problem));
}

absl::Status ParseText(std::string_view text, const std::string& file, Message& message, Locations& locations) {
  locations.file = file;
  message.Clear();
  TextReader reader(text, locations);
  reader.ReadFields(message, "", nullptr);
  return reader.status();
}

namespace {

// An error such as "x.txtpb:7:12: cluster.nodes: want …", with its position and the field that it concerns.
struct Problem {
  std::pair<std::uint64_t, std::uint64_t> place;
  std::string about, text;
};

Problem ReadProblem(const std::string& file, const std::string& text) {
  constexpr std::uint64_t kNowhere = std::numeric_limits<std::uint64_t>::max();
  Problem problem{{kNowhere, 0}, text, text};
  if (!text.starts_with(file + ":")) return problem;  // --set
  const std::size_t place = std::min(text.find(": ", file.size()), text.size());
  const std::vector<std::string> numbers = absl::StrSplit(text.substr(file.size(), place - file.size()), ':');
  const auto line = core::ParseCount(numbers[numbers.size() / 2]), column = core::ParseCount(numbers.back());
  if (line.ok() && column.ok()) problem.place = {*line, *column};
  problem.about = text.substr(0, text.find(": ", place + 1));
  return problem;
}

// A block with an unknown field may seem to lack another, and a guess at that field may get a wrong value.
bool FollowsFromUnknownField(const Problem& problem, const Locations& locations) {
  const std::size_t colon = problem.about.rfind(": ");
  if (colon == std::string::npos) return false;
  const std::string place = problem.about.substr(0, colon), block = problem.about.substr(colon + 2) + ".";
  return std::ranges::any_of(locations.where, [&](const auto& field) {
    return field.first.find(kUnknown) != std::string::npos && (field.first.starts_with(block) || field.second == place);
  });
}

}  // namespace

absl::Status Together(const Locations& locations, const std::vector<absl::Status>& parts) {
  constexpr std::size_t kMostTold = 20;
  std::vector<Problem> problems;
  for (const absl::Status& part : parts) {
    const std::size_t before = problems.size();
    const std::vector<std::string> lines = absl::StrSplit(std::string(part.message()), '\n', absl::SkipEmpty());
    bool is_omitted = false;
    for (const std::string& line : lines) {
      if (line.starts_with("  ") && (is_omitted || problems.size() > before)) {  // it continues an error
        if (!is_omitted) problems.back().text += "\n" + line;
        continue;
      }
      Problem problem = ReadProblem(Printable(locations.file), line);
      const auto known = problems.begin() + static_cast<std::ptrdiff_t>(before);
      is_omitted = std::any_of(problems.begin(), known, [&](const Problem& p) { return p.about == problem.about; }) ||
                   (before > 0 && FollowsFromUnknownField(problem, locations));
      if (!is_omitted) problems.push_back(std::move(problem));
    }
  }
  if (problems.empty()) return absl::OkStatus();
  std::stable_sort(problems.begin(), problems.end(),
                   [](const Problem& a, const Problem& b) { return a.place < b.place; });
  std::vector<std::string> told;
  for (std::size_t i = 0; i < std::min(problems.size(), kMostTold); ++i) told.push_back(std::move(problems[i].text));
  if (problems.size() > kMostTold) told.emplace_back("  and more: these are the first 20");
  return absl::InvalidArgumentError(absl::StrJoin(told, "\n"));
}

std::string PrintText(const Message& message) {
  std::string text;
  TextFormat::Printer printer;
  printer.SetUseUtf8StringEscaping(true);
  CHECK(printer.PrintToString(message, &text));
  return text;
}

}  // namespace scenarios
