// The files that describe the simulated machine: /dev, /sys, the top of /proc, and the machine's identity in /etc.
//
// They are the ones that C libraries and language runtimes read. Any other file of /proc or /sys does not exist.
#include <sys/socket.h>

#include "sim/programs/files/proc.h"
#include "sim/programs/files/state.h"
#include "sim/programs/kernel/kernel.h"

namespace sim::programs::files {
namespace {

struct FixedText {
  const char* path;
  const char* text;
};

constexpr FixedText kSystemLinks[] = {
    {"/dev/fd", "/proc/self/fd"},
    {"/dev/stdin", "/proc/self/fd/0"},
    {"/dev/stdout", "/proc/self/fd/1"},
    {"/dev/stderr", "/proc/self/fd/2"},
    {"/proc/mounts", "self/mounts"},
    {"/etc/mtab", "/proc/self/mounts"},
    {"/var/run", "/run"},
};

constexpr FixedText kKernelTexts[] = {
    {"/proc/cpuinfo",
     "processor\t: 0\nvendor_id\t: faultline\ncpu family\t: 6\nmodel\t\t: 1\nmodel name\t: simulated processor\n"
     "stepping\t: 0\ncpu MHz\t\t: 1000.000\ncache size\t: 1024 KB\nphysical id\t: 0\nsiblings\t: 1\ncore id\t\t: 0\n"
     "cpu cores\t: 1\nflags\t\t: fpu tsc cx8 cmov mmx fxsr sse sse2 syscall lm\n\n"},
    {"/proc/filesystems", "nodev\tsysfs\nnodev\ttmpfs\nnodev\tproc\n\text4\n"},
    {"/proc/sys/fs/file-max", "1048576\n"},
    {"/proc/sys/fs/nr_open", "1048576\n"},
    {"/proc/sys/fs/pipe-max-size", "1048576\n"},
    {"/proc/sys/kernel/cap_last_cap", "40\n"},
    {"/proc/sys/kernel/ngroups_max", "65536\n"},
    {"/proc/sys/kernel/osrelease", "6.1.0\n"},
    {"/proc/sys/kernel/ostype", "Linux\n"},
    {"/proc/sys/kernel/pid_max", "4194304\n"},
    {"/proc/sys/net/core/somaxconn", "4096\n"},
    {"/proc/sys/net/ipv4/ip_local_port_range", "32768\t60999\n"},
    {"/proc/sys/vm/max_map_count", "65530\n"},
    {"/proc/sys/vm/overcommit_memory", "1\n"},
    {"/proc/sys/vm/swappiness", "0\n"},
    {"/proc/version", "Linux version 6.1.0 (faultline)\n"},
    {"/sys/devices/system/clocksource/clocksource0/current_clocksource", "tsc\n"},
    {"/sys/devices/system/cpu/cpu0/online", "1\n"},
    {"/sys/devices/system/cpu/online", "0\n"},
    {"/sys/devices/system/cpu/possible", "0\n"},
    {"/sys/devices/system/cpu/present", "0\n"},
    {"/sys/kernel/mm/transparent_hugepage/enabled", "always madvise [never]\n"},
    {"/sys/kernel/mm/transparent_hugepage/hpage_pmd_size", "2097152\n"},
};

// These are missing with Quirks::has_few_system_files.
constexpr FixedText kLaterTexts[] = {
    {"/proc/diskstats", " 254      16 vdb 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0\n"},
    {"/proc/net/dev",
     "Inter-|   Receive                                                |  Transmit\n"
     " face |bytes    packets errs drop fifo frame compressed multicast|"
     "bytes    packets errs drop fifo colls carrier compressed\n"
     "    lo: 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0\n"
     "  eth0: 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0\n"},
    {"/proc/net/if_inet6", "00000000000000000000000000000001 01 80 10 80       lo\n"},
    {"/proc/sys/fs/aio-max-nr", "65536\n"},
    {"/proc/sys/fs/aio-nr", "0\n"},
    {"/proc/sys/net/ipv6/bindv6only", "0\n"},
};

constexpr FixedText kSettingTexts[] = {
    {"/etc/host.conf", "multi on\n"},
    {"/etc/nsswitch.conf", "passwd: files\ngroup: files\nhosts: files\nservices: files\nprotocols: files\n"},
    {"/etc/resolv.conf", "nameserver 127.0.0.1\n"},
    {"/etc/timezone", "Etc/UTC\n"},
};

constexpr FixedText kAccountTexts[] = {
    {"/etc/group", "root:x:0:\nnode:x:1000:\nnogroup:x:65534:\n"},
    {"/etc/passwd",
     "root:x:0:0:root:/root:/bin/sh\nnode:x:1000:1000:node:/node:/bin/sh\n"
     "nobody:x:65534:65534:nobody:/nonexistent:/usr/sbin/nologin\n"},
};

// tzfile(5), version 1: no transitions, one type of local time, and its name of four bytes.
std::string UtcZone() {
  std::string zone = "TZif";
  zone.append(32, '\0').append("\0\0\0\1\0\0\0\4", 8).append(6, '\0').append("UTC").push_back('\0');
  return zone;
}

std::string HostsText(const MachinePlan& plan) {
  std::string text = "127.0.0.1 localhost\n";
  for (std::uint32_t node = 0; node < plan.hosts.size(); ++node) {
    text += IpText(IpOf(node, plan.kernel.first_ip));
    for (const std::string& name : plan.hosts[node]) text.append(" ").append(name);
    text += '\n';
  }
  return text;
}

std::string MemoryText(Call& /*call*/, Thread& /*thread*/) {
  std::string text;
  const auto add = [&](const char* name, std::uint64_t bytes) {
    text += Printed("%-15s %8lu kB\n", name, bytes >> 10);
  };
  add("MemTotal:", kMemoryBytes);
  for (const char* name : {"MemFree:", "MemAvailable:"}) add(name, kMemoryBytes / 4 * 3);
  for (const char* name : {"Buffers:", "Cached:", "Active:", "Inactive:", "SwapTotal:", "SwapFree:"}) add(name, 0);
  add("Hugepagesize:", std::uint64_t{2} << 20);
  return text;
}

std::string ProcessorText(Call& call, Thread& /*thread*/) {
  const std::int64_t idle = call.context.now / kTick;
  return Printed(
      "cpu  0 0 0 %ld 0 0 0 0 0 0\ncpu0 0 0 0 %ld 0 0 0 0 0 0\nintr 0\nctxt 0\nbtime %ld\nprocesses %d\n"
      "procs_running 1\nprocs_blocked 0\n",
      idle, idle, call.context.wall_offset / std::chrono::seconds(1), call.kernel.last_id);
}

std::string UptimeText(Call& call, Thread& /*thread*/) {
  const std::int64_t ticks = call.context.now / kTick;
  return Printed("%ld.%02ld %ld.%02ld\n", ticks / 100, ticks % 100, ticks / 100, ticks % 100);
}

std::string LoadText(Call& call, Thread& /*thread*/) {
  return Printed("0.00 0.00 0.00 1/%zu %d\n", call.kernel.threads.size(), call.kernel.last_id);
}

std::string UuidText(Call& call, Thread& /*thread*/) {
  std::string text = "xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx\n";
  for (char& digit : text) {
    if (digit == 'x') digit = "0123456789abcdef"[call.context.hardware.Draw(Topic::kEntropy, 16)];
  }
  return text;
}

std::string BootIdText(Call& call, Thread& thread) {
  std::string& id = StateOf(call).boot_id;
  if (id.empty()) id = UuidText(call, thread);
  return id;
}

template <int kFamily, int kType>
std::string SocketsText(Call& call, Thread& /*thread*/) {
  return call.kernel.network.SocketTable(kFamily, kType);
}

Inode& InstallKernelFile(State& state, const char* path) {
  return Install(state, path, Store::kGenerated, S_IFREG | 0444);
}

void InstallSetting(State& state, const char* path, std::string_view text) {
  Install(state, path, Store::kHost, S_IFREG | 0644).cache.Apply(Change::Write(0, std::string(text)));
}

// Empty: the programs have no root of their own, or it lacks the file.
std::string TextInRoot(State& state, const char* path) {
  constexpr std::uint64_t kMostBytes = 16 << 20;
  const bool has_root =
      state.plan.root && !state.plan.root->name.empty() && !state.context.settings.quirks.ignores_image_settings;
  const std::string real = has_root ? state.host.Resolve(path) : "";
  if (real.empty()) return "";
  const auto apart = std::make_shared<Inode>(Store::kHost, S_IFDIR, std::uint64_t{0}, nullptr);
  const InodeRef file = state.host.Show(*apart, "file", real);
  if (!file->is_regular()) return "";
  if (file->host_size > kMostBytes) throw CannotRun(std::string(path) + " of the root has more than 16 MiB");
  state.host.NoteOpened(*file);
  return state.host.MayRead(*file) ? state.host.Read(*file, {0, file->host_size}) : "";
}

// The root's accounts come first, so they win a lookup. A line of passwd(5) or group(5) begins with NAME:PASSWORD:ID.
void InstallAccounts(State& state, const FixedText& own) {
  std::string text = TextInRoot(state, own.path);
  if (!text.empty() && !text.ends_with('\n')) text += '\n';
  const std::vector<std::string> of_root = Split(text, "\n");
  for (const std::string& line : Split(own.text, "\n")) {
    const std::vector<std::string> fields = Split(line, ":");
    const auto is_same = [&](const std::string& other) {
      const std::size_t id = other.find(':', fields[0].size() + 1) + 1;
      return other.starts_with(fields[0] + ":") && other.substr(id).starts_with(fields[2] + ":");
    };
    if (std::ranges::none_of(of_root, is_same)) text += line + "\n";
  }
  InstallSetting(state, own.path, text);
}

void InstallIdentity(State& state) {
  const MachinePlan& plan = state.plan;
  const bool named = plan.node < plan.hosts.size() && !plan.hosts[plan.node].empty();
  const std::string name = named ? plan.hosts[plan.node].front() + "\n" : "localhost\n";
  InstallKernelFile(state, "/proc/sys/kernel/hostname").text = name;
  InstallSetting(state, "/etc/hostname", name);
  InstallSetting(state, "/etc/hosts", HostsText(plan));
  InstallSetting(state, "/etc/localtime", UtcZone());
  InstallSetting(state, "/etc/machine-id", core::ToHex(core::FingerprintOf(plan.node)) + "\n");
}

}  // namespace

void InstallSystemFiles(State& state) {
  for (const char* path : {"/dev", "/sys"}) Install(state, path, Store::kGenerated, S_IFDIR | 0755);
  Install(state, "/proc", Store::kGenerated, S_IFDIR | 0555).list = ListProcesses;
  for (const auto& [path, device] : {std::pair{"/dev/null", Device::kNull},
                                     {"/dev/zero", Device::kZero},
                                     {"/dev/full", Device::kFull},
                                     {"/dev/random", Device::kRandom},
                                     {"/dev/urandom", Device::kUrandom}}) {
    Install(state, path, Store::kGenerated, S_IFCHR | 0666).device = device;
  }
  for (const auto& [path, text] : kSystemLinks) Install(state, path, Store::kGenerated, S_IFLNK | 0777).text = text;
  for (const auto& [path, text] : kKernelTexts) InstallKernelFile(state, path).text = text;
  for (const auto& [path, text] : kSettingTexts) InstallSetting(state, path, text);
  for (const FixedText& accounts : kAccountTexts) InstallAccounts(state, accounts);
  InstallKernelFile(state, "/proc/meminfo").generate = MemoryText;
  InstallKernelFile(state, "/proc/stat").generate = ProcessorText;
  InstallKernelFile(state, "/proc/uptime").generate = UptimeText;
  InstallKernelFile(state, "/proc/loadavg").generate = LoadText;
  InstallKernelFile(state, "/proc/sys/kernel/random/uuid").generate = UuidText;
  InstallKernelFile(state, "/proc/sys/kernel/random/boot_id").generate = BootIdText;
  InstallIdentity(state);
  if (state.context.settings.quirks.has_few_system_files) return;
  for (const auto& [path, text] : kLaterTexts) InstallKernelFile(state, path).text = text;
  InstallKernelFile(state, "/proc/net/route").text = Printed(
      "Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT\n"
      "eth0\t%08X\t00000000\t0001\t0\t0\t0\t000000FF\t0\t0\t0\n",
      state.context.settings.first_ip >> 24);
  InstallKernelFile(state, "/proc/net/tcp").generate = SocketsText<AF_INET, SOCK_STREAM>;
  InstallKernelFile(state, "/proc/net/tcp6").generate = SocketsText<AF_INET6, SOCK_STREAM>;
  InstallKernelFile(state, "/proc/net/udp").generate = SocketsText<AF_INET, SOCK_DGRAM>;
  InstallKernelFile(state, "/proc/net/udp6").generate = SocketsText<AF_INET6, SOCK_DGRAM>;
  InstallKernelFile(state, "/proc/net/unix").generate = SocketsText<AF_UNIX, 0>;
  if (!state.context.settings.quirks.has_small_semaphore_sets)
    InstallKernelFile(state, "/proc/sys/kernel/sem").text = "32000\t8000000\t500\t32000\n";
}

}  // namespace sim::programs::files
