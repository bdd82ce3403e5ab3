// One machine without the engine: it has no peers, and its disk has no faults.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "protocols/core/chooser.h"
#include "sim/programs/machine.h"

namespace sim::programs {

struct PlainHardware : Hardware {
  virtual ~PlainHardware() = default;

  std::uint64_t Draw(Topic topic, std::uint64_t bound) override {
    const auto number = static_cast<std::uint32_t>(topic);
    return chooser.Choose({core::Purpose::kNode, 0, number, draws[number]++}, bound);
  }
  void Send(std::uint32_t /*node*/, Packet /*packet*/) override {}
  SyncFate BeginSync() override { return {std::chrono::milliseconds(1)}; }
  bool DiskIsFull() override { return false; }
  bool PowerFails() override { return false; }
  void Print(int /*stream*/, std::string_view bytes) override { output += bytes; }
  void Exited(Exit how) override { exit = how; }

  core::Seeded chooser{1};
  std::array<std::uint64_t, kTopics> draws{};
  std::string output;
  std::optional<Exit> exit;
};

inline MachinePlan PlanToRun(std::vector<std::string> command) { return {0, {{"n0"}}, std::move(command)}; }

struct LoneMachine : PlainHardware {
  explicit LoneMachine(MachinePlan plan, std::uint64_t seed = 1) : machine(MakeMachine(std::move(plan), *this)) {
    chooser = core::Seeded(seed);
    Start();
  }

  void Start() {
    exit.reset();
    machine->SetClocks({now, now + wall_offset});
    machine->Start();
  }

  // Runs until the command ends or this time has passed. Returns all output so far.
  const std::string& RunFor(core::Duration length = std::chrono::minutes(10)) {
    for (const core::Duration end = now + length; !exit && now < end;) {
      machine->SetClocks({now, now + wall_offset});
      const std::optional<core::Duration> wait = machine->Run();
      if (!exit) now += std::min(wait.value_or(length), end - now);
    }
    return output;
  }

  core::Duration now{};
  core::Duration wall_offset = std::chrono::seconds(1'750'000'000);
  std::unique_ptr<Machine> machine;
};

}  // namespace sim::programs
