#include "sim/programs/kernel/scheduler.h"

#include <sys/wait.h>

#include <bit>
#include <cinttypes>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "protocols/core/check.h"
#include "sim/programs/kernel/cores.h"
#include "sim/programs/kernel/exec.h"
#include "sim/programs/kernel/kernel.h"
#include "sim/programs/kernel/pipes.h"
#include "sim/programs/kernel/processes.h"
#include "sim/programs/kernel/signals.h"
#include "sim/programs/kernel/stalls.h"
#include "sim/programs/kernel/waits.h"

namespace sim::programs {
namespace {

constexpr Duration kCallCost = std::chrono::microseconds(2);
constexpr Duration kTimeSlice = std::chrono::microseconds(100);
constexpr Duration kRestPerPause = std::chrono::nanoseconds(30), kRestPerSpin = std::chrono::microseconds(20);
constexpr Duration kLongestRest = std::chrono::milliseconds(5);
// The uptime at which the command starts. Programs take a reading near zero for "never".
constexpr Duration kBootTime = std::chrono::seconds(100);
constexpr Duration kSmallestStep = std::chrono::milliseconds(1);  // of the wall clock; less is slewing

// The digest leaves these results out. With a quirk the real kernel places the mappings, and an unrelated new
// file makes a listing longer. If the program acts on such a difference, its later calls show it.
bool RevealsRealMachine(std::uint64_t call) {
  return call == SYS_mmap || call == SYS_shmat || call == SYS_getdents || call == SYS_getdents64;
}

void PrintCall(std::FILE* file, const Call& call, Result result) {
  std::fprintf(
      file, "%" PRId64 " node %u thread %d %s(%#" PRIx64 ", %#" PRIx64 ", %#" PRIx64 ", %#" PRIx64 ") = %" PRId64 "\n",
      (call.context.now - kBootTime).count(), call.kernel.plan.node, call.thread.id, CallName(call.number).c_str(),
      call[0], call[1], call[2], call[3], result);
}

std::vector<CoreFile> CoreFilesOf(const Kernel& kernel) {
  std::vector<CoreFile> files;
  for (const auto& process : kernel.processes) {
    if (!process->threads.empty()) files.push_back(CoreFileOf(*process->threads.front(), 0));
  }
  return files;
}

class ScheduledMachine final : public Machine {
 public:
  ScheduledMachine(MachinePlan plan, Hardware& hardware, std::shared_ptr<Loader> loader, std::FILE* call_log)
      : loader_(std::move(loader)), kernel_(std::move(plan), hardware, *loader_), call_log_(call_log) {}
  ~ScheduledMachine() override { kernel_.network.PowerOff(); }

  void SetClocks(Clocks clocks) override {
    engine_now_ = clocks.monotonic + kBootTime;
    context_.now = powered_ ? std::max(context_.now, engine_now_) : engine_now_;
    const Duration before = std::exchange(context_.wall_offset, clocks.wall - engine_now_);
    if (std::chrono::abs(context_.wall_offset - before) >= kSmallestStep) kernel_.timers.WallClockStepped();
  }

  std::optional<Duration> Run() override {
    const absl::Cleanup rest = [this] { loader_->Rest(); };
    while (!context_.power_fails) {
      const Duration next = FindReadyThreads();
      if (context_.power_fails) break;
      if (context_.hardware.Interrupts()) return std::max(context_.now - engine_now_, kCallCost);
      if (next == kNever) break;
      if (ready_.empty() || context_.now >= engine_now_ + kTimeSlice) return next - engine_now_;
      Step(ChooseThread());
    }
    return std::nullopt;
  }

