#include "tools/fuzzing/changes_report.h"

#include <algorithm>
#include <span>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "scenarios/format/text.h"
#include "tools/support/number_text.h"

namespace tools {
namespace changes_report {
namespace {

constexpr std::size_t kMostListed = 8;
constexpr const char* kIndent = "              ";

std::string ListText(const std::vector<CounterChange>& all, const std::string& label, bool has_examples, bool verbose) {
  const std::size_t listed = verbose ? all.size() : std::min(all.size(), kMostListed);
  std::string text;
  for (const CounterChange& change : std::span(all).first(listed)) {
    absl::StrAppend(&text, label, scenarios::Printable(change.target.name + ": " + change.counter), " ",
                    EffectWords(change), "; it rose in ", Count(change.rose, "run"), " and fell in ",
                    Grouped(change.fell), "\n");
    if (has_examples)
      absl::StrAppend(&text, kIndent, "  ", ExampleWords(change), ": ", scenarios::Printable(change.command), "\n");
  }
  if (listed < all.size()) absl::StrAppend(&text, kIndent, "and ", all.size() - listed, " more; see --verbose\n");
  return text;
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
    out.Whole("before", change.before);
    out.Whole("now", change.now);
    out.Text("command", change.command);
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
    return {"not compared: the baseline has no run with the same scenario, protocol and seed",
            "give both campaigns the same arguments, and spell each scenario's path alike"};
  }
  std::vector<std::string> sentences{
      absl::StrCat(found.changes.empty() ? "none" : Count(found.changes.size(), "counter"), " in ",
                   Count(found.pairs, "run"), " with the baseline's seeds, of which ", Grouped(found.other_digests),
                   found.other_digests == 1 ? " has" : " have", " another digest")};
  if (found.HasTooFewRuns()) sentences.emplace_back("these are too few runs to show any change");
  if (found.has_other_settings)
    sentences.emplace_back("the baseline had other --set options, which may explain a change");
  if (found.other_parameters > 0) {
    sentences.push_back(Count(found.other_parameters, "run") +
                        " drew other parameters than in the baseline, which can hide a change");
  }
  return sentences;
}

// The effect is a share of the larger value, but readers expect a share of the earlier one.
std::string EffectWords(const CounterChange& change) {
  constexpr std::uint64_t kWhole = 1'000'000;
  const std::uint64_t earlier = change.Rises() ? kWhole - change.effect_ppm : kWhole;
  if (earlier == 0) return "up from 0";
  return absl::StrCat(change.Rises() ? "+" : "-", Grouped((100 * change.effect_ppm + earlier / 2) / earlier), " %");
}

std::string ExampleWords(const CounterChange& change) {
  const auto words = [&](std::uint64_t value) {
    const bool is_time = change.counter.ends_with("_ns") && value <= INT64_MAX;
    return is_time ? Rounded(core::Duration(static_cast<std::int64_t>(value))) : Grouped(value);
  };
  return words(change.before) + " before, " + words(change.now) + " now";
}

std::string ChangesText(const BuildChanges& found, bool verbose) {
  std::string text;
  for (const std::string& sentence : ComparisonSentences(found))
    absl::StrAppend(&text, text.empty() ? "changes       " : changes_report::kIndent, sentence, "\n");
  return text + changes_report::ListText(found.changes, "  changed     ", true, verbose) +
         changes_report::ListText(found.activity, "  activity    ", false, verbose);
}

void WriteChanges(FieldWriter& out, const BuildChanges& found) {
  out.Key("compared");
  out.BeginObject();
  out.Flag("has_counters", found.baseline_has_counters && found.campaign_has_counters);
  out.Whole("runs", found.pairs);
  out.Whole("other_digests", found.other_digests);
  out.Whole("other_parameters", found.other_parameters);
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
