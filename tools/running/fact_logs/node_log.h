// The logs in one data folder, read as one sequence of steps. It ends at the first place where facts may be missing,
// because an invariant would mistake their absence for a violation.
#pragma once

#include <cstdint>
#include <deque>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/running/fact_logs/log_file.h"

namespace tools::fact_logs {

// One or more whole events of a node. As in the simulator, no other node's fact comes between its facts.
struct Step {
  runtime::LogPosition end;  // no entries: the node starts
  std::optional<runtime::Heard> heard{};
  std::vector<std::string> facts{};
};

class NodeLog {
 public:
  // Reads all headers. A folder without logs has none.
  absl::Status Open(const std::filesystem::path& folder);
  // Nothing: the logs end here, or there is a `gap`.
  absl::StatusOr<std::optional<Step>> Next();
  // Whether Next has returned everything that existed during Open.
  [[nodiscard]] bool IsCaughtUp() const;
  // Looks for damage in the logs that Next has not finished.
  [[nodiscard]] absl::Status VerifyRest() const;

  [[nodiscard]] std::string PathOf(std::uint64_t start) const { return folder_ / runtime::FactLogName(start); }
  [[nodiscard]] const std::map<std::uint64_t, runtime::FactLogHeader>& headers() const { return headers_; }
  [[nodiscard]] const runtime::FactLogHeader& first() const { return headers_.begin()->second; }
  [[nodiscard]] const std::string& gap() const { return gap_; }

 private:
  absl::Status OpenFile(std::uint64_t start, LogFile& file);
  absl::Status ReadSteps();
  absl::Status BeginNextStart();

  std::filesystem::path folder_;
  std::map<std::uint64_t, runtime::FactLogHeader> headers_;  // by start
  std::uint64_t last_start_ = 0, last_size_ = 0;             // during Open
  LogFile file_;
  runtime::LogPosition position_;  // after `steps_`
  std::deque<Step> steps_;         // the rest of a block
  bool has_stopped_ = false;
  std::string gap_;
};

// Each of the folders is a data folder, or holds the data folders n0, n1 and so on. They must be of one cluster. The
// result has at least one node.
absl::StatusOr<std::map<std::uint32_t, NodeLog>> OpenCluster(const std::vector<std::string>& folders);

}  // namespace tools::fact_logs
