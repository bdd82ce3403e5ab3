#include "tools/inputs/histories/history_events.h"

#include <algorithm>
#include <charconv>
#include <map>
#include <numeric>
#include <utility>

#include "protocols/core/support/json.h"
#include "protocols/core/support/utf8.h"

namespace tools {
namespace {

using consistency::Function;
using consistency::Operation;
using consistency::Outcome;
using consistency::ValueId;
using consistency::Values;
using Kind = EdnReader::Kind;
using Piece = EdnReader::Piece;

constexpr std::int64_t kLargestProcess = 0x7FFFFFFF;
constexpr int kDeepestValue = 8;

bool IsWord(const Piece& piece) { return piece.kind == Kind::kName || piece.kind == Kind::kText; }

// 7, +7, 7N and 7.0 are the same number.
std::optional<std::int64_t> IntegerOf(std::string_view text) {
  if (text.starts_with('+')) text.remove_prefix(1);
  if (text.ends_with('N')) text.remove_suffix(1);
  if (const std::size_t point = text.find('.'); point != text.npos && point + 1 < text.size()) {
    if (text.find_first_not_of('0', point + 1) == text.npos) text = text.substr(0, point);
  }
  std::int64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc{} || end != text.data() + text.size()) return std::nullopt;
  return number;
}

// The shape of a call's value, if it is a list of two whose first element could be a key.
enum class Pair : std::uint8_t { kNone, kWithNull, kWithList, kWithOther };

Pair PairAt(EdnReader in) {
  const Piece open = in.Next();
  if (!open.Is("[") && !open.Is("(")) return Pair::kNone;
  const Piece key = in.Next();
  if (key.kind == Kind::kNull || key.kind == Kind::kOpen || key.kind == Kind::kClose) return Pair::kNone;
  const Piece content = in.Next();
  if (content.kind == Kind::kClose) return Pair::kNone;
  in.Skip(content);
  if (in.Next().kind != Kind::kClose) return Pair::kNone;
  if (content.kind == Kind::kNull) return Pair::kWithNull;
  return content.kind == Kind::kOpen ? Pair::kWithList : Pair::kWithOther;
}

bool HasText(const Values& values, ValueId value) {
  const auto is_text = [&](ValueId one) { return values.kind(one) == Values::Kind::kString; };
  return values.kind(value) == Values::Kind::kList ? std::ranges::any_of(values.list(value), is_text) : is_text(value);
}

bool IsEventType(std::string_view word) { return word == "invoke" || word == "ok" || word == "fail" || word == "info"; }

constexpr std::string_view kBlanks = " \t";

// The position of ":invoke" or another event type, as a separate word that is not the first; npos: there is none.
std::size_t PrintedTypeAt(std::string_view text) {
  for (std::size_t at = text.find(':'); at != text.npos; at = text.find(':', at + 1)) {
    const std::string_view word = text.substr(at + 1, text.find_first_of(kBlanks, at) - at - 1);
    if (IsEventType(word) && at > 0 && kBlanks.find(text[at - 1]) != kBlanks.npos) return at;
  }
  return text.npos;
}

}  // namespace

bool HistoryEvents::IsPrinted(std::string_view record) {
  return !record.starts_with('{') && PrintedTypeAt(record) != record.npos;
}

absl::Status HistoryEvents::Problem(const std::string& problem) const {
  const std::string column = record_->column == 1 ? "" : ":" + std::to_string(record_->column);
  return absl::InvalidArgumentError(name_ + ":" + std::to_string(record_->line) + column + ": " + problem);
}

absl::Status HistoryEvents::Problem(Field field, const std::string& problem) const {
  return Problem(std::string(kNames[Place(field)]) + ": " + problem);
}

// ---- One event ----

