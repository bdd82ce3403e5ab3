#include "tools/programs/computer.h"

#include <algorithm>
#include <chrono>
#include <numeric>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "sim/engine/engine.h"
#include "sim/programs/capture.h"
#include "sim/programs/report.h"
#include "sim/results/digest.h"
#include "tools/programs/facts/fact_rules.h"
#include "tools/programs/s3/server.h"

namespace tools::programs {
namespace {

constexpr std::size_t kLongestReason = 1000;

// Programs seed their generators with the time, often in milliseconds. Equal clocks would give them equal timeouts.
core::Duration DrawClockOffset(Host& host) {
  constexpr core::Duration kStep = std::chrono::milliseconds(1);
  constexpr std::uint32_t kSteps = 32;
  return kStep * (host.node() % kSteps) + core::Duration{host.Draw(sim::programs::Topic::kEntropy, kStep.count())};
}

}  // namespace

Computer::Computer(Cluster& cluster, std::uint32_t node)
    : cluster_(cluster), node_(node), assertions_(*this, Name(), cluster.assertions) {
  if (AnnouncesFacts()) assertions_.PassFactsTo([this](std::string_view fact) { Hear(ReadStatement(fact), fact); });
}

bool Computer::IsOutOfDate(sim::Physics& physics) const {
  const sim::MachineFaults& machine = physics.machines[node_];
  return machine.outage || machine.wiped || !machine.orders.empty() || boot_ != physics.disks[node_].boot() ||
         paused_ != (physics.processes[node_].pauses > 0) || clock_ != physics.clocks[node_] ||
         !physics.network.resets(node_).empty() || closing_ != cluster_.closing;
}

void Computer::Step(Node& shown, sim::MachineStep& step, Node::Env& env, absl::FunctionRef<void()> handler) {
  if (!step.cut_short.empty()) return;
  step_ = &step;
  env_ = &env;
  const absl::Cleanup detach = [this] {
    step_ = nullptr;
    env_ = nullptr;
  };
  const auto explain = [this](const std::string& what) { return Name() + " (" + ProgramName() + ")" + what; };
  try {
    cluster_.EndCaptureIfDue();
    BeginStep();
    handler();
    EndStep(shown);
  } catch (const sim::programs::Unsupported& reason) {
    cluster_.unsupported = Name() + " " + Excerpt(reason.what(), kLongestReason);
    step.cut_short = "unsupported: " + cluster_.unsupported;
  } catch (const sim::programs::CannotRun& reason) {
    cluster_.error = absl::FailedPreconditionError(explain(": " + Excerpt(reason.what(), kLongestReason)));
  } catch (const Misconfigured& reason) {
    cluster_.error = absl::InvalidArgumentError(explain(" ") + reason.what());
  }
  if (!cluster_.error.ok()) step.cut_short = "error";
  // The engine looks only after many events, which may take seconds here.
  if (const std::atomic<bool>* stop = cluster_.setup.job.options.stop; stop != nullptr && *stop)
    step.cut_short = "stopped";
}

void Computer::BeginStep() {
  sim::Physics& physics = step_->physics;
  if (!behaviour_) {
    if (cluster_.capture != nullptr && cluster_.capture->log) console_.BeginLongCopy();
    clock_offset_ = DrawClockOffset(*this);
    behaviour_ = is_object_store() ? s3::MakeServer(*this, cluster_.setup) : cluster_.workload.MakeBehaviour(*this);
    PlanSetUp();
  }
  sim::programs::Machine* const machine = behaviour_->machine();
  next_run_ = core::Duration{};
  SetClocks();

  ReviewProbation();
  ReviewCrashedProcess();
  ReviewFacts(now(), [this](Fact fact) { Announce(std::move(fact)); });
  const std::optional<sim::Keeps> outage = std::exchange(faults().outage, std::nullopt);
  if (outage) FailPower(*outage);
  const bool is_killed = boot_ != physics.disks[node_].boot();
  if (is_killed) Kill();
  if (outage) behaviour_->FailPower();
  if (std::exchange(faults().wiped, false) && machine != nullptr) {
    NoteLoss("a wiped disk");
    WipeDisk();
    BeginRejoining();
  } else if (is_killed && work_.installed) {
    machine->FailPower(sim::programs::Unsynced::kLost);
    WipeDisk();
  }
  for (const sim::MachineOrder& order : std::exchange(faults().orders, {})) {
    if (is_member()) Obey(order);
  }
  const bool paused = physics.processes[node_].pauses > 0;
  if (std::exchange(paused_, paused) != paused && machine != nullptr) machine->SetPaused(paused);
  for (const std::uint32_t peer : physics.network.resets(node_)) behaviour_->ResetConnections(peer);
  physics.network.resets(node_).clear();
  if (std::exchange(closing_, cluster_.closing) != cluster_.closing && runs()) behaviour_->OnClosing();
}

void Computer::EndStep(Node& shown) {
  constexpr Timer kWake{Timer::Kind::kKernel};
  if (next_run_ && faults().powered) {
    Arm(kWake, {*next_run_, *next_run_});
  } else {
    Cancel(kWake);
  }
  SetEndOfRun();
  shown.starts = starts_;
  shown.syncs = disk_.counts().syncs;
  shown.finished = behaviour_->finished();
  shown.last_line = console_.last_line();
  ShowRole(shown);

  const sim::programs::Machine* const machine = behaviour_->machine();
  if (machine == nullptr) return;
  step_->digest.Absorb(machine->digest());
  cluster_.calls += machine->calls() - std::exchange(calls_, machine->calls());
  if (const std::uint64_t budget = cluster_.setup.plan.programs->max_calls; cluster_.calls > budget) {
    throw sim::programs::Unsupported(
        absl::StrCat("has made ", calls_, " system calls, and all nodes may make ", budget, " (run.max_calls)"));
  }
  EndIfAnswered();
}

// A run has its answer if the search for a second violation has used its budget, or if a trial's invariant is safe.
void Computer::EndIfAnswered() {
  if (const std::optional<std::uint64_t> since = cluster_.calls_at_violation) {
    const std::uint64_t budget = cluster_.setup.plan.programs->max_calls_after_violation;
    cluster_.has_its_answer = budget > 0 && cluster_.calls - *since > budget;
  } else if (const std::optional<std::uint64_t> from = cluster_.setup.job.options.ends_early_from) {
    const auto is_back = [this](const std::unique_ptr<Computer>& one) {
      return !one->is_member() || one->WatchUntil(step_->physics) != core::TrueTime::max();
    };
    cluster_.has_its_answer = cluster_.fact_rules != nullptr && step_->engine.events() >= *from &&
                              cluster_.setup.evidence.WasServedAfterHealing() && !cluster_.fact_rules->Waits() &&
                              std::ranges::all_of(cluster_.computers, is_back);
  }
  if (cluster_.has_its_answer) step_->cut_short = "it had its answer";
}

void Computer::SetEndOfRun() {
  for (std::uint32_t member = 0; member < cluster_.setup.plan.nodes; ++member)
    step_->watch_until = std::max(step_->watch_until, cluster_.computers[member]->WatchUntil(step_->physics));
  const sim::Plan& plan = cluster_.setup.plan;
  if (plan.programs->has_test && !cluster_.computers[FirstClientOf(plan)]->life_.has_ended)
    step_->watch_until = core::TrueTime::max();
  step_->watch_until = std::max(step_->watch_until, cluster_.workload.WatchUntil(*step_));
  if (sim::programs::IsLoneTest(plan)) step_->watch_until = life_.has_ended ? now() : core::TrueTime{plan.storm};

  // More time would only let the clients of a stuck cluster fail more often.
  if (step_->watch_until > now()) cluster_.last_sign_of_life = now();
  const bool is_stuck = cluster_.time_to_serve && now() > cluster_.last_sign_of_life + *cluster_.time_to_serve;
  if (cluster_.fact_rules != nullptr && cluster_.fact_rules->Waits()) step_->watch_until = core::TrueTime::max();
  if (is_stuck && !cluster_.setup.evidence.WasServedAfterHealing()) step_->watch_until = sim::programs::kIsStuck;
}

void Computer::SetClocks() {
  clock_ = step_->physics.clocks[node_];
  behaviour_->SetClocks({clock_offset_ + (clock_.Local(now()) - powered_at_), WallClock()});
}

core::Duration Computer::WallClock() const {
  return cluster_.setup.plan.programs->date + clock_offset_ + clock_.Wall(now()).time_since_epoch();
}

void Computer::Start() {
  if (!runs()) return;  // the same event has stopped it again
  if (!std::exchange(faults().powered, true)) {
    powered_at_ = clock_.Local(now());
    SetClocks();
  }
  if (!work_.holds && !work_.installed) StartProcess();
}

void Computer::StartProcess() {
  work_.holds = false;
  if (!has_run_) earlier_effects_ = Effects();
  life_ = {.began = now(), .on_probation = starts_ > 0 && !is_client(), .excuse = damage_};
  console_.ForgetLastLines();
  output_.OnStart(now().time_since_epoch());
  console_.Remark("starts", now().time_since_epoch());
  if (cluster_.setup.wire) cluster_.setup.wire->OnStart(Here());
  behaviour_->Start();
  BeginFacts();
  ObserveStart();
}

void Computer::Terminate() {
  life_.terminated = true;
  if (cluster_.setup.wire) cluster_.setup.wire->OnTerminate(Here());
  console_.Remark("gets " + StopSignal(), now().time_since_epoch());
  behaviour_->Terminate();
}

// A wiped member may act as a cluster of its own. So the operator keeps the clients from it until it has joined.
void Computer::Receive(std::uint32_t from, const sim::programs::Packet& packet) {
  if (!work_.rejoined || from < cluster_.setup.plan.nodes) behaviour_->Receive(from, packet);
}

void Computer::Run() {
  next_run_ = behaviour_->Run();
  assertions_.ThrowIfInvalid();
  if (!malformed_fact_.empty()) throw Misconfigured(malformed_fact_);
  if (const auto exit = std::exchange(life_.exit, std::nullopt); exit && !step_->power_fails) Supervise(*exit);
  Operate();
}

void Computer::Kill() {
  boot_ = step_->physics.disks[node_].boot();
  if (behaviour_->machine() != nullptr && behaviour_->machine()->running()) {
    has_run_ = has_run_ || now() > life_.began;
    NoteEnd("a kill");
    LogEnd(acts::IsKilled{});
  }
  behaviour_->Kill();
  if (behaviour_->machine() != nullptr) behaviour_->machine()->KillTasks();
  task_.Interrupt();
  life_.exit.reset();
}

void Computer::FailPower(sim::Keeps keeps) {
  using sim::programs::Unsynced;
  if (behaviour_->machine() == nullptr) return;
  has_run_ = has_run_ || (behaviour_->machine()->running() && now() > life_.began);
  const sim::programs::PowerLoss loss =
      behaviour_->machine()->FailPower(keeps == sim::Keeps::kRandom ? Unsynced::kDrawn : Unsynced::kLost);
  NoteEnd("a power failure");
  losses_.lost += loss.lost;
  cluster_.lost_unsynced = cluster_.lost_unsynced || loss.unsynced > 0;
  losses_.torn += loss.torn;
  if (std::exchange(disk_lied_, false) && loss.lost > 0) NoteDamage("a lying sync");
  LogEnd(acts::LosesPower{loss.lost, loss.unsynced});
  for (sim::programs::LostChange change : loss.changes) {
    change.path = Excerpt(change.path, kLongestRemark);
    change.new_name = Excerpt(change.new_name, kLongestRemark);
    Log(acts::Loses{std::move(change)});
  }
}

void Computer::WipeDisk() {
  behaviour_->machine()->WipeDisk();
  Log(acts::Other{"gets an empty disk"});
  if (is_member()) BeginInstallation();
}

void Computer::Obey(const sim::MachineOrder& order) {
  using sim::programs::Damage;
  using What = sim::MachineOrder::What;
  if (order.what == What::kOperation) return PlanOperation(order);
  if (order.what == What::kRevision) {
    const std::pair<std::string, std::string> change = absl::StrSplit(order.text, absl::MaxSplits('=', 1));
    const std::vector<core::Parameter> changes{{change.first, change.second}};
    if (cluster_.setup.plan.programs->revise(node_, changes).ok()) Revise(changes);  // or another program has it
    return;
  }
  const Damage damage = order.what == What::kFlip      ? Damage::kFlip
                        : order.what == What::kRemoval ? Damage::kRemove
                                                       : Damage::kTruncate;
  const std::optional<sim::programs::DamagedFile> file = behaviour_->machine()->DamageFile(damage, order.text);
  if (!file) return;
  ++step_->physics.effects[order.kind];
  NoteLoss("a damaged file");
  const std::string path = Excerpt(file->path, kLongestRemark);
  Log(acts::Other{damage == Damage::kFlip ? absl::StrCat("has a flipped bit in byte ", file->offset, " of ", path)
                  : damage == Damage::kRemove
                      ? "loses the file " + path
                      : absl::StrCat("loses all of ", path, " from byte ", file->offset, " on")});
}

// Within the disk budget, the other members still have the data. So this one may refuse, but no answer may be wrong.
void Computer::NoteLoss(std::string_view cause) {
  const sim::Plan& plan = cluster_.setup.plan;
  if (plan.disk.budget != sim::DiskBudget::kQuorum || sim::programs::QuirksOf(plan).treats_loss_as_damage)
    return NoteDamage(cause);
  damage_ = cause;
  cluster_.damaged = Name() + " had " + std::string(cause) + " (injected)";
  cluster_.damaged_nodes.insert(node_);
  cluster_.setup.evidence.Excuse(node_);
  SuspendFacts();
}

void Computer::NoteDamage(std::string_view cause) {
  damage_ = cause;
  cluster_.damaged = Name() + " had " + std::string(cause) + " (injected)";
  cluster_.damaged_nodes.insert(node_);
  Announce(facts::DiskBetrayed{std::string(cause)});
  SuspendFacts();
}

void Computer::AddTo(sim::Report& report) {
  const sim::programs::Machine* const machine = behaviour_ ? behaviour_->machine() : nullptr;
  if (machine == nullptr) return;
  console_.Flush(report.simulated, [&](const std::string& line) { output_.OnLine(2, line, report.simulated); });
  if (is_member() && output_.shows_work()) report.programs->has_written = true;
  report.programs->nodes.push_back({Name(), ProgramName(), starts_, machine->calls(), console_.Text(),
                                    machine->stalls(), left_early_, StopSignal()});
  if (!cluster_.served && !report.violation && ServesClients(cluster_.setup.plan, node_) &&
      node_ == cluster_.setup.plan.servers->first) {
    for (const std::string& refusal : machine->Refusals())
      report.notes.push_back({"cluster.programs", Name() + " was refused " + Excerpt(refusal, kLongestRemark)});
  }
  AddInputs(machine->inputs(), report.programs->inputs);
  report.disk.syncs += disk_.counts().syncs;
  report.disk.failed += disk_.counts().failed;
  report.disk.lost += losses_.lost;
  report.disk.torn += losses_.torn;
}

std::uint64_t Computer::Effects() const {
  return std::accumulate(step_->physics.effects.begin(), step_->physics.effects.end(), std::uint64_t{0});
}

bool Computer::is_client() const {
  const sim::Plan& plan = cluster_.setup.plan;
  return node_ >= FirstClientOf(plan) && node_ < plan.programs->machines.size();
}

bool Computer::is_object_store() const {
  return node_ == cluster_.setup.plan.nodes && sim::programs::HasObjectStore(cluster_.setup.plan);
}

std::string Computer::StopSignal() const {
  const sim::programs::Machine* const machine = behaviour_->machine();
  return sim::programs::NameOfSignal(machine == nullptr ? sim::programs::kTerminationSignal : machine->stop_signal());
}

std::string Computer::Name() const {
  if (is_object_store()) return std::string(sim::programs::kObjectStoreName);
  return is_client() ? absl::StrCat("c", node_ - FirstClientOf(cluster_.setup.plan)) : absl::StrCat("n", node_);
}

std::string Computer::ProgramName() const {
  for (const sim::programs::GroupPlan& group : cluster_.setup.plan.programs->groups) {
    if (node_ < group.first + group.nodes) return group.name;
  }
  return !is_client() ? "faultline" : cluster_.setup.plan.programs->has_test ? "test" : "client";
}

}  // namespace tools::programs
