#include "tools/binding/audit.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "invariants/span_ledger.h"
#include "sim/liveness/time_bounds.h"

namespace tools {
namespace audit {
namespace {

constexpr std::uint32_t kMostNodesOfRound = 7;  // in a larger cluster, the rounds take turns
constexpr std::uint32_t kMostRoundsInARow = 64;
constexpr std::int64_t kLooks = 50;  // in the time to settle, while nothing is due
constexpr core::Duration kShortestPause = std::chrono::milliseconds(1);

}  // namespace
}  // namespace audit

const invariants::AnswerView* TraceAudit::Healed() const {
  const AnswerView* const answers = panel_->logs().answers();
  return answers != nullptr && answers->healed() ? answers : nullptr;
}

// A run that cannot get more time reads early rather than never. So does one whose store is known, since a short answer
// can then be checked again.
core::TrueTime TraceAudit::ReadyAt(const AnswerView::Trace& trace) const {
  const AnswerView& answers = *Healed();
  const core::TrueTime earliest = began_.value_or(answers.FinalPart());
  if (!plan_.needs.answers) return earliest;
  const core::TrueTime ready = std::max(*answers.healed(), *trace.acknowledged) + answers.HorizonOfAudit();
  const core::TrueTime latest = answers.FinalPart() + (answers.End() - answers.FinalPart()) / 2;
  return std::max(earliest, answers.settle().follows_progress ? ready : std::min(ready, latest));
}

// The sample comes last, since its readers read it anyway, and the audit may have a budget.
void TraceAudit::Schedule(std::uint32_t place, core::TrueTime at) {
  traces_[place].is_busy = true;
  due_.emplace(at, Healed()->traces()[place].is_followed, core::FingerprintOf(std::pair(seed_, place)).high, place);
}

void TraceAudit::Update() {
  const AnswerView& answers = *Healed();
  traces_.resize(answers.traces().size());
  std::erase_if(open_, [&](std::uint32_t place) {
    const std::optional<AnswerView::Round>& round = answers.traces()[place].round;
    const bool is_over = !round || round->open == 0 || panel_->now() - round->asked > answers.rules().timeout;
    if (is_over) CloseRound(place);
    return is_over;
  });
  for (const std::uint32_t place : answers.to_audit().subspan(std::exchange(listed_, answers.to_audit().size()))) {
    if (!traces_[place].is_busy) Schedule(place, ReadyAt(answers.traces()[place]));
  }
  if (std::exchange(given_, answers.settle().given) != answers.settle().given) RepeatShortAndFailed();
}

void TraceAudit::RepeatShortAndFailed() {
  const AnswerView& answers = *Healed();
  has_given_up_ = false;
  for (std::uint32_t place = 0; place < traces_.size(); ++place) {
    const std::optional<AnswerView::Round>& round = answers.traces()[place].round;
    traces_[place].failures = 0;
    if (round && !traces_[place].is_busy && (round->short_answer || !round->is_served))
      Schedule(place, answers.FinalPart());
  }
}

void TraceAudit::CloseRound(std::uint32_t place) {
  const AnswerView& answers = *Healed();
  const AnswerView::Trace& trace = answers.traces()[place];
  Progress& progress = traces_[place];
  progress.is_busy = false;
  progress.failures = trace.round && trace.round->is_served ? 0 : progress.failures + 1;
  const std::uint32_t attempts = std::min(answers.rules().failures_of_proof, audit::kMostRoundsInARow);
  if (progress.failures >= attempts) {
    has_given_up_ = true;
  } else if (progress.failures > 0) {
    Schedule(place, panel_->now() + (answers.End() - answers.FinalPart()) / (2 * attempts));
  } else if (trace.awaits_audit) {
    Schedule(place, ReadyAt(trace));
  }
}

void TraceAudit::OpenRound(std::uint32_t place, core::List<Query>& due) {
  const AnswerView& answers = *Healed();
  const std::uint32_t budget = plan_.readers->audited_traces;
  if (!traces_[place].is_begun && budget != 0 && begun_ == budget) return;
  begun_ += std::exchange(traces_[place].is_begun, true) ? 0 : 1;
  const facts::TraceId id = panel_->logs().ledger().index().IdOf(answers.traces()[place].number);
  const std::size_t most = due.size() + audit::kMostNodesOfRound;
  for (std::size_t tried = 0; tried < servers_.size() && due.size() < most; ++tried) {
    const auto server = static_cast<std::uint32_t>(next_server_++ % servers_.size());
    if (answers.IsInCore(servers_[server], panel_->logs())) due.push_back({{id.high, id.low}, core::NodeId{server}});
  }
  open_.push_back(place);
}

// The reader's clock may be wrong, so each pause covers only a part of the wait.
core::Duration TraceAudit::TakeDue(core::List<Query>& due) {
  const core::TrueTime now = panel_->now();
  const AnswerView* const answers = Healed();
  if (answers == nullptr) {
    const core::Duration left = std::chrono::abs(plan_.storm - now.time_since_epoch());
    return std::max(
        {plan_.settle / 2, std::min<core::Duration>(left / 2, std::chrono::seconds(1)), audit::kShortestPause});
  }
  const core::Duration idle = std::max(answers->settle().given / audit::kLooks, audit::kShortestPause);
  if (!began_ && !answers->IsFinal(now)) return std::max((answers->FinalPart() - now) / 2, idle / 2);
  if (!began_) began_ = now;
  Update();
  while (!due_.empty() && std::get<0>(due_.top()) <= now && open_.size() < window_) {
    const std::uint32_t place = std::get<3>(due_.top());
    due_.pop();
    const core::TrueTime ready = ReadyAt(answers->traces()[place]);
    ready <= now ? OpenRound(place, due) : Schedule(place, ready);
  }
  if (open_.empty()) return idle;
  // The pause grows while the rounds wait for their timeouts.
  const std::optional<AnswerView::Round>& last = answers->traces()[open_.back()].round;
  const core::Duration waited = due.empty() && last ? now - last->asked : core::Duration{};
  return std::clamp(std::max(2 * sim::DelayOf(plan_.exporter, plan_).typical, waited / 4), audit::kShortestPause, idle);
}

// A trace that fails for good ends the run through queries-served.
bool TraceAudit::AsksForTime() {
  if (Healed() == nullptr) return false;
  Update();
  return !has_given_up_ && (!due_.empty() || !open_.empty());
}

}  // namespace tools
