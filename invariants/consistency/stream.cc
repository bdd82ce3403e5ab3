#include "invariants/consistency/stream.h"

#include <algorithm>
#include <limits>
#include <map>
#include <utility>

#include "invariants/consistency/words.h"

namespace consistency {
namespace stream {
namespace {

bool IsInteger(const Values& values, ValueId value) { return values.kind(value) == Values::Kind::kInteger; }

bool IsEntries(const Values& values, ValueId list) {
  return values.kind(list) == Values::Kind::kList && std::ranges::all_of(values.list(list), [&](ValueId pair) {
           return values.kind(pair) == Values::Kind::kList && values.list(pair).size() == 2 &&
                  IsInteger(values, values.list(pair)[0]);
         });
}

// Null: there is none.
const char* ProblemOf(const Values& values, const Operation& operation) {
  const bool is_ok = operation.outcome == Outcome::kOk;
  if (operation.function == Function::kSend)
    return !is_ok || IsInteger(values, operation.result) ? nullptr : "want [message, offset] of a send";
  if (operation.function == Function::kCommitted)
    return operation.result == kNull || IsInteger(values, operation.result) ? nullptr : "want an offset or null";
  if (!IsInteger(values, operation.argument)) return "want an offset, an integer";
  if (operation.function == Function::kPoll && is_ok && !IsEntries(values, operation.result))
    return "want [offset, [[offset, message], …]] of a poll";
  return nullptr;
}

// The operations on one key. Each check returns false once it has found a violation.
class Log {
 public:
  explicit Log(const History& history) : history_(history), values_(history.values) {}

  void Add(const Operation& operation) {
    if (operation.function == Function::kSend) sends_[operation.argument] = &operation;
    operations_.push_back(&operation);
  }

  std::optional<Counterexample> Refute() {
    const auto all = [this](bool (Log::*check)(const Operation&), Function function) {
      return std::ranges::all_of(operations_, [&](const Operation* one) {
        return one->function != function || one->outcome != Outcome::kOk || (this->*check)(*one);
      });
    };
    const bool holds = all(&Log::LearnSend, Function::kSend) && all(&Log::LearnPoll, Function::kPoll) &&
                       all(&Log::CheckPoll, Function::kPoll) && all(&Log::CheckResumption, Function::kCommitted);
    return holds ? std::nullopt : std::optional(found_);
  }

  [[nodiscard]] std::uint64_t polled() const { return polled_; }

 private:
  struct Entry {
    ValueId message;
    const Operation* witness;
  };

  bool Found(const std::string& anomaly, const std::vector<const Operation*>& operations, const std::string& sentence) {
    for (const Operation* one : operations)
      found_.operations.push_back(static_cast<std::uint32_t>(one - history_.operations.data()));
    std::ranges::sort(found_.operations);
    found_.operations.erase(std::unique(found_.operations.begin(), found_.operations.end()), found_.operations.end());
    found_.sentences = {anomaly + ": " + sentence};
    found_.anomaly = anomaly;
    return false;
  }

  // "the poll of line 7"
  static std::string The(const Operation& operation) {
    return Words("the ", NameOf(operation.function), " of line ", operation.line);
  }
  [[nodiscard]] std::string Has(const Operation& witness, ValueId message, std::int64_t offset) const {
    return Words(The(witness), " has the message ", values_.Text(message), " at offset ", offset);
  }

  bool Learn(std::int64_t offset, ValueId message, const Operation& witness) {
    const Entry& known = entries_.try_emplace(offset, Entry{message, &witness}).first->second;
    if (known.message != message) {
      return Found("inconsistent offsets", {known.witness, &witness},
                   Words(Has(witness, message, offset), ", but ", The(*known.witness), " has ",
                         values_.Text(known.message), " there"));
    }
    const std::int64_t other = offsets_.try_emplace(message, offset).first->second;
    if (other == offset) return true;
    const Operation& first = *entries_.at(other).witness;
    return Found("repeat", {&first, &witness},
                 Words(Has(witness, message, offset), ", but ", The(first), " has it at offset ", other));
  }

  bool LearnSend(const Operation& send) {
    const std::int64_t offset = values_.integer(send.result);
    if (!Learn(offset, send.argument, send)) return false;
    const Operation* const before = std::exchange(last_sends_[send.process], &send);
    if (before == nullptr || !Precedes(*before, send) || values_.integer(before->result) < offset) return true;
    return Found(
        "reversal", {before, &send},
        Words(The(send), " got offset ", offset, ", after its process had got ", values_.integer(before->result)));
  }

