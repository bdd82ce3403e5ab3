// A computer's devices: randomness, network card, disk and console, on top of the engine's physics.
#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "protocols/core/check.h"
#include "sim/engine/engine.h"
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
    cluster_.capture->packet(cluster_.setup.plan.programs->date + now().time_since_epoch(), packet);
  if (!first_sent_) first_sent_ = now();
  Post(node, Packet{std::move(packet)});
}

// The recording shows whether a reply left before or after a write of the same event.
void Computer::Post(std::uint32_t to, Message message) {
  const auto* packet = std::get_if<Packet>(&message);
  if (packet == nullptr || packet->ConcernsProgram()) Record([&] { return SendOf(to, message); });
  env_->Send(core::NodeId{to}, std::move(message));
}

void Computer::OnRead(const sim::programs::StreamEnd& end, std::string_view bytes) {
  if (step_ == nullptr) return;
  // An idle node is as ready as the other nodes of its program.
  for (const sim::programs::GroupPlan& group : cluster_.setup.plan.programs->groups) {
    for (std::uint32_t i = 0; node_ - group.first < group.nodes && i < group.nodes; ++i)
      cluster_.setup.promises().NoteRead(core::NodeId{group.first + i}, now());
  }
  if (cluster_.setup.wire) cluster_.setup.wire->OnRead(Here(), end, bytes);
  cluster_.workload.OnRead(*this, end, bytes);
}

void Computer::OnClosed(const sim::programs::StreamEnd& end) {
  if (step_ != nullptr && cluster_.setup.wire) cluster_.setup.wire->OnClosed(Here(), end);
}

wire::Place Computer::Here() const {
  return {node_, {core::ThisThreadsCheckContext().event + 1, now().time_since_epoch()}, WallClock()};
}

sim::programs::SyncFate Computer::BeginSync() {
  using Kind = sim::programs::SyncFate::Kind;
  sim::Disk& faulty = step_->physics.disks[node_];
  const sim::DiskAccess access = step_->physics.AccessDisk(node_, *context().chooser);
  disk_.ShareFaults(faulty);
  disk_.errors = faulty.errors;  // a full disk refuses a program's writes, not its syncs
  sim::programs::SyncFate fate;
  disk_.BeginSync(disk_.acknowledged() + 1, access, &fate.latency);
  HoldFacts(now() + fate.latency);
  if (!disk_.EndSync(access)) {
    disk_.DiscardUnsynced();
    fate.kind = Kind::kFails;
    NoteDamage("a failed sync");
    life_.excuse = damage_;
    life_.restart = faulty.errors.restart;
    Log(acts::UsesFile{sync_, fate.kind});
  } else if (faulty.lying.on()) {
    fate.kind = Kind::kLies;
    disk_lied_ = true;
  }
  if (fate.kind != Kind::kFails) Record([&] { return acts::UsesFile{sync_, fate.kind}; });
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
  if (stream == sim::programs::kOperatorStream) return task_.Print(bytes);
  if (stream == 1 && behaviour_->TakeOutput(bytes)) return;
  if (is_member() && sim::programs::QuirksOf(cluster_.setup.plan).any_output_is_write) cluster_.has_written = true;
  console_.Print(stream, bytes, now().time_since_epoch(), [this, stream](const std::string& line) {
    output_.OnLine(stream, line, now().time_since_epoch());
    ObserveLine(line);
  });
}

void Computer::Exited(sim::programs::Exit exit) {
  life_.exit = exit;
  life_.has_ended = true;
  if (exit.code == 0 && exit.signal == 0 && Effects() == earlier_effects_) left_early_ = true;
  has_run_ = true;
  LogEnd(acts::Exits{exit});
  if (!life_.terminated) output_.OnExit(now().time_since_epoch());
}

void Computer::Stalled(const sim::programs::Stall& stall, int thread, absl::FunctionRef<std::string()> place) {
  using sim::programs::StallList;
  const auto& listed = cluster_.setup.plan.programs->machines[node_].threads.listed;
  acts::Stalls act{thread, stall};
  if (listed && listed->stalls.size() <= StallList::kMostTold && cluster_.setup.job.options.record) {
    act.stall.place = Excerpt(place(), kLongestRemark);
    Record([&] { return act; });
  }
  if (cluster_.setup.job.options.trail && cluster_.stalls.size() < StallList::kMost)
    cluster_.stalls.push_back(act.stall);
}