absl::Status HistoryEvents::Read(const Record& record) {
  if (record_ == nullptr) printed_ = IsPrinted(record.text);
  record_ = &record;
  const absl::StatusOr<Event> event = printed_ ? ReadPrinted() : ReadEvent();
  if (!event.ok()) return event.status();
  const std::optional<Piece>& process = (*event)[Field::kProcess];
  if ((!process || process->kind == Kind::kNull) && MayStandAlone(*event)) {
    if (to_.NoteOmissions({.processes = true, .calls = true}))
      return Problem(Field::kProcess, std::string(kWantAllOrNone));
    const absl::StatusOr<std::int64_t> at = PlaceInOrder(*event);
    return at.ok() ? ReadAlone(*event, record.number, *at) : at.status();
  }
  if (!process) return Problem(Field::kProcess, "missing; want the number of the client, or a name such as nemesis");
  if (IsWord(*process) && !IntegerOf(process->text)) return absl::OkStatus();
  const absl::StatusOr<std::int64_t> client = ReadInteger(*event, Field::kProcess);
  if (!client.ok()) return client.status();
  if (*client < 0 || *client > kLargestProcess)
    return Problem(Field::kProcess, "want a number from 0 to 2147483647, got " + std::to_string(*client));
  const absl::StatusOr<std::int64_t> at = PlaceInOrder(*event);
  if (!at.ok()) return at.status();
  const bool calls = event->TextOf(Field::kType) == "invoke";
  const auto number = static_cast<std::uint32_t>(*client);
  const bool is_first = to_.history.operations.empty() && !kafka_;
  if (is_first && KafkaEvents::Recognises(event->TextOf(Field::kF), ValueReader(*event))) kafka_.emplace(to_);
  if (kafka_) return ReadKafka(*event, number, *at);
  const bool is_alone = !calls && (!to_.omissions || to_.omissions->calls) && MayStandAlone(*event);
  if (const auto mixed = calls || is_alone ? to_.NoteOmissions({.calls = is_alone}) : std::nullopt) {
    return mixed == Omissions::Kind::kProcess
               ? Problem(Field::kProcess, std::string(kWantAllOrNone))
               : Problem(Field::kType, "a call, but the first outcome had none; want the history from its beginning");
  }
  if (is_alone) return ReadAlone(*event, number, *at);
  return calls ? Call(*event, number, *at) : Return(*event, number, *at);
}

// Reads the known fields and skips all others.
absl::StatusOr<HistoryEvents::Event> HistoryEvents::ReadEvent() const {
  EdnReader in(record_->text);
  if (const Piece open = in.Next(); !open.Is("{")) return Problem("want a map for each event, got " + InWords(open));
  Event event;
  while (true) {
    const Piece name = in.Next();
    if (name.Is("}")) break;
    if (!in.Skip(name)) return Problem("want \"}\" at the end of the event, got " + InWords(name));
    const std::size_t at = in.at();
    const Piece value = in.Next();
    if (!in.Skip(value)) return Problem(std::string(name.text) + ": want a value, got " + InWords(value));
    const auto known = std::find(kNames.begin(), kNames.end(), name.text);
    if (known == kNames.end() || !IsWord(name)) continue;
    std::optional<Piece>& field = event.fields[static_cast<std::size_t>(known - kNames.begin())];
    if (field) return Problem(std::string(name.text) + ": it is here for the second time; keep one");
    field = value;
    if (*known == kNames[Place(Field::kValue)]) event.value_at = at;
  }
  if (const Piece rest = in.Next(); rest.kind != Kind::kEnd)
    return Problem("want the end of the line after an event, got " + InWords(rest));
  return event;
}

// Reads the process, the type, `f` and the value. Ignores a logger's prefix and a trailing error message.
absl::StatusOr<HistoryEvents::Event> HistoryEvents::ReadPrinted() const {
  const std::string_view text = record_->text;
  const std::size_t type_at = PrintedTypeAt(text);
  const std::size_t process_ends = text.find_last_not_of(kBlanks, std::min(type_at, text.size()) - 1);
  const std::size_t line_ends = std::min(text.find('\n'), text.size());
  if (type_at >= line_ends || process_ends == text.npos)
    return Problem("want an event as in \"0 :invoke :read nil\", got " + tracing::Quoted(text.substr(0, line_ends)));
  EdnReader in(text);
  Event event;
  const auto read = [&](Field field) {
    const std::size_t at = in.at();
    const Piece piece = in.Next();
    if (piece.kind != Kind::kEnd) event.fields[Place(field)] = piece;
    return in.Skip(piece) ? at : text.npos;
  };
  in.GoTo(text.find_last_of(kBlanks, process_ends) + 1);
  read(Field::kProcess);
  read(Field::kType);
  read(Field::kF);
  if (text.find_first_not_of(kBlanks, in.at()) >= line_ends)
    return Problem(Field::kValue, "missing; want it after the operation's name");
  event.value_at = read(Field::kValue);
  if (event.value_at == text.npos)
    return Problem(Field::kValue, "a bracket or quote is not closed; want a whole value");
  return event;
}

