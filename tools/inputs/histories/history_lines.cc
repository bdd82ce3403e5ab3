#include "tools/inputs/histories/history_lines.h"

#include <algorithm>
#include <array>
#include <bit>
#include <optional>
#include <utility>
#include <vector>

#include "protocols/core/support/json.h"
#include "protocols/core/support/nearest.h"

namespace tools {
namespace {

using consistency::Function;
using consistency::Operation;
using consistency::Outcome;
using consistency::ValueId;
using tracing::JsonReader;

constexpr std::int64_t kLargestNumber = 0x7FFFFFFF;  // of processes and replicas

constexpr std::string_view kNoNesting = "want null, an integer or a string; lists do not nest";

bool MayNest(Function function) { return function == Function::kTransaction || function == Function::kPoll; }

// ---- Fields ----

enum class Column { kProcess, kF, kKey, kValue, kStart, kEnd, kOk, kReplica, kVersion, kStartNs, kEndNs, kFinal };
constexpr std::array<std::string_view, 12> kFields{"process", "f",       "key",     "value",    "start",  "end",
                                                   "ok",      "replica", "version", "start_ns", "end_ns", "final"};
constexpr std::uint32_t Bit(Column field) { return 1u << static_cast<int>(field); }

constexpr std::uint32_t kFieldsOfAudits = Bit(Column::kF) | Bit(Column::kReplica) | Bit(Column::kKey) |
                                          Bit(Column::kValue) | Bit(Column::kStart) | Bit(Column::kStartNs);

// The uninterpreted fields of one line. Their meaning depends on `f`, which may come last.
struct Line {
  std::uint32_t given = 0;  // bits of fields
  bool audit = false;
  Function function{};
  std::int64_t process = 0;
  std::string key;
  ValueId value = consistency::kNull;
  bool is_list = false;           // then `elements` are the value
  std::vector<ValueId> elements;  // not interned yet: for a cas they are two separate values
  bool nests = false;             // an element is a list
  std::int64_t start = 0;
  std::optional<std::int64_t> end;
  std::optional<bool> ok;
  bool refused = false;  // then `ok` is false
  std::int64_t replica = -1;
  std::uint64_t version = 0;
  std::int64_t start_ns = -1;
  std::int64_t end_ns = -1;
  bool is_final = false;

  bool Has(Column field) const { return (given & Bit(field)) != 0; }
};

class LineReader {
 public:
  LineReader(JsonReader& in, consistency::Values& values) : in_(in), values_(values) {}

  Line Read();

 private:
  void ReadField(Column field);
  void ReadFunction();
  void ReadOk();
  std::string ReadKey();
  void ReadValue();
  ValueId ReadElement(int depth);
  ValueId ReadScalar(std::string_view want);
  std::int64_t ReadWithin(std::int64_t least, std::int64_t most, std::string_view want);
  std::int64_t ReadTime();
  std::int64_t ReadNanoseconds();
  bool TakeNull();

