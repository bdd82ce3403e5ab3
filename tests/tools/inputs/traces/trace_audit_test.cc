// Real exports with planted defects, and real exports regrouped as collectors regroup them.
#include "tools/inputs/traces/trace_audit.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <string>
#include <vector>

#include "protocols/tracing/otlp.h"
#include "tests/paths.h"
#include "tools/inputs/traces/trace_files.h"
#include "tools/inputs/traces/trace_statistics.h"

namespace tracing::trace_audit_test {
namespace {

using namespace std::chrono_literals;
using Recording = std::vector<RecordedExport>;

Recording Shop() { return ReadTraces(FAULTLINE_SOURCE_DIR "/scenarios/data/sdk-shop-json").value(); }

Recording Shifted(Recording recording, const std::string& service, core::Duration by) {
  for (RecordedExport& recorded : recording) {
    if (recorded.batch.service() != service) continue;
    auto request = Decode(recorded.batch);
    for (auto& scope : *request.mutable_resource_spans(0)->mutable_scope_spans()) {
      for (auto& span : *scope.mutable_spans()) {
        span.set_start_time_unix_nano(span.start_time_unix_nano() + by.count());
        span.set_end_time_unix_nano(span.end_time_unix_nano() + by.count());
      }
    }
    recorded.batch = Batch::FromRequest(request).value();
  }
  return recording;
}

TEST(TraceAudit, FindsTheOrphansOfUntracedCallersAndARepeatedExport) {
  Recording shop = Shop();
  shop.push_back(shop.front());
  const TraceAudit audit = Audit(shop, 0s);
  const auto repeated = std::ssize(shop.front().batch.spans());
  EXPECT_EQ(audit.traces, 144U);
  EXPECT_EQ(std::ranges::count(audit.findings, Defect::kOrphan, &TraceAudit::Finding::defect), 17);
  EXPECT_EQ(std::ranges::count(audit.findings, Defect::kDuplicate, &TraceAudit::Finding::defect), repeated);
  EXPECT_EQ(std::ssize(audit.findings), 17 + repeated);
}

TEST(TraceAudit, FindsTheOneClockThatIsShifted) {
  const Recording shop = Shop();
  const TraceAudit clean = Audit(shop, 0s);
  ASSERT_EQ(clean.services.size(), 6U);
  for (const TraceAudit::Service& wrong : clean.services) {
    for (const core::Duration by : {-350ms, 1200ms}) {
      for (const TraceAudit::Service& service : Audit(Shifted(shop, wrong.name, by), 0s).services) {
        const core::Duration error = service.clock.ahead - (service.name == wrong.name ? by : 0s);
        EXPECT_TRUE(std::chrono::abs(error) < (service.clock.uncertainty ? 5ms : 50ms))
            << service.name << " when " << wrong.name << " is shifted";
      }
    }
  }
}

// The service's exports come from three hosts in turn, and the clock of the second is wrong.
Recording OnHosts(const Recording& recording, const std::string& service, core::Duration by) {
  Recording spread;
  int exports = 0;
  for (const RecordedExport& recorded : recording) {
    spread.push_back(recorded);
    if (recorded.batch.service() != service) continue;
    const int host = exports++ % 3;
    auto request = Decode(Shifted({recorded}, service, host == 1 ? by : 0s).front().batch);
    auto& attributes = *request.mutable_resource_spans(0)->mutable_resource()->mutable_attributes();
    auto& name = *attributes.Add();
    name.set_key("host.name");
    name.mutable_value()->set_string_value("host-" + std::to_string(host));
    attributes.SwapElements(0, attributes.size() - 1);
    spread.back().batch = Batch::FromRequest(request).value();
  }
  return spread;
}

TEST(TraceAudit, FindsTheOneHostThatIsAheadOrBehind) {
  for (const core::Duration by : {-350ms, 0ms, 1200ms}) {
    for (const TraceAudit::Service& service : Audit(OnHosts(Shop(), "checkout", by), 0s).services) {
      ASSERT_EQ(service.odd_hosts.size(), service.name == "checkout" && by != 0s ? 1U : 0U) << service.name;
      EXPECT_LT(std::chrono::abs(service.clock.ahead), 50ms) << service.name;
      if (service.odd_hosts.empty()) continue;
      EXPECT_EQ(service.odd_hosts.front().name, "host-1");
      EXPECT_LT(std::chrono::abs(service.odd_hosts.front().clock.ahead - by), 10ms);
      EXPECT_LT(std::chrono::abs(service.clock.ahead), 10ms);
    }
  }
}

TEST(SpanRef, RegroupedSpansDecodeUnchanged) {
  const Recording shop = Shop();
  core::List<SpanRef> spans;
  std::uint64_t errors = 0;
  for (const RecordedExport& recorded : shop) {
    for (const SpanRef& span : Split(recorded.batch)) errors += spans.emplace_back(span).outline().failed;
  }
  EXPECT_EQ(errors, ComputeStatistics(shop).errors);
  std::ranges::stable_sort(spans, {}, [](const SpanRef& span) { return span.summary().trace; });
  const Batch decoded = Batch::FromBytes(std::string(Join(spans).bytes())).value();
  ASSERT_EQ(decoded.spans().size(), 1248U);
  for (std::size_t i = 0; i < spans.size(); ++i) ASSERT_EQ(decoded.spans()[i], spans[i].summary()) << i;
}

}  // namespace
}  // namespace tracing::trace_audit_test
