// Bench: a single collector of a tier, with a clock that the test sets and a disk that loses nothing unless told to.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <utility>
#include <vector>

#include "protocols/collector/tiers/messages.h"
#include "protocols/collector/tiers/node.h"
#include "protocols/collector/tiers/topology.h"
#include "protocols/tracing/span_builder.h"

namespace collector::tiers {

inline constexpr Nodes kBackendNodes{0, 3};
inline constexpr core::NodeId kSelf{3}, kPeer{4}, kApplication{9};

inline constexpr core::Peer kDown{.listens = false, .ready = false, .incarnation = 1};
inline constexpr core::Peer kRestarted{.incarnation = 1};

// A tier that exports to the backend, with all defaults.
inline Tier PlainTier(std::uint32_t nodes = 1) {
  Tier tier;
  tier.nodes = {core::Number(kSelf), nodes};
  tier.destinations = facts::kBackend;
  tier.exporters.push_back({kBackendNodes, facts::kBackend});
  return tier;
}

inline tracing::GeneratedSpan SpanOf(std::uint64_t trace, std::uint64_t id = 1, std::uint64_t parent = 0,
                                     core::Duration length = {}) {
  return {{0, trace}, {id}, {parent}, 1000, 1000 + static_cast<std::uint64_t>(length.count())};
}
inline tracing::Batch BatchOf(const std::vector<tracing::GeneratedSpan>& spans) {
  return tracing::EncodeSpans(tracing::Service::Named("shop"), spans);
}

class Bench final : private core::Clocks, private core::Devices {
 public:
  template <class M>
  struct Addressed {
    core::NodeId to;
    M message;
  };

  explicit Bench(const Tier& tier) : topology_{kBackendNodes, {tier}} { Restart(); }

  template <class M>
  void Hear(core::NodeId from, const M& message) {
    node_.On(from, message, env_);
  }
  void HearPeer(const PeerMessage& message, core::NodeId from = kPeer) {
    TierMessage boxed;
    boxed.content.Open() = message;
    Hear(from, boxed);
  }
  // Whether the export was acknowledged.
  bool Receive(const std::vector<tracing::GeneratedSpan>& spans) {
    Hear(kApplication, Export{1, BatchOf(spans)});
    const auto answers = Take<ExportAnswer>();
    return answers.size() == 1 && answers[0].message.status == ExportStatus::kOk;
  }
  void Acknowledge(const Addressed<Export>& sent) { Hear(sent.to, ExportAnswer{sent.message.sequence}); }

  void Wait(core::Duration time) {
    const core::LocalTime until = now_ + time;
    while (ReadTimer() && *timer_ <= until) {
      now_ = *std::exchange(timer_, std::nullopt);
      node_.On(TierTimer{}, env_);
    }
    now_ = until;
  }
  void Restart() {
    node_ = {};
    timer_.reset();
    effects_.timers.clear();
    effects_.sent.clear();
    for (const core::Any& record : effects_.written) {
      core::VisitAs<Node::Record>(record, [this](const auto& each) { node_.Replay(each); });
    }
    node_.Start(env_);
  }
  // A restart after which the disk has only its first records.
  void Crash(std::size_t records) {
    while (effects_.written.size() > records) effects_.written.pop_back();
    Restart();
  }
  void Drain() { node_.Drain(env_); }
  void Stop() { node_.Stop(env_); }
  std::size_t records() const { return effects_.written.size(); }
  const Node& node() const { return node_; }

  // The messages of this type that were sent since the last call.
  template <class M>
  std::vector<Addressed<M>> Take() {
    std::vector<Addressed<M>> taken;
    core::EraseIf(effects_.sent, [&](const core::Effects::Sent& sent) {
      const M* message = nullptr;
      if constexpr (core::AlternativeOf<M, Node::Message>) {
        message = sent.message.If<M>();
      } else if (const auto* boxed = sent.message.If<TierMessage>()) {
        message = std::get_if<M>(&boxed->content.get()->value);
      }
      if (message != nullptr) taken.push_back({sent.to, *message});
      return message != nullptr;
    });
    return taken;
  }
  // Acknowledges the exports in flight, and returns how many spans each had.
  std::vector<std::size_t> Delivered() {
    std::vector<std::size_t> sizes;
    for (const auto& sent : Take<Export>()) {
      sizes.push_back(sent.message.batch.spans().size());
      Acknowledge(sent);
    }
    return sizes;
  }

  // All facts of type F since the first start.
  template <class F>
  std::vector<F> Announced() const {
    std::vector<F> all;
    for (const core::Any& fact : effects_.announced) {
      if (const F* f = fact.If<F>()) all.push_back(*f);
    }
    return all;
  }
  int Discarded(facts::DiscardReason reason) const {
    int spans = 0;
    for (const auto& fact : Announced<facts::SpanDiscarded>()) spans += fact.reason == reason;
    return spans;
  }

  std::array<core::Peer, 10> peers;  // by node
  bool disk_is_full = false;
  mutable int kills = 0;

 private:
  bool DiskIsFull() const override { return disk_is_full; }
  bool LinkIsOpen(core::NodeId) const override { return true; }
  core::Peer PeerAt(core::NodeId node) const override { return peers.at(core::Number(node)); }
  void Kill(core::Duration) const override { ++kills; }
  core::LocalTime Local() const override { return now_; }
  core::WallTime Wall() const override { return {}; }
  core::WallInterval WallBounds() const override { return {}; }

  bool ReadTimer() {
    for (const auto& change : effects_.timers)
      timer_ = change.after ? std::optional(now_ + change.after->min) : std::nullopt;
    effects_.timers.clear();
    return timer_.has_value();
  }

  Topology topology_;
  Node node_;
  core::LocalTime now_{};
  std::optional<core::LocalTime> timer_;
  core::Seeded chooser_{1};
  std::uint64_t draws_ = 0;
  core::Effects effects_;
  core::NodeContext node_context_{kSelf, this, &chooser_, &draws_, nullptr, this};
  Node::Env env_{node_context_, topology_, effects_};
};

}  // namespace collector::tiers
