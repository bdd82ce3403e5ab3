// History files: the requests and replies of clients, from a run or from a real cluster. `faultline check` reads them.
//
// Our format has one line per operation (history_lines.h; docs/guides/histories.md lists the fields). Jepsen's
// has one record per event (history_events.h). The first record determines the format, not the file name. A file
// that does not begin with a valid record is searched for the events of a log (history_log.h).
//
//   {"process":0,"f":"write","key":"x","value":1,"start":10,"end":20,"ok":true}
//   {"process":1,"f":"read","key":"x","value":null,"start":15,"end":30,"ok":true}
//   {"process":0,"f":"cas","key":"x","value":[1,2],"start":25,"end":null,"ok":null}
//   {"f":"audit","replica":2,"key":"x","value":2,"start":900}
//
// Files are untrusted input. Every size is bounded, and malformed input is rejected with its file, line, field and the
// expected form. A verdict on half a file, or on misread fields, would be worse than none.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <variant>

#include "absl/status/statusor.h"
#include "invariants/consistency/history.h"
#include "invariants/consistency/model.h"
#include "protocols/core/support/json.h"
#include "tools/inputs/histories/history_builder.h"

namespace tools {

struct HistoryLimits {
  std::uint64_t bytes = std::uint64_t{1} << 30;
  std::uint64_t line_bytes = std::uint64_t{1} << 20;  // of one operation
  std::uint64_t operations = std::uint64_t{1} << 24;  // including audits
  std::uint64_t values = std::uint64_t{1} << 25;  // distinct values, which take more space in memory than in the file
};

// The initial value of every key; monostate: null.
using Initial = std::variant<std::monostate, std::int64_t, std::string>;

// Called periodically with the number of lines read.
using HearLines = std::function<void(std::uint64_t lines)>;

// "-" is standard input. Lines may come in any order; the result is sorted. With a `model`, maps are
// accepted only if it is the bank. Transactions may lack processes or times only if `omissions` can report that.
absl::StatusOr<consistency::History> ReadHistory(const std::string& path, const HearLines& hear = {},
                                                 const Initial& initial = {}, const consistency::Model* model = nullptr,
                                                 Omissions* omissions = nullptr);

// The same for a text in memory.
absl::StatusOr<consistency::History> ParseHistory(std::string_view text, const std::string& name,
                                                  const HistoryLimits& limits = {}, const Initial& initial = {});

// The file's name for messages: made printable, and with "-" spelt out as standard input.
std::string HistoryName(const std::string& path);

// Prints one line per operation in the order of calls, so an operation's line is its number. Then prints one line per
// audit in the order of time. Parsing the text gives an equal history, except for line numbers. Equal histories give
// equal bytes.
std::string PrintHistory(const consistency::History& history);

// null, 7, "x", [1,2].
void WriteValue(const consistency::Values& values, consistency::ValueId value, tracing::JsonWriter& out);
// true, false, null, "refused".
void WriteOutcome(consistency::Outcome outcome, tracing::JsonWriter& out);
// Writes the field "value" as in the file: [expected, new] for a cas, and nothing if there was no answer.
void WriteValueField(const consistency::History& history, const consistency::Operation& operation,
                     tracing::JsonWriter& out);

}  // namespace tools