  void Start() override {
    CHECK(!running());
    kernel_.refusals.Clear();
    is_disk_new_ = false;
    command_ = Launch(kernel_.plan.command, false);
  }
  void StartTask(const std::vector<std::string>& words) override { task_ = Launch(words, true); }
  void KillTasks() override { KillIf(&Process::is_of_task); }
  void Reconfigure(const MachinePlan& plan) override {
    const Quirks& quirks = context_.settings.quirks;
    const bool is_other_program = plan.command != kernel_.plan.command || plan.environment != kernel_.plan.environment;
    if (quirks.reconfiguring_syncs || is_disk_new_) kernel_.files.SyncAll();
    kernel_.files.Update(plan.files);
    kernel_.plan.files = plan.files;
    kernel_.plan.command = plan.command;
    kernel_.plan.environment = plan.environment;
    kernel_.plan.working_folder = plan.working_folder;
    if (std::exchange(kernel_.plan.root, plan.root) != plan.root) return kernel_.files.ChangeRoot();
    if (is_other_program && !quirks.hides_new_commands_files) kernel_.files.ShowNamedFiles();
  }

  void Receive(std::uint32_t from, const Packet& packet) override { kernel_.network.Receive(from, packet); }
  void Input(std::string_view bytes) override {
    if (input_ != nullptr) input_->Append(bytes);
  }
  std::uint32_t ResetConnections(std::uint32_t node) override { return kernel_.network.ResetConnections(node); }
  void SetPaused(bool paused) override { paused_ = paused; }

  void EndStalls() override { stalls_.End(); }

  void Terminate() override {
    for (const auto& process : kernel_.processes) {
      if (process->parent == nullptr && !process->is_of_task)
        SendSignal(*process, SignalInfo(stop_signal(), SI_USER, kInitProcess));
    }
  }

  void Kill() override {
    KillIf([](const Process& /*process*/) { return true; });
  }

  PowerLoss FailPower(Unsynced unsynced) override {
    context_.power_fails = true;
    kernel_.network.PowerOff();
    Kill();
    kernel_.segments = {};
    kernel_.semaphores = {};
    kernel_.queues = {};
    PowerLoss loss = kernel_.files.FailPower(unsynced);
    kernel_.network.PowerOn();
    powered_ = context_.power_fails = false;
    return loss;
  }

  void WipeDisk() override {
    kernel_.files.Wipe();
    is_disk_new_ = true;
  }

  std::optional<DamagedFile> DamageFile(Damage damage, std::string_view pattern) override {
    return kernel_.files.DamageFile(damage, pattern);
  }

  [[nodiscard]] bool running() const override {
    return std::ranges::any_of(kernel_.threads, [](const auto& thread) { return !thread->process.is_of_task; });
  }
  [[nodiscard]] std::vector<std::string> Refusals() const override { return kernel_.refusals.texts(); }
  [[nodiscard]] std::vector<ThreadState> Threads() const override {
    constexpr std::size_t kMostPlaces = 32;
    std::vector<ThreadState> states;
    states.reserve(kernel_.threads.size());
    for (const auto& thread : kernel_.threads)
      states.push_back(
          {thread->id, ActivityOf(*thread), states.size() < kMostPlaces ? thread->cpu->Whereabouts() : ""});
    return states;
  }
  [[nodiscard]] std::vector<CoreFile> CoreFiles() const override { return CoreFilesOf(kernel_); }
  [[nodiscard]] std::uint64_t calls() const override { return context_.calls; }
  [[nodiscard]] std::uint64_t stalls() const override { return stalls_.count(); }
  [[nodiscard]] core::Fingerprint digest() const override { return context_.digest; }
  [[nodiscard]] const Inputs& inputs() const override { return kernel_.files.inputs(); }
  void VisitDisk(DiskVisitor& visitor) const override { kernel_.files.VisitDisk(visitor); }
  void VisitWrittenFiles(DiskVisitor& visitor) const override { kernel_.files.VisitWrittenFiles(visitor); }
  [[nodiscard]] int stop_signal() const override { return StopSignalOf(kernel_.plan); }

