// Golden files: the wording of the product's messages lives in tests/testdata/messages/, so a new wording is a diff.
//
// The format follows github.com/cockroachdb/datadriven:
//
//   # Comments and blank lines stand between cases.
//   cluster { nodes: }
//   ----
//   x.txtpb:1:11: cluster.nodes: want a value, got "}"
//   ====
//
// A text is its lines joined by line feeds, so a final line feed shows as an empty line. `\xNN` is a byte and `\\` is a
// backslash. In outputs, a TemporaryFolder is called TMP, and paths in the checkout are relative.
//
// FAULTLINE_REWRITE_GOLDEN=1 records the current outputs and keeps the comments. A rewrite changes only wording: if a
// case's Output is an error, the test fails and the file stays unchanged.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"

// Checks tests/testdata/messages/NAME.txt. The second argument is one of those that CheckGolden takes.
#define EXPECT_GOLDEN(name, ...)                                                                   \
  do {                                                                                             \
    const absl::Status golden = ::harness::CheckGolden(::harness::MessageFile(name), __VA_ARGS__); \
    EXPECT_TRUE(golden.ok()) << golden.message();                                                  \
  } while (false)

namespace harness {

// The text to record, or an error if the product misbehaved. Refusal and program.h's Exited make one.
using Output = absl::StatusOr<std::string>;

struct LabelledOutput {
  std::string label;
  Output output;
};

struct GoldenFile {
  std::string path;
  bool rewrite = false;
};

GoldenFile MessageFile(std::string_view name);

// Both functions return an error that lists every differing case. A missing file or a file without cases is an error.
//
// The file holds the inputs.
absl::Status CheckGolden(const GoldenFile& file, absl::FunctionRef<Output(const std::string&)> output_of);
// The file holds labels, for inputs that are computed or huge. A rewrite also adds, removes and reorders cases.
absl::Status CheckGolden(const GoldenFile& file, const std::vector<LabelledOutput>& outputs);

// Returns the message of a refusal, or an error if the input was accepted.
Output Refusal(const absl::Status& status);

template <class T>
Output Refusal(const absl::StatusOr<T>& result) {
  return Refusal(result.status());
}

}  // namespace harness
