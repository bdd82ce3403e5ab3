// The workloads of Maelstrom (github.com/jepsen-io/maelstrom), for nodes that were written for it.
//
// The engine's clients choose the time, node and key of each request, and whether it reads. Elements and written values
// are unique, so that each read names its write. They are small too, since many nodes keep them in 32 bits.
#include "tools/programs/workload.h"

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "invariants/maelstrom/as_calls.h"
#include "invariants/maelstrom/final_reads.h"
#include "invariants/workloads/workload.h"
#include "protocols/core/check.h"
#include "sim/liveness/time_bounds.h"
#include "sim/programs/report.h"
#include "tools/binding/workloads/final_read_rules.h"
#include "tools/programs/maelstrom/member.h"
#include "tools/programs/maelstrom/services.h"
#include "tools/programs/maelstrom/spread_meter.h"

namespace tools::programs {
namespace maelstrom {
namespace {

class ServiceNode final : public Behaviour {
 public:
  ServiceNode(Host& host, Router& router) : host_(host), router_(router) {}

  void Start() override {}
  void OnMessage(std::uint32_t, const Message& message) override {
    const std::string& text = std::get<Line>(message).text;
    received_ += text.size();
    if (received_ > kMostBytes) throw sim::programs::Unsupported("runs the services, and gets over 1 GiB of requests");
    try {
      const Envelope request = ReadEnvelope(text);
      const auto draw = [this](std::uint64_t bound) { return host_.Draw(sim::programs::Topic::kSchedule, bound); };
      const std::string reply = LineOf(request.destination, request.source, services_.Serve(request, draw));
      router_.Route(reply, ReadEnvelope(reply), host_);
    } catch (const Malformed& malformed) {
      throw Misconfigured(std::string("runs the services, and cannot answer a forwarded request: ") + malformed.what());
    }
  }

 private:
  static constexpr std::uint64_t kMostBytes = std::uint64_t{1} << 30;  // bounds the stores

  Host& host_;
  Router& router_;
  Services services_;
  std::uint64_t received_ = 0;
};

// An invariant that checks nothing and only records.
template <class Record>
struct Recorder {
  Record* record;

  invariants::Ruling On(core::NodeId, const Call& f, core::TrueTime now) const {
    record->On(f, now);
    return invariants::Ruling::Noted();
  }
  invariants::Ruling On(core::NodeId node, const facts::OperationEnded& f, core::TrueTime now) const {
    record->On(node, f, now);
    return invariants::Ruling::Noted();
  }
  static core::Fingerprint fingerprint() { return {}; }
};
template <class Record>
using RecorderOf = invariants::internal::MonitorOf<Recorder<Record>, Call, facts::OperationEnded>;

struct CallRecord {
  Promises& promises;
  const sim::Plan& plan;
  invariants::workloads::Ledger ledger{};
  std::map<core::RequestId, core::ClientCall> open{};
  std::set<std::uint64_t> read_back{};  // the keys that were read after healing