  JsonReader& in_;
  consistency::Values& values_;
  Line line_;
};

Line LineReader::Read() {
  in_.BeginObject();
  while (const auto key = in_.NextKey()) {
    const auto known = std::find(kFields.begin(), kFields.end(), *key);
    if (known == kFields.end()) {
      in_.Fail("unknown field" + core::DidYouMean(*key, kFields));
      break;
    }
    const auto field = static_cast<Column>(known - kFields.begin());
    line_.given |= Bit(field);
    ReadField(field);
  }
  in_.Finish();
  return std::move(line_);
}

void LineReader::ReadField(Column field) {
  constexpr std::string_view kNumber = "want a number from 0 to 2147483647";
  switch (field) {
    case Column::kProcess:
      line_.process = ReadWithin(0, kLargestNumber, kNumber);
      return;
    case Column::kF:
      return ReadFunction();
    case Column::kKey:
      line_.key = ReadKey();
      return;
    case Column::kValue:
      return ReadValue();
    case Column::kStart:
      line_.start = ReadTime();
      return;
    case Column::kEnd:
      if (!TakeNull()) line_.end = ReadTime();
      return;
    case Column::kOk:
      return ReadOk();
    case Column::kReplica:
      line_.replica = ReadWithin(0, kLargestNumber, kNumber);
      return;
    case Column::kVersion:
      line_.version = in_.ReadUint64();
      return;
    case Column::kStartNs:
      line_.start_ns = ReadNanoseconds();
      return;
    case Column::kFinal:
      line_.is_final = in_.ReadBool();
      return;
    case Column::kEndNs:
      line_.end_ns = ReadNanoseconds();
      return;
  }
}

void LineReader::ReadFunction() {
  const std::string name = in_.ReadString();
  if (!in_.ok()) return;
  line_.audit = name == kAudit;
  if (line_.audit) return;
  const std::optional<Function> function = FunctionNamed(name);
  if (function) {
    line_.function = *function;
  } else {
    in_.Fail(UnknownFunction(name));
  }
}

void LineReader::ReadOk() {
  if (TakeNull()) return;
  const JsonReader::Kind kind = in_.Peek();
  line_.refused = kind == JsonReader::Kind::kString && in_.ReadString() == kRefused;
  if (line_.refused) {
    line_.ok = false;
  } else if (kind == JsonReader::Kind::kBool) {
    line_.ok = in_.ReadBool();
  } else {
    in_.Fail("want true or false, null if nobody knows, or \"refused\" if it was not even tried");
  }
}

std::string LineReader::ReadKey() {
  const JsonReader::Kind kind = in_.Peek();
  if (kind == JsonReader::Kind::kString) return in_.ReadString();
  if (kind == JsonReader::Kind::kNumber) return std::to_string(in_.ReadInt64());
  in_.Fail("want a string or an integer; of an object without keys, leave the field out");
  return {};
}

void LineReader::ReadValue() {
  if (in_.Peek() != JsonReader::Kind::kArray) {
    line_.value = ReadScalar("want null, an integer, a string or a list of these");
    return;
  }
  line_.is_list = true;
  in_.BeginArray();
  while (in_.NextElement()) line_.elements.push_back(ReadElement(1));
}

// Only steps and the results of polls have inner lists. If `f` comes later, CheckValue tells.
ValueId LineReader::ReadElement(int depth) {
  constexpr int kDeepest = 3;
  const bool may_nest = !line_.Has(Column::kF) || (!line_.audit && MayNest(line_.function));
  if (in_.Peek() != JsonReader::Kind::kArray || !may_nest || depth == kDeepest) return ReadScalar(kNoNesting);
  line_.nests = true;
  std::vector<ValueId> elements;
  for (in_.BeginArray(); in_.NextElement();) elements.push_back(ReadElement(depth + 1));
  return values_.List(elements);
}

ValueId LineReader::ReadScalar(std::string_view want) {
  switch (in_.Peek()) {
    case JsonReader::Kind::kNull:
      in_.ReadNull();
      return values_.Null();
    case JsonReader::Kind::kNumber: {
      const std::int64_t number = in_.ReadInt64();
      return in_.ok() ? values_.Integer(number) : consistency::kNull;
    }
    case JsonReader::Kind::kString: {
      const std::string text = in_.ReadString();
      return in_.ok() ? values_.String(text) : consistency::kNull;
    }
    default:
      in_.Fail(std::string(want));
      return consistency::kNull;
  }
}

std::int64_t LineReader::ReadWithin(std::int64_t least, std::int64_t most, std::string_view want) {
  const std::int64_t number = in_.ReadInt64();
  if (number < least || number > most) in_.Fail(std::string(want) + ", got " + std::to_string(number));
  return number;
}

std::int64_t LineReader::ReadTime() { return ReadWithin(-kLatestTime, kLatestTime, "want a time from -2^62 to 2^62"); }

std::int64_t LineReader::ReadNanoseconds() {
  return ReadWithin(0, kLatestTime, "want nanoseconds from 0 to 2^62, or the field left out");
}

bool LineReader::TakeNull() {
  if (in_.Peek() != JsonReader::Kind::kNull) return false;
  in_.ReadNull();
  return true;
}

// ---- Lines to a history ----

// Builds the error for a line that parses but is invalid.
class LineProblem {
 public:
  LineProblem(const std::string& name, const Record& record) : name_(name), line_(record.line) {}
  absl::Status operator()(Column field, const std::string& problem) const {
    return absl::InvalidArgumentError(name_ + ":" + std::to_string(line_) + ": " +
                                      std::string(kFields[static_cast<std::size_t>(field)]) + ": " + problem);
  }

