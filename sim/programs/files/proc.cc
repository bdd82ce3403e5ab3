#include "sim/programs/files/proc.h"

#include <cstdarg>
#include <cstdio>

#include "sim/programs/files/state.h"
#include "sim/programs/kernel/kernel.h"
#include "sim/programs/kernel/signals.h"

namespace sim::programs::files {

struct ProcListing {
  [[nodiscard]] bool Wants(std::string_view name) const { return only.empty() || name == only; }

  Inode& Add(const std::string& name, mode_t mode) {
    const InodeRef& inode = entries[name] = MakeReadOnly(Store::kGenerated, mode, folder, name);
    inode->parent = inode->generated_by = folder.shared_from_this();
    inode->name = name;
    inode->links = 1;
    inode->task = folder.task;
    return *inode;
  }
  void AddFolder(const std::string& name, int task, void (*list)(ProcListing&)) {
    if (!Wants(name)) return;
    Inode& inode = Add(name, S_IFDIR | 0555);
    inode.task = task;
    inode.list = list;
  }
  void AddFile(const char* name, std::string (*generate)(Call&, Thread&)) {
    if (Wants(name)) Add(name, S_IFREG | 0444).generate = generate;
  }
  void AddLink(const char* name, const std::string& target) {
    if (Wants(name)) Add(name, S_IFLNK | 0777).text = target;
  }
  void AddOpenFile(const std::string& name, const FileRef& file) {
    if (!file || !Wants(name)) return;
    Inode& inode = Add(name, S_IFLNK | 0777);
    inode.text = file->Name();
    inode.leads_to = file;
  }

