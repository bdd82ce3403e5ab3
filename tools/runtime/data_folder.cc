#include "tools/runtime/data_folder.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <system_error>
#include <utility>

#include "protocols/core/wire.h"

namespace tools::runtime {

namespace fs = std::filesystem;

absl::Status DataFolder::Open(const Identity& identity, const std::vector<std::string>& records,
                              std::uint32_t journals) {
  std::error_code error;
  fs::create_directories(path_, error);
  if (error) return absl::UnavailableError("cannot create " + path_.string() + ": " + error.message());
  absl::StatusOr<File> lock = File::Open(path_ / "lock", O_RDWR | O_CREAT);
  if (!lock.ok()) return lock.status();
  lock_ = *std::move(lock);
  if (absl::Status locked = lock_.Lock(); !locked.ok()) return locked;

  absl::Status status = fs::exists(path_ / "identity") ? Load(identity, records) : Create(identity, journals);
  stored_.records = records;
  return status;
}

// `identity` is written last, so a first start that was interrupted has left at most empty journals.
absl::Status DataFolder::Create(const Identity& identity, std::uint32_t journals) {
  for (std::uint32_t number = 0; number < journals; ++number) {
    Journal journal(JournalPath(number));
    absl::Status made =
        fs::exists(JournalPath(number)) ? journal.Recover([](std::string_view) { return false; }) : journal.Replace("");
    if (!made.ok() && fs::exists(JournalPath(number)) && absl::IsDataLoss(made))
      return absl::DataLossError(JournalPath(number).string() +
                                 " exists, but the file `identity` beside it is missing");
    if (!made.ok()) return made;
  }
  // Any folder that we may write to could have been given a new entry, by this start or an interrupted one.
  for (fs::path at = fs::canonical(path_); at != at.root_path(); at = at.parent_path()) {
    if (::access(at.parent_path().c_str(), R_OK | W_OK) != 0) break;
    if (absl::Status named = SyncName(at); !named.ok()) return named;
  }
  stored_ = {identity, {}, 0, std::vector<std::uint64_t>(identity.nodes), {}};
  stored_.folders[identity.self] = RandomId();
  return absl::OkStatus();
}

absl::Status DataFolder::Load(const Identity& identity, const std::vector<std::string>& records) {
  absl::Status read = identity_file_.Recover([this](std::string_view block) {
    return core::FromWire(block, stored_) && stored_.folders.size() == stored_.identity.nodes;
  });
  if (!read.ok()) return read;
  if (stored_.identity != identity) {
    return absl::FailedPreconditionError(path_.string() + " belongs to " + stored_.identity.Text() + ", not to " +
                                         identity.Text() + ". Correct the options, or choose another --data");
  }
  if (std::ranges::mismatch(stored_.records, records).in1 != stored_.records.end()) {
    return absl::FailedPreconditionError(path_.string() +
                                         " has other types of records than this program. Keep the old types, and add "
                                         "new ones at the end of `Record`");
  }
  return absl::OkStatus();
}

absl::Status DataFolder::CheckParameters(const std::vector<core::Parameter>& parameters) const {
  for (const core::Parameter& before : stored_.parameters) {
    const auto now = std::ranges::find(parameters, before.key, &core::Parameter::key);
    if (now == parameters.end() || now->value == before.value) continue;
    return absl::FailedPreconditionError(path_.string() + " was written with --set " + before.key + "=" + before.value +
                                         ", not " + now->value +
                                         ". If the change cannot affect stored data or quorums, add --new-parameters");
  }
  return absl::OkStatus();
}

absl::Status DataFolder::CountStart(const std::vector<core::Parameter>& parameters) {
  stored_.parameters = parameters;
  ++stored_.starts;
  return identity_file_.Replace(core::ToWire(stored_));
}

fs::path DataFolder::JournalPath(std::uint32_t journal) const {
  return path_ / (journal == 0 ? "journal" : "file." + std::to_string(journal - 1));
}

absl::Status DataFolder::Remember(std::uint32_t node, std::uint64_t id) {
  Stored next = stored_;
  next.folders[node] = id;
  absl::Status status = identity_file_.Replace(core::ToWire(next));
  if (status.ok()) stored_ = std::move(next);
  return status;
}

}  // namespace tools::runtime
