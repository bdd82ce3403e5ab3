// Negative tests of the conformance suite: each node breaks one rule, and the suite must detect it.
#include <cstdint>
#include <memory>
#include <string>
#include <variant>

#include "gtest/gtest.h"
#include "tests/protocols/conformance.h"

namespace conformance {

using namespace std::chrono_literals;

namespace {

std::uint64_t ticks_of_all_runs = 0;

// Copies of a node share this counter. It hides its pointer from the checks at compile time.
struct Shared {
  std::shared_ptr<std::uint64_t> count;

  static core::Fingerprint fingerprint() { return {}; }
  static void AppendTo(std::string& out) { out += "shared"; }
};

// A node that counts ticks, and breaks one rule.
enum class Crime : std::uint8_t { kNone, kHidesState, kSharesState, kForgetsToWrite };
template <Crime kCrime>
struct Cheat {
  struct Config {};
  struct Count {
    std::uint64_t ticks{};
  };
  using Message = std::variant<Count>;
  using Record = std::variant<Count>;
  using Fact = std::variant<facts::LogRecovered, facts::LeaderElected>;
  using Request = core::None;
  using Reply = core::None;
  enum class Timer : std::uint8_t { kTick };
  using Env = core::Env<Cheat>;

  std::uint64_t ticks{};  // supposed to be durable
  Shared shared;

  void Start(Env& env) {
    shared.count = std::make_shared<std::uint64_t>();
    env.Arm(Timer::kTick, {1ms, 20ms});
  }
  void Replay(const Count& record) { ticks = record.ticks; }
  void On(core::NodeId, const Count&, Env&) {}
  void On(core::RequestId, const core::None&, Env&) {}
  void On(Timer, Env& env) {
    const Count next{ticks + 1};
    Replay(next);
    if (kCrime != Crime::kForgetsToWrite || ticks % 50 != 0) env.Write(next);
    env.Send(core::NodeId{0}, Count{Visible()});
    env.Arm(Timer::kTick, {1ms, 20ms});
  }
  core::Fingerprint DurableFingerprint() const { return core::FingerprintOf(ticks); }

 private:
  std::uint64_t Visible() {
    if (kCrime == Crime::kHidesState) return ++ticks_of_all_runs;
    if (kCrime == Crime::kSharesState) return ++*shared.count;
    return ticks;
  }
};

template <Crime kCrime>
struct CheatCase {
  using Node = Cheat<kCrime>;
  static Experiment<Node> Prepare(std::uint32_t members) {
    return {std::make_shared<sim::Plan>(Storm(members)), {}, sim::Shape{members, members}};
  }
};

TEST(ConformanceBurglars, CorrectNodePasses) {
  const Checks honest = ChecksOf<CheatCase<Crime::kNone>>();
  EXPECT_EQ(honest.RunsDiffer(1), "");
  EXPECT_EQ(honest.ForkDiffers(1), "");
  EXPECT_EQ(honest.ReplayDiffers(1), "");
}

TEST(ConformanceBurglars, DetectsStateOutsideTheNode) {
  EXPECT_EQ(ChecksOf<CheatCase<Crime::kHidesState>>().RunsDiffer(1), "seed 1 gives two different runs");
}

// Separate runs are identical. Only a fork reveals the shared state.
TEST(ConformanceBurglars, DetectsStateSharedBetweenCopies) {
  const Checks sharing = ChecksOf<CheatCase<Crime::kSharesState>>();
  EXPECT_EQ(sharing.RunsDiffer(1), "");
  EXPECT_EQ(sharing.ForkDiffers(1), "the fork of the fork differs after step 0");
}

TEST(ConformanceBurglars, DetectsADurableFieldThatIsNotWritten) {
  EXPECT_NE(ChecksOf<CheatCase<Crime::kForgetsToWrite>>().ReplayDiffers(1).find("recovers a different durable state"),
            std::string::npos);
}

}  // namespace
}  // namespace conformance