  Call& call;
  Thread& thread;
  Inode& folder;
  std::string_view only;
  Entries entries{};
};

namespace {

// The real use of memory depends on the real machine, so every process shows these sizes.
constexpr std::uint64_t kVirtualBytes = std::uint64_t{256} << 20;
constexpr std::uint64_t kResidentBytes = std::uint64_t{32} << 20;
// The top page of the first thread's stack, since addresses are not randomised. The JVM finds that stack by it.
constexpr Address kStartOfStack = 0x7FFF'FFFF'E000;

Thread* ThreadOf(Call& call, const Inode& inode) {
  if (inode.task == 0) return &call.thread;
  for (const auto& process : call.kernel.processes) {
    for (Thread* thread : process->threads) {
      if (thread->id == inode.task || process->id == inode.task) return thread;
    }
  }
  return nullptr;
}

int ParentId(const Process& process) { return process.parent == nullptr ? 1 : process.parent->id; }

const char* RunState(const Thread& thread) {
  if (thread.process.stopped) return "T (stopped)";
  return thread.state == Thread::State::kBlocked ? "S (sleeping)" : "R (running)";
}

std::string StatText(Call& /*call*/, Thread& thread) {
  const Process& process = thread.process;
  return Printed(
      "%d (%s) %c %d %d %d 0 -1 0 0 0 0 0 %ld 0 0 0 %d %d %zu 0 0 %lu %lu %lu 0 0 %lu "
      "0 0 0 0 0 0 0 0 0 %d 0 0 0 0 0 0 0 0 0 0 0 0 0 0\n",
      thread.id, thread.name.c_str(), *RunState(thread), ParentId(process), process.group, process.session,
      process.used / kTick, 20 + process.nice, process.nice, process.threads.size(), kVirtualBytes,
      kResidentBytes / kPageBytes, process.limits[RLIMIT_RSS].rlim_cur, kStartOfStack, process.exit_signal);
}

// proc_pid_status(5). Crash handlers read it to learn which threads they can interrupt.
std::string DispositionsText(const Process& process) {
  SignalSet ignored = 0, caught = 0;
  for (int signal = 1; signal < NSIG; ++signal) {
    const Address handler = process.actions[signal].handler;
    if (handler != kDefaultAction) (handler == kIgnoreAction ? ignored : caught) |= SetOf(signal);
  }
  return Printed("SigIgn:\t%016lx\nSigCgt:\t%016lx\n", ignored, caught);
}

std::string StatusText(Call& call, Thread& thread) {
  const Process& process = thread.process;
  std::string text =
      Printed("Name:\t%s\nUmask:\t%04o\nState:\t%s\nTgid:\t%d\nPid:\t%d\nPPid:\t%d\nTracerPid:\t0\n",
              thread.name.c_str(), process.umask, RunState(thread), process.id, thread.id, ParentId(process));
  for (const char* id : {"Uid", "Gid"}) text += Printed("%s:\t%d\t%d\t%d\t%d\n", id, kUser, kUser, kUser, kUser);
  for (const char* size : {"VmPeak", "VmSize"}) text += Printed("%s:\t%8lu kB\n", size, kVirtualBytes >> 10);
  for (const char* size : {"VmHWM", "VmRSS"}) text += Printed("%s:\t%8lu kB\n", size, kResidentBytes >> 10);
  return text + Printed(
                    "VmSwap:\t       0 kB\nThreads:\t%zu\nSigBlk:\t%016lx\n%sCapEff:\t0000000000000000\n"
                    "Cpus_allowed:\t1\nCpus_allowed_list:\t0\nMems_allowed:\t1\nMems_allowed_list:\t0\n"
                    "voluntary_ctxt_switches:\t0\nnonvoluntary_ctxt_switches:\t0\n",
                    process.threads.size(), thread.mask,
                    call.context.settings.quirks.hides_signal_dispositions ? "" : DispositionsText(process).c_str());
}

std::string MappedName(const State& state, const Mapping& mapping) {
  if (const InodeRef file = state.cache.FileOf(mapping)) return file->Path();
  if (mapping.path.ends_with(" (deleted)")) return "";
  return state.host.NameOf(mapping.path);
}

// Versions of the real kernel differ in which neighbours they merge.
std::vector<Mapping> PortableMappings(const std::vector<Mapping>& real) {
  std::vector<Mapping> merged;
  for (const Mapping& next : real) {
    if (next.begin >= Image::kTopOfMappings && next.end <= Image::kRealTopOfMappings) continue;
    Mapping* const last = merged.empty() ? nullptr : &merged.back();
    if (last != nullptr && last->end == next.begin && last->permissions == next.permissions &&
        last->path == next.path && last->inode == next.inode &&
        (next.inode == 0 || last->offset + (last->end - last->begin) == next.offset)) {
      last->end = next.end;
    } else {
      merged.push_back(next);
    }
  }
  return merged;
}

// smaps has further lines after each mapping.
template <bool kWithSizes>
std::string MapsText(Call& call, Thread& thread) {
  const State& state = StateOf(call);
  std::string text;
  const std::vector<Mapping> real = thread.cpu->Mappings();
  for (const Mapping& mapping : call.context.settings.quirks.shows_real_machine ? real : PortableMappings(real)) {
    const std::string name = MappedName(state, mapping);
    if (name.starts_with("[v")) continue;  // the real kernel's own pages
    if (mapping.begin == Image::kNameAddress) continue;
    const std::string line =
        Printed("%08lx-%08lx %s %08lx 00:00 %lu ", mapping.begin, mapping.end, mapping.permissions.c_str(),
                mapping.offset, name.starts_with('/') ? NumberAt(*state.root, name) : 0);
    text.append(name.empty() ? line : Printed("%-73s", line.c_str())).append(name).append("\n");
    if (!kWithSizes) continue;
    text += Printed("%-15s %8lu kB\n", "Size:", (mapping.end - mapping.begin) >> 10);
    for (const char* field :
         {"Rss:", "Pss:", "Shared_Clean:", "Shared_Dirty:", "Private_Clean:", "Private_Dirty:", "Swap:"})
      text += Printed("%-15s %8d kB\n", field, 0);
  }
  return text;
}

std::string LimitsText(Call& /*call*/, Thread& thread) {
  static constexpr std::array<std::array<const char*, 2>, RLIM_NLIMITS> kRows = {{{"cpu time", "seconds"},
                                                                                  {"file size", "bytes"},
                                                                                  {"data size", "bytes"},
                                                                                  {"stack size", "bytes"},
                                                                                  {"core file size", "bytes"},
                                                                                  {"resident set", "bytes"},
                                                                                  {"processes", "processes"},
                                                                                  {"open files", "files"},
                                                                                  {"locked memory", "bytes"},
                                                                                  {"address space", "bytes"},
                                                                                  {"file locks", "locks"},
                                                                                  {"pending signals", "signals"},
                                                                                  {"msgqueue size", "bytes"},
                                                                                  {"nice priority", ""},
                                                                                  {"realtime priority", ""},
                                                                                  {"realtime timeout", "us"}}};
  const auto shown = [](rlim_t limit) { return limit == RLIM_INFINITY ? "unlimited" : Printed("%lu", limit); };
  std::string text = Printed("%-25s %-20s %-20s %-10s\n", "Limit", "Soft Limit", "Hard Limit", "Units");
  for (std::size_t i = 0; i < kRows.size(); ++i) {
    const rlimit limit = thread.process.limits[i];
    text += Printed("Max %-21s %-20s %-20s %-10s\n", kRows[i][0], shown(limit.rlim_cur).c_str(),
                    shown(limit.rlim_max).c_str(), kRows[i][1]);
  }
  return text;
}

template <std::vector<std::string> Inherited::*kStrings>
std::string StringsText(Call& /*call*/, Thread& thread) {
  std::string text;
  for (const std::string& string : thread.process.*kStrings) text.append(string).push_back('\0');
  return text;
}

struct Mount {
  const char* source;
  const char* path;
  const char* type;
  Store store;

