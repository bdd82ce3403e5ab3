// ReceiverStates: the true states of one exporter's receivers. They are read at each step of the collector, so they
// include everything that its resolver and its connections can have seen.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>

#include "protocols/collector/tiers/topology.h"
#include "protocols/core/check.h"
#include "tools/binding/witness/moment.h"

namespace tools::witness {

namespace tiers = collector::tiers;

class ReceiverStates {
 public:
  ReceiverStates(const tiers::ExporterConfig& config, const Moment& moment)
      : config_(&config), nodes_(config.receivers.InRegionOf(moment.node(), config.regions)) {
    members_.resize(nodes_.count, {.ready = moment.punctual(), .unready = moment.punctual()});
  }

  [[nodiscard]] const tiers::Nodes& nodes() const { return nodes_; }

  void Read(const Moment& moment) {
    bool any_ready = false;
    for (std::uint32_t number = 0; number < nodes_.count; ++number) {
      Member& member = members_[number];
      const core::Peer peer = moment.PeerAt(nodes_[number]);
      const bool has_restarted = std::exchange(member.incarnation, peer.incarnation) != peer.incarnation;
      const bool moves = config_->resolver && config_->resolver->new_address;
      const bool is_ready = IsResolved(nodes_[number], peer, moment);
      any_ready |= is_ready;
      (is_ready ? member.ready : member.unready) = moment.punctual();
      if (moves && has_restarted) member.unready = moment.punctual();
      if (peer.listens && peer.reachable && !has_restarted && !(moves && MayBeRemoved(number, moment))) continue;
      member.trouble = Period{member.trouble ? member.trouble->first : moment.now, moment.now};
    }
    if (any_ready) return;
    for (Member& member : members_) member.ready = moment.punctual();  // a failed lookup keeps the old list
  }

  // Reports how long the balancer's list has been wrong about a member. A collector that shuts down is exempt, since it
  // no longer resolves.
  void TellRoute(std::uint32_t member, bool listed, const Moment& moment) const {
    CHECK(config_->resolver && member < members_.size());
    if (moment.is_draining) return;
    const LocalTime agreed = listed ? members_[member].ready : members_[member].unready;
    moment.Tell(facts::RouteSeen{nodes_[member], listed, moment.punctual() - agreed, config_->resolver->interval});
  }
  [[nodiscard]] bool MayBeRemoved(std::uint32_t member, const Moment& moment) const {
    return moment.is_draining || moment.punctual() - members_[member].unready <= config_->resolver->interval;
  }

  [[nodiscard]] bool MayHaveReset(core::NodeId receiver, LocalTime since) const {
    if (!nodes_.Contains(receiver)) return false;
    const std::optional<Period>& trouble = members_[nodes_.MemberOf(receiver)].trouble;
    return trouble && trouble->last >= since;
  }

  // An attempt has found no connection to this member. A back-off is 1 s plus 0.6 times the earlier ones, with a jitter
  // of a fifth (gRPC, "Connection Backoff Protocol"). So it is below 1.2 s plus the outage. HTTP has none.
  // The back-off begins anew with each connection, and the queue last had one at `connected`.
  void TellUnconnected(std::uint32_t member, LocalTime connected, const Moment& moment) const {
    constexpr std::chrono::milliseconds kFirst{1200}, kLongest{144'000};
    const std::optional<Period>& trouble = members_[member].trouble;
    if (!trouble) return moment.Tell(facts::WaitContinues{WaitKind::kConnection, Duration::max(), {}});
    const Duration outage = trouble->last - std::clamp(connected, trouble->first, trouble->last);
    const Duration backoff = std::min<Duration>(kFirst + outage, kLongest);
    const bool is_http = config_->queue.transport == tiers::Transport::kHttp;
    moment.Tell(
        facts::WaitContinues{WaitKind::kConnection, moment.now - trouble->last, is_http ? Duration{} : backoff});
  }

 private:
  struct Period {
    LocalTime first, last;
  };
  struct Member {
    LocalTime ready, unready;  // the last time in each state, on the punctual clock
    std::uint32_t incarnation{};
    std::optional<Period> trouble{};  // in which a connection may have failed
  };

  [[nodiscard]] bool IsResolved(core::NodeId node, const core::Peer& peer, const Moment& moment) const {
    if (!config_->resolver) return true;
    const tiers::ResolverConfig& resolver = *config_->resolver;
    const bool has_joined = core::Number(node) < resolver.first_added || moment.now >= LocalTime{resolver.scale_out_at};
    return has_joined && (resolver.fixed || peer.ready);
  }

  const tiers::ExporterConfig* config_;
  tiers::Nodes nodes_;
  core::List<Member> members_;
};

}  // namespace tools::witness
