// Starts, crashes and shutdowns of the nodes, and their part of a report.
#include <memory>

#include "protocols/core/handler.h"
#include "sim/engine/world.h"

namespace sim {
namespace {

constexpr StepCause CauseOf(Lifecycle lifecycle) { return {StepCause::Kind::kLifecycle, lifecycle}; }

}  // namespace

void World::Start(std::uint32_t node) {
  RunNode(node, CauseOf(Lifecycle::kStart), [](core::AnyNode& held, const core::NodeStep& step) { held.Start(step); });
}

void World::StartDamaged(std::uint32_t node, const core::Damage& damage) {
  RunNode(node, {}, [&damage](core::AnyNode& held, const core::NodeStep& step) {
    held.OnDamage(damage, step);
    held.Start(step);
  });
}

void World::Crash(std::uint32_t node, std::uint64_t survivors) {
  if (type().is_process) {
    Sink sink(*this, node);
    hosts_[node].AnnounceSurvivors(survivors, sink);
  }
  replays_.Crash(node, hosts_[node], survivors);
  timers_[node].Clear();
  if (!type().states.empty()) physics_.own_states.nodes[node] = {};
}

void World::CrashFile(std::uint32_t node, std::uint32_t file, std::uint64_t survivors) {
  Sink sink(*this, node);
  hosts_[node].CrashFile(file, survivors, sink);
}

void World::Recover(std::uint32_t node) {
  core::crashes::running.node = node;
  type().is_process ? hosts_[node].Recover() : replays_.Recover(node, hosts_[node]);
  const std::vector<core::Replacement>& all = physics_.replacements;
  if (!all.empty() && all[node].fence > core::Epoch{}) hosts_[node].node->OnReplaced(all[node]);
}

void World::Drain(std::uint32_t node) {
  if (!can_drain()) return;
  RunNode(node, CauseOf(Lifecycle::kDrain), [](core::AnyNode& held, const core::NodeStep& step) { held.Drain(step); });
}

bool World::HasDrained(std::uint32_t node) const {
  return hosts_[node].holds_nothing() && hosts_[node].node->Drained(core::NodeId{node});
}

void World::Stop(std::uint32_t node) {
  if (!can_drain()) return;
  const bool has_drained = observer_->watches_steps && HasDrained(node);
  RunNode(node, CauseOf(has_drained ? Lifecycle::kStopDrained : Lifecycle::kStopAtDeadline),
          [](core::AnyNode& held, const core::NodeStep& step) { held.Stop(step); });
}

void World::Obey(std::uint32_t node, const core::Order& order) {
  if (!type().takes_orders) return;
  const core::RequestId id{core::kOperator, events_ + 1};
  RunNode(node, {}, [&](core::AnyNode& held, const core::NodeStep& step) { held.Obey(id, order, step); });
}

void World::Revise(std::uint32_t node, const core::Parameter& parameter) {
  if (!nodes_.revise) return;
  revised_.resize(hosts_.size(), nodes_.config);
  nodes_.revise(revised_[node], parameter);
}

void World::EndWithCrash(std::uint32_t node, bool is_intact) {
  crashed_ = node;
  if (is_intact) return;
  hosts_[node].node->Abandon();
  std::construct_at(&effects_);
}

// --- recordings and reports ------------------------------------------------------------

void World::Note(absl::FunctionRef<std::string()> text) {
  AddLine([text] { return Entry{.content = text()}; });
}

void World::Record(absl::FunctionRef<Entry()> entry) { AddLine(entry); }

std::span<const std::string_view> World::NamesOf(Triggers::Kind kind) const {
  return kind == Triggers::Kind::kFact ? type().fact_names : type().message_names;
}

std::string_view World::StateOf(std::uint32_t node) const {
  return type().states.empty() ? "" : hosts_[node].node->StateName(ConfigOf(node), core::NodeId{node});
}

std::string_view World::StateName(std::uint32_t node) const {
  return hosts_[node].node->StateName(nodes_.config.value(), core::NodeId{node});
}

void World::Measure(core::Duration recovery_timeout) {
  StartMeter(recovery_timeout);
  transport_.between_members = Transport::Traffic{};
}

std::optional<Effort> World::Measured() const {
  if (!callers_.meter) return std::nullopt;
  Effort effort = callers_.meter->Measured(physics_.now);
  const ServiceReport outages = service();
  effort.unavailable = outages.unserved;
  effort.longest_lapse = outages.longest;
  effort.messages = transport_.between_members->messages;
  effort.bytes = transport_.between_members->bytes;
  return effort;
}

void World::CountBytesBetweenRegions() {
  sends_plainly_ = false;
  transport_.between_regions = 0;
}

std::optional<std::uint64_t> World::StoredBytes() const {
  if (has_machines()) return std::nullopt;
  std::uint64_t bytes = 0;
  std::string scratch;
  for (std::uint32_t node = 0; node < physics_.members; ++node) {
    for (const core::Any& record : hosts_[node].journal)
      bytes += core::RecordSize(record.place(), scratch) + type().records[record.place()].size(record.value(), scratch);
  }
  return bytes;
}

std::vector<ProtocolPart> World::Parts() const {
  std::vector<ProtocolPart> parts;
  if (has_machines()) return parts;
  usage_.List(ProtocolPart::Kind::kMessage, type().own_messages, parts);
  usage_.List(ProtocolPart::Kind::kTimer, type().own_timers, parts);
  usage_.List(ProtocolPart::Kind::kRecord, type().own_records, parts);
  return parts;
}

void World::TellVitals(Observer& observer) const {
  // The queue's size would also count cancelled timers and the timeouts of answered requests, which are no backlog.
  std::size_t pending = transport_.size();
  // Facts do not count. Only the invariants need them, and one message may cause hundreds.
  for (const core::Host& host : hosts_) pending += host.held_packets();
  for (const Timers& timers : timers_) {
    for (const TimerSlot& slot : timers.slots) pending += slot.armed;
  }
  observer.OnEngineFact(facts::kNobody, VitalsWith(pending));
  for (std::uint32_t node = 0; node < hosts_.size() && type().has_backlogs; ++node) {
    hosts_[node].node->ForEachBacklog(
        ConfigOf(node), [&](const facts::Backlog& backlog) { observer.OnEngineFact(core::NodeId{node}, backlog); });
  }
}

facts::Health World::Health() const {
  facts::Health health = HealthOfMembers();
  if (!type().carries_spans) return health;
  health.for_each_span_in_flight = [this](facts::Health::SpanVisitor visit) {
    core::Manifest manifest;
    transport_.messages.ForEach([&](const Packets::Packet& packet) {
      if (const auto list = type().messages[packet.message.place()].list) list(packet.message.value(), manifest);
      for (const facts::SpanCarried& span : manifest.spans) visit(span.content);
      manifest.spans.clear();
    });
  };
  health.may_hide_spans = [this](core::NodeId node) {
    const Process& process = physics_.processes[core::Number(node)];
    return !process.up() || process.start_due || !hosts_[core::Number(node)].holds_nothing();
  };
  return health;
}

}  // namespace sim