  [[nodiscard]] const char* access() const { return store == Store::kHost ? "ro" : "rw"; }
};

std::vector<Mount> MountsOf(Call& call) {
  std::vector<Mount> mounts = {{"/dev/vda", "/", "ext4", Store::kHost},
                               {"proc", "/proc", "proc", Store::kGenerated},
                               {"sysfs", "/sys", "sysfs", Store::kGenerated}};
  for (const char* path : kMemoryFolders) mounts.push_back({"tmpfs", path, "tmpfs", Store::kMemory});
  for (const auto& volume : StateOf(call).volumes) {
    mounts.push_back({"/dev/vdb", volume.first.c_str(), "ext4", Store::kDisk});
  }
  return mounts;
}

std::string MountsText(Call& call, Thread& /*thread*/) {
  std::string text;
  for (const Mount& mount : MountsOf(call)) {
    text += Printed("%s %s %s %s,noatime 0 0\n", mount.source, mount.path, mount.type, mount.access());
  }
  return text;
}

std::string MountInfoText(Call& call, Thread& /*thread*/) {
  std::string text;
  int id = 0;
  for (const Mount& mount : MountsOf(call)) {
    text += Printed("%d 1 0:%d / %s %s,noatime - %s %s %s\n", ++id, static_cast<int>(mount.store), mount.path,
                    mount.access(), mount.type, mount.source, mount.access());
  }
  return text;
}

void ListDescriptors(ProcListing& listing) {
  int fd = 0;
  for (const Descriptor& open : listing.thread.process.descriptors)
    listing.AddOpenFile(std::to_string(fd++), open.file);
}

void ListThread(ProcListing& listing) {
  listing.AddLink("exe", listing.thread.process.executable);
  listing.AddLink("root", "/");
  listing.AddOpenFile("cwd", listing.thread.process.folder);
  listing.AddFolder("fd", listing.folder.task, ListDescriptors);
  listing.AddFile("stat", StatText);
  listing.AddFile("status", StatusText);
  listing.AddFile("maps", MapsText<false>);
  listing.AddFile("limits", LimitsText);
  listing.AddFile("cmdline", StringsText<&Inherited::arguments>);
  listing.AddFile("mounts", MountsText);
  listing.AddFile("mountinfo", MountInfoText);
  listing.AddFile("comm", [](Call&, Thread& thread) { return thread.name + "\n"; });
  listing.AddFile("cgroup", [](Call&, Thread&) { return std::string("0::/\n"); });
  listing.AddFile("statm", [](Call&, Thread&) {
    return Printed("%lu %lu 0 0 0 0 0\n", kVirtualBytes / kPageBytes, kResidentBytes / kPageBytes);
  });
  if (listing.call.context.settings.quirks.has_few_system_files) return;
  listing.AddLink("net", "/proc/net");
  listing.AddFile("environ", StringsText<&Inherited::environment>);
  listing.AddFile("smaps", MapsText<true>);
  listing.AddFile("io", [](Call&, Thread&) {
    return std::string(
        "rchar: 0\nwchar: 0\nsyscr: 0\nsyscw: 0\nread_bytes: 0\nwrite_bytes: 0\ncancelled_write_bytes: 0\n");
  });
  if (!listing.call.context.settings.quirks.has_false_auxiliary_vector)
    listing.AddFile("auxv", [](Call&, Thread& thread) { return thread.process.auxiliary_vector; });
}

void ListThreads(ProcListing& listing) {
  for (const Thread* thread : listing.thread.process.threads) {
    listing.AddFolder(std::to_string(thread->id), thread->id, ListThread);
  }
}

void ListProcess(ProcListing& listing) {
  ListThread(listing);
  listing.AddFolder("task", listing.folder.task, ListThreads);
}

}  // namespace

void ListProcesses(ProcListing& listing) {
  const Call& call = listing.call;
  listing.AddLink("self", std::to_string(call.process.id));
  listing.AddLink("thread-self", Printed("%d/task/%d", call.process.id, call.thread.id));
  for (const auto& process : call.kernel.processes) {
    if (!process->threads.empty()) listing.AddFolder(std::to_string(process->id), process->id, ListProcess);
  }
}

Entries ListProc(Call& call, Inode& folder, std::string_view only) {
  Thread* const thread = ThreadOf(call, folder);
  if (thread == nullptr || folder.list == nullptr) return {};
  ProcListing listing{call, *thread, folder, only};
  folder.list(listing);
  return std::move(listing.entries);
}

std::string GenerateText(Call& call, const Inode& file) {
  Thread* const thread = ThreadOf(call, file);
  if (thread == nullptr) throw Errno{ESRCH};
  return file.generate == nullptr ? file.text : file.generate(call, *thread);
}

std::string Printed(const char* format, ...) {
  std::array<char, kPageBytes> text{};
  va_list values;
  va_start(values, format);
  vsnprintf(text.data(), text.size(), format, values);
  va_end(values);
  return text.data();
}

}  // namespace sim::programs::files
