// The export for Perfetto, read by field numbers. tests/pictures/exports.test.js checks those numbers.
#include <set>
#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "google/protobuf/unknown_field_set.h"
#include "gtest/gtest.h"
#include "scenarios/format/file.h"
#include "tests/harness/program.h"
#include "tests/harness/temporary_folder.h"

namespace tools::perfetto_test {
namespace {

constexpr int kPacket = 1, kTrackEvent = 11, kAnnotation = 4, kName = 10, kValue = 6;

std::vector<std::string> FieldOf(const std::vector<std::string>& messages, int number) {
  std::vector<std::string> values;
  for (const std::string& message : messages) {
    google::protobuf::UnknownFieldSet fields;
    EXPECT_TRUE(fields.ParseFromString(message));
    for (int i = 0; i < fields.field_count(); ++i) {
      if (fields.field(i).number() == number) values.emplace_back(fields.field(i).length_delimited());
    }
  }
  return values;
}

TEST(Perfetto, MessagesLostToOnePeerShareAnAnnotation) {
  const harness::TemporaryFolder folder;
  const std::string file = folder.Path("run.pftrace");
  ASSERT_EQ(harness::Faultline("view flagship --as perfetto -o " + file).code, 0);
  const std::string trace = scenarios::ReadFile(file, 1U << 30U).value_or("");
  int shared = 0;
  for (const std::string& event : FieldOf(FieldOf({trace}, kPacket), kTrackEvent)) {
    std::set<std::string> names;
    for (const std::string& annotation : FieldOf({event}, kAnnotation)) {
      const std::string name = FieldOf({annotation}, kName).at(0);
      EXPECT_TRUE(names.insert(name).second) << name;
      if (name.starts_with("lost") && absl::StrContains(FieldOf({annotation}, kValue).at(0), '\n')) ++shared;
    }
  }
  EXPECT_GT(shared, 0);
}

}  // namespace
}  // namespace tools::perfetto_test
