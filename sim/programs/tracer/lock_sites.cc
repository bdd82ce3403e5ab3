#include "sim/programs/tracer/lock_sites.h"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <span>

namespace sim::programs {
namespace {

// The beginnings of names. Stored seed files depend on both lists.
constexpr std::array kMeetingFunctions{"pthread_mutex_",
                                       "pthread_rwlock_",
                                       "pthread_cond_",
                                       "pthread_spin_",
                                       "pthread_create",
                                       "pthread_once",
                                       "sem_",
                                       "mtx_",
                                       "cnd_",
                                       "_ZNSt18condition_variable",
                                       "_ZNSt6thread15_M_start",
                                       "__tsan_atomic",
                                       "runtime.chansend",
                                       "runtime.chanrecv",
                                       "runtime.closechan",
                                       "runtime.select",
                                       "runtime.newproc",
                                       "sync.",
                                       "sync/atomic.",
                                       "internal/sync.",
                                       "time.Sleep"};
constexpr std::array kSparedFunctions{"runtime.",
                                      "runtime/",
                                      "internal/runtime/",
                                      "internal/poll.",
                                      "internal/godebug.",
                                      "syscall.",
                                      "testing.",
                                      "os.",
                                      "fmt.",
                                      "reflect.",
                                      "sync.(*Pool)",
                                      "sync.(*pool",
                                      "sync.(*Map)",
                                      "internal/sync.(*HashTrieMap",
                                      "internal/sync.(*entry",
                                      "__tsan",
                                      "__interceptor",
                                      "_ZN6__tsan",
                                      "_ZN6__asan",
                                      "_ZN11__sanitizer"};

bool BeginsWithAny(const std::string& name, std::span<const char* const> beginnings) {
  return std::ranges::any_of(beginnings, [&](const char* beginning) { return name.starts_with(beginning); });
}

// Intel's Software Developer's Manual, volume 2A, "LOCK", and volume 2D, "XCHG". An operand in memory has a ModR/M byte
// below C0.
bool MayBeAtomic(std::string_view code) {
  constexpr std::string_view kLockable("\x00\x01\x08\x09\x0F\x20\x21\x28\x29\x30\x31\x80\x81\x83\xFE\xFF", 16);
  const auto take = [&](std::uint8_t value, std::uint8_t mask = 0xFF) {
    const bool matches = !code.empty() && (code.front() & mask) == value;
    if (matches) code.remove_prefix(1);
    return matches;
  };
  take(0x66);
  const bool is_locked = take(0xF0);
  take(0x66);
  take(0x40, 0xF0);
  if (code.size() < 2 || (code[0] != '\x0F' && static_cast<std::uint8_t>(code[1]) >= 0xC0)) return false;
  return is_locked ? kLockable.find(code.front()) != std::string_view::npos : take(0x86, 0xFE);
}

class LockFinder {
 public:
  explicit LockFinder(const ElfFile& file) : file_(file), sections_(file.Sections()) {}

  Sites Find() {
    for (const Elf64_Shdr& section : sections_) {
      for (const ElfSymbol& symbol : file_.Symbols(section)) {
        if (symbol.address == 0) continue;
        if (section.sh_type == SHT_DYNSYM && MarksRuntime(symbol.name)) return {};
        if (BeginsWithAny(symbol.name, kMeetingFunctions)) callees_.insert(symbol.address);
        if (BeginsWithAny(symbol.name, kSparedFunctions) && symbol.size > 0)
          spared_[symbol.address + symbol.size] = symbol.address;
      }
      if (section.sh_type == SHT_RELA && section.sh_link < sections_.size()) AddSlots(section);
    }
    std::erase_if(sections_, [](const Elf64_Shdr& one) {
      return one.sh_type != SHT_PROGBITS || (one.sh_flags & SHF_EXECINSTR) == 0;
    });
    for (const Elf64_Shdr& section : sections_) AddStubs(section);
    std::set<std::uint64_t> sites;
    for (const Elf64_Shdr& section : sections_) {
      const std::string code = file_.Bytes(section.sh_offset, section.sh_size);
      for (const std::uint64_t site : InstructionsAmong(CandidatesIn(code, section.sh_addr), code))
        sites.insert(section.sh_offset + site);
    }
    return {sites.begin(), sites.end()};
  }

 private:
  [[nodiscard]] bool MarksRuntime(const std::string& name) const {
    return name == "__libc_start_main" || name == "_rtld_global" ||
           (name == "__sanitizer_print_stack_trace" && file_.Interpreter().empty());
  }

  // Whether the instruction has this opcode, and then the distance to one of these addresses.
  static bool Refers(std::string_view code, std::uint64_t address, std::string_view opcode,
                     const std::set<std::uint64_t>& to) {
    std::int32_t distance = 0;
    if (code.size() < opcode.size() + sizeof distance || code.front() != opcode.front() || !code.starts_with(opcode))
      return false;
    std::memcpy(&distance, &code[opcode.size()], sizeof distance);
    return to.contains(address + opcode.size() + sizeof distance + static_cast<std::uint64_t>(distance));
  }

  // A function of a library is called through a slot of the global offset table, and mostly through a stub that jumps
  // there (System V ABI for AMD64, §5.2).
  void AddSlots(const Elf64_Shdr& relocations) {
    const std::vector<ElfSymbol> symbols = file_.Symbols(sections_[relocations.sh_link]);
    for (const Elf64_Rela& entry :
         file_.Table<Elf64_Rela>(relocations.sh_offset, relocations.sh_size / sizeof(Elf64_Rela))) {
      const std::size_t symbol = ELF64_R_SYM(entry.r_info);
      if (symbol < symbols.size() && BeginsWithAny(symbols[symbol].name, kMeetingFunctions))
        slots_.insert(entry.r_offset);
    }
  }

  // Stubs are aligned, and may begin with endbr64.
  void AddStubs(const Elf64_Shdr& section) {
    constexpr std::string_view kJump = "\xFF\x25";
    constexpr std::uint64_t kAlignment = 8;
    const std::string code = slots_.empty() ? "" : file_.Bytes(section.sh_offset, section.sh_size);
    for (std::size_t at = code.find(kJump); at != std::string::npos; at = code.find(kJump, at + 1)) {
      const std::uint64_t address = section.sh_addr + at;
      if (Refers(std::string_view(code).substr(at), address, kJump, slots_))
        callees_.insert(address / kAlignment * kAlignment);
    }
  }

  [[nodiscard]] Sites CandidatesIn(std::string_view code, std::uint64_t address) const {
    constexpr std::size_t kDirectCallBytes = 5, kIndirectCallBytes = 6;
    Sites candidates;
    for (std::size_t at = 0; at < code.size(); ++at) {
      const std::string_view rest = code.substr(at);
      const std::size_t call = Refers(rest, address + at, "\xE8", callees_)     ? kDirectCallBytes
                               : Refers(rest, address + at, "\xFF\x15", slots_) ? kIndirectCallBytes
                                                                                : 0;
      if (call == 0 && !MayBeAtomic(rest)) continue;
      const auto function = spared_.upper_bound(address + at);
      if (function == spared_.end() || function->second > address + at)
        candidates.insert(candidates.end(), {at, at + call});
    }
    return candidates;
  }

  const ElfFile& file_;
  std::vector<Elf64_Shdr> sections_;
  std::set<std::uint64_t> callees_, slots_;
  std::map<std::uint64_t, std::uint64_t> spared_;  // the ends of functions, and their beginnings
};

}  // namespace

Sites FindLocks(const ElfFile& file) { return LockFinder(file).Find(); }

}  // namespace sim::programs
