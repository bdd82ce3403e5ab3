#include "tools/binding/workloads/final_read_rules.h"

#include <algorithm>
#include <chrono>

namespace tools {
namespace final_read_rules {
namespace {

// A single refusal may be a matter of timing.
bool Refuses(const FinalReadRules::Server& server) { return server.refusals >= 2; }

}  // namespace
}  // namespace final_read_rules

std::vector<std::uint64_t> FinalReadRules::KeysToRead(const std::vector<std::uint64_t>& changed,
                                                      const std::vector<std::uint64_t>& kept) {
  constexpr std::size_t kLatestKeys = 100;
  std::vector<std::uint64_t> keys;
  const auto add = [&](std::uint64_t key) {
    if (std::ranges::count(keys, key) == 0) keys.push_back(key);
  };
  for (auto key = changed.rbegin(); key != changed.rend() && keys.size() < kLatestKeys; ++key) add(*key);
  std::ranges::for_each(kept, add);
  if (keys.empty()) add(0);  // one read still shows whether a server answers
  return keys;
}

// The pause before a retry grows: it is 100 ms at first, and 3 s after a minute. With a fixed pause, a server that
// never recovers would cost more events than the storm.
core::Duration FinalReadRules::PauseAfter(bool succeeded, core::Duration spent) {
  if (succeeded) return std::chrono::milliseconds(1);
  return std::max<core::Duration>(std::chrono::milliseconds(100), spent / 20);
}

std::optional<std::size_t> FinalReadRules::NextDue(std::size_t place, core::TrueTime now) const {
  const bool has_waited = std::ranges::any_of(
      servers, [&](const Server& one) { return one.finished && now - *one.finished >= times.to_serve; });
  for (std::size_t step = 0; step < servers.size(); ++step) {
    const std::size_t next = (place + step) % servers.size();
    const bool has_had_its_time =
        has_waited || (times.takes_refusals_at_once && final_read_rules::Refuses(servers[next]));
    if (has_had_its_time ? Owes(servers[next]) : !servers[next].finished) return next;
  }
  return std::nullopt;
}

std::optional<std::size_t> FinalReadRules::NextToAskAgain() {
  for (std::size_t step = 0; times.asks_again && step < servers.size(); ++step) {
    asked_again = (asked_again + 1) % servers.size();
    if (servers[asked_again].finished) return asked_again;
  }
  return std::nullopt;
}

void FinalReadRules::NoteAnswer(Server& server, bool is_served) {
  const bool counts = times.asks_again && !is_served &&
                      std::ranges::any_of(servers, [](const Server& one) { return one.finished.has_value(); });
  server.refusals = counts ? server.refusals + 1 : 0;
}

bool FinalReadRules::MustBeFresh(const Server& server, core::TrueTime now) const {
  return times.to_catch_up == core::Duration{} ||
         (server.stale_since && now - std::max(*server.stale_since, times.catch_up_from) >= times.to_catch_up);
}

// A server that has returned a stale result does serve, and must catch up.
bool FinalReadRules::Owes(const Server& server) const {
  const auto finished = std::ranges::count_if(servers, [](const Server& one) { return one.finished.has_value(); });
  const auto serving =
      std::ranges::count_if(servers, [](const Server& one) { return one.finished && !final_read_rules::Refuses(one); });
  const bool may_refuse = (server.is_excused && finished > 0) || (server.has_answered && serving == 1);
  return !server.finished && (server.stale_since || !may_refuse);
}

}  // namespace tools
