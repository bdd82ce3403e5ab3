// With service: a recipe and a replica of the coordination service, as one node.
//
// A recipe is written like a node, with these differences:
//   * its handlers take `auto& env`, and it has one handler for each timer type;
//   * all its durable state is in its field `durable`, which has the `Replay` functions;
//   * its `Config` has `Service()`, which says which nodes are replicas;
//   * its `Fact` lists the facts of the service that the invariants should receive;
//   * the optional `OnService(service, env)` is called on a replica after each step of the service.
// A recipe reaches the service by sending `Propose` to a replica, and may handle `SessionStatus`.
#pragma once

#include <optional>
#include <utility>
#include <variant>

#include "absl/functional/function_ref.h"
#include "protocols/coordination/checkpoint_counter.h"
#include "protocols/coordination/service.h"
#include "protocols/core/env.h"
#include "protocols/core/state_name.h"

namespace coordination::inline shipped {

template <class Recipe>
struct WithService {
  // The host drops all records before a checkpoint, so the checkpoint must hold both parts of the node.
  struct Checkpoint {
    static constexpr bool kCheckpoint = true;
    std::optional<Logged> service;
    decltype(Recipe::durable) recipe;
  };

  using Config = typename Recipe::Config;
  using Env = core::Env<WithService>;
  using Message = core::JoinVariants<Service::Message, typename Recipe::Message>;
  using Record = core::JoinVariants<std::variant<Logged, Checkpoint>, typename Recipe::Record>;
  using Fact = typename Recipe::Fact;
  using Request = typename Recipe::Request;
  using Reply = typename Recipe::Reply;
  using Timer = core::JoinVariants<Service::Timer, typename Recipe::Timer>;
  using Clients = Recipe;
  static constexpr bool kMajorityServes = true;  // Config::Electorate gives the nodes that count

  Service service;
  Recipe recipe;
  CheckpointCounter checkpoints;

  void Replay(const Logged& record) { service.Replay(record); }
  void Replay(const Checkpoint& record) {
    if (record.service) service.Replay(*record.service);
    recipe.durable = record.recipe;
  }
  template <core::AlternativeOf<typename Recipe::Record> R>
  void Replay(const R& record) {
    recipe.durable.Replay(record);
  }
  core::Fingerprint DurableFingerprint() const {
    return core::FingerprintOf(std::pair(service.DurableFingerprint(), core::FingerprintOf(recipe.durable)));
  }
  std::string_view StateName(const Config& config, NodeId self) const {
    return core::StateNameOf(recipe, config, self);
  }

  void Start(Env& env) {
    recipe.Start(env);
    StepService(env, [&](Service::Env& inner) { service.Start(inner); });
  }

  void On(core::RequestId id, const Request& request, Env& env) { recipe.On(id, request, env); }

  void On(NodeId from, const Replicate& m, Env& env) {
    StepService(env, [&](Service::Env& inner) { service.On(from, m, inner); });
  }
  void On(NodeId from, const Propose& m, Env& env) {
    StepService(env, [&](Service::Env& inner) { service.On(from, m, inner); });
  }
  template <class M>
  void On([[maybe_unused]] NodeId from, [[maybe_unused]] const M& m, Env& env) {
    if constexpr (core::AlternativeOf<M, typename Recipe::Message> || requires { recipe.On(from, m, env); })
      recipe.On(from, m, env);
    CheckpointNowAndThen(env);
  }

  void On(const Timer& timer, Env& env) {
    core::Visit(
        [&]<class T>(const T& kind) {
          if constexpr (core::AlternativeOf<T, Service::Timer>) {
            StepService(env, [&](Service::Env& inner) { service.On(kind, inner); });
          } else {
            recipe.On(kind, env);
          }
        },
        timer);
  }

  // For a recipe that carries spans: the exports in a message.
  static void ForEachCommand(const auto& m, auto&& f) { Recipe::ForEachCommand(m, f); }

 private:
  [[gnu::noinline]] void StepService(Env& env, absl::FunctionRef<void(Service::Env&)> step) {
    const ServiceConfig config = env.config().Service();
    if (core::Number(env.self()) >= config.replicas) return;
    core::Effects effects;
    Service::Env inner(env.node_context(), config, effects);
    step(inner);
    service.WatchSessions(inner);
    PassOn(effects, env);
    if constexpr (requires { recipe.OnService(service, env); }) recipe.OnService(service, env);
  }

  void PassOn(core::Effects& effects, Env& env) {
    for (core::Any& record : effects.written) {
      auto& logged = record.As<Logged>();
      logged.checkpoint ? env.Write(Checkpoint{std::move(logged), recipe.durable}) : env.Write(std::move(logged));
    }
    for (const core::Effects::TimerChange& change : effects.timers) {
      const auto timer = core::Widen<Timer>(change.timer.value().As<Service::Timer>());
      change.after ? env.Arm(timer, *change.after) : env.Cancel(timer);
    }
    for (core::Effects::Sent& sent : effects.sent_unsynced)
      core::VisitAs<Service::Message>(sent.message, [&](auto& m) { env.SendUnsynced(sent.to, std::move(m)); });
    for (core::Effects::Sent& sent : effects.sent)
      core::VisitAs<Service::Message>(sent.message, [&](auto& m) { env.Send(sent.to, std::move(m)); });
    const auto announce = [&]<class F>(const F& fact) {
      if constexpr (core::AlternativeOf<F, Fact>) env.Announce(fact);
    };
    for (const core::Any& fact : effects.announced) core::VisitAs<Service::Fact>(fact, announce);
  }

  // A replica writes a checkpoint with each snapshot. Other nodes write one after a number of handled messages.
  void CheckpointNowAndThen(Env& env) {
    if (service.log.get() == nullptr && checkpoints.IsDue(env.config().snapshot_every))
      env.Write(Checkpoint{std::nullopt, recipe.durable});
  }
};

}  // namespace coordination::inline shipped