absl::StatusOr<std::int64_t> HistoryEvents::ReadInteger(const Event& event, Field field) const {
  const Piece& piece = *event[field];
  const std::optional<std::int64_t> number =
      piece.kind == Kind::kNumber || IsWord(piece) ? IntegerOf(piece.text) : std::nullopt;
  if (!number) return Problem(field, "want an integer, got " + InWords(piece));
  if (*number < -kLatestTime || *number > kLatestTime)
    return Problem(field, "want a number from -2^62 to 2^62, got " + std::to_string(*number));
  return *number;
}

absl::StatusOr<std::int64_t> HistoryEvents::PlaceInOrder(const Event& event) {
  const bool first = !last_index_ && times_.empty();
  if (event[Field::kIndex] && (first || last_index_)) {
    const absl::StatusOr<std::int64_t> index = ReadInteger(event, Field::kIndex);
    if (!index.ok()) return index.status();
    if (last_index_ && *index <= *last_index_)
      return Problem(Field::kIndex, std::to_string(*index) + " comes after " + std::to_string(*last_index_) +
                                        "; want the events of one run, in the order of their index");
    last_index_ = *index;
    return *index;
  }
  if (event[Field::kIndex]) return Problem(Field::kIndex, "the events before it have none; want it in all or in none");
  if (last_index_) return Problem(Field::kIndex, "missing; the events before it have one");
  std::int64_t time = 0;
  if (event[Field::kTime] && event[Field::kTime]->kind != Kind::kNull) {
    const absl::StatusOr<std::int64_t> read = ReadInteger(event, Field::kTime);
    if (!read.ok()) return read.status();
    time = *read;
  } else {
    timed_ = false;
  }
  ascending_ = ascending_ && (times_.empty() || times_.back() <= time);
  times_.push_back(time);
  return static_cast<std::int64_t>(times_.size()) - 1;
}

// Elle ignores `f`, which some tests leave out or set to read or write.
bool HistoryEvents::HasSteps(const Event& event) const {
  EdnReader in(record_->text);
  in.GoTo(event.value_at);
  if (!event[Field::kValue] || in.Next().kind != Kind::kOpen) return false;
  const Piece step = in.Next();
  if (!event[Field::kF]) return step.kind == Kind::kOpen || step.kind == Kind::kClose;
  const Piece name = in.Next();
  return step.kind == Kind::kOpen && (name.kind == Kind::kName || event.TextOf(Field::kF) == "txn") &&
         StepNamed(name.text);
}

absl::StatusOr<Function> HistoryEvents::ReadFunction(const Event& event) const {
  const std::optional<Piece>& f = event[Field::kF];
  if (HasSteps(event)) return Function::kTransaction;
  if (!f) return Problem(Field::kF, "missing; want the operation's name, such as read");
  if (!IsWord(*f)) return Problem(Field::kF, "want a name such as read, got " + InWords(*f));
  const std::optional<Function> function = FunctionNamed(f->text);
  if (!function) return Problem(Field::kF, UnknownFunction(f->text));
  if (*function > Function::kTransaction)
    return Problem(Field::kF, "want a stream in faultline's format, or only the events of Jepsen's Kafka workload");
  return *function;
}

// ---- Calls and their outcomes ----

absl::Status HistoryEvents::Call(const Event& event, std::uint32_t process, std::int64_t at) {
  const absl::StatusOr<Function> function = ReadFunction(event);
  if (!function.ok()) return function.status();
  function_ = *function;
  const auto [open, is_first] = open_.emplace(process, static_cast<std::uint32_t>(to_.history.operations.size()));
  if (!is_first)
    return Problem(Field::kProcess, std::to_string(process) + " calls this, but line " +
                                        std::to_string(to_.history.operations[open->second].line) +
                                        " has no outcome yet; want one operation at a time of each process");
  Operation operation{
      .process = process, .function = *function, .outcome = Outcome::kUnknown, .called = at, .line = record_->number};
  if (*function == Function::kTransaction) {
    if (keys_ == Keys::kUndecided) Settle(Keys::kNotInValues);
    operation.key = to_.KeyOf("");
    return ReadSteps(event, to_.history.operations.emplace_back(operation));
  }
  if (absl::Status decided = DecideKeys(event, *function); !decided.ok()) return decided;
  Content content;
  if (absl::Status read = ReadContent(event, operation.key, content); !read.ok()) return read;
  if (*function == Function::kCas) {
    if (content.elements.size() != 2) return Problem(Field::kValue, "want [expected, new] of a cas");
    operation.expected = Flat(content.elements[0]);
    operation.argument = Flat(content.elements[1]);
  } else if (!Answers(*function)) {
    operation.argument = ValueOf(content);
    if (keys_ != Keys::kUndecided) operation.argument = ArgumentOf(*function, operation.argument);
  }
  to_.history.operations.push_back(operation);
  return absl::OkStatus();
}

