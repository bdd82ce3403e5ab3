// Computer: the hardware of one node, and the supervisor of its process.
//
// Faults change only the engine's physics. Each step begins by comparing the physics with the computer's last view of
// them, and passes the differences to the behaviour. Threads run only in the node's own events, so any other step ends
// by arming the kernel's timer.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "sim/model/physics.h"
#include "tools/programs/assertions.h"
#include "tools/programs/console.h"
#include "tools/programs/facts/announcements.h"
#include "tools/programs/go_traceback.h"
#include "tools/programs/moments.h"
#include "tools/programs/node.h"
#include "tools/programs/operation_log.h"
#include "tools/programs/output_evidence.h"
#include "tools/programs/own_faults.h"
#include "tools/programs/sanitizer_reports.h"
#include "tools/programs/task_runner.h"
#include "tools/programs/workload.h"

namespace tools::programs {

// The supervisor's wait before it starts a failed process again.
inline constexpr core::Duration kRestartDelay = std::chrono::seconds(1);

class FactRules;

class Computer final : public Host {
 public:
  Computer(Cluster& cluster, std::uint32_t node);

  bool IsOutOfDate(sim::Physics& physics) const;
  // A behaviour that throws ends the run.
  void Step(Node& shown, sim::MachineStep& step, Node::Env& env, absl::FunctionRef<void()> handler);
  // These five are for the handler.
  Behaviour& behaviour() { return *behaviour_; }
  void Start();
  void Terminate();
  void Receive(std::uint32_t from, const sim::programs::Packet& packet);
  void Run();

  // Announces the failures and the restart that are still under review.
  void EndRun(core::TrueTime time, TellFact tell);
  void AddTo(sim::Report& report);
  // The operator's unfinished work here. Empty: nothing.
  [[nodiscard]] std::string UnfinishedWork() const;
  void AddTo(const sim::programs::Capture& capture);

 private:
  struct Failure {
    std::string what;
    LogExcerpt log{};
    core::Details details{};
  };

  // A process has crashed. If the command then fails too, the rules for that failure apply instead.
  struct CrashedProcess {
    Failure failure;
    core::TrueTime time{};
  };

  // Where and when a process has crashed.
  struct CrashSite {
    sim::programs::Exit exit{};
    std::vector<std::string> stack{};
    std::uint64_t event = 0;  // 0: none has
  };

  // The state of the current process.
  struct Life {
    bool terminated = false;
    bool has_ended = false;  // by itself
    core::TrueTime began{};
    bool on_probation = false;
    std::string_view excuse{};  // the fault that justifies a failure; empty: none does
    core::Between restart{kRestartDelay, kRestartDelay};
    std::optional<sim::programs::Exit> exit{};  // not yet supervised
    std::optional<sim::Role> role{};
    core::TrueTime recovers_until{};
    SanitizerReports reports{};
    GoTraceback traceback{};
    CrashSite last_crash{};  // of any process of the command
  };

  // The starts since a process last outlived its probation.
  struct Restarts {
    std::string cause{};  // "a power failure at 4.2s"
    core::Duration cause_at{};
    std::uint32_t failures = 0;
    std::optional<Failure> unreported{};  // the first of them
    bool unsteady = false;                // a process has ended by itself
    bool hopeless = false;                // the run does not wait for another start
  };

  // The operator's work on this node.
  struct Work {
    using Step = std::function<bool()>;  // true: it is done

    sim::programs::OperatorPlan plan{};
    std::vector<core::Parameter> changes{};  // of its variables so far
    std::deque<Step> steps{};
    std::optional<std::size_t> installed{};  // commands of `setup`; unset: all of them
    std::optional<std::size_t> rejoined{};   // likewise, of `join` after a wipe
    std::string operation{};                 // the name of the one in progress
    core::TrueTime step_began{};
    bool holds = false;         // the process may not start
    bool expects_exit = false;  // an operation is about to stop the process
    bool has_logged_ready = false;
    bool has_been_installed = false;
  };

  // --- computer.cc ---
  void BeginStep();
  void EndStep(Node& shown);
  void SetEndOfRun();
  void EndIfAnswered();
  void SetClocks();
  [[nodiscard]] core::Duration WallClock() const;
  void FailPower(sim::Keeps keeps);
  void Kill();
  void NoteDamage(std::string_view cause);
  [[nodiscard]] std::uint64_t Effects() const;
  [[nodiscard]] bool is_client() const;
  [[nodiscard]] bool is_object_store() const;
  [[nodiscard]] std::string StopSignal() const;
  [[nodiscard]] std::string Name() const;
  [[nodiscard]] std::string ProgramName() const;

