// Collectors that finalise traces together: an election, a barrier and two-phase commit in one protocol.
//
// 1. The leader of the service gathers the traces that clients submit, and assigns them to all collectors as a batch.
// 2. Each collector processes the batch and arrives at the batch's barrier.
// 3. Once the leader has passed it, it finalises each trace on all collectors by two-phase commit.
//
// A leader may be deposed at any point without knowing it. So a batch and a transaction carry its term, and both the
// collectors and the decision record refuse a term lower than one they have seen.
//
// Clients submit only the ids of traces. Applications export spans, and span_batches.h takes the same steps with those.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>
#include <variant>

#include "protocols/coordination/coordinator.h"
#include "protocols/coordination/participant.h"
#include "protocols/coordination/party.h"
#include "protocols/coordination/span_batches.h"
#include "protocols/coordination/with_service.h"
#include "protocols/core/facts/promise_facts.h"

namespace batch_collectors::inline shipped {

using namespace std::chrono_literals;
using core::NodeId;
using facts::BatchId;

inline constexpr std::string_view kSummary =
    "collectors that finalise traces: a leader's batch, a barrier, then two-phase commit";

struct Config : coordination::PartySettings {
  core::Duration vote_timeout = 300ms;
  coordination::OnSilence on_silence = coordination::OnSilence::kWait;

  template <class F>
  static void ForEachParameter(F&& f) {
    f("vote_timeout", &Config::vote_timeout, "a trace is not finalised if a vote is still missing after this time");
    f("on_silence", &Config::on_silence,
      "a prepared collector's action if no leader answers; commit and abort are known to break");
    PartySettings::ForEachParameter(f);
  }

  coordination::ServiceConfig Service() const { return ServiceAmong({0, nodes}); }
  std::uint32_t Unreplicated() const { return nodes; }  // every trace needs every collector
  std::uint32_t Electorate() const { return Service().replicas; }
  core::Duration RecoveryTimeout() const { return Election() + wait + vote_timeout + 4 * retry; }
  core::Needs Needs() const {
    return NeedsFor(2 * (Round() + retry)).AnswerWithin(vote_timeout / 2, "vote_timeout").Prompt();
  }
  // An export waits for its batch and not for the service's log, so a new epoch is no reason to refuse it.
  template <class F>
  void ForEachSilentFact(F&& f) const {
    f(facts::RefusalsPromised{});
  }

  template <class Draw>
  void Randomize(core::Duration round_trip, Draw&& draw) {
    PartySettings::Randomize(round_trip, draw);
    vote_timeout = retry * static_cast<std::int64_t>(2 + draw(4));
  }
};

struct Request {
  std::uint64_t trace{};
};
struct Reply {
  std::optional<std::uint64_t> result;  // the term in which the trace was finalised; none: unavailable
};

// To the leader.
struct Submit {
  core::RequestId id;
  std::uint64_t trace{};
  bool by_replica{};  // forwarded by a replica, so it is not forwarded again
};
struct Assign {
  BatchId batch;
  core::List<std::uint64_t> traces;
};

struct AssignTimer {
  bool operator==(const AssignTimer&) const = default;
};

struct Durable {
  core::Epoch life;
  coordination::Shard shard;  // a finalised trace has the value 1

  void Replay(const coordination::Booted& record) { life = record.life; }
  void Replay(const core::AlternativeOf<coordination::Shard::Record> auto& written) { shard.Replay(written); }
};

struct Recipe {
  using Config = batch_collectors::Config;
  using Message = core::JoinVariants<coordination::CommitMessage, std::variant<Submit, Assign>>;
  using Record = core::JoinVariants<coordination::Shard::Record, std::variant<coordination::Booted>>;
  using Fact = core::JoinVariants<
      coordination::CommitFact, coordination::PartyFact,
      std::variant<facts::EpochEntered, facts::LeaderElected, facts::BatchAccepted, facts::TraceProcessed>>;
  using Request = batch_collectors::Request;
  using Reply = batch_collectors::Reply;
  using Timer = std::variant<coordination::CoordinatorTimer, coordination::InquiryTimer, coordination::RenewTimer,
                             coordination::GiveUpTimer, coordination::WorkTimer, AssignTimer>;

  // The batch that the leader has assigned, kept until the leader has passed the barrier.
  struct Running {
    BatchId batch;
    core::List<Submit> traces;
  };

  Durable durable;
  // Leader only.
  coordination::Coordinator coordinator;
  core::List<Submit> submitted;
  std::optional<Running> running;
  // Every collector.
  std::optional<NodeId> leader;
  Assign batch;  // the latest
  bool processed{};
  coordination::Party party;
  coordination::Participant participant;

  void Start(auto& env) {
    durable.Replay(coordination::Booted{durable.life + 1});
    env.Write(coordination::Booted{durable.life});
    participant.Start(durable.shard, env);
  }

  // --- the leader ------------------------------------------------------------------

