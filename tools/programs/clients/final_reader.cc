#include "tools/programs/clients/final_reader.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "protocols/core/text.h"
#include "tools/programs/console.h"

namespace tools::programs {

void FinalReader::On(core::NodeId /*client*/, const facts::Invoked& f) {
  ledger_.On(f);
  if (f.function == facts::Operation::kWrite) promises_.NoteTried({core::ClientCall::Function::kWrite, f.key}, f.at);
}

void FinalReader::On(core::NodeId /*client*/, const facts::Returned& f) {
  if (const invariants::WriteLedger::Write* const write = ledger_.On(f))
    promises_.NoteAcknowledged({core::ClientCall::Function::kWrite, write->key}, write->server, f.at);
}

void FinalReader::On(core::NodeId node, const facts::InCore& /*f*/) {
  if (!ServesClients(plan_, core::Number(node))) return;
  std::vector<std::uint64_t> written(ledger_.writes.size());
  std::ranges::transform(ledger_.writes, written.begin(), &invariants::WriteLedger::Write::key);
  rules_.servers.push_back({node});
  unread_.push_back({FinalReadRules::KeysToRead(written, promises_.kept_keys())});
  latest_key_ = unread_.back().keys.front();
}

// Clients begin at different servers, and keep their connections while their reads succeed.
void FinalReader::Complete(Request& request, const sim::RequestDraw& draw) {
  draw.client.pause.reset();
  Reader& reader = readers_[draw.self];
  const std::optional<std::size_t> next = rules_.NextDue(reader.server.value_or(draw.self) + (reader.succeeded ? 0 : 1),
                                                         core::TrueTime{plan_.storm + spent_});
  if (gave_up_ || !next) return;
  draw.client.probing = false;
  draw.client.pause = FinalReadRules::PauseAfter(reader.succeeded, spent_);
  request.function = facts::Operation::kRead;
  request.is_final = true;
  // A weaker promise may hold only for a client that stays with one server.
  request.in_history = IsStrict();
  const bool has_failed = !reader.succeeded && !reader.has_asked_again;
  if (const std::optional<std::size_t> finished = has_failed ? rules_.NextToAskAgain() : std::nullopt) {
    reader.has_asked_again = true;
    draw.client.pause = FinalReadRules::PauseAfter(true, spent_);
    request.node = rules_.servers[*finished].node;
    request.key = latest_key_;
    return;
  }
  reader = {next, false};
  std::vector<std::uint64_t>& keys = unread_[*next].keys;
  request.node = rules_.servers[*next].node;
  request.key = keys.front();
  std::rotate(keys.begin(), keys.begin() + 1, keys.end());
}

// The time to catch up begins once the server answers, and its peers' connections must have resumed.
void FinalReader::OnAsked(core::TrueTime now) {
  const core::Duration silence = plan_.nodes > 1 ? LongestTcpBackOff(plan_) : core::Duration{};
  rules_.times = {TimeForFinalReads(plan_), IsStrict() ? core::Duration{} : plan_.patience, plan_.patience,
                  core::TrueTime{plan_.storm + aftermath_ + silence}};
  rules_.times.asks_again = !sim::programs::QuirksOf(plan_).final_reads_ask_once;
  rules_.times.takes_refusals_at_once = IsStrict() || !HasFaults(plan_);
  for (FinalReadRules::Server& server : rules_.servers)
    server.is_excused = evidence_.IsExcused(core::Number(server.node));
  spent_ = now.time_since_epoch() - plan_.storm;
  if (spent_ >= rules_.times.for_all) gave_up_ = true;
}

void FinalReader::OnHeard(core::NodeId node) {
  if (PlaceOf(node) < rules_.servers.size()) rules_.servers[PlaceOf(node)].has_answered = true;
}

void FinalReader::OnResult(Host& client, const Request& request, core::TrueTime asked, const Reply& reply,
                           bool is_answer) {
  constexpr std::size_t kLongestTrouble = 200;
  FinalReadRules::Server& server = rules_.servers[PlaceOf(request.node)];
  Unread& unread = unread_[PlaceOf(request.node)];
  if (reply.ok() || is_answer) rules_.NoteAnswer(server, reply.ok());
  if (!reply.ok()) {
    unread.trouble = Excerpt(reply.error, kLongestTrouble);
    return;
  }
  const facts::FinalValue read{server.node, request.key, reply.value, asked};
  if (ledger_.IsStale(read) && !rules_.MustBeFresh(server, asked)) {
    if (!server.stale_since) server.stale_since = asked;
    unread.trouble = "a stale value";
    return;
  }
  client.Announce(read);
  if (const auto* const source = ledger_.Source(read); source != nullptr && source->acknowledged)
    read_back_[source->value] = *source->acknowledged;
  Reader& reader = readers_[client.node() - FirstClientOf(plan_)];
  reader.succeeded = !reader.has_asked_again;
  if (std::erase(unread.keys, request.key) > 0 && unread.keys.empty()) server.finished = client.now();
}

void FinalReader::CountPromises(sim::Report& report) const {
  promises_.AddTo(report, [this](const Promises::FaultTimes& fault) {
    return static_cast<std::uint64_t>(std::ranges::count_if(
        read_back_, [&](const auto& write) { return write.second.time_since_epoch().count() <= fault.end; }));
  });
}

std::size_t FinalReader::PlaceOf(core::NodeId server) const {
  return static_cast<std::size_t>(std::ranges::find(rules_.servers, server, &FinalReadRules::Server::node) -
                                  rules_.servers.begin());
}

bool FinalReader::IsStrict() const {
  return plan_.programs->consistency == sim::programs::Consistency::kLinearizable && !betrayed_;
}

bool FinalReader::HasMissed() const {
  return gave_up_ && std::ranges::any_of(rules_.servers, [this](const auto& server) { return rules_.Owes(server); });
}

void FinalReader::TellMissed(TellFact tell) const {
  for (const FinalReadRules::Server& server : rules_.servers) {
    if (!rules_.Owes(server)) continue;
    const Unread& unread = unread_[PlaceOf(server.node)];
    std::string what =
        absl::StrCat("did not serve the final read of key ", unread.keys.front(),
                     spent_.count() > 0 ? " within " + core::Text(spent_) + " of" : " after", " healing");
    if (!unread.trouble.empty()) what += "; the client got: " + unread.trouble;
    if (!plan_.programs->settles_until_served) what += "; final reads get half of run.settle";
    tell(server.node, facts::FinalReadsMissed{what});
  }
}

}  // namespace tools::programs
