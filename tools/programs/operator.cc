// The operator of a cluster sets each member up, decides when the cluster is ready, and performs the operations.
//
// 1. A member's `setup` comes before its first start, and again after a wipe. If a fault interrupts it, it starts over.
// 2. One running member after another gets its `bootstrap` or `join`. A later member's `setup` may depend on that.
// 3. Then each must meet its condition, or else a client must get a write acknowledged. The storm begins.
// 4. Operations take turns. One that stops its node is carried through, even after the storm.
// 5. A wiped member gets its `join` again, and no client reaches it until then.
//
// A step that waits for another node polls, since only a node's own events may run it.
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/engine/engine.h"
#include "sim/faults/fault.h"
#include "tools/programs/computer.h"

namespace tools::programs {
namespace {

constexpr core::Duration kOperatorPolls = std::chrono::milliseconds(50);

}  // namespace

void Computer::PlanSetUp() {
  const sim::programs::ProgramsPlan& plan = *cluster_.setup.plan.programs;
  const std::uint32_t members = cluster_.setup.plan.nodes, client = FirstClientOf(cluster_.setup.plan);
  const auto add = [this](Work::Step step) { work_.steps.push_back(std::move(step)); };
  // A test relies on the set-up, so it waits even if the faults do not.
  const bool only_test_waits =
      plan.attacks_first_start && plan.has_test && !sim::programs::QuirksOf(cluster_.setup.plan).tests_skip_set_up;
  const bool is_application =
      cluster_.setup.job.traffic && node_ >= sim::programs::FirstApplicationOf(cluster_.setup.plan);
  if (node_ == client && only_test_waits) {
    work_.holds = true;
    add([this, members] { return cluster_.ready == members && (StartProcess(), true); });
  } else if (node_ == client && plan.has_test && plan.awaits_ready) {
    work_.holds = true;
    add([this] { return !step_->engine.awaits_storm() && (StartProcess(), true); });
  } else if (is_application && plan.awaits_ready) {
    work_.holds = true;
    // The load of an application that is down by then does not wait for it.
    add([this] {
      if (step_->engine.awaits_storm()) return false;
      const core::Duration late = now().time_since_epoch() - cluster_.storm_began - kOperatorPolls;
      load_began_ = clock_.Local(now()).time_since_epoch() - std::max(late, core::Duration{});
      return StartProcess(), true;
    });
  } else if (node_ == client && plan.ready_by_write) {
    add([this, members] { return cluster_.ready == members; });
    add([this] {
      const std::optional<std::string> error = behaviour_->TryFirstWrite();
      cluster_.has_first_write = !error;
      if (!error) return BeginStorm(), true;
      const Computer& server = *cluster_.computers[cluster_.setup.plan.servers->first];
      CheckReadyTimeout([&] {
        return "no write was acknowledged: " + *error + "\n  " + server.Name() + " runs" + server.LastOutput();
      });
      return false;
    });
  }
  if (!is_member() || plan.operators.empty()) return;
  work_.plan = plan.operators[node_];
  BeginInstallation();
  if (!plan.awaits_ready && !plan.attacks_first_start) return;

  add([this] { return cluster_.joined == node_; });
  for (const sim::programs::Command& command : work_.plan.after_start)
    add([this, command, &plan] { return RunCommand(command, plan.ready_timeout); });
  add([this] { return ++cluster_.joined > 0; });
  if (plan.attacks_first_start && !only_test_waits) return;
  add([this, members] { return cluster_.joined == members; });
  if (!work_.plan.ready_command.empty())
    add([this, &plan] { return RunCommand(work_.plan.ready_command, plan.recovery_timeout); });
  add([this, members, &plan] {
    if (!work_.plan.ready_line.empty() && !work_.has_logged_ready) {
      CheckReadyTimeout([this] { return "it has not logged '" + work_.plan.ready_line + "'" + LastOutput(); });
      return false;
    }
    if (++cluster_.ready == members && !plan.ready_by_write && !plan.attacks_first_start) BeginStorm();
    return true;
  });
}

void Computer::PlanOperation(const sim::MachineOrder& order) {
  const auto found = std::ranges::find(work_.plan.operations, order.text, &sim::programs::OperationPlan::name);
  using Fate = OperationLog::Fate;
  const auto logged = [this, entry = AddTurn(order)]() -> OperationLog::Turn& {
    return cluster_.operations.turns[entry];
  };
  if (found == work_.plan.operations.end()) {
    logged().fate = Fate::kUndeclared;
    return;
  }
  const auto place = static_cast<std::size_t>(found - work_.plan.operations.begin());
  const sim::Plan& plan = cluster_.setup.plan;
  const std::uint64_t turn = cluster_.operations_planned++;
  ++cluster_.setup.open_operations;
  // Each step is left out if the operation was given up, or if the storm ended before its turn.
  const auto add = [this](const Work::Step& step) {
    work_.steps.emplace_back([this, step] { return work_.operation.empty() || step(); });
  };
  const auto is_over = [this, &plan, order] {
    return now() - work_.step_began >= order.lasts || now().time_since_epoch() >= plan.storm;
  };
  const auto add_commands = [&](std::vector<sim::programs::Command> sim::programs::OperationPlan::*list,
                                bool persists) {
    for (std::size_t i = 0; i < ((*found).*list).size(); ++i) {
      add([this, &plan, place, list, i, persists, is_over, logged] {
        if (RunCommand((work_.plan.operations[place].*list)[i], plan.programs->recovery_timeout)) return true;
        if (persists || task_.is_running() || !is_over()) return false;
        logged().fate = Fate::kGivenUp;
        logged().error = task_.TroubleInOneLine();
        task_.GiveUp(*behaviour_->machine());
        Log(acts::Operates{"gives up " + std::exchange(work_.operation, "")});
        return true;
      });
    }
  };

  work_.steps.emplace_back([this, &plan, turn, logged, name = found->name, stops = found->stops] {
    if (turn != cluster_.operations_ended) return false;
    if (now().time_since_epoch() >= plan.storm) return true;
    logged().fate = Fate::kBegun;
    logged().is_after_test = plan.programs->has_test && cluster_.computers[FirstClientOf(plan)]->life_.has_ended;
    work_.operation = name;
    work_.expects_exit = stops;
    cluster_.setup.promises().NoteAct(core::NodeId{node_}, "the operation " + name, now());
    Log(acts::Operates{"begins " + name});
    return true;
  });
  add_commands(&sim::programs::OperationPlan::begin, found->stops || !found->end.empty());
  if (found->stops) add([this] { return StopForOperation(); });
  if (found->stops || !found->end.empty()) add(is_over);
  add_commands(&sim::programs::OperationPlan::end, true);
  if (found->stops) {
    add([this, changes = found->set] {
      Revise(changes);
      work_.expects_exit = false;
      StartProcess();
      return true;
    });
    add([this] { return now() - life_.began >= kRestartDelay; });
  }
  add([this, logged, kind = order.kind] {
    logged().fate = Fate::kDone;
    ++step_->physics.effects[kind];
    Log(acts::Operates{"has finished " + std::exchange(work_.operation, "")});
    return true;
  });
  work_.steps.emplace_back([this] {
    ++cluster_.operations_ended;
    --cluster_.setup.open_operations;
    return true;
  });
}

// The order comes from the latest window that names this operation and this node.
std::size_t Computer::AddTurn(const sim::MachineOrder& order) {
  const sim::ActiveFault* latest = nullptr;
  for (const sim::ActiveFault& fault : *step_->windows) {
    const sim::FaultWindow& window = fault.window;
    const bool matches = fault.kind == order.kind && fault.HasCome(now()) &&
                         std::ranges::count(window.nodes, core::NodeId{node_}) > 0 &&
                         std::ranges::count(window.params, order.text, &core::Parameter::value) > 0;
    if (matches && (latest == nullptr || window.begin > latest->window.begin)) latest = &fault;
  }
  OperationLog::Turn turn{order.text, node_};
  if (latest != nullptr) {
    turn.fault = latest->window.fault;
    turn.ordinal = latest->window.ordinal;
    turn.is_own = IsOwnFault(cluster_.setup.plan, latest->place);
  }
  cluster_.operations.turns.push_back(std::move(turn));
  return cluster_.operations.turns.size() - 1;
}

void Computer::BeginInstallation() {
  if (work_.plan.setup.empty()) {
    cluster_.installed += std::exchange(work_.has_been_installed, true) ? 0 : 1;
  } else {
    task_.GiveUp(*behaviour_->machine());
    work_.installed = 0;
  }
}

void Computer::Operate() {
  if (!runs() || step_->power_fails || step_->restart_after) return;
  if (!work_.installed && !work_.rejoined && work_.steps.empty()) return;
  const auto stimuli = [this] { return std::tuple(starts_, task_.attempts(), life_.terminated); };
  const auto before = stimuli();
  while (Install() && Rejoin() && !work_.steps.empty() && work_.steps.front()()) {
    work_.steps.pop_front();
    work_.step_began = now();
  }
  const core::Duration wait = stimuli() != before ? core::Duration{} : kOperatorPolls;
  next_run_ = std::min(next_run_.value_or(wait), wait);
}

bool Computer::Install() {
  if (!work_.installed) return true;
  const sim::Plan& plan = cluster_.setup.plan;
  for (; *work_.installed < work_.plan.setup.size(); ++*work_.installed) {
    if (!RunCommand(work_.plan.setup[*work_.installed], plan.programs->ready_timeout)) return false;
  }
  work_.installed.reset();
  behaviour_->machine()->KillTasks();
  Revise({});
  if (!std::exchange(work_.has_been_installed, true) && ++cluster_.installed == plan.nodes &&
      plan.programs->attacks_first_start)
    BeginStorm();
  if (!work_.holds) StartProcess();
  return true;
}

// A program's only node repeats its `bootstrap`. The first of several does not, since that could form a second cluster.
void Computer::BeginRejoining() {
  const sim::Plan& plan = cluster_.setup.plan;
  if (!is_member() || sim::programs::QuirksOf(plan).wiped_members_skip_rejoin || cluster_.joined < node_) return;
  const auto group = std::ranges::find(plan.programs->groups, node_, &sim::programs::GroupPlan::first);
  if (group != plan.programs->groups.end() && group->nodes > 1 && cluster_.joined > node_) {
    if (!plan.programs->operators[node_ + 1].after_start.empty())
      step_->cut_short = cluster_.untested =
          "`join` was not repeated after the wipe of " + Name() + ", since the others join that node; wipe only those";
    return;
  }
  if (work_.plan.after_start.empty()) return;
  task_.GiveUp(*behaviour_->machine());
  if (!work_.rejoined) ++cluster_.setup.open_operations;
  work_.rejoined = 0;
}

bool Computer::Rejoin() {
  if (!work_.rejoined || work_.holds) return true;  // an operation has stopped the program, and will start it
  const sim::programs::ProgramsPlan& plan = *cluster_.setup.plan.programs;
  for (; *work_.rejoined < work_.plan.after_start.size(); ++*work_.rejoined) {
    if (!RunCommand(work_.plan.after_start[*work_.rejoined], plan.ready_timeout)) return false;
  }
  const bool is_formed = cluster_.joined == cluster_.setup.plan.nodes;  // or else readiness may need the later members
  if (is_formed && !work_.plan.ready_command.empty() && !RunCommand(work_.plan.ready_command, plan.recovery_timeout))
    return false;
  work_.rejoined.reset();
  --cluster_.setup.open_operations;
  Log(acts::Operates{"admits the clients again"});
  return true;
}

// A power failure must not take back the work on a stopped node, since a real operator would notice that.
bool Computer::RunCommand(const sim::programs::Command& command, core::Duration patience) {
  if (task_.Run(*behaviour_->machine(), command, patience)) {
    if (work_.holds) Revise({});
    return true;
  }
  CheckReadyTimeout(
      [this] { return task_.Trouble() + (work_.installed ? RefusalsText() : "\n  the program runs" + LastOutput()); });
  return false;
}

bool Computer::StopForOperation() {
  sim::programs::Machine& machine = *behaviour_->machine();
  work_.holds = true;
  if (machine.running() && !life_.terminated) Terminate();
  if (machine.running() && now() - work_.step_began >= cluster_.setup.plan.programs->recovery_timeout) {
    NoteEnd("a kill");
    LogEnd(acts::IsKilled{});
    machine.Kill();
  }
  return !machine.running();
}

// It also syncs the operator's own changes. Those of the program stay unsynced, or a missing sync would be hidden.
void Computer::Revise(const std::vector<core::Parameter>& changes) {
  for (const core::Parameter& change : changes) {
    const auto earlier =
        std::ranges::find(work_.changes.rbegin(), work_.changes.rend(), change.key, &core::Parameter::key);
    if (earlier == work_.changes.rend() || earlier->value != change.value)
      cluster_.setup.promises().NoteAct(core::NodeId{node_}, "the change of " + change.key, now());
    work_.changes.push_back(change);
    Log(acts::Operates{"sets " + change.key + " to " + Excerpt(change.value, kLongestRemark)});
  }
  absl::StatusOr<sim::programs::MemberPlan> revised = cluster_.setup.plan.programs->revise(node_, work_.changes);
  if (!revised.ok()) throw Misconfigured("cannot change its variables: " + std::string(revised.status().message()));
  behaviour_->machine()->Reconfigure(revised->machine);
  if (!changes.empty()) work_.plan = std::move(revised->commands);
}

void Computer::BeginStorm() {
  cluster_.storm_began = now().time_since_epoch();
  if (!cluster_.setup.plan.programs->attacks_first_start) Log(acts::Operates{"finds the cluster ready"});
  step_->engine.BeginStorm(cluster_.setup.plan, step_->control);
}

void Computer::CheckReadyTimeout(absl::FunctionRef<std::string()> why) const {
  const core::Duration timeout = cluster_.setup.plan.programs->ready_timeout;
  if (!step_->engine.awaits_storm() || now().time_since_epoch() < timeout) return;
  throw Misconfigured("is not ready after " + core::FormatDuration(timeout) + " (ready.timeout): " + why());
}

std::string Computer::UnfinishedWork() const {
  const std::string trouble = task_.TroubleInOneLine();
  if (work_.operation.empty() && trouble.empty()) return "";
  return absl::StrCat(work_.operation.empty() ? "the set-up" : "the operation " + work_.operation, " of ", Name(),
                      " did not end", trouble.empty() ? "" : ": ", trouble);
}

}  // namespace tools::programs
