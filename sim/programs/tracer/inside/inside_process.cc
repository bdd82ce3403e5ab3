#include "sim/programs/tracer/inside/inside_process.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/syscall.h>

#include <algorithm>
#include <array>
#include <bit>
#include <fstream>
#include <utility>

#include "protocols/core/check.h"
#include "sim/programs/generated.h"
#include "sim/programs/tracer/inside/preparation.h"
#include "sim/programs/tracer/traced_thread.h"

namespace sim::programs::inside {
namespace {

constexpr std::string_view kNeedsOurAddresses = "a program needs addresses at which faultline lies";

// Ctrl-Z and debuggers stop only faultline's own process. The simulator visits it, so that it stops too.
constexpr std::uint64_t kEntriesBetweenVisits = 1024;

// The caller's bytes may exist only at home. So they pass through the stack, which every process has.
using Buffer = std::array<char, 4 * kPageBytes>;

// The simulator's mappings count towards this limit (proc_sys_vm(5)). mremap(2) needs a few more to be free.
bool IsAtLimitOfMappings(pid_t process) {
  constexpr std::size_t kSpare = 8;
  std::size_t most = 0;
  return std::ifstream("/proc/sys/vm/max_map_count") >> most && MappingsOf(process).size() + kSpare >= most;
}

}  // namespace

InsideProcess::InsideProcess(Job& job, std::vector<Span> reserved, Place channel, std::shared_ptr<RealProcess> real)
    : job_(job), reserved_(std::move(reserved)), real_(std::move(real)), place_(PlaceOf(real_->id, channel)) {
  ++job_.processes_by_channel[channel];
}

InsideProcess::~InsideProcess() {
  MoveHome();
  --job_.processes_by_channel[place_ % kChannels];
}

Place InsideProcess::QuietestChannel(const Job& job) {
  return static_cast<Place>(std::ranges::min_element(job.processes_by_channel) - job.processes_by_channel.begin());
}

template <class Function, class... Rest>
auto InsideProcess::There(Function function, Rest... rest) const {
  try {
    return function(place_, rest...);
  } catch (const ProcessLost&) {
    job_.GiveUp("the process of a program was killed");
  }
}

// Until the first call here, the simulator's own calls would be real ones of this process. A child inherits its
// parent's descriptor, which leads to the parent's memory.
void InsideProcess::Begin() {
  const Span switches = CodeOfSwitches();
  const Result dispatch =
      There(CallIn, SYS_prctl, Arguments{kSetDispatch, kDispatchOn, switches.begin, switches.size()});
  if (dispatch != 0) {
    MoveHome();
    job_.GiveUp("the kernel refuses syscall user dispatch");
  }
  There(CallIn, SYS_close, Arguments{kDescriptorOfMemory});
  if (There(CallIn, SYS_open, Arguments{std::bit_cast<Address>(&"/proc/self/mem"), O_RDWR}) != kDescriptorOfMemory)
    job_.GiveUp("the kernel refuses /proc/self/mem");
}

std::shared_ptr<InsideProcess> InsideProcess::Fork() {
  const Place channel = QuietestChannel(job_);
  const auto id = static_cast<pid_t>(Demand(There(ForkIn, channel, getpid()), "another thread or process"));
  auto child =
      std::make_shared<InsideProcess>(job_, reserved_, channel, std::make_shared<RealProcess>(id, real_->group));
  child->Begin();
  return child;
}

// The simulator's memory is forbidden by its key, and would be absent under ptrace. Keys do not stop a jump.
Trap InsideProcess::Run(Registers& registers) {
  if (++job_.entries % kEntriesBetweenVisits == 0) MoveHome();
  Trap trap = There(Enter, &registers);
  if (trap.signal == 0) job_.GiveUp("a program has registers that the processor refuses");
  if (IsReserved(Span::At(registers.general.rip, 1))) job_.GiveUp("a program has jumped into faultline");
  if (trap.signal == SIGSEGV && trap.code != SI_KERNEL && IsReserved(Span::At(trap.address, 1)))
    trap.code = SEGV_MAPERR;
  return trap;
}

// --- addresses -------------------------------------------------------------------------

bool InsideProcess::IsReserved(Span span) const {
  return std::ranges::any_of(reserved_, [span](Span own) { return own.Overlaps(span); });
}

void InsideProcess::Avoid(Address begin, std::uint64_t size) const {
  if (IsReserved(Span::At(begin, size))) job_.GiveUp(kNeedsOurAddresses);
}

void InsideProcess::AvoidAddressesOf(std::uint64_t number, const Arguments& arguments) const {
  const auto [address, size, third, flags, fifth, sixth] = arguments;
  switch (number) {
    case SYS_open:
    case SYS_close:
      return;
    case SYS_brk:
      return Avoid(kStubAddress, std::max(address, kStubAddress) - kStubAddress);
    case SYS_mmap:
      return Avoid(address, address == 0 && (flags & (MAP_FIXED | MAP_FIXED_NOREPLACE)) == 0 ? 0 : size);
    case SYS_mremap:
      if ((flags & MREMAP_FIXED) != 0) Avoid(fifth, third);
      return Avoid(address, std::max(size, third));
    case SYS_mincore:
      Avoid(third, size / kPageBytes + 1);
      return Avoid(address, size);
    default:
      CHECK(number == SYS_munmap || number == SYS_mprotect || number == SYS_madvise);
      return Avoid(address, size);
  }
}

// The real kernel takes the highest gap for a mapping. So it has met the simulator only if the result lies below.
Result InsideProcess::Call(std::uint64_t number, const Arguments& arguments) {
  AvoidAddressesOf(number, arguments);
  const Result result = There(CallIn, number, arguments);
  if (result == -ENOMEM && IsAtLimitOfMappings(id())) job_.GiveUp("a program has reached vm.max_map_count");
  const auto address = static_cast<Address>(result);
  const bool was_chosen =
      (number == SYS_mmap && (arguments[3] & MAP_32BIT) == 0) || (number == SYS_mremap && address != arguments[4]);
  if (was_chosen && address != arguments[0] / kPageBytes * kPageBytes && address < reserved_.back().end)
    job_.GiveUp(kNeedsOurAddresses);
  return result;
}

std::vector<Mapping> InsideProcess::Mappings() const {
  std::vector<Mapping> mappings = MappingsOf(id());
  if (mappings.empty()) job_.GiveUp("the process of a program was killed");
  std::erase_if(mappings, [this](const Mapping& one) { return IsReserved({one.begin, one.end}); });
  return mappings;
}

// --- memory ----------------------------------------------------------------------------

void InsideProcess::Read(Address address, std::span<char> bytes) {
  if (!bytes.empty() && IsReserved(Span::At(address, bytes.size()))) throw Errno{EFAULT};
  Buffer buffer;
  for (std::size_t done = 0; done < bytes.size(); done += buffer.size()) {
    const std::size_t size = std::min(bytes.size() - done, buffer.size());
    if (!There(CopyIn, buffer.data(), std::bit_cast<const void*>(address + done), size)) throw Errno{EFAULT};
    std::copy_n(buffer.data(), size, bytes.data() + done);
  }
}

void InsideProcess::Write(Address address, std::string_view bytes) {
  if (!bytes.empty() && IsReserved(Span::At(address, bytes.size()))) throw Errno{EFAULT};
  Buffer buffer;
  for (std::size_t done = 0; done < bytes.size(); done += buffer.size()) {
    const std::size_t size = bytes.copy(buffer.data(), buffer.size(), done);
    if (!There(CopyIn, std::bit_cast<void*>(address + done), buffer.data(), size)) throw Errno{EFAULT};
  }
}

// Like ptrace, /proc/self/mem ignores the protection of a page (proc(5)).
RealThread::Word InsideProcess::Peek(Address address) {
  RealThread::Word word{};
  const Arguments reading{kDescriptorOfMemory, std::bit_cast<Address>(word.data()), word.size(), address};
  const bool is_read = !IsReserved(Span::At(address, word.size())) &&
                       (There(CopyIn, word.data(), std::bit_cast<const void*>(address), word.size()) ||
                        There(CallIn, SYS_pread64, reading) == std::ssize(word));
  return is_read ? word : std::bit_cast<RealThread::Word>(~Address{0});
}

void InsideProcess::Poke(Address address, std::uint8_t byte) {
  Avoid(address, 1);
  if (There(CallIn, SYS_pwrite64, Arguments{kDescriptorOfMemory, std::bit_cast<Address>(&byte), 1, address}) != 1)
    job_.GiveUp("the kernel refuses to change code through /proc/self/mem");
}

}  // namespace sim::programs::inside
