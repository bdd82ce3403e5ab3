#include "tools/fuzzing/review_page.h"

#include <algorithm>
#include <array>
#include <ctime>
#include <filesystem>
#include <set>
#include <string_view>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "scenarios/format/text.h"
#include "tools/fuzzing/cause_sentence.h"
#include "tools/fuzzing/changes_report.h"
#include "tools/reports/text/xml.h"
#include "tools/support/exit_code.h"
#include "tools/support/number_text.h"
#include "tools/support/shell_words.h"
#include "tools/support/suggestion.h"

namespace tools {
namespace review_page {
namespace {

// The colours are those of a run's page.
constexpr std::string_view kHead = R"(<!DOCTYPE html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'; img-src data:">
<meta name="viewport" content="width=device-width, initial-scale=1">
<link rel="icon" href="data:,">
<title>faultline campaign</title>
<style>
:root { color-scheme: light dark; --paper: #ffffff; --panel: #f5f6f8; --ink: #16191d; --muted: #555d68; --rule: #d9dde3;
  --bad: #b83a00; --good: #00694d; --link: #005fa3; }
@media (prefers-color-scheme: dark) {
  :root { --paper: #14171b; --panel: #1d2127; --ink: #eceff3; --muted: #a6afbb; --rule: #333a44;
    --bad: #ff9257; --good: #4fd6ac; --link: #74c0f5; }
}
body { max-width: 1300px; margin: auto; padding: 16px; background: var(--paper); color: var(--ink);
  font: 14px/1.4 system-ui, sans-serif; overflow-wrap: break-word; }
h1 { margin: 0 0 8px; font-size: 20px; }
h2 { margin: 28px 0 4px; font-size: 17px; }
h3 { margin: 22px 0 4px; font-size: 14px; }
p { margin: 4px 0; }
a { color: var(--link); }
small { display: block; font-size: 12.5px; }
small, th, .muted { color: var(--muted); }
code { display: block; margin-top: 4px; padding: 3px 6px; border-radius: 4px; background: var(--panel); user-select: all;
  font: 12.5px/1.45 ui-monospace, "DejaVu Sans Mono", Menlo, Consolas, monospace; overflow-wrap: anywhere; }
.table { overflow-x: auto; }
table { width: 100%; min-width: 760px; border-collapse: collapse; }
th, td { padding: 6px 16px 6px 0; border-bottom: 1px solid var(--rule); text-align: left; vertical-align: top; }
th { font-weight: 400; }
time { white-space: nowrap; }
.tag { padding: 1px 8px; border-radius: 4px; background: var(--muted); color: var(--paper); white-space: nowrap; }
.bad { background: var(--bad); }
.good { background: var(--good); }
.alarm { margin: 8px 0; padding: 6px 10px; border-left: 4px solid var(--bad); background: var(--panel); font-weight: 600; }
</style>
</head>
<body>
<main>
)";

// Markup. A plain text becomes markup only by being escaped, so nothing from a file can add an element.
class Html {
 public:
  Html() = default;
  Html(const char* text) : Html(std::string(text)) {}
  Html(const std::string& text) : markup_(XmlEscaped(text)) {}

  // `opening` is a literal, such as `p class="muted"`.
  static Html Element(std::string_view opening, const Html& inside) {
    const std::string name(opening.substr(0, opening.find(' ')));
    const bool ends_line = name == "p" || name == "tr" || name.starts_with('h');
    Html element;
    element.markup_ = "<" + std::string(opening) + ">" + inside.markup_ + "</" + name + (ends_line ? ">\n" : ">");
    return element;
  }

  // Percent-encoding leaves no quote, and no colon that could name a scheme.
  static Html Link(const std::string& path, const Html& inside) {
    std::string address = "./";
    for (const char c : path) {
      const bool plain = absl::ascii_isalnum(c) || c == '/' || c == '.' || c == '-' || c == '_';
      address += plain ? std::string(1, c) : "%" + absl::BytesToHexString(std::string(1, c));
    }
    return Element("a href=\"" + address + "\"", inside);
  }

  Html& operator+=(const Html& more) {
    markup_ += more.markup_;
    return *this;
  }
  friend Html operator+(Html first, const Html& second) { return first += second; }
  [[nodiscard]] const std::string& markup() const { return markup_; }

 private:
  std::string markup_;
};

Html Small(const Html& text) { return Html::Element("small", text); }
Html Note(const Html& text) { return Html::Element(R"(p class="muted")", text); }
Html Alarm(const Html& text) { return Html::Element(R"(p class="alarm")", text); }

Html Row(const std::vector<Html>& cells, std::string_view kind = "td") {
  Html row;
  for (const Html& cell : cells) row += Html::Element(kind, cell);
  return Html::Element("tr", row);
}

Html Table(const std::vector<Html>& titles, const Html& rows) {
  if (rows.markup().empty()) return {};
  return Html::Element(R"(div class="table" tabindex="0")", Html::Element("table", Row(titles, "th") + rows));
}

Html Date(std::uint64_t seconds) {
  const auto time = static_cast<std::time_t>(seconds);
  std::tm parts{};
  std::array<char, 64> text{};
  if (::gmtime_r(&time, &parts) == nullptr) return "unknown";
  std::strftime(text.data(), text.size(), "%Y-%m-%d %H:%M UTC", &parts);
  return Html::Element("time", text.data());
}

Html Heading(const std::vector<Review>& reviews, int code) {
  std::set<std::string> causes;
  bool alarm = false, missed = false;
  std::size_t changes = 0;
  for (const Review& review : reviews) {
    for (const Review::Cause& cause : review.causes) {
      if (cause.status == Review::Status::kUnexpected) causes.insert(cause.first.cause);
    }
    alarm |= !review.alarms.empty();
    missed |= review.failed;
    changes += review.changes ? review.changes->changes.size() : 0;
  }
  const bool baseline = !reviews.empty() && reviews.front().has_baseline;
  const std::string what = baseline ? "new cause" : "unexpected cause";
  const std::string sentence = reviews.empty()   ? "No shard has results"
                               : !causes.empty() ? Count(causes.size(), what)
                               : alarm           ? "A planted bug was not found"
                               : missed          ? "Some runs lack the violation that their scenario expects"
                                                 : "No " + what;
  const Html verdict = code == kAsExpected   ? Html::Element(R"(span class="tag good")", "passed")
                       : code == kUnexpected ? Html::Element(R"(span class="tag bad")", "failed")
                                             : Html::Element(R"(span class="tag")", "inconclusive");
  return Html::Element("h1", verdict + " " + sentence + (changes == 0 ? "" : "; " + Count(changes, "changed counter")));
}

Html Speed(const Pace& pace) {
  if (pace.processes == 0) return Note("The speed is unknown: these corpora have no stats.json.");
  Html text = Count(pace.runs_a_minute, "run") + " a minute";
  if (pace.processes > 1) {
    text += ": the sum over " + Grouped(pace.processes) + " shards, from " + Grouped(pace.slowest) + " to " +
            Grouped(pace.fastest) + " each";
  }
  return Html::Element("p", pace.ended ? text + ". Ended " + Date(*pace.ended) + "." : text + ".");
}

Html Alarms(const Review& review) {
  Html alarms;
  for (const std::string& alarm : review.alarms) alarms += Alarm("A planted bug was not found: " + alarm);
  for (const Roll::Gap& gap : review.roll.missing) alarms += Alarm("Missing: shard " + ShardWords(review.roll, gap));
  for (const ShardProgress& share : review.roll.present) {
    if (share.unfinished) alarms += Alarm("Unfinished: shard " + ShardWords(review.roll, {share.index, share.index}));
  }
  for (const std::string& omission : review.omissions) alarms += Alarm("Incomplete: " + omission);
  return alarms;
}

Html Totals(const Review& review) {
  const FuzzResults& results = *review.results;
  return Html::Element("p", Count(results.runs, "run") + " of " + Count(results.targets.size(), "target") +
                                " from seed " + std::to_string(results.first_seed) + ", by version " + results.version +
                                ": " + Grouped(results.as_expected) + " as expected, " + Grouped(results.unexpected) +
                                " violated, " + Grouped(results.missed) + " without their expected violation, " +
                                Grouped(results.inconclusive) + " inconclusive.");
}

Html Suspects(const Review& review) {
  Html rows;
  for (const Review::Contrast& contrast : review.contrasts) {
    Html kind = Html(contrast.kind.second) + Small(contrast.kind.first);
    for (const Suspect& suspect : contrast.suspects) {
      const auto cell = [](const Proportion& share) {
        return Html(Grouped(share.count) + " of " + Grouped(share.runs)) + Small(IntervalWords(share));
      };
      rows += Row({std::exchange(kind, {}), suspect.trait, cell(suspect.failing), cell(suspect.passing)});
    }
    if (!contrast.suspects.empty()) continue;
    const bool few = contrast.failing < kFewestFailingRuns || contrast.passing == 0;
    rows += Row({kind, Html::Element(R"(span class="muted")", few ? "too few runs to compare" : "none stands out"),
                 Grouped(contrast.failing), Grouped(contrast.passing)});
  }
  if (rows.markup().empty()) return {};
  return Html::Element("h3", "Suspects") +
         Note(
             "These faults, roles and settings are in every failing run, and rarer in passing runs. The ranges are "
             "99 % Wilson intervals. A suspect may be chance.") +
         Table({"violation", "suspect", "failing runs", "passing runs"}, rows);
}

Html ChangeTable(const std::vector<CounterChange>& changes) {
  Html rows;
  for (const CounterChange& change : changes) {
    rows += Row({Html(SubjectWords(change)) + Small(change.target.name),
                 Html::Element("b", VerdictWord(change) + ", " + EffectWords(change)), Grouped(change.rose),
                 Grouped(change.fell), Html(ExampleWords(change)) + Html::Element("code", change.command)});
  }
  return Table({"counter", "change", "runs up", "runs down", "the run that shows it best"}, rows);
}

Html Changes(const Review& review) {
  if (!review.changes) return {};
  Html text = Html::Element("h3", "Changes");
  for (const std::string& sentence : ComparisonSentences(*review.changes)) text += Html::Element("p", sentence);
  if (!review.changes->changes.empty()) {
    text += Note(
        "Each change is the median over the runs that differ, as a share of the earlier value. The worse ones "
        "come first. Run a command where `fuzz` ran, with each of the two builds.");
  }
  text += ChangeTable(review.changes->changes);
  if (review.changes->activity.empty()) return text;
  return text + Html::Element("h3", "Changes of activity") + ChangeTable(review.changes->activity);
}

Html Canaries(const Review& review) {
  Html rows;
  for (const auto& [kind, canary] : review.results->canaries)
    rows += Row({kind.first, kind.second, Grouped(canary.found) + " of " + Count(canary.runs, "run")});
  if (rows.markup().empty()) return {};
  return Html::Element("h3", "Scenarios that expect a violation") + Table({"target", "invariant", "found in"}, rows);
}

class Causes {
 public:
  Causes(const Sightings& sightings, const std::string& corpus, const std::string& page)
      : records_(sightings.ByCause()), campaigns_(sightings.campaigns()) {
    std::error_code ignored;
    page_folder_ = std::filesystem::absolute(page, ignored).parent_path();
    corpus_ = std::filesystem::proximate(std::filesystem::absolute(corpus, ignored), page_folder_, ignored);
  }

  [[nodiscard]] Html Of(const Review& review) const {
    Html rows;
    for (const Review::Cause& cause : review.causes) {
      if (cause.status == Review::Status::kInBaseline) continue;
      const CauseRecord& record = records_.at(cause.first.cause);
      const Html further = cause.further == 0 ? Html() : Small("and up to " + Grouped(cause.further) + " not shrunk");
      rows += Row(
          {Describe(review, cause), Count(cause.runs, "run") + further, Often(record), First(record), Last(record)});
    }
    Html text = Table({"cause", "this campaign", "all campaigns", "first seen", "last seen"}, rows);
    if (!rows.markup().empty()) text += Note("A click selects a command. Run it in the folder of this page.");
    if (const std::uint64_t known = review.CountOf(Review::Status::kInBaseline); known > 0)
      text += Note("Not shown: " + Count(known, "cause") + " that the baseline has too.");
    if (review.has_baseline && review.unsorted > 0)
      text += Note("Not shrunk, and so not compared with the baseline: " + Count(review.unsorted, "violation") + ".");
    return text;
  }

  // The causes that only other campaigns found.
  [[nodiscard]] Html Earlier(const std::vector<Review>& reviews) const {
    std::map<std::string, CauseRecord> earlier = records_;
    for (const Review& review : reviews) {
      if (review.has_baseline) return {};
      for (const Review::Cause& cause : review.causes) earlier.erase(cause.first.cause);
    }
    if (earlier.empty()) return {};
    Html rows;
    for (const auto& [cause, record] : earlier) rows += Row({cause, Often(record), First(record), Last(record)});
    return Html::Element("h2", "Not seen this time") +
           Table({"cause", "all campaigns", "first seen", "last seen"}, rows);
  }

 private:
  [[nodiscard]] Html Describe(const Review& review, const Review::Cause& cause) const {
    const ShrunkViolation& first = cause.first;
    const std::string folder = (corpus_ / "violations" / first.cause).string();
    const bool fresh = review.has_baseline || (campaigns_ > 1 && records_.at(first.cause).campaigns == 1);
    const Html tag = cause.status == Review::Status::kCanary ? Html::Element(R"(span class="tag good")", "canary")
                     : fresh                                 ? Html::Element(R"(span class="tag bad")", "new")
                                                             : Html();
    const std::string seed = (folder.starts_with('-') ? "./" : "") + folder + "/smallest.seed";
    std::error_code ignored;
    const bool pictured = std::filesystem::exists(page_folder_ / folder / "view.html", ignored);
    const std::string sentence = CauseSentence(page_folder_ / seed);
    return Html::Element("b", first.cause) + " " + tag + " " + Html::Link(folder + "/explain.txt", "explanation") +
           (pictured ? ", " + Html::Link(folder + "/view.html", "picture") : Html()) +
           (sentence.empty() ? Html() : Html::Element("p", sentence)) +
           Small(first.target + ", seed " + std::to_string(first.seed)) +
           Html::Element("code", Suggest("replay") + " " + ShellQuoted(seed));
  }
  [[nodiscard]] Html Often(const CauseRecord& record) const {
    return Count(record.runs, "run") +
           Small("in " + Grouped(record.campaigns) + " of " + Count(campaigns_, "campaign"));
  }
  static Html First(const CauseRecord& record) { return Date(record.first_time) + Small(record.first_version); }
  static Html Last(const CauseRecord& record) { return Date(record.last_time) + Small(record.last_version); }

  std::map<std::string, CauseRecord> records_;
  std::uint64_t campaigns_;
  std::filesystem::path page_folder_;
  std::filesystem::path corpus_;  // from page_folder_
};

}  // namespace
}  // namespace review_page

std::string ReviewPage(const std::vector<Review>& reviews, const Sightings& sightings, const Pace& pace,
                       const std::string& corpus, const std::string& page, int code) {
  using review_page::Html;
  const review_page::Causes causes(sightings, corpus, page);
  Html body = review_page::Heading(reviews, code) + review_page::Speed(pace);
  for (const Review& review : reviews) {
    body += Html::Element("h2", "Campaign " + review.campaign) + review_page::Totals(review) +
            review_page::Alarms(review) + causes.Of(review) + review_page::Suspects(review) +
            review_page::Changes(review) + review_page::Canaries(review);
  }
  body += causes.Earlier(reviews);
  return std::string(review_page::kHead) + body.markup() + "</main>\n</body>\n</html>\n";
}

}  // namespace tools
