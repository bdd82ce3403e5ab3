#include "sim/engine/engine.h"
#include "protocols/core/likely.h"

#include <algorithm>
#include <array>

#include "protocols/core/text.h"
#include "sim/faults/targets.h"
#include "sim/liveness/calm.h"
#include "sim/liveness/service_rule.h"
#include "sim/liveness/settle.h"
#include "sim/liveness/time_bounds.h"
#include "sim/liveness/timeliness.h"
#include "sim/programs/moment.h"
#include "sim/programs/plan.h"
#include "sim/results/service_levels.h"

namespace sim {

namespace {

// Identifies a window in the digest. A seed file omits the windows of a recurring trigger that never began, so the
// positions of the others are not stable. Of independent windows, it omits all that never began.
std::uint32_t DigestNumberOf(const ActiveFault& active, const Plan& plan) {
  const bool recurs = active.window.when && active.window.when->since != core::Duration{};
  return recurs || plan.independent_windows ? active.window.ordinal : active.slot;
}

void RecordFault(Entry::Kind kind, const ActiveFault& active, NodeControl& control) {
  control.Record([&] {
    return Entry{.kind = kind, .type = FaultKinds()[active.kind]->name, .content = core::Text(active.window.nodes)};
  });
}

}  // namespace

void NodeControl::RecordAt(Entry::Kind kind, std::uint32_t node, std::uint64_t count, std::uint64_t total,
                           std::uint32_t file) {
  Record([&] { return Entry{.kind = kind, .node = core::NodeId{node}, .file = file, .count = count, .total = total}; });
}

core::LocalTime NodeClocks::Local() const { return physics_.clocks[node_].Local(physics_.now); }
core::WallTime NodeClocks::Wall() const { return physics_.clocks[node_].Wall(physics_.now); }
core::WallInterval NodeClocks::WallBounds() const { return physics_.WallBounds(node_); }
std::optional<core::Refusal> NodeClocks::Refuse(core::Chooser& chooser) const {
  return physics_.Refuse(node_, chooser);
}

Engine::Engine(std::shared_ptr<const Plan> plan, Shape shape, std::uint64_t seed)
    : plan_(std::move(plan)),
      chooser_(seed),
      physics_(*plan_, shape.members, shape.nodes, plan_->workload.clients),
      scheduler_(plan_->schedule, shape.nodes, chooser_),
      callers_(shape.nodes, plan_->workload.clients),
      waits_(*plan_, physics_),
      lag_(plan_->patience, shape.nodes),
      inboxes_(shape.nodes),
      clients_(*plan_, plan_->servers ? plan_->servers->nodes : shape.members),
      first_server_(plan_->servers ? plan_->servers->first : 0) {
  DrawClocks(plan_->clock, physics_, chooser_);
  DrawDiskBudget(plan_->disk.budget, physics_, chooser_);
}

Engine::Engine(const Engine&) = default;
Engine::Engine(Engine&&) noexcept = default;
Engine& Engine::operator=(const Engine&) = default;
Engine& Engine::operator=(Engine&&) noexcept = default;
Engine::~Engine() = default;

[[gnu::flatten]] std::uint64_t Engine::Push(core::TrueTime at, EventKind kind, std::uint32_t slot, std::uint32_t to) {
  return scheduler_.Push(at, kind, slot, to, chooser_);
}

[[gnu::flatten]] Network::Flight Engine::SendPlainly(std::uint32_t from, std::uint32_t to, EventKind kind,
                                                     std::uint32_t slot, std::uint32_t about) {
  if (core::Rarely(!sends_plainly_) || core::Rarely(chooser_.overridden()))
    return {0, Network::Flight::Outcome::kUndecided};
  const Network::Flight flight = physics_.network.SendPlainly(from, to, chooser_.seeded(), [&](core::Duration delay) {
    scheduler_.Push(scheduler_.Align(physics_.now + delay), kind, slot, about, chooser_);
  });
  if (core::Usually(flight.outcome == Network::Flight::Outcome::kArrives)) return flight;
  if (flight.outcome == Network::Flight::Outcome::kLost) NoteLoss(from, to);
  const bool is_cut =
      flight.outcome == Network::Flight::Outcome::kUndecided && physics_.network.CutPlainly(from, to, physics_.effects);
  NoteMishap(from, to);
  return is_cut ? Network::Flight{0, Network::Flight::Outcome::kLost} : flight;
}

Engine::Passage Engine::CheckPassage(const Event& event, std::uint32_t from, std::uint32_t to, std::uint32_t number) {
  using Step = Network::Retransmission::Step;
  Network& network = physics_.network;
  if (from == to) {
    if (number == physics_.disks[to].boot()) return Passage::kArrives;
    ++network.counts().dead;  // it was in the memory of a process that has crashed
    return Passage::kKilled;
  }
  if (!network.watches_arrivals() || serving_) return Passage::kArrives;
  const Network::Retransmission again = network.Retransmit(from, to, number, physics_.now, chooser_, physics_.effects);
  // An export that waits at a cut link says nothing of the other nodes.
  const bool waits_at_cut = again.step != Step::kNone && network.IsCut(from, to);
  if (again.is_unlucky || waits_at_cut) NoteLoss(from, to);
  if (again.step == Step::kGivenUp) return Passage::kKilled;
  core::TrueTime until = again.until;
  if (again.step == Step::kNone) {
    const auto arrival = network.Arrive(from, to, again.number, physics_.now, physics_.effects, &until);
    if (arrival == Network::Arrival::kArrives) return Passage::kArrives;
    if (arrival == Network::Arrival::kKilled) return Passage::kKilled;
  }
  Push(until, static_cast<EventKind>(event.kind), event.slot, event.to);
  return Passage::kHeld;
}

core::Duration Engine::DrawTimer(std::uint32_t node, core::Between after) {
  TimerDraws& draws = timer_draws_[node];
  const auto spread = static_cast<std::uint64_t>((after.max - after.min).count()) + 1;
  core::Duration length = after.min;
  if (spread > 1) length += core::Duration{chooser_.Choose({core::Purpose::kTimer, node, 0, draws.lengths++}, spread)};
  const Latency& slack = plan_->clock.timer_slack;
  return slack.shape == Latency::Shape::kConstant ? length + slack.min : AddSlack(node, length);
}

core::Duration Engine::AddSlack(std::uint32_t node, core::Duration length) {
  return length + plan_->clock.timer_slack.Sample([&](std::uint64_t bound) {
    return chooser_.Choose({core::Purpose::kTimer, node, 1, timer_draws_[node].slacks++}, bound);
  });
}

std::pair<std::uint32_t, std::uint32_t> Engine::touched() const {
  switch (last_kind_) {
    case kMessage:
    case kTimer:
    case kSync:
    case kRequest:
      return {last_to_, last_to_ + 1};
    case kReply:
    case kClientWake:
    case kClientTimeout:
      return {0, 0};
    default:
      return {0, node_count()};
  }
}

std::vector<std::uint32_t> Engine::PlacesOf(const Event& event) const {
  switch (static_cast<EventKind>(event.kind)) {
    case kMessage:
    case kTimer:
    case kSync:
    case kRequest:
    case kRestart:
    case kRead:
    case kWorked:
      return {event.to};
    case kReply:
    case kClientWake:
    case kClientTimeout:
      return {ClientEndpoint(event.to)};
    case kFaultBegin:
    case kFaultEnd:
    case kFaultTick: {
      const ActiveFault& active = windows_[event.slot];
      std::vector<std::uint32_t> places;
      for (const core::NodeId node : active.window.nodes) places.push_back(core::Number(node));
      for (const core::NodeId node : active.before) places.push_back(core::Number(node));  // it ended there
      if (FaultKinds()[active.kind]->order && physics_.roles.leader) places.push_back(*physics_.roles.leader);
      return places;
    }
    case kSettle:
    case kClosing:
    case kLink:
      break;
  }
  std::vector<std::uint32_t> everywhere(node_count());
  for (std::uint32_t node = 0; node < node_count(); ++node) everywhere[node] = node;
  return everywhere;
}

void Engine::TellStated(facts::Promise promise, NodeControl& control) const {
  facts::ForEachPromised(promise, [&](const auto& fact) { control.Tell(facts::kNobody, fact); });
  control.Tell(facts::kNobody, facts::TimeToSettle{plan_->settle_needed, plan_->settle});
  TellIfCalm(control);
  if (!plan_->tiers.empty()) control.Tell(facts::kNobody, facts::BehindTiers{});
  if (plan_->max_dropped)
    control.Tell(facts::kNobody,
                 facts::LossesAllowed{plan_->max_dropped->parts_per_billion, !plan_->quirks.loses_given_up_spans});
  if (plan_->max_clock_skew) control.Tell(facts::kNobody, facts::SkewAllowed{*plan_->max_clock_skew});
}

void Engine::KeepRequests() { clients_.KeepRequests(); }
std::vector<SentRequest> Engine::SentRequests() const { return clients_.sent(); }

void Engine::KeepCauses() {
  causes_.emplace();
  sends_plainly_ = false;
  next_notable_ = 0;
}
std::vector<Cause> Engine::TakeCauses() { return causes_ ? causes_->Take() : std::vector<Cause>{}; }
void Engine::KeepPackets() {
  KeepCauses();
  packets_.emplace();
}

void Engine::NoteEvent(const Event& event) {
  if (causes_) RecordCause(event);
  scheduler_.Advance(events_, event.to);
  digest_.Climb(events_, now());
  next_notable_ = causes_ ? 0 : std::min(scheduler_.next_change(), digest_.NextRung(events_));
}

void Engine::RecordCause(const Event& event) {
  causes_->Happened(events_, now(), PlacesOf(event));
  if (event.kind != kWorked) last_event_ = event;
}

void Engine::RecordSend(std::uint32_t from, std::uint32_t to, core::internal::Append append, const core::Any& content) {
  if (!packets_) return;
  packets_->Send(from, to, core::TextOf(append, content), content, now(), physics_.network.counts());
}

void Engine::RecordCopy(EventKind kind, std::uint32_t slot, core::TrueTime arrival) {
  causes_->Sent(TravelOf(kind), slot, events_ + 1);
  if (packets_) packets_->Carry(TravelOf(kind), slot, arrival.time_since_epoch());
}

void Engine::RecordDelivery(const Event& event) {
  causes_->Delivered(TravelOf(event.kind), event.slot);
  if (packets_) packets_->Deliver(TravelOf(event.kind), event.slot, now());
}

void Engine::RecordDrop(const Event& event, Timeline::Fate fate) {
  if (packets_) packets_->Drop(TravelOf(event.kind), event.slot, fate, now());
}

void Engine::Reseed(std::uint64_t seed) { chooser_ = core::Tape(seed); }

void Engine::StartMeter(core::Duration recovery_timeout) {
  callers_.meter.emplace(recovery_timeout, physics_.members, node_count(), plan_->workload.clients);
  sends_plainly_ = false;
}

std::vector<std::pair<std::string, std::uint64_t>> Engine::Named(std::span<const std::string_view> names,
                                                                 const std::uint64_t* counts) {
  std::vector<std::pair<std::string, std::uint64_t>> named;
  named.reserve(names.size());
  for (const std::string_view name : names) named.emplace_back(name, *counts++);
  return named;
}

std::uint64_t Engine::Losses() const {
  const MessageCounts& counts = physics_.network.counts();
  return counts.lost + counts.cut + counts.dead + counts.corrupted + counts.overflowed + crashes_;
}

// Packets pile up for as long as a fault holds them or their copies back, whatever the protocol does. The default
// allows for them.
std::uint64_t Engine::MostPending() const {
  constexpr std::uint64_t kMostPerEndpoint = 5'000;
  // In ZooKeeper's election, each of n members tells all others whenever it changes its vote, about ln n times.
  constexpr std::uint64_t kMostPerLink = 16;
  if (plan_->max_pending != 0) return plan_->max_pending;
  const std::uint64_t links = std::uint64_t{physics_.members} * physics_.members;
  std::uint64_t most =
      std::max(kMostPerEndpoint * (4 + physics_.network.endpoints()), kMostPerLink * links) + put_in_line_;
  const std::vector<const FaultKind*>& kinds = FaultKinds();
  for (std::size_t kind = 0; kind < kinds.size(); ++kind) {
    const FaultTraits& traits = kinds[kind]->traits;
    most += traits.holds_packets || traits.delays_only_copies ? physics_.effects[kind] : 0;
  }
  return most;
}

facts::Vitals Engine::VitalsWith(std::size_t pending) const {
  facts::Vitals vitals;
  vitals.pending = pending;
  vitals.still = !scheduler_.wakes_nodes();
  for (std::uint32_t node = 0; node < node_count(); ++node) {
    const Process& process = physics_.processes[node];
    if (!process.up() || process.pauses > 0 || process.busy) vitals.still = false;  // it will continue
  }
  // A client whose request was refused or lost will wake a node with its next request.
  if (clients_.size() > 0 && !clients_.AnyIgnored(Losses())) vitals.still = false;
  vitals.most_pending = MostPending();
  const LoadSoFar load{requests().sent, callers_.liveness.spans()};
  vitals.patience = LongestStall(*plan_, load);
  if (settle_.given > plan_->settle) vitals.patience = std::max(vitals.patience, settle_.needed) + watched_for_;
  const bool is_watched = physics_.network.endpoints() <= Health::kMostEndpoints || windows_.empty();
  if (is_watched) vitals.serve_within = ServeWithin(*plan_, load);
  if (!physics_.HasSoundQuorum()) return vitals;  // progress is not required
  vitals.owed = callers_.liveness.owed();
  // On lossy links, a stall after the storm counts only once it has outlasted a phase without loss.
  const bool is_at_end_of_lossless = phase_.is_lossless && now() >= plan_->storm + phase_.ends;
  if (!settle_.follows_progress || !IsAnyLinkLossy() || is_at_end_of_lossless)
    vitals.stalled = callers_.liveness.StalledFor(physics_.now);
  vitals.unserved = callers_.service.OwedBy(physics_.now);
  return vitals;
}

ServiceReport Engine::service() const {
  ServiceLevels levels;
  return MeasureService(levels);
}

ServiceReport Engine::MeasureService(ServiceLevels& levels) const {
  ServiceReport report = callers_.service.Measured(physics_.now);
  report.answer = AnswerOf(*plan_).longest;
  WaitLedger(waits_).Measure(physics_, levels, report);
  return report;
}

std::optional<LagReport> Engine::behind() const {
  return lag_.Longest(physics_.now, [&](std::uint32_t node) {
    const Process& process = physics_.processes[node];
    const auto has_it = [node](const core::Membership& one) { return one.Contains(core::NodeId{node}); };
    const bool is_member = physics_.roles.voters.All([](core::NodeId /*witness*/) { return true; }, has_it);
    return is_member && process.up() && process.pauses == 0 && !process.frozen;
  });
}

// If no majority reaches all clients (say, a region is cut off with its clients), it must still serve those it reaches.
void Engine::LookWhoCanServe() {
  changed_at_ = physics_.now;
  const Network& network = physics_.network;
  const core::List<std::uint32_t> undisturbed = health_.MembersThatCanServe(physics_);
  if (!health_.LinkedMajority(physics_, undisturbed, network.endpoints()).empty())
    return callers_.service.Disturbed(true, physics_.now);
  const core::List<std::uint32_t> majority = health_.LinkedMajority(physics_, undisturbed, physics_.members);
  std::vector<std::uint32_t> cut_off;
  for (std::uint32_t client = physics_.members; !majority.empty() && client < network.endpoints(); ++client) {
    const auto linked = [&](std::uint32_t node) { return network.Linked(node, client); };
    if (!std::all_of(majority.begin(), majority.end(), linked)) cut_off.push_back(client);
  }
  callers_.service.Disturbed(!majority.empty(), physics_.now, cut_off);
}

void Engine::ScheduleStorm(const NodeControl& control) {
  physics_.network.NameMessages(control.NamesOf(Triggers::Kind::kMessage));
  windows_ = DrawWindows(*plan_, chooser_);
  awaits_storm_ = plan_->programs && plan_->programs->awaits_ready;
  if (!awaits_storm_) return ScheduleWindows(control);
  end_ = core::Duration::max().count();  // the programs' operator limits the wait
  for (ActiveFault& active : windows_) active.awaited = true;
}

void Engine::ScheduleWindows(const NodeControl& control) {
  handovers_.TakePeriods(windows_);
  for (std::uint32_t i = 0; i < windows_.size(); ++i) windows_[i].slot = i;
  // Schedule this before the windows that end with the storm: their damage outside the core must not be healed.
  scheduler_.ScheduleAhead(core::TrueTime{plan_->storm}, kSettle, 0, 0, 0, chooser_);
  scheduler_.ScheduleAhead(core::TrueTime{plan_->storm + plan_->settle - plan_->settle / 5}, kClosing, 0, 0, 0,
                           chooser_);
  for (std::uint32_t i = 0; i < windows_.size(); ++i) {
    if (windows_[i].awaited) {
      Await(i, control);
      continue;
    }
    const FaultWindow& window = windows_[i].window;
    scheduler_.ScheduleAhead(core::TrueTime{window.begin}, kFaultBegin, i, window.fault, window.ordinal, chooser_);
    scheduler_.ScheduleAhead(core::TrueTime{window.end}, kFaultEnd, i, window.fault, window.ordinal, chooser_);
  }
  scheduler_.Unfold();
  ScheduleLink();
}

// A trigger with a sender can only be a message. The plan has been validated, so the name exists.
void Engine::Await(std::uint32_t window, const NodeControl& control) {
  const Trigger& trigger = *windows_[window].window.when;
  if (const auto action = plan_->programs ? programs::ActionNamed(trigger.what) : std::nullopt) {
    return triggers_.Await(window, trigger, Triggers::Kind::kAction, static_cast<std::uint32_t>(*action),
                           windows_[window].window.fault);
  }
  for (const Triggers::Kind kind : {Triggers::Kind::kFact, Triggers::Kind::kMessage}) {
    if (kind == Triggers::Kind::kFact && trigger.from) continue;
    const std::span<const std::string_view> names = control.NamesOf(kind);
    const auto found = FindTriggerName(trigger, names);
    if (found == names.end()) continue;
    return triggers_.Await(window, trigger, kind, static_cast<std::uint32_t>(found - names.begin()),
                           windows_[window].window.fault);
  }
}

void Engine::Match(const Triggers::Occurrence& occurrence) {
  triggers_.Arm(now());
  triggers_.Match(occurrence, [&](std::uint32_t place) { Fire(place, occurrence.node); });
  if (handovers_.awaits_moment())
    ShowToHandovers({static_cast<std::uint32_t>(occurrence.kind), occurrence.type, occurrence.node});
}

// A triggered window keeps its drawn length. It does not begin if the storm is over by then.
bool Engine::Fire(std::uint32_t place, std::uint32_t node) {
  if (!windows_[place].awaited) {  // it is open, and follows the leader
    windows_[place].moves = true;
    Push(physics_.now, kFaultTick, place, 0);
    return false;
  }
  FaultWindow& window = windows_[place].window;
  const core::Duration length = window.end - window.begin;
  const core::Duration begin = now() + window.when->after;
  if (begin >= plan_->storm) return false;
  windows_[place].awaited = false;
  windows_[place].trigger = node;
  window.begin = begin;
  window.end = std::min(begin + length, plan_->storm);
  if (plan_->independent_windows) {  // a drawn rank would change the ranks of other windows before this one begins
    scheduler_.PushLast(core::TrueTime{window.begin}, kFaultBegin, place, 0);
    scheduler_.PushLast(core::TrueTime{window.end}, kFaultEnd, place, 0);
  } else {
    Push(core::TrueTime{window.begin}, kFaultBegin, place, 0);
    Push(core::TrueTime{window.end}, kFaultEnd, place, 0);
  }
  return begin == now();
}

bool Engine::Happen(const Event& event, NodeControl& control) {
  switch (static_cast<EventKind>(event.kind)) {
    case kFaultBegin:
      return Begin(event, control);
    case kFaultTick:
      return Tick(event, control);
    case kFaultEnd:
      return End(event, control);
    case kSettle:
      return Settle(event, control);
    case kClosing:
      Absorb(event, 0);
      control.Tell(facts::kNobody, facts::Closing{});
      return true;
    case kLink:
      AddLink();
      return false;
    case kRestart:
      return RestartStopped(event, control);
    case kRead:
      return EndRead(event, control);
    case kClientTimeout:
      return TimeOut(event, control);
    default:
      return false;
  }
}

// --- faults ------------------------------------------------------------------------

void Engine::ReadOwnStates(const NodeControl& control) {
  OwnStates& own = physics_.own_states;
  if (own.nodes.empty()) return;
  for (std::uint32_t node = 0; node < physics_.members; ++node) {
    const Process& process = physics_.processes[node];
    own.nodes[node].state = process.up() && !process.start_due ? own.Declared(control.StateOf(node)) : OwnStates::kDown;
  }
}

bool Engine::Begin(const Event& event, NodeControl& control) {
  ActiveFault& active = windows_[event.slot];
  ReadOwnStates(control);
  const std::uint64_t effects = physics_.effects[active.kind];
  BeginFault(*plan_, active, physics_, chooser_);
  fault_effects_.Began(active, effects, physics_.effects);
  clients_.NoteFaultChange();
  EndCalm(control);
  open_.push_back(event.slot);
  health_.NoteLateCopies(active);
  health_.NoteVictims(windows_, open_);
  Disturb();
  Absorb(event, DigestNumberOf(windows_[event.slot], *plan_));
  digest_.Absorb(active.window.nodes);
  RecordFault(Entry::Kind::kFaultBegins, active, control);
  GoOn(event.slot, control);
  if (FollowsLeader(active.window.targets)) {
    FollowLeader(event.slot, control);
  } else if (PlaceOf(*FaultKinds()[active.kind], active.window.params) == kCurrentLeader) {
    active.has_victims = true;  // only the other end of their links moves
    FollowLeader(event.slot, control);
  }
  return true;
}

void Engine::FollowLeader(std::uint32_t window, const NodeControl& control) {
  if (plan_->programs) {
    constexpr auto kElected = static_cast<std::uint32_t>(programs::Action::kLeaderElected);
    return triggers_.Await(window, {}, Triggers::Kind::kAction, kElected);
  }
  const std::span<const std::string_view> facts = control.NamesOf(Triggers::Kind::kFact);
  const auto elected = std::find(facts.begin(), facts.end(), "LeaderElected");
  if (elected == facts.end()) return;
  triggers_.Await(window, {}, Triggers::Kind::kFact, static_cast<std::uint32_t>(elected - facts.begin()));
}

bool Engine::Move(const Event& event, NodeControl& control) {
  ActiveFault& active = windows_[event.slot];
  active.moves = false;
  if (!active.begun) return false;
  FollowLeader(event.slot, control);
  const auto& victims = FollowsLeader(active.window.targets) ? active.window.nodes : active.others;
  const std::optional<std::uint32_t> leader = physics_.roles.leader;
  if (!leader || std::find(victims.begin(), victims.end(), core::NodeId{*leader}) != victims.end()) return false;
  ReadOwnStates(control);
  MoveFault(*plan_, active, physics_, chooser_);
  health_.NoteVictims(windows_, open_);
  LookWhoCanServe();
  Absorb(event, DigestNumberOf(windows_[event.slot], *plan_));
  digest_.Absorb(active.window.nodes);
  RecordFault(Entry::Kind::kFaultMoves, active, control);
  GoOn(event.slot, control);
  return true;
}

// An action that a fault has scheduled within its window.
bool Engine::Tick(const Event& event, NodeControl& control) {
  ActiveFault& active = windows_[event.slot];
  if (active.moves) return Move(event, control);
  if (!active.begun || active.next_tick != physics_.now) return false;
  TickFault(active, physics_, chooser_);
  health_.NoteVictims(windows_, open_);
  changed_at_ = physics_.now;
  Absorb(event, DigestNumberOf(windows_[event.slot], *plan_));
  RecordFault(Entry::Kind::kFaultContinues, active, control);
  GoOn(event.slot, control);
  return true;
}

void Engine::GoOn(std::uint32_t window, NodeControl& control) {
  waits_.FaultActs(windows_[window], physics_);
  CarryOutOrders(control);
  const ActiveFault& active = windows_[window];
  health_.NoteDisturbances(physics_, &active);
  if (active.over) return Close(window, control);
  if (active.next_tick != core::TrueTime{}) Push(active.next_tick, kFaultTick, window, 0);
}

bool Engine::End(const Event& event, NodeControl& control) {
  if (!windows_[event.slot].begun) return false;
  Absorb(event, DigestNumberOf(windows_[event.slot], *plan_));
  Close(event.slot, control);
  return true;
}

void Engine::Close(std::uint32_t window, NodeControl& control) {
  ActiveFault& active = windows_[window];
  EndWindow(active);
  std::erase(open_, window);
  health_.NoteVictims(windows_, open_);
  CalmDown();
  RecordFault(Entry::Kind::kFaultEnds, active, control);
  CarryOutOrders(control);
  health_.NoteDisturbances(physics_, &active);
  TellIfCalm(control);
}

void Engine::TellIfCalm(NodeControl& control) const {
  if (!open_.empty() || settling_) return;
  if (const auto calm = CalmAfter(aftermath_until_, *plan_, physics_)) control.Tell(facts::kNobody, *calm);
}
void Engine::EndCalm(NodeControl& control) {
  const bool is_first = !std::exchange(has_had_fault_, true);
  if (!open_.empty() || !CanBeCalm(*plan_)) return;
  control.Tell(facts::kNobody, is_first ? EndOfFirstCalm(requests().sent, *plan_, physics_) : facts::CalmEnded{});
}

void Engine::EndWindow(ActiveFault& active) {
  EndFault(active, physics_, chooser_);
  fault_effects_.Ended(active, physics_.effects);
  clients_.NoteFaultChange();
  aftermath_until_ = std::max(aftermath_until_, physics_.now + AftermathOf(active, *plan_, physics_));
  if (!FaultKinds()[active.kind]->cuts_links) {
    core::TrueTime aftermath = physics_.now + AftermathOf(active, *plan_, physics_);
    for (const std::uint32_t place : open_) {  // the delays of overlapping faults add up
      if (&windows_[place] != &active) aftermath += HeldUpBy(windows_[place], *plan_);
    }
    for (const core::NodeId victim : active.window.nodes)
      health_.disturbances().NoteAftermath(core::Number(victim), aftermath);
    // On a FIFO link, one such packet holds up all that are sent after the faults.
    if (HasFifoLink(*plan_) && !plan_->quirks.forgets_queued_delays)
      aftermath_until_ = std::max(aftermath_until_, aftermath);
  }
  callers_.service.Postpone(physics_.now, aftermath_until_);
}

void Engine::Disturb() {
  ++disturbances_;
  health_.NoteDisturbances(physics_);
  callers_.liveness.Disturbed(physics_.now, false);
  LookWhoCanServe();
}
void Engine::CalmDown() {
  --disturbances_;
  health_.NoteDisturbances(physics_);
  callers_.liveness.Disturbed(std::max(physics_.now, aftermath_until_), disturbances_ == 0);
  LookWhoCanServe();
}

void Engine::CarryOutOrders(NodeControl& control) {
  for (std::size_t i = 0; i < physics_.orders.size(); ++i) {  // NOLINT(modernize-loop-convert): orders make orders
    const Order order = physics_.orders[i];
    switch (order.kind) {
      case Order::Kind::kCrash:
        CrashNode(order.node, order.keeps, control);
        break;
      case Order::Kind::kRestart:
        RestartNode(order.node, control);
        break;
      case Order::Kind::kResume:
        ResumeNode(order.node, control);
        break;
      case Order::Kind::kTell:
        TellToFinish(order.node, control);
        break;
      case Order::Kind::kFinish:
        FinishNode(order.node, control);
        break;
      case Order::Kind::kClockChanged:
        control.RescheduleTimers(order.node);
        break;
      case Order::Kind::kObey:
        digest_.Absorb(order.from_operator);
        control.Record([&] {
          return Entry{.kind = Entry::Kind::kOrder,
                       .node = core::NodeId{order.node},
                       .peer = order.from_operator.member,
                       .type = core::kOrderWords[static_cast<std::size_t>(order.from_operator.kind)]};
        });
        control.Obey(order.node, order.from_operator);
        break;
      case Order::Kind::kRevise: {
        const ActiveFault& active = windows_[order.window];
        const core::Parameter changed = *SettingOf(*FaultKinds()[active.kind], active.window.params);
        control.Record([&] {
          return Entry{.kind = Entry::Kind::kRevised,
                       .node = core::NodeId{order.node},
                       .content = changed.key + "=" + changed.value};
        });
        control.Revise(order.node, changed);
        break;
      }
    }
  }
  physics_.orders.clear();
  TellPauses(control);
  waits_.Look(physics_);
}

// The storm is over; see settle.h.
bool Engine::Settle(const Event& event, NodeControl& control) {
  Absorb(event, 0);
  EndCalm(control);
  settling_ = true;
  core_ = programs::KeepsNodesDown(*plan_) ? ChooseCoreOfSurvivors(physics_, chooser_)
                                           : ChooseCore(plan_->core, physics_, chooser_);
  health_.NoteCore(core_);
  if (!core_.empty()) has_new_lapse_ |= promise_.Healed(core_, now());
  clients_.EndStorm(!core_.empty());
  waits_.EndStorm(physics_.now);
  if (callers_.meter) callers_.meter->EndStorm(core_, physics_.now);
  for (std::uint32_t node = 0; node < node_count(); ++node) {
    if (physics_.processes[node].frozen && physics_.processes[node].pauses > 0) DropLine(node, control);  // never read
  }
  control.Record([&] {
    Entry entry{Entry::Kind::kStormEnds};
    for (const std::uint32_t node : core_)
      entry.content += (entry.content.empty() ? "" : " ") + core::Text(core::NodeId{node});
    return entry;
  });
  for (ActiveFault& active : windows_) {
    if (!active.begun) continue;
    EndWindow(active);
    --disturbances_;
  }
  open_.clear();
  health_.NoteVictims(windows_, open_);
  CarryOutOrders(control);
  health_.disturbances().NoteLinks(physics_.network, physics_.now);
  health_.NoteDisturbances(physics_);
  callers_.liveness.Disturbed(std::max(physics_.now, aftermath_until_), disturbances_ == 0);
  LookWhoCanServe();
  if (!core_.empty()) {
    const core::Duration aftermath = std::max(aftermath_until_, physics_.now) - physics_.now;
    settle_ = SettleAfter(*plan_, {requests().sent, callers_.liveness.spans()}, aftermath);
    if (MaySettleLonger()) settle_.needed += DetourAround(physics_.members - core_.size(), *plan_);
    settle_.follows_progress =
        plan_->settles_until_done && !plan_->quirks.ignores_progress && settle_.needed != core::Duration{};
    phase_ = {.ends = settle_.given, .is_lossless = !IsAnyLinkLossy()};
    control.Tell(facts::kNobody, settle_);
  }
  for (const std::uint32_t node : core_) control.Tell(core::NodeId{node}, facts::InCore{});
  if (!core_.empty() && IsTimely(*plan_)) control.Tell(facts::kNobody, facts::Timely{});
  for (std::uint32_t client = 0; client < clients_.size(); ++client) {
    if (!clients_[client].waiting) Think(client);
  }
  return true;
}

bool Engine::IsAnyLinkLossy() const {
  return IsLossy(plan_->peer) || IsLossy(clients_.size() > 0 ? plan_->client : plan_->exporter);
}

bool Engine::MaySettleLonger() const {
  return settle_.follows_progress || (plan_->settles_until_done && LongerSettle(settle_) != core::Duration{});
}

std::optional<SettlePhase> Engine::PhaseAfter(PendingWork pending) const { return NextPhase(phase_, settle_, pending); }

// The new closing phase begins without an event: the queue has already passed that time if it is nearly empty.
void Engine::LengthenSettle(const SettlePhase& next, NodeControl& control) {
  if (next.is_lossless && !phase_.is_lossless) {
    physics_.network.StopLosing();
    control.Note([] { return std::string("pending work has stalled, so the links stop losing packets"); });
  }
  if (next.is_watched) watched_for_ += next.ends - settle_.given;
  end_ = (plan_->storm + (next.is_watched ? settle_.given : next.ends - next.ends / 5)).count();
  phase_ = next;
  settle_.given = next.ends;
  control.Tell(facts::kNobody, settle_);
}

bool Engine::CloseAgain(NodeControl& control) {
  if (settle_.given <= plan_->settle || end_ >= (plan_->storm + settle_.given).count()) return false;
  end_ = (plan_->storm + settle_.given).count();
  control.Tell(facts::kNobody, facts::Closing{});
  return true;
}

}  // namespace sim
