// Kernel: the state of one simulated machine. Each subject adds its handlers to the table of calls.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "sim/programs/files/file_system.h"
#include "sim/programs/kernel/file_owners.h"
#include "sim/programs/kernel/futexes.h"
#include "sim/programs/kernel/ipc.h"
#include "sim/programs/kernel/message_queues.h"
#include "sim/programs/kernel/process.h"
#include "sim/programs/kernel/refusal_log.h"
#include "sim/programs/kernel/segments.h"
#include "sim/programs/kernel/semaphores.h"
#include "sim/programs/kernel/timers.h"
#include "sim/programs/machine.h"
#include "sim/programs/net/network.h"

namespace sim::programs {

struct Kernel {
  Kernel(MachinePlan of_machine, Hardware& hardware, Loader& process_loader)
      : plan(std::move(of_machine)), context{.hardware = hardware, .settings = plan.kernel}, loader(process_loader) {}

  MachinePlan plan;
  Context context;
  Loader& loader;
  FileSystem files{context, plan};
  Network network{context, plan.node, static_cast<std::uint32_t>(plan.hosts.size())};
  Futexes futexes;
  Timers timers;
  Segments segments;
  Semaphores semaphores;
  MessageQueues queues;
  RefusalLog refusals;
  FileOwners file_owners;
  // These come after the models that their files refer to, so they are destroyed first.
  std::vector<std::unique_ptr<Process>> processes;
  std::vector<std::unique_ptr<Thread>> threads;
  int last_id = 99;
  bool has_ended = false;  // some thread has, and its record is still there
  std::uint64_t pipes = 0;
  std::uint64_t address_spaces = 0;
};

}  // namespace sim::programs
