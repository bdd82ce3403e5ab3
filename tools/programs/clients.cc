// Servers with client programs. The engine's clients generate and time operations, and these programs perform them.
//
// A client program has one operation at a time. If it is late, only the newest operation waits for it, and only until
// that one times out too. A program that stays stuck is restarted, as Jepsen replaces a crashed client.
#include <chrono>
#include <optional>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "protocols/tracing/json.h"
#include "tools/programs/console.h"
#include "tools/programs/final_reader.h"
#include "tools/programs/program.h"
#include "tools/programs/workload.h"

namespace tools::programs {
namespace {

// A client may apply its timeout to the connection and to the answer separately.
core::Duration StuckAfter(core::Duration timeout) { return 2 * timeout + std::chrono::seconds(1); }

struct ClientResult {
  std::optional<std::uint64_t> id;
  std::optional<Reply::Type> type;
  bool has_value = false;  // which may be null
  std::optional<std::uint64_t> value;
  std::string error;
};

Reply::Type ReadResultType(tracing::JsonReader& in) {
  const std::string word = in.ReadString();
  if (word == "ok") return Reply::Type::kOk;
  if (word == "fail") return Reply::Type::kFail;
  if (word != "info") in.Fail(R"(want "ok", "fail" or "info")");
  return Reply::Type::kInfo;
}

// Other keys are skipped, so a client may print the operation with its result added.
ClientResult ReadClientResult(tracing::JsonReader& in) {
  ClientResult result;
  in.ReplaceHalfSurrogates();
  in.BeginObject();
  while (const auto key = in.NextKey()) {
    result.has_value = result.has_value || *key == "value";
    const bool is_null = in.Peek() == tracing::JsonReader::Kind::kNull;
    if (*key == "id") {
      result.id = in.ReadUint64();
    } else if (*key == "type") {
      result.type = ReadResultType(in);
    } else if (*key == "value" && !is_null) {
      result.value = in.ReadUint64();
    } else if (*key == "error" && !is_null) {
      result.error = in.ReadString();
    } else {
      in.Skip();
    }
  }
  in.Finish();
  return result;
}

class ClientProgram final : public LineProgram {
 public:
  ClientProgram(Host& host, FinalReader& reader, Setup& setup)
      : LineProgram(host, setup.plan.programs->machines[host.node()]),
        reader_(reader),
        evidence_(setup.evidence),
        plan_(setup.plan),
        timeout_(plan_.workload.timeout) {}

  void Start() override {
    current_.reset();
    LineProgram::Start();
  }

  void Receive(std::uint32_t from, const sim::programs::Packet& packet) override {
    if (!packet.bytes.empty()) Hear(from);
    LineProgram::Receive(from, packet);
  }

  void OnRequest(core::RequestId id, const Request& request) override {
    RestartIfStuck();
    if (request.is_final) reader_.OnAsked(host().now());
    waiting_ = Task{id, request, host().now()};
    if (!current_) BeginWaiting();
  }

  // These writes have the id 0, and a key that the workload never uses.
  std::optional<std::string> TryFirstWrite() override {
    constexpr core::Duration kPause = std::chrono::milliseconds(100);
    RestartIfStuck();
    if (first_writes_.error && !current_ && host().now() >= first_writes_.ended + kPause) {
      const core::NodeId server{plan_.servers->first + first_writes_.count++ % plan_.servers->nodes};
      waiting_ = Task{{}, {facts::Operation::kWrite, plan_.workload.mix.keys, 1, server}, host().now()};
      BeginWaiting();
    }
    return first_writes_.error;
  }

 private:
  struct FirstWrites {
    std::uint32_t count = 0;
    core::TrueTime ended{};
    std::optional<std::string> error = "the client printed no result";
  };
  struct Task {
    core::RequestId id;
    Request request;
    core::TrueTime asked;
    std::optional<std::uint32_t> heard_from{};  // last; the server that was asked may redirect the client
  };

  void RestartIfStuck() {
    if (!current_ || host().now() - current_->asked < StuckAfter(timeout_)) return;
    host().Log(
        acts::Other{absl::StrCat("is restarted: it has printed no result for operation ", current_->id.sequence)});
    Kill();
    Start();
  }

  void Hear(std::uint32_t from) {
    if (ServesClients(plan_, from)) evidence_.Answered(from);
    if (!current_ || from >= plan_.nodes) return;
    current_->heard_from = from;
    if (current_->request.is_final) reader_.OnHeard(core::NodeId{from});
  }

  void Count(const Task& task, const Reply& reply) {
    const char* const without_text = reply.failed() ? R"("fail" without a text)" : R"("info" without a text)";
    if (!reply.ok())
      return evidence_.Failed(task.id, reply.error.empty() ? without_text : reply.error, task.heard_from.has_value());
    if (!task.heard_from) return evidence_.Failed(task.id, "the client said ok, but no server had sent it anything");
    evidence_.Acknowledged(task.id);
  }

  void BeginWaiting() {
    const std::optional<Task> task = std::exchange(waiting_, std::nullopt);
    if (!task) return;
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(task->asked + timeout_ - host().now()).count();
    if (left <= 0) return;
    current_ = task;
    const Request& request = task->request;
    const bool writes = request.function == facts::Operation::kWrite;
    const std::uint32_t node = core::Number(request.node);
    WriteLine(absl::StrCat(
        R"({"id":)", task->id.sequence, R"(,"f":")", writes ? "write" : "read", R"(","key":)", request.key,
        writes ? absl::StrCat(R"(,"value":)", request.value) : "", R"(,"node":"n)", node, R"(","address":")",
        sim::programs::IpText(sim::programs::IpOf(node, plan_.programs->machines.front().kernel.first_ip)),
        R"(","timeout":)", left / 1000, ".", absl::Dec(left % 1000, absl::kZeroPad3), R"(,"size":)",
        plan_.programs->value_size, "}"));
  }

