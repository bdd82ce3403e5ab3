// A process begins as under ptrace, so the real kernel gives it the same stack, heap and mappings. Before its first
// instruction, it gets the simulator's memory and a handler for its signals, and ptrace lets it go.
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/syscall.h>

#include <bit>
#include <cstddef>

#include "sim/programs/generated.h"
#include "sim/programs/tracer/inside/inside_process.h"

namespace sim::programs::inside {
namespace {

// Programs stay this far from the simulator. So a gap that the real kernel keeps between mappings never matters.
constexpr std::uint64_t kMarginBytes = std::uint64_t{4} << 20;
constexpr std::uint64_t kReadWrite = PROT_READ | PROT_WRITE;

template <class T>
Span SpanOf(const T& object) {
  return Span::At(std::bit_cast<Address>(&object), sizeof object);
}

struct Handover {
  Tracer& tracer;
  PtraceThread& traced;

  template <class T>
  [[nodiscard]] Address Share(const T& value) const {
    return traced.vdso() + tracer.Share({reinterpret_cast<const char*>(&value), sizeof value});
  }

  [[nodiscard]] std::uint64_t Open(int descriptor, std::uint64_t mode) const {
    return Demand(traced.Call(SYS_open, {traced.vdso() + tracer.SharePathOf(descriptor), mode}), "access to /proc");
  }

  void Protect(Span span, std::uint64_t protection, std::uint64_t key) const {
    Demand(traced.Call(SYS_pkey_mprotect, {span.begin, span.size(), protection, key}), "pkey_mprotect");
  }

  void Map(Span span, std::uint64_t protection, std::uint64_t flags, std::uint64_t file, std::uint64_t offset) const {
    Demand(traced.Call(SYS_mmap, {span.begin, span.size(), PROT_NONE, flags, file, offset}),
           "faultline's addresses in a program's process");
    Protect(span, protection, kKeyOfSimulator);
  }

  void MapSimulator(const Job& job, Span clock_page) const {
    constexpr std::uint64_t kShared = MAP_SHARED | MAP_FIXED_NOREPLACE;
    for (const std::uint64_t key : {kKeyOfSimulator, kKeyOfBoth}) {
      if (Demand(traced.Call(SYS_pkey_alloc, {}), "pkey_alloc") != key)
        KernelRefuses("the first protection keys", EBUSY);
    }
    const SharedMemory& memory = job.memory;
    const std::uint64_t file = Open(memory.file(), O_RDWR), executable = Open(memory.executable(), O_RDONLY);
    for (const Span span : memory.spans())
      Map(span, kReadWrite | PROT_EXEC, kShared, file, memory.OffsetOf(span.begin));
    for (const Mapping& code : memory.code())
      Map({code.begin, code.end}, PROT_READ | PROT_EXEC, MAP_PRIVATE | MAP_FIXED, executable, code.offset);
    Protect(job.guard_page, PROT_NONE, kKeyOfSimulator);
    Map(clock_page, kReadWrite, kShared, Open(tracer.shared_file(), O_RDWR), kVdsoBytes);
    traced.Call(SYS_close_range, {0, ~0U});
  }

  void MapOwnMemory(Address simulators_fs_base) const {
    const OwnMemory& own = AddressOfOwnMemory();
    const Span all = SpanOf(own);
    Demand(traced.Call(SYS_mmap, {all.begin, all.size(), kReadWrite, MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED}),
           "private memory");
    traced.Put(all.begin, simulators_fs_base);
    Protect(all, kReadWrite, kKeyOfBoth);
    Protect(Span::At(all.begin, kPageBytes), kReadWrite, kKeyOfSimulator);
  }

  // The handler seldom returns, so it must block no fault. The fields are those of the kernel's struct sigaction.
  void CatchSignals() const {
    constexpr SignalSet kLook = SignalSet{1} << (kLookSignal - 1);
    constexpr std::uint64_t kHasRestorer = 0x0400'0000;
    const Span stack = SpanOf(AddressOfOwnMemory().signal_stack);
    Demand(traced.Call(SYS_sigaltstack, {Share(SignalStack{.base = stack.begin, .size = stack.size()})}),
           "sigaltstack");
    const Address action = Share(std::array<std::uint64_t, 4>{
        SignalHandler(), SA_SIGINFO | SA_ONSTACK | SA_NODEFER | kHasRestorer, SignalRestorer(), kLook});
    SignalSet blocked = ~SignalSet{0};
    for (const int signal : kCaughtSignals) {
      Demand(traced.Call(SYS_rt_sigaction, {static_cast<std::uint64_t>(signal), action, 0, sizeof blocked}),
             "sigaction");
      blocked &= ~(SignalSet{1} << (signal - 1));
    }
    Demand(traced.Call(SYS_rt_sigprocmask, {SIG_SETMASK, Share(blocked | kLook), 0, sizeof blocked}), "sigprocmask");
  }
};

}  // namespace

std::shared_ptr<InsideProcess> InsideProcess::TakeOver(Job& job, Tracer& tracer, PtraceThread& traced) try {
  const Span clock_page = Span::At(SpanOf(tracer.clock()).begin, kPageBytes);
  std::vector<Span> reserved = job.memory.spans();
  reserved.push_back(clock_page);
  for (Span& span : reserved) span = {span.begin - kMarginBytes, span.end + kMarginBytes};

  const Place channel = QuietestChannel(job);
  user_regs_struct registers = traced.first_registers();
  BeginToWait(PlaceOf(traced.identity().process, channel), registers);

  const Handover handover{tracer, traced};
  handover.MapSimulator(job, clock_page);
  handover.MapOwnMemory(registers.fs_base);
  handover.CatchSignals();
  traced.AddFilter(kSeccompFilterInside);
  auto process = std::make_shared<InsideProcess>(job, Joined(reserved, 0), channel, traced.Detach(registers));
  process->Begin();
  return process;
} catch (const CannotRun& refusal) {
  job.GiveUp(refusal.what());
}

}  // namespace sim::programs::inside
