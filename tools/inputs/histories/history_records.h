// Records: splits a history file into its maps, one per operation or event, regardless of line breaks.
//
// Tools write one record per line, several per line, or one over many lines, with or without an enclosing array or
// vector. A record ends where its brackets close; other classes parse its content. Two rules keep a syntax error close
// to its line: a string cannot span lines, and a line that begins with "{" begins a record.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"

namespace tools {

struct Record {
  std::string_view text;
  std::uint64_t line{};    // where it begins, from 1
  std::size_t column{};    // likewise, in bytes
  std::uint32_t number{};  // its line, or one more than the last record's, if they share a line
};

class Records {
 public:
  using Take = absl::FunctionRef<absl::Status(const Record&)>;

  Records(std::string name, std::uint64_t most_bytes) : name_(std::move(name)), most_bytes_(most_bytes) {}

  // The next piece of the file, UTF-8 with lines that end in LF, cut anywhere.
  absl::Status Add(std::string_view piece, Take take);
  // Also passes on an unterminated last record, so that its parser reports the error.
  absl::Status Finish(Take take);

  std::uint64_t lines() const { return line_ - 1; }  // complete lines

 private:
  enum class Place : std::uint8_t { kBetween, kComment, kInside, kText, kRemark, kAfter, kRest };

  std::size_t Between(std::string_view piece, std::size_t at);
  std::size_t Inside(std::string_view piece, std::size_t at);
  std::size_t InText(std::string_view piece, std::size_t at);
  std::size_t After(std::string_view piece, std::size_t at);
  static std::size_t ToEndOfLine(std::string_view piece, std::size_t at);
  void Begin(std::size_t at);
  void NextLine(std::size_t at);
  absl::Status Give(std::string_view rest, Take take);

  const std::string name_;
  const std::uint64_t most_bytes_;

  Place place_ = Place::kBetween;
  bool ended_ = false;    // the record is complete
  bool escaped_ = false;  // the next character is escaped
  bool line_begins_ = false;
  std::uint32_t depth_ = 0;  // open brackets of the record
  char array_ends_ = '\0';   // the bracket that closes the array around the records
  std::uint64_t line_ = 1;
  std::uint64_t read_ = 0;       // bytes before this piece
  std::uint64_t line_from_ = 0;  // where the line begins, in bytes
  Record record_;
  std::string begun_;  // the start of a record that began in an earlier piece
};

}  // namespace tools