absl::Status HistoryEvents::Return(const Event& event, std::uint32_t process, std::int64_t at) {
  const std::string_view type = event[Field::kType] ? event[Field::kType]->text : "";
  if (type != "ok" && type != "fail" && type != "info")
    return Problem(Field::kType, event[Field::kType]
                                     ? "want invoke, ok, fail or info, got " + InWords(*event[Field::kType])
                                     : "missing; want invoke, ok, fail or info");
  const auto open = open_.find(process);
  if (open == open_.end())
    return Problem(Field::kType, std::string(type) + " of process " + std::to_string(process) +
                                     ", which has no pending call; want the history from its beginning");
  Operation& operation = to_.history.operations[open->second];
  open_.erase(open);
  function_ = operation.function;
  if (function_ == Function::kTransaction) return EndTransaction(event, operation, type, at);
  if (event[Field::kF] && FunctionNamed(event[Field::kF]->text) != operation.function)
    return Problem(Field::kF, "want " + std::string(consistency::NameOf(operation.function)) + ", which line " +
                                  std::to_string(operation.line) + " called, got " + InWords(*event[Field::kF]));
  if (type != "info") {
    operation.returned = at;
    operation.outcome = type == "ok" ? Outcome::kOk : Outcome::kRefused;
  }
  if (!Answers(function_)) return ReadChosenValue(event, operation);
  if (type != "ok") return absl::OkStatus();
  if (!event[Field::kValue] && function_ != Function::kAcquire)
    return Problem(Field::kValue, "missing; want the value that the " +
                                      std::string(consistency::NameOf(operation.function)) +
                                      " gave, nil if there was nothing");
  std::uint32_t key = 0;
  Content content;
  if (absl::Status read = ReadContent(event, key, content); !read.ok()) return read;
  operation.result = ArgumentOf(function_, ValueOf(content));
  if (function_ == Function::kDrain && content.is_set) operation.argument = to_.history.values.String("unordered");
  return absl::OkStatus();
}

// A client or its store may choose a value after the call, which then has nil. Any outcome may name that value. But the
// value of an :info or :fail may also be an error, such as :timed-out.
absl::Status HistoryEvents::ReadChosenValue(const Event& event, Operation& operation) {
  Values& values = to_.history.values;
  const auto is_null = [&](ValueId value) { return values.kind(value) == Values::Kind::kNull; };
  const bool is_pair = keys_ == Keys::kUndecided, is_cas = function_ == Function::kCas;
  const bool is_open = is_null(is_pair ? values.list(operation.argument)[1] : operation.argument) ||
                       (is_cas && is_null(operation.expected));
  if (!is_open || !event[Field::kValue] || (is_pair && PairAt(ValueReader(event)) == Pair::kNone))
    return absl::OkStatus();
  const bool may_be_error = operation.outcome != Outcome::kOk || is_cas;
  if (may_be_error && !KeepsKey(event, operation)) return absl::OkStatus();
  std::uint32_t key = 0;
  Content content;
  if (absl::Status read = ReadContent(event, key, content); !read.ok()) return may_be_error ? absl::OkStatus() : read;
  // A read shows only the concatenation of appended strings, so it cannot confirm one.
  if (operation.outcome != Outcome::kOk && function_ != Function::kAppend)
    late_values_[static_cast<std::size_t>(&operation - to_.history.operations.data())] = {operation.argument,
                                                                                          operation.expected, is_pair};
  if (!is_cas) {
    operation.argument = is_pair ? ValueOf(content) : ArgumentOf(function_, ValueOf(content));
  } else if (content.elements.size() == 2) {
    operation.expected = Flat(content.elements[0]);
    operation.argument = Flat(content.elements[1]);
  }
  return absl::OkStatus();
}

// An error such as [:timeout "x"] looks like a pair of another key.
bool HistoryEvents::KeepsKey(const Event& event, const Operation& operation) {
  if (keys_ == Keys::kNotInValues) return true;
  EdnReader in = ValueReader(event);
  if (PairAt(in) == Pair::kNone) return false;
  in.Next();
  const Piece first = in.Next();
  if (keys_ == Keys::kInValues) {
    const absl::StatusOr<std::string> name = ReadText(first);
    return name.ok() && *name == to_.history.keys[operation.key];
  }
  const absl::StatusOr<ValueId> key = ReadValue(in, first, 1);
  return key.ok() && *key == to_.history.values.list(operation.argument)[0];
}

