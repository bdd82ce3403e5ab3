// The way of a node's facts to the triggers, the recording, the engine's own observers and the run's.
#include <variant>

#include "protocols/core/facts/paxos_facts.h"
#include "protocols/core/facts/range_facts.h"
#include "sim/engine/world.h"

namespace sim {
namespace {

// Each fact that has a `Learn` or a `CallerUpdateOf`. tests/lint/facts.sh checks that none is missing.
using LearnedFact =
    std::variant<facts::EpochEntered, facts::VoteCast, facts::LeaderElected, facts::InDoubt, facts::EntryAppended,
                 facts::LogTruncated, facts::LogRecovered, facts::Committed, facts::EntryApplied,
                 facts::SnapshotRestored, facts::RequestAcknowledged, facts::MembershipAdopted, facts::ValueAccepted,
                 facts::UpdateIssued, facts::UpdateKnown, facts::UpdateAcknowledged, facts::SpanEmitted,
                 facts::SpanConfirmed, facts::SpanDropped, facts::ExporterLevel, facts::SpanAccepted,
                 facts::SpanForwarded, facts::CollectorLevel, facts::QueueChanged, facts::AttemptEnded,
                 facts::TraceQueried, facts::QueryAnswered>;

}  // namespace

void World::FindLearners() {
  const auto learn = [](const auto& fact, World& world, std::uint32_t node) {
    Physics& physics = world.physics_;
    physics.roles.Learn(node, fact);
    world.callers_.Learn(node, fact, physics.now);
    world.waits_.Learn(node, fact, physics);
    world.lag_.Learn(node, fact, physics.now);
  };
  learners_.reserve(type().fact_tags.size());
  for (const char* tag : type().fact_tags)
    learners_.push_back(core::HandlerAmong<LearnedFact, World&, std::uint32_t>(tag, learn));
  announced_.resize(learners_.size());
  if (type().states.empty()) place_of_stored_ = type().PlaceOf<facts::SpanStored>().value_or(kUnlisted);
  place_of_range_ = type().PlaceOf<facts::UpdatesKnown>().value_or(kUnlisted);
}

void World::Announce(std::uint32_t node, std::span<const core::Any> announced) {
  const bool is_notable = triggers_.ConcernAny(Triggers::Kind::kFact, now()) || recorder_ != nullptr;
  const bool has_own_states = !type().states.empty();
  for (std::size_t at = 0; at < announced.size();) {
    const core::Any& fact = announced[at];
    const std::uint32_t place = fact.place();
    if (place == place_of_stored_) {
      const std::size_t taken = AnnounceStored(node, announced.subspan(at));
      at += taken;
      if (taken > 0) continue;
    }
    ++at;
    if (core::Rarely(place == place_of_range_)) {
      AnnounceRange(node, fact, is_notable);
      continue;
    }
    if (core::Rarely(is_notable)) MatchAndRecord(node, fact);
    ++announced_[place];
    if (const Learner learn = learners_[place]) learn(fact.value(), *this, node);
    if (core::Rarely(has_own_states)) physics_.own_states.nodes[node].last_fact = type().fact_names[place];
    observer_->OnFact(core::NodeId{node}, fact);
  }
}

// Announces the SpanStored facts at the front together, if only the observer needs them. Returns their number.
std::size_t World::AnnounceStored(std::uint32_t node, std::span<const core::Any> announced) {
  if (recorder_ != nullptr || triggers_.Concern(Triggers::Kind::kFact, place_of_stored_, now())) return 0;
  const std::size_t taken = observer_->OnStored(core::NodeId{node}, announced);
  announced_[place_of_stored_] += taken;
  return taken;
}

// Only the observer gets the range. All others get the facts that it stands for, if they need them.
void World::AnnounceRange(std::uint32_t node, const core::Any& fact, bool is_notable) {
  const auto& range = fact.As<facts::UpdatesKnown>();
  const std::uint32_t place = type().PlaceOf<facts::UpdateKnown>().value();
  announced_[place] += range.count;
  const bool is_each_needed = is_notable || physics_.roles.holdings.tracks() || callers_.meter;
  for (std::uint32_t at = 0; is_each_needed && at < range.count; ++at) {
    core::Any known;
    known.Emplace(place, facts::UpdateKnown{range[at]});
    if (is_notable) MatchAndRecord(node, known);
    learners_[place](known.value(), *this, node);
  }
  observer_->OnFact(core::NodeId{node}, fact);
}

void World::MatchAndRecord(std::uint32_t node, const core::Any& fact) {
  const std::uint32_t place = fact.place();
  if (triggers_.Concern(Triggers::Kind::kFact, place, now())) Match({Triggers::Kind::kFact, place, node, node});
  AddLine([&] {
    return EntrySource{.kind = Entry::Kind::kFact,
                       .node = node,
                       .value = DetailOf(fact, type().fact_texts[place]),
                       .type = type().fact_names[place],
                       .tag = type().fact_tags[place],
                       .fact = fact.value()};
  });
}

std::vector<std::pair<std::string, std::uint64_t>> World::Announced() const {
  auto counts = Named(type().fact_names, announced_.data());
  // Ranges count as the facts that they stand for.
  if (place_of_range_ != kUnlisted) counts.erase(counts.begin() + place_of_range_);
  return counts;
}

}  // namespace sim
