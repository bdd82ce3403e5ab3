#include "sim/programs/tracer/inside/inside_thread.h"

#include <asm/prctl.h>
#include <sched.h>
#include <sys/syscall.h>

#include <algorithm>
#include <cstring>
#include <string>
#include <utility>
#include <vector>

#include "sim/programs/tracer/inside/filter.h"
#include "sim/programs/tracer/inside/inside_process.h"

namespace sim::programs::inside {
namespace {

// Places in the layout of XSAVE (Intel's Software Developer's Manual, volume 1, "XSAVE Area").
constexpr std::size_t kControlAt = 24, kControlMaskAt = 28, kEndOfLegacy = 416, kEnabledAt = 464, kInUseAt = 512;
constexpr std::size_t kExtendedAt = 576;

template <class T>
T FieldAt(std::string_view vectors, std::size_t offset) {
  T value{};
  vectors.copy(reinterpret_cast<char*>(&value), sizeof value, offset);
  return value;
}

class InsideThread final : public RealThread {
 public:
  InsideThread(std::shared_ptr<InsideProcess> process, const std::string& first_vectors)
      : process_(std::move(process)), first_vectors_(std::make_shared<const std::string>(first_vectors)) {
    first_vectors.copy(registers_.vectors.data(), registers_.vectors.size());
  }

  void Read(Address address, std::span<char> bytes) override { process_->Read(address, bytes); }
  void Write(Address address, std::string_view bytes) override { process_->Write(address, bytes); }
  Word Peek(Address address) override { return process_->Peek(address); }
  void Poke(Address address, std::uint8_t byte) override { process_->Poke(address, byte); }
  [[nodiscard]] std::vector<Mapping> Mappings() const override { return process_->Mappings(); }
  void AddFilter(std::string_view instructions) override { filters_->emplace_back(instructions); }
  [[nodiscard]] WatchedThread identity() const override { return {process_->id(), process_->id(), kLookSignal}; }

  Halt Run(user_regs_struct& r) override {
    for (;;) {
      const Trap trap = Execute(r);
      if (trap.signal == kLookSignal) return {Halt::Kind::kLook};
      if (trap.signal != SIGSYS || trap.code <= 0) return {Halt::Kind::kSignal, trap.signal, trap.code, trap.address};
      const seccomp_data call{
          static_cast<int>(r.rax), trap.architecture, r.rip, {r.rdi, r.rsi, r.rdx, r.r10, r.r8, r.r9}};
      std::uint32_t action = SECCOMP_RET_ALLOW;
      for (const Filter& filter : *filters_) action = std::min(action, filter.ActionFor(call));
      if (action == SECCOMP_RET_TRAP) return {Halt::Kind::kSignal, SIGSYS, trap.code, trap.address};
      if (action == SECCOMP_RET_TRACE) {
        r.orig_rax = std::exchange(r.rax, static_cast<std::uint64_t>(-ENOSYS));
        is_at_call_ = true;
        return {Halt::Kind::kCall};
      }
      const Result result = call.nr == SYS_arch_prctl
                                ? UseBase(r)
                                : Call(static_cast<std::uint64_t>(call.nr), std::bit_cast<Arguments>(call.args));
      r.rax = static_cast<std::uint64_t>(result);
    }
  }

  // Under ptrace, a step from the stop of a call ends with that call, and executes nothing. Stored stalls count on it.
  bool Step(user_regs_struct& r) override {
    constexpr std::uint64_t kTrapFlag = 0x100;
    if (std::exchange(is_at_call_, false)) return true;
    const std::uint64_t own_flag = r.eflags & kTrapFlag;
    r.eflags |= kTrapFlag;
    Trap trap = Execute(r);
    while (trap.signal == kLookSignal) trap = Execute(r);
    r.eflags = (r.eflags & ~kTrapFlag) | own_flag;
    return trap.signal == SIGTRAP;
  }

  Result Call(std::uint64_t number, const Arguments& arguments) override {
    is_at_call_ = false;
    return process_->Call(number, arguments);
  }

  // The bytes around the registers are those that ptrace gives.
  std::string Vectors() override {
    const VectorLayout layout = process_->job().turn.layout;
    const std::string_view now(registers_.vectors.data(), layout.bytes);
    std::string vectors = *first_vectors_;
    now.copy(vectors.data(), kEndOfLegacy);
    now.copy(vectors.data() + kExtendedAt, now.size(), kExtendedAt);
    const std::uint64_t in_use = (FieldAt<std::uint64_t>(now, kInUseAt) & layout.components) |
                                 (FieldAt<std::uint64_t>(vectors, kInUseAt) & ~std::uint64_t{layout.components});
    std::memcpy(vectors.data() + kInUseAt, &in_use, sizeof in_use);
    return vectors;
  }

  // The tests are those of Linux's copy_uabi_to_xstate.
  bool SetVectors(std::string_view vectors) override {
    const bool is_valid =
        (FieldAt<std::uint32_t>(vectors, kControlAt) & ~FieldAt<std::uint32_t>(*first_vectors_, kControlMaskAt)) == 0 &&
        (FieldAt<std::uint64_t>(vectors, kInUseAt) & ~FieldAt<std::uint64_t>(*first_vectors_, kEnabledAt)) == 0 &&
        vectors.find_first_not_of('\0', kInUseAt + sizeof(std::uint64_t)) >= kExtendedAt;
    if (is_valid) vectors.copy(registers_.vectors.data(), registers_.vectors.size());
    return is_valid;
  }

  std::unique_ptr<RealThread> Clone(std::uint64_t flags) override {
    is_at_call_ = false;
    auto child = std::make_unique<InsideThread>(*this);
    if ((flags & CLONE_THREAD) != 0) return child;
    child->filters_ = std::make_shared<std::vector<Filter>>(*filters_);
    if ((flags & CLONE_VM) == 0) child->process_ = process_->Fork();
    return child;
  }

 private:
  Trap Execute(user_regs_struct& r) {
    Job& job = process_->job();
    if (!job.memory.HeapHas(&registers_, sizeof registers_)) job.GiveUp("faultline's shared heap is full");
    is_at_call_ = false;
    registers_.general = r;
    const Trap trap = process_->Run(registers_);
    r = registers_.general;
    return trap;
  }

  // arch_prctl(2). The real thread's bases are the simulator's.
  Result UseBase(user_regs_struct& r) try {
    constexpr Address kEndOfUserAddresses = 0x7FFF'FFFF'F000;
    auto& base = r.rdi == ARCH_SET_FS || r.rdi == ARCH_GET_FS ? r.fs_base : r.gs_base;
    if (r.rdi == ARCH_GET_FS || r.rdi == ARCH_GET_GS) {
      Put(r.rsi, base);
    } else if (r.rsi < kEndOfUserAddresses) {
      base = r.rsi;
    } else {
      return -EPERM;
    }
    return 0;
  } catch (const Errno& error) {
    return -error.number;
  }

  Registers registers_;
  std::shared_ptr<InsideProcess> process_;
  std::shared_ptr<std::vector<Filter>> filters_ = std::make_shared<std::vector<Filter>>();
  std::shared_ptr<const std::string> first_vectors_;  // of the process, from ptrace
  bool is_at_call_ = false;
};

}  // namespace

std::unique_ptr<RealThread> TakeOver(Job& job, Tracer& tracer, PtraceThread& traced) {
  const std::string vectors = traced.Vectors();
  return std::make_unique<InsideThread>(InsideProcess::TakeOver(job, tracer, traced), vectors);
}

}  // namespace sim::programs::inside
