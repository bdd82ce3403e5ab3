// A computer hears the facts that its member writes or logs, and announces them.
#include <string>
#include <utility>

#include "tools/programs/computer.h"

namespace tools::programs {

bool Computer::AnnouncesFacts() const {
  return cluster_.announcements && cluster_.setup.plan.programs->facts->Covers(node_);
}

void Computer::BeginFacts() {
  if (AnnouncesFacts()) cluster_.announcements->OnStart(node_, now(), [this](Fact fact) { Announce(std::move(fact)); });
}

void Computer::HearLogLine(const std::string& line) {
  if (!AnnouncesFacts()) return;
  for (const sim::programs::LoggedFact& logged : cluster_.setup.plan.programs->facts->logged) {
    if (auto statement = ReadStatement(logged, line)) Hear(*std::move(statement), line);
  }
}

// It runs within a system call, so it leaves an error to Run.
void Computer::Hear(absl::StatusOr<Statement> statement, std::string_view line) {
  if (step_ == nullptr || !malformed_fact_.empty()) return;
  // A library may read such a number from a torn file.
  if (absl::IsOutOfRange(statement.status()) && starts_ > 1 &&
      cluster_.setup.plan.programs->facts->all.Has(FactKind::kAppend))
    return cluster_.announcements->TakeGarbage(line, [this](Fact fact) { Announce(std::move(fact)); });
  if (!statement.ok()) {
    malformed_fact_ = "has an adapter that announces a malformed fact: " +
                      Excerpt(std::string(statement.status().message()), kLongestRemark) + "\n    " +
                      Excerpt(line, kLongestRemark);
    return;
  }
  cluster_.has_written = true;
  cluster_.announcements->Take({node_, now(), clock_.Local(now())}, *std::move(statement), line, [&](Fact fact) {
    TakeRoleOf(fact, line);
    Announce(std::move(fact));
  });
}

void Computer::TakeRoleOf(const Fact& fact, std::string_view line) {
  if (!cluster_.setup.plan.programs->facts->all.Has(FactKind::kLeader)) return;
  const auto* const vote = std::get_if<facts::VoteCast>(&fact);
  if (std::holds_alternative<facts::EpochEntered>(fact)) TakeRole(sim::Role::kFollower, "");
  if (vote != nullptr && core::Number(vote->candidate) == node_) TakeRole(sim::Role::kCandidate, "");
  if (std::holds_alternative<facts::LeaderElected>(fact)) TakeRole(sim::Role::kLeader, Excerpt(line, kLongestRemark));
}

// A paused node, or one whose disk refuses its writes, cannot save.
void Computer::ReviewFacts(core::TrueTime time, Emit emit) {
  if (!AnnouncesFacts() || !behaviour_) return;
  if (paused_ || !life_.excuse.empty() || !behaviour_->machine()->running()) HoldFacts(time);
  cluster_.announcements->ReviewUnsaved(node_, time, emit);
}

void Computer::HoldFacts(core::TrueTime until) {
  if (AnnouncesFacts()) cluster_.announcements->Hold(node_, until);
}

void Computer::SuspendFacts() {
  if (AnnouncesFacts())
    cluster_.announcements->OnDiskBetrayed(Name() + " had " + std::string(damage_) + " at " + core::Text(now()));
}

}  // namespace tools::programs
