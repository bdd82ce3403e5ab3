#include "scenarios/swarm/swarm_tier_exporters.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <string>

namespace scenarios {
namespace swarm_tier_exporters {
namespace {

using namespace std::chrono_literals;
using faultline::scenarios::Tier;

bool HoldsCallers(const Tier::Exporter& exporter) {
  const Tier::SendingQueue& queue = exporter.sending_queue();
  return queue.has_enabled() || queue.wait_for_result() ||
         (queue.block_on_overflow() && queue.queue_size() < RequestBound::kUnknown);
}

// Such a tier turns one export into many requests. If it waited for each in turn, its senders' retries would swamp it.
bool SplitsFinely(const Tier& tier) {
  const std::uint32_t most = tier.batch().send_batch_max_size();
  return tier.has_groupbytrace() || tier.has_tail_sampling() || (most > 0 && most < 6);
}

class Drawer {
 public:
  Drawer(Stream& draw, const TierConditions& conditions, RequestBound offered, Tier& tier)
      : draw_(draw),
        conditions_(conditions),
        bound_(offered),
        has_processor_(tier.has_batch() || tier.has_groupbytrace() || tier.has_tail_sampling() || tier.has_assemble()),
        tier_(tier),
        exporter_(*tier.add_exporters()),
        queue_(*exporter_.mutable_sending_queue()) {}

  RequestBound Draw(Tier* receiver) {
    exporter_.set_endpoint(receiver != nullptr ? receiver->name() : "backend");
    exporter_.set_timeout(core::FormatDuration(conditions_.timeout));
    DrawRetry(*exporter_.mutable_retry_on_failure());
    if (receiver != nullptr && !receiver->has_store() && draw_.Chance(65)) {
      DrawBalancing(*receiver);
    } else {
      DrawTransport(receiver);
    }
    DrawStorage();
    if (!queue_.has_enabled()) {
      DrawCapacity();
      if (draw_.Chance(35)) DrawBatch(*queue_.mutable_batch());
    }
    const bool spreads = receiver != nullptr && receiver->nodes() > 1 && exporter_.has_resolver();
    const bool waits = queue_.has_enabled() || queue_.wait_for_result();
    bound_.is_part = waits ? bound_.is_part || spreads || queue_.has_batch() : spreads && exporter_.has_protocol();
    return bound_;
  }

 private:
  std::string Time(core::Duration low, core::Duration high) { return core::FormatDuration(draw_.Length(low, high)); }
  std::uint32_t Size(std::uint32_t low, std::uint32_t high) {
    return static_cast<std::uint32_t>(draw_.Magnitude(low, high));
  }

  void DrawRetry(Tier::Retry& retry) {
    retry.set_enabled(conditions_.durable || !draw_.Chance(10));
    retry.set_initial_interval(Time(50ms, 300ms));
    retry.set_max_interval(Time(300ms, 1s));
    retry.set_max_elapsed_time(conditions_.durable ? draw_.OneOf(std::array{"0s", "24h"}) : Time(500ms, 20s));
    if (draw_.Chance(20)) retry.set_multiplier(draw_.OneOf(std::array{"1", "2", "10"}));
    if (draw_.Chance(30)) retry.set_randomization_factor("0.1");
  }

  void DrawTransport(Tier* receiver) {
    if (draw_.Chance(40)) {
      exporter_.set_type("otlp_http");
      if (receiver != nullptr && !conditions_.durable && draw_.Chance(30))
        receiver->set_max_request_body_size(Size(300, 2000));
    } else if (receiver != nullptr && draw_.Chance(25)) {
      exporter_.set_balancer_name("pick_first");  // not for the backend, where that node may stay silent forever
    }
  }