 private:
  const std::string& name_;
  const std::uint64_t line_;
};

absl::Status CheckOutcome(const Line& line, const LineProblem& problem) {
  if (line.end && *line.end < line.start)
    return problem(Column::kEnd, std::to_string(*line.end) + " is before start, " + std::to_string(line.start));
  if (line.end_ns >= 0 && line.end_ns < line.start_ns)
    return problem(Column::kEndNs,
                   std::to_string(line.end_ns) + " is before start_ns, " + std::to_string(line.start_ns));
  if (line.ok && !line.end)
    return problem(Column::kEnd, std::string("missing or null, but ok is ") +
                                     (line.refused ? "\"refused\""
                                      : *line.ok   ? "true"
                                                   : "false") +
                                     "; want the time of the answer, or ok null if there was none");
  return absl::OkStatus();
}

// Lock operations without tokens need no value.
absl::Status CheckValue(const Line& line, const LineProblem& problem) {
  if (line.function == Function::kCas && (!line.is_list || line.elements.size() != 2))
    return problem(Column::kValue, "want [expected, new] of a cas");
  if ((line.function == Function::kSend || line.function == Function::kPoll) && line.elements.size() != 2)
    return problem(Column::kValue, line.function == Function::kSend
                                       ? "want [message, offset] of a send"
                                       : "want [offset, [[offset, message], …]] of a poll");
  if (line.function == Function::kTransaction && !line.is_list) return problem(Column::kValue, std::string(kWantSteps));
  const bool locks = line.function == Function::kAcquire || line.function == Function::kRelease;
  if (line.Has(Column::kValue) || locks) return absl::OkStatus();
  const std::string name(consistency::NameOf(line.function));
  if (!Answers(line.function)) return problem(Column::kValue, "missing; want the argument of the " + name);
  const bool answered = line.end && line.ok.value_or(!line.Has(Column::kOk));
  if (answered)
    return problem(Column::kValue, "missing; want the value that the " + name + " gave, null if there was nothing");
  return absl::OkStatus();
}

absl::Status CheckOperation(const Line& line, const LineProblem& problem) {
  if (!line.Has(Column::kProcess)) return problem(Column::kProcess, "missing; want the number of the client");
  if (!line.Has(Column::kStart)) return problem(Column::kStart, "missing; want the time of the call");
  if (absl::Status outcome = CheckOutcome(line, problem); !outcome.ok()) return outcome;
  return CheckValue(line, problem);
}

// The line's number stands in for a missing process, and for missing times.
Omissions FillOmissions(Line& line, std::uint32_t number) {
  const Omissions omitted{!line.Has(Column::kProcess), !line.Has(Column::kStart) && !line.Has(Column::kEnd)};
  if (omitted.processes) line.process = number;
  if (omitted.calls) line.end = line.start = number;
  line.given |= Bit(Column::kProcess) | (omitted.calls ? Bit(Column::kStart) : 0);
  return omitted;
}

absl::Status CheckAudit(const Line& line, const LineProblem& problem) {
  if (const std::uint32_t foreign = line.given & ~kFieldsOfAudits; foreign != 0)
    return problem(static_cast<Column>(std::countr_zero(foreign)),
                   "an audit has no such field; want replica, key, value, start and start_ns");
  if (!line.Has(Column::kReplica)) return problem(Column::kReplica, "missing; want the replica that was looked at");
  if (!line.Has(Column::kStart)) return problem(Column::kStart, "missing; want the time of the audit");
  if (!line.Has(Column::kValue))
    return problem(Column::kValue, "missing; want the observed value, null if there was none");
  return absl::OkStatus();
}

ValueId ValueOf(const Line& line, consistency::Values& values) {
  if (line.is_list) return values.List(line.elements);
  return line.Has(Column::kValue) ? line.value : values.Null();
}

// A client's timeout says nothing about when the operation takes effect.
bool HasEnded(const Line& line) { return line.end && (line.ok || !line.Has(Column::kOk)); }

Outcome OutcomeOf(const Line& line) {
  if (!HasEnded(line)) return Outcome::kUnknown;
  if (line.refused) return Outcome::kRefused;
  return line.ok.value_or(true) ? Outcome::kOk : Outcome::kFailed;
}

Operation OperationOf(const Line& line, std::uint32_t number, HistoryBuilder& to) {
  Operation operation{.process = static_cast<std::uint32_t>(line.process),
                      .function = line.function,
                      .outcome = OutcomeOf(line),
                      .key = to.KeyOf(line.key),
                      .called = line.start,
                      .replica = static_cast<std::int32_t>(line.replica),
                      .version = line.version,
                      .called_ns = line.start_ns,
                      .line = number,
                      .is_final = line.is_final};
  if (operation.outcome != Outcome::kUnknown) {
    operation.returned = *line.end;
    operation.returned_ns = line.end_ns;
  }
  if (operation.function == Function::kCas) {
    operation.expected = line.elements[0];
    operation.argument = line.elements[1];
  } else if (operation.function == Function::kSend || operation.function == Function::kPoll) {
    operation.argument = line.elements[0];
    if (operation.outcome == Outcome::kOk) operation.result = line.elements[1];
  } else if (operation.function == Function::kTransaction) {
    operation.first_step = static_cast<std::uint32_t>(to.history.steps.size());
    operation.steps = static_cast<std::uint32_t>(line.elements.size());
  } else if (!Answers(operation.function)) {
    operation.argument = ValueOf(line, to.history.values);
  } else if (operation.outcome == Outcome::kOk || MayNameElement(operation)) {
    operation.result = ValueOf(line, to.history.values);
  }
  return operation;
}

absl::Status AddSteps(const Line& line, const LineProblem& problem, HistoryBuilder& to) {
  using Kind = consistency::Values::Kind;
  const consistency::Values& values = to.history.values;
  for (const ValueId step : line.elements) {
    const bool is_triple = values.kind(step) == Kind::kList && values.list(step).size() == 3;
    if (!is_triple) return problem(Column::kValue, std::string(kWantSteps));
    const ValueId name = values.list(step)[0], key = values.list(step)[1];
    const std::optional<Function> function =
        values.kind(name) == Kind::kString ? StepNamed(values.string(name)) : std::nullopt;
    if (!function || values.kind(key) == Kind::kList) return problem(Column::kValue, std::string(kWantSteps));
    to.history.steps.push_back({*function,
                                to.KeyOf(values.kind(key) == Kind::kString ? values.string(key) : values.Text(key)),
                                values.list(step)[2]});
  }
  return absl::OkStatus();
}

}  // namespace

absl::Status HistoryLines::Read(const Record& record) {
  JsonReader in(record.text, name_, record.line, JsonReader::kDefaultDepth, record.column);
  Line line = LineReader(in, to_.history.values).Read();
  if (!in.ok()) return in.status();
  const LineProblem problem(name_, record);
  if (!line.Has(Column::kF)) return problem(Column::kF, "missing; want the operation's name, such as \"read\"");
  if (line.nests && (line.audit || !MayNest(line.function))) return problem(Column::kValue, std::string(kNoNesting));
  if (to_.allows_omissions && line.function == Function::kTransaction) {
    if (const std::optional<Omissions::Kind> mixed = to_.NoteOmissions(FillOmissions(line, record.number)))
      return problem(mixed == Omissions::Kind::kProcess ? Column::kProcess : Column::kStart,
                     std::string(kWantAllOrNone));
  }
  if (absl::Status valid = line.audit ? CheckAudit(line, problem) : CheckOperation(line, problem); !valid.ok())
    return valid;
  if (!line.audit) {
    to_.history.operations.push_back(OperationOf(line, record.number, to_));
    if (!HasEnded(line) && line.end) ends_of_unknown_[record.number] = *line.end;
    return line.function == Function::kTransaction ? AddSteps(line, problem, to_) : absl::OkStatus();
  }
  to_.history.audits.push_back({.replica = static_cast<std::uint32_t>(line.replica),
                                .key = to_.KeyOf(line.key),
                                .value = ValueOf(line, to_.history.values),
                                .at = line.start,
                                .at_ns = line.start_ns,
                                .line = record.number});
  return absl::OkStatus();
}

// Checks that each client has one operation pending at a time. The checkers verify this for operations that returned.
// For an operation that timed out, only the file has the end time.
absl::Status HistoryLines::Finish() const {
  std::map<std::uint32_t, std::pair<std::int64_t, std::uint32_t>> given_up;  // each process's last timeout: end, line
  for (const Operation& operation : to_.history.operations) {
    const auto before = given_up.find(operation.process);
    if (before != given_up.end() && before->second.first > operation.called)
      return absl::InvalidArgumentError(
          name_ + ":" + std::to_string(operation.line) + ": start: process " + std::to_string(operation.process) +
          " called this at " + std::to_string(operation.called) + ", before its operation of line " +
          std::to_string(before->second.second) + " timed out (at " + std::to_string(before->second.first) +
          "); want one operation at a time of each process");
    const auto end = ends_of_unknown_.find(operation.line);
    if (end != ends_of_unknown_.end()) given_up[operation.process] = {end->second, operation.line};
  }
  return absl::OkStatus();
}

}  // namespace tools
