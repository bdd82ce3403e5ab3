#include "tools/workloads/workload_driver.h"

#include <algorithm>
#include <map>

#include "invariants/workloads/workload.h"
#include "tools/histories/history_recorder.h"
#include "tools/workloads/final_calls.h"

namespace tools {
namespace {

// Unless all servers heal, one of them may keep a write from the others for good.
FinalReadRules::Times TimesOfFinalCalls(const sim::Plan& plan, const WorkloadDriver::Options& options,
                                        std::string_view consistency) {
  const bool is_strict = consistency == "linearizable" || consistency == "strict-serializable";
  const core::Duration patience = plan.patience + (plan.nodes > 1 ? options.silence : core::Duration{});
  const core::Duration to_catch_up =
      plan.core == sim::Core::kAll ? std::max(patience, plan.workload.timeout) : core::Duration::max();
  return {options.time_for_reads, is_strict ? core::Duration{} : to_catch_up, plan.patience};
}

}  // namespace

class WorkloadDriver::State {
 public:
  State(const sim::Plan& plan, const Options& options)
      : plan_(plan),
        options_(options),
        judge_(JudgeOf(plan.workload)),
        generator_(judge_.workload->generate({plan.workload.clients, plan.workload.mix.keys, options.is_kafka})),
        final_calls_(*generator_, TimesOfFinalCalls(plan, options, judge_.consistency)) {}

  [[nodiscard]] std::string_view invariant() const { return judge_.workload->invariant; }

  invariants::Monitor& Attach(invariants::internal::Seats& seats) {
    seats_ = &seats;
    monitor_ = std::ranges::find(seats.seats(), invariant(), &invariants::internal::Seats::Seat::name)->monitor.get();
    TellMonitor(facts::kNobody, facts::WorkloadChosen{plan_.workload.model, plan_.workload.consistency});
    return observer_;
  }

  core::ClientCall Next(const sim::RequestDraw& draw, std::uint32_t& server) {
    draw.client.pause.reset();
    const core::RequestId id{core::ClientId{draw.self}, draw.client.sequence};
    if (!draw.client.probing) return Completed(draw.self, drawn_[id] = Draw(draw));
    if (draw.self != 0 || judge_.missed) return Look();
    std::optional<FinalCalls::Task> task = final_calls_.Next(seats_->now());
    latest_.reset();
    if (!task) {
      const facts::FinalReadsEnded ended{final_calls_.Missed()};
      TellMonitor(facts::kNobody, ended);
      judge_.missed = ended.missed;
      return Look();
    }
    draw.client.probing = false;
    draw.client.pause = task->pause;
    server = task->server.value_or(server);
    latest_ = {id, task->server.has_value(), task->is_final};
    return task->server ? task->call : Completed(draw.self, task->call);
  }

  void Begin(core::RequestId id, const core::ClientCall& call) {
    const facts::CallBegan began{id, call, options_.owes_writes && latest_ && latest_->id == id && latest_->is_final};
    TellMonitor(facts::kNobody, began);
    judge_.ledger.On(began, seats_->now());
    open_[id.client] = began;
  }

  void End(core::RequestId id, const core::ClientResult& result, core::NodeId server, bool is_answer) {
    const facts::CallEnded ended{id, result};
    const auto open = open_.find(id.client);
    if (open == open_.end() || open->second.request != id) return;
    TellMonitor(server, ended);
    const std::vector<std::uint32_t> places = judge_.ledger.On(server, ended, seats_->now());
    generator_->Learn(core::Number(id.client), open->second.call, result);
    open_.erase(open);
    if (latest_ && latest_->id == id)
      final_calls_.End(result, is_answer, latest_->is_read && IsStale(places.front()), seats_->now());
  }

  [[nodiscard]] core::ClientCall Look() const { return generator_->FinalReads({0}).front(); }

  void Finish(sim::Report& report, RecordedHistory* history) const {
    for (sim::SentRequest& request : report.sent) {
      const auto drawn = drawn_.find({core::ClientId{request.client}, request.sequence});
      if (drawn != drawn_.end()) request.call = drawn->second;
    }
    if (history != nullptr) *history = {judge_.ledger.history(), {}, invariant(), judge_.Decide().counterexample};
  }

 private:
  struct Observer {
    State* state = nullptr;

