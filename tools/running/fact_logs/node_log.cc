#include "tools/running/fact_logs/node_log.h"

#include <set>
#include <utility>

#include "absl/strings/numbers.h"
#include "protocols/core/wire.h"

namespace tools::fact_logs {
namespace {

namespace fs = std::filesystem;

// The numbers that follow this prefix in the folder's names.
absl::StatusOr<std::set<std::uint64_t>> NumbersAfter(std::string_view prefix, const fs::path& folder) {
  std::set<std::uint64_t> numbers;
  std::error_code error;
  for (fs::directory_iterator at(folder, error); !error && at != fs::directory_iterator(); at.increment(error)) {
    const std::string name = at->path().filename();
    std::uint64_t number = 0;
    if (name.starts_with(prefix) && absl::SimpleAtoi(name.substr(prefix.size()), &number)) numbers.insert(number);
  }
  if (error) return absl::InvalidArgumentError("cannot read the folder " + folder.string() + ": " + error.message());
  return numbers;
}

absl::Status AddNode(const fs::path& folder, std::map<std::uint32_t, NodeLog>& nodes) {
  NodeLog log;
  if (absl::Status opened = log.Open(folder); !opened.ok() || log.headers().empty()) return opened;
  const runtime::Identity identity = log.first().identity;
  for (const auto& [number, other] : nodes) {
    runtime::Identity peer = identity;
    peer.self = number;
    if (number != identity.self && peer == other.first().identity) continue;
    return absl::InvalidArgumentError("want different nodes of one cluster, but " + folder.string() + " is " +
                                      identity.Text() + ", and another folder is " + other.first().identity.Text());
  }
  nodes.emplace(identity.self, std::move(log));
  return absl::OkStatus();
}

}  // namespace

absl::Status NodeLog::Open(const fs::path& folder) {
  folder_ = folder;
  if (std::error_code error; fs::is_regular_file(folder / runtime::kLastStartFile, error))
    std::ifstream(folder / runtime::kLastStartFile) >> last_start_;
  const absl::StatusOr<std::set<std::uint64_t>> starts = NumbersAfter(runtime::kFactLogPrefix, folder);
  if (!starts.ok()) return starts.status();
  for (const std::uint64_t start : *starts) {
    LogFile file;
    if (absl::Status opened = OpenFile(start, file); !opened.ok()) return opened;
    if (start < last_start_) continue;
    last_start_ = start;
    last_size_ = file.size();
  }
  return absl::OkStatus();
}

absl::StatusOr<std::optional<Step>> NodeLog::Next() {
  absl::Status status = ReadSteps();
  if (status.ok() && steps_.empty()) {
    if (std::error_code error; fs::exists(PathOf(position_.start + 1), error)) {
      status = ReadSteps();  // the node may have written more and restarted since the first attempt
      if (status.ok() && steps_.empty()) status = BeginNextStart();
    } else if (position_.start < last_start_) {
      gap_ = PathOf(position_.start + 1) + " is missing; every start needs --facts";
    } else if (!IsCaughtUp()) {
      gap_ = PathOf(position_.start) + " ends within a block";
    }
  }
  if (!status.ok()) return status;
  if (steps_.empty()) return std::nullopt;
  Step step = std::move(steps_.front());
  steps_.pop_front();
  return step;
}

bool NodeLog::IsCaughtUp() const {
  return steps_.empty() && std::pair(position_.start, file_.offset()) >= std::pair(last_start_, last_size_);
}

absl::Status NodeLog::VerifyRest() const {
  if (IsCaughtUp()) return absl::OkStatus();
  for (auto at = headers_.lower_bound(position_.start); at != headers_.end(); ++at) {
    LogFile file;
    if (absl::Status opened = file.Open(PathOf(at->first)); !opened.ok()) return opened;
    for (const std::uint64_t size = file.size(); file.offset() < size;) {
      const absl::StatusOr<std::string> block = file.ReadBlock();
      if (!block.ok()) return block.status();
      if (block->empty()) break;
    }
  }
  return absl::OkStatus();
}

absl::Status NodeLog::OpenFile(std::uint64_t start, LogFile& file) {
  if (absl::Status opened = file.Open(PathOf(start)); !opened.ok()) return opened;
  const runtime::FactLogHeader& header = headers_[start] = file.header();
  if (header.identity == first().identity && header.folder == first().folder) return absl::OkStatus();
  return file.Error("comes from another data folder than " + PathOf(first().start));
}

absl::Status NodeLog::ReadSteps() {
  if (!steps_.empty() || position_.start == 0) return absl::OkStatus();
  const absl::StatusOr<std::string> block = file_.ReadBlock();
  if (!block.ok()) return block.status();
  for (core::WireReader in{*block}; !in.rest.empty();) {
    runtime::FactLogEntry entry;
    core::ReadWire(in, entry);
    const auto* heard = std::get_if<runtime::Heard>(&entry);
    if (!in.ok || has_stopped_ || (heard != nullptr && heard->from >= first().identity.nodes))
      return file_.Error("has an invalid entry before byte " + std::to_string(file_.offset()));
    Step& step = steps_.empty() || heard != nullptr ? steps_.emplace_back() : steps_.back();
    if (heard != nullptr) step.heard = *heard;
    if (auto* fact = std::get_if<std::string>(&entry)) step.facts.push_back(std::move(*fact));
    has_stopped_ = std::holds_alternative<runtime::Stopped>(entry);
    ++position_.entries;
    step.end = position_;
  }
  return absl::OkStatus();
}

// A block that a kill has torn is no gap: nothing that depends on it has left the process.
absl::Status NodeLog::BeginNextStart() {
  LogFile next;
  if (absl::Status opened = OpenFile(position_.start + 1, next); !opened.ok()) return opened;
  const runtime::FactLogHeader& header = next.header();
  if (position_.start > 0 && !has_stopped_) {
    const std::string path = PathOf(position_.start);
    if (header.kill_loses_facts) gap_ = path + " may lack the facts that waited for the disk when its process ended";
    if (header.boot.empty() || header.boot != file_.header().boot)
      gap_ = path + " may have lost its end when the machine went down";
    if (file_.size() != header.previous_bytes) gap_ = path + " has changed its size since the next start";
    if (!gap_.empty()) return absl::OkStatus();
  }
  position_ = {header.start, 0, header.log};
  has_stopped_ = false;
  file_ = std::move(next);
  steps_.push_back({position_});
  return absl::OkStatus();
}

absl::StatusOr<std::map<std::uint32_t, NodeLog>> OpenCluster(const std::vector<std::string>& folders) {
  std::map<std::uint32_t, NodeLog> nodes;
  for (const std::string& folder : folders) {
    const absl::StatusOr<std::set<std::uint64_t>> inner = NumbersAfter("n", folder);
    if (!inner.ok()) return inner.status();
    absl::Status status = AddNode(folder, nodes);
    for (const std::uint64_t node : *inner)
      status.Update(AddNode(fs::path(folder) / ("n" + std::to_string(node)), nodes));
    if (!status.ok()) return status;
  }
  if (!nodes.empty()) return nodes;
  return absl::InvalidArgumentError(folders.front() +
                                    " is a folder without logs of facts; nodes write them with --facts");
}

}  // namespace tools::fact_logs
