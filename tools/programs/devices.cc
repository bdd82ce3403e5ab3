// A computer's devices: randomness, network card, disk and console, on top of the engine's physics.
#include <algorithm>
#include <array>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/engine.h"
#include "sim/programs/capture.h"
#include "tools/programs/computer.h"

namespace tools::programs {

// Object 0 names the draws of Env::Draw.
std::uint64_t Computer::Draw(sim::programs::Topic topic, std::uint64_t bound) {
  if (step_ == nullptr) return 0;  // the run is over
  const auto number = static_cast<std::uint32_t>(topic);
  return context().chooser->Choose({core::Purpose::kNode, node_, number + 1, draws_[number]++}, bound);
}

void Computer::Send(std::uint32_t node, sim::programs::Packet packet) {
  if (step_ == nullptr || !faults().powered || step_->power_fails) return;
  if (cluster_.capture != nullptr && cluster_.capture->packet)
    cluster_.capture->packet(kFirstDate + now().time_since_epoch(), packet);
  Post(node, Packet{std::move(packet)});
}

// The recording shows whether a reply left before or after a write of the same event.
void Computer::Post(std::uint32_t to, Message message) {
  const auto* packet = std::get_if<Packet>(&message);
  if (packet == nullptr || packet->ConcernsProgram())
    step_->control.Note([&] { return core::Texts(core::NodeId{node_}, " sends ", core::NodeId{to}, " ", message); });
  env_->Send(core::NodeId{to}, std::move(message));
}

sim::programs::SyncFate Computer::BeginSync() {
  using Kind = sim::programs::SyncFate::Kind;
  sim::Disk& faulty = step_->physics.disks[node_];
  const sim::DiskAccess access = step_->physics.AccessDisk(node_, *context().chooser);
  disk_.ShareFaults(faulty);
  disk_.errors = faulty.errors;  // a full disk refuses a program's writes, not its syncs
  sim::programs::SyncFate fate;
  disk_.BeginSync(disk_.acknowledged() + 1, access, &fate.latency);
  if (!disk_.EndSync(access)) {
    disk_.DiscardUnsynced();
    fate.kind = Kind::kFails;
    NoteDamage("a failed sync");
    life_.excuse = damage_;
    life_.restart = faulty.errors.restart;
    Log(sync_text_ + " that fails");
  } else if (faulty.lying.on()) {
    fate.kind = Kind::kLies;
    disk_lied_ = true;
    Record(sync_text_, " that persists nothing");
  } else {
    Record(sync_text_, "");
  }
  faulty.errors.armed = disk_.errors.armed;
  return fate;
}

bool Computer::DiskIsFull() {
  sim::Physics& physics = step_->physics;
  const sim::Trouble& full = physics.disks[node_].full;
  if (!full.on() || physics.Spares(node_, full.kind)) return false;
  ++physics.effects[full.kind];
  life_.excuse = "a full disk";
  return true;
}

bool Computer::PowerFails() {
  sim::Disk& disk = step_->physics.disks[node_];
  if (disk.Operation() && !step_->physics.Spares(node_, disk.fuse.kind)) step_->power_fails = true;
  return step_->power_fails;
}

void Computer::Print(int stream, std::string_view bytes) {
  if (stream == sim::programs::kAssertionsStream) return assertions_.Read(bytes);
  if (stream == 1 && behaviour_->TakeOutput(bytes)) return;
  console_.Print(stream, bytes, now().time_since_epoch(), [this](const std::string& line) { ObserveLine(line); });
}

void Computer::Exited(sim::programs::Exit exit) {
  life_.exit = exit;
  if (exit.code == 0 && exit.signal == 0 && Effects() == earlier_effects_) left_early_ = true;
  has_run_ = true;
  LogEnd(ExitText(exit));
}

bool Computer::runs() const { return step_->physics.processes[node_].up() && !paused_; }

void Computer::Answer(core::RequestId id, Reply reply) {
  cluster_.served = cluster_.served || reply.ok();
  env_->Reply(id, std::move(reply));
}

void Computer::Announce(Fact fact) {
  cluster_.served = cluster_.served || std::holds_alternative<facts::ExportAcknowledged>(fact);
  if (std::holds_alternative<facts::LibraryStarted>(fact)) {
    ++starts_;
    assertions_.DropUnfinishedLine();
  }
  env_->Announce(std::move(fact));
}

void Computer::Tell(const facts::Engine& fact) { step_->control.Tell(core::NodeId{node_}, fact); }

void Computer::Log(std::string_view event) {
  constexpr std::size_t kLongestEvent = 500;
  const std::string printable = Excerpt(event, kLongestEvent);
  console_.Remark(printable, now().time_since_epoch());
  Record("", printable);
}

void Computer::LogEnd(std::string_view event) {
  console_.Flush(now().time_since_epoch(), [this](const std::string& line) { Record("logs: ", line); });
  Log(event);
}

void Computer::Record(std::string_view verb, std::string_view text) const {
  step_->control.Note(
      [&] { return absl::StrCat("n", node_, is_client() ? " (" + Name() + ") " : " ").append(verb).append(text); });
}

std::string Computer::LastOutput() const {
  const std::string lines = console_.LastLines(Console::kLastLines, "\n    ");
  return lines.empty() ? "; it logged nothing" : "; its log ends with:" + lines;
}

std::string ExitText(sim::programs::Exit exit) {
  // The numbers of x86-64 Linux, from 1; see signal(7).
  constexpr std::array kSignals{"HUP",  "INT",  "QUIT", "ILL",  "TRAP", "ABRT", "BUS", "FPE",
                                "KILL", "USR1", "SEGV", "USR2", "PIPE", "ALRM", "TERM"};
  const auto signal = static_cast<std::size_t>(exit.signal);
  if (signal == 0) return absl::StrCat("exits with status ", exit.code);
  if (signal > kSignals.size()) return absl::StrCat("dies of signal ", signal);
  return absl::StrCat("dies of SIG", kSignals[signal - 1]);
}

}  // namespace tools::programs
