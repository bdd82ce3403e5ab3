// merge: joins the corpora of shards. The result does not depend on their order. Merging all shards gives the same
// bytes as an unsharded campaign. Given a single corpus, the command only prints its results.
#include <map>
#include <set>

#include "tools/commands.h"
#include "tools/commands/command.h"
#include "tools/exit_code.h"
#include "tools/fuzzing/corpus.h"
#include "tools/fuzzing/fuzz_report.h"
#include "tools/views/report_text.h"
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

 private:
  absl::Status Take(const std::string& campaign, const FuzzResults& results) {
    const auto [at, fresh] = campaigns_.try_emplace(campaign, results);
    if (fresh) return absl::OkStatus();
    absl::StatusOr<FuzzResults> joined = Join(at->second, results);
    if (!joined.ok()) return joined.status();
    at->second = *std::move(joined);
    return absl::OkStatus();
  }

  // The name of the results file, which lists the shards that it contains.
  static std::string NameOf(const std::string& campaign, const FuzzResults& results) {
    std::string name = campaign;
    for (const Share& share : results.shares) name += "-" + std::to_string(share.index);
    return name + "-of-" + std::to_string(results.shares.front().of);
  }

  std::map<std::string, FuzzResults> campaigns_;
  std::map<std::pair<std::string, std::uint64_t>, Source> found_;
};

// Lists the shards, to show which are missing or incomplete.
std::string Missing(const std::vector<Share>& shares) {
  const std::uint64_t of = shares.front().of;
  std::string text;
  std::size_t at = 0;
  constexpr std::uint64_t kMostNamed = 20;
  for (std::uint64_t index = 0; index < of && index < kMostNamed; ++index) {
    const std::string name = std::to_string(index) + "/" + std::to_string(of);
    const bool here = at < shares.size() && shares[at].index == index;
    text += (index == 0 ? "shards        " : "              ") + name +
            (here ? "  done up to run " + Grouped(shares[at].First()) : "  missing") + "\n";
    at += here;
  }
  return text + (shares.size() == of
                     ? "              the shards are not equally far: resume each with the same --runs\n"
                     : "");
}

// Prints the results of the campaigns and returns the exit code.
int Say(const std::map<std::string, FuzzResults>& campaigns, const OutputOptions& output) {
  int code = campaigns.empty() ? kInconclusive : kAsExpected;
  const Style style = StyleOf(output.color);
  for (const auto& [campaign, results] : campaigns) {
    code = Worse(code, CodeOf(results));
    if (results.shares.size() != 1 || results.shares.front().of != 1) {
      code = Worse(code, kInconclusive);
      if (!output.json) Print(Missing(results.shares));
    }
    Print(output.json ? FuzzJson(results) : FuzzText(results, style, output.verbose));
  }
  if (campaigns.empty()) Print("no *.results files in these folders\n");
  return code;
}

}  // namespace

int MergeCommand(const MergeOptions& options) {
  const bool reads_only = options.in.empty();
  std::vector<Corpus> corpora;
  for (const std::string& folder : reads_only ? std::vector{options.out} : options.in) {
    absl::StatusOr<Corpus> corpus = Corpus::Read(folder);
    if (!corpus.ok()) return PrintErrors(corpus.status());
    corpora.push_back(*std::move(corpus));
  }
  Merge merge;
  for (const Corpus& corpus : corpora) {
    if (const absl::Status taken = merge.Take(corpus); !taken.ok()) return PrintErrors(taken);
  }
  if (reads_only) return Say(merge.campaigns(), options.output);
  const absl::StatusOr<Corpus> out = Corpus::Open(options.out);
  absl::Status written = out.ok() ? merge.CheckOut(*out) : out.status();
  if (written.ok()) written = merge.Write(*out);
  return written.ok() ? Say(merge.campaigns(), options.output) : PrintErrors(written);
}

namespace {

void DescribeMerge(Command& command) {
  MergeOptions& options = command.Runs(&MergeCommand);
  command.Add("OUT", options.out, "the corpus to write to; without IN, print its results").Required();
  command.Add("IN", options.in, "the corpora to merge, in any order");
  command.AddOutput(options.output);
  command.SetFooter(
      "Exit status: 0 nothing found, 1 violations, 2 a shard is missing, 3 the corpora are not of one campaign.\n"
      "Examples:\n"
      "  faultline merge all shard-0 shard-1\n"
      "  faultline merge all shard-* --format json");
}
REGISTER_COMMAND(50, "merge", "Merge the results of the shards of a fuzz campaign", DescribeMerge);

}  // namespace
}  // namespace tools