  void StartProcess();
  void WipeDisk();
  void Obey(const sim::MachineOrder& order);
  void NoteLoss(std::string_view cause);
  // --- operator.cc ---
  void PlanSetUp();
  void PlanOperation(const sim::MachineOrder& order);
  // Returns its place in the cluster's log.
  std::size_t AddTurn(const sim::MachineOrder& order);
  void BeginInstallation();
  // Takes all steps that are possible now.
  void Operate();
  bool Install();
  void BeginRejoining();
  bool Rejoin();
  bool RunCommand(const sim::programs::Command& command, core::Duration patience);
  bool StopForOperation();
  void Revise(const std::vector<core::Parameter>& changes);
  void BeginStorm();
  [[nodiscard]] core::Duration LoadBegan() const override { return load_began_; }
  // Ends the run if it has waited too long.
  void CheckReadyTimeout(absl::FunctionRef<std::string()> why) const;
  void TaskEnded(sim::programs::Exit exit) override { task_.Ended(exit); }

  // --- moments.cc ---
  void ObserveStart();
  void Observe(const sim::programs::FileAction& file) override;
  void ObserveLine(const std::string& line);
  void Replied(std::uint32_t member, facts::Operation operation) override;
  // False: it has that role already.
  bool TakeRole(sim::Role role, const std::string& line);
  void ShowRole(Node& shown) const;
  void Reach(sim::programs::Moment moment);
  [[nodiscard]] bool Interrupts() const override;
  [[nodiscard]] bool is_member() const;

  // --- facts/hearing.cc ---
  [[nodiscard]] bool AnnouncesFacts() const;
  void BeginFacts();
  void HearLogLine(const std::string& line);
  void Hear(absl::StatusOr<Statement> statement, std::string_view line);
  void TakeRoleOf(const Fact& fact, std::string_view line);
  void ReviewFacts(core::TrueTime time, Emit emit);
  void HoldFacts(core::TrueTime until);
  void SuspendFacts();

  // --- supervision.cc ---
  void Supervise(sim::programs::Exit exit);
  [[nodiscard]] Ending EndingOf(sim::programs::Exit exit) const;
  // The status, and the crash that has led to this end of the command.
  [[nodiscard]] core::Details DetailsOf(sim::programs::Exit exit) const;
  bool LetBehaviourJudge(sim::programs::Exit exit);
  // Whether a process that dies of this signal has a bug, although SIGTERM or a fault of the disk justifies its end.
  [[nodiscard]] bool IsInexcusable(int signal) const;
  void ReportInexcusable(sim::programs::Exit exit);
  [[nodiscard]] bool IsStartingUp() const;
  bool StartsUnderAnotherSeed();
  void ReadSanitizerReport(const std::string& line);
  void ExcuseFailure(std::string_view fault);
  [[nodiscard]] std::string FaultThatCutsOff() const;
  void NoteEnd(std::string_view cause);
  void FailProbation(Failure failure);
  // Returns the words for its fact, and keeps its details for the violation.
  std::string Describe(Failure failure);
  void ReviewProbation();
  void EndProbation(TellFact tell);
  void ProcessFails(const sim::programs::FailingProcess& process) override;
  void ProcessCrashed(std::string_view executable, int signal) override;
  void ReviewCrashedProcess();
  // The earliest end of the run that gives this node's process time to fail.
  [[nodiscard]] core::TrueTime WatchUntil(const sim::Physics& physics) const;

  // --- devices.cc ---
  std::uint64_t Draw(sim::programs::Topic topic, std::uint64_t bound) override;
  void Send(std::uint32_t node, sim::programs::Packet packet) override;
  void Post(std::uint32_t to, Message message) override;
  void OnRead(const sim::programs::StreamEnd& end, std::string_view bytes) override;
  void OnClosed(const sim::programs::StreamEnd& end) override;
  void OnOpened(const std::string& path, const std::string& real_path) override {
    components_.NoteFile(path, real_path);
  }
  void OnExecuted(absl::FunctionRef<std::string()> bytes) override { components_.NoteCode(bytes()); }
  Components& components() override { return components_; }
  [[nodiscard]] wire::Place Here() const override;
  sim::programs::SyncFate BeginSync() override;
  bool DiskIsFull() override;
  bool PowerFails() override;
  void Print(int stream, std::string_view bytes) override;
  void Exited(sim::programs::Exit exit) override;
  void Stalled(const sim::programs::Stall& stall, int thread, absl::FunctionRef<std::string()> place) override;
  [[nodiscard]] bool runs() const override;
  void Answer(core::RequestId id, Reply reply) override;
  void Announce(Fact fact) override;
  void Tell(const facts::Engine& fact) override;
  void Log(const Act& act) override;
  void Fail(Fact failure, core::Details details) override;
  void FlushOutput() override;
  [[nodiscard]] std::string LastOutput() const override;
  [[nodiscard]] std::string RefusalsText() const;
  void LogEnd(const Act& act);
  // `act` is called only for a recording.
  void Record(absl::FunctionRef<Act()> act) const;