 private:
  // Returns the id of the process.
  int Launch(const std::vector<std::string>& words, bool is_task) {
    powered_ = true;
    Thread& thread = AddProcess(kernel_);
    thread.process.is_of_task = is_task;
    const std::string& folder = kernel_.plan.working_folder;
    thread.process.folder =
        is_task || folder.empty() ? kernel_.files.OpenNodeFolder() : kernel_.files.OpenFolder(folder);
    std::shared_ptr<Pipe> input = OpenStandardStreams(kernel_, thread.process);
    if (!is_task) input_ = std::move(input);
    ExecuteCommand(thread, words);
    return thread.id;
  }

  void KillIf(const std::function<bool(const Process&)>& is_victim) {
    for (const auto& process : kernel_.processes) {
      if (is_victim(*process)) EndProcess(*process, SIGKILL);
    }
    std::erase_if(kernel_.threads, [&](const auto& thread) { return is_victim(thread->process); });
    std::erase_if(kernel_.processes, [&](const auto& process) { return is_victim(*process); });
  }

  // Fires timers and retries blocked calls until nothing changes. Returns when the machine has work next.
  Duration FindReadyThreads() {
    for (;;) {
      if (std::exchange(kernel_.has_ended, false)) RemoveEnded();
      Duration next = std::min({kernel_.timers.Advance(kernel_), kernel_.network.Advance(), kernel_.files.Advance()});
      kernel_.file_owners.Signal(kernel_);
      bool attempted = false, interrupted = context_.hardware.Interrupts();
      ready_.clear();
      for (const auto& thread : kernel_.threads) {
        if (paused_ || interrupted || context_.power_fails || thread->process.stopped) continue;
        if (context_.now < thread->stalled_until) {
          next = std::min(next, thread->stalled_until);
          continue;
        }
        if (thread->is_spinning && thread->state == Thread::State::kReady && !HasSignal(*thread) &&
            thread->cpu->StillSpins())
          continue;
        if (thread->state == Thread::State::kReady) ready_.push_back(thread.get());
        if (thread->state != Thread::State::kBlocked) continue;
        next = std::min(next, thread->call.deadline());
        if (!thread->call.IsDue()) continue;
        Attempt(*thread);
        attempted = true;
        interrupted = context_.hardware.Interrupts();
      }
      if (!attempted && !kernel_.has_ended) return ready_.empty() ? std::max(next, context_.now) : context_.now;
    }
  }

  Thread& ChooseThread() {
    const auto draw = [&](std::uint64_t bound) {
      return ready_.size() == 1 ? 0 : context_.hardware.Draw(Topic::kSchedule, bound);
    };
    const auto last = std::ranges::find(ready_, last_thread_, &Thread::id);
    const bool yields = last != ready_.end() && (*last)->call.number == SYS_sched_yield && (*last)->yields > 0;
    const bool goes_on = last != ready_.end() && !yields && !kernel_.plan.threads.preempt.Happens(draw);
    Thread* chosen = goes_on ? *last : ready_[draw(ready_.size())];
    last_thread_ = chosen->id;
    return *chosen;
  }

  void Step(Thread& thread) {
    DeliverSignals(thread);
    if (thread.state == Thread::State::kEnded || thread.process.stopped) return;
    thread.is_spinning = false;
    Stop stop = thread.cpu->Resume(context_.now, context_.wall());
    for (; stop.kind == Stop::Kind::kLock; stop = thread.cpu->Resume(context_.now, context_.wall())) {
      Charge(thread, stop.elapsed);
      // The steps before a stall may read the clock once more, and it must not go back.
      if (stalls_.AtLock(thread, stop)) return Charge(thread, kCallCost);
    }
    Charge(thread, kCallCost + stop.elapsed);
    ++context_.calls;
    stalls_.RestIfBusy(thread, stop);
    if (stop.kind != Stop::Kind::kCall) return Rest(thread, stop.kind);
    thread.spins = 0;
    if (stop.fault != 0) {
      siginfo_t info = SignalInfo(stop.fault, stop.fault_code, 0);
      info.si_addr = std::bit_cast<void*>(stop.fault_address);
      return ForceSignal(thread, info);
    }
    thread.call.Begin(stop.number, stop.arguments);
    if (!stalls_.BeforeCall(thread)) return Attempt(thread);
    thread.state = Thread::State::kBlocked;
    thread.call.Wake();
  }

