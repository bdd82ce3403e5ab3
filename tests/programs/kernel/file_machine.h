// A kernel without a real process. The test makes the calls, and decides how the disk behaves.
#pragma once

#include <fcntl.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>

#include "sim/programs/kernel/kernel.h"
#include "sim/programs/kernel/processes.h"
#include "tests/programs/kernel/lone_machine.h"

namespace sim::programs {

// power_cuts_test.cc has the losses that the other models add.
inline MachinePlan OnOrderedDisk() {
  MachinePlan plan = PlanToRun({});
  plan.kernel.file_system = DiskModel::kOrdered;
  return plan;
}

struct FileMachine final : PlainHardware, Loader {
  explicit FileMachine(MachinePlan plan = OnOrderedDisk()) : kernel(std::move(plan), *this, *this) { Restart(); }

  std::unique_ptr<Cpu> Load(const Image& /*image*/) override { return nullptr; }
  SyncFate BeginSync() override { return {std::chrono::milliseconds(1), std::exchange(next_sync, {})}; }
  bool DiskIsFull() override { return full; }
  bool PowerFails() override { return ++operations == fatal_operation; }

  static std::uint64_t Word(std::int64_t number) { return number; }
  static std::uint64_t Word(const void* pointer) { return reinterpret_cast<std::uint64_t>(pointer); }
  template <class... Values>
  Result Do(std::uint64_t number, Values... values) {
    return Finish(number, {Word(values)...});
  }
  Result Finish(std::uint64_t number, const Arguments& arguments) {
    thread->call.Begin(number, arguments);
    Result result = thread->call.Attempt();
    if (result == kBlocks && !kernel.context.power_fails) {
      Pass(std::chrono::milliseconds(1));
      result = thread->call.Attempt();
    }
    thread->call.End();
    return result;
  }
  void Pass(Duration time) {
    const Duration end = kernel.context.now + time;
    for (Duration next = kernel.files.Advance(); next <= end; next = kernel.files.Advance()) kernel.context.now = next;
    kernel.context.now = end;
  }

  Result Open(const std::string& path, int flags = O_RDWR | O_CREAT) { return Do(SYS_open, path.c_str(), flags, 0666); }
  // Returns the descriptor, which stays open.
  Result Write(const std::string& path, std::string bytes, std::int64_t offset = 0) {
    const Result fd = Open(path);
    EXPECT_EQ(Do(SYS_pwrite64, fd, bytes.data(), std::ssize(bytes), offset), std::ssize(bytes)) << path;
    return fd;
  }
  // "none" if the file cannot be opened.
  std::string Read(const std::string& path) {
    const Result fd = Open(path, O_RDONLY);
    if (fd < 0) return "none";
    std::string bytes(1 << 16, '\0');
    bytes.resize(Do(SYS_read, fd, bytes.data(), std::ssize(bytes)));
    Do(SYS_close, fd);
    return bytes;
  }

  void Kill() {
    kernel.threads.clear();
    kernel.processes.clear();
  }
  void Restart() {
    Kill();
    thread = &AddProcess(kernel);
    thread->process.folder = kernel.files.OpenNodeFolder();
  }
  PowerLoss FailPower(Unsynced unsynced = Unsynced::kLost) {
    kernel.context.power_fails = true;
    Kill();
    PowerLoss loss = kernel.files.FailPower(unsynced);
    kernel.context.power_fails = false;
    kernel.context.now = {};
    Restart();
    return loss;
  }

  SyncFate::Kind next_sync{};
  bool full = false;
  int operations = 0;
  int fatal_operation = 0;
  Kernel kernel;
  Thread* thread = nullptr;
};

}  // namespace sim::programs
