// A computer passes its member's actions to the triggers, the recording and the report. Log lines also give its role.
#include "tools/programs/moments.h"

#include <algorithm>

#include "protocols/core/fingerprint.h"
#include "sim/engine/engine.h"
#include "sim/faults/pattern.h"
#include "tools/programs/computer.h"

namespace tools::programs {
namespace {

using sim::programs::Action;

constexpr std::size_t kMostMoments = 200'000;
constexpr std::size_t kMostMomentBytes = std::size_t{32} << 20;
constexpr std::uint8_t kRareLinesPerShape = 3;
constexpr core::Duration kRecoveryLasts = std::chrono::seconds(1);

std::string PathInNodeFolder(std::string_view path) {
  using sim::programs::kNodeFolder;
  constexpr std::size_t kLongestPath = 500;
  if (path == kNodeFolder) return ".";
  if (path.starts_with(kNodeFolder) && path[kNodeFolder.size()] == '/') path.remove_prefix(kNodeFolder.size() + 1);
  return Excerpt(path, kLongestPath);
}

std::optional<sim::Role> RoleInLine(const sim::programs::RolePatterns& roles, std::string_view line) {
  const auto matches = [line](const std::string& pattern) { return sim::MatchesPattern(pattern, line); };
  if (std::ranges::any_of(roles.leader, matches)) return sim::Role::kLeader;
  if (std::ranges::any_of(roles.follower, matches)) return sim::Role::kFollower;
  if (std::ranges::any_of(roles.candidate, matches)) return sim::Role::kCandidate;
  return std::nullopt;
}

const sim::programs::RolePatterns& RolePatternsOf(const sim::Plan& plan, std::uint32_t member) {
  const auto has_it = [member](const sim::programs::GroupPlan& group) { return member < group.first + group.nodes; };
  return std::ranges::find_if(plan.programs->groups, has_it)->roles;
}

}  // namespace

void Moments::Keep(sim::programs::Moment moment) {
  if (kept_.size() >= kMostMoments || kept_bytes_ >= kMostMomentBytes) return;
  kept_bytes_ += moment.text.size();
  kept_.push_back(std::move(moment));
}

bool Moments::CountAsRare(std::string_view line) {
  std::uint8_t& seen = shapes_[core::FingerprintOf(sim::ShapeOf(line)).high % kShapeCounts];
  if (seen == kRareLinesPerShape) return false;
  ++seen;
  return true;
}

void Computer::ObserveStart() {
  if (!is_member()) return;
  const bool has_roles = !RolePatternsOf(cluster_.setup.plan, node_).leader.empty() ||
                         (AnnouncesFacts() && cluster_.setup.plan.programs->facts->all.Has(FactKind::kLeader));
  if (starts_ == 1 && !has_roles) step_->physics.roles.roleless.push_back(node_);
  if (starts_ > 1) life_.recovers_until = now() + kRecoveryLasts;
  Reach({.node = node_, .action = Action::kStarted});
}

void Computer::Observe(const sim::programs::FileAction& file) {
  const std::string path = PathInNodeFolder(file.path);
  const auto relative = [&] {
    return sim::programs::FileAction{file.action, path, file.offset, file.size, PathInNodeFolder(file.old_path)};
  };
  if (file.action == Action::kSyncBegan) {
    sync_ = relative();
  } else {
    Record([&] { return acts::UsesFile{relative()}; });
  }
  if (!is_member()) return;
  Reach({.node = node_, .action = file.action, .text = path, .offset = file.offset, .size = file.size});
  const bool changes = file.action != Action::kSyncBegan && file.action != Action::kSynced;
  if (changes && !work_.installed) {  // otherwise `setup` has changed it
    output_.OnChange(file);
    cluster_.has_written = cluster_.has_written || sim::programs::QuirksOf(cluster_.setup.plan).any_output_is_write;
  }
  if (changes && now() < life_.recovers_until) Reach({.node = node_, .action = Action::kRecovering, .text = path});
}

void Computer::ObserveLine(const std::string& line) {
  Record([&] { return acts::Logs{line}; });
  behaviour_->OnLogged(line);
  ReadSanitizerReport(line);
  life_.traceback.Read(line, now().time_since_epoch());
  if (!is_member()) return;
  if (!work_.plan.ready_line.empty() && sim::MatchesPattern(work_.plan.ready_line, line)) work_.has_logged_ready = true;
  Reach({.node = node_, .action = Action::kLogged, .text = line});
  if (cluster_.moments.CountAsRare(line)) Reach({.node = node_, .action = Action::kLoggedRarely, .text = line});
  HearLogLine(line);
  const std::optional<sim::Role> role = RoleInLine(RolePatternsOf(cluster_.setup.plan, node_), line);
  if (role && TakeRole(*role, line)) Record([&] { return acts::TakesRole{*role}; });
}

void Computer::Replied(std::uint32_t member, facts::Operation operation) {
  if (member >= cluster_.setup.plan.nodes) return;
  Reach({.node = member, .action = Action::kReplied, .text = operation == facts::Operation::kRead ? "read" : "write"});
}

// It announces no fact: a role has no epoch, so the invariants of elections could not judge it.
bool Computer::TakeRole(sim::Role role, const std::string& line) {
  sim::Roles& roles = step_->physics.roles;
  const bool leads = role == sim::Role::kLeader, led = roles.leader == node_;
  if (std::exchange(life_.role, role) == role && leads == led) return false;
  roles.candidate[node_] = role == sim::Role::kCandidate;
  if (led) roles.leader.reset();
  if (!leads) return true;
  roles.leader = node_;
  Reach({.node = node_, .action = Action::kLeaderElected, .text = line});
  return true;
}

void Computer::ShowRole(Node& shown) const {
  if (!runs()) return;
  shown.role = life_.role;
  step_->physics.roles.recovering[node_] = now() < life_.recovers_until;
}

void Computer::Reach(sim::programs::Moment moment) {
  const auto type = static_cast<std::uint32_t>(moment.action);
  if (step_->engine.MatchAction({sim::Triggers::Kind::kAction, type, moment.node, moment.node}, moment.text))
    cluster_.moments.fault_at = now();
  moment.event = step_->engine.events() + 1;
  moment.time = step_->engine.now();
  if (cluster_.setup.job.options.trail || cluster_.setup.job.options.record) cluster_.moments.Keep(std::move(moment));
}

bool Computer::Interrupts() const { return cluster_.moments.fault_at == now(); }

bool Computer::is_member() const { return node_ < cluster_.setup.plan.nodes; }

}  // namespace tools::programs
