// The effects of steps and a panel, with the types of one node.
#pragma once

#include <optional>
#include <type_traits>
#include <utility>
#include <vector>

#include "invariants/panel.h"
#include "protocols/core/env.h"
#include "protocols/core/erased/effects.h"

namespace harness {

template <class N>
struct Outputs {
  struct Sent {
    core::NodeId to;
    typename N::Message message;
  };
  struct Replied {
    core::RequestId to;
    typename N::Reply reply;
  };
  struct TimerChange {
    typename N::Timer timer;
    std::optional<core::Between> after;
  };

  std::vector<typename N::Record> written;
  std::vector<Sent> sent;
  std::vector<Replied> replied;
  std::vector<typename N::Fact> announced;
  std::vector<TimerChange> timers;

  // Runs `step(env)`, and appends its effects.
  template <class Step>
  void Collect(const core::NodeContext& context, const typename N::Config& config, Step step) {
    core::Effects effects;
    core::Env<N> env(context, config, effects);
    step(env);
    for (core::Any& record : effects.written) written.push_back(core::VariantOf<typename N::Record>(std::move(record)));
    for (auto& one : effects.sent)
      sent.push_back({one.to, core::VariantOf<typename N::Message>(std::move(one.message))});
    for (auto& one : effects.replied) replied.push_back({one.to, one.reply.As<typename N::Reply>()});
    for (core::Any& fact : effects.announced) announced.push_back(core::VariantOf<typename N::Fact>(std::move(fact)));
    for (auto& one : effects.timers) timers.push_back({one.timer.value().As<typename N::Timer>(), one.after});
  }
};

template <class N>
invariants::Announcer AnnouncerOf(bool has_tiers = false) {
  return {core::internal::kTagsOf<typename N::Fact>, !std::is_same_v<typename N::Request, core::None>,
          facts::DescribesRequests<N>, has_tiers, facts::HasBacklogs<N>};
}

template <class N>
struct Panel : invariants::Panel {
  explicit Panel(const std::vector<invariants::FactTag>& silent = {}) : invariants::Panel(AnnouncerOf<N>(), silent) {}

  void OnFact(core::NodeId node, const typename N::Fact& fact) {
    invariants::Panel::OnFact(node, fact.index(), core::internal::HeldBy(fact));
  }
};

}  // namespace harness
