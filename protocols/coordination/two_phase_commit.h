// Two-phase commit between the shards of a bank (Gray, "Notes on Data Base Operating Systems", §5.8.3.3).
//
// The last nodes are the shards, and the others coordinate. With `decision=local` each of these is an independent
// coordinator, with the decision record on its own disk. While it is down, its prepared transactions keep their locks.
// With any other `decision` they replicate one record, and their leader coordinates (Gray & Lamport, "Consensus on
// Transaction Commit", §4).
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>
#include <variant>

#include "protocols/coordination/coordinator.h"
#include "protocols/coordination/participant.h"
#include "protocols/coordination/with_service.h"

namespace two_phase_commit::inline shipped {

using namespace std::chrono_literals;
using coordination::Nodes;
using core::NodeId;

inline constexpr std::string_view kSummary =
    "two-phase commit of transfers between shards, with a local or a replicated decision (R*)";

inline constexpr std::int64_t kOpeningBalance = 100;
inline constexpr std::uint32_t kMostAccounts = 1'000;

enum class DecisionIn : std::uint8_t { kLocal, kRaft, kMultiPaxos, kZab };

struct Config : coordination::ServiceSettings {
  DecisionIn decision = DecisionIn::kLocal;
  std::uint32_t shards = 2;
  core::Duration vote_timeout = 300ms;
  coordination::OnSilence on_silence = coordination::OnSilence::kWait;

  static constexpr std::string_view kComparedParameter = "decision";

  template <class F>
  static void ForEachParameter(F&& f) {
    f("decision", &Config::decision, "where commits are recorded: on each coordinator's disk, or in a replicated log");
    f("shards", &Config::shards, "number of nodes that store the accounts (the last nodes)");
    f("vote_timeout", &Config::vote_timeout, "a transaction aborts if a vote is still missing after this time");
    f("on_silence", &Config::on_silence,
      "a prepared shard's action if its coordinator does not answer; commit and abort are known to break");
    ServiceSettings::ForEachParameter(f);
  }

  bool Replicated() const { return decision != DecisionIn::kLocal; }
  Nodes Shards() const { return coordination::LastNodes(nodes, shards); }
  Nodes Coordinators() const { return NodesBefore(Shards()); }
  coordination::ServiceConfig Service() const {
    if (!Replicated()) return {};
    const auto consensus = static_cast<coordination::Consensus>(static_cast<int>(decision) - 1);
    return {Coordinators().count, consensus, election_timeout, snapshot_every};
  }

  std::uint32_t Unreplicated() const { return Replicated() ? Shards().count : nodes; }
  std::uint32_t Electorate() const { return Coordinators().count; }
  core::Duration RecoveryTimeout() const { return (Replicated() ? Election() : 0s) + vote_timeout + 4 * retry; }
  core::Needs Needs() const { return NeedsFor(2 * retry).AnswerWithin(vote_timeout / 2, "vote_timeout").Prompt(); }
  template <class F>
  void ForEachSilentFact(F&& f) const {
    if (Replicated()) return;
    f(facts::EpochEntered{});
    f(facts::LeaderElected{});
  }

  template <class Draw>
  void Randomize(core::Duration round_trip, Draw&& draw) {
    ServiceSettings::Randomize(round_trip, draw);
    decision = draw(5) < 2 ? DecisionIn::kLocal : static_cast<DecisionIn>(1 + draw(3));
    shards = draw(3) == 0 ? 1 + static_cast<std::uint32_t>(draw(4)) : 2;
    vote_timeout = retry * static_cast<std::int64_t>(2 + draw(4));
  }
};

// An amount of 0 reads all accounts instead.
struct Request {
  std::uint32_t accounts = 2;
  std::uint32_t from{}, to{};
  std::uint32_t amount{};
};
struct Reply {
  std::optional<bool> result;  // whether it committed; none: unavailable
};

// To a coordinator.
struct Forwarded {
  core::RequestId id;
  Request request;
  bool by_coordinator{};  // forwarded by a coordinator, so it is not forwarded again
};

struct Decided {
  coordination::RecordCommand command;
};

struct Durable {
  coordination::DecisionRecord record;  // of a coordinator with a local decision
  coordination::Shard shard;

  template <class Announce>
  void Apply(const Decided& decided, Announce&& announce) {
    core::Visit([&](const auto& command) { record.Apply(command, announce); }, decided.command);
  }
  void Replay(const Decided& decided) {
    Apply(decided, [](const auto&) {});
  }
  void Replay(const core::AlternativeOf<coordination::Shard::Record> auto& written) { shard.Replay(written); }
};

struct Recipe {
  using Config = two_phase_commit::Config;
  using Message = core::JoinVariants<coordination::CommitMessage, std::variant<Forwarded>>;
  using Record = core::JoinVariants<coordination::Shard::Record, std::variant<Decided>>;
  using Fact = core::JoinVariants<coordination::CommitFact,
                                  std::variant<facts::EpochEntered, facts::LeaderElected, facts::TransferBegun,
                                               facts::AuditBegun, facts::BalancesRead>>;
  using Request = two_phase_commit::Request;
  using Reply = two_phase_commit::Reply;
  using Timer = std::variant<coordination::CoordinatorTimer, coordination::InquiryTimer>;

  Durable durable;
  coordination::Coordinator coordinator;
  std::optional<NodeId> leader;
  coordination::Participant participant;

