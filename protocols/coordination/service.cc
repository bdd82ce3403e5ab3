// Runs a consensus protocol over the tables, and translates its effects into those of the service.
#include "protocols/coordination/service.h"

#include <algorithm>
#include <type_traits>
#include <utility>

#include "protocols/consensus/multi_paxos.h"
#include "protocols/consensus/raft.h"
#include "protocols/consensus/zab.h"
#include "protocols/core/boxed_definitions.h"

namespace coordination::inline shipped {

using Raft = raft::NodeOf<Tables>;
using MultiPaxos = multi_paxos::NodeOf<Tables>;
using Zab = zab::NodeOf<Tables>;

// The alternatives are in the order of Consensus. An operator may give one node different parameters. So a replica
// keeps the protocol and the replica count that are on its disk, and ignores messages that do not match them.
struct LogReplica {
  std::uint32_t replicas{};
  std::variant<Raft, MultiPaxos, Zab> node;
  void AppendTo(std::string& text) const;
};
struct LogMessage {
  std::uint32_t replicas{};
  std::variant<Raft::Message, MultiPaxos::Message, Zab::Message> message;
  void AppendTo(std::string& text) const { core::AppendText(text, message); }
};
struct LogRecord {
  std::uint32_t replicas{};
  std::variant<Raft::Record, MultiPaxos::Record, Zab::Record> record;
  void AppendTo(std::string& text) const { core::AppendText(text, record); }
};

namespace {

template <class Config>
Config ConfigOf(const ServiceConfig& service, std::uint32_t replicas) {
  Config config;
  config.nodes = replicas;
  config.snapshot_every = service.snapshot_every;
  config.snapshot_keep = service.snapshot_every / 5;
  const core::Duration beat = std::max(service.election_timeout.min / 3, core::Duration{1});
  if constexpr (std::is_same_v<Config, zab::Config>) {
    config.tick = beat;
    config.settle = {beat, 2 * beat};
  } else {
    config.election_timeout = service.election_timeout;
    config.heartbeat = beat;
  }
  return config;
}

// Calls `f(node)`.
template <class F>
void WithNode(LogReplica& replica, F&& f) {
  if (auto* node = std::get_if<Raft>(&replica.node)) return f(*node);
  if (auto* node = std::get_if<MultiPaxos>(&replica.node)) return f(*node);
  f(*std::get_if<Zab>(&replica.node));
}

void Become(Consensus consensus, std::uint32_t replicas, LogReplica& replica) {
  replica.replicas = replicas;
  if (consensus == Consensus::kMultiPaxos) replica.node.emplace<MultiPaxos>();
  if (consensus == Consensus::kZab) replica.node.emplace<Zab>();
}

// Leadership is learnt from the facts, which every consensus protocol announces.
template <class F>
void Hear(F fact, Service& service, Service::Env& env) {
  if constexpr (std::is_same_v<F, facts::LeaderElected>) {
    service.leads = fact.epoch;
    service.watches.clear();
  } else if constexpr (std::is_same_v<F, facts::EpochEntered>) {
    if (fact.epoch > service.leads) service.leads = {};
    if (service.leads == core::Epoch{}) service.leader.reset();
  } else if constexpr (std::is_same_v<F, facts::LeaderFollowed>) {
    service.leader = fact.leader;
  } else if constexpr (std::is_same_v<F, facts::SessionRenewed>) {
    fact.at = env.now();
  }
  if constexpr (core::AlternativeOf<F, Service::Fact>) env.Announce(std::move(fact));
}

template <class Message>
Replicate Boxed(core::Any& message, std::uint32_t replicas) {
  Replicate boxed;
  boxed.content.Open().replicas = replicas;
  boxed.content.Open().message.emplace<Message>(core::VariantOf<Message>(std::move(message)));
  return boxed;
}

template <class Node>
[[gnu::noinline]] void PassOn(core::Effects& effects, Service& service, Service::Env& env) {
  using Message = typename Node::Message;
  using Record = typename Node::Record;
  const std::uint32_t replicas = service.log.get()->replicas;
  for (core::Any& record : effects.written) {
    Logged logged{{}, record.type().is_checkpoint};
    logged.content.Open().replicas = replicas;
    logged.content.Open().record.emplace<Record>(core::VariantOf<Record>(std::move(record)));
    env.Write(std::move(logged));
  }
  for (const core::Effects::TimerChange& change : effects.timers) {
    const LogTimer timer{static_cast<std::uint8_t>(change.timer.value().As<typename Node::Timer>())};
    change.after ? env.Arm(timer, *change.after) : env.Cancel(timer);
  }
  for (auto& sent : effects.sent_unsynced) env.SendUnsynced(sent.to, Boxed<Message>(sent.message, replicas));
  for (auto& sent : effects.sent) env.Send(sent.to, Boxed<Message>(sent.message, replicas));
  for (const core::Any& fact : effects.announced)
    core::VisitAs<typename Node::Fact>(fact, [&](const auto& f) { Hear(f, service, env); });
}

// `step(node, env)` is one step of the consensus protocol.
template <class Step>
void StepLog(Service& service, Service::Env& env, Step&& step) {
  WithNode(service.log.Open(), [&]<class Node>(Node& node) {
    const auto config = ConfigOf<typename Node::Config>(env.config(), service.log.get()->replicas);
    core::Effects effects;
    core::Env<Node> inner(env.node_context(), config, effects);
    step(node, inner);
    PassOn<Node>(effects, service, env);
  });
}

}  // namespace

// Prints only the applied index: a whole log would swamp every explanation.
void LogReplica::AppendTo(std::string& text) const {
  core::Visit([&](const auto& of) { text += core::Texts("applied ", of.replica.applied); }, node);
}

void Service::Replay(const Logged& record) {
  const auto& written = record.content.get()->record;
  if (log.get() == nullptr) Become(static_cast<Consensus>(written.index()), record.content.get()->replicas, log.Open());
  WithNode(log.Open(), [&]<class Node>(Node& node) {
    core::Visit([&](const auto& r) { node.Replay(r); }, std::get<typename Node::Record>(written));
  });
}

void Service::Start(Env& env) {
  if (log.get() == nullptr) Become(env.config().consensus, env.config().replicas, log.Open());
  StepLog(*this, env, [](auto& node, auto& inner) { node.Start(inner); });
}

void Service::On(NodeId from, const Replicate& m, Env& env) {
  if (m.content.get() == nullptr || m.content.get()->replicas != log.get()->replicas) return;
  StepLog(*this, env, [&]<class Node>(Node& node, auto& inner) {
    if (const auto* message = std::get_if<typename Node::Message>(&m.content.get()->message))
      core::Visit([&](const auto& content) { node.On(from, content, inner); }, *message);
  });
}

void Service::On(NodeId, const Propose& m, Env& env) {
  StepLog(*this, env, [&]<class Node>(Node& node, auto& inner) {
    typename Node::Request request;
    request.command = m.command;
    node.On(core::RequestId{}, request, inner);
  });
}

void Service::On(LogTimer timer, Env& env) {
  StepLog(*this, env,
          [&]<class Node>(Node& node, auto& inner) { node.On(static_cast<typename Node::Timer>(timer.kind), inner); });
}

const Tables& Service::tables() const {
  const Tables* tables = nullptr;
  core::Visit([&](const auto& node) { tables = &node.replica.machine; }, log.get()->node);
  return *tables;
}

// A replica that has written nothing yet is like one that has not started.
core::Fingerprint Service::DurableFingerprint() const {
  core::Fingerprint fingerprint;
  const auto of = [&]<class Node>(const Node& node) {
    if (node.DurableFingerprint() != Node{}.DurableFingerprint()) fingerprint = node.DurableFingerprint();
  };
  if (log.get() != nullptr) core::Visit(of, log.get()->node);
  return fingerprint;
}

}  // namespace coordination::inline shipped

template class core::Boxed<coordination::LogReplica>;
template class core::Boxed<coordination::LogMessage>;
template class core::Boxed<coordination::LogRecord>;
template class core::WireBoxed<coordination::LogMessage>;
template class core::WireBoxed<coordination::LogRecord>;
