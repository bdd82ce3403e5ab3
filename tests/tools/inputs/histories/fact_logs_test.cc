// Logs that real nodes cannot be made to write on demand. tests/runtime/facts_test.py has the others.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>

#include "protocols/core/facts/range_facts.h"
#include "protocols/core/frame.h"
#include "tests/harness/temporary_folder.h"
#include "tools/binding/catalog.h"
#include "tools/running/fact_logs/applicability.h"
#include "tools/running/fact_logs/causal_merge.h"
#include "tools/running/fact_logs/cluster_check.h"
#include "tools/runtime/bytes.h"

namespace tools::fact_logs {
namespace {

using testing::HasSubstr;
using testing::MatchesRegex;
using testing::StartsWith;

class FactLogs : public testing::Test {
 protected:
  static std::string Block(std::string contents) {
    std::string length;
    runtime::AppendFixed(length, static_cast<std::uint32_t>(contents.size()));
    core::AppendChecksum(length);
    core::AppendChecksum(contents);
    return length + contents;
  }
  static runtime::Heard Heard(std::uint32_t from, std::uint64_t start, std::uint64_t entries) {
    return {from, {start, entries, 1}};
  }

  [[nodiscard]] std::filesystem::path Path(std::uint32_t node) const {
    return folder.Path("n" + std::to_string(node) + "/" + runtime::FactLogName(starts[node]));
  }
  void Append(std::uint32_t node, const std::string& bytes) const { std::ofstream(Path(node), std::ios::app) << bytes; }
  void Log(std::uint32_t node, const std::vector<runtime::FactLogEntry>& entries) const {
    for (const runtime::FactLogEntry& entry : entries) Append(node, Block(core::ToWire(entry)));
  }
  void Start(std::uint32_t node, const std::vector<runtime::FactLogEntry>& entries) {
    std::filesystem::create_directories(Path(node).parent_path());
    header.previous_bytes = starts[node] == 0 ? 0 : std::filesystem::file_size(Path(node));
    header.identity.self = node;
    header.start = ++starts[node];
    Append(node, std::string(runtime::kFactLogMagic) + Block(core::ToWire(header)));
    Log(node, entries);
  }

  // The facts in their order, then the gaps.
  std::string Merged(const std::function<void()>& after_opening = nullptr) const {
    auto logs = OpenCluster({folder.Path("")});
    if (!logs.ok()) return "error: " + logs.status().ToString();
    if (after_opening) after_opening();
    std::string text;
    const auto gaps = MergeCausally(*logs, [&](std::uint32_t, const Step& step) {
      for (const std::string& fact : step.facts) text += fact;
      return absl::OkStatus();
    });
    if (!gaps.ok()) return "error: " + gaps.status().ToString();
    for (const std::string& gap : *gaps) text += "; " + gap;
    return text;
  }

