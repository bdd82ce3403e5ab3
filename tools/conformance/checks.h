// The checks of the conformance suite (suite.h), written once for all types of nodes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "gtest/gtest.h"
#include "protocols/core/chooser.h"
#include "protocols/core/text.h"
#include "sim/engine/world.h"
#include "tools/conformance/run.h"

namespace conformance {

inline constexpr std::uint32_t kMembers = 5;
inline constexpr std::uint64_t kSeeds = 40;  // for checks that need more than one seed

// A cluster in its storm.
struct Trial {
  std::shared_ptr<const sim::Plan> plan;
  sim::Nodes nodes;
  std::vector<invariants::FactTag> silent{};
  core::Fingerprint (*durable)(const core::AnyNode& node) = nullptr;  // null: the node has no DurableFingerprint
  std::size_t never_sent = 0;                                         // types of messages
  std::uint64_t fewest_replays = 100;
};

class Checks {
 public:
  explicit Checks(Trial (*prepare)(std::uint32_t members)) : prepare_(prepare), trial_(prepare(kMembers)) {}

  [[nodiscard]] const core::NodeType& type() const { return *trial_.nodes.type; }
  [[nodiscard]] bool has_durable_state() const { return trial_.durable != nullptr; }

  // Checks that a faulty protocol could fail. Each returns the first problem; empty: none.
  [[nodiscard]] std::string RunsDiffer(std::uint64_t seed) const {
    sim::World world = Started(seed);
    const Course course = RunToEnd(world);
    sim::World again = Started(seed);
    return RunToEnd(again) == course ? "" : "seed " + std::to_string(seed) + " gives two different runs";
  }

  // Forks, and forks of forks, run to their end while the original is paused. The original must then take the same
  // steps as a world that was never forked.
  [[nodiscard]] std::string ForkDiffers(std::uint64_t seed) const {
    sim::World undisturbed = Started(seed);
    const Course expected = RunToEnd(undisturbed);
    sim::World world = Started(seed);
    FactReader observer(type());
    const std::size_t stride = expected.digests.size() / 20;
    for (std::size_t step = 0; step < expected.digests.size(); ++step) {
      const auto where = [step] { return " after step " + std::to_string(step); };
      if (step % stride == 0) {
        sim::World fork = world;
        sim::World fork_of_fork = fork;
        const Course course = RunToEnd(fork);
        const auto rest = expected.digests.begin() + static_cast<std::ptrdiff_t>(step);
        if (course.digests != std::vector(rest, expected.digests.end())) return "the fork differs" + where();
        if (RunToEnd(fork_of_fork) != course) return "the fork of the fork differs" + where();
      }
      if (!world.Step(observer)) return "the original ends" + where();
      if (world.digest().state != expected.digests[step]) return "the original differs" + where();
    }
    return observer.facts == expected.facts ? "" : "the original announces other facts";
  }

  // Checks at every step of a storm with crashes: if the power failed now and the disk kept every write, the node would
  // recover exactly its durable fields.
  [[nodiscard]] std::string ReplayDiffers(std::uint64_t seed) const {
    sim::World world = Started(seed);
    sim::Observer nobody;
    std::map<std::size_t, std::pair<std::size_t, core::Fingerprint>> checked;  // by node
    std::uint64_t replays = 0;
    while (world.Step(nobody)) {
      for (std::size_t i = 0; i < world.physics().members; ++i) {
        const sim::Process& process = world.physics().processes[i];
        if (!process.up() || process.start_due) continue;  // it has not read its disk yet
        const core::Host& host = world.hosts()[i];
        const std::pair<std::size_t, core::Fingerprint> now{host.written(), trial_.durable(*host.node)};
        if (checked.contains(i) && checked[i] == now) continue;  // the step was another node's, or wrote nothing
        checked[i] = now;
        core::Host copy = host;
        copy.Crash(copy.written());
        copy.Recover();
        ++replays;
        if (trial_.durable(*copy.node) == now.second) continue;
        return core::Texts("n", i, " recovers a different durable state after event ", world.events());
      }
    }
    return replays > trial_.fewest_replays ? "" : "too few replays";
  }

