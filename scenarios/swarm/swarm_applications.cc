#include "scenarios/swarm/swarm_applications.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <string>

#include "protocols/core/params.h"
#include "scenarios/swarm/swarm_fault_parts.h"

namespace scenarios {
namespace {

class Applications {
 public:
  using Duration = core::Duration;
  using Fault = faultline::scenarios::Fault;

  Applications(core::Chooser& chooser, const StormConditions& conditions, const Scenario& given, Scenario& scenario)
      : draw_(chooser, "applications"), conditions_(conditions), given_(given), scenario_(scenario) {}

  // Exporters that give up soon could lose every span in an ordinary storm, and the run would show nothing. So they get
  // a mild storm of their own.
  void Draw(core::Chooser& chooser) {
    const bool may_lose = given_.expect().max_dropped().empty();
    const bool is_direct = may_lose && scenario_.traces().tiers().empty();
    const bool is_open = is_direct && given_.traces().exporter().like().empty();
    if (draw_.Chance(30) && is_open && HasManyRequests()) {
      DrawImpatience(*scenario_.mutable_traces()->mutable_exporter());
    } else {
      DrawFaults(chooser, conditions_, scenario_);
      DrawFaultsOutsideCluster(chooser, conditions_, scenario_);
    }
    if (draw_.Chance(15) && scenario_.traces().generated().services() > 1) {
      const char* const mode = draw_.OneOf(std::array{"strip", "truncate", "parent", "tracestate"});
      Fault& damage = AddRecurring("header_damage", "application");
      SetFaultParameter("mode", mode, damage);
      if (Stream part(chooser, "partial damage"); part.Chance(25)) {
        SetFaultParameter("chance", "50%", damage);
        SetFaultParameter("direction", part.OneOf(std::array{"in", "out"}), damage);
      }
    }
    TightenSkew();
    if (draw_.Chance(35) && may_lose) DrawRestarts();
    if (draw_.Chance(25) && is_direct) DrawRefusals();
    if (draw_.Chance(30) && is_open) DrawSizes(*scenario_.mutable_traces()->mutable_exporter());
  }

 private:
  // Drawn tiers exclude kinds of faults only to protect their own nodes.
  Fault& Add(const char* kind, const char* target) {
    Fault& fault = AllowsFault(given_, kind) ? *scenario_.add_faults() : left_out_;
    fault.set_kind(kind);
    fault.add_targets(target);
    return fault;
  }
  Fault& AddRecurring(const char* kind, const char* target) {
    const Duration every =
        std::max<Duration>(draw_.Length(conditions_.storm / 10, conditions_.storm / 2), std::chrono::milliseconds(2));
    Fault& fault = Add(kind, target);
    fault.set_every(RangeText(every / 2, 2 * every));
    fault.set_lasts(RangeText(every / 20, every / 2));
    return fault;
  }

  // They spare the end of the storm, whose spans may be the only ones that arrive.
  void DrawRestarts() {
    constexpr int kRestarts = 4;
    const Duration slot = conditions_.storm / (kRestarts + 3);
    for (int number = 1; number <= kRestarts; ++number) {
      Fault& fault = Add(draw_.Chance(40) ? "crash" : "shutdown", "application");
      const Duration lasts = draw_.Length(slot / 20, slot);
      fault.set_at(core::FormatDuration(Rounded(number * slot)));
      fault.set_lasts(core::FormatDuration(lasts));
      if (fault.kind() == "shutdown")
        SetFaultParameter("deadline", core::FormatDuration(draw_.Length(lasts / 10, lasts)), fault);
    }
  }

  void DrawRefusals() {
    Fault& fault = AddRecurring("export_refusal", draw_.Chance(50) ? "any" : "all");
    const Duration wait = draw_.Length(conditions_.timeout / 10, 2 * conditions_.timeout);
    if (draw_.Chance(35)) return SetFaultParameter("answer", "permanent", fault);
    SetFaultParameter("retry_after", core::FormatDuration(wait), fault);
  }

