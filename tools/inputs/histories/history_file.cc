#include "tools/inputs/histories/history_file.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <memory>
#include <optional>
#include <utility>

#include "protocols/core/support/saved_text.h"
#include "scenarios/format/printable.h"
#include "tools/inputs/histories/history_events.h"
#include "tools/inputs/histories/history_lines.h"
#include "tools/inputs/histories/history_log.h"
#include "tools/inputs/histories/history_records.h"

namespace tools {
namespace {

using consistency::Audit;
using consistency::Function;
using consistency::History;
using consistency::Operation;
using consistency::Outcome;
using consistency::ValueId;
using tracing::JsonWriter;

constexpr std::size_t kPieceBytes = std::size_t{1} << 20;
constexpr std::size_t kLongestPreamble = std::size_t{64} << 20;  // of a log, before its first event

// ---- Format detection ----

enum class Writing : std::uint8_t { kOperations, kEvents, kPorcupine };

bool HasJsonKey(std::string_view text, std::string_view key) {
  for (std::size_t at = text.find(key); at != text.npos; at = text.find(key, at + 1)) {
    const std::size_t next = text.find_first_not_of(" \t\n", at + key.size());
    if (next != text.npos && text[next] == ':') return true;
  }
  return false;
}

// Uses the first record, since file names are unreliable.
Writing Recognise(std::string_view record) {
  const std::size_t first = record.find_first_not_of(" \t\n", 1);
  const char next = first == record.npos ? '\0' : record[first];
  if (record[0] == '#' && record.find('{') != record.npos) return Writing::kEvents;
  if (record[0] != '{') return Writing::kOperations;
  if (next == ':' || HasJsonKey(record, "\"type\"")) return Writing::kEvents;
  const bool is_porcupine = HasJsonKey(record, "\"ClientId\"") && HasJsonKey(record, "\"Input\"");
  return is_porcupine ? Writing::kPorcupine : Writing::kOperations;
}

// ---- Records to a history ----

class HistoryReader {
 public:
  HistoryReader(std::string name, const HistoryLimits& limits, const Initial& initial)
      : name_(std::move(name)), limits_(limits), records_(name_, limits.line_bytes), lines_(name_, built_) {
    if (const auto* number = std::get_if<std::int64_t>(&initial)) built_.history.values.BeginWith(*number);
    if (const auto* text = std::get_if<std::string>(&initial)) built_.history.values.BeginWith(*text);
  }

  // The next piece of the file, cut anywhere.
  absl::Status Add(std::string_view piece);
  absl::StatusOr<History> Finish();

  std::uint64_t lines() const { return log_ ? log_->lines() : records_.lines(); }
  void RefuseMaps() { built_.reads_maps = false; }
  void AllowOmissions() { built_.allows_omissions = true; }
  [[nodiscard]] Omissions omissions() const { return built_.omissions.value_or(Omissions{}); }

 private:
  absl::Status Split(std::string_view text);
  absl::Status FinishSplitting();
  absl::Status RestartAsLog(absl::Status refusal);
  absl::Status Begin(const Record& first);
  absl::Status Take(const Record& record);

