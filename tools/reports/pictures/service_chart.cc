#include "tools/reports/pictures/service_chart.h"

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "tools/support/number_text.h"

namespace tools {
namespace {

class ServiceCharter {
 public:
  explicit ServiceCharter(const Picture& picture) : chart_{picture.about} {
    for (const PicturedRun& pictured : picture.runs) {
      if (!pictured.service) continue;
      const RunService& run = runs_.emplace_back(*pictured.service);
      last_activity_ = std::max(last_activity_, run.end);
      // A backlog that drains after the fault phase needs a margin, to be seen at zero.
      chart_.end = std::max(chart_.end, run.end > run.storm ? run.end + (run.end / kMarginsInRun) : run.end);
      chart_.columns.push_back(ColumnOf(pictured.name, run));
    }
    for (RunService& run : runs_) {
      run.ExtendTo(chart_.end, RunService::kMostSteps / std::min<std::size_t>(runs_.size(), 2));  // columns are narrow
      if (run.regions.size() <= std::max<std::size_t>(chart_.regions.size(), 1)) continue;
      chart_.regions.clear();
      for (const Region& region : run.regions) chart_.regions.push_back(region.name);
    }
    chart_.step = runs_.front().step;
    // A few late spans must not squeeze the rest into a corner.
    constexpr std::int64_t kFewestSteps = 40;
    core::Duration enough = chart_.step * kFewestSteps;
    for (const RunService& run : runs_) {
      enough = std::max({enough, run.storm + run.storm / 2, run.violation ? run.violation->time : core::Duration{}});
    }
    chart_.end = std::min(chart_.end, enough);
  }

  ServiceChart Chart() && {
    AddRow({Kind::kFaults, "Faults", ""}, FaultLanes);
    if (!Any(&RunService::has_load)) {
      chart_.notes = {"No span ended and no request was made, so there is no service to show."};
      return std::move(chart_);
    }
    const bool has_spans = Any(&RunService::has_spans);
    has_spans ? AddDelaysOfSpans() : AddLatencies();
    AddBacklog(has_spans ? "spans that have ended, and that no node of the backend has yet" : "requests that wait");
    AddLosses();
    AddFailures(Attempts());
    AddRow({Kind::kOutages, "Outages", ""}, [this](const RunService& run) { return OutageLanes(run); });
    AddNotes(has_spans ? "A span is drawn at its end" : "A request is drawn at its start");
    return std::move(chart_);
  }

 private:
  using Kind = ServiceChart::Row::Kind;
  using Point = ServiceChart::Point;
  using Region = RunService::Region;
  using Row = ServiceChart::Row;
  using Series = ServiceChart::Series;
  using Step = RunService::Step;
  static constexpr std::size_t kMostLanes = RunService::kMostLanes;
  static constexpr std::int64_t kMarginsInRun = 20;

  static ServiceChart::Column ColumnOf(const std::string& name, const RunService& run) {
    ServiceChart::Column column{name};
    if (run.violation) {
      column.violated_at = run.violation->time;
      column.warnings.push_back("✕ " + run.violation->monitor + " at " + ChartTime(run.violation->time));
    }
    if (run.vanished > 0) column.warnings.push_back(Count(run.vanished, "stored span") + " lost again");
    return column;
  }

  // --- delays ---

  static bool HasReplicas(const RunService& run) { return run.levels.delays && run.levels.delays->has_replicas; }

