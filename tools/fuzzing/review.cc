#include "tools/fuzzing/review.h"

#include <algorithm>
#include <array>
#include <utility>

#include "scenarios/format/printable.h"
#include "tools/fuzzing/changes_report.h"
#include "tools/support/number_text.h"

namespace tools {
namespace {

std::vector<Review::Cause> CausesOf(const FuzzResults& results, const std::map<std::string, bool>& canaries,
                                    const std::optional<Baseline>& baseline) {
  std::vector<Review::Cause> causes;
  std::set<std::pair<std::string, std::string>> counted;  // cause and target
  for (const auto& [run, finding] : results.findings) {
    const std::string& name = finding.cause;
    auto cause = std::ranges::find_if(causes, [&](const Review::Cause& one) { return one.first.cause == name; });
    if (cause == causes.end()) cause = causes.insert(cause, {finding});
    if (baseline && finding.IsIn(baseline->causes)) cause->status = Review::Status::kInBaseline;
    if (finding.IsIn(canaries)) cause->status = Review::Status::kCanary;
    ++cause->runs;
    const auto further = results.further.find({finding.target, finding.monitor});
    if (further != results.further.end() && counted.emplace(name, finding.target).second)
      cause->further += further->second;
  }
  std::stable_sort(causes.begin(), causes.end(), [](const auto& a, const auto& b) { return a.status < b.status; });
  return causes;
}

// For each kind of violation that has an unexpected cause.
std::vector<Review::Contrast> ContrastsOf(const FuzzResults& results, const std::vector<Review::Cause>& causes) {
  constexpr std::size_t kMostSuspects = 5;
  std::set<std::string> unexpected;
  for (const Review::Cause& cause : causes) {
    if (cause.status == Review::Status::kUnexpected) unexpected.insert(cause.first.cause);
  }
  std::set<FuzzResults::Kind> kinds;
  for (const auto& [run, finding] : results.findings) {
    if (unexpected.contains(finding.cause)) kinds.emplace(finding.target, finding.monitor);
  }
  std::vector<Review::Contrast> contrasts;
  for (const FuzzResults::Kind& kind : kinds) {
    const auto failing = results.traits.find(kind), passed = results.traits.find({kind.first, ""});
    if (failing == results.traits.end()) continue;  // older corpora have no traits
    const Traits passing = passed == results.traits.end() ? Traits{} : passed->second;
    std::vector<Suspect> suspects = SuspectsOf(failing->second, passing);
    suspects.resize(std::min(suspects.size(), kMostSuspects));
    contrasts.push_back({kind, failing->second.runs, passing.runs, std::move(suspects)});
  }
  return contrasts;
}

// Corpora until 0.3.0 count their runs for a target without a name.
std::vector<std::string> TargetsWithoutRuns(const FuzzResults& results) {
  std::vector<std::string> names;
  if (results.demands.contains("")) return names;
  for (const std::string& words : results.targets) {
    std::string name = words.substr(0, words.rfind(' '));
    if (!results.demands.contains(name)) names.push_back(std::move(name));
  }
  return names;
}

// Only the first violations of a kind get a cause. The others count as known only if they are about as many as before.
void AddRisenViolations(const FuzzResults& results, const Baseline& baseline, std::vector<std::string>& omissions) {
  Baseline now;
  now.CountViolations(results);
  for (const auto& [kind, unsorted] : results.further) {
    const auto earlier = baseline.runs.find(kind.first);
    const std::uint64_t runs = now.runs[kind.first], violated = now.violations[kind];
    if (earlier == baseline.runs.end() || earlier->second == 0 || runs == 0) continue;
    const std::uint64_t before = baseline.violations.contains(kind) ? baseline.violations.at(kind) : 0;
    const auto scaled = [fewer = std::min(runs, earlier->second)](std::uint64_t count, std::uint64_t of) {
      return static_cast<std::uint64_t>(static_cast<unsigned __int128>(count) * fewer / of);
    };
    const std::uint64_t more = scaled(violated, runs), less = scaled(before, earlier->second);
    if (more <= less || !IsBeyondChance(more, less, results.further.size())) continue;
    omissions.push_back(scenarios::Printable(
        kind.first + ": " + Grouped(violated) + " of " + Count(runs, "run") + " violate " + kind.second + ", and " +
        Grouped(before) + " of " + Grouped(earlier->second) + " did before; the known cause may hide a new one"));
  }
}

std::vector<std::string> OmissionsOf(const Review& review, const std::optional<Baseline>& baseline) {
  std::vector<std::string> omissions;
  if (baseline && baseline->is_partial)
    omissions.emplace_back("the baseline has a missing or unfinished shard, so an old bug may look new");
  if (review.failed || !review.roll.complete()) return omissions;
  if (baseline) AddRisenViolations(*review.results, *baseline, omissions);
  if (review.results->stopped_at_violation) {
    omissions.emplace_back("the campaign stopped at a violation that is no failure; give `fuzz` --keep-going");
  } else if (const std::vector<std::string> idle = TargetsWithoutRuns(*review.results); !idle.empty()) {
    omissions.push_back(Count(idle.size(), "target") + " got no run, first " + scenarios::Printable(idle.front()) +
                        "; give more runs or time");
  }
  return omissions;
}

void WriteProportion(FieldWriter& out, std::string_view key, const Proportion& proportion) {
  out.Key(key);
  out.BeginObject();
  out.Whole("count", proportion.count);
  out.Whole("runs", proportion.runs);
  out.Whole("low_permille", proportion.low);
  out.Whole("high_permille", proportion.high);
  out.EndObject();
}

}  // namespace

void Baseline::CountViolations(const FuzzResults& results) {
  for (const auto& [target, total] : results.demands) runs[target] += total.runs;
  for (const auto& [run, finding] : results.findings) ++violations[{finding.target, finding.monitor}];
  for (const auto& [kind, count] : results.further) violations[kind] += count;
}

std::uint64_t Review::CountOf(Status status) const { return std::ranges::count(causes, status, &Cause::status); }

Review ReviewOf(const std::string& campaign, const FuzzResults& results, Roll roll,
                const std::map<std::string, bool>& canaries, const std::optional<Baseline>& baseline) {
  Review review;
  review.campaign = campaign;
  review.results = &results;
  review.roll = std::move(roll);
  review.has_baseline = baseline.has_value();
  review.causes = CausesOf(results, canaries, baseline);
  for (const auto& [kind, runs] : results.further) review.unsorted += runs;
  review.contrasts = ContrastsOf(results, review.causes);
  for (const auto& [cause, found] : canaries) {
    if (!found) review.alarms.push_back(scenarios::Printable(cause));
  }
  review.failed = !review.alarms.empty() || review.CountOf(Review::Status::kUnexpected) > 0 ||
                  results.missed > (baseline ? baseline->missed : 0);
  // The runs of such a scenario were missed, violated or inconclusive, and so decide the exit code already.
  for (const auto& [kind, canary] : results.canaries) {
    if (canary.found == 0) review.alarms.push_back(kind.second + " in " + kind.first);
  }
  review.omissions = OmissionsOf(review, baseline);
  return review;
}

std::string IntervalWords(const Proportion& proportion) {
  const auto percent = [](std::uint64_t permille) {
    return std::to_string(permille / 10) + "." + std::to_string(permille % 10);
  };
  return percent(proportion.low) + " to " + percent(proportion.high) + " %";
}

std::string ReviewText(const Review& review, const Style& style) {
  std::string text;
  for (const Review::Contrast& contrast : review.contrasts) {
    if (contrast.suspects.empty()) continue;
    text += "suspects      in all " + Count(contrast.failing, "run") + " of " + contrast.kind.first +
            " that violated " + contrast.kind.second + "\n";
    for (const Suspect& suspect : contrast.suspects) {
      text += "              " + suspect.trait + ": also in " + Grouped(suspect.passing.count) + " of " +
              Count(contrast.passing, "passing run") + " (" + IntervalWords(suspect.passing) + ")\n";
    }
  }
  if (review.has_baseline) {
    text += "baseline      " + Count(review.CountOf(Review::Status::kUnexpected), "new cause") + ", " +
            Grouped(review.CountOf(Review::Status::kInBaseline)) + " known" +
            (review.unsorted == 0 ? "" : "; not shrunk, and so not compared: " + Count(review.unsorted, "violation")) +
            "\n";
  }
  for (const Review::Cause& cause : review.causes) {
    if (cause.status == Review::Status::kCanary) text += "canary        found " + cause.first.cause + "\n";
    if (cause.status == Review::Status::kUnexpected && review.has_baseline)
      text += "  " + style.Bad("new") + "         " + cause.first.cause + "\n";
  }
  for (const std::string& alarm : review.alarms)
    text += style.Bad("ALARM") + "         a planted bug was not found: " + alarm + "\n";
  for (const std::string& omission : review.omissions) text += style.Doubtful("incomplete") + "    " + omission + "\n";
  return text;
}

void WriteReview(FieldWriter& out, const Review& review) {
  constexpr std::array<std::string_view, 3> kStatusNames = {"unexpected", "canary", "in_baseline"};
  WriteRoll(out, review.roll);
  out.Key("causes");
  out.BeginArray();
  for (const Review::Cause& cause : review.causes) {
    out.BeginObject();
    out.Text("cause", cause.first.cause);
    out.Text("status", kStatusNames.at(static_cast<std::size_t>(cause.status)));
    out.Whole("runs", cause.runs);
    out.Whole("not_shrunk", cause.further);
    out.EndObject();
  }
  out.EndArray();
  out.Key("alarms");
  out.BeginArray();
  for (const std::string& alarm : review.alarms) out.String(alarm);
  out.EndArray();
  out.Key("suspects");
  out.BeginArray();
  for (const Review::Contrast& contrast : review.contrasts) {
    for (const Suspect& suspect : contrast.suspects) {
      out.BeginObject();
      out.Text("target", contrast.kind.first);
      out.Text("monitor", contrast.kind.second);
      out.Text("trait", suspect.trait);
      WriteProportion(out, "failing", suspect.failing);
      WriteProportion(out, "passing", suspect.passing);
      out.EndObject();
    }
  }
  out.EndArray();
  if (review.changes) WriteChanges(out, *review.changes);
  if (review.omissions.empty()) return;
  out.Key("incomplete");
  out.BeginArray();
  for (const std::string& omission : review.omissions) out.String(omission);
  out.EndArray();
}

}  // namespace tools