  void ExpectOtherSeedsOtherRuns() const {
    std::set<core::Fingerprint> digests;
    sim::Observer nobody;
    ForEachSeed(nobody, [&](const sim::World& world) { digests.insert(world.digest().state); });
    EXPECT_EQ(digests.size(), kSeeds);
  }

  // Includes clusters of even size, where half is not a majority.
  void ExpectEveryInvariantHolds() const {
    for (std::uint32_t members = 1; members <= 6; ++members) {
      const Trial trial = prepare_(members);
      for (std::uint64_t seed = 0; seed < kSeeds; ++seed) {
        const sim::Report report = harness::Run(*trial.plan, trial.nodes, {.seed = seed}, trial.silent);
        ASSERT_FALSE(report.violation) << members << " members, seed " << seed << ": " << report.violation->monitor
                                       << ": " << report.violation->explanation;
        EXPECT_EQ(report.cut_short, "");
      }
    }
  }

  // An invariant is enabled as soon as its facts are declared. If one of them is never announced, the invariant checks
  // nothing or reports false violations.
  void ExpectEveryFactIsAnnounced() const {
    std::map<std::string, std::uint64_t> announced;
    sim::Observer nobody;
    ForEachSeed(nobody, [&](const sim::World& world) {
      for (const auto& [fact, times] : world.Announced()) announced[fact] += times;
    });
    if (type().is_process) announced.erase("LibraryFailed");
    for (const auto& [fact, times] : announced) EXPECT_GT(times, 0U) << fact << " is declared and never announced";
  }

  void ExpectEveryMessageIsDelivered() const {
    std::set<std::string_view> seen;
    ForEachMessage([&](const core::Any& message) { seen.insert(type().message_names[message.place()]); });
    EXPECT_EQ(seen.size(), type().messages.size() - trial_.never_sent)
        << core::Text(seen) << ": a message that is never delivered is never tested";
  }

  void ExpectEveryMessageHasAText() const {
    std::uint64_t without = 0;
    ForEachMessage([&](const core::Any& message) { without += type().TextOfMessage(message).empty(); });
    EXPECT_EQ(without, 0U);
  }

  void ExpectEveryMessageSurvivesTheWire() const {
    std::string first_changed;
    ForEachMessage([&](const core::Any& message) {
      if (first_changed.empty() && !SurvivesWire(message))
        first_changed = "a change of " + type().TextOfMessage(message);
    });
    EXPECT_EQ(first_changed, "");
  }

  void ExpectNoBeginningIsAMessage() const {
    for (const std::string& bytes : Samples()) {
      for (std::size_t size = 0; size < bytes.size(); ++size)
        ASSERT_FALSE(FromWire(std::string_view(bytes).substr(0, size))) << size << " of " << bytes.size();
    }
  }

  void ExpectMutilatedMessagesAreRefusedOrOthers() const {
    const std::vector<std::string> samples = Samples();
    ASSERT_FALSE(samples.empty());
    core::Seeded seeded(1);
    std::uint64_t occurrence = 0;
    const auto draw = [&](std::uint64_t bound) {
      return seeded.Choose({core::Purpose::kNode, 0, 0, occurrence++}, bound);
    };
    std::uint64_t refused = 0;
    constexpr int kMutations = 1000;
    for (int i = 0; i < kMutations; ++i) {
      std::string bytes = samples[draw(samples.size())];
      for (std::uint64_t changes = draw(3) + 1; changes > 0; --changes) {
        const std::uint64_t at = draw(bytes.size());
        switch (draw(3)) {
          case 0:
            bytes[at] = static_cast<char>(draw(256));
            break;
          case 1:
            bytes.insert(at, 1, static_cast<char>(draw(256)));
            break;
          default:
            if (bytes.size() > 1) bytes.erase(at, 1);
        }
      }
      const core::Any read = FromWire(bytes);
      refused += !read;
      if (!read) continue;
      EXPECT_FALSE(type().TextOfMessage(read).empty());
      EXPECT_TRUE(SurvivesWire(read)) << type().TextOfMessage(read);
    }
    EXPECT_GT(refused, 100U);
  }

