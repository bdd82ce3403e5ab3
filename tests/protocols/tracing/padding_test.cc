// A batch whose padding is only counted behaves like one that holds the bytes.
#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <vector>

#include "protocols/core/wire.h"
#include "protocols/tracing/span_builder.h"
#include "protocols/tracing/span_ref.h"

namespace tracing::padding_test {
namespace {

Batch ThreeSpans(std::uint32_t size) {
  Service service = Service::Named("checkout");
  service.span_size = size;
  return EncodeSpans(service, std::vector<GeneratedSpan>{{{0, 1}, {1}}, {{0, 1}, {2}, {1}}, {{0, 2}, {3}}});
}

void ExpectSame(const Batch& counted, const Batch& held) {
  EXPECT_EQ(counted.encoded_size(), held.bytes().size());
  EXPECT_EQ(core::ToWire(counted), core::ToWire(held));
  EXPECT_TRUE(counted == held);
}

TEST(Padding, CountsInEverySizeAndTakesNoMemory) {
  for (const std::uint32_t size : {0, 40, 127, 128, 1000, 16'384}) {
    const Batch counted = ThreeSpans(size), held = *Batch::FromBytes(std::string(counted.bytes()));
    EXPECT_EQ(counted.unpadded_bytes(), ThreeSpans(0).bytes());
    ExpectSame(counted, held);
    auto ours = Split(counted), theirs = Split(held);
    EXPECT_EQ(ours[1].encoded_size(), theirs[1].encoded_size());
    ExpectSame(counted.First(2), Join({theirs.data(), 2}));
    for (auto* spans : {&ours, &theirs}) spans->insert(spans->begin() + 1, Split(ThreeSpans(0)).back());
    ExpectSame(Join(ours), Join(theirs));
    ExpectSame(JoinByTrace(ours), JoinByTrace(theirs));
  }
  EXPECT_NE(ThreeSpans(500).fingerprint(), ThreeSpans(501).fingerprint());
  EXPECT_FALSE(ThreeSpans(500) == ThreeSpans(501));
}

}  // namespace
}  // namespace tracing::padding_test
