// A restart through the cache gives the state of a full replay, but replays each record of a long journal only once.
#include "sim/engine/replay_cache.h"

#include <algorithm>
#include <cstdint>
#include <variant>

#include "gtest/gtest.h"
#include "tests/harness/trial.h"

namespace sim::replay_cache_test {
namespace {

std::uint64_t replays = 0;

struct Hasher {
  struct Number {
    std::uint64_t value{};
  };
  struct Checkpoint {
    static constexpr bool kCheckpoint = true;
  };
  using Message = std::variant<core::None>;
  using Record = std::variant<Number, Checkpoint>;
  using Fact = std::variant<core::None>;
  using Request = core::None;
  using Reply = int;
  using Timer = int;
  struct Config {};

  std::uint64_t hash{};  // of every record that was replayed, in order
  bool is_started{};     // volatile

  void Replay(const Number& record) {
    ++replays;
    hash = hash * 31 + record.value;
  }
  void Replay(const Checkpoint& /*record*/) { ++hash; }
  static void Start(core::Env<Hasher>& /*env*/) {}
  static void On(const auto&... /*anything*/) {}
};

constexpr std::uint64_t kLong = sim::ReplayCache::kFewestRecords;

void Append(core::Host& host, const Hasher::Record& record) {
  core::Effects effects;
  effects.AddRecord().Set<Hasher::Record>(record);
  host.Append(effects, 1);
}
void Write(core::Host& host, std::uint64_t count, harness::Dice& dice) {
  for (; count > 0; --count) Append(host, Hasher::Number{dice(1000)});
}

TEST(ReplayCache, ReplaysEachRecordOnce) {
  harness::Dice dice{1};
  core::Host host(std::make_unique<core::HeldNode<Hasher>>());
  sim::ReplayCache cache;
  replays = 0;
  Write(host, kLong, dice);
  for (int restart = 0; restart < 100; ++restart) {
    Write(host, 10, dice);
    cache.Crash(0, host, host.written() - 1);
    cache.Recover(0, host);
  }
  EXPECT_EQ(replays, host.written());
}

TEST(ReplayCache, AgreesWithAFullReplayWhateverTheDiskLosesOrDrops) {
  harness::Dice dice{2};
  core::Host host(std::make_unique<core::HeldNode<Hasher>>());
  sim::ReplayCache cache;
  for (int restart = 0; restart < 300; ++restart) {
    if (dice(20) == 0) {
      Append(host, Hasher::Checkpoint{});
      host.DropObsolete(host.written());
    }
    Write(host, dice(4) == 0 ? kLong / 2 : dice(10), dice);
    core::NodeAs<Hasher>(*host.node).is_started = true;
    const std::uint64_t lost = dice(50) == 0 ? host.journal.size() : dice(8);  // also records that were replayed
    cache.Crash(0, host, host.written() - std::min<std::uint64_t>(lost, host.journal.size()));
    core::Host plain = host;
    plain.Recover();
    cache.Recover(0, host);
    ASSERT_EQ(core::NodeAs<Hasher>(*host.node).hash, core::NodeAs<Hasher>(*plain.node).hash) << "restart " << restart;
    ASSERT_FALSE(core::NodeAs<Hasher>(*host.node).is_started);
  }
}

}  // namespace
}  // namespace sim::replay_cache_test
