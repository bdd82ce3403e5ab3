// Selects the invariants that apply to a run, and dispatches facts to them.
#include <algorithm>

#include "invariants/invariant.h"
#include "protocols/core/tier_facts.h"

namespace invariants::internal {
namespace {

template <class... F>
bool IsOf(FactTag tag) {
  return ((tag == TagOf<F>()) || ...);
}

bool Holds(std::span<const FactTag> tags, FactTag tag) {
  return std::find(tags.begin(), tags.end(), tag) != tags.end();
}

bool IsAnnounced(FactTag tag, const Announcer& announcer) {
  if (Holds(kTagsOf<facts::OfTiers>, tag) && !announcer.has_tiers) return false;
  if (IsOf<facts::Backlog>(tag) && !announcer.has_backlogs) return false;
  if (IsOf<facts::ProbeSent, facts::ProbeAnswered>(tag) && !announcer.has_clients) return false;
  if (IsOf<facts::Invoked, facts::Returned, facts::Abandoned, facts::LinearizabilityPromised,
           facts::SequentialConsistencyPromised, facts::SessionGuaranteesPromised>(tag) &&
      !announcer.describes_requests) {
    return false;
  }
  return Holds(announcer.facts, tag) || Holds(kTagsOf<facts::Engine>, tag);
}

// Why no node announces this fact in the run, in terms that the scenario's author knows.
std::string WhySilent(FactTag tag, std::string_view name) {
  if (IsOf<facts::ChildStarted>(tag)) return "no application calls another one";
  if (IsOf<facts::LinearizabilityPromised, facts::SequentialConsistencyPromised, facts::SessionGuaranteesPromised>(tag))
    return "the protocol, as it is configured, does not promise it";
  if (IsOf<facts::ProbeSent, facts::ProbeAnswered>(tag)) return "there are no clients";
  if (IsOf<facts::Invoked, facts::Returned, facts::Abandoned>(tag)) return "no client records its operations";
  if (IsOf<facts::DeliveryPromised>(tag)) return "no tier is durable";
  if (IsOf<facts::TraceDecided>(tag)) return "no tier decides about traces";
  if (IsOf<facts::TraceFinalized>(tag)) return "no tier assembles traces";
  if (IsOf<facts::ReplicaStarted>(tag)) return "no tier has a replicated store";
  if (IsOf<facts::DecisionsCached>(tag)) return "no tier has a decision cache";
  if (IsOf<facts::SpanAdjusted>(tag)) return "no tier adjusts clocks";
  return "no node announces " + std::string(name);
}

}  // namespace

Seats::Seats(const Announcer& announcer, const std::vector<FactTag>& silent) : announcer_(announcer), silent_(silent) {
  for (const Invariant& invariant : Catalogue()) {
    std::unique_ptr<Monitor> monitor = invariant.make();
    const std::vector<FactTag> tags = monitor->Facts();
    const bool announced = std::all_of(tags.begin(), tags.end(),
                                       [&](FactTag tag) { return !Holds(silent, tag) && IsAnnounced(tag, announcer); });
    if (announced) seats_.push_back({std::string(invariant.name), std::move(monitor)});
  }
  FindListeners(kTagsOf<facts::Engine>, engine_facts_.data());
}

Seats::~Seats() = default;

Seats::Seats(const Seats& other)
    : logs_(other.logs_),
      now_(other.now_),
      announcer_(other.announcer_),
      silent_(other.silent_),
      wanted_(other.wanted_) {
  for (const Seat& seat : other.seats_) seats_.push_back({seat.name, seat.monitor->Clone(), seat.passed});
  FindListeners(kTagsOf<facts::Engine>, engine_facts_.data());
}

void Seats::FindListeners(std::span<const FactTag> facts, std::vector<Listener>* listeners) const {
  for (std::size_t seat = 0; seat < seats_.size(); ++seat) {
    Monitor& monitor = *seats_[seat].monitor;
    for (std::size_t fact = 0; fact < facts.size(); ++fact) {
      const Monitor::Handler handler = monitor.HandlerOf(facts[fact]);
      if (handler != nullptr) listeners[fact].push_back({seat, &monitor, handler});
    }
  }
}

void Seats::AddObserver(Monitor& observer, std::span<const FactTag> facts, std::vector<Listener>* listeners) {
  const auto add = [&](std::span<const FactTag> tags, std::vector<Listener>* to) {
    for (std::size_t fact = 0; fact < tags.size(); ++fact) {
      if (const Monitor::Handler handler = observer.HandlerOf(tags[fact]))
        to[fact].push_back({kNone, &observer, handler});
    }
  };
  add(facts, listeners);
  add(kTagsOf<facts::Engine>, engine_facts_.data());
}

void Seats::TellEngineFact(const std::vector<Listener>& listeners, core::NodeId node, const facts::Engine& fact) {
  // A run with a ledger always gets here on a crash, because hop-conservation listens to Crashed.
  if (const auto* crashed = std::get_if<facts::Crashed>(&fact)) logs_.Observe(node, *crashed);
  core::Visit([&](const auto& f) { Tell(listeners, node, &f); }, fact);
}

void Seats::AtEnd() {
  for (std::size_t seat = 0; seat < seats_.size(); ++seat) {
    Monitor& monitor = *seats_[seat].monitor;
    for (const Ruling& ruling : monitor.AtEnd(logs_)) {
      if (monitor.Count(ruling)) NoteBroken(seat, core::NodeId{});
    }
  }
}

void Seats::GoOnTo(std::string_view name) {
  const auto seat = std::find_if(seats_.begin(), seats_.end(), [&](const Seat& s) { return s.name == name; });
  wanted_ = seat == seats_.end() ? kNone : static_cast<std::size_t>(seat - seats_.begin());
}

void Seats::GoPast(std::string_view name) {
  for (Seat& seat : seats_) seat.passed |= seat.name == name;
}

std::string Seats::WhyAbsent(std::string_view name) const {
  const Invariant* invariant = Find(name);
  if (invariant == nullptr) return "";
  const std::unique_ptr<Monitor> monitor = invariant->make();
  for (const FactTag tag : monitor->Facts()) {
    if (Holds(silent_, tag) || !IsAnnounced(tag, announcer_)) return WhySilent(tag, monitor->NameOf(tag));
  }
  return "";
}

void Seats::NoteBroken(std::size_t seat, core::NodeId node) {
  if (broken_ < seats_.size()) {
    const bool outranks = seat == wanted_ || (seats_[broken_].passed && !seats_[seat].passed);
    if (broken_ == wanted_ || !outranks) return;
  }
  broken_ = seat;
  broken_at_ = node;
}

}  // namespace invariants::internal