  bool LearnPoll(const Operation& poll) {
    for (const ValueId pair : values_.list(poll.result)) {
      const std::int64_t offset = values_.integer(values_.list(pair)[0]);
      const ValueId message = values_.list(pair)[1];
      const auto send = sends_.find(message);
      if (send == sends_.end() || Precedes(poll, *send->second))
        return Found("garbage read", {&poll},
                     Words(Has(poll, message, offset), ", but nobody had sent it to this key"));
      if (send->second->outcome == Outcome::kRefused || send->second->outcome == Outcome::kFailed)
        return Found("aborted read", {send->second, &poll},
                     Words(Has(poll, message, offset), ", but ", The(*send->second), " had failed"));
      if (!Learn(offset, message, poll)) return false;
      ++polled_;
    }
    return true;
  }

  bool CheckPoll(const Operation& poll) {
    const std::int64_t from = values_.integer(poll.argument);
    auto next = entries_.lower_bound(from);
    for (const ValueId pair : values_.list(poll.result)) {
      const std::int64_t offset = values_.integer(values_.list(pair)[0]);
      if (next != entries_.end() && next->first == offset) {
        ++next;
        continue;
      }
      const std::string returns = Words(The(poll), " from offset ", from, " returns offset ", offset);
      if (offset < from) return Found("reversal", {&poll}, returns);
      if (next == entries_.end() || offset < next->first) {
        const std::int64_t last = std::prev(next)->first;
        return Found(offset == last ? "repeat" : "reversal", {&poll}, Words(returns, " after offset ", last));
      }
      return Found("gap", {next->second.witness, &poll},
                   Words(returns, " without offset ", next->first, " before it, but ",
                         Has(*next->second.witness, next->second.message, next->first)));
    }
    return true;
  }

  // A consumer that resumes at the committed offset must lose no message that nobody has processed.
  bool CheckResumption(const Operation& asked) {
    if (asked.result == kNull) return true;
    if (commits_.empty()) CollectCommits();
    const std::int64_t processed = std::prev(commits_.upper_bound(asked.returned))->second;
    const auto skipped = entries_.upper_bound(processed);
    if (skipped == entries_.end() || skipped->first >= values_.integer(asked.result)) return true;
    return Found("gap", {skipped->second.witness, &asked},
                 Words("line ", asked.line, " gets the committed offset ", values_.integer(asked.result),
                       ", but no consumer had committed offset ", skipped->first, " or a later one"));
  }

  void CollectCommits() {
    std::int64_t highest = std::numeric_limits<std::int64_t>::min();
    commits_[highest] = highest;
    for (const Operation* one : operations_) {
      if (one->function != Function::kCommit || one->outcome == Outcome::kRefused) continue;
      commits_[one->called] = highest = std::max(highest, values_.integer(one->argument));
    }
  }

  const History& history_;
  const Values& values_;
  std::vector<const Operation*> operations_;
  std::map<ValueId, const Operation*> sends_;
  std::map<std::uint32_t, const Operation*> last_sends_;  // by process
  std::map<std::int64_t, Entry> entries_;                 // by offset
  std::map<ValueId, std::int64_t> offsets_;               // by message
  std::map<std::int64_t, std::int64_t> commits_;          // by time: the highest offset until then
  std::uint64_t polled_ = 0;
  Counterexample found_;
};

}  // namespace
}  // namespace stream

absl::Status ValidateStream(const History& history) {
  std::map<std::pair<std::uint32_t, ValueId>, std::uint32_t> lines;  // by key and message
  for (const Operation& operation : history.operations) {
    if (const char* problem = stream::ProblemOf(history.values, operation))
      return Refused(operation.line, "value", problem);
    if (operation.function != Function::kSend) continue;
    const auto [first, is_new] = lines.try_emplace({operation.key, operation.argument}, operation.line);
    if (!is_new) {
      return Refused(
          operation.line, "value",
          Words("line ", first->second, " has sent this message already; want each message once for each key"));
    }
  }
  return absl::OkStatus();
}

Judgement CheckStream(const History& history) {
  std::map<std::uint32_t, stream::Log> logs;
  for (const Operation& operation : history.operations)
    logs.try_emplace(operation.key, history).first->second.Add(operation);
  Judgement judgement;
  judgement.judged =
      static_cast<std::uint64_t>(std::ranges::count(history.operations, Outcome::kOk, &Operation::outcome));
  std::uint64_t polled = 0;
  for (auto& [key, log] : logs) {
    if (!judgement.counterexample) judgement.counterexample = log.Refute();
    polled += log.polled();
  }
  judgement.verdict = judgement.counterexample ? Verdict::kViolated
                      : polled > 0             ? Verdict::kHolds
                                               : Verdict::kInconclusive;
  if (judgement.verdict == Verdict::kInconclusive) judgement.reason = "no poll returned a message";
  return judgement;
}

}  // namespace consistency
