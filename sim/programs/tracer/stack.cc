#include "sim/programs/tracer/stack.h"

#include <cxxabi.h>
#include <dwarf.h>
#include <elfutils/libdwfl.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <map>
#include <mutex>
#include <set>
#include <tuple>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "sim/programs/tracer/elfutils_192.h"

namespace sim::programs {
namespace {

constexpr std::size_t kMostFrames = 64, kMostNamedFrames = 3, kMostListedFrames = 16;
constexpr Address kLowestLibrary = 0x6000'0000'0000;

struct Unwinding {
  Cpu& thread;
  const user_regs_struct& registers;
  std::vector<Dwarf_Addr> places{};
};

pid_t OnlyThread(Dwfl* /*session*/, void* unwinding, void** of_thread) {
  return std::exchange(*of_thread, unwinding) == nullptr ? 1 : 0;
}

bool ReadWord(Dwfl* /*session*/, Dwarf_Addr address, Dwarf_Word* word, void* unwinding) try {
  *word = static_cast<Unwinding*>(unwinding)->thread.Get<Dwarf_Word>(address);
  return true;
} catch (...) {  // it must not pass the library's frames
  return false;
}

// System V ABI for AMD64, "DWARF Register Number Mapping".
bool SetRegisters(Dwfl_Thread* thread, void* unwinding) {
  const user_regs_struct& r = static_cast<Unwinding*>(unwinding)->registers;
  const auto words = std::to_array<Dwarf_Word>({r.rax, r.rdx, r.rcx, r.rbx, r.rsi, r.rdi, r.rbp, r.rsp, r.r8, r.r9,
                                                r.r10, r.r11, r.r12, r.r13, r.r14, r.r15, r.rip});
  return dwfl_thread_state_registers(thread, 0, words.size(), words.data());
}

// A return address may belong to the line after the call. The first frame has none, nor has one under a signal handler.
int AddFrame(Dwfl_Frame* frame, void* unwinding) {
  std::vector<Dwarf_Addr>& places = static_cast<Unwinding*>(unwinding)->places;
  Dwarf_Addr place = 0;
  bool is_exact = false;
  if (!dwfl_frame_pc(frame, &place, &is_exact) || places.size() == kMostFrames) return DWARF_CB_ABORT;
  places.push_back(is_exact ? place : place - 1);
  return DWARF_CB_OK;
}

// Without its parameters, its template arguments and its version. A Go package from a host loses its path.
std::string ShortName(const char* symbol) {
  std::string name = symbol == nullptr ? "" : symbol;
  name = name.substr(0, name.find('@'));
  const std::size_t slash = name.rfind('/', name.find_first_of("(["));
  if (slash != std::string::npos && name.find('.') < name.find('/')) return name.substr(slash + 1);
  if (!name.starts_with("_Z")) return name;
  const std::unique_ptr<char, void (*)(void*)> whole(abi::__cxa_demangle(name.c_str(), nullptr, nullptr, nullptr),
                                                     std::free);
  if (!whole) return name;
  name.clear();
  int depth = 0;
  for (const char letter : std::string_view(whole.get())) {
    if (letter == '<' || letter == '(' || letter == '[') ++depth;
    if (depth == 0) name += letter;
    if (depth > 0 && (letter == '>' || letter == ')' || letter == ']')) --depth;
  }
  name = name.substr(0, std::min(name.find(" const"), name.find_last_not_of(' ') + 1));
  name.erase(0, name.rfind(' ') + 1);
  if (name.ends_with("::operator")) name.resize(name.rfind("::"));
  return name.substr(name.starts_with("::") ? 2 : 0);
}

// GCC moves the unlikely paths of a function, such as a call of abort, into "f.cold". It also makes copies.
std::string FunctionAt(Dwfl_Module* module, Dwarf_Addr place) {
  std::string name = ShortName(dwfl_module_addrname(module, place));
  for (const char* suffix : {".cold.", ".part.", ".isra.", ".constprop."})
    name = name.substr(0, absl::StrCat(name, ".").find(suffix));
  return name;
}

bool IsSourceOfSystem(const std::string& file) {
  const auto has = [&](const char* part) { return absl::StrContains(file, part); };
  return has("/c++/") || has("/libsanitizer/") ||
         (file.ends_with(".go") && (has("src/sync/") || has("src/internal/") || has("src/time/")));
}

bool IsFunctionOfSystem(const std::string& name) {
  constexpr std::array kBeginnings{"__",       "_start", "runtime.", "runtime/", "sync.", "sync/",    "internal/",
                                   "syscall.", "os.",    "fmt.",     "log.",     "time.", "testing.", "testing::"};
  return std::ranges::any_of(kBeginnings, [&](const char* beginning) { return name.starts_with(beginning); });
}

struct SourceLine {
  const char* path = nullptr;
  Dwarf_Word number = 0;
  const char* callee = nullptr;  // the symbol or name of the function that is inlined there

