#include "tools/reports/text/service_report.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "protocols/core/params.h"
#include "scenarios/format/printable.h"
#include "sim/programs/plan.h"
#include "sim/results/service_levels.h"
#include "tools/reports/comparing/figures.h"
#include "tools/reports/text/figure_report.h"
#include "tools/reports/text/wait_report.h"
#include "tools/support/number_text.h"

namespace tools {
namespace service_report {
namespace {

using sim::RequestKind;

// ---- outages -----------------------------------------------------------------------------------

bool HasOutage(const ServiceTotal& service) { return service.longest.length() > core::Duration{}; }

// Callers notice one outage at slightly different times, so a tenth more is no other outage. One collector alone may
// notice its end a whole back-off later.
bool IsClearlyWorse(const ServiceTotal& part, const ServiceTotal& whole) {
  if (part.sender != whole.sender) return part.outage_microseconds > 2 * whole.outage_microseconds;
  const bool is_one_receivers = !part.receiver.empty() && part.longest.length() > 2 * whole.longest.length();
  return HasOutage(part) &&
         (!HasOutage(whole) || is_one_receivers || part.outage_microseconds / 11 * 10 > whole.outage_microseconds);
}

std::string ShareText(const ServiceTotal& service) {
  const std::uint64_t per_mille = service.Available() / 1000;
  return absl::StrCat(per_mille / 10, ".", per_mille % 10, " %");
}

std::string LongestText(const ServiceTotal& service) {
  return Rounded(service.longest.length()) + (service.longest.is_open ? " or more" : "");
}

std::string GivenUpText(const ServiceTotal& hop) {
  if (hop.given_up == 0) return "";
  return absl::StrCat("; ", Grouped(hop.given_up), " of ", Count(hop.answered + hop.given_up, "export"), " given up");
}

class ServiceWords {
 public:
  ServiceWords(const sim::Plan& plan, const Summary& summary, const sim::ServiceReport* run)
      : plan_(plan), levels_(summary.levels), run_(run), has_exporters_(!levels_.requests) {}

  [[nodiscard]] LabelledLines Lines() const {
    LabelledLines lines;
    if (!levels_.first_hop || levels_.first_hop->storm_microseconds == 0) return lines;
    AddFirstHop(lines);
    AddLaterHops(lines);
    return lines;
  }

 private:
  // The groups that fared clearly worse than each wider one, and about as badly as each narrower one. The worst is
  // first.
  [[nodiscard]] std::vector<const ServiceTotal*> Sufferers(bool is_first) const {
    std::vector<const ServiceTotal*> groups;
    for (const ServiceTotal& group : levels_.services) {
      const auto stands_for_it = [&](const ServiceTotal* wider) {
        return wider->Contains(group) && !IsClearlyWorse(group, *wider);
      };
      const auto is_worse_part = [&](const ServiceTotal& part) {
        return group.Contains(part) && IsClearlyWorse(part, group);
      };
      if (group.is_first == is_first && HasOutage(group) && std::ranges::none_of(groups, stands_for_it) &&
          std::ranges::none_of(levels_.services, is_worse_part))
        groups.push_back(&group);
    }
    std::ranges::stable_sort(groups, std::greater{}, &ServiceTotal::outage_microseconds);
    return groups;
  }

  // Keeps the worst few, and returns a line that counts the others.
  static LabelledLines Shorten(std::vector<const ServiceTotal*>& groups) {
    constexpr std::size_t kMost = 3;
    if (groups.size() <= kMost) return {};
    const std::size_t others = groups.size() - kMost;
    groups.resize(kMost);
    return {{"", "and " + Count(others, "other group") + "; --format json has all"}};
  }

  // A group has the figures of its worst part, as for the limit.
  [[nodiscard]] const ServiceTotal& WorstPart(const ServiceTotal& group) const {
    const ServiceTotal* worst = &group;
    for (const ServiceTotal& part : levels_.services) {
      if (group.Contains(part) && part.Available() < worst->Available()) worst = &part;
    }
    return *worst;
  }

  // Of many runs, the time at which one outage began says little.
  [[nodiscard]] std::string When(const ServiceTotal& service) const {
    if (run_ == nullptr) return "up to " + LongestText(service);
    return LongestText(service) + " from " + Rounded(service.longest.from);
  }