// A late value with text is an error, unless another operation has that value too.
void HistoryEvents::DropErrorValues() {
  if (late_values_.empty()) return;
  Values& values = to_.history.values;
  std::vector<Operation>& operations = to_.history.operations;
  std::vector<bool> is_used(values.size());
  for (std::size_t i = 0; i < operations.size(); ++i) {
    const Operation& other = operations[i];
    if (late_values_.contains(i)) continue;
    for (const ValueId value : {other.argument, other.expected, other.result}) is_used[value] = true;
    if (values.kind(other.result) != Values::Kind::kList) continue;
    for (const ValueId element : values.list(other.result)) is_used[element] = true;
  }
  const auto is_error = [&](ValueId value) { return !is_used[value] && HasText(values, value); };
  for (const auto& [index, call] : late_values_) {
    Operation& operation = operations[index];
    if (!is_error(operation.argument) && !is_error(operation.expected)) continue;
    operation.expected = call.expected;
    operation.argument =
        call.is_pair && keys_ == Keys::kInValues ? values.Null() : ArgumentOf(operation.function, call.argument);
  }
}

EdnReader HistoryEvents::ValueReader(const Event& event) const {
  return EdnReader(event[Field::kValue] ? record_->text.substr(event.value_at) : "");
}

absl::Status HistoryEvents::ReadKafka(const Event& event, std::uint32_t process, std::int64_t at) {
  keys_ = Keys::kNotInValues;
  function_ = Function::kSend;
  absl::Status of_values;
  const auto read_value = [&](EdnReader& in, Piece first) {
    const absl::StatusOr<ValueId> value = ReadValue(in, first, 1);
    of_values.Update(value.status());
    return value.ok() ? std::optional(*value) : std::nullopt;
  };
  const std::string problem = kafka_->Read({event.TextOf(Field::kType), event.TextOf(Field::kF), ValueReader(event),
                                            process, at, record_->number, event.TextOf(Field::kSeek) == "true"},
                                           read_value);
  return !of_values.ok() || problem.empty() ? of_values : Problem(problem);
}

// ---- Transactions ----

bool HistoryEvents::MayStandAlone(const Event& event) const {
  if (!to_.allows_omissions || kafka_ || !IsEventType(event.TextOf(Field::kType))) return false;
  return HasSteps(event) || event.TextOf(Field::kF) == "txn" ||
         (!event[Field::kF] && to_.omissions && to_.omissions->calls);
}

// An event that no process pairs with another. A call counts only if no outcome has the same first write.
absl::Status HistoryEvents::ReadAlone(const Event& event, std::uint32_t process, std::int64_t at) {
  keys_ = Keys::kNotInValues;
  function_ = Function::kTransaction;
  const std::string_view type = event.TextOf(Field::kType);
  Operation transaction{.process = process,
                        .function = function_,
                        .outcome = Outcome::kUnknown,
                        .key = to_.KeyOf(""),
                        .called = at,
                        .line = record_->number};
  absl::Status read = type == "invoke" ? ReadSteps(event, transaction) : EndTransaction(event, transaction, type, at);
  if (!read.ok()) return read;
  PairAlone(transaction, type);
  return absl::OkStatus();
}

// A :fail without steps belongs to the only pending call.
void HistoryEvents::PairAlone(const Operation& transaction, std::string_view type) {
  const auto steps = to_.history.StepsOf(transaction);
  const auto step = std::ranges::find_if(steps, [](const auto& one) { return one.function != Function::kRead; });
  const auto write = step == steps.end() ? std::nullopt : std::optional(FirstWrite{step->key, step->value});
  if (type == "invoke") {
    calls_overlap_ = ++pending_alone_ > 1;
    latest_write_ = write;
    if (write) unpaired_[*write] = transaction;
    return;
  }
  if (pending_alone_ > 0) --pending_alone_;
  if (write) unpaired_.erase(*write);
  const std::optional<FirstWrite> latest = std::exchange(latest_write_, std::nullopt);
  Operation& outcome = to_.history.operations.emplace_back(transaction);
  if (type != "fail" || !steps.empty()) return;
  if (calls_overlap_) {
    unclear_failure_ = transaction.line;
  } else if (latest) {
    outcome.first_step = unpaired_.at(*latest).first_step;
    outcome.steps = unpaired_.at(*latest).steps;
    unpaired_.erase(*latest);
  }
}