  void DrawBalancing(Tier& receiver) {
    exporter_.set_type("loadbalancing");
    if (draw_.Chance(10)) exporter_.set_routing_key("service");
    Tier::Resolver& resolver = *exporter_.mutable_resolver();
    const bool fixed = draw_.Chance(conditions_.may_stop() ? 10 : 40);
    fixed ? resolver.set_type("static") : resolver.set_interval(Time(100ms, 1500ms));
    if (!fixed) receiver.set_new_address(draw_.Chance(30));
    if (receiver.nodes() > 1 && draw_.Chance(15)) {
      receiver.mutable_scale_out()->set_nodes(1);
      receiver.mutable_scale_out()->set_at(Time(1s, 5s));
    }
    if (!draw_.Chance(45)) return resolver.set_reroute(!fixed && (conditions_.durable || draw_.Chance(40)));
    // The queue and the retries become the outer level.
    Tier::Otlp& member = *exporter_.mutable_protocol()->mutable_otlp();
    member.set_timeout(exporter_.timeout());
    member.mutable_sending_queue()->set_enabled(draw_.Chance(40));
    if (member.sending_queue().enabled()) member.mutable_sending_queue()->set_wait_for_result(conditions_.durable);
    draw_.Chance(30) ? DrawRetry(*member.mutable_retry_on_failure())
                     : member.mutable_retry_on_failure()->set_enabled(false);
  }

  // A tier that answers only after the next hop has answered needs no disk: its sender still has the spans.
  void DrawStorage() {
    const bool must_survive = conditions_.durable && conditions_.may_stop();
    if (draw_.Chance(25) && !SplitsFinely(tier_) && !(must_survive && has_processor_))
      return draw_.Chance(50) ? queue_.set_wait_for_result(true) : queue_.set_enabled(false);
    if (!must_survive && !draw_.Chance(25)) return;
    queue_.set_storage("file_storage");
    queue_.set_fsync((conditions_.durable && conditions_.may_crash()) || draw_.Chance(50));
  }

  // A full queue loses the spans that are acknowledged already, unless they can wait in memory.
  void DrawCapacity() {
    queue_.set_block_on_overflow(draw_.Chance(45) && !tier_.tail_sampling().hand_over());  // its timeout is fixed
    const std::uint32_t fewest = queue_.block_on_overflow() && SplitsFinely(tier_) ? 3 : 1;
    if (draw_.Chance(50) && !queue_.wait_for_result()) queue_.set_num_consumers(Size(fewest, 4));
    const bool reroutes = exporter_.resolver().reroute();
    const bool can_wait = queue_.block_on_overflow() && !conditions_.may_stop() && !reroutes;
    const bool must_fit =
        (conditions_.durable && (has_processor_ || reroutes) && !can_wait) || (bound_.is_part && !has_processor_);
    std::uint64_t size = must_fit || draw_.Chance(25) ? RequestBound::kUnknown : Size(fewest, 8);
    if (draw_.Chance(40)) {
      queue_.set_sizer(draw_.OneOf(std::array{"items", "bytes"}));
      size = has_processor_ && !conditions_.durable ? 4 * size : size + bound_.spans;
      if (queue_.sizer() == "bytes") size *= bound_.span_bytes;
    }
    queue_.set_queue_size(static_cast<std::uint32_t>(std::min<std::uint64_t>(size, UINT32_MAX)));
  }

  void DrawBatch(Tier::QueueBatch& batch) {
    const std::uint32_t spans = Size(3, 24);
    const bool in_bytes = draw_.Chance(30) && bound_.span_bytes < RequestBound::kUnknown;
    batch.set_sizer(in_bytes ? "bytes" : "items");
    batch.set_min_size(in_bytes ? spans * bound_.span_bytes / 2 : spans);
    // A rerouted batch is merged again, so it could grow without a limit.
    if (draw_.Chance(60) || exporter_.resolver().reroute()) batch.set_max_size(batch.min_size() * Size(1, 2));
    // A caller that waits for one long flush after another would never catch up with the retries of its senders.
    const bool holds_callers = queue_.wait_for_result() || queue_.queue_size() < RequestBound::kUnknown;
    batch.set_flush_timeout(holds_callers ? Time(5ms, 20ms) : Time(20ms, 1s));
    // Spans then exceed the limit alone, and are dropped.
    if (in_bytes && spans <= 6 && !holds_callers && queue_.num_consumers() == 0) {
      batch.set_min_size(bound_.span_bytes / 3);
      batch.set_max_size(batch.min_size());
    }
    const std::uint32_t most = in_bytes ? 3 * spans : spans;  // a span may be far below its bound
    bound_.spans = most + (batch.max_size() > 0 ? most : bound_.spans);
  }

