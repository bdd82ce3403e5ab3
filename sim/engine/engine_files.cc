// A node's files other than its journal (protocols/core/process.h): when each syncs, and how much survives a crash.
#include <chrono>
#include <string>

#include "protocols/core/check.h"
#include "protocols/core/text.h"
#include "sim/engine/engine.h"

namespace sim {
namespace {

// A sync event has the boot number in its slot, and a choice has the node as its subject. Both store the file's number,
// counted from 1, above this many bits.
constexpr std::uint32_t kFileShift = 24;
constexpr std::uint32_t kMostFiles = 255;

std::uint32_t WithFile(std::uint32_t number, std::uint32_t file) { return number | (file + 1) << kFileShift; }

}  // namespace

bool NodeDevices::DiskIsFull() const {
  const Trouble& full = physics_.disks[node_].full;
  if (full.on()) ++physics_.effects[full.kind];
  return full.on();
}

bool NodeDevices::LinkIsOpen(core::NodeId to) const {
  const std::uint32_t other = core::Number(to);
  return other < physics_.processes.size() && physics_.processes[other].up() && physics_.network.Linked(node_, other);
}

core::Peer NodeDevices::PeerAt(core::NodeId node) const {
  const std::uint32_t other = core::Number(node);
  const Process& process = physics_.processes[other];
  const bool listens = process.up() && !process.start_due && !(process.drains > 0 && process.told);
  return {listens, listens && process.pauses == 0, physics_.network.Linked(node_, other), physics_.disks[other].boot()};
}

void Engine::GiveFiles(std::uint32_t per_node) {
  CHECK(per_node <= kMostFiles);
  physics_.files_per_node = per_node;
  physics_.files.resize(std::size_t{node_count()} * per_node);
}

std::optional<std::uint32_t> Engine::FileOf(const Event& sync) {
  const std::uint32_t file = sync.slot >> kFileShift;
  return file == 0 ? std::nullopt : std::optional(file - 1);
}

FileDisk& Engine::FileAt(std::uint32_t node, std::uint32_t file) {
  return physics_.files[std::size_t{node} * physics_.files_per_node + file];
}

DiskAccess Engine::AccessFile(std::uint32_t node, std::uint32_t file) {
  FileAt(node, file).disk.ShareFaults(physics_.disks[node]);
  DiskAccess access = physics_.AccessDisk(node, chooser_);
  access.node = WithFile(node, file);
  return access;
}

void Engine::WriteFile(std::uint32_t node, std::uint32_t file) { ++FileAt(node, file).written; }

void Engine::SyncFiles(std::uint32_t node, NodeControl& control) {
  for (std::uint32_t file = 0; file < physics_.files_per_node; ++file) {
    auto& [disk, written] = FileAt(node, file);
    if (disk.syncing() || written == disk.acknowledged()) continue;
    core::Duration latency{};
    disk.BeginSync(written, AccessFile(node, file), &latency);
    Push(physics_.now + latency, kSync, WithFile(disk.boot(), file), node);
    if (PowerFails(node)) return FailPower(node, control);
  }
}

Engine::FileSync Engine::EndFileSync(const Event& event, std::uint32_t file, NodeControl& control) {
  Disk& disk = FileAt(event.to, file).disk;
  if (event.slot != WithFile(disk.boot(), file)) return FileSync::kStale;  // the machine crashed since
  if (CheckReady(event, control) != Readiness::kReady) return FileSync::kStale;
  Absorb(event, file + 1);
  const bool done = disk.EndSync(AccessFile(event.to, file));
  Disk& machine = physics_.disks[event.to];
  if (!machine.full.on()) machine.errors.armed = disk.errors.armed;
  control.RecordAt(done ? Entry::Kind::kFileSynced : Entry::Kind::kFileSyncFails, event.to, disk.acknowledged(), 0,
                   file);
  if (!done) return FileSync::kFailed;
  if (!PowerFails(event.to)) return FileSync::kDone;
  FailPower(event.to, control);
  return FileSync::kPowerFailed;
}

void Engine::CrashFiles(std::uint32_t node, Keeps keeps, NodeControl& control) {
  for (std::uint32_t file = 0; file < physics_.files_per_node; ++file) {
    FileDisk& medium = FileAt(node, file);
    const std::uint64_t survivors = medium.disk.Crash(medium.written, keeps, AccessFile(node, file));
    if (medium.written > survivors) control.RecordAt(Entry::Kind::kFileKeeps, node, survivors, medium.written, file);
    medium.written = survivors;
    control.CrashFile(node, file, survivors);
  }
}

// The delay is systemd's default (RestartSec).
void Engine::ExitNode(std::uint32_t node, NodeControl& control) {
  constexpr core::Duration kRestart = std::chrono::milliseconds(100);
  KillNode(node, kRestart, control);
}

}  // namespace sim
