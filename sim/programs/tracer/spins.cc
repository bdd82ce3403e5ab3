// Spins: finds that a thread is in a loop which it cannot leave by itself, such as `while (!ready) {}`.
//
// The watchdog stops the thread at a place that depends on real time. From there the tracer takes single steps. If all
// registers recur, and all memory that the steps have used is as it was, the thread would repeat these states forever.
// It then goes on to the least of them, which does not depend on where it was stopped. Otherwise the steps are
// instructions that it would have executed anyway. So real time never changes the course of a run.
#include <algorithm>
#include <bit>

#include "protocols/core/check.h"
#include "sim/programs/tracer/decoder.h"
#include "sim/programs/tracer/traced_thread.h"

namespace sim::programs {
namespace {

constexpr std::size_t kWidestOperand = 32;  // the fixed processor has no AVX-512

using RegisterWords = std::array<std::uint64_t, sizeof(user_regs_struct) / sizeof(std::uint64_t)>;

RegisterWords WordsOf(user_regs_struct registers) {
  constexpr std::uint64_t kFlagsOfPrograms = 0xCD5;  // the arithmetic ones, and the direction
  registers.orig_rax = 0;
  registers.eflags &= kFlagsOfPrograms;
  return std::bit_cast<RegisterWords>(registers);
}

// Equal registers may go with other memory. So only those count that occur once, as the first ones do.
std::size_t PlaceOfLeast(const std::vector<RegisterWords>& cycle) {
  std::map<RegisterWords, std::vector<std::size_t>> places;
  for (std::size_t i = 0; i < cycle.size(); ++i) places[cycle[i]].push_back(i);
  const auto least = std::ranges::find_if(places, [](const auto& one) { return one.second.size() == 1; });
  CHECK(least != places.end());
  return least->second.front();
}

std::string BlockAt(Memory& memory, Address address) try {
  std::string block(kWidestOperand, '\0');
  memory.Read(address, block);
  return block;
} catch (const Errno&) {
  return "";
}

}  // namespace

bool TracedThread::StopsInCycle(std::size_t most_steps) {
  Decoder decoder;
  const std::string vectors = real_->Vectors();
  std::vector<RegisterWords> cycle;
  memory_of_spin_.clear();
  do {
    cycle.push_back(WordsOf(registers_));
    const std::array code{Peek(registers_.rip), Peek(registers_.rip + sizeof(Address))};
    const auto operands = decoder.MemoryOperands({code.front().data(), sizeof code}, registers_);
    if (!operands || cycle.size() > most_steps) return false;
    for (const Address operand : *operands) {
      for (const Address byte : {operand, operand + kWidestOperand - 1}) {
        const Address block = byte - byte % kWidestOperand;
        if (!memory_of_spin_.contains(block)) memory_of_spin_[block] = BlockAt(*this, block);
      }
    }
    if (!Step()) return false;
  } while (WordsOf(registers_) != cycle.front());
  if (!StillSpins() || real_->Vectors() != vectors) return false;

  const std::size_t least = PlaceOfLeast(cycle);
  for (std::size_t i = 0; i < least; ++i) Step();
  CHECK(WordsOf(registers_) == cycle[least]);
  for (auto& [block, bytes] : memory_of_spin_) bytes = BlockAt(*this, block);
  tracer_.watchdog().NoteSpin(cycle.size());
  return true;
}

bool TracedThread::StillSpins() {
  return std::ranges::all_of(memory_of_spin_,
                             [this](const auto& block) { return BlockAt(*this, block.first) == block.second; });
}

}  // namespace sim::programs