 private:
  // The digest after each step from here to the end, and a hash of the texts of all facts.
  struct Course {
    std::vector<core::Fingerprint> digests;
    core::Fingerprint facts;
    bool operator==(const Course&) const = default;
  };
  struct FactReader final : sim::Observer {
    explicit FactReader(const core::NodeType& of) : type(of) {}
    void OnFact(core::NodeId node, const core::Any& fact) override { Add(node, type.TextOfFact(fact)); }
    void OnEngineFact(core::NodeId node, const facts::Engine& fact) override { Add(node, core::Text(fact)); }
    void Add(core::NodeId node, const std::string& text) {
      facts.Mix(core::Number(node));
      facts.MixBytes(text);
    }

    const core::NodeType& type;
    core::Fingerprint facts;
  };
  using MessageVisitor = absl::FunctionRef<void(const core::Any& message)>;
  struct MessageReader final : sim::Observer {
    explicit MessageReader(MessageVisitor visitor) : visit(visitor) { watches_steps = true; }
    void OnStep(const sim::ObservedStep& step) override {
      if (step.cause.kind == sim::StepCause::Kind::kMessage) visit(*step.cause.value);
    }

    MessageVisitor visit;
  };

  [[nodiscard]] sim::World Started(std::uint64_t seed) const {
    const Trial trial = prepare_(kMembers);  // a configuration may point to state that a run changes
    sim::World world(trial.plan, trial.nodes, seed);
    sim::Observer nobody;
    world.Start(nobody);
    return world;
  }
  Course RunToEnd(sim::World& world) const {
    FactReader observer(type());
    Course course;
    while (world.Step(observer)) course.digests.push_back(world.digest().state);
    course.facts = observer.facts;
    return course;
  }
  void ForEachSeed(sim::Observer& observer, absl::FunctionRef<void(const sim::World&)> at_end) const {
    for (std::uint64_t seed = 0; seed < kSeeds; ++seed) {
      sim::World world = Started(seed);
      while (world.Step(observer)) continue;
      at_end(world);
    }
  }
  void ForEachMessage(MessageVisitor visit) const {
    MessageReader reader(visit);
    ForEachSeed(reader, [](const sim::World& /*world*/) {});
  }

  [[nodiscard]] std::string ToWire(const core::Any& message) const {
    std::string bytes;
    type().WriteMessage(bytes, message);
    return bytes;
  }
  // Empty if the bytes are not exactly one message.
  [[nodiscard]] core::Any FromWire(std::string_view bytes) const {
    core::WireReader in{bytes};
    core::Any message = type().ReadMessage(in);
    if (!in.ok || !in.rest.empty()) return {};
    return message;
  }
  [[nodiscard]] bool SurvivesWire(const core::Any& message) const {
    const core::Any read = FromWire(ToWire(message));
    if (!read || read.place() != message.place()) return false;
    core::Fingerprint before, after;
    type().messages[message.place()].absorb(before, message.value());
    type().messages[message.place()].absorb(after, read.value());
    return before == after;
  }
  // A few encoded messages of each type, including the longest.
  [[nodiscard]] std::vector<std::string> Samples() const {
    constexpr std::size_t kOfEach = 4;
    std::map<std::size_t, std::map<std::size_t, std::string>> by_size;  // by type
    ForEachMessage([&](const core::Any& message) {
      std::string bytes = ToWire(message);
      auto& kept = by_size[message.place()];
      const std::size_t size = bytes.size();
      kept[size] = std::move(bytes);
      if (kept.size() > kOfEach) kept.erase(kept.begin());
    });
    std::vector<std::string> samples;
    for (auto& [place, kept] : by_size) {
      for (auto& [size, bytes] : kept) samples.push_back(std::move(bytes));
    }
    return samples;
  }

  Trial (*prepare_)(std::uint32_t members);
  Trial trial_;
};

}  // namespace conformance
