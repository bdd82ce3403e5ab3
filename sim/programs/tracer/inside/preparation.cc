#include "sim/programs/tracer/inside/preparation.h"

#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/personality.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cstdlib>
#include <filesystem>
#include <mutex>
#include <span>

#include "sim/programs/inside.h"
#include "sim/programs/tracer/traced_thread.h"

namespace sim::programs {
namespace inside {
namespace {

constexpr std::uint64_t kGibibyte = std::uint64_t{1} << 30;
// The addresses that ordinary programs use: those of fixed executables and Go's heap, those of position-independent
// executables and brk(2), and those of mappings and the stack.
constexpr Span kLow{0, 1024 * kGibibyte};
constexpr Span kMiddle{kProgramBase - kGibibyte, kStubAddress + 16 * kGibibyte};
constexpr std::array kUsualAddresses{kLow, kMiddle, Span{Image::kTopOfMappings - 128 * kGibibyte, ~Address{0}}};

// Has one character for each earlier start. About one start in five gets such an address.
constexpr const char* kVariableOfStarts = "FAULTLINE_STARTS";
constexpr std::size_t kMostStarts = 10;

Preparation& OfThisProcess() {
  static auto* const preparation = new Preparation;  // jobs may outlive main
  return *preparation;
}

bool IsUnlimited(int resource) {
  rlimit limit{};
  return getrlimit(resource, &limit) == 0 && limit.rlim_cur == RLIM_INFINITY;
}

bool IsLinkedStatically() {
  const std::span segments(std::bit_cast<const Elf64_Phdr*>(getauxval(AT_PHDR)), getauxval(AT_PHNUM));
  return std::ranges::find(segments, Elf64_Word{PT_INTERP}, &Elf64_Phdr::p_type) == segments.end();
}

// The heap of a static, position-independent executable always begins near kProgramBase (load_elf_binary in Linux's
// fs/binfmt_elf.c), so starting again would not help. This runs before any other constructor can allocate.
[[gnu::constructor(101)]] void MoveHeapAside() {
  if (IsLinkedStatically() && IsUnlimited(RLIMIT_DATA)) SkipInHeap(kMiddle);
}

std::string FindObstacle() {
  constexpr std::uint64_t kHasBaseInstructions = 2;  // HWCAP2_FSGSBASE
  constexpr nlink_t kLinksWithOneThread = 3;
  if (syscall(SYS_prctl, kSetDispatch, kDispatchOff, 0, 0, 0) != 0) return "the kernel refuses syscall user dispatch";
  if ((getauxval(AT_HWCAP2) & kHasBaseInstructions) == 0) return "the processor or the kernel lacks FSGSBASE";
  const auto key = syscall(SYS_pkey_alloc, 0, PKEY_DISABLE_ACCESS);
  if (key < 0) return "the processor or the kernel has no memory protection keys";
  syscall(SYS_pkey_free, key);
  if (!IsUnlimited(RLIMIT_AS) || !IsUnlimited(RLIMIT_DATA) || !IsUnlimited(RLIMIT_FSIZE))
    return "ulimit restricts the address space, the data or the size of files";
  if (struct stat threads{}; stat("/proc/self/task", &threads) != 0 || threads.st_nlink != kLinksWithOneThread)
    return "faultline had several threads at its start";
  return "";
}

bool IsInTheWay(const SharedMemory& memory) {
  return std::ranges::any_of(memory.spans(), [](Span own) {
    return std::ranges::any_of(kUsualAddresses, [own](Span usual) { return own.Overlaps(usual); });
  });
}

// The kernel draws new addresses for each start, unless a debugger has turned that off.
void StartAgain(char** arguments, const std::string& starts) {
  constexpr unsigned kOnlyAsk = 0xFFFF'FFFF;
  if (kLow.Overlaps(CodeOfSwitches())) return;  // it is not position-independent
  if (starts.size() >= kMostStarts || (personality(kOnlyAsk) & ADDR_NO_RANDOMIZE) != 0) return;
  if (getauxval(AT_BASE) == 0 && !IsLinkedStatically()) return;  // the executable is the dynamic loader
  std::error_code unreadable;
  setenv(kVariableOfStarts, (starts + "x").c_str(), 1);
  execv(std::filesystem::read_symlink("/proc/self/exe", unreadable).c_str(), arguments);
  unsetenv(kVariableOfStarts);
}

}  // namespace

const Preparation& Prepared() {
  static std::once_flag once;
  Preparation& preparation = OfThisProcess();
  std::call_once(once, [&] {
    try {
      if (preparation.obstacle.empty()) preparation.memory->CopyConstants();
    } catch (const CannotRun& refusal) {
      preparation.obstacle = refusal.what();
    }
  });
  return preparation;
}

}  // namespace inside

void PrepareInside(char** arguments) {
  const char* const variable = std::getenv(inside::kVariableOfStarts);
  const std::string starts = variable == nullptr ? "" : variable;
  unsetenv(inside::kVariableOfStarts);

  inside::Preparation& preparation = inside::OfThisProcess();
  preparation.obstacle = inside::FindObstacle();
  if (!preparation.obstacle.empty()) return;
  if (inside::IsInTheWay(preparation.memory.emplace())) {
    inside::StartAgain(arguments, starts);
    preparation.obstacle = "faultline lies at addresses that programs need";
    return;
  }
  preparation.layout = inside::FindVectorLayout();
  preparation.obstacle = preparation.memory->Share();
}

}  // namespace sim::programs