  [[nodiscard]] std::string File() const { return path == nullptr ? "" : path; }
  [[nodiscard]] std::string Text() const { return absl::StrCat(File().substr(File().rfind('/') + 1), ":", number); }
};

const char* SymbolOf(Dwarf_Die function) {
  Dwarf_Attribute attribute;
  const char* const symbol = dwarf_formstring(dwarf_attr_integrate(&function, DW_AT_linkage_name, &attribute));
  return symbol != nullptr ? symbol : dwarf_diename(&function);
}

// From the outermost call that was inlined at this place to the innermost.
void AddInlinedCalls(Dwarf_Die scope, Dwarf_Addr place, Dwarf_Files* files, std::vector<SourceLine>& lines) {
  for (int more = dwarf_child(&scope, &scope); more == 0; more = dwarf_siblingof(&scope, &scope)) {
    if (dwarf_tag(&scope) != DW_TAG_namespace && dwarf_haspc(&scope, place) != 1) continue;
    Dwarf_Attribute attribute;
    Dwarf_Word file = 0, line = 0;
    if (dwarf_formudata(dwarf_attr(&scope, DW_AT_call_file, &attribute), &file) == 0 &&
        dwarf_formudata(dwarf_attr(&scope, DW_AT_call_line, &attribute), &line) == 0)
      lines.push_back({dwarf_filesrc(files, file, nullptr, nullptr), line, SymbolOf(scope)});
    AddInlinedCalls(scope, place, files, lines);
  }
}

// From the outermost to the innermost. Go and Clang write no index of addresses, so it tries each unit.
std::vector<SourceLine> LinesAt(Dwfl_Module* module, Dwarf_Addr place) {
  Dwarf_Addr bias = 0;
  Dwarf_Die* unit = dwfl_module_nextcu(module, nullptr, &bias);
  while (unit != nullptr && dwarf_haspc(unit, place - bias) != 1) unit = dwfl_module_nextcu(module, unit, &bias);
  Dwarf_Files* files = nullptr;
  if (unit == nullptr || dwarf_getsrcfiles(unit, &files, nullptr) != 0) return {};
  std::vector<SourceLine> lines;
  AddInlinedCalls(*unit, place - bias, files, lines);
  Dwarf_Line* const innermost = dwarf_getsrc_die(unit, place - bias);
  if (int number = 0; dwarf_lineno(innermost, &number) == 0)
    lines.push_back({dwarf_linesrc(innermost, nullptr, nullptr), static_cast<Dwarf_Word>(number)});
  return lines;
}

// The innermost line of the program's own sources.
std::string LineAt(Dwfl_Module* module, Dwarf_Addr place) {
  std::string text;
  for (const SourceLine& line : LinesAt(module, place)) {
    if (!line.File().empty() && !IsSourceOfSystem(line.File())) text = line.Text();
  }
  return text;
}

// The C library and the sanitizers define pthread_create, as a static program does. A packed file has no telling name.
bool IsLibraryOfSystem(Dwfl_Module* module) {
  const int count = dwfl_module_getsymtab(module);
  Dwarf_Addr begin = 0;
  dwfl_module_info(module, nullptr, &begin, nullptr, nullptr, nullptr, nullptr, nullptr);
  for (int i = 0; i < count && begin > kLowestLibrary; ++i) {
    GElf_Sym symbol;
    const char* const name = dwfl_module_getsym(module, i, &symbol, nullptr);
    if (name != nullptr && symbol.st_shndx != SHN_UNDEF && std::string_view(name) == "pthread_create") return true;
  }
  return false;
}

std::string NameFrames(Dwfl* session, const std::vector<Dwarf_Addr>& places) {
  std::vector<std::string> own;
  std::string innermost, callee;
  for (std::size_t i = 0; i < places.size() && own.size() < kMostNamedFrames; ++i) {
    Dwfl_Module* const module = dwfl_addrmodule(session, places[i]);
    const std::string name = module == nullptr ? "" : FunctionAt(module, places[i]);
    if (name.empty()) continue;
    if (innermost.empty()) innermost = name;
    const bool is_of_system = IsFunctionOfSystem(name) || IsLibraryOfSystem(module);
    const std::string line = is_of_system ? "" : LineAt(module, places[i]);
    // A lambda is often inlined into a template of the standard library.
    if (name.starts_with("std::") && !line.empty()) {
      own.push_back(line);
    } else if (!is_of_system && !name.starts_with("std::")) {
      own.push_back(line.empty() ? name : absl::StrCat(name, " (", line, ")"));
    } else if (own.empty() && !name.starts_with("runtime.goexit")) {
      callee = name;
    }
  }
  if (own.empty()) return innermost;
  if (!callee.empty()) own.insert(own.begin(), callee);
  return absl::StrJoin(own, " < ");
}

struct NamedFrame {
  std::string text;
  bool is_of_system = false;
};

// From the innermost. `file` and `offset` stand for a function without a symbol.
std::vector<NamedFrame> ReadFramesAt(Dwfl_Module* module, Dwarf_Addr place, const std::filesystem::path& file,
                                     Dwarf_Addr offset) {
  std::string name = FunctionAt(module, place);
  if (name.empty()) return {{absl::StrCat(file.filename().string(), "+0x", absl::Hex(offset)), place > kLowestLibrary}};
  if (IsFunctionOfSystem(name) || IsLibraryOfSystem(module)) return {{name, true}};
  const std::vector<SourceLine> lines = LinesAt(module, place);
  if (lines.empty()) return {{name, name.starts_with("std::")}};
  std::vector<NamedFrame> frames;
  for (const SourceLine& line : lines) {
    const bool is_of_system = IsSourceOfSystem(line.File());
    frames.insert(frames.begin(), {is_of_system ? name : absl::StrCat(name, " (", line.Text(), ")"), is_of_system});
    name = ShortName(line.callee);
  }
  return frames;
}

// Reading a large program's lines takes long, and a campaign meets the same crash again and again. So the frames of
// each place are kept. The caller holds MutexOfLibdw.
std::vector<NamedFrame> FramesAt(Dwfl* session, Dwarf_Addr place) {
  using Key = std::tuple<std::string, std::filesystem::file_time_type, Dwarf_Addr>;
  static std::map<Key, std::vector<NamedFrame> > known;
  Dwfl_Module* const module = dwfl_addrmodule(session, place);
  Dwarf_Addr bias = 0;
  if (dwfl_module_getelf(module, &bias) == nullptr) return {{absl::StrCat("0x", absl::Hex(place)), true}};
  const std::string file = dwfl_module_info(module, nullptr, nullptr, nullptr, nullptr, nullptr, nullptr, nullptr);
  std::error_code ignored;
  std::vector<NamedFrame>& frames = known[{file, std::filesystem::last_write_time(file, ignored), place - bias}];
  if (frames.empty()) frames = ReadFramesAt(module, place, file, place - bias);
  return frames;
}

// A recursion gets one line.
std::vector<std::string> ListFrames(Dwfl* session, const std::vector<Dwarf_Addr>& places) {
  std::vector<NamedFrame> frames;
  for (const Dwarf_Addr place : places) std::ranges::move(FramesAt(session, place), std::back_inserter(frames));
  const bool has_own = !std::ranges::all_of(frames, &NamedFrame::is_of_system);
  std::vector<std::string> list;
  for (std::size_t i = 0; i < frames.size() && list.size() < kMostListedFrames; ++i) {
    const bool is_called_by_own = i + 1 < frames.size() && !frames[i + 1].is_of_system;
    const bool matters = !frames[i].is_of_system || is_called_by_own || !has_own;
    if (matters && (list.empty() || list.back() != frames[i].text)) list.push_back(frames[i].text);
  }
  return list;
}

// A call through a bad pointer faults outside all code. The caller's address is then on top of the stack.
user_regs_struct BeforeBadCall(Cpu& thread, user_regs_struct registers) try {
  const auto is_its_code = [&](const Mapping& one) {
    return one.begin <= registers.rip && registers.rip < one.end && one.permissions[2] == 'x';
  };
  if (std::ranges::any_of(thread.Mappings(), is_its_code)) return registers;
  registers.rip = thread.Get<Address>(registers.rsp) - 1;
  registers.rsp += sizeof(Address);
  return registers;
} catch (const Errno&) {
  return registers;
}

std::mutex& MutexOfLibdw() {
  static std::mutex mutex;
  return mutex;
}

// Returns the result of `describe` for the places of the thread's frames.
template <class Describe>
auto Unwind(Cpu& thread, const user_regs_struct& registers, Describe describe) {
  // The library's own search for debug files may ask a server.
  static constexpr Dwfl_Callbacks kOnlyOwnFiles{
      nullptr,
      [](Dwfl_Module*, void**, const char*, Dwarf_Addr, const char*, const char*, GElf_Word, char**) { return -1; },
      nullptr, nullptr};
  static constexpr Dwfl_Thread_Callbacks kOneThread{OnlyThread, nullptr, ReadWord, SetRegisters, nullptr, nullptr};
  const std::scoped_lock lock(MutexOfLibdw());
  const std::unique_ptr<Dwfl, void (*)(Dwfl*)> session(dwfl_begin(&kOnlyOwnFiles), dwfl_end);
  std::set<std::string> files;
  for (const Mapping& mapping : thread.Mappings()) {
    if (mapping.offset == 0 && mapping.path.starts_with('/') && files.insert(mapping.path).second)
      dwfl_report_elf(session.get(), mapping.path.c_str(), mapping.path.c_str(), -1, mapping.begin, false);
  }
  dwfl_report_end(session.get(), nullptr, nullptr);
  Unwinding unwinding{thread, registers};
  if (dwfl_attach_state(session.get(), nullptr, 1, &kOneThread, &unwinding))
    dwfl_getthread_frames(session.get(), 1, AddFrame, &unwinding);
  return describe(session.get(), unwinding.places);
}

}  // namespace

std::string DescribeStack(Cpu& thread, const user_regs_struct& registers) {
  return Unwind(thread, registers, NameFrames);
}

std::vector<std::string> ListStack(Cpu& thread, const user_regs_struct& registers) {
  return Unwind(thread, BeforeBadCall(thread, registers), ListFrames);
}

}  // namespace sim::programs
