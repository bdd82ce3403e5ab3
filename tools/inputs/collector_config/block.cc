#include "tools/inputs/collector_config/block.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "absl/strings/str_cat.h"
#include "protocols/core/params.h"
#include "protocols/core/support/nearest.h"
#include "scenarios/format/field_reader.h"

namespace tools::importing {
namespace {

std::string OnOneLine(const Field& field) {
  if (!field.value.empty()) return field.name + ": " + field.value;
  std::string text = field.name + " {";
  for (const Field& inner : field.fields) absl::StrAppend(&text, " ", OnOneLine(inner));
  return text + (field.fields.empty() ? "}" : " }");
}

bool HasCommentInside(const Field& field) {
  return std::any_of(field.fields.begin(), field.fields.end(),
                     [](const Field& inner) { return !inner.comment.empty() || HasCommentInside(inner); });
}

}  // namespace

Field& Field::Add(std::string field, std::string printed, std::string remark) {
  return fields.emplace_back(Field{std::move(field), std::move(printed), std::move(remark)});
}

std::string InQuotes(const std::string& word) { return "\"" + word + "\""; }

std::string FieldText(const Field& field, std::size_t indent) {
  constexpr std::size_t kWidth = 120;
  const std::string margin(indent, ' '), end = field.comment.empty() ? "\n" : "  # " + field.comment + "\n";
  std::string text = margin + OnOneLine(field) + end;
  if (field.fields.empty() || (text.size() <= kWidth && !HasCommentInside(field))) return text;
  text = margin + field.name + " {" + end;
  for (const Field& inner : field.fields) text += FieldText(inner, indent + 2);
  return text + margin + "}\n";
}

Block::Block(Cursor from, Field& to, std::string path, Findings& findings)
    : from(std::move(from)), to(to), path(std::move(path)), findings(findings) {
  findings.Map(this->from);
}

Block Block::Add(const std::string& name, const Cursor& source) {
  Locate(name, source.where);
  return {source, to.Add(name.substr(0, name.find('['))), path + "." + name, findings};
}

Cursor Block::Take(const std::string& key) {
  known_.push_back(key);
  return from[key];
}

void Block::Set(const std::string& field, const std::string& printed, const YamlKey& where) {
  Locate(field, where);
  if (!printed.empty()) to.Add(field, printed);
}

void Block::Locate(const std::string& field, const YamlKey& where) { findings.result.keys[path + "." + field] = where; }

void Block::Counts(std::string_view keys) {
  constexpr std::uint64_t kMost = std::numeric_limits<std::uint32_t>::max();
  for (const std::string& key : SplitWords(keys)) {
    const Cursor at = Take(key);
    const auto count = findings.Count(at);
    if (count > kMost)
      findings.NotModelled(at.where, absl::StrCat("runs as ", kMost, ", the most that a scenario holds"), kNoRisk);
    Set(key, count ? std::to_string(std::min(*count, kMost)) : "", at.where);
  }
}

// In a scenario, 0 would select the default.
void Block::PositiveCounts(std::string_view keys) {
  for (const std::string& key : SplitWords(keys)) {
    if (findings.Count(from[key]) == 0U) findings.Error(from[key].where, "want at least 1");
  }
  Counts(keys);
}

void Block::Decimals(std::string_view keys) {
  for (const std::string& key : SplitWords(keys)) {
    const auto number = findings.Decimal(Take(key));
    Set(key, number ? InQuotes(*number) : "", from[key].where);
  }
}

void Block::Times(std::string_view keys) {
  constexpr core::Duration kLongest = scenarios::FieldReader::kLongest;
  for (const std::string& key : SplitWords(keys)) {
    const auto time = findings.Time(Take(key));
    if (time > kLongest) findings.NotModelled(from[key].where, "runs as 24h, the length of the longest run", kNoRisk);
    Set(key, time ? InQuotes(core::FormatDuration(std::min(*time, kLongest))) : "", from[key].where);
  }
}

void Block::Flags(std::string_view keys) {
  for (const std::string& key : SplitWords(keys)) {
    const auto flag = findings.Flag(Take(key));
    Set(key, !flag ? "" : *flag ? "true" : "false", from[key].where);
  }
}

void Block::Word(const std::string& key, std::string_view words) {
  const auto word = findings.Word(Take(key), words);
  Set(key, word ? InQuotes(*word) : "", from[key].where);
}

void Block::Harmless(std::string_view keys) {
  std::vector<std::string> present;
  for (const std::string& key : SplitWords(keys)) {
    if (Take(key).set()) present.push_back(key);
  }
  if (!present.empty()) findings.Ignored(from.where, Commas(present));
}

void Block::NotModelled(std::string_view keys, const std::string& consequence, unsigned risks) {
  for (const std::string& key : SplitWords(keys)) {
    const Cursor at = Take(key);
    if (at.set() && !Among(at.text(), "false 0")) findings.NotModelled(at.where, consequence, risks);
  }
}

void Block::Removed(std::string_view keys) {
  for (const std::string& key : SplitWords(keys)) {
    if (const Cursor at = Take(key); at.set())
      findings.Assumed(at.where, "is for an older Collector, which otherwise behaves like 0.156.0");
  }
}

void Block::Finish() {
  for (const Cursor& entry : findings.Map(from)) {
    const std::string& key = entry.value->key;
    if (std::count(known_.begin(), known_.end(), key) > 0) continue;
    // Text without a value may be the second half of a password with a comma.
    const YamlKey where = entry.set() ? entry.where : YamlKey{entry.where.file, entry.where.line, from.where.key};
    findings.NotModelled(where,
                         "a key that Collector 0.156.0 refuses is left out" + core::DidYouMean(SafeName(key), known_),
                         kRiskEitherWay);
  }
}

}  // namespace tools::importing
