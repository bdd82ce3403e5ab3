#include "tools/programs/facts/announcements.h"

#include <algorithm>
#include <chrono>

#include "absl/strings/str_cat.h"
#include "protocols/core/params.h"
#include "protocols/core/text.h"
#include "tools/programs/console.h"

namespace tools::programs {
namespace announcements {
namespace {

constexpr std::size_t kMostIds = 1024, kLongestQuote = 200;

// Whether every working cluster of this size states that fact.
bool IsCertain(FactKind kind, std::uint32_t nodes) {
  using enum FactKind;
  if (kind == kVote || kind == kMatch || kind == kMember || kind == kAnswered) return nodes > 1;
  return kind != kId && kind != kAccuse && kind != kDeclare && FormOf(kind).comes_with.empty();
}

}  // namespace
}  // namespace announcements

Announcements::Announcements(const sim::programs::FactsPlan& plan, const sim::programs::KernelPlan& kernel)
    : plan_(plan), replicas_(plan, kernel), nodes_(plan.first + plan.nodes) {
  for (std::uint32_t node = plan.first; plan.Covers(node); ++node) {
    usual_names_[absl::StrCat("n", node)] = core::NodeId{node};
    usual_names_[sim::programs::IpText(sim::programs::IpOf(node, kernel.first_ip))] = core::NodeId{node};
  }
}

void Announcements::OnStart(std::uint32_t node, core::TrueTime now, Emit emit) {
  nodes_[node] = {.began = now, .heard = nodes_[node].heard};
  replicas_.OnStart(node);
  if (plan_.all.Has(FactKind::kMember) && !has_stopped()) emit(facts::ViewRecovered{plan_.nodes, plan_.min_suspicion});
}

void Announcements::Take(const Speaker& speaker, Statement statement, std::string_view line, Emit emit) {
  if (has_stopped() || (!statement.is_logged && !plan_.written.Has(statement.kind))) return;
  const auto quote = [&, verb = statement.is_logged ? "logged " : "announced "](const std::string& why) {
    return verb + Excerpt(line, announcements::kLongestQuote) + ", but " + why;
  };
  const char* const culprit = statement.is_logged ? "facts.logged does not fit the log" : "the adapter made a mistake";
  try {
    Pass(speaker, std::move(statement), emit);
  } catch (const Contradiction& contradiction) {
    Reject({quote(contradiction.why), contradiction.kind}, emit);
  } catch (const Misuse& misuse) {
    flaw_ = core::Texts(culprit, ": at ", speaker.now, ", ", core::NodeId{speaker.node}, " ", quote(misuse.why));
    is_misused_ = true;
  }
}

void Announcements::TakeGarbage(std::string_view line, Emit emit) {
  if (has_stopped()) return;
  Reject({"announced " + Excerpt(line, announcements::kLongestQuote) + " after a restart, but no log has such an entry",
          "a number out of range"},
         emit);
}

void Announcements::Reject(facts::FactImpossible fact, Emit emit) {
  flaw_ = "no fact was judged after an impossible one";
  emit(std::move(fact));
}

void Announcements::Pass(const Speaker& speaker, Statement statement, Emit emit) {
  Life& life = nodes_[speaker.node];
  // A follower may rightly log no more than its id, whereas an adapter must go on to announce its disk.
  life.has_spoken |= statement.is_logged || statement.kind != FactKind::kId;
  if (statement.kind == FactKind::kId) return Name(speaker.node, *statement.name);
  if (statement.kind == FactKind::kCompact) return emit(LogCompacted{{statement.index}});
  life.heard = last_of_kind_[statement.kind] = speaker.now;
  ++counts_[statement.kind];
  const std::optional<core::NodeId> other = statement.name ? NodeNamed(*statement.name) : core::NodeId{speaker.node};
  // A leader knows of followers that have never started.
  if (statement.kind == FactKind::kMatch && (other ? core::Number(*other) == speaker.node : statement.index == 0))
    return;
  if (!other) throw Misuse{WhyUnnamed(statement)};
  statement.other = *other;
  if (statement.kind >= FactKind::kIncarnation) return TakeOfSwim(speaker, statement, emit);
  const bool saves = statement.kind == FactKind::kAppend || statement.kind == FactKind::kSnapshot;
  if (saves || !HasUnsavedCommit(speaker.node)) life.unsaved_since = speaker.now;
  replicas_.Take(speaker.node, statement, emit);
}

std::string Announcements::WhyUnnamed(const Statement& statement) const {
  const std::string unknown = "no node is called \"" + Excerpt(*statement.name, announcements::kLongestQuote) + '"';
  if (ids_.empty() && std::ranges::count(plan_.logged, FactKind::kId, &sim::programs::LoggedFact::kind) > 0)
    return unknown + ", since the pattern of `id` matched no line";
  return unknown + "; use names like n0 or addresses, or let each node announce its `id` first";
}

void Announcements::Hold(std::uint32_t node, core::TrueTime until) {
  Life& life = nodes_[node];
  life.held_until = std::max(life.held_until, until);
}

// A node that has an entry in memory needs no message to save it. One that has committed beyond its log must wait until
// a leader sends the entry, so it is found if it stays cut off (scenarios/swarm/swarm_program_faults.cc).
void Announcements::ReviewUnsaved(std::uint32_t node, core::TrueTime now, Emit emit) {
  const Life& life = nodes_[node];
  if (has_stopped() || !HasUnsavedCommit(node)) return;
  if (now < std::max(life.unsaved_since, life.held_until) + sim::programs::kTimeToSave) return;
  Reject({absl::StrCat("has committed entry ", replicas_.UnsavedCommitOf(node),
                       " without having it: it has saved nothing for ",
                       core::FormatDuration(sim::programs::kTimeToSave), ", and its disk still lacks that entry"),
          "a commit that is never saved"},
         emit);
}

void Announcements::OnDiskBetrayed(const std::string& why) {
  if (!has_stopped() && !plan_.all.Has(FactKind::kMember)) suspended_ = why;
}

void Announcements::Name(std::uint32_t node, const std::string& name) {
  const core::NodeId owner = ids_.try_emplace(name, core::NodeId{node}).first->second;
  if (core::Number(owner) != node) throw Misuse{core::Texts("that is the id of ", owner)};
  if (ids_.size() > announcements::kMostIds) throw Misuse{"all nodes together may have 1024 ids"};
}

std::optional<core::NodeId> Announcements::NodeNamed(const std::string& name) const {
  if (const auto id = ids_.find(name); id != ids_.end()) return id->second;
  const auto usual = usual_names_.find(name.substr(0, name.find(':')));  // without a port
  return usual == usual_names_.end() ? std::nullopt : std::optional(usual->second);
}

// An accusation or a declaration is about the incarnation that the node believes in.
void Announcements::TakeOfSwim(const Speaker& speaker, const Statement& statement, Emit emit) {
  Life& life = nodes_[speaker.node];
  const core::NodeId member = statement.other;
  core::LocalTime at = statement.at_ms ? core::LocalTime{std::chrono::milliseconds(*statement.at_ms)} : speaker.clock;
  const core::Incarnation believed{life.view.contains(member) ? life.view[member].first : 0};
  if (statement.kind == FactKind::kIncarnation) {
    if (std::exchange(life.incarnation, statement.incarnation) != statement.incarnation)
      emit(facts::IncarnationTaken{{statement.incarnation}});
  } else if (statement.kind == FactKind::kMember) {
    if (core::Number(member) == speaker.node && statement.status != facts::MemberStatus::kLeft) return;
    // A stall between the two facts must not shorten the suspicion.
    const auto accusation = life.accused.extract(member);
    if (accusation && !statement.at_ms && statement.status == facts::MemberStatus::kSuspect) at = accusation.mapped();
    const std::pair belief(statement.incarnation, statement.status);
    if (std::exchange(life.view[member], belief) != belief)
      emit(facts::MemberSeen{member, {statement.incarnation}, statement.status, at});
  } else if (statement.kind == FactKind::kAccuse) {
    if (!life.view.contains(member) || life.view[member].second == facts::MemberStatus::kAlive)
      life.accused[member] = speaker.clock;
    emit(facts::MemberAccused{member, believed});
  } else if (statement.kind == FactKind::kDeclare) {
    // Gossip of that death may overtake the thread of the node's own timer. The declaration then changes nothing.
    const bool is_news = !life.view.contains(member) || life.view[member].second < facts::MemberStatus::kDead;
    if (is_news) emit(facts::MemberDeclaredDead{member, believed, at});
  } else {
    emit(facts::MemberAnswered{member});
  }
}

bool Announcements::HasSpoken(std::uint32_t node) const {
  return nodes_[node].has_spoken && !replicas_.IsRecovering(node);
}

std::optional<FactKind> Announcements::MissingSince(core::TrueTime time) const {
  for (const FactKind kind : {FactKind::kAppend, FactKind::kCommit, FactKind::kApply, FactKind::kMatch}) {
    const auto last = last_of_kind_.find(kind);
    if (last != last_of_kind_.end() && last->second < time && announcements::IsCertain(kind, plan_.nodes)) return kind;
  }
  return std::nullopt;
}

// A cluster may begin with its leader, and elect only after a failure. But no commit counts before the first election.
bool Announcements::IsOccasional(FactKind kind) const {
  const bool is_of_elections = kind == FactKind::kTerm || kind == FactKind::kVote || kind == FactKind::kLeader;
  return is_of_elections && !plan_.all.Has(FactKind::kAppend);
}

std::map<std::string, std::uint64_t> Announcements::OccasionalFacts() const {
  std::map<std::string, std::uint64_t> facts;
  for (const FactKind kind : {FactKind::kTerm, FactKind::kVote, FactKind::kLeader}) {
    if (plan_.all.Has(kind) && IsOccasional(kind) && announcements::IsCertain(kind, plan_.nodes))
      facts[std::string(FormOf(kind).name)] = counts_.contains(kind) ? counts_.at(kind) : 0;
  }
  return facts;
}

std::string Announcements::Shortfall(const std::vector<std::uint32_t>& healed,
                                     std::optional<core::TrueTime> last_write) const {
  if (has_stopped()) return flaw_;
  for (const std::uint32_t node : healed) {
    if (HasSpoken(node)) continue;
    return core::Texts(
        core::NodeId{node}, nodes_[node].has_spoken ? " has not said `recovered`" : " has announced no fact",
        " since its start at ", nodes_[node].began, "; see its adapter, or the patterns of facts.logged");
  }
  for (const sim::programs::FactForm& form : sim::programs::kFactForms) {
    const FactKind kind = *sim::programs::FactNamed(form.name);
    if (!plan_.all.Has(kind) || !announcements::IsCertain(kind, plan_.nodes) || IsOccasional(kind)) continue;
    if (!last_of_kind_.contains(kind))
      return "no node has announced `" + std::string(form.name) + "`, although the scenario lists it";
  }
  if (replicas_.has_useless_digests())
    return "all entries have the same `digest`, so two logs could differ unseen; compute it from the entry's contents";
  const std::optional<FactKind> missing = last_write ? MissingSince(*last_write) : std::nullopt;
  if (!missing) return "";
  return core::Texts("no node has announced `", std::string(FormOf(*missing).name), "` since ",
                     last_of_kind_.at(*missing), ", although a later write succeeded; the adapter has stopped");
}

}  // namespace tools::programs
