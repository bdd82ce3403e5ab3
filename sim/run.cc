#include "sim/run.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>

#include "protocols/core/check.h"
#include "protocols/core/quorum.h"
#include "sim/engine/node_crash.h"
#include "sim/engine/world.h"
#include "sim/faults/fault_notes.h"
#include "sim/observers/breakpoint.h"
#include "sim/observers/span_search.h"
#include "sim/observers/timeline_recorder.h"
#include "sim/observers/trail.h"
#include "sim/results/service_levels.h"

namespace sim {
namespace internal {

std::vector<FaultReport> ReportFaults(const std::vector<ActiveFault>& windows, const Physics& physics) {
  std::map<std::uint32_t, FaultReport> by_kind;  // kinds are sorted by name
  for (const ActiveFault& active : windows) {
    const FaultKind& kind = *FaultKinds()[active.kind];
    FaultReport& report = by_kind[active.kind];
    report.kind = kind.name;
    report.windows += active.HasCome(physics.now);
    for (std::size_t reason = 0; reason < active.tally.size(); ++reason) {
      report.reasons[std::string(kind.reasons[reason])] += active.tally[reason];
    }
  }
  std::vector<FaultReport> reports;
  for (auto& [kind, report] : by_kind) {
    report.effects = physics.effects[kind];
    report.spared = physics.spared[kind];
    if (kind == physics.fault_points.kind())
      report.reasons.insert(physics.fault_points.taken().begin(), physics.fault_points.taken().end());
    reports.push_back(std::move(report));
  }
  return reports;
}

std::vector<FaultWindow> ReportWindows(const std::vector<ActiveFault>& windows, core::Duration now) {
  std::vector<FaultWindow> reports;
  reports.reserve(windows.size());
  for (const ActiveFault& active : windows) {
    if (!active.HasCome(core::TrueTime{now})) continue;
    FaultWindow& report = reports.emplace_back(active.window);
    if (active.before.empty()) continue;
    report.nodes = active.before;
    for (const core::NodeId victim : active.window.nodes) {
      if (std::find(report.nodes.begin(), report.nodes.end(), victim) == report.nodes.end())
        report.nodes.push_back(victim);
    }
  }
  return reports;
}

namespace {

std::vector<CoverageCell> ReportCoverage(const Physics& physics) {
  std::vector<CoverageCell> cells;
  const std::vector<const FaultKind*>& kinds = FaultKinds();
  for (std::uint32_t kind = 0; kind < kinds.size(); ++kind) {
    for (std::size_t role = 0; role < kRoleNames.size(); ++role) {
      for (std::size_t phase = 0; phase < kPhaseNames.size(); ++phase) {
        const std::size_t at = Physics::StruckAt(kind, static_cast<Role>(role), static_cast<Phase>(phase));
        if (physics.struck[at] == 0) continue;
        cells.push_back({std::string(kinds[kind]->name), kRoleNames[role], kPhaseNames[phase], physics.struck[at]});
      }
    }
  }
  for (const auto& [cell, victims] : physics.own_states.struck) {
    const auto& [kind, state, phase] = cell;
    cells.push_back({std::string(kinds[kind]->name), state, phase, victims});
  }
  return cells;
}

void ReportDisks(const Physics& physics, const Plan& plan, bool coreless, Report& report) {
  const auto add = [&report](const Disk& disk) {
    const DiskCounts& counts = disk.counts();
    report.disk.syncs += counts.syncs;
    report.disk.lost += counts.lost;
    report.disk.torn += counts.torn;
    report.disk.failed += counts.failed;
    report.disk.damaged += counts.damaged;
    report.disk.found += counts.found;
    report.disk.spared += counts.spared;
  };
  for (const Disk& disk : physics.disks) add(disk);
  for (const FileDisk& file : physics.files) add(file.disk);
  for (const Process& process : physics.processes) report.halted += process.halted;
  if (!coreless) return;
  report.excused = physics.owes_service ? "no service is owed without the disks of" : "no majority has an intact disk:";
  if (!physics.owes_service && !plan.elects && physics.quorum > core::Majority(physics.members)) {
    report.excused = core::Texts("with these settings, ", physics.quorum, " of ", physics.members,
                                 " disks must be intact, to keep each write and to acknowledge new ones; damaged:");
  }
  for (std::uint32_t node = 0; node < physics.members; ++node) {
    if (!physics.Intact(node)) report.excused += " n" + std::to_string(node);
  }
  report.excused += " (injected)";
}

// The digest includes the position of a window, unless its trigger recurs (engine.cc).
std::vector<std::pair<std::uint32_t, FaultWindow>> ReportAwaited(const Engine& engine) {
  std::vector<std::pair<std::uint32_t, FaultWindow>> awaited;
  std::uint32_t looked_at = 0;
  for (const ActiveFault& active : engine.windows()) {
    const bool recurs = active.window.when && active.window.when->since != core::Duration{};
    if (recurs || !active.HasCome(engine.physics().now)) continue;
    for (; looked_at < active.slot; ++looked_at) {
      const ActiveFault& earlier = engine.windows()[looked_at];
      if (!earlier.HasCome(engine.physics().now)) awaited.emplace_back(looked_at, earlier.window);
    }
  }
  return awaited;
}

void ReportEngine(const Engine& engine, const Plan& plan, Report& report) {
  const Physics& physics = engine.physics();
  report.scenario = plan.name;
  report.digest = engine.digest().state.Finished();
  report.events = engine.events();
  report.simulated = engine.now();
  report.messages = physics.network.counts();
  ReportDisks(physics, plan, engine.coreless(), report);
  if (plan.workload.clients > 0) report.requests = engine.requests();
  if (plan.workload.clients > 0 || plan.ask_again != core::Duration{}) {
    report.levels = std::make_shared<ServiceLevels>();
    report.service = engine.MeasureService(*report.levels);
  }
  report.faults = ReportFaults(engine.windows(), physics);
  report.coverage = ReportCoverage(physics);
  report.windows = ReportWindows(engine.windows(), engine.now());
  report.ladder = engine.digest().Ladder(engine.events(), engine.now());
  report.sent = engine.SentRequests();
  report.notes = NotesOnFaults(plan, engine);
  report.typed_faults = engine.typed_faults();
  MarkWithheld(plan, engine, report.typed_faults);
  report.exhausted_events = engine.events() >= plan.max_events && engine.cut_short().empty();
  report.behind = engine.behind();
  if (plan.exports.applications > 0 && plan.knows_convergence) report.spread_broken = engine.BrokenForSpread();
  report.beyond_promise = engine.promise().exceeded_at();
  report.needed_lossless_phase = engine.has_stopped_losing();
  if (!plan.independent_windows) report.awaited = ReportAwaited(engine);
}

// The plan's caveats of one kind about this monitor, each after "; ".
std::string CaveatsOn(const std::string& monitor, Caveat::Kind kind, const Plan& plan) {
  std::string text;
  for (const Caveat& caveat : plan.caveats) {
    if (caveat.kind == kind && std::ranges::count(caveat.monitors, monitor) > 0) text += "; " + caveat.text;
  }
  return text;
}

void ReportCaveats(const Plan& plan, MonitorReport& monitor) {
  if (monitor.outcome == Outcome::kViolated || monitor.undecided)
    monitor.explanation += CaveatsOn(monitor.name, Caveat::Kind::kHint, plan);
  if (monitor.explanation != kJudgedNothing) return;
  if (const std::string why = CaveatsOn(monitor.name, Caveat::Kind::kNoOccasion, plan); !why.empty()) {
    monitor.no_occasion = true;
    monitor.explanation = why.substr(2);
  }
}

// Reports the monitors that the plan names but that are inactive, each with the reason.
void ReportAbsent(const Plan& plan, const Checker& checker, Report& report) {
  std::set<std::string> named(plan.holds.begin(), plan.holds.end());
  named.insert(plan.violates);
  named.insert(plan.until);
  for (const std::string& name : named) {
    std::string reason = NeedsOf(name, report.not_judged);
    if (reason.empty()) reason = checker.WhyAbsent(name);
    if (reason.empty()) continue;
    if (name == kNoCrash) {  // the guard checks it, without any fact
      report.monitors.push_back({name, Outcome::kHolds, report.events + 1, ""});
    } else {
      report.monitors.push_back({name, Outcome::kInconclusive, 0, "not applicable: " + reason});
    }
  }
}

void SortMonitors(Report& report) {
  const auto by_name = [](const MonitorReport& a, const MonitorReport& b) { return a.name < b.name; };
  if (!std::is_sorted(report.monitors.begin(), report.monitors.end(), by_name))
    std::sort(report.monitors.begin(), report.monitors.end(), by_name);
}

void ReportViolation(const Checker::Broken& broken, const Plan& plan, const Engine& engine, bool at_end,
                     Report& report) {
  if (broken.name == nullptr) return;
  report.violation = Violation{*broken.name,
                               engine.events(),
                               engine.now(),
                               std::nullopt,
                               *broken.violation + CaveatsOn(*broken.name, Caveat::Kind::kHint, plan),
                               {},
                               broken.kind};
  if (broken.details != nullptr) report.violation->details = *broken.details;
  if (!at_end && broken.node != facts::kNobody) report.violation->node = broken.node;
}

// The number of the next event after which the run loop has work besides stepping.
std::uint64_t NextLook(std::uint64_t events, const Plan& plan, const RunOptions& options) {
  if (options.trail || options.timeline || options.breakpoint != nullptr || options.span_search != nullptr)
    return events + 1;
  const std::uint64_t every = options.vitals_every;
  const std::uint64_t next = std::min(plan.max_events, (events / every + 1) * every);
  return options.fresh && options.fresh->after_event > events ? std::min(next, options.fresh->after_event) : next;
}

// Why the run ends before its plan does; empty: it continues.
std::string LookAtLimits(const World& world, Checker& checker, const Plan& plan, const RunOptions& options) {
  const std::uint64_t events = world.events();
  if (!world.cut_short().empty()) return world.cut_short();
  if (events >= plan.max_events) return "budget of " + std::to_string(plan.max_events) + " events";
  if (events % options.vitals_every != 0) return "";
  world.TellVitals(checker);
  if (options.reached != nullptr) *options.reached = world.now().count();
  return options.stop != nullptr && options.stop->load(std::memory_order_relaxed) ? "stopped" : "";
}

// An invariant whose guarantee has lapsed during the run counts only if it was violated before.
void ReportNotJudged(const World& world, const Checker& checker, const Plan& plan, Report& report) {
  std::vector<Exclusion> exclusions = world.Lapsed();
  if (exclusions.empty()) {
    report.not_judged = ListNotJudged(checker.silenced(), plan.exclusions);
    return;
  }
  exclusions.insert(exclusions.begin(), plan.exclusions.begin(), plan.exclusions.end());
  report.not_judged = ListNotJudged(checker.silenced(), exclusions);
  for (const MonitorReport& monitor : report.monitors) {
    if (monitor.outcome == Outcome::kViolated)
      std::erase_if(report.not_judged, [&](const NotJudged& one) { return one.invariant == monitor.name; });
  }
  std::erase_if(report.monitors, [&](const MonitorReport& monitor) {
    return std::ranges::count(report.not_judged, monitor.name, &NotJudged::invariant) > 0;
  });
}

void CompleteMonitors(const World& world, const Checker& checker, const Plan& plan, Report& report) {
  for (MonitorReport& monitor : report.monitors) ReportCaveats(plan, monitor);
  ReportNotJudged(world, checker, plan, report);
  ReportAbsent(plan, checker, report);
  std::erase_if(report.not_judged, [](const NotJudged& one) { return one.broken->of == Assumption::Of::kProtocol; });
  for (const std::string& name : plan.without) {
    const auto has_name = [&name](const MonitorReport& monitor) { return monitor.name == name; };
    if (std::erase_if(report.monitors, has_name) > 0 && NeedsOf(name, report.not_judged).empty())
      report.not_judged.push_back({name, &kNotLeftOut});
  }
  SortMonitors(report);
}

void ReportWorld(World& world, Checker& checker, const Plan& plan, Report& report) {
  ReportEngine(world, plan, report);
  report.announced = world.Announced();
  report.parts = world.Parts();
  report.assertions = world.sometimes().Of(*world.type().probes);
  report.effort = world.Measured();
  report.causes = world.TakeCauses();
  checker.ReportMonitors(plan.nodes, report);
  CompleteMonitors(world, checker, plan, report);
}

// A crash jumps out of Play, so everything that the report needs is a member.
class RunLoop {
 public:
  RunLoop(World& world, Checker& checker, const Plan& plan, Shape shape, const RunOptions& options)
      : world_(world), checker_(checker), plan_(plan), options_(options) {
    if (options.measure) world.Measure(plan.patience);
    if (options.has_measures && plan.regions.size() > 1) world.CountBytesBetweenRegions();
    if (options.record) world.RecordInto(recorder_);
    if (options.trail) {
      world_.KeepRequests();
      trail_.emplace(world, options.whole_trail);
    }
    if (options.timeline) timeline_.emplace(world, recorder_, shape, *options.timeline, plan.max_events);
    world_.ObserveWaits(options.service_observer, options.export_observer);
    if (options.record) world_.KeepLog([this](Entry entry) { RecordLog(std::move(entry)); });
    report_.seed = options.seed;
  }

