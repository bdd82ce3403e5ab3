#include "invariants/panel.h"

#include <algorithm>
#include <tuple>

#include "invariants/ranges.h"
#include "invariants/span_ledger.h"
#include "protocols/core/facts/account_facts.h"
#include "protocols/core/facts/evidence_facts.h"
#include "protocols/core/facts/pipeline_facts.h"
#include "protocols/core/facts/read_facts.h"
#include "protocols/core/facts/service_facts.h"
#include "protocols/core/facts/tier_facts.h"
#include "protocols/core/facts/witness_facts.h"
#include "protocols/core/facts/workload_facts.h"

namespace invariants {
namespace {

using internal::kTagsOf;

template <class... F>
bool IsOf(FactTag tag) {
  return ((tag == TagOf<F>()) || ...);
}

bool Holds(std::span<const FactTag> tags, FactTag tag) {
  return std::find(tags.begin(), tags.end(), tag) != tags.end();
}

bool IsAnnounced(FactTag tag, const Announcer& announcer) {
  if (Holds(kTagsOf<facts::OfPipelines>, tag)) return true;  // no invariant depends on them
  if (IsOf<facts::LeasesHold, facts::StoreKeepsSpans>(tag)) return true;
  if (Holds(kTagsOf<facts::OfTiers>, tag) && !announcer.has_tiers) return false;
  if (IsOf<facts::Backlog>(tag) && !announcer.has_backlogs) return false;
  if (IsOf<facts::ProbeSent, facts::ProbeAnswered>(tag) && !announcer.has_clients) return false;
  if (IsOf<facts::Invoked, facts::Returned, facts::Abandoned, facts::LinearizabilityPromised,
           facts::SequentialConsistencyPromised, facts::SessionGuaranteesPromised>(tag) &&
      !announcer.describes_requests) {
    return false;
  }
  return Holds(announcer.facts, tag) || Holds(kTagsOf<facts::Engine>, tag) || Holds(announcer.supplied, tag);
}

// Why nodes of this type do not announce the fact, in terms that the scenario's author knows. The reasons that follow
// from a run's settings are in tools/binding/applicability/exclusions.h.
std::string WhySilent(FactTag tag, std::string_view name) {
  if (IsOf<facts::LinearizabilityPromised, facts::SequentialConsistencyPromised, facts::SessionGuaranteesPromised>(tag))
    return "the protocol, as it is configured, does not promise it";
  if (IsOf<facts::ProbeSent, facts::ProbeAnswered>(tag)) return "there are no clients";
  if (IsOf<facts::Invoked, facts::Returned, facts::Abandoned>(tag)) return "no client records its operations";
  if (Holds(kTagsOf<facts::OfWitness>, tag) || Holds(kTagsOf<facts::OfEvidence>, tag) ||
      Holds(kTagsOf<facts::OfReaders>, tag))
    return "the run has no simulated collectors";
  if (Holds(kTagsOf<facts::OfTiers>, tag)) return "the run has no simulated tiers";
  if (IsOf<facts::SpansAudited>(tag)) return "no program makes its own spans";
  if (IsOf<facts::WorkloadChosen>(tag)) return "it belongs to another workload.model";
  if (IsOf<facts::MessagesCounted, facts::SpreadMeasured, facts::SuccessesCounted, facts::PartialTracesCounted,
           facts::DuplicatesCounted>(tag))
    return "`expect` sets no such limit";
  return "no node announces " + std::string(name);
}

// The invariants that apply to one kind of run, and the handlers of each fact.
struct Selection {
  struct Route {
    std::size_t fact;  // the index in its variant
    std::size_t seat;
    Monitor::Handler handler;
  };
  Announcer announcer;
  std::vector<FactTag> silent;
  std::size_t catalogue_size;           // a library that is loaded later may register more
  std::vector<Invariant> invariants{};  // by seat
  std::vector<Route> of_engine{}, of_nodes{}, supplied{};
  core::List<LogViews::Observer> observers{};  // of the nodes' facts
  std::vector<std::pair<std::string_view, FactTag>> silenced{};
};

Selection Select(const Announcer& announcer, const std::vector<FactTag>& silent) {
  Selection selection{announcer, silent, Catalogue().size()};
  for (const FactTag tag : announcer.facts) selection.observers.push_back(LogViews::ObserverOf(tag));
  const auto is_of_type = [&](FactTag tag) { return IsAnnounced(tag, announcer); };
  for (const Invariant& invariant : Catalogue()) {
    const std::unique_ptr<Monitor> monitor = invariant.make();
    if (const std::vector<FactTag> needed = monitor->Facts(); invariant.name != announcer.of_workload) {
      if (!std::ranges::all_of(needed, is_of_type)) continue;
      const std::size_t before = selection.silenced.size();
      for (const FactTag tag : needed) {
        if (Holds(silent, tag)) selection.silenced.emplace_back(invariant.name, tag);
      }
      if (selection.silenced.size() > before) continue;
    }
    const auto add_routes = [&](std::span<const FactTag> facts, std::vector<Selection::Route>& routes) {
      for (std::size_t fact = 0; fact < facts.size(); ++fact) {
        if (const Monitor::Handler handler = HandlerOfAnnounced(*monitor, facts[fact]))
          routes.push_back({fact, selection.invariants.size(), handler});
      }
    };
    add_routes(kTagsOf<facts::Engine>, selection.of_engine);
    add_routes(announcer.facts, selection.of_nodes);
    add_routes(announcer.supplied, selection.supplied);
    selection.invariants.push_back(invariant);
  }
  return selection;
}

// The facts are a constant of the node's type, so their address identifies them.
auto KeyOf(const Announcer& announcer) {
  const auto& [facts, has_clients, describes_requests, has_tiers, has_backlogs, of_workload, supplied] = announcer;
  return std::tuple(facts.data(), facts.size(), has_clients, describes_requests, has_tiers, has_backlogs, of_workload,
                    supplied.data());
}

// Selecting takes longer than a short run, and a program has few kinds of runs. The result is valid until the next
// call.
const Selection& CachedSelection(const Announcer& announcer, const std::vector<FactTag>& silent) {
  thread_local std::vector<Selection> cache;
  for (const Selection& known : cache) {
    if (KeyOf(known.announcer) == KeyOf(announcer) && known.silent == silent &&
        known.catalogue_size == Catalogue().size()) {
      return known;
    }
  }
  return cache.emplace_back(Select(announcer, silent));
}

}  // namespace

Panel::Panel(const Announcer& announcer, const std::vector<FactTag>& silent) : announcer_(announcer), silent_(silent) {
  const Selection& selection = CachedSelection(announcer, silent);
  if (selection.invariants.empty()) logs_.IgnoreStamps();
  seats_.reserve(selection.invariants.size());
  for (const Invariant& invariant : selection.invariants)
    seats_.push_back({std::string(invariant.name), invariant.make(), false, (invariant.traits & kBackstop) != 0});
  for (const auto& [fact, seat, handler] : selection.of_engine)
    engine_facts_[fact].push_back({seat, seats_[seat].monitor.get(), handler});
  observers_ = selection.observers;
  node_facts_.resize(announcer.facts.size());
  for (const auto& [fact, seat, handler] : selection.of_nodes)
    node_facts_[fact].push_back({seat, seats_[seat].monitor.get(), handler});
  supplied_.resize(announcer.supplied.size());
  for (const auto& [fact, seat, handler] : selection.supplied)
    supplied_[fact].push_back({seat, seats_[seat].monitor.get(), handler});
  for (std::size_t seat = 0; seat < seats_.size(); ++seat) {
    if (const core::TrueTime* at = seats_[seat].monitor->alarm()) alarms_.push_back({seat, at});
  }
}

Panel::~Panel() = default;

Panel::Panel(const Panel& other)
    : logs_(other.logs_),
      now_(other.now_),
      announcer_(other.announcer_),
      silent_(other.silent_),
      observers_(other.observers_),
      wanted_(other.wanted_) {
  for (const Seat& seat : other.seats_)
    seats_.push_back({seat.name, seat.monitor->Clone(), seat.passed, seat.backstop});
  FindListeners(kTagsOf<facts::Engine>, engine_facts_.data());
  node_facts_.resize(announcer_.facts.size());
  FindListeners(announcer_.facts, node_facts_.data());
  supplied_.resize(announcer_.supplied.size());
  FindListeners(announcer_.supplied, supplied_.data());
  for (const Alarm& alarm : other.alarms_) alarms_.push_back({alarm.seat, seats_[alarm.seat].monitor->alarm()});
}

void Panel::FindListeners(std::span<const FactTag> facts, core::List<Listener>* listeners) const {
  for (std::size_t seat = 0; seat < seats_.size(); ++seat) {
    Monitor& monitor = *seats_[seat].monitor;
    for (std::size_t fact = 0; fact < facts.size(); ++fact) {
      const Monitor::Handler handler = HandlerOfAnnounced(monitor, facts[fact]);
      if (handler != nullptr) listeners[fact].push_back({seat, &monitor, handler});
    }
  }
}

void Panel::AddObserver(Monitor& observer) {
  const auto add = [&](std::span<const FactTag> tags, core::List<Listener>* to) {
    for (std::size_t fact = 0; fact < tags.size(); ++fact) {
      if (const Monitor::Handler handler = HandlerOfAnnounced(observer, tags[fact]))
        to[fact].push_back({kNone, &observer, handler});
    }
  };
  add(announcer_.facts, node_facts_.data());
  add(announcer_.supplied, supplied_.data());
  add(kTagsOf<facts::Engine>, engine_facts_.data());
  add(kTagsOf<std::variant<Breach>>, &breach_listeners_);
}

void Panel::TellEngineFact(const core::List<Listener>& listeners, core::NodeId node, const facts::Engine& fact) {
  // A run with a ledger always gets here on a crash, because hop-conservation listens to Crashed.
  if (const auto* crashed = std::get_if<facts::Crashed>(&fact)) logs_.Observe(node, *crashed);
  if (const auto* carried = std::get_if<facts::SpanCarried>(&fact)) logs_.Observe(node, *carried);
  core::Visit(
      [&](const auto& f) {
        logs_.ObserveForAnswers(node, f, now_);
        Tell(listeners, node, &f);
      },
      fact);
}

void Panel::TellCarried(core::NodeId node, std::span<const facts::SpanCarried> spans) {
  const core::List<Listener>& listeners = engine_facts_[facts::Engine(facts::SpanCarried{}).index()];
  if (listeners.empty()) return;
  logs_.ledger().index().Prefetch(spans);
  for (const facts::SpanCarried& span : spans) {
    logs_.Observe(node, span);
    Tell(listeners, node, &span);
  }
}

// An observer must get a Breach just before the fact that caused it.
bool Panel::TakesRuns(const core::List<Listener>& listeners) {
  while (run_listeners_.size() < listeners.size()) {
    const Listener& next = listeners[run_listeners_.size()];
    const Monitor::Handler handler = next.seat == kNone ? nullptr : next.monitor->HandlerOf(TagOf<StoredRun>());
    if (handler == nullptr) return false;
    run_listeners_.push_back({next.seat, next.monitor, handler});
  }
  return logs_.TakesRuns();
}

// Violations are noted in the order that single facts would give.
const StoredRun* Panel::TellStored(core::NodeId node, std::span<const core::Any> announced) {
  if (!TakesRuns(node_facts_[announced.front().place()])) return nullptr;
  run_.spans.clear();
  for (const core::Any& fact : announced) {
    const auto* stored = fact.If<facts::SpanStored>();
    if (stored == nullptr) break;
    run_.spans.emplace_back().fact = stored;
  }
  logs_.Number(run_);
  std::vector<std::pair<std::size_t, std::size_t>> broken;
  for (const Listener& listener : run_listeners_) {
    if (listener.handler(*listener.monitor, node, &run_, logs_, now_))
      broken.emplace_back(run_.broken_at, listener.seat);
  }
  *run_.selected = run_.spans.back().number;
  std::ranges::sort(broken);
  for (const auto& [position, seat] : broken) NoteBroken(seat, node);
  return &run_;
}

void Panel::AtEnd() {
  for (std::size_t seat = 0; seat < seats_.size(); ++seat) {
    Monitor& monitor = *seats_[seat].monitor;
    for (const Ruling& ruling : monitor.AtEnd(logs_)) {
      if (monitor.Count(ruling)) NoteBroken(seat, core::NodeId{});
    }
  }
}

void Panel::PreviewEnd(absl::FunctionRef<void(const std::string&, const Monitor&)> f) const {
  for (const Seat& seat : seats_) {
    const std::unique_ptr<Monitor> copy = seat.monitor->demands().end_of_run ? seat.monitor->Clone() : nullptr;
    if (copy) {
      for (const Ruling& ruling : copy->AtEnd(logs_)) copy->Count(ruling);
    }
    f(seat.name, copy ? *copy : *seat.monitor);
  }
}

core::TrueTime Panel::FindNextAlarm() {
  logs_.next_alarm = core::TrueTime::max();
  for (const Alarm& alarm : alarms_) logs_.next_alarm = std::min(logs_.next_alarm, *alarm.at);
  return logs_.next_alarm;
}

// A violated invariant has nothing more to report.
void Panel::OnHealth(const facts::Health& health) {
  for (const Alarm& alarm : alarms_) {
    Monitor& monitor = *seats_[alarm.seat].monitor;
    if (*alarm.at <= now_ && monitor.HandlerOf(TagOf<facts::Health>())(monitor, facts::kNobody, &health, logs_, now_))
      NoteBroken(alarm.seat, facts::kNobody);
  }
  core::EraseIf(alarms_, [&](const Alarm& alarm) { return !seats_[alarm.seat].monitor->violation.empty(); });
}

void Panel::KeepAlarmOf(std::string_view name) {
  core::EraseIf(alarms_, [&](const Alarm& alarm) { return seats_[alarm.seat].name != name; });
}

void Panel::GoOnTo(std::string_view name) {
  const auto seat = std::find_if(seats_.begin(), seats_.end(), [&](const Seat& s) { return s.name == name; });
  wanted_ = seat == seats_.end() ? kNone : static_cast<std::size_t>(seat - seats_.begin());
}

void Panel::GoPast(std::string_view name) {
  for (Seat& seat : seats_) seat.passed |= seat.name == name;
}

void Panel::Expect(std::string_view name) {
  for (Seat& seat : seats_) seat.backstop &= seat.name != name;
}

void Panel::Withdraw(FactTag fact) {
  if (Holds(silent_, fact)) return;
  silent_.push_back(fact);
  core::EraseIf(alarms_, [&](const Alarm& alarm) { return seats_[alarm.seat].monitor->HandlerOf(fact) != nullptr; });
  for (Seat& seat : seats_) {
    if (Holds(seat.monitor->Facts(), fact)) seat.monitor->excuse = "its guarantee has lapsed";
  }
}

bool Panel::GoesOn() const {
  if (wanted_ < seats_.size()) return broken_ != wanted_;
  return broken_ < seats_.size() && seats_[broken_].backstop;
}

void Panel::Excuse(std::span<const std::string_view> names, const std::string& why) {
  for (Seat& seat : seats_) {
    std::string& excuse = seat.monitor->excuse;
    if (std::ranges::count(names, seat.name) > 0) excuse += excuse.empty() ? why : "; " + why;
  }
}

std::string Panel::WhyAbsent(std::string_view name) const {
  const Invariant* invariant = Find(name);
  if (invariant == nullptr || name == announcer_.of_workload) return "";
  const std::unique_ptr<Monitor> monitor = invariant->make();
  for (const FactTag tag : monitor->Facts()) {
    if (!IsAnnounced(tag, announcer_)) return WhySilent(tag, monitor->NameOf(tag));
  }
  for (const FactTag tag : monitor->Facts()) {
    if (Holds(silent_, tag)) return WhySilent(tag, monitor->NameOf(tag));
  }
  return "";
}

std::span<const std::pair<std::string_view, FactTag>> Panel::silenced() const {
  return CachedSelection(announcer_, silent_).silenced;
}

void Panel::NoteBroken(std::size_t seat, core::NodeId node) {
  if (broken_ < seats_.size()) {
    const auto rank = [&](std::size_t place) {
      return RankOfViolation{place == wanted_, !seats_[place].backstop, !seats_[place].passed};
    };
    if (rank(seat) <= rank(broken_)) return;
  }
  broken_ = seat;
  broken_at_ = node;
  logs_.next_alarm = core::TrueTime::min();
  const Breach breach{seats_[seat].name};
  for (const Listener& listener : breach_listeners_) listener.handler(*listener.monitor, node, &breach, logs_, now_);
}

}  // namespace invariants
