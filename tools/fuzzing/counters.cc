#include "tools/fuzzing/counters.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <string_view>
#include <system_error>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "protocols/core/check.h"
#include "protocols/core/fingerprint.h"
#include "protocols/core/support/json.h"
#include "scenarios/format/file.h"
#include "scenarios/format/printable.h"
#include "tools/reports/comparing/figures.h"
#include "tools/reports/text/report_json.h"

namespace tools {
namespace counter_files {
namespace {

using Fields = std::vector<absl::string_view>;

constexpr const char* kFirstLine = "counters\t1";
constexpr std::size_t kMostBytes = std::size_t{256} << 20;
constexpr std::size_t kMostNames = 10'000;

// Skips fields that end in `from_ns`, since they are instants and not counters.
void AddNumbers(tracing::JsonReader& in, const std::string& prefix, CampaignCounters& all, CampaignCounters::Run& run) {
  using Kind = tracing::JsonReader::Kind;
  in.BeginObject();
  while (const auto key = in.NextKey()) {
    const std::string name = prefix + std::string(*key);
    std::uint64_t value = 0;
    if (in.Peek() == Kind::kObject) {
      AddNumbers(in, name + ".", all, run);
    } else if (in.Peek() != Kind::kString || name.ends_with("from_ns")) {
      in.Skip();
    } else if (absl::SimpleAtoi(in.ReadString(), &value) && value > 0 &&
               (all.names.size() < kMostNames || all.numbers.contains(name))) {
      run.values.emplace_back(all.NumberOf(name), value);
    }
  }
}

// A delay that the run had no time to measure is left out.
void AddFigures(const sim::Report& report, CampaignCounters& all, CampaignCounters::Run& run) {
  for (const Reading& reading : ReadingsWithoutCounter(report)) {
    const std::string name = std::string(kFigureCounters) + reading.Key();
    if (!reading.is_pending && (all.names.size() < kMostNames || all.numbers.contains(name)))
      run.values.emplace_back(all.NumberOf(name), reading.value);
  }
}

// Each function returns false for a malformed line.
class Reader {
 public:
  explicit Reader(CampaignCounters& to) : to_(to) {}

  bool Read(const Fields& fields) {
    if (fields.front() == "target") return ReadTarget(fields);
    if (fields.front() == "name") return ReadName(fields);
    return fields.front() == "run" && ReadRun(fields);
  }

  // Shards may have typed one setting in two ways, and their order must not matter.
  void Finish() {
    if (to_.targets.empty() || (targets_.size() == to_.targets.size() && targets_ < to_.targets))
      to_.targets = std::move(targets_);
  }

 private:
  bool ReadTarget(const Fields& fields) {
    constexpr std::size_t kBeforeSets = 4;
    std::vector<std::string> texts(fields.size());
    for (std::size_t i = 0; i < fields.size(); ++i) {
      if (!absl::CUnescape(fields[i], &texts[i])) return false;
    }
    if (texts.size() < kBeforeSets) return false;
    targets_.push_back({texts[1], texts[2], texts[3], {texts.begin() + kBeforeSets, texts.end()}});
    return true;
  }

  bool ReadName(const Fields& fields) {
    std::uint32_t number = 0;
    std::string name;
    if (fields.size() != 3 || !absl::SimpleAtoi(fields[1], &number) || !absl::CUnescape(fields[2], &name)) return false;
    numbers_[number] = to_.NumberOf(name);
    return number < kMostNames && to_.names.size() <= 2 * kMostNames;
  }

  bool ReadRun(const Fields& fields) {
    constexpr std::size_t kBeforeValues = 5;
    std::uint64_t number = 0;
    CampaignCounters::Run run;
    if (targets_.empty() || fields.size() < kBeforeValues || !absl::SimpleAtoi(fields[1], &number) ||
        number >= kRunsWithCounters || !absl::SimpleAtoi(fields[2], &run.seed) ||
        !absl::SimpleHexAtoi(fields[3], &run.digest) || !absl::SimpleHexAtoi(fields[4], &run.drawn))
      return false;
    for (std::size_t i = kBeforeValues; i < fields.size(); ++i) {
      const std::pair<absl::string_view, absl::string_view> parts = absl::StrSplit(fields[i], '=');
      std::uint32_t name = 0;
      std::uint64_t value = 0;
      if (!absl::SimpleAtoi(parts.first, &name) || !numbers_.contains(name) || !absl::SimpleAtoi(parts.second, &value))
        return false;
      run.values.emplace_back(numbers_[name], value);
    }
    to_.runs[number] = std::move(run);
    return true;
  }

