// Recordings of every format with a few bytes changed. Each must give traces or an informative error. Run this test
// under the sanitizers.
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>
#include <string_view>
#include <vector>

#include "tests/harness/mutator.h"
#include "tests/paths.h"
#include "tools/inputs/traces/trace_files.h"

namespace tracing::spoiled_recordings_test {
namespace {

constexpr std::string_view kWords[] = {"{",
                                       "}",
                                       "[",
                                       "]",
                                       "\"",
                                       "'",
                                       ",",
                                       ":",
                                       "\n",
                                       "null",
                                       "\\ud83d",
                                       "{\"data\":[",
                                       "- 1e9",
                                       "[Object",
                                       "\n}\n{\n  ",
                                       "\xFF\xFE",
                                       std::string_view("\0\0\0", 3),
                                       "18446744073709551615"};

TEST(SpoiledRecordings, AreAnErrorOrTraces) {
  std::vector<std::string> files;
  for (const auto& file :
       std::filesystem::recursive_directory_iterator(FAULTLINE_SOURCE_DIR "/tests/testdata/traces")) {
    if (file.is_regular_file()) files.push_back(file.path().string());
  }
  std::sort(files.begin(), files.end());
  ASSERT_GE(files.size(), 12u);

  harness::Mutator mutator(kWords);
  for (const std::string& file : files) {
    std::ifstream stream(file, std::ios::binary);
    const std::string whole{std::istreambuf_iterator<char>(stream), {}};
    int read = 0;
    const int mutations = harness::Mutations(300);
    for (int i = 0; i < mutations; ++i) {
      const auto traces = ParseTraces("spoiled", mutator.Mutate(whole));
      read += traces.ok();
      ASSERT_TRUE(traces.ok() || std::string(traces.status().message()).starts_with("spoiled:")) << traces.status();
    }
    EXPECT_LT(read, mutations) << file;
  }
}

}  // namespace
}  // namespace tracing::spoiled_recordings_test
