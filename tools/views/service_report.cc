#include "tools/views/service_report.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "protocols/core/params.h"
#include "scenarios/format/text.h"
#include "sim/service_levels.h"
#include "tools/comparing/figures.h"
#include "tools/support/number_text.h"
#include "tools/views/figure_report.h"

namespace tools {
namespace service_report {
namespace {

using sim::RequestKind;

// ---- outages -----------------------------------------------------------------------------------

bool HasOutage(const ServiceTotal& service) { return service.longest.length() > core::Duration{}; }

// Callers notice one outage at slightly different times, so a tenth more is no other outage.
bool IsClearlyWorse(const ServiceTotal& part, const ServiceTotal& whole) {
  return HasOutage(part) && (!HasOutage(whole) || part.outage_microseconds / 11 * 10 > whole.outage_microseconds);
}

std::string ShareText(const ServiceTotal& service) {
  const std::uint64_t per_mille = service.Available() / 1000;
  return absl::StrCat(service.unknown_microseconds > 0 && per_mille > 0 ? "at most " : "", per_mille / 10, ".",
                      per_mille % 10, " %");
}

class ServiceWords {
 public:
  ServiceWords(const sim::Plan& plan, const Summary& summary, const sim::ServiceReport* run)
      : plan_(plan), levels_(summary.levels), run_(run), has_exporters_(!levels_.requests) {}

  [[nodiscard]] LabelledLines Lines() const {
    LabelledLines lines;
    if (!levels_.first_hop) return lines;
    if (levels_.waited_microseconds > 0) AddFirstHop(lines);
    AddRegions(lines);
    AddLaterHops(lines);
    return lines;
  }

 private:
  // The kinds of request that fared clearly worse than all requests of these callers, the worst first.
  [[nodiscard]] std::vector<const ServiceTotal*> KindsWorseThan(const ServiceTotal& all) const {
    std::vector<const ServiceTotal*> kinds;
    for (const ServiceTotal& kind : levels_.services) {
      if (kind.is_first && kind.region == all.region && kind.kind != RequestKind::kAny && IsClearlyWorse(kind, all))
        kinds.push_back(&kind);
    }
    std::ranges::stable_sort(kinds, std::greater{}, &ServiceTotal::outage_microseconds);
    return kinds;
  }

  // Of many runs, the time at which one outage began says little.
  [[nodiscard]] std::string When(const ServiceTotal& service) const {
    if (run_ == nullptr) return "up to " + Rounded(service.longest.length());
    return Seconds(service.longest.length()) + " from " + Seconds(service.longest.from);
  }

  [[nodiscard]] std::string Sentence(const ServiceTotal& service) const {
    constexpr std::array kSubjects{"no request succeeded", "no read succeeded", "no write succeeded"};
    const bool is_of_exports = has_exporters_ || !service.is_first;
    return absl::StrCat(is_of_exports ? "no export was accepted" : kSubjects[static_cast<std::size_t>(service.kind)],
                        " for ", When(service));
  }

  // Exporters ask too seldom for a share of 100 % to mean much, so they get the line only after an outage.
  void AddFirstHop(LabelledLines& lines) const {
    const ServiceTotal& hop = *levels_.first_hop;
    if (has_exporters_) {
      if (HasOutage(hop)) lines.emplace_back("outage", Sentence(hop) + "; available " + ShareText(hop));
      return;
    }
    std::vector<const ServiceTotal*> kinds;
    if (!levels_.services.empty()) kinds = KindsWorseThan(levels_.services.front());
    const bool is_unknown = hop.unknown_microseconds > 0 && hop.Available() >= 1000;
    std::string text = ShareText(hop);
    if (!kinds.empty()) {
      text += ", " + Sentence(*kinds.front());
    } else if (HasOutage(hop)) {
      text += ", longest outage " + (run_ != nullptr ? When(hop) : Rounded(hop.longest.length()));
    } else if (!is_unknown) {
      text += ", no outage";
    }
    if (is_unknown) {
      const core::Duration unknown = std::chrono::microseconds(hop.unknown_microseconds);
      absl::StrAppend(&text, "; for ", HasOutage(hop) ? "another " : "", Rounded(unknown),
                      " all clients waited, which may hide an outage");
    } else if (run_ != nullptr && run_->slow_start > core::Duration{}) {
      text += "; the first answer took " + Seconds(run_->slow_start);
    }
    lines.emplace_back("available", text);
    if (kinds.size() > 1) lines.emplace_back("", ShareText(*kinds.back()) + ", " + Sentence(*kinds.back()));
  }