  Report Run() {
    std::optional<NodeCrash> crash;
    if (plan_.programs) {
      Play();  // their handlers are the simulated kernel
    } else {
      crash = GuardNodes([this] { Play(); });
    }
    if (crash) EndEventWith(*crash);
    ReportWorld(world_, checker_, plan_, report_);
    report_.recording = std::move(recorder_.lines);
    if (options_.has_measures && report_.levels && !crash) {
      report_.levels->stored_bytes = world_.StoredBytes();
      report_.levels->bytes_between_regions = world_.bytes_between_regions();
    }
    if (trail_) report_.trail = trail_->Take();
    if (timeline_) report_.timeline = std::make_shared<Timeline>(timeline_->Take());
    if (checker_.broken().name != reported_) ReportViolation(checker_.broken(), plan_, world_, finished_, report_);
    if (crash && plan_.until.empty() && checker_.GoesOn()) report_.violation.reset();  // it yields to any other
    if (crash) ReportCrash(*crash, plan_, report_);
    return std::move(report_);
  }

 private:
  void Play() {
    if (breakpoint_ != nullptr) breakpoint_->Before(0);
    world_.Start(checker_);
    // Only from here on: no event has sent the messages of the start.
    if (options_.causes || timeline_) world_.KeepCauses();
    started_ = true;
    Observe();
    report_.cut_short = world_.cut_short();
    const bool keep_going = options_.keep_going || plan_.keep_going;
    while (report_.cut_short.empty()) {
      if (const Checker::Broken broken = checker_.broken(); broken.name != reported_) {
        reported_ = broken.name;
        ReportViolation(broken, plan_, world_, false, report_);
        if (!keep_going && !checker_.GoesOn()) break;
      }
      if (options_.fresh && world_.events() == options_.fresh->after_event) world_.Reseed(options_.fresh->seed);
      if (breakpoint_ != nullptr) breakpoint_->Before(world_.events() + 1);
      if (!StepTo(NextLook(world_.events(), plan_, options_))) {
        finished_ = !world_.BeginsClosing(checker_) && !GetsMoreTime();
        if (finished_) break;
        continue;
      }
      Observe();
      report_.cut_short = LookAtLimits(world_, checker_, plan_, options_);
    }
    if (finished_ && (checker_.broken().name == nullptr || keep_going || checker_.GoesOn())) checker_.JudgeEnd();
  }