  harness::TemporaryFolder folder;
  std::array<std::uint64_t, 2> starts{};
  runtime::FactLogHeader header{{"cluster", "logged", "", 2, 0}, 1, 0, {}, {}, {}, false, 1, "first boot"};
};

TEST_F(FactLogs, CausesComeFirstAcrossAKillThatToreABlock) {
  Start(0, {Heard(1, 2, 1), "c"});
  Start(1, {"a"});
  Append(1, Block("torn").substr(0, 10));
  Start(1, {"b", Heard(0, 1, 2), "d"});
  EXPECT_EQ(Merged(), "abcd");
}

TEST_F(FactLogs, ARunningNodeIsFollowedOnlyAsFarAsOthersHeard) {
  Start(0, {Heard(1, 2, 1), "c"});
  Start(1, {});
  EXPECT_THAT(Merged(), MatchesRegex("; .*n1/facts.2 lacks facts that another node heard of"));
  const auto go_on = [this] {
    Log(1, {"a"});
    Start(1, {"b", "later"});
  };
  EXPECT_EQ(Merged(go_on), "abc");
}

TEST_F(FactLogs, ARebootIsAGapUnlessTheNodeHadStopped) {
  Start(0, {"a", runtime::Stopped{}});
  Start(1, {});
  header.boot = "second boot";
  Start(0, {"b", Heard(1, 2, 1), "effect"});
  Start(1, {"cause"});
  EXPECT_THAT(Merged(), MatchesRegex("ab; [^;]*n1/facts.1 may have lost its end when the machine went down"));
  Append(1, "damage behind the gap");
  EXPECT_THAT(Merged(), HasSubstr("n1/facts.2 is damaged"));
}

TEST_F(FactLogs, AKillIsAGapForANodeWithExtraFiles) {
  header.kill_loses_facts = true;
  Start(0, {"a"});
  Start(0, {"b"});
  EXPECT_THAT(Merged(), MatchesRegex("a; .*waited for the disk.*"));
}

TEST_F(FactLogs, ACycleIsRefused) {
  Start(0, {Heard(1, 1, 2), "a"});
  Start(1, {Heard(0, 1, 2), "b"});
  EXPECT_THAT(Merged(), HasSubstr("among its own causes"));
}

TEST_F(FactLogs, EveryChangedByteAndEveryCutIsNoticed) {
  Start(0, {"a", "b"});
  const std::filesystem::path path = Path(0);
  Start(0, {"c"});
  Start(1, {});
  ASSERT_EQ(Merged(), "abc");
  std::ifstream in(path);
  const std::string whole(std::istreambuf_iterator<char>(in), {});
  for (std::size_t at = 0; at < whole.size(); ++at) {
    std::string changed = whole;
    changed[at] ^= 0x40;
    std::ofstream(path) << changed;
    EXPECT_THAT(Merged(), StartsWith("error")) << at;
    std::ofstream(path) << whole.substr(0, at);
    EXPECT_THAT(Merged(), MatchesRegex("(error|a?;).*n0/facts.1.*")) << at;
  }
}

struct Counted {
  std::uint32_t number{};
};
constexpr const FactType* kCounted = kFactTypes<std::variant<Counted>>.data();

TEST_F(FactLogs, FactsOfAnotherVersionAreRefused) {
  Protocol protocol;
  protocol.name = "logged";
  protocol.check = [](const sim::Plan&) { return absl::OkStatus(); };
  protocol.silent = [](const sim::Plan&) { return std::vector<invariants::FactTag>(); };
  protocol.fact_types = {kCounted};
  AddUnlisted(protocol);
  const auto status = [this] { return CheckCluster({folder.Path("")}).status().ToString(); };
  header.names = {"Counted"};
  header.shapes = {"{u}"};
  Start(0, {core::ToWire(std::variant<Counted>())});
  EXPECT_EQ(status(), "OK");
  Log(0, {"\7"});
  EXPECT_THAT(status(), HasSubstr("invalid fact"));
  header.shapes = {"{i}"};
  Start(1, {});
  EXPECT_THAT(status(), HasSubstr("its facts differ"));
}

TEST_F(FactLogs, ALogFromBeforeRangesIsStillRead) {
  Protocol protocol;
  protocol.name = "logged";
  protocol.check = [](const sim::Plan&) { return absl::OkStatus(); };
  protocol.silent = [](const sim::Plan&) { return std::vector<invariants::FactTag>(); };
  protocol.fact_types = {kCounted, kFactTypes<std::variant<facts::UpdatesKnown>>.data()};
  AddUnlisted(protocol);
  header.names = {"Counted"};
  header.shapes = {"{u}"};
  Start(0, {core::ToWire(std::variant<Counted>())});
  EXPECT_EQ(CheckCluster({folder.Path("")}).status().ToString(), "OK");
}

struct Plain {
  static invariants::Ruling On(core::NodeId, const Counted&) { return invariants::Ruling::Fine(); }
  static core::Fingerprint fingerprint() { return {}; }
};
struct Timed {
  static invariants::Ruling On(core::NodeId, const Counted&, core::TrueTime) { return invariants::Ruling::Fine(); }
};
struct Leased : Plain {
  static constexpr bool kNeedsRealTimeOrder = true;
};
struct Final : Plain {
  static std::vector<invariants::Ruling> AtEnd() { return {}; }
};

template <class Rule>
std::string WhyNot(const ClusterFacts& cluster = {{kCounted}, {}, {}}, const invariants::Invariant& invariant = {}) {
  return WhyNotApplicable(invariant, invariants::internal::MonitorOf<Rule, Counted>(), cluster);
}

TEST(FactLogInvariants, ApplyOnlyIfCausalOrderIsEnough) {
  EXPECT_EQ(WhyNot<Plain>(), "");
  EXPECT_THAT(WhyNot<Timed>(), HasSubstr("true time"));
  EXPECT_THAT(WhyNot<Leased>(), HasSubstr("real-time order"));
  EXPECT_THAT(WhyNot<Final>(), HasSubstr("liveness"));
  EXPECT_THAT(WhyNot<Plain>({{kCounted}, {kCounted->tag}, {}}), HasSubstr("these parameters"));
  const FactType unreadable{kCounted->name, kCounted->tag};
  EXPECT_THAT(WhyNot<Plain>({{&unreadable}, {}, {}}), HasSubstr("cannot be read"));
  EXPECT_THAT(WhyNot<Plain>({{kCounted}, {}, {}}, *invariants::Find("mutual-exclusion")), HasSubstr("real-time order"));
}

}  // namespace
}  // namespace tools::fact_logs
