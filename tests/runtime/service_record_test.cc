// The simulator never encodes records, but a server must. The coordination service hides its records in a box.
#include <string>

#include "gtest/gtest.h"
#include "protocols/coordination/service.h"
#include "protocols/core/wire.h"

namespace tools::runtime::service_record_test {

TEST(ServiceRecord, HasAWireForm) {
  coordination::Logged written, read;
  written.content.Open();
  ASSERT_TRUE(core::FromWire(core::ToWire(written), read));
  ASSERT_NE(read.content.get(), nullptr);
  EXPECT_EQ(read.content.fingerprint(), written.content.fingerprint());
}

}  // namespace tools::runtime::service_record_test