  // Runs at least one step: up to event number `last`, or until the violation that counts changes. False: the plan has
  // ended.
  bool StepTo(std::uint64_t last) {
    const std::string* const before = checker_.broken().name;
    const World::Limit limit{last, checker_.next_look(), core::ThisThreadsCheckContext().event};
    do {
      if (!world_.StepTo(limit, checker_)) return false;
      if (core::Rarely(world_.HasNewLapse())) {
        for (const Exclusion& lapsed : world_.Lapsed()) checker_.Withdraw(lapsed);
      }
    } while (checker_.EndEvent(world_) == before && world_.events() < last && world_.cut_short().empty());
    return true;
  }

  // A run that only waits for a certain violation has no figures to complete.
  [[nodiscard]] bool SettlesPastViolations() const {
    const bool is_past_gap = checker_.broken().name != nullptr && checker_.GoesOn() && plan_.until.empty();
    return !plan_.quirks.settles_briefly_once_violated && (options_.keep_going || plan_.keep_going || is_past_gap);
  }

  // At the end of the time to settle.
  bool GetsMoreTime() {
    world_.TellVitals(checker_);
    if (!options_.is_pending || !world_.MaySettleLonger()) return false;
    if (checker_.broken().name != nullptr && !SettlesPastViolations()) return false;
    if (options_.asks_for_time && options_.asks_for_time())
      return SettleLonger({.work = core::Details::Work::kShrinking});
    Report preview;
    ReportEngine(world_, plan_, preview);
    checker_.PreviewEnd(plan_.nodes, preview);
    CompleteMonitors(world_, checker_, plan_, preview);
    std::erase_if(preview.monitors, [this](const MonitorReport& monitor) {
      const bool is_final = monitor.outcome == Outcome::kViolated && monitor.work == core::Details::Work::kNone;
      return is_final && SettlesPastViolations();
    });
    PendingWork pending;
    for (const MonitorReport& monitor : preview.monitors) {
      const bool is_violated = monitor.outcome == Outcome::kViolated;
      if (is_violated && monitor.work == core::Details::Work::kNone) return false;
      pending = {std::max(pending.work, monitor.work), pending.is_overdue || is_violated};
    }
    if (!pending.is_overdue && !options_.is_pending(std::move(preview))) return false;
    return SettleLonger(pending);
  }
  bool SettleLonger(PendingWork pending) {
    const std::optional<SettlePhase> next = world_.PhaseAfter(pending);
    if (next) world_.SettleLonger(*next, checker_);
    return next.has_value();
  }