  std::string_view StateName(const Config& config, NodeId self) const {
    if (!durable.shard.prepared.empty()) return "prepared";
    if (!config.Coordinators().Contains(self)) return "shard";
    return config.Replicated() ? "" : "coordinator";
  }

  void Start(auto& env) {
    const Config& config = env.config();
    if (config.Shards().Contains(env.self())) participant.Start(durable.shard, env);
    if (config.Replicated() || !config.Coordinators().Contains(env.self())) return;
    coordinator.Claim(durable.record.term + 1, env);
    CarryOut(env);
  }

  // --- a coordinator ---------------------------------------------------------------

  void On(core::RequestId id, const Request& request, auto& env) { On(env.self(), Forwarded{id, request}, env); }
  void On(NodeId, const Forwarded& m, auto& env) {
    const Nodes coordinators = env.config().Coordinators();
    if (coordinator.in_office()) {
      Begin(m.id, m.request, env);
    } else if (!coordinators.Contains(env.self())) {
      env.Send(coordinators[core::Number(m.id.client) + m.id.sequence], m);
    } else if (leader && *leader != env.self() && !m.by_coordinator) {
      env.Send(*leader, Forwarded{m.id, m.request, true});
    } else {
      env.Reply(m.id, Reply{});
    }
  }

  void OnService(const coordination::Service& service, auto& env) {
    leader = service.leader;
    coordinator.Claim(service.leads, env);
    coordinator.Observe(service.tables().decisions, env);
    CarryOut(env);
  }

  template <core::AlternativeOf<coordination::ToCoordinator> M>
  void On(NodeId from, const M& m, auto& env) {
    coordinator.On(from, m, env);
    CarryOut(env);
  }
  void On(coordination::CoordinatorTimer timer, auto& env) {
    coordinator.On(timer, env);
    CarryOut(env);
  }

  // --- a shard ---------------------------------------------------------------------

  void On(NodeId from, const coordination::Prepare& m, auto& env) {
    const bool covered = std::ranges::all_of(m.changes, [&](const facts::Change& change) {
      return kOpeningBalance + durable.shard.ValueOf(change.key) + change.amount >= 0;
    });
    participant.On(from, m, covered, durable.shard, env);
  }
  void On(NodeId from, const coordination::Decision& m, auto& env) { participant.On(from, m, durable.shard, env); }
  void On(coordination::InquiryTimer timer, auto& env) { participant.On(timer, durable.shard, env); }

  // The scenario's keys are the accounts, and its reads are audits.
  template <class Draw>
  static Request RandomRequest(Draw&& draw, std::uint64_t) {
    Request request{std::clamp(draw.mix.keys, 2u, kMostAccounts)};
    if (draw.mix.reads.Happens(draw)) return request;
    request.from = draw.mix.hot.Happens(draw) ? 0 : static_cast<std::uint32_t>(draw(request.accounts));
    request.to = (request.from + 1 + static_cast<std::uint32_t>(draw(request.accounts - 1))) % request.accounts;
    request.amount = 1 + static_cast<std::uint32_t>(draw(kOpeningBalance / 4));
    if (draw(2) == 0) std::swap(request.from, request.to);
    return request;
  }
  static bool IsRefusal(const Reply& reply) { return !reply.result.has_value(); }

 private:
  void Begin(core::RequestId request, const Request& what, auto& env) {
    const Nodes shards = env.config().Shards();
    const facts::TransactionId id = coordinator.NewId(env.self());
    coordination::Parts parts;
    if (what.amount == 0) {
      for (std::uint32_t account = 0; account < what.accounts; ++account)
        parts[shards[account]].push_back({account, 0});
      env.Announce(facts::AuditBegun{id, kOpeningBalance * what.accounts});
    } else {
      parts[shards[what.from]].push_back({what.from, -std::int64_t{what.amount}});
      parts[shards[what.to]].push_back({what.to, what.amount});
      env.Announce(facts::TransferBegun{id, what.from, what.to, what.amount});
    }
    coordinator.Begin(id, request, std::move(parts), env);
    CarryOut(env);
  }

  // A local record takes effect immediately. The resulting messages leave the node only once it is on disk (output
  // commit).
  void CarryOut(auto& env) {
    while (!coordinator.to_record.empty()) {
      Decided decided{std::move(coordinator.to_record.front())};
      coordinator.to_record.erase(coordinator.to_record.begin());
      if (env.config().Replicated()) {
        env.Send(env.self(), coordination::Propose{core::Widen<coordination::Tables::Command>(decided.command)});
        continue;
      }
      durable.Apply(decided, [&](const auto& fact) { env.Announce(fact); });
      env.Write(std::move(decided));
      coordinator.Observe(durable.record, env);
    }
    for (const coordination::Verdict& verdict : coordinator.verdicts) Answer(verdict, env);
    coordinator.verdicts.clear();
  }

  static void Answer(const coordination::Verdict& verdict, auto& env) {
    env.Reply(verdict.request, Reply{verdict.committed});
    if (verdict.values.empty()) return;
    core::List<std::int64_t> balances(verdict.values.size());
    for (const facts::Change& value : verdict.values)
      balances[value.key % balances.size()] = kOpeningBalance + value.amount;
    env.Announce(facts::BalancesRead{verdict.id, std::move(balances)});
  }
};

using Node = coordination::WithService<Recipe>;
static_assert(core::Node<Node>);

}  // namespace two_phase_commit::inline shipped