    [[nodiscard]] invariants::Ruling On(core::NodeId node, const facts::InCore& /*f*/) const {
      const sim::Plan::Servers servers = state->plan_.servers.value_or(sim::Plan::Servers{0, state->plan_.nodes});
      if (core::Number(node) - servers.first < servers.nodes) state->final_calls_.AddServer(core::Number(node));
      return invariants::Ruling::Noted();
    }
    [[nodiscard]] invariants::Ruling On(core::NodeId node, const facts::DiskBetrayed& f) const {
      state->final_calls_.Excuse(core::Number(node));
      state->TellMonitor(node, f);
      return state->judge_.On(node, f);
    }
    static core::Fingerprint fingerprint() { return {}; }
  };
  // Of the final calls.
  struct Latest {
    core::RequestId id;
    bool is_read, is_final;
  };

  static invariants::workloads::Judge JudgeOf(const sim::WorkloadPlan& workload) {
    invariants::workloads::Judge judge;
    static_cast<void>(judge.On(facts::kNobody, facts::WorkloadChosen{workload.model, workload.consistency}));
    return judge;
  }

  // A replayed call is drawn too, so that it uses up the same draws.
  core::ClientCall Draw(const sim::RequestDraw& draw) {
    const auto key = [&] { return draw.mix.hot.Happens(draw) ? 0 : draw(draw.mix.keys); };
    const auto reads = [&] { return draw.mix.reads.Happens(draw); };
    core::ClientCall call = generator_->Draw(draw.self, {draw, key, reads});
    if (!plan_.workload.sent || draw.client.replayed == 0) return call;
    return (*plan_.workload.sent)[draw.client.replayed - 1].call.value_or(call);
  }

  core::ClientCall Completed(std::uint32_t client, core::ClientCall call) {
    final_calls_.Note(call);
    generator_->Complete(client, call);
    return call;
  }

  [[nodiscard]] bool IsStale(std::uint32_t place) const {
    const consistency::History& history = judge_.ledger.history();
    const auto find_loss = judge_.workload->find_loss;
    return options_.owes_writes && find_loss != nullptr &&
           history.operations[place].outcome == consistency::Outcome::kOk &&
           find_loss(history, history.operations[place]);
  }

  // The invariant rules only at the end, so no result is missed here.
  template <class F>
  void TellMonitor(core::NodeId node, const F& fact) {
    if (const auto handler = monitor_->HandlerOf(invariants::TagOf<F>()))
      handler(*monitor_, node, &fact, seats_->logs(), seats_->now());
  }

  const sim::Plan& plan_;
  Options options_;
  invariants::workloads::Judge judge_;  // the clients' own record, beside that of the invariant
  std::unique_ptr<invariants::workloads::Generator> generator_;
  FinalCalls final_calls_;
  invariants::internal::Seats* seats_ = nullptr;
  invariants::Monitor* monitor_ = nullptr;
  invariants::internal::MonitorOf<Observer, facts::InCore, facts::DiskBetrayed> observer_{Observer{this}};
  std::map<core::RequestId, core::ClientCall> drawn_;  // during the storm
  std::map<core::ClientId, facts::CallBegan> open_;
  std::optional<Latest> latest_;
};

WorkloadDriver::WorkloadDriver(const sim::Plan& plan, const Options& options)
    : state_(std::make_unique<State>(plan, options)) {}
WorkloadDriver::~WorkloadDriver() = default;

std::string_view WorkloadDriver::invariant() const { return state_->invariant(); }
invariants::Monitor& WorkloadDriver::Attach(invariants::internal::Seats& seats) { return state_->Attach(seats); }
core::ClientCall WorkloadDriver::Next(const sim::RequestDraw& draw, std::uint32_t& server) {
  return state_->Next(draw, server);
}
void WorkloadDriver::Begin(core::RequestId id, const core::ClientCall& call) { state_->Begin(id, call); }

core::ClientCall WorkloadDriver::Ask(const sim::RequestDraw& draw, std::uint32_t& server) {
  core::ClientCall call = Next(draw, server);
  Begin({core::ClientId{draw.self}, draw.client.sequence}, call);
  return call;
}

void WorkloadDriver::End(core::RequestId id, const core::ClientResult& result, core::NodeId server, bool is_answer) {
  state_->End(id, result, server, is_answer);
}
core::ClientCall WorkloadDriver::Look(std::uint64_t /*key*/) const { return state_->Look(); }
void WorkloadDriver::Finish(sim::Report& report, RecordedHistory* history) const { state_->Finish(report, history); }

}  // namespace tools
