// Servers with client programs that read and write registers.
#include <optional>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "tools/programs/clients/client_program.h"
#include "tools/programs/clients/final_reader.h"

namespace tools::programs {
namespace {

class RegisterClient final : public ClientProgram {
 public:
  RegisterClient(Host& host, FinalReader& reader, Setup& setup) : ClientProgram(host, setup), reader_(reader) {}

  void OnRequest(core::RequestId id, const Request& request) override {
    if (request.is_final) reader_.OnAsked(host().now());
    ClientProgram::OnRequest(id, request);
  }

 private:
  // The workload never uses this key.
  Request FirstRequest() override { return {facts::Operation::kWrite, plan().workload.mix.keys, 1}; }

  std::string Begin(const Task& task) override {
    const Request& request = task.request;
    if (request.function == facts::Operation::kRead) return absl::StrCat(R"("f":"read","key":)", request.key);
    return absl::StrCat(R"("f":"write","key":)", request.key, R"(,"value":)", request.value);
  }

  void OnHeard(const Task& task) override {
    if (task.request.is_final) reader_.OnHeard(core::NodeId{*task.heard_from});
  }

  void ReadField(const Task& /*task*/, std::string_view name, tracing::JsonReader& in) override {
    has_value_ = has_value_ || name == "value";
    if (name != "value" || in.Peek() == tracing::JsonReader::Kind::kNull) return in.Skip();
    value_ = in.ReadUint64();
  }

  std::string_view TakeFields(const Task& task, Reply& reply) override {
    const bool has_value = std::exchange(has_value_, false);
    const std::optional<std::uint64_t> value = std::exchange(value_, std::nullopt);
    if (!reply.ok() || task.request.function != facts::Operation::kRead) return "";
    reply.value = value;
    return has_value ? "" : R"(a read needs "value": a number, or null)";
  }

  void End(const Task& task, const Reply& reply) override {
    if (task.request.is_final) reader_.OnResult(host(), task.request, task.asked, reply, task.heard_from.has_value());
  }

  FinalReader& reader_;
  bool has_value_ = false;  // which may be null
  std::optional<std::uint64_t> value_;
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
  explicit ClientsWorkload(Setup& setup) : setup_(setup), plan_(setup.plan), reader_(setup) {
    if (plan_.workload.clients == 0) return;
    setup.evidence.WantWrite(plan_);
    if (AllMembersHeal(plan_)) setup.evidence.SetRoll({kWriteOperation});  // the final reads have asked each for a read
    setup.Announces<facts::FinalValue, facts::FinalReadsMissed>();
    setup.observers.push_back(&observer_);
  }

  std::unique_ptr<Behaviour> MakeBehaviour(Host& host) override {
    if (host.node() >= plan_.nodes) return std::make_unique<RegisterClient>(host, reader_, setup_);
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
  void Finish(sim::Report& report) override {
    if (plan_.workload.clients > 0) reader_.CountPromises(report);
  }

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
  AddClientPrograms(setup);
  const Consistency consistency = plan.workload.clients > 0 ? plan.programs->consistency : Consistency::kNone;
  if (consistency == Consistency::kLinearizable) setup.promise = facts::Promise::kLinearizability;
  if (consistency == Consistency::kSequential) setup.promise = facts::Promise::kSequentialConsistency;
  return std::make_unique<ClientsWorkload>(setup);
}

}  // namespace tools::programs
