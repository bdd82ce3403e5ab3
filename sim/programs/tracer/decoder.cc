#include "sim/programs/tracer/decoder.h"

#include <capstone/capstone.h>

#include <array>
#include <span>

namespace sim::programs {
namespace {

// These opcodes use ports, segments, absolute addresses, far returns, interrupts or the instructions of the 8086 that
// compilers avoid (Intel's Software Developer's Manual, volume 2D, table A-2). Two zeros are padding.
bool IsUnusual(std::string_view code) {
  constexpr std::string_view kOpcodes =
      "\x6C\x6D\x6E\x6F\x8C\x8E\xA0\xA1\xA2\xA3\xC8\xCA\xCB\xCF\xD7\xE0\xE1\xE4\xE5\xE6\xE7\xEC\xED\xEE\xEF\xF1\xFA"
      "\xFB";
  return kOpcodes.find(code.front()) != std::string_view::npos || code.starts_with(std::string_view("\0\0", 2));
}

// Of a register that forms an address.
std::optional<std::uint64_t> ValueOf(unsigned name, const user_regs_struct& r, std::size_t length) {
  const auto values = std::to_array<std::pair<unsigned, std::uint64_t>>({{X86_REG_INVALID, 0},
                                                                         {X86_REG_RIZ, 0},
                                                                         {X86_REG_CS, 0},
                                                                         {X86_REG_DS, 0},
                                                                         {X86_REG_FS, r.fs_base},
                                                                         {X86_REG_GS, r.gs_base},
                                                                         {X86_REG_RIP, r.rip + length},
                                                                         {X86_REG_RAX, r.rax},
                                                                         {X86_REG_RBX, r.rbx},
                                                                         {X86_REG_RCX, r.rcx},
                                                                         {X86_REG_RDX, r.rdx},
                                                                         {X86_REG_RSI, r.rsi},
                                                                         {X86_REG_RDI, r.rdi},
                                                                         {X86_REG_RBP, r.rbp},
                                                                         {X86_REG_RSP, r.rsp},
                                                                         {X86_REG_R8, r.r8},
                                                                         {X86_REG_R9, r.r9},
                                                                         {X86_REG_R10, r.r10},
                                                                         {X86_REG_R11, r.r11},
                                                                         {X86_REG_R12, r.r12},
                                                                         {X86_REG_R13, r.r13},
                                                                         {X86_REG_R14, r.r14},
                                                                         {X86_REG_R15, r.r15}});
  for (const auto& [known, value] : values) {
    if (known == name) return value;
  }
  return std::nullopt;
}

// These use more memory than their operands say. A bit's number may lead beyond the word.
bool HasHiddenOperand(const cs_insn& instruction) {
  const std::string_view name = instruction.mnemonic;
  const auto has = [&](const char* part) { return name.find(part) != std::string_view::npos; };
  const cs_x86& x86 = instruction.detail->x86;
  return has("save") || has("rstor") || has("maskmov") ||
         (has("bt") && x86.operands[0].type == X86_OP_MEM && x86.operands[1].type == X86_OP_REG);
}

}  // namespace

Decoder::Decoder() {
  if (cs_open(CS_ARCH_X86, CS_MODE_64, &handle_) != CS_ERR_OK) return;
  cs_option(handle_, CS_OPT_DETAIL, CS_OPT_ON);  // so that the instruction has room for details
  instruction_ = cs_malloc(handle_);
  cs_option(handle_, CS_OPT_DETAIL, CS_OPT_OFF);
}

Decoder::~Decoder() {
  if (instruction_ != nullptr) cs_free(instruction_, 1);
  cs_close(&handle_);
}

std::size_t Decoder::UsualLength(std::string_view code) {
  if (!works() || code.empty() || IsUnusual(code)) return 0;
  const auto* bytes = reinterpret_cast<const std::uint8_t*>(code.data());
  std::size_t size = code.size();
  std::uint64_t address = 0;
  return cs_disasm_iter(handle_, &bytes, &size, &address, instruction_) ? instruction_->size : 0;
}

std::optional<std::vector<std::uint64_t>> Decoder::MemoryOperands(std::string_view code,
                                                                  const user_regs_struct& registers) {
  constexpr std::size_t kWidest = 32;
  cs_option(handle_, CS_OPT_DETAIL, CS_OPT_ON);
  const std::size_t length = UsualLength(code);
  if (length == 0 || HasHiddenOperand(*instruction_)) return std::nullopt;
  std::vector<std::uint64_t> addresses{registers.rsp - sizeof registers.rsp};  // for pushes, pops, calls and returns
  if (instruction_->id == X86_INS_LEA || instruction_->id == X86_INS_NOP) return addresses;
  for (const cs_x86_op& operand : std::span(instruction_->detail->x86.operands, instruction_->detail->x86.op_count)) {
    if (operand.type != X86_OP_MEM) continue;
    const auto segment = ValueOf(operand.mem.segment, registers, length),
               base = ValueOf(operand.mem.base, registers, length),
               index = ValueOf(operand.mem.index, registers, length);
    if (!segment || !base || !index || operand.size > kWidest) return std::nullopt;
    addresses.push_back(*segment + *base + *index * operand.mem.scale + operand.mem.disp);
  }
  return addresses;
}

bool MayBeStepped(std::string_view code) {
  constexpr std::string_view kPrefixes = "\x26\x2E\x36\x3E\x64\x65\x66\x67\xF0\xF2\xF3@ABCDEFGHIJKLMNO";
  constexpr std::string_view kTraps = "\x8E\x9C\x9D\xCC\xCD\xCF\xF1\xF4", kOfSystem = "\x01\x05\x31\x34\xA2\xC7";
  constexpr std::string_view kOfStrings = "\xA4\xA5\xA6\xA7\xAA\xAB\xAC\xAD\xAE\xAF";
  const auto is_among = [](char byte, std::string_view bytes) { return bytes.find(byte) != std::string_view::npos; };
  const std::size_t opcode = code.find_first_not_of(kPrefixes);
  if (opcode >= code.size() - 1) return false;
  if (code[opcode] == '\x0F') return code.front() == '\xF0' || !is_among(code[opcode + 1], kOfSystem);
  return !is_among(code[opcode], kTraps) && !is_among(code[opcode], kOfStrings);
}

}  // namespace sim::programs
