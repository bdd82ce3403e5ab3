// A hint looks first where the mistake is, and a shell completes the names.
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/harness/workspace.h"

namespace hints_test {
namespace {

using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

class FirstHints : public testing::Test, public harness::Workspace {
 protected:
  // The only error for a scenario with this text.
  [[nodiscard]] std::string ErrorOf(const std::string& text) const {
    Write("wrong.txtpb", text);
    const std::string error = Exits(3, "run wrong.txtpb");
    EXPECT_EQ(error.find("error: "), error.rfind("error: ")) << error;
    return error;
  }
  [[nodiscard]] std::string ErrorOfFault(const std::string& fields,
                                         const std::string& rest = "cluster { protocol: 'raft' }") const {
    return ErrorOf(rest + " faults { " + fields + " at: '1s' lasts: '1s' }");
  }
  // The completions that bash offers for the last of these words.
  [[nodiscard]] std::string Offered(const std::string& words) const {
    Write("complete.bash", Exits(0, "completion bash") + "COMP_WORDS=(faultline " + words +
                               ")\nCOMP_CWORD=$((${#COMP_WORDS[@]} - 1))\n_faultline\necho \"${COMPREPLY[*]}\"\n");
    return harness::Shell("bash " + Path("complete.bash")).out;
  }
};

TEST_F(FirstHints, AFaultsOwnParameterComesFirstIfTheValueFitsIt) {
  EXPECT_THAT(ErrorOfFault("kind: 'packet_loss' rate: '30%'"),
              HasSubstr("did you mean params { key: \"chance\" value: ... }?"));
  EXPECT_THAT(ErrorOfFault("kind: 'packet_delay' latency: '200ms'"),
              HasSubstr("did you mean params { key: \"by\" value: ... }?"));
}

TEST_F(FirstHints, TheFormOfTheValueChoosesAmongTheFieldsOfABlock) {
  EXPECT_THAT(ErrorOf("traces { generated { rate: 1000 } }"), HasSubstr("did you mean \"spans_per_second\"?"));
  EXPECT_THAT(ErrorOf("traces { generated { rate: '10ms' } }"), HasSubstr("did you mean \"every\""));
}

TEST_F(FirstHints, AnUnknownBlockIsToldByItsField) {
  EXPECT_THAT(ErrorOf("cluster { protocol: 'raft' } collectors { queue_size: 5000 }"),
              AllOf(HasSubstr("did you mean traces.tiers."), HasSubstr("as in: traces { tiers { name: ")));
}

TEST_F(FirstHints, AnUnknownFieldHidesNoErrorOfAnotherBlock) {
  Write("wrong.txtpb", "cluster { protocol: 'raft' } faults { kind: 'crash' rate: '1s' } faults { kind: 'crash' }");
  EXPECT_THAT(Exits(3, "run wrong.txtpb"),
              AllOf(HasSubstr("faults[1]: want one of `at`"), Not(HasSubstr("faults[0]: "))));
}

TEST_F(FirstHints, ATargetIsSoughtAmongTheScenariosOwnNames) {
  const std::string own =
      "cluster { protocol: 'raft' nodes: 3 regions { name: 'eu' nodes: 3 } } "
      "traces { generated { services: 1 } tiers { name: 'gateway' nodes: 3 } }";
  EXPECT_THAT(ErrorOfFault("kind: 'crash' targets: 'gateway/2'", own), HasSubstr("did you mean \"tier:gateway/2\"?"));
  EXPECT_THAT(ErrorOfFault("kind: 'crash' targets: 'region:eu'", own), HasSubstr("did you mean \"zone:eu\"?"));
  EXPECT_THAT(ErrorOfFault("kind: 'crash' targets: 'node2'", own), HasSubstr("did you mean \"n2\"?"));
  EXPECT_THAT(ErrorOfFault("kind: 'crash' targets: 'non_leader'", own), Not(HasSubstr("did you mean")));
}

TEST_F(FirstHints, AProtocolsParametersComeWithTheirMeanings) {
  const auto error = [&](const std::string& key) {
    return ErrorOf("cluster { protocol: 'gossip' config { key: '" + key + "' value: '3' } }");
  };
  for (const char* key : {"fanout", "zzz"})
    EXPECT_THAT(error(key), ContainsRegex("rumours +the fanout: how many peers"));
}

TEST_F(FirstHints, AKindMayBeAParameterOrAField) {
  EXPECT_THAT(ErrorOfFault("kind: 'oom'"),
              AllOf(HasSubstr("the parameter keeps of the fault crash"), HasSubstr("traces.tiers.memory_mib")));
  Write("right.txtpb", "cluster { protocol: 'raft' } faults { kind: 'rolling_restart' at: '1s' lasts: '5s' }");
  Exits(0, "run right.txtpb");
}

TEST_F(FirstHints, ASettingNeedsItsOption) {
  EXPECT_THAT(Exits(3, "sweep quiet cluster.clock.offset=0..1s"), HasSubstr("write --vary cluster.clock.offset=0..1s"));
  EXPECT_THAT(Exits(3, "run quiet cluster.nodes=3"), HasSubstr("write --set cluster.nodes=3"));
  EXPECT_THAT(Exits(3, "run quiet --set heartbeat=10ms"), HasSubstr("did you mean cluster.config.heartbeat"));
  Write("cluster.nodes=3", "cluster { protocol: 'raft' }");
  Exits(0, "run cluster.nodes=3");
}

TEST_F(FirstHints, AnUnknownCommandLeadsToAFirstScenario) {
  EXPECT_THAT(Exits(3, "init"), HasSubstr("faultline list leader_crash >mine.txtpb"));
  Write("mine.txtpb", Exits(0, "list leader_crash"));
  Exits(0, "run mine.txtpb");
}

TEST_F(FirstHints, BashCompletesProtocolsFieldsAndNames) {
  EXPECT_EQ(Offered("run --protocol ra"), "raft\n");
  EXPECT_THAT(Offered("run --set cluster.cl"),
              AllOf(HasSubstr("cluster.clock.offset="), HasSubstr("cluster.clients.latency=")));
  EXPECT_EQ(Offered("replay --set cluster.protocol = ra"), "raft\n");
  EXPECT_EQ(Offered("run --set cluster.nodes = r"), "\n");
  EXPECT_EQ(Offered("run --format = j"), "json\n");
  EXPECT_EQ(Offered("sweep --vary cluster.config.rum"), "cluster.config.rumours=\n");
  EXPECT_THAT(Offered("list part"),
              AllOf(HasSubstr("partition"), HasSubstr("partial_success"), HasSubstr("partial-traces")));
}

}  // namespace
}  // namespace hints_test
