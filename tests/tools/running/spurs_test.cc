// A connected majority must serve, even if the server with the best vote reaches only one of its members.
#include <string>

#include "gmock/gmock.h"
#include "scenarios/format/file.h"
#include "tests/harness/program.h"
#include "tests/harness/temporary_folder.h"

namespace spurs_test {
namespace {

void ExpectServes(const std::string& nodes, const std::string& shape, const std::string& first_victim) {
  const harness::TemporaryFolder folder;
  ASSERT_TRUE(scenarios::WriteFile(folder.Path("spur.txtpb"), R"(
      cluster { protocol: "zab" nodes: )" + nodes + R"( }
      workload { clients: 1 timeout: "100ms" }
      faults { kind: "partition" at: "0s" lasts: "39s" targets: ")" +
                                                                  first_victim + R"("
               params { key: "shape" value: ")" + shape + R"(" } }
      run { duration: "40s" }
      expect { holds: "majority-serves" })")
                  .ok());
  const harness::Result result = harness::Faultline("run " + folder.Path("spur.txtpb") + " --seeds 1..10");
  EXPECT_EQ(result.code, 0) << result.out;
}

// With equal histories, the highest number has the best vote.
TEST(Spurs, ZabStopsElectingAServerThatNeverLeads) {
  ExpectServes("4", "spur", "n3");
  ExpectServes("5", "spur", "n4");
  ExpectServes("5", "spurs", "n0");
}

}  // namespace
}  // namespace spurs_test
