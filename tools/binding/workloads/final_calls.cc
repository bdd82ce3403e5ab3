#include "tools/binding/workloads/final_calls.h"

#include <algorithm>
#include <utility>

#include "protocols/core/text.h"

namespace tools {

void FinalCalls::Note(const core::ClientCall& call) {
  const auto note = [&](std::uint64_t key) {
    unused_key_ = std::max(unused_key_, key + 1);
    if (!call.only_reads() && !has_changed_) changed_.push_back(key);
  };
  if (!call.has_steps()) note(call.key);
  for (const core::ClientCall::Step& step : call.steps) note(step.key);
}

std::optional<FinalCalls::Task> FinalCalls::Next(core::TrueTime now) {
  if (!began_) began_ = now;
  const core::Duration spent = now - *began_;
  if (has_changed_ && spent >= rules_.times.for_all) return std::nullopt;
  std::optional<Task> task = has_changed_ ? NextRead(now) : NextChange();
  if (task) task->pause = FinalReadRules::PauseAfter(succeeded_, spent);
  succeeded_ = false;
  return task;
}

// After a failure the key's state is unknown, so the changes begin again with another key.
FinalCalls::Task FinalCalls::NextChange() {
  if (changes_.empty() || !succeeded_) {
    const std::vector<core::ClientCall> all = generator_.Changes(unused_key_);
    changes_.assign(all.begin(), all.end());
  }
  return {changes_.front()};
}

std::optional<FinalCalls::Task> FinalCalls::NextRead(core::TrueTime now) {
  for (FinalReadRules::Server& server : rules_.servers)
    server.is_excused = std::ranges::count(excused_, core::Number(server.node)) > 0;
  const std::optional<std::size_t> next = rules_.NextDue(turn_ + (succeeded_ ? 0 : 1), now);
  if (!next) return std::nullopt;
  const bool has_failed = !succeeded_ && !std::exchange(asked_again_, std::nullopt);
  if (has_failed) asked_again_ = rules_.NextToAskAgain();
  if (asked_again_) return Task{first_read_, core::Number(rules_.servers[*asked_again_].node)};
  turn_ = *next;
  was_final_ = rules_.MustBeFresh(rules_.servers[turn_], now);
  return Task{reads_[turn_].front(), core::Number(rules_.servers[turn_].node), was_final_};
}

void FinalCalls::End(const core::ClientResult& result, bool is_answer, bool is_stale, core::TrueTime now) {
  if (!has_changed_) {
    succeeded_ = result.outcome == core::ClientResult::Outcome::kOk;
    if (succeeded_) changes_.pop_front();
    has_changed_ = changes_.empty();
    if (!has_changed_) return;
    const std::vector<core::ClientCall> reads = generator_.FinalReads(FinalReadRules::KeysToRead(changed_, kept_));
    reads_.assign(rules_.servers.size(), {reads.begin(), reads.end()});
    first_read_ = reads.front();
    return;
  }
  if (result.is_served() || is_answer)
    rules_.NoteAnswer(rules_.servers[asked_again_.value_or(turn_)], result.is_served());
  if (asked_again_) return;
  FinalReadRules::Server& server = rules_.servers[turn_];
  std::deque<core::ClientCall>& reads = reads_[turn_];
  server.has_answered |= is_answer;
  // A read may need several calls. Even an empty result can advance it, as when a poll skips compacted offsets.
  std::optional<core::ClientCall> rest = result.is_served() ? generator_.Continue(reads.front(), result) : std::nullopt;
  if (is_stale && !server.stale_since) server.stale_since = now;
  succeeded_ = result.is_served() && (rest || !is_stale || was_final_);
  if (!succeeded_) return;
  // Each read has its own time to catch up, since a new watch begins with an empty result.
  if (rest || !is_stale) server.stale_since.reset();
  if (rest) {
    reads.front() = *std::move(rest);
    return;
  }
  reads.pop_front();
  if (reads.empty()) server.finished = now;
}

std::string FinalCalls::Missed() const {
  if (rules_.servers.empty()) return "no server was healed for the final reads";
  for (std::size_t place = 0; place < reads_.size(); ++place) {
    const FinalReadRules::Server& server = rules_.servers[place];
    if (!rules_.Owes(server)) continue;
    return core::Texts(server.node,
                       server.stale_since ? " had not caught up by the final " : " did not serve the final ",
                       reads_[place].front(), " within ", rules_.times.for_all, " of healing");
  }
  return "";
}

}  // namespace tools
