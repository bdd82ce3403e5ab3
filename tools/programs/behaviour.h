// Behaviour: the software of one node in a cluster of programs. Host: the node's hardware and its link to the engine.
//
// Both last for the whole run, through every crash. A behaviour may call its host in any function that the host calls.
// In its constructor, only `node` is available.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <stdexcept>
#include <string>
#include <string_view>

#include "protocols/core/details.h"
#include "protocols/core/env.h"
#include "sim/programs/machine.h"
#include "tools/findings/log_lines.h"
#include "tools/programs/acts.h"
#include "tools/programs/components.h"
#include "tools/programs/messages.h"
#include "tools/programs/wire/place.h"

namespace tools::programs {

// The scenario or one of its scripts is wrong, so the run has no verdict. The text follows the node's name.
struct Misconfigured : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// The circumstances in which a process has ended.
struct Ending {
  sim::programs::Exit exit{};
  LogExcerpt log{};
  bool is_before_faults = false;               // none has had an effect
  std::optional<core::TrueTime> first_sent{};  // its node's first packet
  std::set<std::uint32_t> own_faults{};        // as in sim::FaultWindow::fault; see IsOwnFault
};

class Host : public sim::programs::Hardware {
 public:
  [[nodiscard]] virtual std::uint32_t node() const = 0;
  // The engine's clocks, draws and refusals, for a node of a protocol that runs inside a behaviour.
  [[nodiscard]] virtual const core::NodeContext& context() const = 0;
  [[nodiscard]] virtual core::TrueTime now() const = 0;
  [[nodiscard]] virtual wire::Place Here() const = 0;
  // The time on the node's monotonic clock at which the load began, after the cluster was ready.
  [[nodiscard]] virtual core::Duration LoadBegan() const = 0;
  // The process is up and not paused.
  [[nodiscard]] virtual bool runs() const = 0;

  // Of all processes that have run on the node.
  virtual Components& components() = 0;

  virtual void Post(std::uint32_t to, Message message) = 0;
  virtual void Answer(core::RequestId id, Reply reply) = 0;
  // For the triggers: this member has given a client its "ok".
  virtual void Replied(std::uint32_t member, facts::Operation operation) = 0;
  virtual void Arm(Timer timer, core::Between after) = 0;
  virtual void Cancel(Timer timer) = 0;
  // The invariants get a node's facts after the step, and the engine's facts at once.
  virtual void Announce(Fact fact) = 0;
  virtual void Tell(const facts::Engine& fact) = 0;

  // Adds to the node's log and to the recording.
  virtual void Log(const Act& act) = 0;
  // Announces a failure. The violation that it causes gets the details.
  virtual void Fail(Fact failure, core::Details details) = 0;
  // Ends the unfinished lines of the process's output.
  virtual void FlushOutput() = 0;
  // The end of the process's output, to append to an error.
  [[nodiscard]] virtual std::string LastOutput() const = 0;

 protected:
  ~Host() = default;
};

class Behaviour {
 public:
  virtual ~Behaviour() = default;

  // --- the kernel: also called while the process is down or paused; see sim::programs::Machine ---
  virtual void SetClocks(sim::programs::Clocks /*clocks*/) {}
  virtual void Receive(std::uint32_t /*from*/, const sim::programs::Packet& /*packet*/) {}
  virtual void ResetConnections(std::uint32_t /*node*/) {}
  // Follows every other call, in the same event or in one of its own.
  virtual std::optional<core::Duration> Run() { return std::nullopt; }

  // --- the process ---
  virtual void Start() = 0;
  virtual void OnMessage(std::uint32_t /*from*/, const Message& /*message*/) {}
  virtual void OnTimer(Timer /*timer*/) {}
  virtual void OnRequest(core::RequestId /*id*/, const Request& /*request*/) {}
  // The last fifth of the time to settle begins (facts::Closing). Not called unless the process runs.
  virtual void OnClosing() {}
  // A shutdown calls Terminate, waits for `finished` or its deadline, and calls Stop and Kill.
  virtual void Terminate() {}
  [[nodiscard]] virtual bool finished() const { return true; }
  virtual void Stop() {}
  // The process is gone, for any reason. After a power failure, the packets that it sends are lost.
  virtual void Kill() {}
  virtual void FailPower() {}  // follows Kill

  // --- programs (program.h) ---
  // The host passes pauses and faults of the disk to it, and reads its digest.
  virtual sim::programs::Machine* machine() { return nullptr; }
  // True: these bytes of standard output are taken, and stay out of the log.
  virtual bool TakeOutput(std::string_view /*bytes*/) { return false; }
  // For a client before the storm. It tries writes until one is acknowledged, and until then returns the last error.
  virtual std::optional<std::string> TryFirstWrite() { return std::nullopt; }
  // True: the end of the process is a result, which it has judged.
  virtual bool JudgeExit(const Ending& /*ending*/) { return false; }
  virtual void OnLogged(const std::string& /*line*/) {}
};

}  // namespace tools::programs
