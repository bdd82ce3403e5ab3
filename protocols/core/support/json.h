// JSON (RFC 8259): a pull parser and a streaming writer, without a document tree.
//
// The reader is strict. It requires UTF-8 and limits nesting. It rejects comments, trailing commas, lone surrogates
// (unless told to replace them) and duplicate keys. RFC 8259 §4 leaves the meaning of duplicate keys open, so different
// programs would read different data.
//
// The first error is sticky: later reads return defaults and loops end, so the caller checks status() once, at the end.
// The error names the line, the column (both from 1, the column in bytes) and the path to the value.
//
// simdjson 3.0 cannot take its place. It refuses a whole text, without a position, for one bad byte or open string, so
// neither a cut log nor JSON between other lines could be read. And Debian has no archive of it for static programs.
//
//   JsonReader in(text, "history.json");
//   in.BeginObject();
//   while (const auto key = in.NextKey()) {
//     if (*key == "name") name = in.ReadString();
//     else in.Skip();
//   }
//   in.Finish();
//   if (!in.ok()) return in.status();
#pragma once

#include <algorithm>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/container/btree_set.h"
#include "absl/status/status.h"

namespace tracing::inline shipped {

class JsonReader {
 public:
  enum class Kind { kNull, kBool, kNumber, kString, kArray, kObject, kNothing };

  static constexpr std::size_t kDefaultDepth = 64;

  // `text` must outlive the reader. If it is part of a larger file, `first_line` and `first_column` give its position.
  JsonReader(std::string_view text, std::string_view name, std::size_t first_line = 1,
             std::size_t max_depth = kDefaultDepth, std::size_t first_column = 1);

  // Reads a lone surrogate such as "\ud83d" as U+FFFD instead of failing.
  void ReplaceHalfSurrogates() { replaces_halves_ = true; }

  // For a text with several top-level values: whether another follows. Do not call it inside an object, because it
  // invalidates earlier keys.
  bool NextValue();
  // The unread text, and a way to skip text that is not JSON. If Rest() is empty after an error, the input was
  // truncated.
  std::string_view Rest() const { return text_.substr(at_); }
  void StepOver(std::size_t bytes) { at_ += std::min(bytes, text_.size() - at_); }

  // The kind of the next value; kNothing at the end or after an error.
  Kind Peek();
  // The line of the next value. Counting resumes where the last call stopped.
  std::size_t Line();

  // After BeginObject(), call NextKey() until it returns nothing, and read or skip one value after each key. A key
  // lives as long as the reader.
  void BeginObject();
  std::optional<std::string_view> NextKey();
  // Declares the last key to be another spelling of `name`. The two count as duplicates, and errors use `name`. Returns
  // false after an error.
  bool RenameKey(std::string name);
  // The key just returned, under its new name if it has one.
  std::string_view Key() const { return frames_.back().key; }

  // After BeginArray(), call NextElement() until it returns false, and read or skip one value after each call.
  void BeginArray();
  bool NextElement();

  void ReadNull();
  bool ReadBool();
  std::string ReadString();
  // These also accept quoted numbers, which is how ProtoJSON writes 64-bit integers. Integers are exact, including
  // "12e3" and "5.0": they never pass through a double.
  std::int64_t ReadInt64();
  std::uint64_t ReadUint64();
  std::int32_t ReadInt32();
  std::uint32_t ReadUint32();
  // Also the strings "NaN", "Infinity" and "-Infinity".
  double ReadDouble();

  // The text of a number.
  std::string_view ReadNumber();

  void Skip();    // one value of any kind
  void Finish();  // only whitespace may follow

  // Reports a problem with the value read last, or about to be read.
  void Fail(std::string problem);

  bool ok() const { return status_.ok(); }
  const absl::Status& status() const { return status_; }

 private:
  struct Frame {
    char closing;            // '}' or ']'
    std::size_t count = 0;   // elements begun
    std::string_view key{};  // current
    absl::btree_set<std::string_view> keys{};
  };
  struct Integer {
    bool negative;
    std::uint64_t magnitude;
  };

  void FailAt(std::size_t offset, const std::string& problem);
  void FailKind(std::string_view want);
  std::string Path() const;
  std::string NextForHumans() const;

  void SkipBlanks();
  bool At(char c) const { return at_ < text_.size() && text_[at_] == c; }
  bool Take(char c);
  bool TakeWord(std::string_view word);
  void Begin(char opening, char closing, std::string_view want);
  bool NextItem(char closing);

  std::string_view RawString(std::string& decoded);
  void DecodeEscape(std::string& decoded);
  std::optional<std::uint32_t> FourHexDigits();
  std::string_view NumberToken();
  std::string_view NumberText(std::string& storage, std::string_view want);
  std::optional<Integer> ReadInteger(std::string_view want);
  static std::optional<Integer> ParseInteger(std::string_view number);

  std::string_view text_;
  std::string name_;
  std::size_t first_line_;
  std::size_t max_depth_;
  std::size_t first_column_;  // of the first line
  std::size_t at_ = 0;
  std::size_t value_at_ = 0;  // where the last value began
  bool replaces_halves_ = false;
  std::size_t newlines_ = 0;  // before newlines_to_
  std::size_t newlines_to_ = 0;
  std::vector<Frame> frames_;
  std::deque<std::string> own_keys_;  // keys that are not substrings of the text
  absl::Status status_;
};

// Writes compact JSON. The caller is responsible for correct order and nesting.
class JsonWriter {
 public:
  void BeginObject() { Open('{'); }
  void EndObject() { Close('}'); }
  void BeginArray() { Open('['); }
  void EndArray() { Close(']'); }
  void Key(std::string_view key);

  void String(std::string_view utf8);
  void Null() { Literal("null"); }
  void Bool(bool value);
  template <std::integral T>
  void Number(T value) {
    Literal(std::to_string(value));
  }
  // As in ProtoJSON, because readers that use doubles would round 64-bit integers.
  template <std::integral T>
  void NumberAsString(T value) {
    String(std::to_string(value));
  }
  // Writes the shortest digits that round-trip. NaN and the infinities become ProtoJSON's strings.
  void Double(double value);

  std::string Take() { return std::move(out_); }

 private:
  void Open(char opening);
  void Close(char closing);
  void Literal(std::string_view text);
  void Separate();

  std::string out_;
  bool comma_ = false;  // whether the next value needs a comma before it
};

// `text` in quotes, shortened and printable, for messages.
std::string Quoted(std::string_view text);

}  // namespace tracing::inline shipped
