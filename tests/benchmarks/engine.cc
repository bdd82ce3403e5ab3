// The cost of one event of a five-node Raft cluster, with every monitor on and with none. Also measures the overhead
// when every kind of fault is planned but none is active, and how much faster than real time an idle cluster runs.
//
// The load is that of a common baseline for simulated messages: latency 0.5 to 1.5 ms, 1 % loss, a few hundred entries
// a second. Counters: time_per_event, time_per_message (delivered), allocations_per_event in steady state, and
// simulated seconds per second. Without snapshots Raft's log grows, and the doubling of its vectors accounts for all
// counted allocations.
#include <benchmark/benchmark.h>

#include <memory>

#include "invariants/invariant.h"
#include "protocols/consensus/raft.h"
#include "sim/faults/fault.h"
#include "sim/run.h"
#include "tests/benchmarks/support/allocations.h"
#include "tests/harness/world.h"

RUN_OF_PROGRAM(raft::Node);

namespace {

using std::chrono::hours;
using std::chrono::microseconds;
using std::chrono::milliseconds;
using std::chrono::seconds;
using World = harness::World<raft::Node>;

std::shared_ptr<sim::Plan> MakePlan(std::uint32_t clients) {
  auto plan = std::make_shared<sim::Plan>();
  plan->nodes = 5;
  plan->peer.latency = sim::Latency::Uniform(microseconds(500), microseconds(1500));
  plan->peer.loss = {10'000'000};
  plan->client = plan->exporter = plan->peer;
  plan->disk.sync_latency = sim::Latency::Uniform(microseconds(50), microseconds(100));
  plan->workload = {clients, {milliseconds(2), milliseconds(8)}, seconds(1), 0};
  plan->storm = hours(24);
  return plan;
}

// Every kind of fault gets a window in the far future. Packet, clock and some other faults that leave no permanent
// damage also get an early window, so that their data structures exist during the measurement.
std::shared_ptr<sim::Plan> WithEveryFault(std::shared_ptr<sim::Plan> plan) {
  for (const sim::FaultKind* kind : sim::FaultKinds()) {
    const std::string name(kind->name);
    const auto lasts = sim::Latency::Uniform(milliseconds(100), milliseconds(100));
    plan->faults.push_back({name, hours(23), {}, lasts, {"n1"}, {}});
    if (kind->name.starts_with("packet_") || kind->name.starts_with("clock_") || kind->name == "partition" ||
        kind->name == "clog" || kind->name == "pause" || kind->name == "slow_cpu" || kind->name == "disk_stall") {
      plan->faults.push_back({name, seconds(1), {}, lasts, {"n1"}, {}});
    }
  }
  return plan;
}

// No observer: the engine alone.
struct Alone {
  sim::Observer observer;
};
// Every monitor that applies to Raft's default configuration.
struct Monitored {
  tools::PanelChecker observer{tools::AnnouncerOf(sim::TypeOfNode<raft::Node>()),
                               invariants::NotPromised(raft::Config{}.Promises())};
};

struct Marks {
  explicit Marks(const World& world)
      : events(world.events()),
        messages(world.physics().network.counts().delivered),
        simulated(world.now()),
        allocations(benchmarks::Allocations()) {}
  std::uint64_t events, messages;
  core::Duration simulated;
  std::uint64_t allocations;
};

struct Totals {
  double events = 0, messages = 0, simulated = 0, allocations = 0;

  void Add(const Marks& before, const Marks& after) {
    events += static_cast<double>(after.events - before.events);
    messages += static_cast<double>(after.messages - before.messages);
    simulated += static_cast<double>((after.simulated - before.simulated).count()) * 1e-9;
    allocations += static_cast<double>(after.allocations - before.allocations);
  }
};

void Report(benchmark::State& state, const Totals& totals) {
  using benchmark::Counter;
  const auto inverted = Counter::kIsRate | Counter::kInvert;
  state.counters["time_per_event"] = Counter(totals.events, inverted);
  state.counters["time_per_message"] = Counter(totals.messages, inverted);
  state.counters["allocations_per_event"] = totals.allocations / totals.events;
  state.counters["simulated_per_second"] = Counter(totals.simulated, Counter::kIsRate);
}

template <class Watch>
void RunRaft(benchmark::State& state, std::shared_ptr<const sim::Plan> plan) {
  Watch watch;
  World world(std::move(plan), raft::Config{}, {5, 5}, 1);
  world.Start(watch.observer);
  while (world.now() < seconds(5)) world.Step(watch.observer);
  // Measure one minute at a time, each from the same warm state. The log only grows, so a longer run would measure the
  // page tables.
  Totals totals;
  for (auto _ : state) {
    state.PauseTiming();
    World fork = world;
    Watch watching = watch;
    while (fork.now() < seconds(6)) fork.Step(watching.observer);  // a fresh copy's vectors have no spare room
    const Marks before(fork);
    state.ResumeTiming();
    while (fork.now() < seconds(66)) fork.Step(watching.observer);
    totals.Add(before, Marks(fork));
  }
  Report(state, totals);
}

void RaftUnderLoad(benchmark::State& state) { RunRaft<Alone>(state, MakePlan(4)); }
void RaftUnderLoadEveryFaultIdle(benchmark::State& state) { RunRaft<Alone>(state, WithEveryFault(MakePlan(4))); }
void RaftUnderLoadAllMonitors(benchmark::State& state) { RunRaft<Monitored>(state, MakePlan(4)); }
void RaftIdle(benchmark::State& state) { RunRaft<Alone>(state, MakePlan(0)); }
void RaftIdleAllMonitors(benchmark::State& state) { RunRaft<Monitored>(state, MakePlan(0)); }

BENCHMARK(RaftUnderLoad)->Unit(benchmark::kMillisecond);
BENCHMARK(RaftUnderLoadEveryFaultIdle)->Unit(benchmark::kMillisecond);
BENCHMARK(RaftUnderLoadAllMonitors)->Unit(benchmark::kMillisecond);
BENCHMARK(RaftIdle)->Unit(benchmark::kMillisecond);
BENCHMARK(RaftIdleAllMonitors)->Unit(benchmark::kMillisecond);

}  // namespace