  void AddDelaysOfSpans() {
    const auto add = [this](sim::SpanStage stage, const char* title, const char* until) {
      const auto i = static_cast<std::size_t>(stage);
      AddRowOfRegions({Kind::kDelays, title, absl::StrCat("from a span's end until ", until), {}, "never"},
                      [this, i, stage](const RunService& run, const Region& region) {
                        if (stage == sim::SpanStage::kEverywhere && !HasReplicas(run)) return Series{};
                        const auto delays_of = [i](const Step& step) -> const sim::Delays& { return step.spans[i]; };
                        return DelaySeries(region, delays_of, "never", region.pending[i]);
                      });
    };
    const bool has_replicas = Any(HasReplicas);
    add(sim::SpanStage::kAcknowledged, "Delay until acknowledged", "its application has the acknowledgement");
    // A cluster that takes the exports itself stores a span about when it acknowledges it.
    if (!has_replicas || Any(&RunService::has_later_hops))
      add(sim::SpanStage::kStored, "Delay until stored", "the backend has it");
    if (!has_replicas) return;
    add(sim::SpanStage::kEverywhere, "Delay until on all nodes",
        chart_.regions.empty() ? "every healthy node has it" : "every healthy node of every region has it");
  }

  void AddLatencies() {
    const auto add = [this](sim::RequestKind kind, const std::string& requests) {
      const auto delays_of = [kind](const Step& step) -> const sim::Delays& {
        return step.requests[static_cast<std::size_t>(kind)];
      };
      AddRowOfRegions(
          {Kind::kDelays, "Latency of " + requests, "from a request until its answer", {}, "failed"},
          [&](const RunService& /*run*/, const Region& region) { return DelaySeries(region, delays_of, "failed", 0); });
      DropIfEmpty();
    };
    add(sim::RequestKind::kRead, "reads");
    add(sim::RequestKind::kWrite, "writes");
    add(sim::RequestKind::kAny, chart_.rows.size() > 1 ? "other requests" : "requests");
  }

  Series DelaySeries(const Region& region, const auto& delays_of, const char* never, std::uint64_t pending) {
    Series series;
    sim::Delays all;
    for (const Step& step : region.steps) {
      const sim::Delays& delays = delays_of(step);
      all.Add(delays);
      series.points.emplace_back();
      if (delays.count() > 0)
        series.points.back() = Point{delays.Median().count(), delays.LongestEnded().count(), delays.never() > 0};
    }
    has_never_ |= all.never() > 0;
    const auto say = [&series](const std::string& part) {
      absl::StrAppend(&series.label, series.label.empty() ? "" : ", ", part);
    };
    if (all.never() > pending) say(absl::StrCat(Grouped(all.never() - pending), " ", never));
    if (pending > 0) say(Grouped(pending) + " still waiting");
    if (all.count() > all.never()) say((all.never() > 0 ? "others up to " : "up to ") + ChartTime(all.LongestEnded()));
    return series;
  }

  // --- amounts ---

  void AddBacklog(const std::string& explanation) {
    AddRowOfRegions({Kind::kLevels, "Backlog", explanation}, [](const RunService& run, const Region& region) {
      Series series;
      std::int64_t peak = 0;
      for (const std::int64_t mean : run.BacklogOf(region)) {
        series.points.emplace_back(Point{mean, mean});
        peak = std::max(peak, mean);
      }
      if (peak > 0)
        series.label = peak < 1000 ? "below 1" : "up to " + Grouped(static_cast<std::uint64_t>(peak + 500) / 1000);
      return series;
    });
  }

  void AddLosses() {
    AddCounts("Lost spans", "those that never reach the backend, in each step", "lost",
              [](const Step& step) { return step.lost; });
    DropIfEmpty();
    if (chart_.rows.back().kind == Kind::kCounts) chart_.rows.end()[-2].explanation += ", without the lost ones";
  }

  void AddFailures(const std::string& attempts) {
    std::set<RunService::Hop> hops;
    for (const RunService& run : runs_) {
      for (const Region& region : run.regions) {
        for (const Step& step : region.steps) {
          for (const auto& [hop, count] : step.failures) hops.insert(hop);
        }
      }
    }
    if (hops.empty()) chart_.rows.push_back({Kind::kCounts, "Failed " + attempts, "none"});
    for (const RunService::Hop& hop : hops) {
      AddCounts("Failed " + attempts + ReceiversOf(hop.receivers), "refused or timed out, in each step", "failed",
                [&hop](const Step& step) { return step.failures.contains(hop) ? step.failures.at(hop) : 0; });
    }
  }