  [[nodiscard]] std::string Sentence(const ServiceTotal& service) const {
    constexpr std::array kSubjects{"no request succeeded", "no read succeeded", "no write succeeded",
                                   "no query succeeded"};
    const bool is_of_exports = service.kind == RequestKind::kAny && (has_exporters_ || !service.is_first);
    const std::string place = service.is_first ? service.PlaceWords() : "";
    return absl::StrCat(place.empty() ? "" : scenarios::Printable(place.substr(1)) + ", ",
                        is_of_exports ? "no export was accepted" : kSubjects[static_cast<std::size_t>(service.kind)],
                        " for ", When(service));
  }

  // Exporters ask too seldom for a share of 100 % to mean much, so they get a line only after an outage. The first line
  // has the share of the worst group, as the limit does.
  void AddFirstHop(LabelledLines& lines) const {
    const ServiceTotal& worst = *levels_.first_hop;
    std::vector<const ServiceTotal*> groups = Sufferers(true);
    const LabelledLines others = Shorten(groups);
    for (const ServiceTotal* group : groups) {
      const bool is_worst = lines.empty() && !IsClearlyWorse(worst, *group);
      const std::string share = ShareText(is_worst ? worst : *group);
      if (has_exporters_ || !is_worst) {
        lines.emplace_back("outage", Sentence(*group) + "; available " + share);
      } else if (group == &levels_.services.front()) {
        lines.emplace_back("available",
                           share + ", longest outage " + (run_ != nullptr ? When(worst) : LongestText(worst)));
      } else {
        lines.emplace_back("available", share + ", " + Sentence(*group));
      }
    }
    lines.insert(lines.end(), others.begin(), others.end());
    if (has_exporters_) return;
    if (groups.empty()) lines.emplace_back("available", ShareText(worst) + ", no outage");
    if (run_ != nullptr && run_->slow_start > core::Duration{})
      lines.front().second += "; the first answer took " + Seconds(run_->slow_start);
  }

  void AddLaterHops(LabelledLines& lines) const {
    std::vector<const ServiceTotal*> groups = Sufferers(false);
    const LabelledLines others = Shorten(groups);
    std::string label = "downstream";
    std::vector<std::string> flawless;
    for (const ServiceTotal& hop : levels_.services) {
      const auto is_harmed = [&](const ServiceTotal& other) {
        return !other.is_first && other.hop == hop.hop && HasOutage(other);
      };
      const bool is_whole = !hop.is_first && hop.HopWords() == hop.hop;
      if (is_whole && std::ranges::none_of(levels_.services, is_harmed))
        flawless.push_back(scenarios::Printable(hop.hop));
      if (std::ranges::count(groups, &hop) == 0) continue;
      const ServiceTotal& worst = WorstPart(hop);
      lines.emplace_back(std::exchange(label, ""),
                         absl::StrCat(scenarios::Printable(hop.HopWords()), ": available ", ShareText(worst), ", ",
                                      Sentence(worst), GivenUpText(hop)));
    }
    lines.insert(lines.end(), others.begin(), others.end());
    if (!flawless.empty()) lines.emplace_back(label, absl::StrJoin(flawless, ", ") + ": available 100.0 %, no outage");
    if (groups.empty()) return;
    const auto& limit = plan_.downstream_availability;
    lines.emplace_back(
        "", limit ? "expect.downstream_availability requires " + core::FormatPartsPerBillion(limit->parts_per_billion)
                  : "--set expect.downstream_availability=100% makes any such outage a failure");
  }