  void RecordLog(Entry entry) {
    const std::uint64_t event = world_.events() + 1;
    if (recorder_.Wants(event)) recorder_.Add(event, world_.now(), std::move(entry));
  }

  void Observe() {
    if (trail_) trail_->Note(world_);
    if (timeline_) timeline_->Note();
    if (options_.span_search != nullptr) options_.span_search->Note(world_);
    if (breakpoint_ != nullptr) breakpoint_->After(world_.events(), world_.touched());
  }

  void EndEventWith(const NodeCrash& crash) {
    world_.EndWithCrash(crash.node, crash.is_intact);
    if (started_) world_.CountInterrupted();
    if (options_.record) recorder_.Add(world_.events(), world_.now(), Entry{.content = crash.explanation});
    Observe();
  }

  World& world_;
  Checker& checker_;
  const Plan& plan_;
  const RunOptions& options_;
  Breakpoint* const breakpoint_ = options_.breakpoint;
  Recorder recorder_{options_};
  std::optional<TrailRecorder> trail_;
  std::optional<TimelineRecorder> timeline_;
  Report report_;
  bool started_ = false, finished_ = false;
  const std::string* reported_ = nullptr;  // the monitor whose violation the report has
};

}  // namespace

void ReportMonitor(const std::string& name, std::uint64_t judged, const std::string& violation,
                   const std::string& undecided, std::string_view no_occasion, core::Duration settle_needed,
                   Report& report) {
  MonitorReport monitor{name, Outcome::kHolds, judged, violation};
  if (!violation.empty()) {
    monitor.outcome = Outcome::kViolated;
  } else if (!undecided.empty()) {
    monitor.outcome = Outcome::kInconclusive;
    monitor.explanation = undecided;
    monitor.undecided = true;
    monitor.settle_needed = settle_needed;
  } else if (judged == 0) {
    monitor.outcome = Outcome::kInconclusive;
    monitor.no_occasion = !no_occasion.empty() && report.cut_short.empty();
    monitor.explanation = monitor.no_occasion ? no_occasion : kJudgedNothing;
  }
  report.monitors.push_back(std::move(monitor));
}

std::optional<std::string> OnlyAlarmOf(const Plan& plan) {
  if (plan.quirks.lacks_alarms) return "";
  if (!plan.until.empty()) return plan.until;
  if (!plan.violates.empty() || !plan.known_gaps.empty()) return plan.violates;
  return std::nullopt;
}

}  // namespace internal

Report Run(const std::shared_ptr<const Plan>& plan, Nodes nodes, Checker& checker, const RunOptions& options) {
  CHECK(options.vitals_every > 0);
  core::ThisThreadsCheckContext() = {options.seed, 0};
  checker.Prepare(*plan);
  const Shape shape = nodes.shape;
  World world(plan, std::move(nodes), options.seed, options.mutation);
  return internal::RunLoop(world, checker, *plan, shape, options).Run();
}

}  // namespace sim
