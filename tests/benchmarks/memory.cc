// How much memory a run takes, and whether it grows with simulated time.
//
// This is a separate program, since memory is measured per process. It prints the resident set of 1,000 idle nodes, and
// of a five-node cluster at several points of one hour, idle and under load. Under load the log grows, because Raft
// without snapshots keeps every entry. The memory per entry is printed, so that any other growth shows.
#include <unistd.h>

#include <cstdint>
#include <cstdio>
#include <memory>

#include "invariants/invariant.h"
#include "protocols/consensus/raft.h"
#include "sim/run.h"
#include "tests/harness/world.h"

RUN_OF_PROGRAM(raft::Node);

namespace {

using std::chrono::hours;
using std::chrono::milliseconds;
using std::chrono::minutes;
using std::chrono::seconds;

double ResidentMegabytes() {
  unsigned long total = 0, resident = 0;
  if (std::FILE* file = std::fopen("/proc/self/statm", "r")) {
    if (std::fscanf(file, "%lu %lu", &total, &resident) != 2) resident = 0;
    std::fclose(file);
  }
  return static_cast<double>(resident) * static_cast<double>(sysconf(_SC_PAGESIZE)) / 1e6;
}

std::shared_ptr<sim::Plan> MakePlan(std::uint32_t nodes, std::uint32_t clients) {
  auto plan = std::make_shared<sim::Plan>();
  plan->nodes = nodes;
  plan->peer.latency = sim::Latency::Uniform(milliseconds(1), milliseconds(10));
  plan->peer.loss = {5'000'000};
  plan->client = plan->exporter = plan->peer;
  plan->disk.sync_latency = sim::Latency::Uniform(milliseconds(1), milliseconds(5));
  plan->workload = {clients, {milliseconds(50), milliseconds(150)}, seconds(1), 0};
  plan->storm = hours(24);
  return plan;
}

using World = harness::World<raft::Node>;

void ThousandIdleNodes() {
  // Elections among a thousand nodes take a while to be won: longer timeouts.
  raft::Config config;
  config.nodes = 1000;
  config.election_timeout = {seconds(1), seconds(60)};
  config.heartbeat = milliseconds(500);
  World world(MakePlan(1000, 0), config, {1000, 1000}, 1);
  tools::PanelChecker watcher(tools::AnnouncerOf(world.type()), invariants::NotPromised(config.Promises()));
  world.Start(watcher);
  while (world.now() < seconds(30) && watcher.broken().name == nullptr) world.Step(watcher);
  std::printf("1000 idle nodes, all monitors, 30 s simulated, %llu events   %.0f MB resident\n",
              static_cast<unsigned long long>(world.events()), ResidentMegabytes());
}

void OneHour(const char* name, std::uint32_t clients) {
  World world(MakePlan(5, clients), raft::Config{}, {5, 5}, 1);
  tools::PanelChecker watcher(tools::AnnouncerOf(world.type()), invariants::NotPromised(raft::Config{}.Promises()));
  world.Start(watcher);
  const double before = ResidentMegabytes();
  for (const int minute : {1, 10, 20, 30, 40, 50, 60}) {
    while (world.now() < minutes(minute) && watcher.broken().name == nullptr) world.Step(watcher);
    const std::size_t entries = world.hosts().front().node.log.entries.size();
    std::printf("5 nodes %s, all monitors, minute %2d: %7zu entries  %6.1f MB more than at the start\n", name, minute,
                entries, ResidentMegabytes() - before);
  }
}

}  // namespace

int main() {
  OneHour("idle", 0);
  OneHour("under load", 2);
  ThousandIdleNodes();
}
