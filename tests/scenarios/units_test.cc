// Quantities as other programs write them.
#include <chrono>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "protocols/core/params.h"
#include "scenarios/format/latency.h"
#include "scenarios/format/load.h"
#include "sim/faults/trigger.h"
#include "tests/paths.h"
#include "tools/reports/comparing/margin.h"
#include "tools/running/experiment.h"

namespace scenarios::units_test {
namespace {

using namespace std::chrono_literals;

TEST(Units, DurationsMayBeCompoundOrSpaced) {
  for (const char* text : {"1m30s", "90 s", "1m 30s", "1 m 30 s", "0h1m29.5s500ms"})
    EXPECT_EQ(core::ParseDuration(text).value(), 90s) << text;
  for (const char* text : {"500\u00b5s", "500 \u03bcs"}) EXPECT_EQ(core::ParseDuration(text).value(), 500us);
  for (const char* bad : {"1m30", "1ms 10ms", "30s1m", "1ns1ns", "1s ", " 1s", "2562047h48m"})
    EXPECT_FALSE(core::ParseDuration(bad).ok()) << bad;
}

TEST(Units, RatesMayCountBits) {
  for (const char* text : {"100 Mbit", "100Mbit/s", "100Mbps", "0.1Gbit", "100000 kbps", "12.5 MB/s"})
    EXPECT_EQ(core::ParseByteRate(text).value(), 12'500'000U) << text;
  for (const char* bad : {"7bit", "100mbps", "100Mbps/s", "8001Gbit", "100"})
    EXPECT_FALSE(core::ParseByteRate(bad).ok()) << bad;
}

TEST(Units, AreReadWithinShapesTriggersAndMargins) {
  EXPECT_EQ(ParseLatency("lognormal 5 ms sigma 0.5 min 1 ms max 1m 30s").value(),
            ParseLatency("lognormal 5ms min 1ms max 90s").value());
  EXPECT_EQ(ParseLatency("bimodal 1 ms..2 ms slow 1 % 1 s..1m30s").value(),
            ParseLatency("bimodal 1ms..2ms slow 1% 1s..90s").value());
  EXPECT_EQ(sim::FormatTrigger(sim::ParseTrigger("Append n2 #3 @1m30s +5 ms").value()), "Append n2 #3 @90s +5ms");
  EXPECT_EQ(tools::ParseMarginRange("x=1 s..1m30s").value().high, 90'000'000'000U);
  EXPECT_EQ(tools::ParseMarginRange("x=1 %..5 %").value().unit, "%");
}

TEST(Units, AScenarioThatUsesThemHolds) {
  const auto loaded = LoadScenario(FAULTLINE_SOURCE_DIR "/tests/testdata/field/units.txtpb");
  EXPECT_EQ(tools::Run(tools::Prepare(loaded.value(), "").value(), {.seed = 1}).value().outcome, sim::Outcome::kHolds);
}

}  // namespace
}  // namespace scenarios::units_test