  Stream& draw_;
  TierConditions conditions_;
  RequestBound bound_;
  bool has_processor_;  // it acknowledges spans before they reach the queue
  const Tier& tier_;
  Tier::Exporter& exporter_;
  Tier::SendingQueue& queue_;
};

}  // namespace
}  // namespace swarm_tier_exporters

RequestBound DrawTierExporter(Stream& draw, const TierConditions& conditions, RequestBound offered,
                              faultline::scenarios::Tier& tier, faultline::scenarios::Tier* receiver) {
  return swarm_tier_exporters::Drawer(draw, conditions, offered, tier).Draw(receiver);
}

// The standby is the exporter as drawn, so the tier keeps its promises. A queue that holds its callers never fails them
// in time for a standby.
void DrawFailover(Stream& draw, faultline::scenarios::Tier& tier) {
  if (tier.exporters_size() != 1 || tier.exporters(0).sending_queue().block_on_overflow()) return;
  faultline::scenarios::Tier::Exporter& primary = *tier.mutable_exporters(0);
  // Only a caller that waits sees the errors of the next hop.
  if (!draw.Chance(swarm_tier_exporters::HoldsCallers(primary) ? 60 : 15)) return;
  *tier.add_exporters() = primary;
  tier.mutable_exporters(1)->set_standby(true);
  if (draw.Chance(50)) primary.set_type(primary.type().empty() ? "otlp_http" : "otlp");
  if (swarm_tier_exporters::HoldsCallers(primary)) {
    primary.mutable_retry_on_failure()->set_enabled(false);
  } else {
    primary.mutable_sending_queue()->clear_sizer();
    primary.mutable_sending_queue()->clear_batch();
    primary.mutable_sending_queue()->set_queue_size(static_cast<std::uint32_t>(draw.Magnitude(1, 4)));
  }
}

void ExtendTierTimeouts(core::Duration timeout, faultline::scenarios::Traces& traces) {
  core::Duration needed = timeout;
  for (int place = traces.tiers_size(); place-- > 0;) {
    auto& exporters = *traces.mutable_tiers(place)->mutable_exporters();
    if (exporters.empty()) continue;
    exporters[0].set_timeout(core::FormatDuration(needed));
    if (exporters[0].has_protocol())
      exporters[0].mutable_protocol()->mutable_otlp()->set_timeout(exporters[0].timeout());
    const bool holds = std::ranges::any_of(exporters, swarm_tier_exporters::HoldsCallers);
    needed = holds ? std::min<core::Duration>(needed + 4 * timeout, std::chrono::hours(24)) : timeout;
  }
  if (traces.exporter().like().empty()) traces.mutable_exporter()->set_timeout(core::FormatDuration(needed));
}

bool CanBypassSilentBackend(const faultline::scenarios::Traces& traces) {
  for (const auto& tier : traces.tiers()) {
    if (tier.exporters().empty() || tier.exporters(0).endpoint() != "backend") continue;
    const auto& queue = tier.exporters(0).sending_queue();
    return !swarm_tier_exporters::HoldsCallers(tier.exporters(0)) && queue.num_consumers() == 0 &&
           queue.queue_size() >= RequestBound::kUnknown;
  }
  return false;
}

}  // namespace scenarios
