// Machine: one simulated Linux machine that runs an unmodified program.
//
// The program's instructions run on the real processor, one thread at a time. A simulated kernel answers its system
// calls. A machine outlives its processes: a kill keeps the page cache and the network stack, and a power failure keeps
// the disk. This header is the same on every platform. Functions may throw Unsupported or CannotRun; after that only
// the destructor, `calls`, `stalls`, `digest`, `inputs` and VisitDisk may be used.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/core/fingerprint.h"
#include "protocols/core/types.h"
#include "sim/model/distribution.h"
#include "sim/programs/hardware.h"
#include "sim/programs/inputs.h"
#include "sim/programs/kernel_plan.h"
#include "sim/programs/signal_names.h"

namespace sim::programs {

// Every node sees its own folder, and that of the scenario, under these names. Real paths would change the digest.
inline constexpr std::string_view kNodeFolder = "/node";
inline constexpr std::string_view kScenarioFolder = "/scenario";
inline constexpr std::string_view kDefaultPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

// See kernel/stalls.h.
struct ThreadsPlan {
  Ratio preempt{Ratio::kBillion / 16};  // at each call: any ready thread runs next
  Ratio stall{};
  core::Between stall_time{std::chrono::milliseconds(1), std::chrono::milliseconds(20)};
  Ratio stall_at_locks{};
  std::shared_ptr<const StallList> listed{};  // they take the place of the drawn stalls
};

struct MachinePlan {
  std::uint32_t node = 0;
  std::vector<std::vector<std::string>> hosts{};  // the names of each node; the first is its host name
  std::vector<std::string> command{};             // the first word is looked up in PATH, unless it has a slash
  std::vector<std::string> environment{};         // NAME=VALUE; added to fixed values of PATH, HOME, USER, LANG, TZ
  std::map<std::string, std::string> files{};     // on a new disk; a relative path starts in the node's folder
  std::vector<std::string> volumes{};             // further absolute folders that lie on the node's disk
  std::string scenario_folder{};                  // the real path of kScenarioFolder; empty: there is none
  ThreadsPlan threads{};
  KernelPlan kernel{};
  std::shared_ptr<const Root> root{};    // null: this machine's files
  std::shared_ptr<const Root> packed{};  // of a pack: the root that has the scenario's folder
  std::string working_folder{};          // of the command; empty: kNodeFolder
  // The command has no input, ends with its first process, and may change its own copy of the scenario's folder.
  bool is_test = false;
};

// OCI Image Format Specification, "Image Configuration", StopSignal. It also applies to another command than the
// image's.
inline int StopSignalOf(const MachinePlan& plan) {
  const int of_image = plan.root && !plan.kernel.quirks.ignores_image_settings ? plan.root->settings.stop_signal : 0;
  return of_image != 0 ? of_image : kTerminationSignal;
}

// The readings of a machine's clocks.
struct Clocks {
  core::Duration monotonic{};  // since the power came on; it does not restart with the process
  core::Duration wall{};       // since 1970
};

enum class Unsynced : std::uint8_t { kDrawn, kLost };

// A change that a power failure has undone: a range of bytes, or else an operation on a name.
struct LostChange {
  std::string path{};  // relative, if it lies in the node's folder
  std::uint64_t begin = 0;
  std::uint64_t end = 0;
  std::string_view operation{};  // "rename"
  std::string new_name{};
  bool leaves_zeros = false;  // the file has zeros in their place
  bool operator==(const LostChange&) const = default;
};

// The effect of a power failure on writes and directory operations that were not durable.
struct PowerLoss {
  std::uint64_t unsynced = 0;
  std::uint64_t lost = 0;             // wholly or in part
  std::uint64_t torn = 0;             // of those, in part
  std::vector<LostChange> changes{};  // the first ones
};

// Damage to a file that was synced.
enum class Damage : std::uint8_t { kFlip, kTruncate, kRemove };
struct DamagedFile {
  std::string path;          // as in LostChange
  std::uint64_t offset = 0;  // of the flipped bit, or the new size
};

struct ThreadState {
  int id = 0;
  std::string activity{};  // "waits for a mutex that thread 101 holds"
  std::string place{};     // as for Hardware::Stalled
};

class DiskVisitor;  // capture.h

class Machine {
 public:
  virtual ~Machine() = default;

