// The way of an event: from the queue to a handler, and from its effects back to the queue.
#include "sim/engine/world.h"

#include "protocols/core/check.h"
#include "sim/engine/machines.h"

namespace sim {

World::World(std::shared_ptr<const Plan> plan, Nodes nodes, std::uint64_t seed, core::Mutation mutation)
    : Engine(std::move(plan), nodes.shape, seed),
      nodes_(std::move(nodes)),
      mutation_(mutation),
      timers_(nodes_.shape.nodes),
      transport_(type()) {
  hosts_.reserve(nodes_.shape.nodes);
  while (hosts_.size() < nodes_.shape.nodes) hosts_.emplace_back(type().make(type()), type().extra_files);
  if (type().extra_files > 0) GiveFiles(type().extra_files);
  if (type().gets_new_disks()) AllowNewDisks(type().takes_orders);
  if (!type().states.empty()) {
    physics_.own_states.declared = type().states;
    physics_.own_states.nodes.resize(hosts_.size());
  }
  FindLearners();
}

World::World(const World&) = default;
World::World(World&&) noexcept = default;
World::~World() = default;

void World::Start(Observer& observer) {
  observer_ = &observer;
  ScheduleStorm(*this);
  TellStated(type().promise(nodes_.config.value()), *this);
  for (std::uint32_t node = 0; node < hosts_.size(); ++node) Start(node);
  for (std::uint32_t client = 0; client < clients_.size() && !awaits_storm(); ++client) Think(client);
}

void World::SettleLonger(const SettlePhase& next, Observer& observer) {
  observer_ = &observer;
  LengthenSettle(next, *this);
}

bool World::BeginsClosing(Observer& observer) {
  observer_ = &observer;
  return CloseAgain(*this);
}

// --- steps -----------------------------------------------------------------------------

template <class Call>
[[gnu::always_inline]] inline void World::RunNodeInline(std::uint32_t node, const StepCause& cause, Call call) {
  core::Host& host = hosts_[node];
  const NodeClocks clocks(physics_, node);
  const NotedAdmission admission(clocks);
  const NodeDevices devices(physics_, node);
  const NodeProbes probes(*this, node);
  const bool has_devices = type().uses_devices || type().is_process;
  const core::NodeContext context{
      core::NodeId{node}, &clocks, &chooser_, &host.draws, &admission, has_devices ? &devices : nullptr, &probes};
  const core::NodeStep step{context, ConfigOf(node), effects_};
  if (core::Rarely(has_machines())) return RunMachine(node, step, call);
  call(*host.node, step);
  const std::optional<core::Duration>& killed_for = devices.killed_for();
  if (observer_->watches_steps)
    observer_->OnStep({cause, context, effects_, admission.refusal(), killed_for.has_value()});
  if (core::Rarely(type().is_process)) return CommitProcessStep(node);
  if (!effects_.empty()) CommitStep(node);
  if (core::Rarely(killed_for.has_value())) KillNode(node, *killed_for, *this);
}

void World::RunNode(std::uint32_t node, const StepCause& cause, Handler handler) {
  RunNodeInline(node, cause, handler);
}

[[gnu::noinline]] void World::RunMachine(std::uint32_t node, const core::NodeStep& step, Handler handler) {
  MachineStep machine{*this, physics_, digest_, *this, cut_short_};
  machine.windows = &windows();
  core::AnyNode& held = *hosts_[node].node;
  nodes_.machines->Step(held, machine, step, [&] { handler(held, step); });
  CommitStep(node);
  EndMachineStep(node, machine);
}

[[gnu::noinline]] void World::UpdateMachines() {
  for (std::uint32_t node = 0; node < hosts_.size(); ++node) {
    if (nodes_.machines->IsOutOfDate(node, physics_)) RunNode(node, {}, [](core::AnyNode&, const core::NodeStep&) {});
  }
}

// Whether a kernel takes this message or timer, which its process could not.
inline bool World::KernelTakes(std::uint32_t node, const core::Any& content) const {
  return core::Rarely(has_machines()) && nodes_.machines->IsForKernel(content) && physics_.OnlyKernelRuns(node);
}

// If the node goes down while it appends the step's records, none of the step's outputs becomes visible.
[[gnu::noinline]] void World::CommitStep(std::uint32_t node) {
  const Disk& disk = physics_.disks[node];
  if (!effects_.written.empty() && core::Rarely(disk.watches_appends()) &&
      !AppendAll(node, effects_.written.size(), *this))
    return effects_.Clear();
  for (const core::Any& record : effects_.written) usage_.Note(ProtocolPart::Kind::kRecord, record.place());
  Sink sink(*this, node);
  hosts_[node].Commit(effects_, sink, mutation_, plan_->disk.sync && !(type().uses_devices && disk.write_back));
}

void World::CommitProcessStep(std::uint32_t node) {
  if (!effects_.exits) {
    CommitStep(node);
    return SyncFiles(node, *this);
  }
  if (effects_.last_fact) Announce(node, {&effects_.last_fact, 1});
  effects_.Clear();
  ExitNode(node, *this);
}

// --- syncs -----------------------------------------------------------------------------

inline void World::SyncJournal(std::uint32_t node) {
  const Disk& disk = physics_.disks[node];
  const std::uint64_t written = hosts_[node].written();
  if (!disk.syncing() && written != disk.acknowledged()) BeginSync(node, written, *this);
}

void World::Sink::WantSync() { world_.SyncJournal(node_); }

[[gnu::noinline]] bool World::Synced(const Event& event) {
  const bool has_files = type().extra_files > 0;
  if (core::Rarely(has_files)) {
    if (const std::optional<std::uint32_t> file = FileOf(event)) return FileSynced(event, *file);
  }
  const std::uint32_t node = event.to;
  Disk& disk = physics_.disks[node];
  if (EndSyncPlainly(event)) [[likely]] {
    AddLine([&] { return EntrySource{.kind = Entry::Kind::kSynced, .node = node, .count = disk.acknowledged()}; });
  } else if (bool happened = false; !EndSync(event, *this, &happened)) {
    return happened;
  }
  core::Host& host = hosts_[node];
  Sink sink(*this, node);
  host.Synced(disk.acknowledged(), sink);
  // Use the durable count, not the acknowledged one. Otherwise a lying sync would lose older records too.
  if (const std::uint64_t first = host.DropObsolete(disk.durable()); first != disk.first()) disk.Drop(first);
  SyncJournal(node);
  if (core::Rarely(has_files)) SyncFiles(node, *this);
  return true;
}

bool World::FileSynced(const Event& event, std::uint32_t file) {
  const FileSync end = EndFileSync(event, file, *this);
  if (end == FileSync::kStale || end == FileSync::kPowerFailed) return end == FileSync::kPowerFailed;
  core::Host& host = hosts_[event.to];
  Sink sink(*this, event.to);
  FileDisk& medium = FileAt(event.to, file);
  std::optional<std::uint64_t> records = medium.disk.acknowledged() - host.files[file].stored.size();
  if (end == FileSync::kDone) {
    host.StoreFile(file, medium.disk.acknowledged(), sink);
  } else if (records = host.FailFile(file, sink); records) {
    medium.disk.DiscardUnsynced();
    medium.written = medium.disk.acknowledged();
  } else {
    ExitNode(event.to, *this);
    return true;
  }
  RunNode(event.to, {}, [&](core::AnyNode& node, const core::NodeStep& step) {
    node.OnWritten(file, *records, end == FileSync::kDone, step);
  });
  return true;
}

// --- timers ----------------------------------------------------------------------------

inline void World::PushTimer(std::uint32_t node, std::uint32_t slot) {
  TimerSlot& timer = timers_[node].slots[slot];
  timer.event = Push(timer.fires_at, kTimer, slot, node);
}

inline void World::ChangeTimer(std::uint32_t node, const core::Effects::TimerChange& change) {
  Timers& timers = timers_[node];
  if (!change.after) return timers.Cancel(change.timer);
  const std::uint32_t slot = timers.SlotFor(change.timer);
  const core::Duration length = DrawTimer(node, *change.after);
  if (timers.Arm(slot, length, physics_.clocks[node], physics_.now)) PushTimer(node, slot);
}

void World::Sink::ChangeTimers(std::span<const core::Effects::TimerChange> changes) {
  for (const core::Effects::TimerChange& change : changes) world_.ChangeTimer(node_, change);
}

// The event is dropped if the timer was cancelled, and moved if it was postponed.
bool World::IsDue(const Event& event) {
  TimerSlot& slot = timers_[event.to].slots[event.slot];
  slot.queued = slot.armed && physics_.now >= slot.due;
  if (slot.queued) return true;
  if (slot.armed && Timers::Queue(slot)) PushTimer(event.to, event.slot);
  return false;
}

void World::RescheduleTimers(std::uint32_t node) {
  Timers& timers = timers_[node];
  for (std::uint32_t slot = 0; slot < timers.slots.size(); ++slot) {
    if (timers.Schedule(slot, physics_.clocks[node], physics_.now)) PushTimer(node, slot);
  }
}

// In Step, the compiler would take this for a rare path and optimise it for size.
[[gnu::noinline]] bool World::Expire(const Event& event) {
  TimerSlot& slot = timers_[event.to].slots[event.slot];
  if (!slot.queued || slot.event != event.sequence) return false;
  // Effects are only collected while the handler runs, so the timer stays where it is.
  const core::Any& timer = slot.timer.value();
  if (core::Rarely(physics_.processes[event.to].pauses > 0) && !KernelTakes(event.to, timer)) {
    slot.queued = false;  // Resume schedules it again
    return false;
  }
  if (!World::IsDue(event)) return false;
  if (!IsReady(event.to) && !KernelTakes(event.to, timer) && CheckReady(event, *this) != Readiness::kReady)
    return false;
  slot.queued = slot.armed = false;
  const core::TimerType& kind = type().timers[timer.place()];
  Absorb(event, 0);
  if (type().timers.size() > 1) digest_.state.Mix(timer.place());
  kind.absorb(digest_.state, timer.value());
  if (timer.place() == 0) usage_.Note(ProtocolPart::Kind::kTimer, kind.part(timer.value()));
  AddLine([&] { return EntrySource{Entry::Kind::kTimer, event.to, {&timer, kind.text}}; });
  RunNodeInline(event.to, {.kind = StepCause::Kind::kTimer, .value = &timer},
                [&timer](core::AnyNode& node, const core::NodeStep& step) { node.Expire(timer, step); });
  return true;
}

// --- sending ---------------------------------------------------------------------------

[[gnu::always_inline]] inline void World::SendInline(const Transport::Route& route, std::uint32_t about,
                                                     core::Any&& content) {
  if (causes_) RecordSend(route.from, route.to, transport_.TypeOf(route.kind, content).text, content);
  const auto carry = [&](core::Duration delay, std::uint32_t number, core::Any && copy) __attribute__((always_inline)) {
    const std::uint32_t slot = transport_.Put(route, number, std::move(copy));
    if (causes_) RecordCopy(route.kind, slot, physics_.now + delay);
    Push(scheduler_.Align(physics_.now + delay), route.kind, slot, about);
  };
  if (transport_.Send(route, std::move(content), physics_, chooser_, carry)) NoteLoss(route.from, route.to);
  NoteMishap(route.from, route.to);
}

[[gnu::noinline]] void World::Send(const Transport::Route& route, std::uint32_t about, core::Any&& content) {
  SendInline(route, about, std::move(content));
}

[[gnu::noinline]] void World::PostOnAnyLink(std::uint32_t from, std::uint32_t to, core::Any&& message) {
  if (callers_.meter && !carries_query() && from >= physics_.members && to < physics_.members)
    callers_.meter->Asked(from, 0, physics_.now);
  physics_.network.NextCarries(message.place());
  if (type().export_timeout != nullptr && plan_->exporter.tcp) {
    const std::optional<core::Duration> timeout =
        type().export_timeout(core::NodeId{from}, core::NodeId{to}, message, type(), nodes_.config.value());
    if (timeout) physics_.network.NextIsAwaited(*timeout);
  }
  SendInline({kMessage, from, to}, to, std::move(message));
}

[[gnu::always_inline]] inline void World::PostOnLink(std::uint32_t from, std::uint32_t to, core::Any&& message) {
  if (!sends_plainly_) return PostOnAnyLink(from, to, std::move(message));
  const Network::Flight flight = SendPlainly(from, to, kMessage, transport_.messages.SlotFor(message), to);
  if (flight.outcome == Network::Flight::Outcome::kArrives) [[likely]] {
    transport_.messages.Put(from, flight.number, std::move(message));
  } else if (flight.outcome == Network::Flight::Outcome::kUndecided) {
    PostOnAnyLink(from, to, std::move(message));
  }
}

[[gnu::noinline]] void World::PostOfExchange(std::uint32_t from, std::uint32_t to, core::Any&& message) {
  carried_ = type().messages[message.place()].exchange(message.value());
  waits_.Sent(*carried_, from, to, physics_);
  carries_query() ? PostOnAnyLink(from, to, std::move(message)) : PostOnLink(from, to, std::move(message));
  carried_.reset();
}

[[gnu::noinline]] void World::PostToSelf(std::uint32_t node, core::Any&& message) {
  ++physics_.network.counts().sent;
  if (causes_) RecordSend(node, node, type().messages[message.place()].text, message);
  const std::uint32_t slot = transport_.messages.Put(node, physics_.disks[node].boot(), std::move(message));
  if (causes_) RecordCopy(kMessage, slot, physics_.now);
  scheduler_.PushLast(physics_.now, kMessage, slot, node);
}

[[gnu::always_inline]] inline void World::Post(std::uint32_t from, std::uint32_t to, core::Any&& message) {
  if (core::Rarely(from == to)) return PostToSelf(to, std::move(message));
  if (core::Rarely(to >= node_count())) NoSuchReceiver(from, to);
  const core::MessageType& kind = type().messages[message.place()];
  if (core::Rarely(kind.relays_export) && plan_->exporter.tcp) return PostOnAnyLink(from, to, std::move(message));
  if (core::Rarely(kind.exchange != nullptr)) return PostOfExchange(from, to, std::move(message));
  PostOnLink(from, to, std::move(message));
}

void World::Sink::Send(std::span<core::Effects::Sent> messages) {
  for (core::Effects::Sent& sent : messages) world_.Post(node_, core::Number(sent.to), std::move(sent.message));
}

// --- arrivals --------------------------------------------------------------------------

void World::Drop(const Event& event) {
  if (event.kind == kMessage) return transport_.messages.Free(event.slot);
  (event.kind == kRequest ? transport_.requests : transport_.replies).Free(event.slot);
}

[[gnu::noinline]] bool World::PassesChecks(const Event& event, std::uint32_t from, std::uint32_t to) {
  std::uint32_t number = 0;
  if (event.kind == kMessage) {
    const Packets::Packet packet = transport_.messages[event.slot];
    number = packet.number;
    carried_.reset();
    if (const auto exchange = type().messages[packet.message.place()].exchange)
      carried_ = exchange(packet.message.value());
  } else {
    const auto& packet = (event.kind == kRequest ? transport_.requests : transport_.replies)[event.slot];
    number = packet.number;
    carried_ = core::Exchange{.sequence = packet.id.sequence, .is_answer = event.kind == kReply};
  }
  const Passage passage = CheckPassage(event, from, to, number);
  NoteMishap(from, to);
  carried_.reset();
  if (passage == Passage::kKilled) {
    RecordDrop(event, from == to ? Timeline::Fate::kDead : Timeline::Fate::kKilled);
    Drop(event);
  }
  return passage == Passage::kArrives;
}

[[gnu::noinline]] bool World::IsTakenByBusy(const Event& event, std::uint32_t from) {
  const Readiness readiness = CheckReady(event, *this);
  if (readiness != Readiness::kReady) NoteUnready(from, event.to);
  if (readiness == Readiness::kDead) {
    ++physics_.network.counts().dead;
    RecordDrop(event, Timeline::Fate::kDead);
    Drop(event);
  }
  return readiness == Readiness::kReady;
}

inline void World::TellManifest(core::NodeId to, const core::Any& message) {
  type().messages[message.place()].list(message.value(), manifest_);
  if (manifest_.context) observer_->OnEngineFact(to, *std::exchange(manifest_.context, std::nullopt));
  if (manifest_.spans.empty()) return;
  observer_->OnCarried(to, manifest_.spans);
  manifest_.spans.clear();
}

[[gnu::always_inline]] inline bool World::Deliver(const Event& event) {
  const std::uint32_t to = event.to;
  const Packets::Packet packet = transport_.messages[event.slot];
  const std::uint32_t from = packet.from;
  const std::uint32_t place = packet.message.place();
  const core::MessageType& kind = type().messages[place];
  if (!ComesThrough(event, from, to)) return false;
  if (core::Rarely(kind.exchange != nullptr)) waits_.Arrived(kind.exchange(packet.message.value()), from, to, physics_);
  if (!KernelTakes(to, packet.message) && !IsTaken(event, from)) return false;
  ++physics_.network.counts().delivered;
  if (causes_) RecordDelivery(event);
  const core::Any message = transport_.messages.Take(event.slot);
  AddLine([&] {
    return EntrySource{Entry::Kind::kMessage, to, {&message, kind.text}, type().message_names[place], from};
  });
  if (kind.list != nullptr) TellManifest(core::NodeId{to}, message);
  if (triggers_.Concern(Triggers::Kind::kMessage, place, now())) [[unlikely]]
    Match({Triggers::Kind::kMessage, place, from, to});
  Absorb(event, from);
  digest_.state.Mix(place);
  usage_.Note(ProtocolPart::Kind::kMessage, place);
  RunNodeInline(to, {StepCause::Kind::kMessage, {}, core::NodeId{from}, &message},
                [this, &message, &kind, from](core::AnyNode& node, const core::NodeStep& step) {
                  kind.absorb(digest_.state, message.value());
                  if (core::Usually(static_cast<int>(message.place()) != mutation_.ignore_message))
                    node.Deliver(core::NodeId{from}, message, step);
                });
  return true;
}

// --- events ----------------------------------------------------------------------------

[[gnu::always_inline]] inline bool World::Dispatch(const Event& event) {
  if (event.kind == kMessage) [[likely]]
    return Deliver(event);
  if (event.kind == kTimer) return Expire(event);
  if (event.kind == kSync) return Synced(event);
  switch (static_cast<EventKind>(event.kind)) {
    case kRequest:
      return Ask(event);
    case kReply:
      return Answer(event);
    case kClientWake:
      return Wake(event);
    default:
      return Happen(event, *this);
  }
}

// A busy node handles the next event in its inbox instead.
[[gnu::always_inline]] inline bool World::Handle(const Event& popped) {
  const Event* event = &popped;
  if (popped.kind == kWorked) [[unlikely]] {
    if (!TakeFromLine(popped)) return false;
    event = &last_event();
    serving_ = true;
  }
  const bool happened = Dispatch(*event);
  if (serving_) [[unlikely]] {
    serving_ = false;
    TakeUpNext(popped.to, *this);
  }
  return happened;
}

bool World::Step(Observer& observer) {
  std::uint64_t reached = 0;
  return StepTo({0, physics_.now, reached}, observer);
}

[[gnu::noinline]] bool World::StepTo(const Limit& limit, Observer& observer) {
  observer_ = &observer;
  for (Event& event = popped_; scheduler_.TryPop(event);) {
    if (event.at > end_) [[unlikely]] {
      scheduler_.PutBack(event);  // happens once, so it is cheaper than peeking before each step
      break;
    }
    transport_.messages.Prefetch(scheduler_.GuessNextSlot());
    physics_.now = core::TrueTime{core::Duration{event.at}};
    observer.OnTime(physics_.now);
    if (!Handle(event)) continue;
    if (core::Rarely(physics_.draining > 0)) FinishIfDrained(event.to, *this);
    if (core::Rarely(has_machines())) UpdateMachines();
    Count(event);
    limit.reached = events();
    if (core::Rarely(events() >= limit.event) || core::Rarely(physics_.now >= limit.time) ||
        core::Rarely(MayHaveNewLapse()) || core::Rarely(!cut_short_.empty()))
      return true;
  }
  physics_.now = core::TrueTime{core::Duration{end_}};
  observer.OnTime(physics_.now);
  return false;
}

}  // namespace sim