  [[nodiscard]] std::uint32_t node() const override { return node_; }
  [[nodiscard]] const core::NodeContext& context() const override { return env_->node_context(); }
  [[nodiscard]] core::TrueTime now() const override { return step_->physics.now; }
  void Arm(Timer timer, core::Between after) override { env_->Arm(timer, after); }
  void Cancel(Timer timer) override { env_->Cancel(timer); }
  [[nodiscard]] sim::MachineFaults& faults() const { return step_->physics.machines[node_]; }

  Cluster& cluster_;
  std::uint32_t node_;
  sim::MachineStep* step_ = nullptr;  // these two are null between steps
  Node::Env* env_ = nullptr;
  std::optional<core::Duration> next_run_;

  // The last view of the physics.
  sim::Clock clock_;
  std::uint32_t boot_ = 0;
  bool paused_ = false;
  bool closing_ = false;

  core::Duration clock_offset_{};
  core::LocalTime powered_at_{};
  core::Duration load_began_{};
  std::array<std::uint64_t, sim::programs::kTopics> draws_{};  // by topic
  sim::Disk disk_;                                             // decides the fate of syncs; each is one record
  sim::DiskCounts losses_;
  sim::programs::FileAction sync_;  // BeginSync records it, with its fate
  bool disk_lied_ = false;
  std::string_view damage_;  // the fault that justifies every later failure
  Life life_;
  Restarts restarts_;
  Work work_;
  TaskRunner task_{*this};
  AssertionReader assertions_;
  std::string malformed_fact_;  // the error that ends the run
  std::uint64_t starts_ = 0;
  std::uint64_t calls_ = 0;
  std::optional<core::TrueTime> first_sent_;
  std::optional<CrashedProcess> crashed_process_;
  bool has_run_ = false;               // a process of it has lived for some time
  std::uint64_t earlier_effects_ = 0;  // of all faults, before that process began
  bool left_early_ = false;
  Console console_;
  OutputEvidence output_;
  Components components_;
  std::unique_ptr<Behaviour> behaviour_;  // last, since its destructor may use the hardware
};

// The state that the computers of a run share.
struct Cluster {
  Setup& setup;
  Workload& workload;
  std::uint64_t calls = 0;
  bool closing = false;
  bool has_its_answer = false;  // so the run was cut short
  bool served = false;          // some request or export has succeeded
  std::string disabled{};       // says which node still failed after the storm, because of an injected fault
  std::string damaged{};        // says which node has lost synced data, after which a server may refuse to serve
  std::set<std::uint32_t> damaged_nodes{};
  sim::AssertionCounts assertions{};
  // The members that have had their `setup`, their `bootstrap` or `join`, and that are ready.
  std::uint32_t installed = 0, joined = 0, ready = 0;
  std::uint64_t operations_planned = 0;  // the operator takes them in this order
  std::uint64_t operations_ended = 0;
  OperationLog operations{};
  core::Duration storm_began{};
  bool lost_unsynced = false;  // a power failure has met a change that was not durable
  bool has_written = false;    // see ProgramsReport
  std::string untested{};      // why the operator has ended the run
  std::string unsupported{};
  absl::Status error{};
  Moments moments{};
  std::vector<sim::programs::Stall> stalls{};
  bool may_start_well = false;           // a control run has shown it
  std::deque<core::Details> failures{};  // of the failures that are announced, and that the invariants have yet to see
  std::optional<Announcements> announcements{};  // with `facts`
  const FactRules* fact_rules = nullptr;
  bool has_first_write = false;                   // the write that `ready` waits for has succeeded
  core::TrueTime last_sign_of_life{};             // a request succeeded, or some node was not yet expected to serve
  std::optional<core::Duration> time_to_serve{};  // that `progress` gives the healed cluster
  std::vector<std::unique_ptr<Computer>> computers{};
  std::optional<std::uint64_t> calls_at_violation{};  // the first

  // --- export/taps.cc ---
  const sim::programs::Capture* capture = setup.job.options.capture;  // null once it has ended
  void EndCaptureIfDue();
  void EndCapture();
};

}  // namespace tools::programs