  // Call this first at each event. Calls take time, so the machine's clocks may be up to one time slice ahead.
  virtual void SetClocks(Clocks clocks) = 0;
  // Call this last at each event. It fires the kernel's timers, and runs threads until all block, the time slice ends
  // or the power fails. Returns the monotonic time from these clocks until the next Run is due; nullopt: never.
  virtual std::optional<core::Duration> Run() = 0;

  // Starts the command. No process of it may be left.
  virtual void Start() = 0;
  // Starts an operator's command beside it. Its output goes to kOperatorStream, and its end to Hardware::TaskEnded.
  virtual void StartTask(const std::vector<std::string>& words) = 0;
  // Kills all processes that tasks have started.
  virtual void KillTasks() = 0;
  // Takes the root, the command, the environment and the changed files of this plan, and syncs the changes by tasks.
  virtual void Reconfigure(const MachinePlan& plan) = 0;
  virtual void Receive(std::uint32_t from, const Packet& packet) = 0;
  // Appends to the command's standard input.
  virtual void Input(std::string_view bytes) = 0;
  // Aborts the TCP connections with that node, as a forged reset would. Returns their number.
  virtual std::uint32_t ResetConnections(std::uint32_t node) = 0;

  // While the processes are paused, the kernel still answers packets.
  virtual void SetPaused(bool paused) = 0;
  // No thread stalls from now on.
  virtual void EndStalls() = 0;
  // Sends `stop_signal`.
  virtual void Terminate() = 0;
  // Kills all processes. The kernel closes their connections.
  virtual void Kill() = 0;
  // Peers hear nothing. The monotonic clock may start again afterwards.
  virtual PowerLoss FailPower(Unsynced unsynced) = 0;
  // After FailPower: the disk is as new.
  virtual void WipeDisk() = 0;
  // After Kill: syncs the disk, and draws one of the files with data whose path matches. The plan's own files are
  // spared.
  virtual std::optional<DamagedFile> DamageFile(Damage damage, std::string_view pattern) = 0;

  // Tasks do not count.
  [[nodiscard]] virtual bool running() const = 0;
  [[nodiscard]] virtual int stop_signal() const = 0;
  // The last requests that a real Linux might have granted, such as "io_uring_setup: Function not implemented".
  [[nodiscard]] virtual std::vector<std::string> Refusals() const = 0;
  [[nodiscard]] virtual std::vector<ThreadState> Threads() const = 0;
  // They are valid until the machine runs again.
  [[nodiscard]] virtual std::vector<CoreFile> CoreFiles() const = 0;
  [[nodiscard]] virtual std::uint64_t calls() const = 0;
  [[nodiscard]] virtual std::uint64_t stalls() const = 0;
  // Covers the time, thread, number and result of each call, and the bytes that the program wrote.
  [[nodiscard]] virtual core::Fingerprint digest() const = 0;
  [[nodiscard]] virtual const Inputs& inputs() const = 0;
  // The node's folder and volumes as a program would see them now.
  virtual void VisitDisk(DiskVisitor& visitor) const = 0;
  // The regular files that programs have made or changed, on the disk and in memory.
  virtual void VisitWrittenFiles(DiskVisitor& visitor) const = 0;
};

// A machine belongs to the thread that made it, as ptrace demands. `hardware` must outlive it.
std::unique_ptr<Machine> MakeMachine(MachinePlan plan, Hardware& hardware);

// Tries each facility that programs need. Empty: all work.
std::string WhyProgramsCannotRun();
// The ways in which this machine or this build may still change a run of programs.
std::vector<std::string> GapsInPortability();

}  // namespace sim::programs
