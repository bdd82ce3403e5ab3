#include "tools/fuzzing/changes_report.h"

#include <algorithm>
#include <array>
#include <map>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "scenarios/format/printable.h"
#include "tools/reports/text/columns.h"
#include "tools/reports/text/figure_report.h"
#include "tools/support/number_text.h"

namespace tools {
namespace changes_report {
namespace {

constexpr std::size_t kMostListed = 8;
constexpr std::size_t kMostOfHeading = 2;  // or the nine delays of spans would hide all other changes
constexpr const char* kIndent = "              ";

bool IsNever(const CounterChange& change, std::uint64_t value) {
  return change.reading && Reading{change.reading->figure, "", value}.IsNever();
}

std::string ChangeLine(const std::string& label, const std::string& subject, const CounterChange& change) {
  constexpr std::size_t kLabelWidth = 12;
  return absl::StrCat("  ", AlignedCell(label, kLabelWidth), scenarios::Printable(change.target.name + ": " + subject),
                      " ", EffectWords(change), "; it rose in ", Count(change.rose, "run"), " and fell in ",
                      Grouped(change.fell), "\n");
}

std::string WithExample(const CounterChange& change) {
  return absl::StrCat(ChangeLine(VerdictWord(change), SubjectWords(change), change), kIndent, "  ",
                      ExampleWords(change), ": ", scenarios::Printable(change.command), "\n");
}

std::string AsActivity(const CounterChange& change) { return ChangeLine("activity", change.counter, change); }

std::string ListText(const std::vector<CounterChange>& all, std::string (*text_of)(const CounterChange&),
                     bool verbose) {
  std::string text;
  std::size_t listed = 0;
  std::map<std::string_view, std::size_t> seen;  // by heading
  for (const CounterChange& change : all) {
    const std::string_view heading = change.reading ? change.reading->figure->grid.heading : "";
    if (!verbose && (listed == kMostListed || (!heading.empty() && ++seen[heading] > kMostOfHeading))) continue;
    text += text_of(change);
    ++listed;
  }
  if (listed < all.size()) absl::StrAppend(&text, kIndent, "and ", all.size() - listed, " more; see --verbose\n");
  return text;
}

std::string VerdictsText(const std::vector<CounterChange>& all) {
  const auto count = [&](CounterChange::Verdict verdict) {
    return std::ranges::count(all, verdict, &CounterChange::verdict);
  };
  return absl::StrCat(count(CounterChange::Verdict::kWorse), " worse, ", count(CounterChange::Verdict::kBetter),
                      " better, ", count(CounterChange::Verdict::kChanged), " neither");
}

void AddUncompared(const BuildChanges& found, std::vector<std::string>& sentences) {
  constexpr std::size_t kMostNamed = 20;
  for (std::size_t i = 0; i < std::min(found.uncompared.size(), kMostNamed); ++i) {
    const auto& [target, pairs] = found.uncompared[i];
    const std::string why =
        pairs == 0 ? "the baseline has no run with the same scenario, protocol and seed"
                   : absl::StrCat("too few runs to show any change: ", pairs, " of at least ", found.pairs_needed);
    sentences.push_back("not compared: " + scenarios::Printable(target) + "; " + why);
  }
  if (found.uncompared.size() > kMostNamed) {
    sentences.push_back("not compared: " + Count(found.uncompared.size() - kMostNamed, "further target") +
                        "; see --format json");
  }
}

void WriteList(FieldWriter& out, std::string_view key, const std::vector<CounterChange>& all) {
  out.Key(key);
  out.BeginArray();
  for (const CounterChange& change : all) {
    out.BeginObject();
    out.Text("target", change.target.name);
    out.Text("counter", change.counter);
    out.Text("direction", change.Rises() ? "up" : "down");
    out.Whole("effect_ppm", change.effect_ppm);
    out.Whole("rose", change.rose);
    out.Whole("fell", change.fell);
    out.Whole("seed", change.seed);
    for (const auto& [name, value] : {std::pair{"before", change.before}, {"now", change.now}}) {
      out.Key(name);
      IsNever(change, value) ? out.Null() : out.NumberAsString(value);
    }
    out.Text("command", change.command);
    out.Text("verdict", VerdictWord(change));
    if (change.reading) {
      out.Text("figure", change.reading->Key());
      out.Text("label", change.reading->Label());
    }
    out.EndObject();
  }
  out.EndArray();
}

}  // namespace
}  // namespace changes_report

std::vector<std::string> ComparisonSentences(const BuildChanges& found) {
  if (!found.baseline_has_counters || !found.campaign_has_counters) {
    return {std::string("not compared: ") + (found.campaign_has_counters ? "the baseline" : "this corpus") +
            " lacks the counters of its runs; `fuzz` keeps them since 0.4.0"};
  }
  if (found.pairs == 0) {
    std::vector<std::string> sentences;
    changes_report::AddUncompared(found, sentences);
    sentences.emplace_back("give both campaigns the same arguments, and spell each scenario's path alike");
    return sentences;
  }
  std::vector<std::string> sentences{
      absl::StrCat(found.changes.empty() ? "none" : Count(found.changes.size(), "counter"), " in ",
                   Count(found.pairs, "run"), " with the baseline's seeds, of which ", Grouped(found.other_digests),
                   found.other_digests == 1 ? " has" : " have", " another digest")};
  if (!found.changes.empty()) sentences.push_back(changes_report::VerdictsText(found.changes));
  if (found.baseline_lacks_figures)
    sentences.emplace_back("the baseline is of an earlier release, so delays and other new figures were not compared");
  changes_report::AddUncompared(found, sentences);
  if (found.has_other_settings)
    sentences.emplace_back("the baseline had other --set options, which may explain a change");
  if (found.other_parameters > 0) {
    sentences.push_back(Count(found.other_parameters, "run") +
                        " drew other parameters than in the baseline, which can hide a change");
  }
  return sentences;
}

std::string VerdictWord(const CounterChange& change) {
  constexpr std::array kWords{"worse", "better", "changed"};
  return kWords[static_cast<std::size_t>(change.verdict())];
}

std::string SubjectWords(const CounterChange& change) {
  return change.reading ? change.reading->Label() : change.counter;
}

// The effect is a share of the larger value, but readers expect a share of the earlier one.
std::string EffectWords(const CounterChange& change) {
  constexpr std::uint64_t kWhole = 1'000'000;
  const std::uint64_t earlier = change.Rises() ? kWhole - change.effect_ppm : kWhole;
  // Against "never", any time is less than a hundredth.
  if (earlier < kWhole / 100 && changes_report::IsNever(change, change.now)) return "up to never";
  if (earlier == 0) return "up from 0";
  return absl::StrCat(change.Rises() ? "+" : "-", Grouped((100 * change.effect_ppm + earlier / 2) / earlier), " %");
}

std::string ExampleWords(const CounterChange& change) {
  const auto words = [&](std::uint64_t value) {
    if (change.reading) return ReadingText({change.reading->figure, "", value});
    const bool is_time = change.counter.ends_with("_ns") && value <= INT64_MAX;
    return is_time ? Rounded(core::Duration(static_cast<std::int64_t>(value))) : Grouped(value);
  };
  return words(change.before) + " before, " + words(change.now) + " now";
}

std::string ChangesText(const BuildChanges& found, bool verbose) {
  std::string text;
  for (const std::string& sentence : ComparisonSentences(found))
    absl::StrAppend(&text, text.empty() ? "changes       " : changes_report::kIndent, sentence, "\n");
  text += changes_report::ListText(found.changes, changes_report::WithExample, verbose) +
          changes_report::ListText(found.activity, changes_report::AsActivity, verbose);
  const auto worst = std::ranges::find(found.changes, CounterChange::Verdict::kWorse, &CounterChange::verdict);
  if (worst == found.changes.end() || worst->explain_command.empty()) return text;
  return text + "which step    " + scenarios::Printable(worst->explain_command) + " EARLIER-BUILD\n";
}

void WriteChanges(FieldWriter& out, const BuildChanges& found) {
  out.Key("compared");
  out.BeginObject();
  out.Flag("has_counters", found.baseline_has_counters && found.campaign_has_counters);
  out.Whole("runs", found.pairs);
  out.Whole("other_digests", found.other_digests);
  out.Whole("other_parameters", found.other_parameters);
  out.Key("not_compared");
  out.BeginArray();
  for (const auto& [target, pairs] : found.uncompared) {
    out.BeginObject();
    out.Text("target", target);
    out.Whole("runs", pairs);
    out.EndObject();
  }
  out.EndArray();
  out.EndObject();
  changes_report::WriteList(out, "changes", found.changes);
  changes_report::WriteList(out, "activity", found.activity);
}

// Indented lines are code, which no character within them can end (CommonMark, §4.4).
std::string ChangesSummary(const BuildChanges& found) {
  const std::string text = ChangesText(found, true);
  std::string summary = "\n### faultline: changes since the baseline\n\n";
  for (const absl::string_view line : absl::StrSplit(text, '\n', absl::SkipEmpty()))
    absl::StrAppend(&summary, "    ", line, "\n");
  return summary;
}

}  // namespace tools
