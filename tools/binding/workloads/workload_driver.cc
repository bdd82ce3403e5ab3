#include "tools/binding/workloads/workload_driver.h"

#include <algorithm>
#include <map>
#include <utility>

#include "invariants/panel.h"
#include "invariants/workloads/workload.h"
#include "tools/binding/workloads/final_calls.h"
#include "tools/binding/workloads/promises.h"
#include "tools/inputs/histories/history_recorder.h"

namespace tools {
namespace {

// Unless all servers heal, one of them may keep a write from the others for good.
FinalReadRules::Times TimesOfFinalCalls(const sim::Plan& plan, const WorkloadDriver::Options& options,
                                        std::string_view consistency) {
  const bool is_strict = consistency == "linearizable" || consistency == "strict-serializable";
  const core::Duration patience = plan.patience + (plan.nodes > 1 ? options.silence : core::Duration{});
  const core::Duration to_catch_up =
      plan.core == sim::Core::kAll ? std::max(patience, plan.workload.timeout) : core::Duration::max();
  FinalReadRules::Times times{options.time_for_reads, is_strict ? core::Duration{} : to_catch_up, plan.patience};
  times.takes_refusals_at_once = is_strict || (plan.windows ? plan.windows->empty() : plan.faults.empty());
  times.asks_again = options.asks_again;
  return times;
}

}  // namespace

class WorkloadDriver::State {
 public:
  State(const sim::Plan& plan, const Options& options)
      : plan_(plan),
        options_(options),
        judge_(JudgeOf(plan.workload)),
        promises_(plan),
        generator_(judge_.workload->generate(
            {plan.workload.clients, plan.workload.mix.keys, options.is_kafka, promises_.are_tested()})),
        final_calls_(*generator_, promises_.kept_keys(), TimesOfFinalCalls(plan, options, judge_.consistency)) {}

  [[nodiscard]] std::string_view invariant() const { return judge_.workload->invariant; }

  invariants::Monitor& Attach(invariants::Panel& seats) {
    seats_ = &seats;
    monitor_ = std::ranges::find(seats.seats(), invariant(), &invariants::Panel::Seat::name)->monitor.get();
    TellMonitor(facts::kNobody,
                facts::WorkloadChosen{plan_.workload.model, plan_.workload.consistency, plan_.workload.lease});
    return observer_;
  }

  core::ClientCall Next(const sim::RequestDraw& draw, std::uint32_t& server) {
    draw.client.pause.reset();
    promises_.NoteFaults(draw);
    const core::RequestId id{core::ClientId{draw.self}, draw.client.sequence};
    if (!draw.client.probing) return Completed(draw.self, drawn_[id] = Draw(draw));
    if (draw.self != 0 || judge_.missed) return Probe(draw.self);
    std::optional<FinalCalls::Task> task = final_calls_.Next(seats_->now());
    latest_.reset();
    if (!task) {
      const facts::FinalReadsEnded ended{final_calls_.Missed()};
      TellMonitor(facts::kNobody, ended);
      judge_.missed = ended.missed;
      return Probe(draw.self);
    }
    draw.client.probing = false;
    draw.client.pause = task->pause;
    server = task->server.value_or(server);
    latest_ = {id, task->server.has_value(), task->is_final};
    return task->server ? ByRules(draw.self, task->call) : Completed(draw.self, task->call);
  }

  void Begin(core::RequestId id, const core::ClientCall& call) {
    const std::uint32_t client = core::Number(id.client);
    generator_->Send(client, call);
    for (core::ClientCall& implied : generator_->TakeImplied(client)) {
      if (plan_.workload.lease == core::Duration{})
        Record({id, std::move(implied)});  // a stated lease outlasts a session
    }
    Record(open_[id.client] = {id, call, options_.owes_writes && latest_ && latest_->id == id && latest_->is_final});
    promises_.NoteTried(call, seats_->now());
  }

  void End(core::RequestId id, const core::ClientResult& result, core::NodeId server, bool is_answer) {
    const facts::CallEnded ended{id, result};
    const auto open = open_.find(id.client);
    if (open == open_.end() || open->second.request != id) return;
    TellMonitor(server, ended);
    const std::vector<std::uint32_t> places = judge_.ledger.On(server, ended, seats_->now());
    generator_->Learn(core::Number(id.client), open->second.call, result);
    const bool is_ok = result.outcome == core::ClientResult::Outcome::kOk;
    if (is_ok) promises_.NoteAcknowledged(open->second.call, server, seats_->now());
    first_changes_.succeeded = is_ok && is_answer;
    open_.erase(open);
    if (latest_ && latest_->id == id)
      final_calls_.End(result, is_answer, latest_->is_read && IsStale(places.front()), seats_->now());
  }

  [[nodiscard]] core::ClientCall Look(std::uint64_t key) const { return generator_->FinalReads({key}).front(); }