bool Computer::runs() const { return step_->physics.processes[node_].up() && !paused_; }

void Computer::Answer(core::RequestId id, Reply reply) {
  cluster_.served = cluster_.served || reply.ok();
  if (reply.ok()) cluster_.last_sign_of_life = now();
  env_->Reply(id, std::move(reply));
}

void Computer::Announce(Fact fact) {
  cluster_.served =
      cluster_.served || std::holds_alternative<facts::ExportAcknowledged>(fact) ||
      (is_client() && cluster_.setup.plan.programs->has_test && std::holds_alternative<facts::AssertionHeld>(fact));
  if (std::holds_alternative<facts::ExportAcknowledged>(fact) || std::holds_alternative<facts::IdGenerated>(fact))
    cluster_.setup.promises().NoteAcknowledged({core::ClientCall::Function::kAdd}, core::NodeId{node_}, now());
  if (std::holds_alternative<facts::LibraryStarted>(fact)) {
    ++starts_;
    assertions_.DropUnfinishedLine();
  }
  env_->Announce(std::move(fact));
}

void Computer::Tell(const facts::Engine& fact) { step_->control.Tell(core::NodeId{node_}, fact); }

void Computer::Fail(Fact failure, core::Details details) {
  cluster_.failures.push_back(std::move(details));
  Announce(std::move(failure));
}

void Computer::Log(const Act& act) {
  console_.Remark(WordsOf(act), now().time_since_epoch());
  Record([&] { return act; });
}

void Computer::LogEnd(const Act& act) {
  using Stop = Promises::Stop;
  Stop stop = life_.terminated || work_.expects_exit ? Stop::kShutdown : Stop::kNone;
  if (std::holds_alternative<acts::IsKilled>(act)) stop = Stop::kKill;
  if (std::holds_alternative<acts::LosesPower>(act)) stop = Stop::kPowerFailure;
  if (is_member()) cluster_.setup.promises().NoteStop(core::NodeId{node_}, stop, now(), ProgramName());
  const auto* const exits = std::get_if<acts::Exits>(&act);
  const bool is_orderly = stop == Stop::kShutdown || (exits != nullptr && StatusOf(exits->exit) == 0);
  if (cluster_.setup.wire) cluster_.setup.wire->OnEnd(Here(), !is_orderly);
  FlushOutput();
  Log(act);
}

void Computer::FlushOutput() {
  console_.Flush(now().time_since_epoch(), [this](const std::string& line) {
    output_.OnLine(2, line, now().time_since_epoch());
    behaviour_->OnLogged(line);
    Record([&] { return acts::Logs{line}; });
  });
}

void Computer::Record(absl::FunctionRef<Act()> act) const {
  step_->control.Record([&] {
    Act done = act();
    const bool names_client = is_client() && !std::holds_alternative<acts::Sends>(done);
    std::string text = absl::StrCat("n", node_, names_client ? " (" + Name() + ") " : " ", WordsOf(done));
    return sim::Entry{.kind = sim::Entry::Kind::kOfMachine,
                      .node = core::NodeId{node_},
                      .content = std::move(text),
                      .detail = std::move(done)};
  });
}

std::string Computer::LastOutput() const {
  const std::string lines = console_.LastLines(Console::kLastLines).Text("\n    ");
  return (lines.empty() ? "; it logged nothing" : "; its log ends with:" + lines) + RefusalsText();
}

std::string Computer::RefusalsText() const {
  std::string text;
  if (behaviour_ == nullptr || behaviour_->machine() == nullptr) return text;
  for (const std::string& refusal : behaviour_->machine()->Refusals())
    text += "\n    " + Excerpt(refusal, kLongestRemark);
  return text.empty() ? text : "\n  the simulated kernel last refused:" + text;
}

}  // namespace tools::programs