  const std::string name_;
  const HistoryLimits limits_;
  std::uint64_t bytes_ = 0;
  core::SavedText text_;
  Records records_;
  HistoryBuilder built_;
  HistoryLines lines_;
  std::optional<HistoryEvents> events_;  // set if the file holds events
  bool begun_ = false;
  bool recognised_ = false;        // a record was valid
  std::string head_;               // the text until then
  std::optional<HistoryLog> log_;  // replaces `records_` if the first record is not valid
  absl::Status refusal_;           // of that record; it is the error if the file is no log either
};

absl::Status HistoryReader::Add(std::string_view piece) {
  bytes_ += piece.size();
  if (bytes_ > limits_.bytes)
    return absl::InvalidArgumentError(name_ + ": larger than " + std::to_string(limits_.bytes) +
                                      " bytes; judge a part of it");
  absl::Status split = Split(text_.Read(piece));
  return log_ && !log_->has_events() && bytes_ > kLongestPreamble ? refusal_ : split;
}

absl::Status HistoryReader::Split(std::string_view text) {
  const auto take = [this](const Record& record) { return Take(record); };
  if (log_) return log_->Add(text, take);
  absl::Status added = records_.Add(text, take);
  if (recognised_ || head_.size() > kLongestPreamble) return added;
  head_ += text;
  return added.ok() ? added : RestartAsLog(added);
}

absl::Status HistoryReader::FinishSplitting() {
  const auto take = [this](const Record& record) { return Take(record); };
  if (!log_) {
    absl::Status last = records_.Finish(take);
    if (last.ok() || recognised_) return last;
    if (absl::Status restarted = RestartAsLog(last); !restarted.ok()) return restarted;
  }
  absl::Status last = log_->Finish(take);
  return log_->has_events() ? last : refusal_;
}

absl::Status HistoryReader::RestartAsLog(absl::Status refusal) {
  refusal_ = std::move(refusal);
  begun_ = true;
  events_.emplace(name_, built_);
  log_.emplace(name_, limits_.line_bytes);
  return Split(std::exchange(head_, {}));
}

absl::StatusOr<History> HistoryReader::Finish() {
  if (absl::Status added = Split(text_.Finish()); !added.ok()) return added;
  if (absl::Status last = FinishSplitting(); !last.ok()) return last;
  if (absl::Status events = events_ ? events_->Finish() : absl::OkStatus(); !events.ok()) return events;
  History& history = built_.history;
  const auto by_time = [](const auto& a, const auto& b) { return a.called < b.called; };
  if (!std::is_sorted(history.operations.begin(), history.operations.end(), by_time))
    std::stable_sort(history.operations.begin(), history.operations.end(), by_time);
  std::stable_sort(history.audits.begin(), history.audits.end(),
                   [](const Audit& a, const Audit& b) { return a.at < b.at; });
  if (absl::Status given_up = lines_.Finish(); !given_up.ok()) return given_up;
  return std::move(history);
}

absl::Status HistoryReader::Begin(const Record& first) {
  begun_ = true;
  switch (Recognise(first.text)) {
    case Writing::kOperations:
      return absl::OkStatus();
    case Writing::kEvents:
      events_.emplace(name_, built_);
      return absl::OkStatus();
    case Writing::kPorcupine:
      break;
  }
  return absl::InvalidArgumentError(
      name_ + ":" + std::to_string(first.line) +
      ": these are operations of Porcupine, whose Input and Output only their own model understands; write ClientId as "
      "process, Call as start and Return as end, and translate Input and Output into f, key, value and ok");
}

absl::Status HistoryReader::Take(const Record& record) {
  if (!begun_) {
    if (absl::Status begun = Begin(record); !begun.ok()) return begun;
  }
  const History& history = built_.history;
  const auto problem = [&](std::uint64_t most, const std::string& what) {
    return absl::InvalidArgumentError(name_ + ":" + std::to_string(record.line) + ": more than " +
                                      std::to_string(most) + what + "; judge a part of them");
  };
  const std::size_t before = history.operations.size() + history.audits.size();
  if (absl::Status read = events_ ? events_->Read(record) : lines_.Read(record); !read.ok()) {
    if (events_ || before > 0 || record.text.starts_with('{')) return read;
    return absl::InvalidArgumentError(std::string(read.message()) +
                                      "; a history begins with JSON, EDN or a line like \"0 :invoke :read nil\"");
  }
  recognised_ = true;
  const std::size_t after = history.operations.size() + history.audits.size();
  if (after > limits_.operations) return problem(limits_.operations, " operations");
  if (history.values.size() > limits_.values) return problem(limits_.values, " different values");
  if (history.steps.size() > limits_.values) return problem(limits_.values, " steps of transactions");
  return absl::OkStatus();
}

// Most stores lack a key until its first change. So a counter, set or list that reads null is in its initial state.
void FillAbsentKeys(consistency::ModelKind model, History& history) {
  using consistency::ModelKind;
  if (model != ModelKind::kCounter && model != ModelKind::kSet && model != ModelKind::kListAppend) return;
  consistency::Values& values = history.values;
  const auto is_null = [&](ValueId value) { return values.kind(value) == consistency::Values::Kind::kNull; };
  for (Operation& read : history.operations) {
    if (read.function != Function::kRead || read.outcome != Outcome::kOk || !is_null(read.result)) continue;
    read.result = consistency::kNull;
    if (is_null(read.result)) read.result = model == ModelKind::kCounter ? values.Integer(0) : values.List({});
  }
}

// ---- Files ----

struct Closer {
  void operator()(std::FILE* file) const {
    if (file != stdin) std::fclose(file);
  }
};
using File = std::unique_ptr<std::FILE, Closer>;

absl::StatusOr<File> Open(const std::string& path) {
  if (path == "-") return File(stdin);
  std::error_code error;
  const auto kind = std::filesystem::status(path, error).type();
  const bool exists = kind != std::filesystem::file_type::not_found && kind != std::filesystem::file_type::none;
  if (exists && kind != std::filesystem::file_type::regular)
    return absl::InvalidArgumentError(HistoryName(path) + ": want a regular file, or \"-\" for standard input");
  File file(std::fopen(path.c_str(), "rbe"));
  if (file == nullptr) return absl::NotFoundError(HistoryName(path) + ": cannot open: " + std::strerror(errno));
  return file;
}

void WriteSteps(const History& history, const Operation& transaction, JsonWriter& out) {
  out.BeginArray();
  for (const consistency::Step& step : history.StepsOf(transaction)) {
    out.BeginArray();
    out.String(step.function == Function::kAppend ? "append" : step.function == Function::kRead ? "r" : "w");
    out.String(history.keys[step.key]);
    WriteValue(history.values, step.value, out);
    out.EndArray();
  }
  out.EndArray();
}

void WriteLine(const History& history, const Operation& operation, JsonWriter& out) {
  const auto number = [&](std::string_view key, auto value) {
    out.Key(key);
    out.Number(value);
  };
  out.BeginObject();
  number("process", operation.process);
  out.Key("f");
  out.String(consistency::NameOf(operation.function));
  if (const std::string& key = history.keys[operation.key]; !key.empty()) {
    out.Key("key");
    out.String(key);
  }
  WriteValueField(history, operation, out);
  number("start", operation.called);
  out.Key("end");
  const bool unknown = operation.outcome == Outcome::kUnknown;
  unknown ? out.Null() : out.Number(operation.returned);
  out.Key("ok");
  WriteOutcome(operation.outcome, out);
  if (operation.replica >= 0) number("replica", operation.replica);
  if (operation.version != 0) number("version", operation.version);
  if (operation.called_ns >= 0) number("start_ns", operation.called_ns);
  if (operation.returned_ns >= 0) number("end_ns", operation.returned_ns);
  if (operation.is_final) {
    out.Key("final");
    out.Bool(true);
  }
  out.EndObject();
}

void WriteLine(const History& history, const Audit& audit, JsonWriter& out) {
  out.BeginObject();
  out.Key("f");
  out.String(kAudit);
  out.Key("replica");
  out.Number(audit.replica);
  if (const std::string& key = history.keys[audit.key]; !key.empty()) {
    out.Key("key");
    out.String(key);
  }
  out.Key("value");
  WriteValue(history.values, audit.value, out);
  out.Key("start");
  out.Number(audit.at);
  if (audit.at_ns >= 0) {
    out.Key("start_ns");
    out.Number(audit.at_ns);
  }
  out.EndObject();
}

}  // namespace

std::string HistoryName(const std::string& path) { return path == "-" ? "standard input" : scenarios::Printable(path); }

absl::StatusOr<History> ParseHistory(std::string_view text, const std::string& name, const HistoryLimits& limits,
                                     const Initial& initial) {
  HistoryReader reader(HistoryName(name), limits, initial);
  if (absl::Status added = reader.Add(text); !added.ok()) return added;
  return reader.Finish();
}

absl::StatusOr<History> ReadHistory(const std::string& path, const HearLines& hear, const Initial& initial,
                                    const consistency::Model* model, Omissions* omissions) {
  absl::StatusOr<File> file = Open(path);
  if (!file.ok()) return file.status();
  HistoryReader reader(HistoryName(path), {}, initial);
  if (model != nullptr && model->kind != consistency::ModelKind::kBank) reader.RefuseMaps();
  if (omissions != nullptr) reader.AllowOmissions();
  std::string piece(kPieceBytes, '\0');
  while (const std::size_t got = std::fread(piece.data(), 1, piece.size(), file->get())) {
    if (absl::Status added = reader.Add(std::string_view(piece).substr(0, got)); !added.ok()) return added;
    if (hear) hear(reader.lines());
  }
  if (std::ferror(file->get()) != 0)
    return absl::InvalidArgumentError(HistoryName(path) + ": cannot read: " + std::strerror(errno));
  absl::StatusOr<History> history = reader.Finish();
  if (history.ok() && model != nullptr) FillAbsentKeys(model->kind, *history);
  if (omissions != nullptr) *omissions = reader.omissions();
  return history;
}

std::string PrintHistory(const History& history) {
  std::string text;
  const auto print = [&](const auto& line) {
    JsonWriter out;
    WriteLine(history, line, out);
    text += out.Take() + "\n";
  };
  for (const Operation& operation : history.operations) print(operation);
  for (const Audit& audit : history.audits) print(audit);
  return text;
}

void WriteValue(const consistency::Values& values, ValueId value, JsonWriter& out) {
  using Kind = consistency::Values::Kind;
  switch (values.kind(value)) {
    case Kind::kNull:
      return out.Null();
    case Kind::kInteger:
      return out.Number(values.integer(value));
    case Kind::kString:
      return out.String(values.string(value));
    case Kind::kList:
      break;
  }
  out.BeginArray();
  for (const ValueId element : values.list(value)) WriteValue(values, element, out);
  out.EndArray();
}

void WriteOutcome(Outcome outcome, JsonWriter& out) {
  if (outcome == Outcome::kUnknown) return out.Null();
  if (outcome == Outcome::kRefused) return out.String(kRefused);
  out.Bool(outcome == Outcome::kOk);
}

void WriteValueField(const History& history, const Operation& operation, JsonWriter& out) {
  const bool answers = Answers(operation.function);
  const bool names_element = MayNameElement(operation) && operation.result != consistency::kNull;
  if (answers && operation.outcome != Outcome::kOk && !names_element) return;
  out.Key("value");
  if (operation.function == Function::kTransaction) return WriteSteps(history, operation, out);
  const bool is_cas = operation.function == Function::kCas;
  if (!is_cas && operation.function != Function::kSend && operation.function != Function::kPoll)
    return WriteValue(history.values, answers ? operation.result : operation.argument, out);
  out.BeginArray();
  WriteValue(history.values, is_cas ? operation.expected : operation.argument, out);
  WriteValue(history.values, is_cas ? operation.argument : operation.result, out);
  out.EndArray();
}

}  // namespace tools
