// Outputs: checks the files that a command will write, before it does any work. scenarios::WriteFile writes them.
#include "tools/commands/outputs.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>

#include "scenarios/format/printable.h"
#include "tools/inputs/traces/trace_files.h"

namespace tools {
namespace {

// The path without links, "." and "..". The file need not exist.
std::filesystem::path RealPath(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::weakly_canonical(std::filesystem::absolute(path, ignored), ignored);
}

// An input folder holds traces or a corpus. Its other files, such as an earlier output, may be replaced.
bool IsReadFrom(const std::string& path, const std::string& input) {
  std::error_code ignored;
  if (!std::filesystem::is_directory(input, ignored)) return std::filesystem::equivalent(path, input, ignored);
  const std::filesystem::path within = RealPath(path).lexically_relative(RealPath(input));
  if (within.empty() || *within.begin() == ".." || !std::filesystem::exists(path, ignored)) return false;
  const std::filesystem::path first = *within.begin();
  if (first == "shards" || first == "violations" || first == "stats.json") return true;
  return within.filename() == "index.json" || tracing::ReadTraces(path).ok();
}

}  // namespace

absl::Status CheckWritable(const std::string& option, const std::string& path) {
  namespace fs = std::filesystem;
  if (path.empty()) return absl::OkStatus();
  std::error_code ignored;
  const fs::path folder = fs::path(path).parent_path();
  const std::string where = option + " " + scenarios::Printable(path);
  if (!folder.empty() && !fs::is_directory(folder, ignored)) {
    return absl::InvalidArgumentError(where + ": no such folder; create it first");
  }
  if (fs::exists(path, ignored) && !fs::is_regular_file(path, ignored)) {
    return absl::InvalidArgumentError(where + ": want a regular file");
  }
  if (::access(folder.empty() ? "." : folder.c_str(), W_OK) != 0) {
    return absl::InvalidArgumentError(where + ": cannot write there: " + std::strerror(errno));
  }
  return absl::OkStatus();
}

absl::Status CheckOutputs(const std::vector<OutputFile>& outputs, const std::vector<std::string>& inputs) {
  for (auto output = outputs.begin(); output != outputs.end(); ++output) {
    if (output->path.empty()) continue;
    if (absl::Status writable = CheckWritable(output->option, output->path); !writable.ok()) return writable;
    const auto refuse = [&](const std::string& what) {
      return absl::InvalidArgumentError(output->option + " " + scenarios::Printable(output->path) + ": that is " +
                                        what + "; want another file");
    };
    if (std::ranges::any_of(inputs, [&](const std::string& input) { return IsReadFrom(output->path, input); }))
      return refuse("the input");
    for (auto other = outputs.begin(); other != output; ++other) {
      if (!other->path.empty() && RealPath(other->path) == RealPath(output->path))
        return refuse("also the file of " + other->option);
    }
  }
  return absl::OkStatus();
}

}  // namespace tools
