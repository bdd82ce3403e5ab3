#include "sim/programs/tracer/stack.h"

#ifdef FAULTLINE_WITHOUT_LIBDW

std::string sim::programs::DescribeStack(Cpu& /*thread*/, const user_regs_struct& /*registers*/) { return ""; }

#else

#include <cxxabi.h>
#include <dwarf.h>
#include <elfutils/libdwfl.h>

#include <algorithm>
#include <cstdlib>
#include <mutex>
#include <set>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "sim/programs/tracer/elfutils_192.h"

namespace sim::programs {
namespace {

constexpr std::size_t kMostFrames = 64, kMostNamedFrames = 3;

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

// A return address may belong to the line after the call.
int AddFrame(Dwfl_Frame* frame, void* unwinding) {
  std::vector<Dwarf_Addr>& places = static_cast<Unwinding*>(unwinding)->places;
  Dwarf_Addr place = 0;
  if (!dwfl_frame_pc(frame, &place, nullptr) || places.size() == kMostFrames) return DWARF_CB_ABORT;
  places.push_back(places.empty() ? place : place - 1);
  return DWARF_CB_OK;
}

// Without its parameters, its template arguments and its version. A Go package from a host loses its path.
std::string FunctionAt(Dwfl_Module* module, Dwarf_Addr place) {
  const char* const symbol = dwfl_module_addrname(module, place);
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

// From the outermost call that was inlined at this place to the innermost.
void AddInlinedCalls(Dwarf_Die scope, Dwarf_Addr place, Dwarf_Files* files,
                     std::vector<std::pair<const char*, Dwarf_Word> >& lines) {
  for (int more = dwarf_child(&scope, &scope); more == 0; more = dwarf_siblingof(&scope, &scope)) {
    if (dwarf_tag(&scope) != DW_TAG_namespace && dwarf_haspc(&scope, place) != 1) continue;
    Dwarf_Attribute attribute;
    Dwarf_Word file = 0, line = 0;
    if (dwarf_formudata(dwarf_attr(&scope, DW_AT_call_file, &attribute), &file) == 0 &&
        dwarf_formudata(dwarf_attr(&scope, DW_AT_call_line, &attribute), &line) == 0)
      lines.emplace_back(dwarf_filesrc(files, file, nullptr, nullptr), line);
    AddInlinedCalls(scope, place, files, lines);
  }
}

// The innermost line of the program's own sources. Go and Clang write no index of addresses, so it tries each unit.
std::string LineAt(Dwfl_Module* module, Dwarf_Addr place) {
  Dwarf_Addr bias = 0;
  Dwarf_Die* unit = dwfl_module_nextcu(module, nullptr, &bias);
  while (unit != nullptr && dwarf_haspc(unit, place - bias) != 1) unit = dwfl_module_nextcu(module, unit, &bias);
  Dwarf_Files* files = nullptr;
  if (unit == nullptr || dwarf_getsrcfiles(unit, &files, nullptr) != 0) return "";
  std::vector<std::pair<const char*, Dwarf_Word> > lines;
  AddInlinedCalls(*unit, place - bias, files, lines);
  Dwarf_Line* const innermost = dwarf_getsrc_die(unit, place - bias);
  if (int number = 0; dwarf_lineno(innermost, &number) == 0)
    lines.emplace_back(dwarf_linesrc(innermost, nullptr, nullptr), number);
  std::string text;
  for (const auto& [path, number] : lines) {
    const std::string file = path == nullptr ? "" : path;
    if (!file.empty() && !IsSourceOfSystem(file)) text = absl::StrCat(file.substr(file.rfind('/') + 1), ":", number);
  }
  return text;
}

// The C library and the sanitizers define pthread_create. A packed file has no telling name.
bool IsLibraryOfSystem(Dwfl_Module* module) {
  constexpr Address kLowestLibrary = 0x6000'0000'0000;  // a static program defines that function too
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

}  // namespace

std::string DescribeStack(Cpu& thread, const user_regs_struct& registers) {
  // The library's own search for debug files may ask a server.
  static constexpr Dwfl_Callbacks kOnlyOwnFiles{
      nullptr,
      [](Dwfl_Module*, void**, const char*, Dwarf_Addr, const char*, const char*, GElf_Word, char**) { return -1; },
      nullptr, nullptr};
  static constexpr Dwfl_Thread_Callbacks kOneThread{OnlyThread, nullptr, ReadWord, SetRegisters, nullptr, nullptr};
  static std::mutex mutex;
  const std::scoped_lock lock(mutex);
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
  return NameFrames(session.get(), unwinding.places);
}

}  // namespace sim::programs

#endif
