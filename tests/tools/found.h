// Violations for tests to work with, taken from shipped scenarios that break a guarantee on purpose.
#pragma once

#include <cstdint>
#include <string>

#include "gtest/gtest.h"
#include "scenarios/format/seed_file.h"
#include "tools/findings/shrinking/shrinker.h"
#include "tools/running/experiment.h"

namespace tools {

// The first violated run of a scenario.
inline scenarios::SeedFile Found(const std::string& name) {
  constexpr std::uint64_t kMostSeeds = 200;
  const auto experiment = Prepare(*scenarios::LoadScenario(name), "");
  EXPECT_TRUE(experiment.ok()) << experiment.status().message();
  for (std::uint64_t seed = 1; seed <= kMostSeeds; ++seed) {
    const absl::StatusOr<sim::Report> report = Run(*experiment, {.seed = seed});
    EXPECT_TRUE(report.ok());
    if (report->violation) return scenarios::SeedFileOf(experiment->scenario, *report, OwnInput(*experiment), "0.1.0");
  }
  ADD_FAILURE() << name << " is not violated";
  return {};
}

// A small cause: a crash loses an acknowledged entry, under one seed in ten.
inline const scenarios::SeedFile& SmallCause() {
  static constexpr char kText[] = R"(
    format: 1 version: "0.1.0" name: "sync_off" seed: "1"
    scenario {
      cluster { protocol: "raft" nodes: 1 disk { no_sync: true } }
      workload { clients: 1 }
      run { duration: "600ms" settle: "5s" }
      expect { holds: "acknowledged-is-durable" }
    }
    windows {
      kind: "crash" begin: "284ms" end: "500ms" nodes: 0 params { key: "keeps" value: "synced" }
    }
    requests { request { client: 0 sequence: "1" at: "281ms" draws: "3" node: 0 } })";
  static const scenarios::SeedFile small = [] {
    scenarios::SeedFile file;
    scenarios::Locations where;
    EXPECT_TRUE(scenarios::ParseText(kText, "small.seed", file, where).ok());
    for (int seed = 1; seed <= 200; ++seed) {
      file.set_seed(std::to_string(seed));
      if (auto recorded = Recorded(file, "0.1.0"); recorded.ok() && recorded->expected().verdict() == "violated")
        return *recorded;
    }
    ADD_FAILURE() << "no seed is violated";
    return file;
  }();
  return small;
}

}  // namespace tools
