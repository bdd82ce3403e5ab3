#include "tools/workloads/final_calls.h"

#include <algorithm>
#include <chrono>

#include "protocols/core/text.h"

namespace tools {

void FinalCalls::Note(const core::ClientCall& call) {
  constexpr std::size_t kMostKeys = 100;
  const auto note = [&](std::uint64_t key) {
    unused_key_ = std::max(unused_key_, key + 1);
    if (call.only_reads() || has_changed_) return;
    std::erase(keys_, key);
    if (keys_.size() == kMostKeys) keys_.erase(keys_.begin());
    keys_.push_back(key);
  };
  if (!call.has_steps()) note(call.key);
  for (const core::ClientCall::Step& step : call.steps) note(step.key);
}

std::optional<FinalCalls::Task> FinalCalls::Next(core::TrueTime now) {
  if (!began_) began_ = now;
  const core::Duration spent = now - *began_;
  if (has_changed_ && spent >= times_.for_all) return std::nullopt;
  std::optional<Task> task = has_changed_ ? NextRead(now) : NextChange();
  // The pause before a retry grows: it is 100 ms at first, and 3 s after a minute. With a fixed pause, a server that
  // never recovers would cost more events than the storm.
  const core::Duration before_retry = std::max<core::Duration>(std::chrono::milliseconds(100), spent / 20);
  if (task) task->pause = succeeded_ ? std::chrono::milliseconds(1) : before_retry;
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
  const bool has_waited = first_finished_ && now - *first_finished_ >= times_.to_serve;
  const auto is_due = [&](const Server& one) { return !one.reads.empty() && !(has_waited && MayRefuse(one)); };
  if (std::ranges::none_of(servers_, is_due)) return std::nullopt;
  if (!succeeded_) ++turn_;
  while (!is_due(servers_[turn_ % servers_.size()])) ++turn_;
  const Server& server = servers_[turn_ %= servers_.size()];
  was_final_ = IsFinal(server, now);
  return Task{server.reads.front(), server.node, was_final_};
}

void FinalCalls::End(const core::ClientResult& result, bool is_answer, bool is_stale, core::TrueTime now) {
  if (!has_changed_) {
    succeeded_ = result.outcome == core::ClientResult::Outcome::kOk;
    if (succeeded_) changes_.pop_front();
    has_changed_ = changes_.empty();
    if (!has_changed_) return;
    const std::vector<core::ClientCall> reads = generator_.FinalReads({keys_.rbegin(), keys_.rend()});
    for (Server& server : servers_) server.reads.assign(reads.begin(), reads.end());
    return;
  }
  Server& server = servers_[turn_];
  server.has_answered |= is_answer;
  // A read may need several calls. Even an empty result can advance it, as when a poll skips compacted offsets.
  std::optional<core::ClientCall> rest =
      result.is_served() ? generator_.Continue(server.reads.front(), result) : std::nullopt;
  if (is_stale && !server.stale_since) server.stale_since = now;
  succeeded_ = result.is_served() && (rest || !is_stale || was_final_);
  if (!succeeded_) return;
  // Each read has its own time to catch up, since a new watch begins with an empty result.
  if (rest || !is_stale) server.stale_since.reset();
  if (rest) {
    server.reads.front() = *std::move(rest);
    return;
  }
  server.reads.pop_front();
  if (server.reads.empty() && !first_finished_) first_finished_ = now;
}

std::string FinalCalls::Missed() const {
  if (servers_.empty()) return "no server was healed for the final reads";
  for (const Server& server : servers_) {
    if (server.reads.empty() || (first_finished_ && MayRefuse(server))) continue;
    return core::Texts(core::NodeId{server.node},
                       server.stale_since ? " had not caught up by the final " : " did not serve the final ",
                       server.reads.front(), " within ", times_.for_all, " of healing");
  }
  return "";
}

// In some systems only the leader serves. So if exactly one server has finished, any answer is enough from the others.
// A server that has returned a stale result does serve, and must catch up.
bool FinalCalls::MayRefuse(const Server& server) const {
  const bool only_one_serves =
      std::ranges::count_if(servers_, [](const Server& one) { return one.reads.empty(); }) == 1;
  return !server.stale_since &&
         (std::ranges::count(excused_, server.node) > 0 || (server.has_answered && only_one_serves));
}

bool FinalCalls::IsFinal(const Server& server, core::TrueTime now) const {
  return times_.to_catch_up == core::Duration{} ||
         (server.stale_since && now - *server.stale_since >= times_.to_catch_up);
}

}  // namespace tools