  const sim::Plan& plan_;
  const LevelTotals& levels_;
  const sim::ServiceReport* run_;
  bool has_exporters_;
};

// ---- delays ------------------------------------------------------------------------------------

// The readings of all spans or requests that one heading has, by their rows: the median, the 99th percentile and the
// longest.
std::vector<std::vector<Reading>> TriplesOf(const std::vector<Reading>& readings, std::string_view prefix) {
  std::vector<std::vector<Reading>> triples;
  for (const Reading& reading : readings) {
    if (!reading.scope.empty() || !reading.figure->name.starts_with(prefix)) continue;
    if (triples.empty() || triples.back().front().figure->grid.row != reading.figure->grid.row) triples.emplace_back();
    triples.back().push_back(reading);
  }
  return triples;
}

// "0.012/1.2/61 s", or "0.012/never/never"
std::string TripleText(const std::vector<Reading>& triple) {
  std::vector<std::string> texts;
  for (std::size_t i = 0; i < triple.size(); ++i) {
    if (triple[i].IsNever()) {
      texts.push_back(ReadingText(triple[i]));
      continue;
    }
    const bool is_last_time = i + 1 == triple.size() || triple[i + 1].IsNever();
    texts.push_back(BriefSeconds(core::Duration(static_cast<std::int64_t>(triple[i].value))) +
                    (is_last_time ? " s" : ""));
  }
  return absl::StrJoin(texts, "/");
}

constexpr const char* kTripleKey = "median/p99/max";

// By the 99th percentiles of all stages together. Null with fewer than two regions.
const sim::SpanDelays::Region* WorstRegion(const sim::SpanDelays& delays) {
  const auto lateness = [](const sim::SpanDelays::Region& region) {
    std::pair<int, core::Duration> sum{};  // of those that are never, and of the others
    for (const sim::Delays& stage : region.stages) {
      const core::Duration delay = stage.Percentile(99);
      if (delay == sim::Delays::kNever) {
        ++sum.first;
      } else {
        sum.second += delay;
      }
    }
    return sum;
  };
  return delays.regions.size() < 2 ? nullptr : &*std::ranges::max_element(delays.regions, {}, lateness);
}

// Spans that a run had no time for are not called lost.
std::string MissingText(const Summary& summary, const std::vector<Reading>& readings) {
  std::vector<std::string> stages;
  for (const Reading& reading : readings) {
    constexpr std::string_view kPrefix = "spans not ";
    if (reading.figure->label.starts_with(kPrefix) && reading.value > 0)
      stages.push_back(Grouped(reading.value) + " not " + std::string(reading.figure->label.substr(kPrefix.size())));
  }
  if (stages.empty()) return "";
  const bool may_have_arrived =
      summary.levels.has_pending_spans || summary.spans.losses.contains({"cluster", "not_returned"});
  return (may_have_arrived ? "spans when the run ended: " : "spans that never arrived: ") + absl::StrJoin(stages, ", ");
}

void AddSlowest(const Summary& summary, const std::string& scope, LabelledLines& lines) {
  if (const std::string text = SlowestText(summary.levels.waits); !text.empty())
    lines.emplace_back("slowest 1 %", scope + text);
}

// The advice is for delays that a user of traces would notice.
std::string DelayLimitText(const sim::Plan& plan, const sim::SpanDelays& delays) {
  constexpr core::Duration kNoticed = std::chrono::seconds(30);
  if (plan.max_delay) return "expect.max_delay allows " + core::FormatDuration(*plan.max_delay);
  if (delays.stages[static_cast<std::size_t>(sim::SpanStage::kStored)].LongestEnded() <= kNoticed) return "";
  return "--set expect.max_delay=" + core::FormatDuration(kNoticed) + " makes a longer delay a failure";
}

// Whether each time is within a tenth of the other's.
bool IsAlike(const std::vector<Reading>& triple, const std::vector<Reading>& other) {
  return std::ranges::equal(triple, other, [](const Reading& a, const Reading& b) {
    return std::max(a.value, b.value) - std::min(a.value, b.value) <= std::min(a.value, b.value) / 10;
  });
}

// The other stages are left out where they only repeat the second. A program shows only that it has acknowledged a
// span.
void AddDelays(const sim::Plan& plan, const Summary& summary, const std::vector<Reading>& readings,
               LabelledLines& lines) {
  std::vector<std::string> stages;
  const std::vector<std::vector<Reading>> triples = TriplesOf(readings, "delay_");
  const std::size_t main = sim::programs::StoresTraces(plan) ? 0 : 1;
  for (std::size_t stage = 0; stage < triples.size(); ++stage) {
    const std::vector<Reading>& triple = triples[stage];
    if (triple.front().is_pending && !plan.max_delay) return;  // the run ended before most spans could arrive
    if (stage != main && main < triples.size() && (main == 0 || IsAlike(triple, triples[main]))) continue;
    stages.push_back(std::string(triple.front().figure->grid.row) + " " + TripleText(triple));
  }
  if (stages.empty()) return;
  const sim::SpanDelays::Region* worst = WorstRegion(*summary.levels.delays);
  lines.emplace_back("delay", absl::StrCat(kTripleKey, ": ", absl::StrJoin(stages, ", "),
                                           worst == nullptr ? "" : "; worst in " + scenarios::Printable(worst->name)));
  const std::string missing = MissingText(summary, readings);
  for (const std::string& line : {missing, DelayLimitText(plan, *summary.levels.delays)}) {
    if (!line.empty()) lines.emplace_back("", line);
  }
  AddSlowest(summary, missing.find("not stored") == std::string::npos ? "" : "of the stored spans: ", lines);
}

// ---- JSON --------------------------------------------------------------------------------------

void WriteDistribution(std::string_view key, const sim::Delays& delays, FieldWriter& out) {
  out.Key(key);
  out.BeginObject();
  out.Whole("count", delays.count());
  out.Whole("not_arrived", delays.never());
  for (const auto& [name, time] :
       {std::pair{"median_ns", delays.Median()}, {"p99_ns", delays.Percentile(99)}, {"longest_ns", delays.Longest()}}) {
    out.Key(name);
    time == sim::Delays::kNever ? out.Null() : out.NumberAsString(time.count());
  }
  out.EndObject();
}

void WriteStages(const sim::SpanDelays::ByStage& stages, FieldWriter& out) {
  for (std::size_t stage = 0; stage < stages.size(); ++stage)
    WriteDistribution(sim::kSpanStageNames[stage], stages[stage], out);
}

void WriteDelays(const sim::SpanDelays& delays, FieldWriter& out) {
  out.Key("delays");
  out.BeginObject();
  WriteStages(delays.stages, out);
  out.Key("regions");
  out.BeginArray();
  for (const sim::SpanDelays::Region& region : delays.regions) {
    out.BeginObject();
    out.Text("region", region.name);
    WriteStages(region.stages, out);
    out.EndObject();
  }
  out.EndArray();
  out.EndObject();
}

void WriteService(const sim::ServiceLevel& level, FieldWriter& out) {
  out.BeginObject();
  out.Text("hop", level.hop);
  out.Flag("first_hop", level.is_first);
  out.Text("requests", sim::kRequestKindNames[static_cast<std::size_t>(level.kind)]);
  if (!level.region.empty()) out.Text("region", level.region);
  if (!level.receiver.empty()) out.Text("receiver", level.receiver);
  if (!level.sender.empty()) out.Text("sender", level.sender);
  out.Key("available_ppm");
  level.is_measured() ? out.NumberAsString(std::uint64_t{level.available_per_billion() / 1000}) : out.Null();
  out.Whole("served", level.answered);
  out.Whole("failed", level.given_up);
  out.Whole("excused", level.excused);
  out.Time("longest_outage_ns", level.Longest().length());
  out.Time("unserved_ns", level.unserved);
  out.Time("unknown_ns", {});
  out.Key("outages");
  out.BeginArray();
  for (const sim::Outage& outage : level.outages) {
    out.BeginObject();
    out.Time("from_ns", outage.from);
    out.Time("until_ns", outage.until);
    if (outage.is_open) out.Flag("open", true);
    out.EndObject();
  }
  out.EndArray();
  if (level.latency.count() > 0) WriteDistribution("latency", level.latency, out);
  out.EndObject();
}

}  // namespace
}  // namespace service_report

LabelledLines DescribeService(const sim::Plan& plan, const Summary& summary, const sim::ServiceReport* run) {
  LabelledLines lines = service_report::ServiceWords(plan, summary, run).Lines();
  for (const std::vector<Reading>& triple : service_report::TriplesOf(ReadingsOf(summary), "latency_")) {
    lines.emplace_back("latency", absl::StrJoin(triple, ", ", [](std::string* text, const Reading& reading) {
                         absl::StrAppend(text, std::string(reading.figure->grid.column), " ", ReadingText(reading));
                       }));
    service_report::AddSlowest(summary, "", lines);
  }
  return lines;
}

LabelledLines DescribeDelays(const sim::Plan& plan, const Summary& summary) {
  const std::vector<Reading> readings = ReadingsOf(summary);
  LabelledLines lines;
  service_report::AddDelays(plan, summary, readings, lines);
  std::vector<std::string> others;
  for (const Reading& reading : readings) {
    if (reading.figure->is_in_brief && reading.value > 0)
      others.push_back(reading.Label() + " " + ReadingText(reading));
  }
  if (!others.empty()) lines.emplace_back("figures", absl::StrJoin(others, "; "));
  return lines;
}

void WriteLevels(const sim::Report& report, FieldWriter& out) {
  if (report.levels && report.levels->delays) service_report::WriteDelays(*report.levels->delays, out);
  if (report.levels) {
    out.Key("services");
    out.BeginArray();
    for (const sim::ServiceLevel& level : report.levels->services) service_report::WriteService(level, out);
    out.EndArray();
    WriteSlowest(report.levels->waits, out);
    WriteToldWait("longest_wait", report, out);
  }
  out.Key("figures");
  out.BeginObject();
  WriteReadings(ReadingsOf(report), out);
  out.EndObject();
}

}  // namespace tools