  void AddCounts(const std::string& title, const char* explanation, const char* verb, const auto& count_of) {
    AddRowOfRegions({Kind::kCounts, title, explanation}, [&](const RunService& /*run*/, const Region& region) {
      Series series;
      std::uint64_t total = 0;
      for (const Step& step : region.steps) {
        const auto thousandths = static_cast<std::int64_t>(count_of(step)) * 1000;
        series.points.emplace_back(Point{thousandths, thousandths});
        total += count_of(step);
      }
      if (total > 0) series.label = absl::StrCat(Grouped(total), " ", verb);
      return series;
    });
  }

  // --- periods ---

  static std::vector<Series> FaultLanes(const RunService& run) {
    std::vector<Series> lanes;
    for (const RunService::Fault& fault : run.faults) {
      if (lanes.size() == kMostLanes) {
        lanes.back().label = Count(run.faults.size() - kMostLanes + 1, "other kind");
        lanes.back().periods.insert(lanes.back().periods.end(), fault.windows.begin(), fault.windows.end());
        continue;
      }
      std::string label = absl::StrReplaceAll(fault.kind, {{"_", " "}});
      if (!fault.victims.empty()) absl::StrAppend(&label, " of ", fault.victims);
      if (fault.windows.size() > 1) {
        absl::StrAppend(&label, ", ", Count(fault.windows.size(), "time"));
      } else if (fault.windows.front().length().count() > 0) {
        absl::StrAppend(&label, ", for ", ChartTime(fault.windows.front().length()));
      }
      lanes.push_back({.label = label, .periods = fault.windows});
    }
    return lanes;
  }

  // The levels with the most time in outages. A level is left out if a wider one has nearly the same outages.
  [[nodiscard]] std::vector<Series> OutageLanes(const RunService& run) const {
    std::vector<const sim::ServiceLevel*> levels;
    for (const sim::ServiceLevel& level : run.levels.services) {
      const auto repeats = [&level](const sim::ServiceLevel& wider) { return Repeats(level, wider); };
      if (!level.outages.empty() && std::ranges::none_of(run.levels.services, repeats)) levels.push_back(&level);
    }
    std::ranges::stable_sort(levels, std::greater{}, [](const sim::ServiceLevel* level) { return TotalOf(*level); });
    std::vector<Series> lanes;
    for (const sim::ServiceLevel* level : levels) {
      if (lanes.size() < kMostLanes) lanes.push_back(OutageLane(*level));
    }
    return lanes;
  }

  [[nodiscard]] Series OutageLane(const sim::ServiceLevel& level) const {
    Series lane{.periods = level.outages};
    if (level.kind == sim::RequestKind::kAny) {
      lane.label = Attempts() + ReceiversOf(level.hop);
      if (!level.receiver.empty() || !level.sender.empty()) lane.label = Attempts() + " to " + level.HopWords();
    } else {
      lane.label = sim::kRequestKindNames[static_cast<std::size_t>(level.kind)];
    }
    if (!level.region.empty() && !chart_.regions.empty()) {
      lane.label = level.region + ": " + lane.label;
      const auto place =
          static_cast<std::size_t>(std::ranges::find(chart_.regions, level.region) - chart_.regions.begin());
      lane.region = std::min(place, chart_.regions.size() - 1);
    }
    absl::StrAppend(&lane.label, " unserved for ", ChartTime(TotalOf(level)));
    if (level.outages.size() > 1 && runs_.size() <= 2)  // further columns leave no room
      absl::StrAppend(&lane.label, ", in ", Count(level.outages.size(), "outage"));
    return lane;
  }

  // An outage of the wider level is also one of the narrower, so their totals tell whether they differ.
  static bool Repeats(const sim::ServiceLevel& level, const sim::ServiceLevel& wider) {
    const bool is_wider = &wider != &level && wider.Contains(level);
    return is_wider && TotalOf(level) - TotalOf(wider) <= TotalOf(level) / (level.sender == wider.sender ? 10 : 2);
  }

