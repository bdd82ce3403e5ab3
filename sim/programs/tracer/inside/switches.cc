#include "sim/programs/tracer/inside/switches.h"

#include <cpuid.h>
#include <linux/futex.h>
#include <sys/syscall.h>
#include <sys/ucontext.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <bit>
#include <climits>
#include <cstring>
#include <new>
#include <utility>

#include "protocols/core/check.h"

namespace sim::programs::inside {

// NOLINTBEGIN(readability-identifier-naming): the assembly knows these names
extern "C" {
#pragma GCC visibility push(hidden)
[[gnu::used]] constinit OwnMemory faultline_own_memory;
[[gnu::used]] void faultline_on_signal(int signal, const siginfo_t* info, ucontext_t* context, Address fs_base);

void faultline_enter(Turn* turn, const Registers* registers, std::uint32_t components, const void* last_words);
void faultline_move(Turn* turn, Place to, Place from);
[[noreturn]] void faultline_resume(Turn* turn);
[[noreturn]] void faultline_call_on_stack(Registers* top, void (*function)(Registers*));
Result faultline_call(std::uint64_t number, const Arguments* arguments);
std::size_t faultline_copy(void* to, const void* from, std::size_t size);
Result faultline_fork(Turn* turn, Place channel, pid_t faultline);
// NOLINTNEXTLINE(modernize-avoid-c-arrays): labels
extern const char faultline_switches[], faultline_handler[], faultline_restorer[], faultline_arrive[],
    faultline_copying[], faultline_end_of_switches[];
#pragma GCC visibility pop
}
// NOLINTEND(readability-identifier-naming)

namespace {

// Values of the register PKRU, in which bit 2k forbids the memory of key k (Intel's Software Developer's Manual, volume
// 3A, "Protection Keys"). The assembly repeats the last two.
constexpr std::uint32_t RightsTo(std::initializer_list<std::uint64_t> keys) {
  std::uint32_t rights = 0x5555'5555;
  for (const std::uint64_t key : keys) rights &= ~(1U << 2 * key);
  return rights;
}
constexpr std::uint32_t kRightsOfProgram = RightsTo({0, kKeyOfBoth});
static_assert(RightsTo({kKeyOfSimulator, kKeyOfBoth}) == 0x5555'5541);
static_assert(RightsTo({0, kKeyOfSimulator, kKeyOfBoth}) == 0x5555'5540);

static_assert(kLookSignal == 22 + 1);
static_assert(offsetof(Turn, place) == 0 && offsetof(Turn, saved_stack) == 8 && kChannels == 1 << 5);
static_assert(offsetof(Registers, general) == 2688 && offsetof(OwnMemory, simulators_fs_base) == 0);

}  // namespace

// Two processes run at once between a wake and the next wait, so that code uses no stack. The offsets after `general`
// are those of user_regs_struct.
asm(R"(
.pushsection .text
.set simulators_rights, 0x55555541
.set all_rights, 0x55555540
.set general, 2688

.macro label name
  .globl \name; .hidden \name
\name:
.endm
.macro set_rights value
  mov \value, %eax; xor %ecx, %ecx; xor %edx, %edx; wrpkru
.endm
.macro save_simulator
  push %rbx; push %rbp; push %r12; push %r13; push %r14; push %r15
  mov %rsp, 8(%rdi)
.endm
.macro futex operation, place
  mov $1, %r9d; mov \place, %ecx; shl %cl, %r9d
  mov $\operation, %esi; xor %r10d, %r10d; mov $202, %eax; syscall
.endm

label faultline_switches
label faultline_enter
  save_simulator
  mov %rsi, %rbx; mov %edx, %ebp; mov %rcx, %r12
  mov $1, %edi; lea .Llook_signal(%rip), %rsi; xor %edx, %edx; mov $8, %r10d
  mov $14, %eax; syscall                         # rt_sigprocmask(SIG_UNBLOCK)
  mov %ebp, %eax; xrstor64 (%rbx)
  mov %r12, %rsp
  lea general(%rbx), %rsi
  mov 168(%rsi), %rax; wrfsbase %rax
  mov 176(%rsi), %rax; wrgsbase %rax
  mov 0(%rsi), %r15; mov 8(%rsi), %r14; mov 16(%rsi), %r13; mov 24(%rsi), %r12; mov 32(%rsi), %rbp; mov 40(%rsi), %rbx
  mov 48(%rsi), %r11; mov 56(%rsi), %r10; mov 64(%rsi), %r9; mov 72(%rsi), %r8; mov 112(%rsi), %rdi; mov 104(%rsi), %rsi
  pop %rax; set_rights %eax
  pop %rax; pop %rcx; pop %rdx
  iretq
.Llook_signal:
  .quad 1 << 22

label faultline_handler
  mov %rdx, %r8; set_rights $simulators_rights; mov %r8, %rdx
  push $2; popfq                                 # a program may have set the alignment check
  rdfsbase %rcx; push %rcx
  mov faultline_own_memory(%rip), %rax; wrfsbase %rax
  call faultline_on_signal
  pop %rcx; wrfsbase %rcx
  ret
label faultline_restorer
  mov $15, %eax; syscall                         # rt_sigreturn

label faultline_move
  save_simulator
  mov %edx, %ebx
  mov %esi, (%rdi)
  mov $0x7FFFFFFF, %edx; futex 10, %esi          # FUTEX_WAKE_BITSET
.Lawait_turn:                                    # %rdi: the turn; %ebx: this place
  mov (%rdi), %edx
  cmp %edx, %ebx; je faultline_resume
  futex 9, %ebx                                  # FUTEX_WAIT_BITSET
  jmp .Lawait_turn
label faultline_resume
  mov 8(%rdi), %rsp; movq $0, 8(%rdi)
  pop %r15; pop %r14; pop %r13; pop %r12; pop %rbp; pop %rbx
  ret
label faultline_arrive
  set_rights $simulators_rights
  jmp .Lawait_turn

label faultline_fork
  mov %rdi, %r8; mov %esi, %r9d
  mov $0x8011, %edi; xor %esi, %esi; mov $56, %eax; syscall   # clone(CLONE_PARENT | SIGCHLD)
  test %rax, %rax; jz 1f
  ret
1:mov $1, %edi; mov $9, %esi; mov $157, %eax; syscall         # prctl(PR_SET_PDEATHSIG, SIGKILL)
  mov $110, %eax; syscall                                     # getppid
  cmp %eax, %edx; je 2f
  mov $231, %eax; syscall                                     # exit_group
2:mov $39, %eax; syscall                                      # getpid
  shl $5, %eax; lea (%rax, %r9), %ebx; mov %r8, %rdi
  jmp .Lawait_turn

label faultline_call_on_stack
  mov %rdi, %rsp
  call *%rsi

label faultline_call
  set_rights $all_rights
  mov %rdi, %rax
  mov 0(%rsi), %rdi; mov 16(%rsi), %rdx; mov 24(%rsi), %r10; mov 32(%rsi), %r8; mov 40(%rsi), %r9; mov 8(%rsi), %rsi
  syscall
.Lreturn_to_simulator:
  mov %rax, %r8; set_rights $simulators_rights; mov %r8, %rax
  ret

label faultline_copy
  mov %rdx, %r8; set_rights $all_rights; mov %r8, %rcx
label faultline_copying
  rep movsb
  mov %rcx, %rax
  jmp .Lreturn_to_simulator
label faultline_end_of_switches

.purgem label; .purgem set_rights; .purgem save_simulator; .purgem futex
.popsection
)");

namespace {

constexpr std::uint64_t kLengthOfCall = 2, kLengthOfCopy = 2;  // `syscall` and `rep movsb`

constinit thread_local Turn* turn = nullptr;

std::array<std::uint64_t, 9> LastWords(std::uint32_t rights, const user_regs_struct& r) {
  return {rights, r.rax, r.rcx, r.rdx, r.rip, r.cs, r.eflags, r.rsp, r.ss};
}

// It runs on the signal stack, so it must call no library: the first call of a function may need the dynamic loader.
void Save(const ucontext_t& context, Address fs_base, Registers& registers) {
  const greg_t* const saved = context.uc_mcontext.gregs;
  user_regs_struct& r = registers.general;
  for (std::size_t i = 0; i < kSavedRegisters.size(); ++i) r.*kSavedRegisters[i] = static_cast<std::uint64_t>(saved[i]);
  r.cs = static_cast<std::uint16_t>(saved[REG_CSGSFS]);
  r.ss = static_cast<std::uint16_t>(saved[REG_CSGSFS] >> 48);
  r.fs_base = fs_base;
  asm volatile("rdgsbase %0" : "=r"(r.gs_base));
  void* to = registers.vectors.data();
  const void* from = context.uc_mcontext.fpregs;
  std::size_t size = turn->layout.bytes;
  asm volatile("rep movsb" : "+D"(to), "+S"(from), "+c"(size) : : "memory");
}

void MoveTo(Place place) {
  if (turn->place != place) faultline_move(turn, place, turn->place);
  if (turn->place != place) throw ProcessLost{};
}

[[noreturn]] void ContinueAtHome(Registers* interrupted) {
  MoveHome();
  std::uint32_t rights = 0;
  asm volatile("rdpkru" : "=a"(rights) : "c"(0) : "rdx");
  const auto last_words = LastWords(rights, interrupted->general);
  faultline_enter(turn, interrupted, turn->layout.components, last_words.data());
  __builtin_unreachable();
}

}  // namespace

// Returns only to go on where the signal came.
void faultline_on_signal(int signal, const siginfo_t* info, ucontext_t* context, Address fs_base) {
  constexpr std::uint64_t kRedZone = 128;
  greg_t* const saved = context->uc_mcontext.gregs;
  const auto at = static_cast<Address>(saved[REG_RIP]);
  const bool is_switching = CodeOfSwitches().Contains(Span::At(at, 1));
  const bool is_in_program = !is_switching && fs_base != faultline_own_memory.simulators_fs_base;
  // A stranger has sent it, and the simulator may be running in another process.
  if (signal != kLookSignal && info->si_code <= 0 && !is_in_program) return;

  if (at == std::bit_cast<Address>(&faultline_copying)) {
    saved[REG_RIP] += kLengthOfCopy;
  } else if (is_switching) {  // before the program's first instruction
    turn->trap = {signal == kLookSignal ? signal : 0};
    faultline_resume(turn);
  } else if (is_in_program) {
    Save(*context, fs_base, *turn->running);
    turn->trap = {signal, info->si_code, std::bit_cast<Address>(info->si_addr), info->si_arch};
    faultline_resume(turn);
  } else {
    const Address top = static_cast<Address>(saved[REG_RSP]) - kRedZone - sizeof(Registers);
    auto* const interrupted = std::bit_cast<Registers*>(top / alignof(Registers) * alignof(Registers));
    Save(*context, fs_base, *interrupted);
    if (signal == SIGSYS) interrupted->general.rip -= kLengthOfCall;
    faultline_call_on_stack(interrupted, ContinueAtHome);
  }
}

// Intel's Software Developer's Manual, volume 1, "Managing State Using the XSAVE Feature Set".
VectorLayout FindVectorLayout() {
  constexpr std::uint32_t kUpToAvx512 = 0xFF, kExtraGeneralRegisters = 1 << 19, kLeafOfSizes = 0xD, kEndOfHeader = 576;
  VectorLayout layout{0, kEndOfHeader};
  asm volatile("xgetbv" : "=a"(layout.components) : "c"(0) : "rdx");
  layout.components &= kUpToAvx512 | kExtraGeneralRegisters;
  for (std::uint32_t component = 2; layout.components >> component != 0; ++component) {
    if ((layout.components >> component & 1) == 0) continue;
    std::uint32_t size = 0, offset = 0, unused = 0;
    __cpuid_count(kLeafOfSizes, component, size, offset, unused, unused);
    layout.bytes = std::max(layout.bytes, offset + size);
  }
  CHECK(layout.bytes <= Registers::kMostVectorBytes);
  return layout;
}

void SetTurnOfThisThread(Turn* of_this_thread) { turn = of_this_thread; }
const OwnMemory& AddressOfOwnMemory() { return faultline_own_memory; }
Address SignalHandler() { return std::bit_cast<Address>(&faultline_handler); }
Address SignalRestorer() { return std::bit_cast<Address>(&faultline_restorer); }

Span CodeOfSwitches() {
  return {std::bit_cast<Address>(&faultline_switches), std::bit_cast<Address>(&faultline_end_of_switches)};
}

void BeginToWait(Place place, user_regs_struct& registers) {
  registers.rip = std::bit_cast<Address>(&faultline_arrive);
  registers.rdi = std::bit_cast<Address>(turn);
  registers.rbx = place;
  asm volatile("rdfsbase %0" : "=r"(registers.fs_base));
}

void MoveHome() { MoveTo(kHome); }

Trap Enter(Place place, Registers* registers) {
  MoveTo(place);
  turn->running = registers;
  faultline_own_memory.last_words = LastWords(kRightsOfProgram, registers->general);
  faultline_enter(turn, registers, turn->layout.components, faultline_own_memory.last_words.data());
  if (turn->place != place) throw ProcessLost{};
  return turn->trap;
}

Result CallIn(Place place, std::uint64_t number, Arguments arguments) {
  MoveTo(place);
  return faultline_call(number, &arguments);
}

bool CopyIn(Place place, void* to, const void* from, std::size_t size) {
  MoveTo(place);
  return faultline_copy(to, from, size) == 0;
}

Result ForkIn(Place place, Place channel, pid_t faultline) {
  MoveTo(place);
  return faultline_fork(turn, channel, faultline);
}

// A process may also be killed between naming the next place and waking it.
bool Rescue(Turn& of_job) {
  const Place place = of_job.place;
  siginfo_t info{};
  if (place != kHome) waitid(P_PID, static_cast<id_t>(ProcessAt(place)), &info, WEXITED | WNOHANG | WNOWAIT);
  if (info.si_pid != 0 && of_job.place == place) {
    if (of_job.saved_stack == nullptr) return false;
    of_job.place = kHome;
  }
  syscall(SYS_futex, &of_job.place, FUTEX_WAKE_BITSET, INT_MAX, nullptr, nullptr, 1U << of_job.place % kChannels);
  return true;
}

}  // namespace sim::programs::inside
