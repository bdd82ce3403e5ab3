// The supervisor of a computer's process. It starts a failed process again, and decides what the failure shows.
//
// 1. SIGTERM and faults of the disk justify a deliberate end. An operation that stops the node justifies an exit.
// 2. A fault that may cut the node off from its peers justifies an error status, but no fatal signal or panic.
// 3. A restarted process is on probation at first. Three failures in a row on probation violate `restart`.
// 4. Any other failure violates `no-crash`. One on probation does so when a later start has succeeded.
// 5. So does the crash of another process of the node, if the command survives it, and a sanitizer's report.
// 6. A failure at the first start is a mistake in the scenario, unless another seed starts well.
#include <algorithm>
#include <chrono>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/engine/engine.h"
#include "sim/faults/fault.h"
#include "sim/faults/pattern.h"
#include "sim/liveness/time_bounds.h"
#include "sim/programs/capture.h"
#include "tools/programs/computer.h"

namespace tools::programs {
namespace {

constexpr std::uint32_t kTriesToRestart = 3;
constexpr std::size_t kQuotedLines = 4;  // a violation is a single line
constexpr std::size_t kLongestName = 100;
constexpr core::Duration kLongestProbation = std::chrono::seconds(5);
constexpr core::Duration kShortestWatch = std::chrono::seconds(1);

core::Duration ProbationOf(const sim::Plan& plan) { return std::min(plan.patience, kLongestProbation); }

bool MayCutOff(const sim::FaultWindow& window, core::NodeId node) {
  using Traits = sim::FaultTraits;
  const Traits& traits = sim::TraitsOf(window.kind);
  if (traits.moves_clocks || traits.disk == Traits::Disk::kLies) return false;
  const bool is_local = traits.stop != Traits::Stop::kNone || traits.disk == Traits::Disk::kFails;
  return std::ranges::any_of(window.nodes, [&](core::NodeId victim) { return !is_local || victim != node; });
}

}  // namespace

// As with systemd's Restart=on-failure, a command that ends well is not started again, unless clients need it.
void Computer::Supervise(sim::programs::Exit exit) {
  const sim::Plan& plan = cluster_.setup.plan;
  const bool on_probation = std::exchange(life_.on_probation, false);
  if (life_.terminated || !life_.excuse.empty()) ReportInexcusable(exit);
  if (life_.terminated) return NoteEnd("a shutdown");  // its window restarts it
  if (LetBehaviourJudge(exit)) return;
  // A member that is removed may end itself.
  if (work_.expects_exit && exit.signal == 0 && !console_.HasPanicked(now().time_since_epoch())) {
    work_.holds = true;
    if (work_.rejoined) task_.GiveUp(*behaviour_->machine());  // the operation goes first
    return NoteEnd("an operation");
  }
  const std::string exits = WordsOf(acts::Exits{exit});
  if (is_client()) throw Misconfigured(exits + ", but a client must keep reading operations" + LastOutput());
  const bool ended_well = exit.code == 0 && exit.signal == 0;
  // A script turns its child's signal into a status, and no excuse for that status covers the signal.
  const bool gives_up = exit.signal == 0 && exit.code != 0 && !console_.HasPanicked(now().time_since_epoch());
  const std::string cut_off_by = gives_up ? FaultThatCutsOff() : "";
  const bool is_excused =
      !sim::programs::QuirksOf(plan).blames_excused_exits && !(life_.excuse.empty() && cut_off_by.empty());
  core::Details details = DetailsOf(exit);
  if (!is_excused && (!ended_well || ServesClients(plan, node_))) crashed_process_.reset();
  if (ended_well && life_.excuse.empty() && !ServesClients(plan, node_)) return;
  step_->restart_after = life_.restart;
  if (!on_probation) NoteEnd("its own exit");
  if (!life_.excuse.empty()) return ExcuseFailure(life_.excuse);
  if (IsStartingUp() && !life_.reports.has_begun() && !StartsUnderAnotherSeed())
    throw Misconfigured(exits + " at its first start, before any fault" + LastOutput());

  if (!cut_off_by.empty()) {
    restarts_.unsteady = true;
    return Log(acts::Other{"may have been cut off by " + cut_off_by + ", which justifies its exit"});
  }
  Failure failure{exits + (ended_well ? " although clients need it" : ""), console_.LastLines(kQuotedLines),
                  std::move(details)};
  if (on_probation) return FailProbation(std::move(failure));
  Announce(facts::LibraryFailed{Describe(std::move(failure))});
}

Ending Computer::EndingOf(sim::programs::Exit exit) const {
  Ending ending{exit, console_.LastLines(kQuotedLines), Effects() == 0, first_sent_};
  for (const sim::ActiveFault& fault : *step_->windows) {
    if (IsOwnFault(cluster_.setup.plan, fault.place)) ending.own_faults.insert(fault.window.fault);
  }
  return ending;
}

// A script passes on its child's status, and reports a signal as 128 plus its number. Any other status follows from a
// crash only if that crash is still under review.
core::Details Computer::DetailsOf(sim::programs::Exit exit) const {
  constexpr int kSignalInShell = 128;
  core::Details details = crashed_process_ ? crashed_process_->failure.details : core::Details{};
  details.exit_status = StatusOf(exit);
  const CrashSite& crash = life_.last_crash;
  if (StatusOf(exit) == StatusOf(crash.exit) ||
      (crash.exit.signal != 0 && exit.code == kSignalInShell + crash.exit.signal)) {
    details.stack = crash.stack;
    details.crash_event = crash.event;
  }
  return details;
}

bool Computer::LetBehaviourJudge(sim::programs::Exit exit) {
  const std::size_t earlier = cluster_.failures.size();
  const bool has_judged = behaviour_->JudgeExit(EndingOf(exit));
  if (cluster_.failures.size() > earlier) {
    core::Details details = DetailsOf(exit);
    cluster_.failures.back().stack = std::move(details.stack);
    cluster_.failures.back().crash_event = details.crash_event;
  }
  return has_judged;
}

// No program wants a bad address or a division by zero. But abort(3) is the usual way to refuse a bad disk. A trap
// instruction, which raises SIGILL, is another one if the program has just complained. SIGTERM is a reason for neither.
bool Computer::IsInexcusable(int signal) const {
  constexpr int kIllegal = 4, kAbort = 6, kBus = 7, kArithmetic = 8, kSegmentation = 11;  // signal(7), for x86-64
  if (sim::programs::QuirksOf(cluster_.setup.plan).accepts_any_signal) return false;
  if (life_.terminated && sim::programs::NameOfSignal(signal) == StopSignal()) return false;
  if (signal == kSegmentation || signal == kBus || signal == kArithmetic) return true;
  if (life_.excuse.empty()) return signal == kAbort || signal == kIllegal;
  return signal == kIllegal && AlarmOf(console_.last_line()) == Alarm::kNone &&
         !console_.HasPanicked(now().time_since_epoch());
}

void Computer::ReportInexcusable(sim::programs::Exit exit) {
  if (is_client() || !IsInexcusable(exit.signal)) return;
  const std::string when = life_.terminated ? " during a shutdown" : " after " + std::string(life_.excuse);
  Failure failure{WordsOf(acts::Exits{exit}) + when, console_.LastLines(kQuotedLines), DetailsOf(exit)};
  crashed_process_.reset();
  Announce(facts::LibraryFailed{Describe(std::move(failure))});
}

std::string Computer::Describe(Failure failure) {
  core::Details& details = cluster_.failures.emplace_back(std::move(failure.details));
  details.nodes = {core::NodeId{node_}};
  if (failure.log.lines.empty()) return failure.what;
  details.signature = sim::ShapeOf(failure.log.FatalLine());
  details.unquoted = Name() + " " + failure.what;
  return failure.what + "; its log ends with" + failure.log.Text(" | ");
}

bool Computer::IsStartingUp() const {
  if (step_->engine.awaits_storm()) return true;
  const sim::Plan& plan = cluster_.setup.plan;
  const bool was_ready = plan.programs->awaits_ready && !plan.programs->attacks_first_start;
  return starts_ == 1 && !cluster_.served && !was_ready &&
         now().time_since_epoch() - cluster_.storm_began < plan.patience &&
         std::ranges::max(step_->physics.effects) == 0;
}

bool Computer::StartsUnderAnotherSeed() {
  constexpr std::uint64_t kSeeds = 12;
  const sim::programs::ProgramsPlan& plan = *cluster_.setup.plan.programs;
  if (plan.is_control || sim::programs::QuirksOf(cluster_.setup.plan).tries_no_other_start) return false;
  for (std::uint64_t seed = 1; seed <= kSeeds && !cluster_.may_start_well; ++seed) {
    const absl::StatusOr<sim::Report> control = RunCalmly(cluster_.setup, seed);
    cluster_.may_start_well = control.ok() && !control->violation && control->cut_short.empty();
  }
  return cluster_.may_start_well;
}

// A lone test reports it together with its result.
void Computer::ReadSanitizerReport(const std::string& line) {
  const sim::Plan& plan = cluster_.setup.plan;
  if (sim::programs::QuirksOf(plan).ignores_sanitizer_reports || sim::programs::IsLoneTest(plan) ||
      !life_.reports.Read(line, components_))
    return;
  Announce(facts::LibraryFailed{
      Describe({.what = life_.reports.Text(), .details = {.signature = life_.reports.Signature()}})});
}

void Computer::ExcuseFailure(std::string_view fault) {
  NoteEnd(fault);
  if (now().time_since_epoch() <= cluster_.setup.plan.storm) return;
  cluster_.disabled = Name() + " still fails after " + std::string(fault) + " (injected)";
  restarts_.hopeless = true;
}

// After a fault, TCP may stay silent for as long again, and the process may need its recovery timeout to notice.
std::string Computer::FaultThatCutsOff() const {
  const sim::Plan& plan = cluster_.setup.plan;
  if (plan.nodes == 1) return "";
  if (step_->physics.processes[node_].frozen) return "run.core";
  if (!cluster_.disabled.empty()) return "a peer's damaged disk";
  if (cluster_.setup.open_operations > 0) return "an operation";
  for (const sim::ActiveFault& fault : *step_->windows) {
    if (!fault.HasCome(now()) || !MayCutOff(fault.window, core::NodeId{node_})) continue;
    const core::TrueTime end{fault.window.end + sim::AftermathOf(fault, plan, step_->physics)};
    const core::Duration length = fault.window.end - fault.window.begin;
    if (life_.began < end && now() < end + length + plan.patience) return "the fault " + fault.window.kind;
  }
  return "";
}

void Computer::NoteEnd(std::string_view cause) {
  life_.on_probation = false;
  if (restarts_.unsteady) return;
  restarts_.cause = std::string(cause) + " at " + core::Text(now());
  restarts_.cause_at = now().time_since_epoch();
}

// The first failure tells most, since it may leave the files in a worse state.
void Computer::FailProbation(Failure failure) {
  restarts_.unsteady = true;
  if (++restarts_.failures == 1) restarts_.unreported = std::move(failure);
  if (restarts_.failures != kTriesToRestart) return;
  restarts_.hopeless = true;
  Failure first = *std::exchange(restarts_.unreported, std::nullopt);
  first.what = absl::StrCat("does not stay up after ", restarts_.cause, ": in the first of ", kTriesToRestart,
                            " tries it ", first.what);
  first.details.cause_at = restarts_.cause_at;
  Announce(facts::RestartFailed{Describe(std::move(first))});
}

void Computer::ReviewProbation() {
  if (!life_.on_probation || paused_ || now() - life_.began < ProbationOf(cluster_.setup.plan)) return;
  EndProbation([this](core::NodeId, const Fact& fact) { Announce(fact); });
}

// The verdict may come many events later, when the process's memory is gone.
void Computer::ProcessFails(const sim::programs::FailingProcess& process) {
  const std::uint64_t event = Here().when.event;
  const sim::programs::Capture* const capture = cluster_.capture;
  if (capture != nullptr && capture->failure && event == capture->last_event) capture->failure(Name(), process);
  const bool has_signal = process.exit.signal != 0;
  if (!has_signal && process.exit.code != GoTraceback::kExitStatus) return;
  std::vector<std::string> stack = life_.traceback.Take(now().time_since_epoch());
  if (stack.empty() && !has_signal) return;
  if (stack.empty()) stack = process.stack();
  for (std::string& frame : stack) frame = Excerpt(frame, kLongestRemark);
  life_.last_crash = {process.exit, std::move(stack), event};
}

void Computer::ProcessCrashed(std::string_view executable, int signal) {
  if (step_ == nullptr || is_client() || crashed_process_) return;
  if (sim::programs::IsLoneTest(cluster_.setup.plan)) return;  // a test may expect the crash
  if ((life_.terminated || !life_.excuse.empty()) && !IsInexcusable(signal)) return;
  const std::string name = Excerpt(executable.substr(executable.rfind('/') + 1), kLongestName);
  Failure failure{.what = "has a process (" + name + ") that " + WordsOf(acts::Exits{{.signal = signal}}),
                  .details = {.stack = life_.last_crash.stack, .crash_event = life_.last_crash.event}};
  crashed_process_ = {std::move(failure), now()};
}

void Computer::ReviewCrashedProcess() {
  if (!crashed_process_ || paused_ || now() - crashed_process_->time < kShortestWatch) return;
  Failure failure = std::move(crashed_process_->failure);
  crashed_process_.reset();
  Log(acts::Other{failure.what});
  Announce(facts::LibraryFailed{Describe(std::move(failure))});
}

void Computer::EndRun(core::TrueTime time, TellFact tell) {
  ReviewFacts(time, [&](const Fact& fact) { tell(core::NodeId{node_}, fact); });
  if (crashed_process_) tell(core::NodeId{node_}, facts::LibraryFailed{Describe(crashed_process_->failure)});
  EndProbation(tell);
}

void Computer::EndProbation(TellFact tell) {
  const core::NodeId node{node_};
  if (std::exchange(life_.on_probation, false)) tell(node, facts::RestartSucceeded{});
  if (std::optional<Failure>& failure = restarts_.unreported) {
    failure->what = "restarts after " + restarts_.cause + ", and " + failure->what;
    tell(node, facts::LibraryFailed{Describe(*failure)});
  }
  restarts_ = {};
}

core::TrueTime Computer::WatchUntil(const sim::Physics& physics) const {
  const sim::Plan& plan = cluster_.setup.plan;
  const sim::Process& process = physics.processes[node_];
  if (process.frozen || restarts_.hopeless) return {};
  if (work_.installed || work_.rejoined || !work_.steps.empty()) return core::TrueTime::max();
  if (!process.up() || (step_ != nullptr && step_->restart_after)) return core::TrueTime::max();
  const core::TrueTime calm{plan.storm + kShortestWatch};
  return std::max(calm, life_.began + (restarts_.unsteady ? ProbationOf(plan) : kShortestWatch));
}

}  // namespace tools::programs
