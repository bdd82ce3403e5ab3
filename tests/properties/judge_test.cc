// Properties of verdicts, over scenarios as people type them. `tests/properties/hunt` tries many more.
#include <algorithm>
#include <chrono>
#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "rapidcheck/gtest.h"
#include "scenarios/format/set.h"
#include "tests/harness/workspace.h"
#include "tests/properties/false_alarms.h"
#include "tests/properties/typed_scenario.h"
#include "tools/bind.h"
#include "tools/commands/command_line.h"

namespace properties::judge_test {

// It keeps every safety invariant by ignoring its clients.
struct Mute {
  struct Config {
    std::uint32_t nodes = 3;

    template <class F>
    static void ForEachParameter(F&& /*f*/) {}
    template <class Draw>
    void Randomize(core::Duration /*round_trip*/, Draw&& /*draw*/) {}
    [[nodiscard]] core::Duration RecoveryTimeout() const { return std::chrono::milliseconds(100) * nodes; }
  };
  struct Ping {};
  using Message = std::variant<Ping>;
  using Record = std::variant<core::None>;
  using Fact = std::variant<core::None>;
  using Request = std::uint64_t;
  using Reply = std::uint64_t;
  enum class Timer : std::uint8_t { kTick };
  using Env = core::Env<Mute>;

  std::uint64_t ignored{};

