#include "tools/programs/clients/final_reader.h"

#include <algorithm>
#include <chrono>

#include "absl/strings/str_cat.h"
#include "protocols/core/text.h"
#include "tools/programs/console.h"

namespace tools::programs {
namespace {

constexpr std::size_t kMostFinalKeys = 100;
constexpr std::size_t kLongestTrouble = 200;
constexpr core::Duration kPauseBetweenReads = std::chrono::milliseconds(1);

// It grows, since the retries at a server that never recovers would cost more than the storm.
core::Duration PauseBeforeRetry(core::Duration spent) {
  return std::max<core::Duration>(std::chrono::milliseconds(100), spent / 20);
}

}  // namespace

void FinalReader::On(core::NodeId node, const facts::InCore& /*f*/) {
  if (ServesClients(plan_, core::Number(node))) servers_.push_back({node, KeysToRead()});
}

// The keys that were written last. Without any, one read still shows whether a server answers.
std::vector<std::uint64_t> FinalReader::KeysToRead() const {
  std::vector<std::uint64_t> keys;
  for (std::size_t write = ledger_.writes.size(); write-- > 0 && keys.size() < kMostFinalKeys;) {
    const std::uint64_t key = ledger_.writes[write].key;
    if (std::ranges::count(keys, key) == 0) keys.push_back(key);
  }
  if (keys.empty()) keys.push_back(0);
  return keys;
}

void FinalReader::Complete(Request& request, const sim::RequestDraw& draw) {
  draw.client.pause.reset();
  if (gave_up_ || finished_ == servers_.size()) return;
  draw.client.probing = false;
  draw.client.pause = readers_[draw.self].succeeded ? kPauseBetweenReads : PauseBeforeRetry(spent_);
  Server& server = NextServer(draw.self);
  request.function = facts::Operation::kRead;
  request.node = server.node;
  request.key = server.unread.front();
  request.is_final = true;
  // A weaker promise may hold only for a client that stays with one server.
  request.in_history = IsStrict();
  std::rotate(server.unread.begin(), server.unread.begin() + 1, server.unread.end());
}

// Clients begin at different servers, and keep their connections while their reads succeed.
FinalReader::Server& FinalReader::NextServer(std::uint32_t client) {
  Reader& reader = readers_[client];
  std::size_t next = reader.server.value_or(client) + (reader.succeeded ? 0 : 1);
  while (servers_[next % servers_.size()].unread.empty()) ++next;
  reader = {next % servers_.size(), false};
  return servers_[*reader.server];
}

void FinalReader::OnAsked(core::TrueTime now) {
  spent_ = now.time_since_epoch() - plan_.storm;
  if (spent_ >= TimeForFinalReads(plan_)) gave_up_ = true;
  for (Server& server : servers_) {
    if (finished_ == 0 || now - first_finished_ < plan_.patience || !evidence_.IsExcused(core::Number(server.node)))
      continue;
    if (!server.stale_since && !std::exchange(server.unread, {}).empty()) ++finished_;
  }
  if (OnlyOneServes() && now - first_finished_ >= plan_.patience) gave_up_ = true;
}

void FinalReader::OnHeard(core::NodeId node) {
  const auto server = std::ranges::find(servers_, node, &Server::node);
  if (server != servers_.end()) server->has_answered = true;
}

void FinalReader::OnResult(Host& client, const Request& request, core::TrueTime asked, const Reply& reply) {
  Server& server = *std::ranges::find(servers_, request.node, &Server::node);
  if (!reply.ok()) {
    server.trouble = Excerpt(reply.error, kLongestTrouble);
    return;
  }
  const facts::FinalValue read{server.node, request.key, reply.value, asked};
  if (ledger_.IsStale(read) && MayCatchUp(server, asked)) {
    server.trouble = "a stale value";
    return;
  }
  client.Announce(read);
  readers_[client.node() - plan_.nodes].succeeded = true;
  if (std::erase(server.unread, request.key) == 0 || !server.unread.empty()) return;
  if (finished_++ == 0) first_finished_ = client.now();
}

// The recovery timeout begins once the server answers and its peers' connections must have resumed.
bool FinalReader::MayCatchUp(Server& server, core::TrueTime asked) const {
  if (IsStrict()) return false;
  if (!server.stale_since) server.stale_since = asked;
  const core::Duration silence = plan_.nodes > 1 ? LongestTcpBackOff(plan_) : core::Duration{};
  return asked < std::max(*server.stale_since, core::TrueTime{plan_.storm + aftermath_ + silence}) + plan_.patience;
}

bool FinalReader::IsStrict() const {
  return plan_.programs->consistency == sim::programs::Consistency::kLinearizable && !betrayed_;
}

bool FinalReader::OnlyOneServes() const {
  return finished_ == 1 && std::ranges::all_of(servers_, [](const Server& server) {
           return server.unread.empty() || (server.has_answered && !server.stale_since);
         });
}

void FinalReader::TellMissed(TellFact tell) const {
  if (OnlyOneServes()) return;
  for (const Server& server : servers_) {
    if (server.unread.empty()) continue;
    std::string what =
        absl::StrCat("did not serve the final read of key ", server.unread.front(),
                     spent_.count() > 0 ? " within " + core::Text(spent_) + " of" : " after", " healing");
    if (!server.trouble.empty()) what += "; the client got: " + server.trouble;
    if (!plan_.programs->settles_until_served) what += "; final reads get half of run.settle";
    tell(server.node, facts::FinalReadsMissed{what});
  }
}

}  // namespace tools::programs
