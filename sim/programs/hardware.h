// Hardware: all that a simulated machine gets from the engine. That is randomness, a network card, a disk and a
// console.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "protocols/core/types.h"
#include "sim/programs/moment.h"
#include "sim/programs/packet.h"
#include "sim/programs/stall.h"

namespace sim::programs {

// The run cannot go on, and shows nothing about the program. The text follows the node's name: "calls io_setup".
struct Unsupported : std::runtime_error {
  using std::runtime_error::runtime_error;
};
// The real machine cannot run the program. The text names the missing file, or the facility that the kernel refused.
struct CannotRun : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// Each topic has its own sequence of draws on each machine.
// So a run on a milder file system stays the same up to the first loss that only a harsher one allows.
enum class Topic : std::uint8_t { kSchedule, kEntropy, kNetwork, kDisk, kHarshDisk, kListing, kSplit, kLocks };
inline constexpr std::size_t kTopics = 8;

struct SyncFate {
  enum class Kind : std::uint8_t { kDone, kFails, kLies };
  core::Duration latency{};
  Kind kind = Kind::kDone;
};

// A program's writes to this file go to Hardware::Print, as this stream. The file stays empty.
inline constexpr std::string_view kAssertionsFolder = "/run/faultline";
inline constexpr std::string_view kAssertionsFile = "/run/faultline/sdk.jsonl";
inline constexpr int kAssertionsStream = 3;

inline constexpr int kOperatorStream = 4;  // all output of a task

// A change or a sync of a file or folder on the disk. Paths are absolute.
struct FileAction {
  Action action{};
  std::string path{};
  std::uint64_t offset = 0;  // these two are as in Moment
  std::uint64_t size = 0;
  std::string old_path{};  // of a rename
  std::string head{};      // the file's first bytes, after a write that has changed them
};

// How a process ended.
struct Exit {
  int code = 0;
  int signal = 0;  // 0: it exited with `code`
};

// A process, for a debugger.
struct CoreFile {
  int process = 0;
  std::string executable{};                         // its real path
  std::function<bool(const std::string&)> write{};  // to this real path; false: errno tells why not
  std::map<std::string, std::string> libraries{};   // in a root: the real file for each name that one may have
};

// A process that is about to die of a signal, or to exit with an error status. Both functions read its memory.
struct FailingProcess {
  Exit exit;
  absl::FunctionRef<std::vector<std::string>()> stack;  // of the thread that ends it; see Cpu::Backtrace
  absl::FunctionRef<CoreFile()> core;
};

// One end of a TCP connection.
struct StreamEnd {
  std::uint64_t connection = 0;  // equal at both ends; 0: it is not established
  bool is_server = false;        // a listener has accepted it
  Ip peer = 0;
};

// No function may call the machine.
class Hardware {
 public:
  // A number in [0, bound).
  virtual std::uint64_t Draw(Topic topic, std::uint64_t bound) = 0;
  // Never to this machine itself.
  virtual void Send(std::uint32_t node, Packet packet) = 0;

  // A process has read these bytes, or has closed its socket.
  virtual void OnRead(const StreamEnd& /*end*/, std::string_view /*bytes*/) {}
  virtual void OnClosed(const StreamEnd& /*end*/) {}

  // A process has opened this file of its root or scenario for the first time. `real_path` has its bytes.
  virtual void OnOpened(const std::string& /*path*/, const std::string& /*real_path*/) {}
  // A process executes a file that lies on the node's disk or in its memory.
  virtual void OnExecuted(absl::FunctionRef<std::string()> /*bytes*/) {}

  virtual SyncFate BeginSync() = 0;
  // Each true answer counts as an effect of the fault.
  virtual bool DiskIsFull() = 0;
  // Counts a write, a directory operation, or the beginning or end of a sync. True: the power fails now.
  virtual bool PowerFails() = 0;
  // Called after the change, and before BeginSync. Stores to a mapped file are not seen.
  virtual void Observe(const FileAction& /*action*/) {}
  // True: a fault is about to begin, so Run must return before the next call.
  [[nodiscard]] virtual bool Interrupts() const { return false; }

  // `stream` is 1 for standard output, 2 for standard error, kAssertionsStream or kOperatorStream.
  virtual void Print(int stream, std::string_view bytes) = 0;
  // The command has ended by itself or by Terminate. A daemon's command ends with its last process.
  virtual void Exited(Exit exit) = 0;
  // The first process of a task has ended by itself.
  virtual void TaskEnded(Exit /*exit*/) {}
  // Not called for a task, or for a signal that asks a process to end, such as SIGTERM.
  virtual void ProcessFails(const FailingProcess& /*process*/) {}
  // A process, which may be the command's own, has died of a signal that stands for a bug, such as SIGSEGV.
  virtual void ProcessCrashed(std::string_view /*executable*/, int /*signal*/) {}
  // `place` reads the thread's stack, which takes long. Its result depends on the build of faultline.
  virtual void Stalled(const Stall& /*stall*/, int /*thread*/, absl::FunctionRef<std::string()> /*place*/) {}

 protected:
  ~Hardware() = default;
};

}  // namespace sim::programs