  static void Start(Env& env) { env.Arm(Timer::kTick, {std::chrono::seconds(1), std::chrono::seconds(1)}); }
  void Replay(const core::None& /*record*/) {}
  void On(core::RequestId /*id*/, const Request& /*request*/, Env& /*env*/) { ++ignored; }
  void On(core::NodeId /*from*/, const Ping& /*message*/, Env& /*env*/) {}
  static void On(Timer /*timer*/, Env& env) { Start(env); }
  template <class Draw>
  static Request RandomRequest(Draw&& /*draw*/, std::uint64_t unique) {
    return unique;
  }
};

namespace {

const tools::NodeBinding<Mute> kMute("mute", "never answers");

// Those that carry collectors count twice, for both kinds of load.
rc::Gen<TypedScenario> AnyScenario() {
  std::vector<std::string> names;
  for (const auto& [name, protocol] : tools::Catalog()) {
    if (name != "mute") names.insert(names.end(), protocol.collect ? 2 : 1, name);
  }
  return AnyTypedScenario(names, 55);
}

sim::Report ReportOf(const tools::Experiment& experiment, const TypedScenario& scenario) {
  return tools::Run(experiment, {.seed = scenario.seed}).value();
}

RC_GTEST_PROP(Judge, NeverConvictsACorrectProtocolAndNamesTheSettingInItsWay, ()) {
  const std::string alarm = FalseAlarmIn(*AnyScenario());
  RC_ASSERT(alarm == std::string());
}

TEST(Judge, NamesALossyLinkBesideATypedTimeToSettle) {
  const Setting lossy{{"cluster.protocol=batch_collectors", "cluster.config.wait=250ms",
                       "cluster.network.base_latency=20ms", "cluster.network.corrupt=20%", "run.settle=2s"}};
  TypedScenario scenario{.settings = {lossy}};
  scenario.seed = 794;
  EXPECT_EQ(FalseAlarmIn(scenario), "");
}

TEST(Judge, NamesAShortElectionTimeoutAlthoughTheClientsTimeOutToo) {
  const Setting slow_disk{{"cluster.protocol=raft", "cluster.disk.sync_latency=3s"}};
  EXPECT_EQ(FalseAlarmIn({.settings = {slow_disk}}), "");
}

TEST(Judge, NamesAShortElectionTimeoutAlthoughLongerTimeoutsOutgrowABarriersWait) {
  const Setting slow_links{{"cluster.protocol=batch_collectors", "run.quantum=100ms"}};
  for (std::uint64_t seed = 880; seed < 890; ++seed)
    EXPECT_EQ(FalseAlarmIn({.seed = seed, .settings = {slow_links}}), "") << seed;
}

RC_GTEST_PROP(Judge, PassesNoUnexcusedViolationAndNothingUndecided, ()) {
  const TypedScenario scenario = *AnyScenario();
  const tools::Experiment experiment = scenario.Prepare().value();
  const sim::Plan& plan = experiment.scenario.plan;
  const sim::Report report = ReportOf(experiment, scenario);
  RC_TAG(scenarios::OutcomeName(report.outcome).data());
  if (!report.as_expected || (report.violation && report.violation->monitor == plan.violates)) return;
  const bool owes_progress = !report.violation && !report.excused.ends_with("(injected)");
  for (const sim::MonitorReport& monitor : report.monitors) {
    RC_LOG() << monitor.name << ": " << monitor.explanation << "\n";
    if (std::ranges::count(plan.known_gaps, monitor.name, &sim::KnownGap::monitor) > 0) continue;
    RC_ASSERT(monitor.outcome != sim::Outcome::kViolated || monitor.name == plan.violates);
    if (owes_progress && (plan.holds.empty() || std::ranges::count(plan.holds, monitor.name) > 0))
      RC_ASSERT_FALSE(monitor.undecided);
  }
  // The counts are independent of the invariants.
  if (owes_progress && plan.holds.empty() && report.spans) RC_ASSERT(report.spans->in_flight == 0U);
}

RC_GTEST_PROP(Judge, NeverSaysHoldsOfANodeThatNeverAnswers, ()) {
  const TypedScenario scenario = *AnyTypedScenario({"mute"}, 0);
  RC_ASSERT(ReportOf(scenario.Prepare().value(), scenario).outcome != sim::Outcome::kHolds);
}

RC_GTEST_PROP(Judge, NeverSaysHoldsOfCollectorsThatNeverStore, ()) {
  const TypedScenario scenario = *AnyTypedScenario({"raft", "zab", "gossip"}, 100);
  tools::Experiment experiment = tools::ForSeed(scenario.Prepare().value(), scenario.seed).value();
  const tools::Protocol& real = *experiment.protocol;
  tools::Protocol deaf = real;
  deaf.collect = [&real](tools::Job job) {
    const std::vector<std::string>& messages = real.of_collectors.messages;
    job.options.mutation.ignore_message = static_cast<int>(std::ranges::find(messages, "Export") - messages.begin());
    return real.collect(job);
  };
  experiment.protocol = &deaf;
  const sim::Report report = ReportOf(experiment, scenario);
  std::map<std::string, std::uint64_t> dropped = report.spans->dropped;
  RC_PRE(report.spans->in_flight + dropped["gave_up"] > 0U);  // or no span outlived its application
  RC_ASSERT(report.outcome != sim::Outcome::kHolds);
}

// A command of the program, in this process.
harness::Result Type(std::vector<std::string> words, const std::vector<std::string>& sets = {}) {
  words.insert(words.begin(), "faultline");
  words.insert(words.end(), {"--progress", "never"});
  for (const std::string& set : sets) words.insert(words.end(), {"--set", set});
  std::vector<char*> pointers;
  pointers.reserve(words.size());
  for (std::string& word : words) pointers.push_back(word.data());
  testing::internal::CaptureStdout();
  testing::internal::CaptureStderr();
  const int code = tools::RunCommandLine(static_cast<int>(pointers.size()), pointers.data());
  return {code, testing::internal::GetCapturedStderr() + testing::internal::GetCapturedStdout()};
}

RC_GTEST_PROP(Commands, AgreeAboutARunAndReproduceIt, ()) {
  const TypedScenario scenario = *AnyScenario();
  const harness::Workspace folder;
  folder.Write("typed.txtpb", kBaseScenario);
  const std::string file = folder.Path("typed.txtpb"), saved = folder.Path("run.seed");
  const std::string seed = std::to_string(scenario.seed);
  const harness::Result run =
      Type({"run", file, "--seed", seed, "--save", saved, "--format", "json", "--jobs", "1"}, scenario.Sets());
  const harness::Result replay = Type({"replay", saved, "--expect", "holds"});
  RC_LOG() << run.out.substr(0, 400) << "\n" << replay.out;
  RC_ASSERT(run.code <= 2);
  RC_ASSERT(absl::StrContains(replay.out, "REPRODUCED"));
  if (scenario.Prepare()->scenario.plan.violates.empty()) RC_ASSERT(replay.code == run.code);
  // `fuzz` takes seconds to explain and draw a violation, so only one in ten goes through it.
  if (run.code == 1 && absl::StrContains(replay.out, "violated") && scenario.seed % 10 != 0) return;
  const harness::Result fuzz = Type({"fuzz", file, "--seed", seed, "--runs", "1", "--shrink-events", "50000", "--jobs",
                                     "1", "--corpus", folder.Path("corpus")},
                                    scenario.Sets());
  RC_LOG() << fuzz.out;
  RC_ASSERT(fuzz.code == run.code);
}

RC_GTEST_PROP(Commands, AgreeAboutACampaign, ()) {
  TypedScenario scenario = *AnyScenario();
  scenario.settings.push_back({{"run.max_events=15000"}});
  const harness::Workspace folder;
  folder.Write("typed.txtpb", kBaseScenario);
  const std::string seeds = absl::StrCat(scenario.seed, "..", scenario.seed + 3);
  const std::string share = *rc::gen::element("0%", "2%", "25%", "50%");
  const auto code_of = [&](std::vector<std::string> words) {
    words.insert(words.end(), {folder.Path("typed.txtpb"), "--seeds", seeds, "--jobs", "1", "--max-undecided", share});
    const harness::Result result = Type(std::move(words), scenario.Sets());
    RC_LOG() << result.out;
    return result.code;
  };
  const auto fuzz = [&](const std::string& corpus, const std::string& shard) {
    return code_of({"fuzz", "--keep-going", "--no-shrink", "--corpus", folder.Path(corpus), "--shard", shard});
  };
  const int run = code_of({"run"});
  RC_TAG(run);
  RC_ASSERT(run <= 2);
  RC_ASSERT(fuzz("whole", "0/1") == run);
  RC_ASSERT(std::max(fuzz("a", "0/2"), fuzz("b", "1/2")) <= 2);
  const harness::Result merge = Type({"merge", folder.Path("merged"), folder.Path("a"), folder.Path("b")});
  RC_LOG() << merge.out;
  RC_ASSERT(merge.code == run);
}

std::map<std::string, std::string> FilesIn(const harness::Workspace& folder) {
  std::map<std::string, std::string> files;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(folder.path())) {
    if (entry.is_regular_file()) files[entry.path()] = folder.Read(entry.path());
  }
  return files;
}

// The output is often the input, by its own name or another.
RC_GTEST_PROP(Commands, ChangeNoFileButTheOutputsThatTheyWereGiven, ()) {
  TypedScenario scenario = *AnyScenario();
  scenario.settings.push_back({{"run.max_events=300"}});
  const harness::Workspace folder;
  const auto any_of = [](const std::vector<std::string>& words) { return *rc::gen::elementOf(words); };
  for (int i = 0; i < 4; ++i) {
    folder.Write(any_of({"", "docs/", "shards/", "violations/mine/"}) +
                     any_of({"notes.txt", "stats.json", "latest", "README.md", "a.seed", "typed.html"}) +
                     any_of({"", ".backup", ".a1B2c3", ".1"}),
                 "mine");
  }
  folder.Write("typed.txtpb", scenarios::PrintText(scenario.Prepare()->scenario.proto));
  folder.Write("old.out", "replaceable");
  const std::string file = folder.Path("typed.txtpb"), saved = folder.Path("run.seed"), here = folder.Path(".");
  RC_ASSERT(Type({"run", file, "--save", saved}).code <= 2);
  std::vector<std::string> words = *rc::gen::elementOf(std::vector<std::vector<std::string>>{
      {"run", file, any_of({"--save", "--recording", "--history", "--junit"})},
      {"run", file, "--seed", "1", "--margin", "cluster.clock.offset=1ms..2ms", any_of({"--plot", "--view"})},
      {"replay", saved, any_of({"--recording", "--junit"})},
      {"shrink", saved, "--max-events", "1", "-o"},
      {"view", any_of({file, saved}), "--no-odds", "--no-twin", "-o"},
      {"compare", file, "--seed", "1", "--protocols", "raft", "--view"},
      {"fuzz", file, "--runs", "1", "--shrink-events", "1", "--corpus", here, "--junit"}});
  const std::string name = std::filesystem::path(words[1]).filename();
  words.push_back(folder.Path(any_of({"old.out", "new.out", name, "./" + name})));
  std::map<std::string, std::string> before = FilesIn(folder);
  if (words.back().ends_with("old.out")) before.erase(words.back());
  RC_LOG() << Type(words).out;
  for (const auto& [path, text] : before) {
    RC_LOG() << path << "\n";
    const bool is_unchanged = folder.Read(path) == text;
    RC_ASSERT(is_unchanged);
  }
}

void AddFields(const google::protobuf::Descriptor& block, std::set<std::string>& fields) {
  for (int i = 0; i < block.field_count(); ++i) {
    if (!fields.emplace(block.field(i)->full_name()).second) continue;
    if (block.field(i)->message_type() != nullptr) AddFields(*block.field(i)->message_type(), fields);
  }
}

void RemoveSetFields(const google::protobuf::Message& message, std::set<std::string>& fields) {
  const google::protobuf::Reflection& reflection = *message.GetReflection();
  std::vector<const google::protobuf::FieldDescriptor*> set;
  reflection.ListFields(message, &set);
  for (const google::protobuf::FieldDescriptor* field : set) {
    fields.erase(std::string(field->full_name()));
    if (field->message_type() == nullptr) continue;
    if (!field->is_repeated()) RemoveSetFields(reflection.GetMessage(message, field), fields);
    for (int i = 0; field->is_repeated() && i < reflection.FieldSize(message, field); ++i)
      RemoveSetFields(reflection.GetRepeatedMessage(message, field, i), fields);
  }
}

TEST(TypedScenarios, SetEveryField) {
  std::set<std::string> unset;
  AddFields(*scenarios::Scenario::descriptor(), unset);
  scenarios::Scenario base;
  scenarios::Locations where;
  ASSERT_TRUE(scenarios::ParseText(kBaseScenario, "", base, where).ok());
  RemoveSetFields(base, unset);
  // A protocol's scenario must refuse these fields. tests/scenarios/programs_test.cc sets them.
  std::set<std::string> of_programs;
  AddFields(*faultline::scenarios::Program::descriptor(), of_programs);
  for (const std::string& field : of_programs) unset.erase(field);
  for (const std::string set : {"cluster.programs[0].command=sh",
                                "workload.client.command=sh",
                                "workload.served_by=sh",
                                "workload.consistency=none",
                                "workload.maelstrom=echo",
                                "run.max_calls=1",
                                "run.max_calls_after_violation=1",
                                "workload.value_size=1",
                                "cluster.threads.preempt=1%",
                                "cluster.threads.stall=1%",
                                "cluster.threads.stall_time=1ms",
                                "workload.test.command=sh",
                                "run.first_start=true",
                                "cluster.object_store.buckets=traces",
                                "cluster.kernel.file_system=xfs",
                                "cluster.kernel.listing=sorted",
                                "cluster.kernel.tcp_splits=1%",
                                "cluster.kernel.disk_size_mib=1",
                                "cluster.kernel.mapped_files=1",
                                "cluster.kernel.addresses=private",
                                "workload.topology=line",
                                "expect.max_messages_per_operation=1",
                                "expect.max_median_spread=1s",
                                "expect.max_spread=1s",
                                "cluster.kernel.date=2027-01-01",
                                "workload.urls[0]=http://shop/",
                                "traces.exempt[0]=shop",
                                "traces.backend.aliases[0]=jaeger",
                                "cluster.threads.stall_at_locks=1%"}) {
    EXPECT_FALSE(scenarios::LoadScenario("consistency", {&set, 1}).ok()) << set;
    ASSERT_TRUE(scenarios::Set(set, base, where).ok());
  }
  ASSERT_TRUE(scenarios::Set("workload.model=queue", base, where).ok());  // see tests/tools/binding/workloads_test.cc
  ASSERT_TRUE(scenarios::Set("workload.lease=1s", base, where).ok());     // see promises_test.cc
  ASSERT_TRUE(
      scenarios::Set("expect.availability=90%", base, where).ok());  // see tests/tools/binding/availability_test.cc
  RemoveSetFields(base, unset);
  for (std::uint64_t seed = 0; seed < 20'000 && !unset.empty(); ++seed)
    RemoveSetFields(TypeScenario({"raft"}, 80, seed).Prepare()->scenario.proto, unset);
  EXPECT_THAT(unset, testing::IsEmpty());
}

}  // namespace
}  // namespace properties::judge_test