  CampaignCounters& to_;
  std::vector<CampaignCounters::Target> targets_;
  std::map<std::uint32_t, std::uint32_t> numbers_;  // from the file's to those of `to_`
};

}  // namespace
}  // namespace counter_files

std::uint32_t CampaignCounters::NumberOf(const std::string& name) {
  const auto [at, is_new] = numbers.try_emplace(name, static_cast<std::uint32_t>(names.size()));
  if (is_new) names.push_back(name);
  return at->second;
}

absl::Status ReadCounters(const std::string& path, CampaignCounters& to) {
  if (std::error_code ignored; !std::filesystem::exists(path, ignored)) return absl::OkStatus();
  const absl::StatusOr<std::string> text = scenarios::ReadTextFile(path, counter_files::kMostBytes);
  if (!text.ok()) return text.status();
  counter_files::Reader reader(to);
  std::size_t number = 0;
  absl::Status status;
  for (absl::string_view line : absl::StrSplit(absl::string_view(*text).substr(0, text->rfind('\n')), '\n')) {
    absl::ConsumeSuffix(&line, "\r");
    if (++number == 1 ? line == counter_files::kFirstLine : line.empty() || reader.Read(absl::StrSplit(line, '\t')))
      continue;
    status = absl::InvalidArgumentError(absl::StrCat(scenarios::Printable(path), ":", number,
                                                     ": want counters of format 1, as `fuzz` writes them; only "
                                                     "`merge --baseline` needs this file, so you may delete it"));
    break;
  }
  reader.Finish();
  return status;
}

std::vector<CampaignCounters::Target> ReadCounterTargets(const std::string& path) {
  constexpr std::size_t kMostBytesOfTargets = std::size_t{1} << 20;
  const std::string text = scenarios::ReadBeginning(path, kMostBytesOfTargets);
  CampaignCounters counters;
  counter_files::Reader reader(counters);
  for (absl::string_view line : absl::StrSplit(absl::string_view(text).substr(0, text.rfind('\n')), '\n')) {
    absl::ConsumeSuffix(&line, "\r");
    if (absl::StartsWith(line, "target\t") && !reader.Read(absl::StrSplit(line, '\t'))) return {};
  }
  reader.Finish();
  return counters.targets;
}

absl::Status CounterFile::Begin(const std::string& path, CampaignCounters counters) {
  path_ = path;
  counters_ = std::move(counters);
  in_file_.clear();
  std::string text = absl::StrCat(counter_files::kFirstLine, "\n");
  for (const CampaignCounters::Target& target : counters_.targets) {
    absl::StrAppend(&text, "target\t", absl::CEscape(target.name), "\t", absl::CEscape(target.scenario), "\t",
                    absl::CEscape(target.protocol));
    for (const std::string& set : target.sets) absl::StrAppend(&text, "\t", absl::CEscape(set));
    text += '\n';
  }
  for (const auto& [number, run] : std::exchange(counters_.runs, {})) text += LinesOf(number, run);
  return scenarios::WriteFile(path, text);
}

absl::Status CounterFile::Append(std::uint64_t run, const sim::Report& report) {
  if (run >= kRunsWithCounters) return absl::OkStatus();
  std::string drawn;
  for (const auto& [key, value] : report.drawn) absl::StrAppend(&drawn, key, "=", value, "\n");
  CampaignCounters::Run counted{report.seed, report.digest.low, core::FingerprintOf(drawn).low};
  const std::string json = CountersJson(report);
  tracing::JsonReader in(json, "counters");
  counter_files::AddNumbers(in, "", counters_, counted);
  counter_files::AddFigures(report, counters_, counted);
  const std::string lines = LinesOf(run, counted);
  const int file = ::open(path_.c_str(), O_WRONLY | O_APPEND | O_CLOEXEC);
  errno = file < 0 ? errno : ENOSPC;  // a short write sets none
  const bool is_written = file >= 0 && std::cmp_equal(::write(file, lines.data(), lines.size()), lines.size());
  const int error = errno;
  if (file >= 0) ::close(file);
  if (is_written) return absl::OkStatus();
  return absl::InvalidArgumentError(scenarios::Printable(path_) + ": cannot write: " + std::strerror(error));
}

std::string CounterFile::LinesOf(std::uint64_t number, const CampaignCounters::Run& run) {
  std::string names;
  std::string line =
      absl::StrCat("run\t", number, "\t", run.seed, "\t", absl::Hex(run.digest), "\t", absl::Hex(run.drawn));
  for (const auto& [name, value] : run.values) {
    CHECK(name < counters_.names.size());
    const auto [at, is_new] = in_file_.try_emplace(name, static_cast<std::uint32_t>(in_file_.size()));
    if (is_new) absl::StrAppend(&names, "name\t", at->second, "\t", absl::CEscape(counters_.names[name]), "\n");
    absl::StrAppend(&line, "\t", at->second, "=", value);
  }
  return names + line + "\n";
}

}  // namespace tools