  void OnLine(std::string_view line) override {
    if (line.empty()) return;
    tracing::JsonReader in(line, "result");
    ClientResult result = ReadClientResult(in);
    if (!in.ok()) Reject(line, std::string(in.status().message()) + "; logs belong on standard error");
    if (!result.id || !result.type) Reject(line, R"(a result needs "id" and "type")");
    if (!current_ || current_->id.sequence != *result.id) Reject(line, "no operation with this id is open");
    const bool has_read = result.type == Reply::Type::kOk && current_->request.function == facts::Operation::kRead;
    if (has_read && !result.has_value) Reject(line, R"(a read needs "value": a number, or null)");
    if (!has_read) result.value.reset();
    if (!result.error.empty()) host().Log(acts::EndsOperation{*result.id, Excerpt(result.error, kLongestRemark)});
    if (*result.id == 0) {
      first_writes_.ended = host().now();
      first_writes_.error = "the client's last error is \"" + Excerpt(result.error, kLongestRemark) + '"';
      if (result.type == Reply::Type::kOk && current_->heard_from) first_writes_.error.reset();
      return current_.reset();
    }
    if (result.type == Reply::Type::kOk && current_->heard_from)
      host().Replied(*current_->heard_from, *current_->request.function);
    Reply reply{*result.type, result.value, current_->request.node, std::move(result.error)};
    Count(*current_, reply);
    if (current_->request.is_final) reader_.OnResult(host(), current_->request, current_->asked, reply);
    host().Answer(current_->id, std::move(reply));
    current_.reset();
    BeginWaiting();
  }

  FinalReader& reader_;
  EvidenceLog& evidence_;
  const sim::Plan& plan_;
  core::Duration timeout_;
  std::optional<Task> current_;  // the program has it
  std::optional<Task> waiting_;
  FirstWrites first_writes_;
};

struct FactsForReader {
  FinalReader* reader = nullptr;

  template <class F>
  invariants::Ruling On(core::NodeId node, const F& f) {
    reader->On(node, f);
    return invariants::Ruling::Noted();
  }
  static core::Fingerprint fingerprint() { return {}; }
};

class ClientsWorkload final : public Workload {
 public:
  explicit ClientsWorkload(Setup& setup) : setup_(setup), plan_(setup.plan), reader_(setup.plan, setup.evidence) {
    if (plan_.workload.clients == 0) return;
    for (std::uint32_t node = 0; node < plan_.nodes; ++node) {
      if (ServesClients(plan_, node)) setup.evidence.AddMember(node);
    }
    setup.evidence.WantWrite(plan_);
    if (AllMembersHeal(plan_)) setup.evidence.SetRoll({kWriteOperation});  // the final reads have asked each for a read
    setup.Announces<facts::FinalValue, facts::FinalReadsMissed>();
    setup.observers.push_back(&observer_);
  }

  std::unique_ptr<Behaviour> MakeBehaviour(Host& host) override {
    if (host.node() >= plan_.nodes) return std::make_unique<ClientProgram>(host, reader_, setup_);
    return std::make_unique<Program>(host, plan_.programs->machines[host.node()]);
  }
  void Complete(Request& request, const sim::RequestDraw& draw) override {
    const bool after_healing = draw.client.probing;
    if (after_healing && setup_.open_operations > 0) {  // the cluster has not healed yet
      draw.client.probing = false;
      request.function = facts::Operation::kRead;
      return;
    }
    reader_.Complete(request, draw);
    const std::string_view drawn = request.function == facts::Operation::kWrite ? kWriteOperation : kReadOperation;
    if (reader_.HasMissed()) setup_.evidence.SetRoll({});
    const EvidenceLog::Task task = setup_.evidence.Steer({drawn, core::Number(request.node), request.key}, draw);
    request.function = task.operation == kWriteOperation ? facts::Operation::kWrite : facts::Operation::kRead;
    request.node = core::NodeId{task.member};
    request.key = task.key;
    setup_.evidence.Begin({core::ClientId{draw.self}, draw.client.sequence}, task, after_healing);
  }
  void AtEnd(TellFact tell) override { reader_.TellMissed(tell); }

 private:
  Setup& setup_;
  const sim::Plan& plan_;
  FinalReader reader_;
  invariants::internal::MonitorOf<FactsForReader, facts::Invoked, facts::Returned, facts::DiskBetrayed,
                                  facts::TimeToSettle, facts::InCore>
      observer_{FactsForReader{&reader_}};
};

}  // namespace

std::unique_ptr<Workload> MakeClientsWorkload(Setup& setup) {
  using sim::programs::Consistency;
  sim::Plan& plan = setup.plan;
  plan.workload.clients = setup.nodes - plan.nodes;
  plan.needs.request = StuckAfter(plan.workload.timeout);
  const Consistency consistency = plan.workload.clients > 0 ? plan.programs->consistency : Consistency::kNone;
  if (consistency == Consistency::kLinearizable) setup.promise = facts::Promise::kLinearizability;
  if (consistency == Consistency::kSequential) setup.promise = facts::Promise::kSequentialConsistency;
  return std::make_unique<ClientsWorkload>(setup);
}

}  // namespace tools::programs
