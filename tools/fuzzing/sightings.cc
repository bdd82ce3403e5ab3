#include "tools/fuzzing/sightings.h"

#include <algorithm>
#include <filesystem>

#include "scenarios/format/file.h"
#include "scenarios/format/text.h"
#include "tools/fuzzing/fuzz.pb.h"

namespace tools {

absl::StatusOr<Sightings> Sightings::Read(const std::string& path) {
  constexpr std::size_t kMostBytes = std::size_t{64} << 20;
  Sightings sightings;
  std::error_code error;
  if (!std::filesystem::exists(path, error) && !error) return sightings;
  const absl::StatusOr<std::string> text = scenarios::ReadTextFile(path, kMostBytes);
  if (!text.ok()) return text.status();
  faultline::tools::Sightings proto;
  scenarios::Locations where;
  if (const absl::Status parsed = scenarios::ParseText(*text, scenarios::Printable(path), proto, where); !parsed.ok()) {
    // Another kind of file would give an error for each line.
    const std::string errors(parsed.message());
    return absl::InvalidArgumentError(errors.substr(0, errors.find('\n')) + "; want a file that --sightings wrote");
  }
  if (proto.format() != 1 && proto.ByteSizeLong() > 0)
    return absl::InvalidArgumentError(where.Error("format", "want 1, got " + std::to_string(proto.format())));
  for (const auto& one : proto.sighting()) {
    Entry& entry = sightings.entries_[{one.campaign(), one.version()}] = {one.first_time(), one.last_time()};
    for (const auto& cause : one.cause()) entry.causes[cause.name()] = cause.runs();
  }
  return sightings;
}

absl::Status Sightings::Write(const std::string& path) const {
  faultline::tools::Sightings proto;
  proto.set_format(1);
  for (const auto& [key, entry] : entries_) {
    auto& added = *proto.add_sighting();
    added.set_campaign(scenarios::Printable(key.first));
    added.set_version(key.second);
    added.set_first_time(entry.first_time);
    added.set_last_time(entry.last_time);
    for (const auto& [name, runs] : entry.causes) {
      auto& cause = *added.add_cause();
      cause.set_name(name);
      cause.set_runs(runs);
    }
  }
  return scenarios::WriteFile(path, scenarios::PrintText(proto));
}

void Sightings::Record(const std::string& campaign, const FuzzResults& results, std::optional<std::uint64_t> ran,
                       std::uint64_t now) {
  const std::uint64_t time = ran.value_or(now);
  Entry& entry = entries_.try_emplace({campaign, results.version}, Entry{time, time}).first->second;
  if (ran) entry.first_time = std::min(entry.first_time, time);
  if (ran) entry.last_time = std::max(entry.last_time, time);
  for (const auto& [run, finding] : results.findings) Rename(finding.former_cause, finding.cause);
  std::map<std::string, std::uint64_t> causes;
  for (const auto& [run, finding] : results.findings) ++causes[finding.cause];
  // A merge of fewer shards must not erase a sighting.
  for (const auto& [cause, runs] : causes) entry.causes[cause] = std::max(entry.causes[cause], runs);
}

void Sightings::Rename(const std::string& former, const std::string& cause) {
  for (auto& [key, entry] : entries_) {
    if (const auto known = entry.causes.extract(former)) entry.causes[cause] += known.mapped();
  }
}

std::map<std::string, CauseRecord> Sightings::ByCause() const {
  std::map<std::string, CauseRecord> records;
  for (const auto& [key, entry] : entries_) {
    for (const auto& [cause, runs] : entry.causes) {
      CauseRecord& record = records[cause];
      if (record.campaigns == 0 || entry.first_time < record.first_time) {
        record.first_time = entry.first_time;
        record.first_version = key.second;
      }
      if (entry.last_time >= record.last_time) {
        record.last_time = entry.last_time;
        record.last_version = key.second;
      }
      ++record.campaigns;
      record.runs += runs;
    }
  }
  return records;
}

}  // namespace tools
