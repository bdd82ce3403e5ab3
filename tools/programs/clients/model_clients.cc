// Servers with client programs that perform the calls of `workload.model` (docs/servers/workloads.md has their lines).
#include <optional>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "tools/programs/clients/call_json.h"
#include "tools/programs/clients/client_program.h"

namespace tools::programs {
namespace {

class ModelClient final : public ClientProgram {
 public:
  ModelClient(Host& host, Setup& setup) : ClientProgram(host, setup), driver_(*setup.driver) {}

 private:
  using Function = core::ClientCall::Function;
  using Outcome = core::ClientResult::Outcome;

  static const core::ClientCall& CallOf(const Task& task) { return std::get<core::ClientCall>(task.request.call); }

  static std::string ArgumentsOf(const core::ClientCall& call) {
    if (call.function == Function::kTxn) return absl::StrCat(R"("value":)", StepsJson(call));
    if (call.has_steps())
      return absl::StrCat(R"("key":)", call.steps.front().key, R"(,"offset":)", call.steps.front().value);
    if (call.function == Function::kRead && call.second != 0) return absl::StrCat(R"("accounts":)", call.second);
    std::string text = absl::StrCat(R"("key":)", call.key);
    if (call.function == Function::kCas) absl::StrAppend(&text, R"(,"expected":)", call.second);
    if (call.function == Function::kTransfer) absl::StrAppend(&text, R"(,"to":)", call.second);
    if (call.function != Function::kRead && call.function != Function::kDequeue)
      absl::StrAppend(&text, R"(,"value":)", call.value);
    if (call.function == Function::kRelease) absl::StrAppend(&text, R"(,"token":)", call.second);
    return text;
  }

  [[nodiscard]] bool IsReadyAfterRead() const {
    return sim::programs::QuirksOf(plan()).is_ready_after_read && driver_.Look(0).function != Function::kDequeue;
  }

  Request FirstRequest() override {
    if (IsReadyAfterRead()) return {.call = driver_.Look(0)};
    if (!next_first_) next_first_ = driver_.NextBeforeStorm();
    return {.call = *std::exchange(next_first_, std::nullopt)};
  }

  bool EndFirst(const Task& task, const Reply& reply) override {
    if (IsReadyAfterRead()) return false;
    driver_.End(task.id, result_, reply.node, task.heard_from.has_value());
    next_first_ = driver_.NextBeforeStorm();
    return next_first_.has_value();
  }

  std::string Begin(const Task& task) override {
    const core::ClientCall& call = CallOf(task);
    if (task.id.sequence != 0 || !IsReadyAfterRead()) driver_.Begin(task.id, call);
    result_ = {};
    value_ = Value::kMissing;
    return absl::StrCat(R"("f":")", std::string(core::ClientCall::NameOf(call.function)), R"(",)", ArgumentsOf(call));
  }

  void ReadField(const Task& task, std::string_view name, tracing::JsonReader& in) override {
    const core::ClientCall& call = CallOf(task);
    if (name == "offset" && call.function == Function::kPoll) {
      result_.values = {in.ReadInt64()};
      return;
    }
    if (name != "value") return in.Skip();
    value_ = in.Peek() == tracing::JsonReader::Kind::kNull ? Value::kNull : Value::kData;
    if (in.Peek() == tracing::JsonReader::Kind::kBool) {
      value_ = in.ReadBool() ? Value::kTrue : Value::kFalse;
    } else if (call.function == Function::kTxn && value_ == Value::kData) {
      result_.of_steps = ReadSteps(in, call);
    } else if (call.function == Function::kPoll) {
      result_.of_steps = {ReadEntries(in)};
    } else {
      result_.values = ReadNumbers(in);
    }
  }

  // Empty: an "ok" may have this value.
  [[nodiscard]] std::string_view WhyValueIsWrong(Function function) const {
    const bool is_bool = value_ == Value::kTrue || value_ == Value::kFalse, is_number = result_.values.size() == 1;
    switch (function) {
      case Function::kRead:
      case Function::kDequeue:
      case Function::kPoll:
        return is_bool || value_ == Value::kMissing ? R"(this result needs "value": the data found, or null)" : "";
      case Function::kTxn:
        return value_ == Value::kData ? "" : R"(a txn needs "value": its steps, with the results of the reads)";
      case Function::kSend:
        return is_number ? "" : R"(a send needs "value": the offset of its message)";
      case Function::kAcquire:
        if (plan().workload.model == "mutex") break;
        return is_number || value_ == Value::kFalse
                   ? ""
                   : R"(an acquire needs "value": a token, or false; without tokens, use the model mutex)";
      case Function::kCas:
      case Function::kRelease:
      case Function::kTransfer:
        break;
      default:
        return value_ == Value::kFalse ? R"(this operation cannot be denied; its type is "fail" if it had no effect)"
                                       : "";
    }
    return is_bool ? "" : R"(this result needs "value": true or false)";
  }

  std::string_view TakeFields(const Task& task, Reply& reply) override {
    const Function function = CallOf(task).function;
    if (!reply.ok()) {
      const bool names_element = function == Function::kDequeue && !reply.failed();
      result_ = {reply.failed() ? Outcome::kRefused : Outcome::kUnknown,
                 names_element ? result_.values : std::vector<std::int64_t>()};
      return "";
    }
    if (value_ == Value::kFalse) result_.outcome = Outcome::kDenied;
    if (function == Function::kWrite || function == Function::kAdd || function == Function::kEnqueue)
      result_.values.clear();
    return WhyValueIsWrong(function);
  }

  void End(const Task& task, const Reply& reply) override {
    driver_.End(task.id, result_, reply.node, task.heard_from.has_value());
    if (reply.ok()) host().Announce(facts::CallEnded{task.id, result_});
  }

  enum class Value : std::uint8_t { kMissing, kNull, kTrue, kFalse, kData };

  WorkloadDriver& driver_;
  std::optional<core::ClientCall> next_first_;
  core::ClientResult result_;  // of the current task
  Value value_ = Value::kMissing;
};

class ModelClientsWorkload final : public Workload {
 public:
  explicit ModelClientsWorkload(Setup& setup) : setup_(setup) { AddClientPrograms(setup); }

  std::unique_ptr<Behaviour> MakeBehaviour(Host& host) override {
    if (host.node() >= setup_.plan.nodes) return std::make_unique<ModelClient>(host, setup_);
    return std::make_unique<Program>(host, setup_.plan.programs->machines[host.node()]);
  }
  void Complete(Request& request, const sim::RequestDraw& draw) override { CompleteCall(setup_, request, draw); }

 private:
  Setup& setup_;
};

}  // namespace

std::unique_ptr<Workload> MakeModelClientsWorkload(Setup& setup) {
  return std::make_unique<ModelClientsWorkload>(setup);
}

}  // namespace tools::programs
