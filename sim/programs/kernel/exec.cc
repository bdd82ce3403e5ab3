#include "sim/programs/kernel/exec.h"

#include <elf.h>
#include <fcntl.h>

#include <bit>
#include <climits>
#include <cstring>
#include <system_error>

#include "sim/programs/kernel/elf_file.h"
#include "sim/programs/kernel/kernel.h"
#include "sim/programs/kernel/processes.h"
#include "sim/programs/kernel/signals.h"

namespace sim::programs {
namespace {

// execve(2), "Limits on size of arguments and environment" and "Interpreter scripts".
constexpr std::size_t kMostArgumentBytes = std::size_t{2} << 20;
constexpr std::size_t kScriptHeadBytes = 256;
constexpr int kMostInterpreters = 4;

std::vector<std::string> ReadStringArray(Memory& memory, Address array) {
  std::vector<std::string> strings;
  for (std::size_t bytes = 0; array != 0; array += sizeof(Address)) {
    const auto string = memory.Get<Address>(array);
    if (string == 0) break;
    bytes += strings.emplace_back(memory.Text(string, kMostArgumentBytes)).size() + 1 + sizeof(Address);
    if (bytes > kMostArgumentBytes) throw Errno{E2BIG};
  }
  return strings;
}

// The interpreter, and the rest of the line as one optional argument.
std::vector<std::string> InterpreterWords(std::string_view head) {
  constexpr std::string_view kBlank = " \t";
  std::string_view line = head.substr(2, std::min(head.find('\n'), head.find('\0')) - 2);
  line = line.substr(0, line.find_last_not_of(kBlank) + 1);
  if (line.empty()) throw Errno{ENOEXEC};
  line.remove_prefix(line.find_first_not_of(kBlank));
  const std::size_t end = line.find_first_of(kBlank);
  std::vector<std::string> words{std::string(line.substr(0, end))};
  if (end != std::string_view::npos) words.emplace_back(line.substr(line.find_first_not_of(kBlank, end)));
  return words;
}

// Follows scripts to the ELF file that runs them, and changes the arguments to match.
FileRef FindBinary(Call& call, FileRef file, std::string path, std::vector<std::string>& arguments) {
  for (int depth = 0; depth <= kMostInterpreters; ++depth) {
    std::string head(kScriptHeadBytes, '\0');
    file->Read(call, Buffers(OwnMemory(), std::bit_cast<Address>(head.data()), head.size()));
    if (head.starts_with(ELFMAG)) {
      Elf64_Ehdr header;
      std::memcpy(&header, head.data(), sizeof header);
      if (header.e_ident[EI_CLASS] == ELFCLASS64 && header.e_machine == EM_X86_64) return file;
      throw Unsupported("executes " + path + ", which is not an x86-64 program");
    }
    if (!head.starts_with("#!")) throw Errno{ENOEXEC};
    const std::vector<std::string> words = InterpreterWords(head);
    arguments.front() = path.empty() ? file->Name() : path;
    arguments.insert(arguments.begin(), words.begin(), words.end());
    path = words.front();
    file = call.kernel.files.OpenExecutable(call, AT_FDCWD, path, 0);
  }
  throw Errno{ELOOP};
}

// execve(2), "Effect on process attributes".
void ForgetOldImage(Thread& thread) {
  Process& process = thread.process;
  Kernel& kernel = thread.call.kernel;
  for (Thread* other : std::vector(process.threads)) {
    if (other != &thread) EndThread(*other);
  }
  ReleaseFutexes(thread);
  thread.id = process.id;
  thread.alternate_stack = {};
  for (int fd = 0; fd < std::ssize(process.descriptors); ++fd) {
    if (process.descriptors[fd].close_on_exec) process.Close(fd);
  }
  for (SignalAction& action : process.actions)
    action = {action.handler == kIgnoreAction ? kIgnoreAction : kDefaultAction};
  kernel.timers.Remove(process.id, 0);
  process.address_space = ++kernel.address_spaces;
  process.segments.clear();
  process.completions.clear();
  process.holds_parent = process.has_shared_memory = process.traps_protection = false;
  ++kernel.context.changes;
}

// The name is the path as it was given, also for a script. execveat(2), "NOTES", has the forms with a descriptor.
std::string ExecutedName(int folder, const std::string& path) {
  if (folder == AT_FDCWD || path.starts_with('/')) return path;
  return "/dev/fd/" + std::to_string(folder) + (path.empty() ? "" : "/") + path;
}

std::string ReadAuxiliaryVector(Memory& memory, Address vector) {
  for (std::string bytes;;) {
    const auto entry = memory.Get<Elf64_auxv_t>(vector + bytes.size());
    bytes.append(reinterpret_cast<const char*>(&entry), sizeof entry);
    if (entry.a_type == AT_NULL) return bytes;
  }
}

// Null: the program is static, or the real kernel will look for its loader.
FileRef OpenInterpreter(Call& call, const Image& image) {
  const std::string path = ElfFile(image.backing).Interpreter();
  try {
    return path.empty() ? nullptr : call.kernel.files.OpenExecutable(call, AT_FDCWD, path, 0);
  } catch (const Errno&) {
    if (!image.has_fixed_layout) return nullptr;
    call.context.limit = "its dynamic loader is missing; `readelf -l` names that file";
    throw;
  }
}

int BackingOf(File& file) {
  const auto backing = static_cast<int>(file.Backing(false));
  if (backing < 0) throw Errno{-backing};
  return backing;
}

void ReplaceImage(Call& call, int folder, const std::string& path, int flags, Image image) {
  if (path.size() >= PATH_MAX) throw Errno{ENAMETOOLONG};
  if (image.arguments.empty()) image.arguments.emplace_back();
  const FileRef binary =
      FindBinary(call, call.kernel.files.OpenExecutable(call, folder, path, flags), path, image.arguments);
  image.backing = BackingOf(*binary);
  const Quirks& quirks = call.context.settings.quirks;
  image.has_fixed_processor = !quirks.shows_real_machine;
  image.has_fixed_layout = !quirks.shows_real_machine || call.kernel.plan.root;
  image.has_raw_clock = !quirks.vdso_lacks_raw_clock;
  image.stops_at_locks = call.kernel.plan.threads.stall_at_locks != Ratio{} && !call.process.is_of_task;
  const FileRef interpreter = OpenInterpreter(call, image);
  if (interpreter) image.interpreter = BackingOf(*interpreter);
  call.context.FillRandom(image.random);
  image.traps_cpuid = !quirks.never_traps_cpuid;
  if (!quirks.has_false_auxiliary_vector) image.name = ExecutedName(folder, path);
  std::unique_ptr<Cpu> cpu = call.kernel.loader.Load(image);
  if (const rlim_t stack = call.process.limits[RLIMIT_STACK].rlim_cur; stack > kStackBytes) cpu->LimitStack(stack);

  ForgetOldImage(call.thread);
  call.process.auxiliary_vector = ReadAuxiliaryVector(*cpu, image.AuxiliaryVectorOn(cpu->stack()));
  call.thread.cpu = std::move(cpu);
  call.thread.name = path.substr(path.rfind('/') + 1, Thread::kMostNameBytes);
  call.process.executable = binary->Name();
  call.process.arguments = std::move(image.arguments);
  call.process.environment = std::move(image.environment);
}

// The path, the arguments and the environment are three arguments in a row.
Result ExecuteAt(Call& call, int folder, std::size_t first, int flags) {
  Memory& memory = call.memory();
  const std::string path = memory.Text(call[first]);
  ReplaceImage(call, folder, path, flags,
               {-1, ReadStringArray(memory, call[first + 1]), ReadStringArray(memory, call[first + 2])});
  return kNoResult;
}

// PATH stays the first entry.
std::vector<std::string> EnvironmentOf(const MachinePlan& plan) {
  std::vector<std::string> all{"PATH=" + std::string(kDefaultPath),
                               "HOME=" + std::string(kNodeFolder),
                               "USER=node",
                               "LANG=C.UTF-8",
                               "TZ=UTC",
                               "ANTITHESIS_SDK_LOCAL_OUTPUT=" + std::string(kAssertionsFile),
                               "ANTITHESIS_OUTPUT_DIR=" + std::string(kAssertionsFolder)};
  // LeakSanitizer would trace its own process, which has a tracer already. AddressSanitizer reads this variable too.
  if (!plan.kernel.quirks.keeps_leak_sanitizer) all.emplace_back("LSAN_OPTIONS=detect_leaks=0");
  for (const std::string& entry : plan.environment) {
    const std::string name = entry.substr(0, entry.find('=')) + "=";
    const auto same = std::ranges::find_if(all, [&](const std::string& other) { return other.starts_with(name); });
    (same == all.end() ? all.emplace_back() : *same) = entry;
  }
  return all;
}

std::vector<std::string> CandidatePaths(const std::string& program, const std::string& path_entry) {
  if (program.find('/') != std::string::npos) return {program};
  std::vector<std::string> paths;
  for (std::size_t before = path_entry.find('='); before != std::string::npos;) {
    const std::size_t end = path_entry.find(':', before + 1);
    paths.push_back(path_entry.substr(before + 1, end - before - 1) + "/" + program);
    before = end;
  }
  return paths;
}

}  // namespace

void ExecuteCommand(Thread& thread, const std::vector<std::string>& words) {
  const Image image{-1, words, EnvironmentOf(thread.call.kernel.plan)};
  int reason = ENOENT;
  thread.call.context.limit = {};
  thread.call.context.call_number = SYS_execve;
  for (const std::string& path : CandidatePaths(words.front(), image.environment.front())) {
    try {
      return ReplaceImage(thread.call, AT_FDCWD, path, 0, image);
    } catch (const Errno& error) {
      if (error.number != ENOENT) reason = error.number;
    }
  }
  const std::string_view limit = thread.call.context.limit;
  throw CannotRun("cannot start " + words.front() + ": " +
                  (limit.empty() ? std::generic_category().message(reason) : std::string(limit)));
}

void AddExecCalls(CallTable& table) {
  table[SYS_execve] = [](Call& c) { return ExecuteAt(c, AT_FDCWD, 0, 0); };
  table[SYS_execveat] = [](Call& c) { return ExecuteAt(c, c.Int(0), 1, c.Int(4)); };
}

}  // namespace sim::programs