  // After a failure the key's state is unknown, so the changes begin again with another key.
  std::optional<core::ClientCall> NextBeforeStorm() {
    auto& [calls, key, succeeded] = first_changes_;
    if (std::exchange(succeeded, false)) {
      calls.erase(calls.begin());
    } else {
      calls = generator_->Changes(++key);
    }
    if (calls.empty()) return std::nullopt;
    generator_->Complete(0, calls.front());
    return calls.front();
  }

  Promises& promises() { return promises_; }

  void Finish(sim::Report& report, RecordedHistory* history) const {
    for (sim::SentRequest& request : report.sent) {
      const auto drawn = drawn_.find({core::ClientId{request.client}, request.sequence});
      if (drawn != drawn_.end()) request.call = drawn->second;
    }
    promises_.AddTo(report, [this](const Promises::FaultTimes& fault) {
      return judge_.workload->count_kept(judge_.ledger.history(), fault);
    });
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
    // The supervisor of a program tells how its process has ended.
    [[nodiscard]] invariants::Ruling On(core::NodeId node, const facts::Crashed& /*f*/) const {
      if (!state->plan_.programs) state->promises_.NoteStop(node, Promises::Stop::kKill, state->seats_->now());
      return invariants::Ruling::Noted();
    }
    static core::Fingerprint fingerprint() { return {}; }
  };
  // Of the test for readiness.
  struct FirstChanges {
    std::vector<core::ClientCall> calls{};  // the first is in progress
    std::uint64_t key = invariants::workloads::kUnusedKey;
    bool succeeded = false;
  };
  // Of the final calls.
  struct Latest {
    core::RequestId id;
    bool is_read, is_final;
  };

  static invariants::workloads::Judge JudgeOf(const sim::WorkloadPlan& workload) {
    invariants::workloads::Judge judge;
    static_cast<void>(
        judge.On(facts::kNobody, facts::WorkloadChosen{workload.model, workload.consistency, workload.lease}));
    return judge;
  }

  // A replayed call is drawn too, so that it uses up the same draws.
  core::ClientCall Draw(const sim::RequestDraw& draw) {
    const auto key = [&] { return draw.mix.hot.Happens(draw) ? 0 : draw(draw.mix.keys); };
    const auto reads = [&] { return draw.mix.reads.Happens(draw); };
    core::ClientCall call = generator_->Draw(draw.self, {draw, key, reads});
    if (judge_.workload->covers_losses) promises_.Divert(call, [this] { return generator_->NewKey(); });
    if (!plan_.workload.sent || draw.client.replayed == 0) return call;
    return (*plan_.workload.sent)[draw.client.replayed - 1].call.value_or(call);
  }

  core::ClientCall Completed(std::uint32_t client, core::ClientCall call) {
    final_calls_.Note(call);
    generator_->Complete(client, call);
    return call;
  }

  core::ClientCall ByRules(std::uint32_t client, core::ClientCall call) {
    generator_->KeepRules(client, call);
    return call;
  }

  // A dequeue with an unknown outcome would excuse the loss of a kept element.
  core::ClientCall Probe(std::uint32_t client) {
    const bool is_harmless = !promises_.are_tested() || Look(0).only_reads();
    return ByRules(client, Look(is_harmless ? 0 : invariants::workloads::kUnusedKey));
  }

  void Record(const facts::CallBegan& began) {
    TellMonitor(facts::kNobody, began);
    judge_.ledger.On(began, seats_->now());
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
  Promises promises_;
  std::unique_ptr<invariants::workloads::Generator> generator_;
  FirstChanges first_changes_;
  FinalCalls final_calls_;
  invariants::Panel* seats_ = nullptr;
  invariants::Monitor* monitor_ = nullptr;
  invariants::internal::MonitorOf<Observer, facts::InCore, facts::DiskBetrayed, facts::Crashed> observer_{
      Observer{this}};
  std::map<core::RequestId, core::ClientCall> drawn_;  // during the storm
  std::map<core::ClientId, facts::CallBegan> open_;
  std::optional<Latest> latest_;
};

WorkloadDriver::WorkloadDriver(const sim::Plan& plan, const Options& options)
    : state_(std::make_unique<State>(plan, options)) {}
WorkloadDriver::~WorkloadDriver() = default;

std::string_view WorkloadDriver::invariant() const { return state_->invariant(); }
invariants::Monitor& WorkloadDriver::Attach(invariants::Panel& seats) { return state_->Attach(seats); }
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
core::ClientCall WorkloadDriver::Look(std::uint64_t key) const { return state_->Look(key); }
std::optional<core::ClientCall> WorkloadDriver::NextBeforeStorm() { return state_->NextBeforeStorm(); }
Promises& WorkloadDriver::promises() { return state_->promises(); }
void WorkloadDriver::Finish(sim::Report& report, RecordedHistory* history) const { state_->Finish(report, history); }

}  // namespace tools