absl::Status HistoryEvents::EndTransaction(const Event& event, Operation& transaction, std::string_view type,
                                           std::int64_t at) {
  if (type != "info") {
    transaction.returned = at;
    transaction.outcome = type == "ok" ? Outcome::kOk : Outcome::kRefused;
  }
  if (type != "ok") {
    const auto lacks_value = [&](const consistency::Step& step) {
      return step.function != Function::kRead && to_.history.values.kind(step.value) == Values::Kind::kNull;
    };
    const bool is_open = transaction.steps == 0 || std::ranges::any_of(to_.history.StepsOf(transaction), lacks_value);
    return is_open && HasSteps(event) ? ReadSteps(event, transaction) : absl::OkStatus();
  }
  if (!event[Field::kValue] || event[Field::kValue]->kind == Kind::kNull)
    return Problem(Field::kValue, "missing; want the steps, with the results of the reads");
  return ReadSteps(event, transaction);
}

// The steps of an outcome replace those of the call.
absl::Status HistoryEvents::ReadSteps(const Event& event, Operation& transaction) {
  if (!event[Field::kValue] || event[Field::kValue]->kind == Kind::kNull) return absl::OkStatus();
  EdnReader in(record_->text);
  in.GoTo(event.value_at);
  if (const Piece open = in.Next(); !open.Is("[") && !open.Is("("))
    return Problem(Field::kValue, std::string(kWantSteps));
  std::vector<consistency::Step>& steps = to_.history.steps;
  const auto first = static_cast<std::uint32_t>(steps.size());
  for (Piece open = in.Next(); open.kind != Kind::kClose; open = in.Next()) {
    const absl::StatusOr<consistency::Step> step =
        open.Is("[") || open.Is("(") ? ReadStep(in) : Problem(Field::kValue, std::string(kWantSteps));
    if (!step.ok()) return step.status();
    steps.push_back(*step);
  }
  const auto count = static_cast<std::uint32_t>(steps.size()) - first;
  if (std::exchange(transaction.steps, count) != count) {
    transaction.first_step = first;
  } else {
    std::copy(steps.begin() + first, steps.end(), steps.begin() + transaction.first_step);
    steps.resize(first);
  }
  return absl::OkStatus();
}

// After its opening bracket. The call of a read may lack the value.
absl::StatusOr<consistency::Step> HistoryEvents::ReadStep(EdnReader& in) {
  const Piece name = in.Next();
  const std::optional<Function> function = IsWord(name) ? StepNamed(name.text) : std::nullopt;
  if (!function) return Problem(Field::kValue, std::string(kWantSteps) + ", got " + InWords(name));
  const Piece key = in.Next();
  if (key.kind == Kind::kClose) return Problem(Field::kValue, std::string(kWantSteps));
  const absl::StatusOr<std::string> text = ReadText(key);
  if (!text.ok()) return text.status();
  consistency::Step step{*function, to_.KeyOf(*text)};
  const Piece first = in.Next();
  if (first.kind == Kind::kClose && *function == Function::kRead) return step;
  const absl::StatusOr<ValueId> value =
      first.kind == Kind::kClose ? Problem(Field::kValue, std::string(kWantSteps)) : ReadValue(in, first, 1);
  if (!value.ok()) return value.status();
  if (in.Next().kind != Kind::kClose) return Problem(Field::kValue, std::string(kWantSteps));
  step.value = *value;
  return step;
}

absl::Status HistoryEvents::Finish() {
  if (kafka_) kafka_->Finish();
  for (const auto& [write, call] : unpaired_) {
    if (call.line < unclear_failure_)
      return absl::InvalidArgumentError(
          name_ + ":" + std::to_string(unclear_failure_) +
          ": value: this failure fits several calls; want its steps, or a process in each event");
    to_.history.operations.push_back(call);
  }
  if (keys_ == Keys::kUndecided) Settle(Keys::kNotInValues);
  DropErrorValues();
  if (last_index_ || !timed_ || ascending_) return absl::OkStatus();
  std::vector<std::uint32_t> order(times_.size());
  std::iota(order.begin(), order.end(), 0u);
  std::stable_sort(order.begin(), order.end(), [&](std::uint32_t a, std::uint32_t b) { return times_[a] < times_[b]; });
  std::vector<std::int64_t> places(order.size());
  for (std::size_t i = 0; i < order.size(); ++i) places[order[i]] = static_cast<std::int64_t>(i);
  for (Operation& operation : to_.history.operations) {
    operation.called = places[static_cast<std::size_t>(operation.called)];
    if (operation.outcome == Outcome::kUnknown) continue;
    operation.returned = places[static_cast<std::size_t>(operation.returned)];
    if (operation.returned < operation.called)
      return absl::InvalidArgumentError(name_ + ":" + std::to_string(operation.line) +
                                        ": time: the call is later than its outcome; want times of one clock");
  }
  return absl::OkStatus();
}