  [[nodiscard]] bool HasManyRequests() const {
    constexpr int kMany = 12;
    const auto every = core::ParseBetween(scenario_.traces().generated().every());
    return every.ok() && kMany * std::max(every->max, conditions_.timeout) <= conditions_.storm;
  }

  void DrawImpatience(faultline::scenarios::Exporter& exporter) {
    const Duration timeout = std::min<Duration>(core::ParseDuration(exporter.timeout()).value_or(conditions_.timeout),
                                                std::chrono::hours(1));
    const std::string limit = core::FormatDuration(draw_.Length(timeout, 4 * timeout));
    draw_.Chance(50) ? exporter.set_give_up(limit) : exporter.set_deadline(limit);
    exporter.MergeFrom(given_.traces().exporter());
    if (draw_.Chance(30)) return DrawRefusals();
    AddRecurring(draw_.Chance(50) ? "crash" : "pause", "all");
  }

  // The queue holds one to three batches exactly.
  void DrawSizes(faultline::scenarios::Exporter& exporter) {
    if (given_.traces().exporter().max_queue() != 0 || given_.traces().exporter().max_batch() != 0) return;
    exporter.set_max_batch(static_cast<std::uint32_t>(draw_.Magnitude(2, 32)));
    exporter.set_max_queue(exporter.max_batch() * static_cast<std::uint32_t>(1 + draw_(3)));
  }

  // An assembler's tolerance is closest to failing just above the largest skew that the clocks can have.
  void TightenSkew() {
    const auto moves_clocks = [](const Fault& fault) {
      return fault.kind().starts_with("clock_") || fault.kind() == "leap_second" || fault.kind() == "vm_pause";
    };
    if (!given_.traces().tiers().empty() || std::ranges::any_of(scenario_.faults(), moves_clocks)) return;
    const faultline::scenarios::Clock& clock = scenario_.cluster().clock();
    const std::int64_t seconds = std::chrono::ceil<std::chrono::seconds>(2 * conditions_.storm).count();
    const Duration drift{seconds * core::ParsePartsPerBillion(clock.drift()).value_or(0)};
    const Duration skew =
        2 * (core::ParseDuration(clock.offset()).value_or(Duration{}) + drift) + std::chrono::milliseconds(1);
    for (auto& tier : *scenario_.mutable_traces()->mutable_tiers()) {
      if (tier.has_assemble() && skew < std::chrono::minutes(1))
        tier.mutable_assemble()->set_max_clock_skew(core::FormatDuration(skew));
    }
  }

  Stream draw_;
  const StormConditions& conditions_;
  const Scenario& given_;
  Scenario& scenario_;
  Fault left_out_;
};

}  // namespace

// Given tiers or a limit on losses may rely on the number and the size of the spans.
void DrawSpanForms(core::Chooser& chooser, const Scenario& given, Scenario& scenario) {
  const bool has_fixed_tiers = !given.traces().tiers().empty() && !given.swarm().explore();
  if (!scenario.traces().has_generated() || has_fixed_tiers || !given.expect().max_dropped().empty()) return;
  Stream draw(chooser, "span forms");
  faultline::scenarios::Generated& generated = *scenario.mutable_traces()->mutable_generated();
  if (draw.Chance(25)) generated.set_rich(true);
  if (draw.Chance(50) && generated.failed_traces().empty()) generated.set_failed_traces("30%");
  if (scenario.swarm().tiers()) return;  // they draw the rest
  if (draw.Chance(10)) generated.set_early_reports(true);
  if (draw.Chance(10)) generated.set_shared_ids(true);
}

void DrawStormWithApplications(core::Chooser& chooser, const StormConditions& conditions, const Scenario& given,
                               Scenario& scenario) {
  Applications(chooser, conditions, given, scenario).Draw(chooser);
}

}  // namespace scenarios
