#include "sim/programs/kernel/call.h"

#include <fcntl.h>

#include <algorithm>
#include <utility>

#include "sim/programs/generated.h"
#include "sim/programs/kernel/calls.h"
#include "sim/programs/kernel/exec.h"
#include "sim/programs/kernel/kernel.h"
#include "sim/programs/kernel/pipes.h"
#include "sim/programs/kernel/processes.h"
#include "sim/programs/kernel/signals.h"

namespace sim::programs {
namespace {

// Timeouts end at a tick, as in a kernel with HZ=1000 and no high-resolution timers (time(7)). Runtimes that poll with
// shorter sleeps would otherwise spend most of their calls on that.
using Tick = std::chrono::milliseconds;
// A test may measure or order its short sleeps, so it gets Linux's default timer slack (PR_SET_TIMERSLACK(2const)).
using TickOfTest = std::chrono::duration<std::int64_t, std::ratio<50, 1'000'000>>;
constexpr std::uint64_t kMostFineTimeouts = 10'000;  // of one thread, which would otherwise make a hang costly
constexpr std::uint64_t kFreeEmptyPolls = 100;       // in a row

CallTable MakeCallTable() {
  CallTable table{};
  for (const auto add :
       {AddSystemCalls, AddClockCalls, AddDescriptorCalls, AddEpollCalls, AddEventCounterCalls, AddExecCalls,
        AddFileCalls, AddFutexCalls, AddMappingCalls, AddPipeCalls, AddPollCalls, AddProcessCalls, AddSegmentCalls,
        AddSemaphoreCalls, AddQueueCalls, AddSignalCalls, AddSocketCalls, AddTimerCalls}) {
    add(table);
  }
  return table;
}

}  // namespace

std::string CallName(std::uint64_t number) {
  if (number < kCallNames.size() && *kCallNames[number] != '\0') return kCallNames[number];
  return "system call " + std::to_string(number);
}

Call::Call(Kernel& of_machine, Process& of_process, Thread& of_thread)
    : kernel(of_machine), context(of_machine.context), process(of_process), thread(of_thread) {}

Memory& Call::memory() const { return thread.cpu != nullptr ? *thread.cpu : OwnMemory(); }

File& Call::FileAt(std::size_t argument) {
  FileRef& file = files_[argument];
  if (file != nullptr) return *file;
  if (process.Find(Int(argument)) == nullptr) throw Errno{EBADF};
  file = process.descriptors[Int(argument)].file;
  return *file;
}

void Call::SetTimeout(Duration timeout) {
  if (deadline_ != kNever || timeout == kNever) return;
  deadline_ = context.now + std::max(timeout, Duration{});
  if (timeout <= Duration{}) return;
  short_timeouts_ += timeout < Tick(1) ? 1 : 0;
  // The shortest timeout asks for a whole tick.
  const bool is_fine = kernel.plan.is_test && timeout > Duration(1) && short_timeouts_ <= kMostFineTimeouts;
  slack_ = (is_fine ? std::chrono::ceil<TickOfTest>(deadline_) : std::chrono::ceil<Tick>(deadline_)) - deadline_;
}

void Call::SetWallDeadline(Duration wall) {
  if (deadline_ != kNever) return;
  SetTimeout(wall - context.wall());
  deadline_ += context.wall_offset;
  on_wall_clock_ = true;
}

bool Call::keeps_polling() const { return empty_polls_ > kFreeEmptyPolls; }

Duration Call::deadline() const { return deadline_ + slack_ - (on_wall_clock_ ? context.wall_offset : Duration{}); }

Duration Call::remaining() const { return std::max(deadline() - slack_ - context.now, Duration{}); }

Result Call::Block(OnSignal on_signal) {
  interruptible_ = on_signal != OnSignal::kKeepWaiting;
  if (!interruptible_ || !HasSignal(thread)) return kBlocks;
  if (progress > 0) return progress;
  return on_signal == OnSignal::kRestart ? kRestarts : -EINTR;
}

Result Call::Await(File& file, std::uint32_t events) {
  if ((file.flags & O_NONBLOCK) != 0) return -EAGAIN;
  Watch(file, events | POLLERR | POLLHUP);
  return Block(OnSignal::kRestart);
}

// A thread that spins would make 500 calls per tick. So it loses the processor until the next tick, as it may on a busy
// machine. An event brings it back at once.
Result Call::AwaitPoll() {
  if (!retried && timed_out()) {
    is_empty_poll_ = true;
    if (++empty_polls_ > kFreeEmptyPolls) slack_ = Tick(1) - deadline_ % Tick(1);
  }
  if (timed_out()) return 0;
  return Block(is_empty_poll_ ? OnSignal::kKeepWaiting : OnSignal::kFail);
}

void Call::MaskSignals(Address set, std::uint64_t size) {
  if (set == 0 || retried) return;
  if (size != sizeof(SignalSet)) throw Errno{EINVAL};
  thread.mask_after_call = std::exchange(thread.mask, memory().Get<SignalSet>(set) & kBlockable);
}

void Call::Raise(int signal) { SendSignal(thread, SignalInfo(signal, SI_USER, process.id)); }

void Call::Refuse(std::string_view detail) const {
  throw Unsupported("calls " + CallName(number) + " with " + std::string(detail));
}

void Call::Begin(std::uint64_t of_number, const Arguments& with_arguments) {
  number = of_number;
  arguments = with_arguments;
  retried = on_wall_clock_ = woken_ = is_empty_poll_ = false;
  progress = 0;
  path.clear();
  context.limit = {};
  thread.continued = false;
  deadline_ = kNever;
  slack_ = {};
}

Result Call::Attempt() {
  static const CallTable kTable = MakeCallTable();
  if (number >= kTable.size() || kTable[number] == nullptr)
    throw Unsupported("calls " + CallName(number) + ", which the simulated kernel lacks");
  watches_.clear();
  watches_all_ = false;
  Result result = 0;
  try {
    result = kTable[number](*this);
  } catch (const Errno& error) {
    result = -error.number;
  }
  const bool spins = is_empty_poll_ ? result <= 0 : result == -EAGAIN || number == SYS_clock_gettime;
  if (!spins) empty_polls_ = 0;
  retried = true;
  woken_ = false;
  seen_changes_ = context.changes;
  return result;
}

bool Call::IsDue() {
  if (woken_ || timed_out()) return true;
  if (std::exchange(seen_changes_, context.changes) == context.changes) return false;
  const auto holds = [](const Watched& watch) { return (watch.file->Poll() & watch.events) != 0; };
  return watches_all_ || (interruptible_ && HasSignal(thread)) || std::ranges::any_of(watches_, holds);
}

void Call::End() {
  state.reset();
  watches_.clear();
  for (FileRef& file : files_) file.reset();
}

}  // namespace sim::programs