  void On(const Call& f, core::TrueTime now) {
    const facts::CallBegan began = invariants::AsCall(f);
    ledger.On(began, now);
    promises.NoteTried(open[f.request] = began.call, now);
  }
  void On(core::NodeId node, const facts::OperationEnded& f, core::TrueTime now) {
    const std::uint32_t place = ledger.On(node, invariants::AsCall(f), now).front();
    const core::ClientCall call = open.extract(f.request).mapped();
    if (f.outcome != Outcome::kOk) return;
    promises.NoteAcknowledged(call, node, now);
    if (call.only_reads() && ledger.history().operations[place].called_ns >= plan.storm.count())
      read_back.insert(call.key);
  }
};

// Without run.settle, a run would end when its clients are served, before the final reads. The factor allows for faults
// whose effects outlast the storm.
void WaitForFinalReads(sim::Plan& plan) {
  auto programs = std::make_shared<sim::programs::ProgramsPlan>(*plan.programs);
  programs->settles_until_served = false;
  plan.programs = std::move(programs);
  plan.settle = 2 * std::max(sim::SettleNeeded(plan), invariants::FinalReads::kQuietTime);
}

std::string_view OperationName(Function function) {
  switch (function) {
    case Function::kWrite:
      return kWriteOperation;
    case Function::kCas:
      return kCasOperation;
    case Function::kAdd:
      return kAddOperation;
    case Function::kEcho:
      return "echo";
    case Function::kGenerate:
      return "generate";
    case Function::kRead:
    case Function::kFinalRead:
      break;
  }
  return kReadOperation;
}

class MaelstromWorkload final : public Workload {
 public:
  MaelstromWorkload(Setup& setup, const WorkloadKind& kind) : setup_(setup), kind_(kind), router_(kind, setup) {
    setup.nodes = setup.plan.nodes + 1;
    if (kind.eventual() && setup.plan.programs->settles_until_served) WaitForFinalReads(setup.plan);
    for (std::uint32_t node = 0; node < setup.plan.nodes; ++node) setup.evidence.AddMember(node);
    if (setup.plan.max_messages_per_operation != 0) setup.Announces<facts::MessagesCounted>();
    if (setup.plan.max_median_spread || setup.plan.max_spread) setup.Announces<facts::SpreadMeasured>();
    if (kind.object == Object::kModel) return;
    if (kind.object == Object::kSet) setup.observers.push_back(&measuring_);
    if (kind.object == Object::kRegisters) setup.evidence.WantWrite(setup.plan);
    if (AllMembersHeal(setup.plan))
      setup.evidence.SetRoll({kWriteOperation, kCasOperation, kReadOperation, "echo", "generate"});
    setup.Announces<Call, facts::OperationEnded>();
    if (kind.object == Object::kEcho) setup.Announces<facts::Echoed>();
    if (kind.object == Object::kIds) setup.Announces<facts::IdGenerated>();
    if (kind.object == Object::kSet) setup.Announces<facts::ServesSet>();
    if (kind.object == Object::kCounter) setup.Announces<facts::ServesCounter>();
    if (kind.object == Object::kRegisters) setup.Announces<facts::ServesRegisters>();
    if (kind.model.empty()) return;
    calls_.ledger = invariants::workloads::Ledger(consistency::FindModel(kind.model)->kind);
    setup.observers.push_back(&recorder_);
  }

  std::unique_ptr<Behaviour> MakeBehaviour(Host& host) override {
    if (host.node() < router_.members()) return std::make_unique<Member>(host, setup_.plan, router_);
    return std::make_unique<ServiceNode>(host, router_);
  }

  void Complete(Request& request, const sim::RequestDraw& draw) override {
    const bool after_healing = draw.client.probing;
    ++operations_;
    if (kind_.object == Object::kModel) return CompleteForModel(request, draw);
    Call& call =
        request.call.emplace<Call>(Call{{core::ClientId{draw.self}, draw.client.sequence}, FunctionOf(request, draw)});
    EvidenceLog::Task task{OperationName(call.function), core::Number(request.node), request.key};
    if (!after_healing && !setup_.plan.workload.sticky) task.member = Spread(task.member);
    if (kind_.object == Object::kRegisters) ReadBack(task, draw);
    if (!kind_.eventual()) task = setup_.evidence.Steer(task, draw);
    for (const Function function : {Function::kRead, Function::kWrite, Function::kCas}) {
      if (task.operation == OperationName(function)) call.function = function;
    }
    request.node = core::NodeId{task.member};
    setup_.evidence.Begin(call.request, task, after_healing);
    if (!HasFaults(setup_.plan)) setup_.evidence.AskedHealthy(core::Number(request.node));
    request.function.reset();
    if (kind_.object == Object::kRegisters) call.key = task.key;
    if (call.function == Function::kCas) call.expected = router_.LastSeen(call.key);
    if (call.function != Function::kRead) call.value = ValueOf(draw);
  }

  void AtEnd(TellFact tell) override {
    tell(facts::kNobody,
         facts::MessagesCounted{router_.messages_of_servers(), operations_, setup_.plan.max_messages_per_operation});
    tell(facts::kNobody, spread_.Measure(setup_.plan));
  }