  // The longer a thread has spun, the longer it waits before it looks again.
  void Rest(Thread& thread, Stop::Kind kind) {
    thread.is_spinning = kind == Stop::Kind::kSpin;
    const Duration rest = std::min(++thread.spins * (thread.is_spinning ? kRestPerSpin : kRestPerPause), kLongestRest);
    thread.stalled_until = std::max(thread.stalled_until, context_.now + rest);
  }

  void Charge(Thread& thread, Duration length) {
    for (Duration* time : {&context_.now, &thread.used, &thread.process.used}) *time += length;
  }

  void Attempt(Thread& thread) {
    context_.serves_task = thread.process.is_of_task;
    context_.call_number = thread.call.number;
    Result result = thread.call.Attempt();
    context_.serves_task = false;
    if (result == kBlocks) {
      thread.state = Thread::State::kBlocked;
      return;
    }
    thread.interrupted = result == kRestarts;
    if (thread.interrupted) result = -EINTR;
    Record(thread.call, result == kNoResult ? 0 : result);
    thread.call.End();
    if (thread.state == Thread::State::kEnded) return;
    thread.state = Thread::State::kReady;
    if (!RevealsRealMachine(thread.call.number)) stalls_.AfterCall(thread, result);
    if (result != kNoResult) thread.cpu->Return(result);
    // At once, so that the signal interrupts no other thread, and while the call's own mask applies.
    if (result == -EINTR) DeliverSignals(thread);
    thread.mask = std::exchange(thread.mask_after_call, std::nullopt).value_or(thread.mask);
  }

  void Record(const Call& call, Result result) {
    context_.digest.Mix(static_cast<std::uint64_t>(context_.now.count()));
    context_.digest.Mix(call.number << 32 | static_cast<std::uint32_t>(call.thread.id));
    if (!RevealsRealMachine(call.number)) context_.digest.Mix(static_cast<std::uint64_t>(result));
    kernel_.refusals.Note(call, result);
    if (call_log_ != nullptr) PrintCall(call_log_, call, result);
  }

  // Plays init. A command that exits with 0 and leaves processes behind is a daemon.
  void RemoveEnded() {
    std::erase_if(kernel_.threads, [](const auto& thread) { return thread->state == Thread::State::kEnded; });
    for (const auto& process : kernel_.processes) {
      if (process->parent != nullptr || !process->threads.empty() || std::exchange(process->reaped, true)) continue;
      const int status = *process->status;
      const Exit exit{WEXITSTATUS(status), WTERMSIG(status)};
      if (process->id == task_) context_.hardware.TaskEnded(exit);
      if (process->is_of_task || (running() && (process->id != command_ || (status == 0 && !kernel_.plan.is_test))))
        continue;
      KillIf([](const Process& one) { return !one.is_of_task; });
      kernel_.has_ended = true;  // a task may have ended too
      return context_.hardware.Exited(exit);
    }
    std::erase_if(kernel_.processes, [](const auto& process) { return process->reaped; });
  }

  std::shared_ptr<Loader> loader_;
  Kernel kernel_;
  Context& context_ = kernel_.context;
  std::shared_ptr<Pipe> input_;
  std::vector<Thread*> ready_;
  Duration engine_now_{};
  Stalls stalls_{kernel_.plan};
  int command_ = 0;  // the id of its first process
  int task_ = 0;     // likewise, of the last task
  int last_thread_ = 0;
  bool powered_ = false;
  bool paused_ = false;
  bool is_disk_new_ = true;  // the command has never run on it
  std::FILE* call_log_;
};

}  // namespace

std::unique_ptr<Machine> MakeMachine(MachinePlan plan, Hardware& hardware, std::shared_ptr<Loader> loader,
                                     std::FILE* call_log) {
  return std::make_unique<ScheduledMachine>(std::move(plan), hardware, std::move(loader), call_log);
}

}  // namespace sim::programs