  void AddRegions(LabelledLines& lines) const {
    for (const ServiceTotal& region : levels_.services) {
      if (!region.is_first || region.region.empty() || region.kind != RequestKind::kAny) continue;
      const std::vector<const ServiceTotal*> kinds = KindsWorseThan(region);
      const ServiceTotal& worst = kinds.empty() ? region : *kinds.front();
      if (!IsClearlyWorse(worst, *levels_.first_hop)) continue;
      lines.emplace_back("outage", absl::StrCat("in ", scenarios::Printable(worst.region), ", ", Sentence(worst),
                                                "; available ", ShareText(worst)));
    }
  }

  void AddLaterHops(LabelledLines& lines) const {
    std::vector<std::string> names;
    bool is_flawless = true;
    for (const ServiceTotal& hop : levels_.services) {
      if (hop.is_first) continue;
      is_flawless &= !HasOutage(hop) && hop.unknown_microseconds == 0;
      if (hop.region.empty()) names.push_back(scenarios::Printable(hop.hop));
    }
    if (names.empty()) return;
    if (is_flawless) {
      lines.emplace_back("downstream", absl::StrJoin(names, ", ") + ": available 100.0 %, no outage");
    } else {
      AddEachLaterHop(lines);
    }
  }

  void AddEachLaterHop(LabelledLines& lines) const {
    std::string label = "downstream";
    bool has_outage = false;
    const ServiceTotal* whole = nullptr;  // it precedes its regions
    for (const ServiceTotal& hop : levels_.services) {
      if (hop.is_first) continue;
      if (hop.region.empty()) {
        whole = &hop;
        has_outage |= HasOutage(hop);
      } else if (whole == nullptr || !IsClearlyWorse(hop, *whole)) {
        continue;
      }
      const std::string senders = hop.region.empty() ? "" : " from " + hop.region;
      lines.emplace_back(std::exchange(label, ""),
                         absl::StrCat(scenarios::Printable(hop.hop + senders), ": available ", ShareText(hop), ", ",
                                      HasOutage(hop) ? Sentence(hop) : "no outage"));
    }
    if (!has_outage) return;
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

// The advice is for delays that a user of traces would notice.
std::string DelayLimitText(const sim::Plan& plan, const sim::SpanDelays& delays) {
  constexpr core::Duration kNoticed = std::chrono::seconds(30);
  if (plan.max_delay) return "expect.max_delay allows " + core::FormatDuration(*plan.max_delay);
  if (delays.stages[static_cast<std::size_t>(sim::SpanStage::kStored)].LongestEnded() <= kNoticed) return "";
  return "--set expect.max_delay=" + core::FormatDuration(kNoticed) + " makes a longer delay a failure";
}

void AddDelays(const sim::Plan& plan, const Summary& summary, const std::vector<Reading>& readings,
               LabelledLines& lines) {
  std::vector<std::string> stages;
  for (const std::vector<Reading>& triple : TriplesOf(readings, "delay_")) {
    if (triple.front().is_pending && !plan.max_delay) return;  // the run ended before most spans could arrive
    stages.push_back(std::string(triple.front().figure->grid.row) + " " + TripleText(triple));
  }
  if (stages.empty()) return;
  const sim::SpanDelays::Region* worst = WorstRegion(*summary.levels.delays);
  lines.emplace_back("delay", absl::StrCat(kTripleKey, ": ", absl::StrJoin(stages, ", "),
                                           worst == nullptr ? "" : "; worst in " + scenarios::Printable(worst->name)));
  for (const std::string& line : {MissingText(summary, readings), DelayLimitText(plan, *summary.levels.delays)}) {
    if (!line.empty()) lines.emplace_back("", line);
  }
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
  out.Whole("available_ppm", level.available_per_billion() / 1000);
  out.Time("longest_outage_ns", level.Longest().length());
  out.Time("unserved_ns", level.unserved);
  out.Time("unknown_ns", level.unknown);
  out.Key("outages");
  out.BeginArray();
  for (const sim::Outage& outage : level.outages) {
    out.BeginObject();
    out.Time("from_ns", outage.from);
    out.Time("until_ns", outage.until);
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
  }
  out.Key("figures");
  out.BeginObject();
  WriteReadings(ReadingsOf(report), out);
  out.EndObject();
}

}  // namespace tools