  static core::Duration TotalOf(const sim::ServiceLevel& level) {
    core::Duration total{};
    for (const sim::Outage& outage : level.outages) total += outage.length();
    return total;
  }

  // --- rows ---

  void AddNotes(const char* placement) {
    chart_.notes = {absl::StrCat(placement, ", in steps of ", ChartTime(chart_.step),
                                 ". A delay's line is the median, and its shade reaches the longest.")};
    if (has_never_)
      chart_.notes.emplace_back(
          "A dot at the top marks a step with failures or losses. With a column, they are its majority.");
    if (chart_.end < last_activity_)
      chart_.notes.push_back("The figures count everything up to the last activity, at " + ChartTime(last_activity_) +
                             ".");
  }

  [[nodiscard]] std::string Attempts() const { return Any(&RunService::has_spans) ? "exports" : "requests"; }
  // Only a run with several hops names them.
  [[nodiscard]] std::string ReceiversOf(const std::string& hop) const {
    return Any(&RunService::has_later_hops) ? " to " + hop : "";
  }

  void AddRow(Row row, const auto& panel_of) {
    for (const RunService& run : runs_) row.panels.push_back(panel_of(run));
    if (std::ranges::all_of(row.panels, &std::vector<Series>::empty)) row = {row.kind, row.title, "none"};
    chart_.rows.push_back(std::move(row));
  }

  // A series without a label is left out.
  void AddRowOfRegions(Row row, const auto& series_of) {
    AddRow(std::move(row), [&](const RunService& run) {
      std::vector<Series> panel;
      for (std::size_t i = 0; i < run.regions.size(); ++i) {
        Series series = series_of(run, run.regions[i]);
        if (series.label.empty()) continue;
        if (run.regions.size() > 1) {
          series.region = i;
          series.label.insert(0, run.regions[i].name + ": ");
        }
        panel.push_back(std::move(series));
      }
      return panel;
    });
  }

  void DropIfEmpty() {
    if (chart_.rows.back().panels.empty()) chart_.rows.pop_back();
  }

  [[nodiscard]] bool Any(const auto& holds) const { return std::ranges::any_of(runs_, holds); }

  std::vector<RunService> runs_;
  ServiceChart chart_;
  core::Duration last_activity_{};
  bool has_never_ = false;
};

}  // namespace

bool HasService(const Picture& picture) {
  return std::ranges::any_of(picture.runs,
                             [](const PicturedRun& run) { return run.service && run.service->has_load(); });
}

ServiceChart ChartOfService(const Picture& picture) { return ServiceCharter(picture).Chart(); }

std::string ChartTime(core::Duration time) {
  using namespace std::chrono_literals;
  struct Unit {
    core::Duration length, from;
    const char* name;
  };
  static constexpr std::array<Unit, 6> kUnits{{{1h, 3h, " h"},
                                               {1min, 1001s, " min"},
                                               {1s, 999'500us, " s"},
                                               {1ms, 999'500ns, " ms"},
                                               {1us, 1us, " µs"},
                                               {1ns, 0ns, " ns"}}};
  if (time.count() <= 0) return "0 s";
  if (time % 1h == 0s) return Grouped(static_cast<std::uint64_t>(time / 1h)) + " h";
  const Unit& unit = *std::ranges::find_if(kUnits, [time](const Unit& one) { return time >= one.from; });
  const __int128 length = unit.length.count();
  const auto tenths = static_cast<std::int64_t>((__int128{time.count()} * 10 + length / 2) / length);
  if (tenths < 100 && tenths % 10 != 0) return absl::StrCat(tenths / 10, ".", tenths % 10, unit.name);
  return Grouped(static_cast<std::uint64_t>((time.count() + length / 2) / length)) + unit.name;
}

}  // namespace tools