// ---- Keys and values ----

absl::Status HistoryEvents::DecideKeys(const Event& event, Function function) {
  if (keys_ == Keys::kInValues || (keys_ == Keys::kNotInValues && !Answers(function))) return absl::OkStatus();
  EdnReader in(record_->text);
  in.GoTo(event.value_at);
  const Pair pair = event[Field::kValue] && !event[Field::kKey] ? PairAt(in) : Pair::kNone;
  const bool asks = Answers(function) && pair == Pair::kWithNull;
  if (keys_ == Keys::kNotInValues) {
    return asks ? Problem(Field::kValue,
                          "this looks like [key nil], but the events before it have no keys; want them "
                          "in all values or in none")
                : absl::OkStatus();
  }
  if (asks || (function == Function::kCas && pair == Pair::kWithList)) {
    Settle(Keys::kInValues);
  } else if (pair == Pair::kNone || Answers(function) || function == Function::kCas) {
    Settle(Keys::kNotInValues);
  }
  return absl::OkStatus();
}

// Fixes the key format and converts the earlier operations, all of which wrote pairs.
void HistoryEvents::Settle(Keys keys) {
  keys_ = keys;
  Values& values = to_.history.values;
  for (Operation& operation : to_.history.operations) {
    if (keys == Keys::kInValues) {
      const std::vector<ValueId> pair = values.list(operation.argument);
      const bool text = values.kind(pair[0]) == Values::Kind::kString;
      operation.key = to_.KeyOf(text ? values.string(pair[0]) : values.Text(pair[0]));
      operation.argument = pair[1];
    } else {
      operation.key = to_.KeyOf("");
    }
    operation.argument = ArgumentOf(operation.function, operation.argument);
  }
}

absl::Status HistoryEvents::ReadContent(const Event& event, std::uint32_t& key, Content& content) {
  const bool has_value = event[Field::kValue].has_value();
  EdnReader in(record_->text);
  in.GoTo(event.value_at);
  if (keys_ != Keys::kInValues) {
    const absl::StatusOr<std::string> name = event[Field::kKey] ? ReadText(*event[Field::kKey]) : std::string();
    if (!name.ok()) return name.status();
    if (keys_ == Keys::kNotInValues) key = to_.KeyOf(*name);
    content.value = to_.history.values.Null();
    return has_value ? ReadContent(in, content) : absl::OkStatus();
  }
  if (!has_value || PairAt(in) == Pair::kNone)
    return Problem(Field::kValue, "want [key value], as in the events before it");
  in.Next();
  const absl::StatusOr<std::string> name = ReadText(in.Next());
  if (!name.ok()) return name.status();
  key = to_.KeyOf(*name);
  return ReadContent(in, content);
}

absl::Status HistoryEvents::ReadContent(EdnReader& in, Content& content) {
  Piece piece = in.Next();
  content.is_list = piece.kind == Kind::kOpen && !piece.Is("{");
  content.is_set = piece.Is("#{");
  if (!content.is_list) {
    const absl::StatusOr<ValueId> value = ReadValue(in, piece, 0);
    if (value.ok()) content.value = *value;
    return value.status();
  }
  for (piece = in.Next(); piece.kind != Kind::kClose; piece = in.Next()) {
    const absl::StatusOr<ValueId> value = ReadValue(in, piece, 1);
    if (!value.ok()) return value.status();
    content.elements.push_back(*value);
  }
  return absl::OkStatus();
}

absl::StatusOr<ValueId> HistoryEvents::ReadValue(EdnReader& in, Piece piece, int depth) {
  Values& values = to_.history.values;
  if (piece.kind == Kind::kNull) return values.Null();
  if (piece.kind == Kind::kNumber) {
    const std::optional<std::int64_t> number = IntegerOf(piece.text);
    if (number) return values.Integer(*number);
  }
  if (piece.kind != Kind::kOpen) {
    const absl::StatusOr<std::string> text = ReadText(piece);
    if (!text.ok()) return text.status();
    return values.String(*text);
  }
  const bool of_bank = function_ == Function::kTransfer || (function_ == Function::kRead && depth == 0);
  if (piece.Is("{") && of_bank) return ReadMap(in);
  if (piece.Is("{")) return Problem(Field::kValue, "want nil, a number, text or a list of these, got a map");
  if (depth == kDeepestValue) return Problem(Field::kValue, "lists are nested deeper than 8 levels");
  std::vector<ValueId> elements;
  for (piece = in.Next(); piece.kind != Kind::kClose; piece = in.Next()) {
    absl::StatusOr<ValueId> element = ReadValue(in, piece, depth + 1);
    if (!element.ok()) return element;
    elements.push_back(*element);
  }
  return values.List(elements);
}

