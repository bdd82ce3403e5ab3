// A seed file that has every kind of part that shrinking can remove.
#pragma once

#include "gtest/gtest.h"
#include "scenarios/format/seed_file.h"

namespace scenarios {

inline SeedFile BigStorm() {
  static constexpr char kText[] = R"(
format: 1
version: "0.1.0"
name: "story"
seed: "7"
scenario {
  cluster {
    protocol: "raft"
    nodes: 5
    config { key: "heartbeat" value: "20ms" }
    config { key: "election_timeout" value: "150ms..300ms" }
    network { latency: "1ms..10ms" loss: "5%" loss_burst { begins: "1%" ends: "20%" loss: "90%" } }
    clients { fifo: true }
    regions { name: "eu" nodes: 2 }
    regions { name: "us" nodes: 3 }
    region_links { from: "eu" to: "us" latency: "40ms" }
  }
  workload { clients: 9 think: "5ms..50ms" timeout: "1s" }
  run { duration: "30s" settle: "10s" order: "pct 3" warm_up: "1s" }
}
windows { kind: "crash" begin: "1.2s" end: "1.5s" nodes: 4 }
windows { kind: "partition" begin: "2.4s" end: "8s" nodes: 0 nodes: 3 }
windows { kind: "leap_second" begin: "9s" end: "9s" }
requests {
  request { client: 2 sequence: "1" at: "1.3s" draws: "5" node: 4 }
  request { client: 7 sequence: "3" at: "2.5s" draws: "9" node: 1 }
  request { client: 2 sequence: "8" at: "8.4s" draws: "30" node: 3 }
}
)";
  SeedFile file;
  Locations where;
  EXPECT_TRUE(ParseText(kText, "story.seed", file, where).ok());
  return file;
}

}  // namespace scenarios
