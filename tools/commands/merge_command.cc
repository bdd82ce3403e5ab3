// merge: joins the corpora of shards. The result does not depend on their order. Merging all shards gives the same
// bytes as an unsharded campaign. Given a single corpus, the command only prints its results.
#include <cstdio>
#include <map>
#include <set>

#include "protocols/core/fingerprint.h"
#include "tools/commands.h"
#include "tools/commands/command.h"
#include "tools/exit_code.h"
#include "tools/fuzzing/corpus.h"
#include "tools/fuzzing/fuzz_report.h"
#include "tools/fuzzing/roll.h"
#include "tools/views/json_fields.h"
#include "tools/views/terminal.h"

namespace tools {
namespace {

// "0123456789abcdef" of "0123456789abcdef-2-of-5".
std::string CampaignOf(const std::string& name) { return name.substr(0, name.find('-')); }

// The corpus to copy a cause from: the one whose run with that cause has the lowest number.
struct Source {
  const Corpus* corpus = nullptr;
  Finding finding;
};

class Merge {
 public:
  absl::Status Take(const Corpus& corpus) {
    const auto all = corpus.AllResults();
    if (!all.ok()) return all.status();
    for (const auto& [name, results] : *all) {
      if (const absl::Status taken = Take(CampaignOf(name), results); !taken.ok()) {
        return absl::InvalidArgumentError(corpus.folder() + ": " + std::string(taken.message()));
      }
      std::vector<Share>& shares = shares_[CampaignOf(name)];
      shares.insert(shares.end(), results.shares.begin(), results.shares.end());
      for (const auto& [run, finding] : results.findings) {
        Source& source = found_[{CampaignOf(name), run}];
        source = {&corpus, finding};
      }
    }
    return absl::OkStatus();
  }

  // Rejects an output corpus that has other shards of the same campaign, since runs could then be counted twice.
  absl::Status CheckOut(const Corpus& out) const {
    const auto there = out.AllResults();
    if (!there.ok()) return there.status();
    for (const auto& [name, unused] : *there) {
      const auto merged = campaigns_.find(CampaignOf(name));
      if (merged == campaigns_.end() || NameOf(merged->first, merged->second) == name) continue;
      return absl::InvalidArgumentError(out.folder() + ": has another part of this campaign, " + name +
                                        "; give a new folder as OUT and every part as IN");
    }
    return absl::OkStatus();
  }

  absl::Status Write(const Corpus& out) const {
    for (const auto& [campaign, results] : campaigns_) {
      std::set<std::string> written;
      for (const auto& [run, finding] : results.findings) {
        const Source& source = found_.at({campaign, run});
        const bool first = written.insert(finding.cause).second;
        const absl::Status kept = first ? out.Adopt(*source.corpus, finding) : out.SeeAgain(finding);
        if (!kept.ok()) return kept;
      }
      if (const absl::Status saved = out.WriteResults(NameOf(campaign, results), results); !saved.ok()) return saved;
    }
    return absl::OkStatus();
  }

  const std::map<std::string, FuzzResults>& campaigns() const { return campaigns_; }
  // The shards as they were read, before Join made them one.
  const std::vector<Share>& SharesOf(const std::string& campaign) const { return shares_.at(campaign); }

 private:
  absl::Status Take(const std::string& campaign, const FuzzResults& results) {
    const auto [at, fresh] = campaigns_.try_emplace(campaign, results);
    if (fresh) return absl::OkStatus();
    absl::StatusOr<FuzzResults> joined = Join(at->second, results);
    if (!joined.ok()) return joined.status();
    at->second = *std::move(joined);
    return absl::OkStatus();
  }

  // The name of the results file, which lists the shards that it contains. A fingerprint replaces a list that is too
  // long for a file name.
  static std::string NameOf(const std::string& campaign, const FuzzResults& results) {
    constexpr std::size_t kLongestList = 200;
    std::string list;
    for (const Share& share : results.shares) list += "-" + std::to_string(share.index);
    if (list.size() > kLongestList) list = "-" + core::ToHex(core::FingerprintOf(list));
    return campaign + list + "-of-" + std::to_string(results.shares.front().of);
  }

  std::map<std::string, FuzzResults> campaigns_;
  std::map<std::string, std::vector<Share>> shares_;
  std::map<std::pair<std::string, std::uint64_t>, Source> found_;
};

// Prints the results of the campaigns and returns the exit code. `absent`: a folder was left out.
int Say(const Merge& merge, const MergeOptions& options, bool absent) {
  const OutputOptions& output = options.output;
  const Style style = StyleOf(output.color);
  bool incomplete = absent || merge.campaigns().empty();
  int code = kAsExpected;
  for (const auto& [campaign, results] : merge.campaigns()) {
    const Roll roll = RollOf(merge.SharesOf(campaign));
    const bool whole = results.shares.size() == 1 && results.shares.front().of == 1;
    incomplete |= !roll.complete();
    code = Worse(code, CodeOf(results));
    // Shards with a time limit finish at different runs.
    if (!whole && !options.all_shards) code = Worse(code, kInconclusive);
    if (output.json) {
      Print(FuzzJson(results, [&](FieldWriter& out) { WriteRoll(out, roll); }));
      continue;
    }
    if (!roll.complete() || (!whole && !options.all_shards)) Print(RollText(roll));
    Print(FuzzText(results, style, output.verbose));
  }
  if (merge.campaigns().empty()) Print("no *.results files in these folders\n");
  return merge.campaigns().empty() || (incomplete && options.all_shards) ? kInconclusive : code;
}

}  // namespace

int MergeCommand(const MergeOptions& options) {
  const bool reads_only = options.in.empty();
  std::vector<Corpus> corpora;
  bool absent = false;
  for (const std::string& folder : reads_only ? std::vector{options.out} : options.in) {
    absl::StatusOr<Corpus> corpus = Corpus::Read(folder);
    if (corpus.ok()) {
      corpora.push_back(*std::move(corpus));
      continue;
    }
    if (!options.all_shards) return PrintErrors(corpus.status());
    std::fprintf(stderr, "note: left out: %s\n", std::string(corpus.status().message()).c_str());
    absent = true;
  }
  Merge merge;
  for (const Corpus& corpus : corpora) {
    if (const absl::Status taken = merge.Take(corpus); !taken.ok()) return PrintErrors(taken);
  }
  if (reads_only) return Say(merge, options, absent);
  const absl::StatusOr<Corpus> out = Corpus::Open(options.out);
  absl::Status written = out.ok() ? merge.CheckOut(*out) : out.status();
  if (written.ok()) written = merge.Write(*out);
  return written.ok() ? Say(merge, options, absent) : PrintErrors(written);
}

namespace {

void DescribeMerge(Command& command) {
  MergeOptions& options = command.Runs(&MergeCommand);
  command.Add("OUT", options.out, "the corpus to write to; without IN, print its results").Required();
  command.Add("IN", options.in, "the corpora to merge, in any order");
  command.Add("--all-shards", options.all_shards,
              "exit with 2 if a shard is missing or unfinished, even after violations; finished shards need not be "
              "equally far");
  command.AddOutput(options.output);
  command.SetFooter(
      "Exit status: 0 nothing found, 1 violations, 2 a shard is missing, 3 the corpora are not of one campaign.\n"
      "Examples:\n"
      "  faultline merge all shard-0 shard-1\n"
      "  faultline merge all shard-* --all-shards --format json");
}
REGISTER_COMMAND(50, "merge", "Merge the results of the shards of a fuzz campaign", DescribeMerge);

}  // namespace
}  // namespace tools