  void On(core::RequestId id, const Request& request, auto& env) { On(env.self(), Submit{id, request.trace}, env); }
  void On(NodeId, const Submit& m, auto& env) {
    const coordination::Nodes replicas{0, env.config().Service().replicas};
    if (coordinator.in_office()) {
      core::EraseIf(submitted, [&](const Submit& other) {
        return other.id.client == m.id.client && other.id.sequence <= m.id.sequence;
      });
      submitted.push_back(m);
      CarryOut(env);
    } else if (!replicas.Contains(env.self())) {
      env.Send(replicas[core::Number(m.id.client) + m.id.sequence], m);
    } else if (leader && *leader != env.self() && !m.by_replica) {
      env.Send(*leader, Submit{m.id, m.trace, true});
    } else {
      env.Reply(m.id, Reply{});  // the client tries another collector
    }
  }

  void OnService(const coordination::Service& service, auto& env) {
    leader = service.leader;
    coordinator.Claim(service.leads, env);
    coordinator.Observe(service.tables().decisions, env);
    CarryOut(env);
  }

  // Resends the batch, since the barrier fills only if every collector receives it.
  void On(AssignTimer, auto& env) {
    if (!running) return;
    Assign assign{running->batch, {}};
    for (const Submit& submit : running->traces) assign.traces.push_back(submit.trace);
    for (std::uint32_t node = 0; node < env.config().nodes; ++node) env.Send(NodeId{node}, assign);
    const core::Duration retry = party.session.Retry(env.config());
    env.Arm(AssignTimer{}, {retry, retry});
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

  // --- every collector ---------------------------------------------------------------

  void On(NodeId, const Assign& m, auto& env) {
    if (!coordination::Participant::Obeys(m.batch, durable.shard, env) || m.batch <= batch.batch) return;
    batch = m;
    processed = false;
    party.Abandon(env);
    env.Announce(facts::BatchAccepted{m.batch});
    env.Arm(coordination::WorkTimer{}, env.config().work);
  }

  void On(coordination::WorkTimer, auto& env) {
    processed = true;
    for (const std::uint64_t trace : batch.traces) env.Announce(facts::TraceProcessed{batch.batch, trace});
    party.Await(durable.life, {batch.batch, env.config().nodes}, env);
  }

  void On(NodeId from, const coordination::SessionStatus& m, auto& env) {
    using News = coordination::Party::News;
    const News news = party.Hear(from, m, env);
    if (news < News::kPassed || !running || running->batch != batch.batch) return;
    news == News::kPassed ? Finalise(env) : Refuse(running->traces, env);
    running.reset();
    CarryOut(env);
  }
  void On(coordination::RenewTimer timer, auto& env) { party.session.On(timer, env); }
  void On(coordination::GiveUpTimer timer, auto& env) { party.On(timer, env); }

  // A restart loses the processed batch, and with it this collector's vote.
  void On(NodeId from, const coordination::Prepare& m, auto& env) {
    const bool ready =
        processed && std::ranges::all_of(m.changes, [&](const facts::Change& change) {
          return std::ranges::count(batch.traces, change.key) > 0 && durable.shard.ValueOf(change.key) == 0;
        });
    participant.On(from, m, ready, durable.shard, env);
  }
  void On(NodeId from, const coordination::Decision& m, auto& env) { participant.On(from, m, durable.shard, env); }
  void On(coordination::InquiryTimer timer, auto& env) { participant.On(timer, durable.shard, env); }

  template <class Draw>
  static Request RandomRequest(Draw&&, std::uint64_t unique) {
    return {unique};
  }
  static bool IsRefusal(const Reply& reply) { return !reply.result.has_value(); }

 private:
  void Finalise(auto& env) {
    for (const Submit& submit : running->traces) {
      coordination::Parts parts;
      for (std::uint32_t node = 0; node < env.config().nodes; ++node) parts[NodeId{node}].push_back({submit.trace, 1});
      coordinator.Begin(coordinator.NewId(env.self()), submit.id, std::move(parts), env);
    }
  }

  static void Refuse(core::List<Submit>& traces, auto& env) {
    for (const Submit& submit : traces) env.Reply(submit.id, Reply{});
    traces.clear();
  }

  void CarryOut(auto& env) {
    for (const coordination::RecordCommand& command : coordinator.to_record)
      env.Send(env.self(), coordination::Propose{core::Widen<coordination::Tables::Command>(command)});
    coordinator.to_record.clear();
    for (const coordination::Verdict& verdict : coordinator.verdicts)
      env.Reply(verdict.request, verdict.committed == true ? Reply{verdict.id.term.value} : Reply{});
    coordinator.verdicts.clear();
    if (running && running->batch.term != coordinator.term) {
      Refuse(running->traces, env);
      running.reset();
    }
    if (!coordinator.in_office()) return Refuse(submitted, env);
    // Collectors vote on their latest batch only, so the next one waits for the decisions of this one.
    if (running || submitted.empty() || coordinator.undecided()) return;
    running = Running{coordinator.NewId(env.self()), std::exchange(submitted, {})};
    On(AssignTimer{}, env);
  }
};

using Node = coordination::WithService<Recipe>;
static_assert(core::Node<Node>);

using Backend = coordination::WithService<coordination::span_batches::Recipe<Config>>;

}  // namespace batch_collectors::inline shipped