  void Finish(sim::Report& report) override {
    const facts::SpreadMeasured spread = spread_.Measure(setup_.plan);
    report.programs->maelstrom = {
        router_.messages_of_servers(), operations_, spread.elements, spread.median, spread.longest,
        spread.between_reads};
    if (setup_.job.options.history != nullptr && kind_.object != Object::kModel)
      *setup_.job.options.history = {calls_.ledger.history(), {}};
    if (kind_.object == Object::kIds) calls_.promises.AddTo(report);
    if (kind_.model.empty() || kind_.object == Object::kModel) return;
    calls_.promises.AddTo(report, [this](const Promises::FaultTimes& fault) {
      return invariants::workloads::FindWorkload(kind_.model)->count_kept(calls_.ledger.history(), fault);
    });
  }

 private:
  // Before its probe, client 0 reads each kept key. Linearizability needs that through only one node.
  void ReadBack(EvidenceLog::Task& task, const sim::RequestDraw& draw) {
    draw.client.pause.reset();
    const std::vector<std::uint64_t>& kept = calls_.promises.kept_keys();
    const auto unread =
        std::ranges::find_if(kept, [this](std::uint64_t key) { return !calls_.read_back.contains(key); });
    if (draw.self != 0 || !draw.client.probing || unread == kept.end()) return;
    draw.client.probing = false;
    draw.client.pause = FinalReadRules::PauseAfter(std::exchange(last_read_back_, *unread) != *unread, {});
    task = {kReadOperation, task.member, *unread};
  }

  void CompleteForModel(Request& request, const sim::RequestDraw& draw) {
    if (!draw.client.probing && !setup_.plan.workload.sticky)
      request.node = core::NodeId{Spread(core::Number(request.node))};
    CompleteCall(setup_, request, draw);
    if (!HasFaults(setup_.plan)) setup_.evidence.AskedHealthy(core::Number(request.node));
  }

  // Maelstrom has a client for each node. Here clients may be fewer, so a neglected node gets the request.
  std::uint32_t Spread(std::uint32_t drawn) {
    constexpr std::uint64_t kLead = 4;
    const auto least = static_cast<std::uint32_t>(std::ranges::min_element(asked_) - asked_.begin());
    const std::uint32_t member = asked_[drawn] >= 2 * asked_[least] + kLead ? least : drawn;
    ++asked_[member];
    return member;
  }

  [[nodiscard]] Function FunctionOf(const Request& request, const sim::RequestDraw& draw) const {
    if (kind_.object == Object::kEcho) return Function::kEcho;
    if (kind_.object == Object::kIds) return Function::kGenerate;
    if (request.function == facts::Operation::kRead) return Function::kRead;
    if (kind_.object == Object::kRegisters) return draw(2) == 0 ? Function::kWrite : Function::kCas;
    return draw.client.probing ? Function::kRead : Function::kAdd;  // the time after the storm stays quiet
  }

  [[nodiscard]] std::int64_t ValueOf(const sim::RequestDraw& draw) const {
    constexpr std::int64_t kLargestDelta = 4;  // src/maelstrom/workload/pn_counter.clj
    if (kind_.object == Object::kCounter)
      return kind_.least_delta + static_cast<std::int64_t>(draw(kLargestDelta - kind_.least_delta + 1));
    return static_cast<std::int64_t>(draw.client.sequence * setup_.plan.workload.clients + draw.self);
  }

  Setup& setup_;
  const WorkloadKind& kind_;
  Router router_;
  std::vector<std::uint64_t> asked_ = std::vector<std::uint64_t>(router_.members());  // during the storm
  CallRecord calls_{setup_.own_promises, setup_.plan};
  RecorderOf<CallRecord> recorder_{Recorder<CallRecord>{&calls_}};
  std::optional<std::uint64_t> last_read_back_;
  SpreadMeter spread_;
  RecorderOf<SpreadMeter> measuring_{Recorder<SpreadMeter>{&spread_}};
  std::uint64_t operations_ = 0;
};

}  // namespace
}  // namespace maelstrom

std::unique_ptr<Workload> MakeMaelstromWorkload(Setup& setup) {
  const maelstrom::WorkloadKind* kind = maelstrom::WorkloadOf(setup.plan);
  CHECK(kind != nullptr);
  return std::make_unique<maelstrom::MaelstromWorkload>(setup, *kind);
}

}  // namespace tools::programs