// Jepsen's bank: {:from 1, :to 0, :amount 7} becomes [1 0 7], and {0 40, 1 60} becomes the balances by account.
absl::StatusOr<ValueId> HistoryEvents::ReadMap(EdnReader& in) {
  if (!to_.reads_maps) return Problem(Field::kValue, "got a map, which only --model bank reads");
  const bool transfers = function_ == Function::kTransfer;
  const std::string want = transfers ? "want a map with from, to and amount" : "want a map of accounts to balances";
  std::map<std::pair<std::optional<std::int64_t>, std::string_view>, ValueId> entries;  // numbers sort by value
  for (Piece name = in.Next(); name.kind != Kind::kClose; name = in.Next()) {
    if (name.kind == Kind::kOpen) return Problem(Field::kValue, want);
    const Piece piece = in.Next();
    if (piece.kind == Kind::kClose) return Problem(Field::kValue, want);
    if (transfers && name.text != "from" && name.text != "to" && name.text != "amount") {
      in.Skip(piece);
      continue;
    }
    if (piece.kind == Kind::kOpen) return Problem(Field::kValue, want);
    const std::optional<std::int64_t> number = IntegerOf(piece.text);  // also a quoted one
    absl::StatusOr<ValueId> value = number ? to_.history.values.Integer(*number) : ReadValue(in, piece, 1);
    if (!value.ok()) return value;
    if (!entries.try_emplace({IntegerOf(name.text), name.text}, *value).second)
      return Problem(Field::kValue, InWords(name) + " is here for the second time; keep one");
  }
  std::vector<ValueId> elements;
  elements.reserve(entries.size());
  for (const auto& [name, value] : entries) elements.push_back(value);
  if (transfers && elements.size() != 3) return Problem(Field::kValue, want);
  if (transfers) std::rotate(elements.begin(), elements.begin() + 1, elements.end());  // "amount" sorts first
  return to_.history.values.List(elements);
}

absl::StatusOr<std::string> HistoryEvents::ReadText(Piece piece) const {
  if (piece.kind == Kind::kOpen) return Problem(Field::kKey, "want a name or a number, got " + InWords(piece));
  if (!core::IsUtf8(piece.text)) return Problem("not UTF-8: " + InWords(piece));
  if (piece.kind != Kind::kText || piece.text.find('\\') == piece.text.npos) return std::string(piece.text);
  const std::string quoted = "\"" + std::string(piece.text) + "\"";
  tracing::JsonReader in(quoted, name_, record_->line);
  std::string text = in.ReadString();
  if (!in.ok()) return Problem("want text with the escapes of JSON, got " + InWords(piece));
  return text;
}

// The value as it was read, with nested lists.
ValueId HistoryEvents::ValueOf(const Content& content) {
  return content.is_list ? to_.history.values.List(content.elements) : content.value;
}

// Lists in a history do not nest. Elements are only compared, so an inner list becomes its text.
ValueId HistoryEvents::AsElement(ValueId value) {
  Values& values = to_.history.values;
  return values.kind(value) == Values::Kind::kList ? values.String(values.Text(value)) : value;
}

ValueId HistoryEvents::Flat(ValueId value) {
  Values& values = to_.history.values;
  if (values.kind(value) != Values::Kind::kList) return value;
  std::vector<ValueId> elements = values.list(value);
  const auto is_list = [&](ValueId element) { return values.kind(element) == Values::Kind::kList; };
  if (std::none_of(elements.begin(), elements.end(), is_list)) return value;
  for (ValueId& element : elements) element = AsElement(element);
  return values.List(elements);
}

// An argument that is added to a list or a set must equal the element that a later read returns.
ValueId HistoryEvents::ArgumentOf(Function function, ValueId value) {
  Values& values = to_.history.values;
  // An enqueued list stays a list, so it must stay one in a drain too.
  if (function == Function::kDrain && values.kind(value) == Values::Kind::kList) {
    std::vector<ValueId> elements = values.list(value);
    for (ValueId& element : elements) element = Flat(element);
    return values.List(elements);
  }
  const bool is_element = function == Function::kAdd || function == Function::kRemove || function == Function::kAppend;
  return is_element ? AsElement(value) : Flat(value);
}

}  // namespace tools
