// Candidates for shrinking are small, use only parts of the original, and are valid seed files.
#include "tools/findings/shrinking/candidates.h"

#include <set>
#include <string>

#include "gtest/gtest.h"
#include "scenarios/format/seed_file.h"
#include "tests/scenarios/big_storm.h"
#include "tools/findings/shrinking/reduce.h"

namespace scenarios::candidates_test {
namespace {

TEST(RandomCandidate, IsASmallValidSeedFile) {
  const SeedFile file = BigStorm();
  std::set<std::string> kinds;
  std::set<std::size_t> settings, requests;
  std::set<std::uint32_t> nodes, clients;
  for (std::uint64_t number = 0; number < 500; ++number) {
    const SeedFile candidate = RandomCandidate(file, 3, number);
    const absl::Status sound = Resolve(candidate, {}, "candidate.seed").status();
    ASSERT_TRUE(sound.ok()) << PrintSeedFile(candidate) << sound.message();
    const SeedFileSize size = SizeOf(candidate);
    EXPECT_LE(size.windows, 3u);
    EXPECT_LE(size.requests, 3u);
    for (const auto& window : candidate.windows()) kinds.insert(window.kind());
    settings.insert(size.settings);
    requests.insert(size.requests);
    nodes.insert(size.nodes);
    clients.insert(size.clients);
  }
  EXPECT_EQ(kinds, (std::set<std::string>{"crash", "partition", "leap_second"}));
  EXPECT_EQ(*settings.begin(), 0u);
  EXPECT_EQ(*settings.rbegin(), SizeOf(file).settings - 2);  // no candidate keeps the regions or the warm-up
  EXPECT_GT(settings.size(), 2u);
  EXPECT_EQ(requests, (std::set<std::size_t>{0, 1, 2, 3}));
  EXPECT_EQ(nodes, (std::set<std::uint32_t>{1, 2, 3}));
  EXPECT_GT(clients.size(), 3u);
}

// Applications are slow to export anything, but a client sends its request at a given time.
TEST(RandomCandidate, MayReplaceApplicationsWithClients) {
  SeedFile traces = BigStorm();
  traces.clear_requests();
  traces.mutable_scenario()->clear_workload();
  traces.mutable_scenario()->mutable_traces()->mutable_generated()->set_services(1);
  std::set<std::size_t> requests;
  int exporting = 0;
  for (std::uint64_t number = 0; number < 200; ++number) {
    const SeedFile candidate = RandomCandidate(traces, 3, number);
    const absl::Status sound = Resolve(candidate, {}, "candidate.seed").status();
    ASSERT_TRUE(sound.ok()) << PrintSeedFile(candidate) << sound.message();
    EXPECT_NE(candidate.scenario().has_traces(), candidate.has_requests());
    exporting += candidate.scenario().has_traces();
    if (candidate.has_requests()) requests.insert(SizeOf(candidate).requests);
  }
  EXPECT_GT(exporting, 50);
  EXPECT_EQ(requests, (std::set<std::size_t>{0, 1, 2, 3}));
}

// Each kind of change occurs, also on its own, and no change adds anything.
TEST(MutatedCandidate, IsNeverLargerThanTheOriginal) {
  const SeedFile file = BigStorm();
  const SeedFileSize all = SizeOf(file);
  int fewer_windows = 0, fewer_requests = 0, fewer_nodes = 0, fewer_clients = 0, fewer_settings = 0, as_many = 0,
      sound = 0;
  constexpr int kDrawn = 500;
  for (std::uint64_t number = 0; number < kDrawn; ++number) {
    const SeedFile varied = MutatedCandidate(file, number);
    const SeedFileSize size = SizeOf(varied);
    EXPECT_LE(size.windows, all.windows);
    EXPECT_LE(size.requests, all.requests);
    EXPECT_LE(size.nodes, all.nodes);
    EXPECT_LE(size.clients, all.clients);
    EXPECT_LE(size.settings, all.settings);
    fewer_windows += size.windows < all.windows;
    fewer_requests += size.requests < all.requests;
    fewer_nodes += size.nodes < all.nodes;
    fewer_clients += size.clients < all.clients;
    fewer_settings += size.settings < all.settings;
    as_many += size == all;
    sound += Resolve(varied, {}, "varied.seed").ok();
  }
  for (const int count : {fewer_windows, fewer_requests, fewer_nodes, fewer_clients, fewer_settings, as_many})
    EXPECT_GT(count, 20);
  EXPECT_GT(sound, kDrawn / 2);
}

TEST(RandomCandidate, IsDeterminedByItsNumber) {
  const SeedFile file = BigStorm();
  EXPECT_EQ(RandomCandidate(file, 5, 7).SerializeAsString(), RandomCandidate(file, 5, 7).SerializeAsString());
  EXPECT_NE(RandomCandidate(file, 5, 7).SerializeAsString(), RandomCandidate(file, 5, 8).SerializeAsString());
  EXPECT_EQ(MutatedCandidate(file, 7).SerializeAsString(), MutatedCandidate(file, 7).SerializeAsString());
  EXPECT_NE(MutatedCandidate(file, 7).SerializeAsString(), MutatedCandidate(file, 8).SerializeAsString());
}

}  // namespace
}  // namespace scenarios::candidates_test
