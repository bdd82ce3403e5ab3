#include "sim/observers/service_meter.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "protocols/core/check.h"
#include "sim/model/physics.h"
#include "sim/observers/outages.h"
#include "sim/observers/reach.h"
#include "sim/service_levels.h"

namespace sim {
namespace service_meter {

constexpr std::array kOwnKinds{RequestKind::kRead, RequestKind::kWrite};

// The callers of the first hop, or those of one region. Only clients have reads and writes.
class Group {
 public:
  Group(OutageRule rule, std::uint32_t endpoints, bool has_kinds)
      : by_kind_(has_kinds ? kRequestKindNames.size() : 1, Outages(rule, endpoints)) {}

  [[nodiscard]] bool has_kinds() const { return by_kind_.size() > 1; }
  std::vector<Outages>& by_kind() { return by_kind_; }
  Outages& operator[](RequestKind kind) { return by_kind_[static_cast<std::size_t>(kind)]; }

  void Served(std::uint32_t client, RequestKind kind, core::TrueTime now) {
    Sharing([&](Outages& any) { any.Served(client, now); });
    if (kind == RequestKind::kAny) return;
    (*this)[kind].Served(client, now);
    (*this)[kind == RequestKind::kRead ? RequestKind::kWrite : RequestKind::kRead].OtherKindServed(now);
  }

  // Ends the run, and returns the level of all requests and of each kind that was asked for.
  std::vector<ServiceLevel> End(core::TrueTime now) {
    Sharing([now](Outages& any) { any.End(now); });
    std::vector<ServiceLevel> levels{by_kind_.front().level()};
    const core::Duration in_doubt = levels.front().unserved + levels.front().unknown;
    for (const RequestKind kind : kOwnKinds) {
      if (!has_kinds() || !(*this)[kind].has_callers()) continue;
      (*this)[kind].End(now);
      ServiceLevel& level = levels.emplace_back((*this)[kind].level());
      level.kind = kind;
      // A rare kind has long gaps of its own, in which no caller waits.
      level.unknown = std::max(in_doubt - level.unserved, core::Duration{});
    }
    return levels;
  }

 private:
  // Passes the outages that `step` ends on to the kinds. Each kind alone may have too few attempts for a proof.
  template <class Step>
  void Sharing(Step step) {
    const std::vector<Outage>& outages = by_kind_.front().level().outages;
    std::size_t shared = outages.size();
    step(by_kind_.front());
    for (; has_kinds() && shared < outages.size(); ++shared) {
      for (const RequestKind kind : kOwnKinds) (*this)[kind].ShareOutage(outages[shared]);
    }
  }

  std::vector<Outages> by_kind_;
};

// A collector's place for one attempt at a time.
struct Connection {
  std::uint32_t hop = 0;     // among the later ones
  std::uint32_t caller = 0;  // of that hop's Outages
  std::optional<std::uint64_t> request{};
  core::TrueTime asked_at{};
};

namespace {

std::optional<std::uint32_t> LaterHopOf(const Plan& plan, std::uint32_t collector, const facts::QueueChanged& attempt) {
  for (std::uint32_t hop = 1; hop < plan.hops.size(); ++hop) {
    for (const HopPlan::Senders& senders : plan.hops[hop].senders) {
      if (collector - senders.first < senders.nodes && senders.exporter == attempt.exporter &&
          attempt.queue < senders.queues)
        return hop - 1;
    }
  }
  return std::nullopt;
}

// However short the run was, and whatever lost the requests.
void CountAllAsOutage(core::TrueTime now, ServiceLevel& level) {
  level.unserved = level.storm;
  level.unknown = {};
  level.outages = {{{}, now.time_since_epoch()}};
}

}  // namespace
}  // namespace service_meter

struct ServiceMeter::State {
  using Group = service_meter::Group;

  OutageRule rule;
  std::uint32_t endpoints = 0;
  const Plan* plan = nullptr;
  ServiceObserver* observer = nullptr;
  HopPlan first_hop;
  std::vector<Group> groups;           // all callers of the first hop, and then those of each region
  std::vector<std::uint32_t> regions;  // by endpoint
  std::vector<RequestKind> kinds;      // by endpoint, of its latest request
  // Of Plan::hops, from the second on: all senders, and then those of each region. Each has all callers of its hop.
  std::vector<std::vector<Outages>> later_hops;
  std::vector<std::vector<service_meter::Connection>> connections;  // by endpoint
  Reach reach;

  template <class F>
  void ForEachGroupOf(std::uint32_t endpoint, F f) {
    f(groups.front());
    if (groups.size() > 1) f(groups[1 + regions[endpoint]]);
    if (observer != nullptr) TellAttempts(groups.front()[RequestKind::kAny], first_hop);
  }
  template <class F>
  void ForEachKindOf(std::uint32_t client, F f) {
    ForEachGroupOf(client, [&](Group& group) {
      f(group[RequestKind::kAny]);
      if (kinds[client] != RequestKind::kAny) f(group[kinds[client]]);
    });
  }
  template <class F>
  void ForEach(F f) {
    for (Group& group : groups) std::ranges::for_each(group.by_kind(), f);
    for (std::vector<Outages>& hop : later_hops) std::ranges::for_each(hop, f);
  }
  template <class F>
  void ForEachGroupOf(std::uint32_t collector, const service_meter::Connection& connection, F f) {
    std::vector<Outages>& hop = later_hops[connection.hop];
    f(hop.front());
    if (hop.size() > 1) f(hop[1 + regions[collector]]);
  }

  void TellAttempts(Outages& outages, const HopPlan& hop) {
    using Outcome = ServiceObserver::Attempt::Outcome;
    for (const Outages::Attempt& attempt : outages.TakeEnded()) {
      observer->OnAttempt({hop.name, &hop == &first_hop, kinds[attempt.endpoint], regions[attempt.endpoint],
                           attempt.began.time_since_epoch(), attempt.ended.time_since_epoch(),
                           attempt.is_served ? Outcome::kServed : Outcome::kFailed});
    }
  }

  service_meter::Connection& FreeConnection(std::uint32_t collector, std::uint32_t hop) {
    std::vector<service_meter::Connection>& own = connections[collector];
    const auto free = std::ranges::find_if(own, [hop](const auto& one) { return one.hop == hop && !one.request; });
    if (free != own.end()) return *free;
    own.push_back({hop});
    for (Outages& group : later_hops[hop]) own.back().caller = group.AddCaller(collector);
    return own.back();
  }
  service_meter::Connection* ConnectionOf(std::uint32_t collector, std::uint64_t request) {
    const auto found = std::ranges::find(connections[collector], request, &service_meter::Connection::request);
    return found == connections[collector].end() ? nullptr : &*found;
  }
  void Close(service_meter::Connection& connection) {
    for (Outages& group : later_hops[connection.hop]) group.Left(connection.caller);
    connection.request.reset();
  }

  // An application may keep to one node of its tier. If every node has such applications, and one node still takes
  // connections, then an attempt at a stopped node says nothing of the hop.
  [[nodiscard]] bool HasOpenTier(std::optional<std::uint32_t> region, const Physics& physics) const {
    if (first_hop.senders.front().nodes < first_hop.nodes) return false;
    for (std::uint32_t node = first_hop.first; node < first_hop.first + first_hop.nodes; ++node) {
      const bool is_used = !region || !first_hop.is_regional || regions[node] == *region;
      if (is_used && physics.processes[node].up() && physics.processes[node].drains == 0) return true;
    }
    return false;
  }

  void LookAtGroup(Group& group, std::optional<std::uint32_t> region, const Physics& physics) {
    if (!plan->tiers.empty()) group[RequestKind::kAny].LetCallersMoveOn(HasOpenTier(region, physics));
    const bool can_write = reach.CanServe(physics, first_hop, first_hop.quorum, region);
    const core::NeededNodes for_reads = plan->needs.read_quorum;
    const bool is_alike = !group.has_kinds() || for_reads == first_hop.quorum;
    const bool can_read = is_alike ? can_write : reach.CanServe(physics, first_hop, for_reads, region);
    group[RequestKind::kAny].Disabled(!can_write && !can_read, physics.now);
    if (!group.has_kinds()) return;
    group[RequestKind::kRead].Disabled(!can_read, physics.now);
    group[RequestKind::kWrite].Disabled(!can_write, physics.now);
  }
};

ServiceMeter::ServiceMeter(const ServiceMeter& other) : state_(std::make_unique<State>(*other.state_)) {}
ServiceMeter::ServiceMeter(ServiceMeter&&) noexcept = default;
ServiceMeter& ServiceMeter::operator=(const ServiceMeter& other) { return *this = ServiceMeter(other); }
ServiceMeter& ServiceMeter::operator=(ServiceMeter&&) noexcept = default;
ServiceMeter::~ServiceMeter() = default;

ServiceMeter::ServiceMeter(OutageRule rule, std::uint32_t endpoints) : state_(std::make_unique<State>()) {
  State& state = *state_;
  state.rule = rule;
  state.endpoints = endpoints;
  state.groups.emplace_back(rule, endpoints, false);
  state.regions.resize(endpoints);
  state.kinds.resize(endpoints);
  state.connections.resize(endpoints);
}

void ServiceMeter::Watch(const Plan& plan, const Physics& physics) {
  State& state = *state_;
  state.plan = &plan;
  state.first_hop = plan.hops.empty() ? HopPlan{std::string(kHopOfClients), 0, physics.members, plan.needs.write_quorum}
                                      : plan.hops[0];
  const std::uint32_t callers = physics.first_application();
  state.first_hop.senders = {{callers, state.endpoints - callers}};
  const std::size_t regions = plan.regions.size() > 1 ? plan.regions.size() : 0;
  state.groups.assign(1 + regions, {state.rule, state.endpoints, plan.workload.clients > 0});
  if (!plan.programs && !plan.workload.sticky && plan.tiers.empty())
    state.ForEach([](Outages& outages) { outages.LetCallersMoveOn(); });
  for (std::uint32_t endpoint = 0; endpoint < state.endpoints; ++endpoint)
    state.regions[endpoint] = physics.network.region(endpoint);
  OutageRule of_collectors = state.rule;
  for (const FarLink& link : plan.far_links)
    of_collectors.threshold = std::max(of_collectors.threshold, state.rule.threshold + (2 * link.delay));
  if (plan.hops.size() > 1)
    state.later_hops.assign(plan.hops.size() - 1, std::vector(1 + regions, Outages(of_collectors, state.endpoints)));
}

void ServiceMeter::SetObserver(ServiceObserver& observer) {
  State& state = *state_;
  state.observer = &observer;
  state.groups.front()[RequestKind::kAny].KeepAttempts();
  for (std::vector<Outages>& hop : state.later_hops) hop.front().KeepAttempts();
}

void ServiceMeter::Update(std::uint32_t application, const CallerUpdate& update, core::TrueTime now) {
  State& state = *state_;
  state.ForEachGroupOf(application,
                       [&](State::Group& group) { group[RequestKind::kAny].Update(application, update, now); });
  // The other regions may back off for long, and these failures would fill their silence.
  if (state.groups.size() > 1 && state.groups[1 + state.regions[application]][RequestKind::kAny].is_disabled())
    state.groups.front()[RequestKind::kAny].Discount(application);
}

void ServiceMeter::Learn(std::uint32_t collector, const facts::QueueChanged& f, core::TrueTime now) {
  State& state = *state_;
  if (state.later_hops.empty()) return;
  if (f.change == facts::QueueChanged::Change::kEnded) {  // a queue that is emptied does not end its attempts
    if (service_meter::Connection* open = state.ConnectionOf(collector, f.request)) state.Close(*open);
  }
  if (f.change != facts::QueueChanged::Change::kAttempted) return;
  const std::optional<std::uint32_t> hop = service_meter::LaterHopOf(*state.plan, collector, f);
  if (!hop) return;
  service_meter::Connection& connection = state.FreeConnection(collector, *hop);
  connection.request = f.request;
  connection.asked_at = now;
  state.ForEachGroupOf(collector, connection, [&](Outages& outages) { outages.Asked(connection.caller, now); });
  std::vector<Outages>& groups = state.later_hops[*hop];
  if (groups.size() > 1 && groups[1 + state.regions[collector]].is_disabled())
    groups.front().Discount(connection.caller);
}

// While gRPC backs off from a receiver that may be up again, an attempt fails at once and is retried.
void ServiceMeter::Learn(std::uint32_t collector, const facts::AttemptEnded& f, core::TrueTime now) {
  State& state = *state_;
  service_meter::Connection* const connection = state.ConnectionOf(collector, f.request);
  if (connection == nullptr) return;
  state.ForEachGroupOf(collector, *connection, [&](Outages& outages) {
    if (f.outcome == facts::ExportOutcome::kSuccess || f.outcome == facts::ExportOutcome::kPartialSuccess) {
      outages.Served(connection->caller, now);
    } else if (now == connection->asked_at && f.outcome != facts::ExportOutcome::kPermanentError) {
      outages.FailedAtHome(connection->caller, now);
    } else {
      if (f.outcome == facts::ExportOutcome::kPermanentError ||
          connection->asked_at.time_since_epoch() > state.rule.start)
        outages.EndStart(connection->asked_at);
      outages.Failed(connection->caller, now);
    }
  });
  state.Close(*connection);
  if (state.observer != nullptr)
    state.TellAttempts(state.later_hops[connection->hop].front(), state.plan->hops[1 + connection->hop]);
}

// The cluster's members are the first nodes.
void ServiceMeter::Learn(std::uint32_t /*member*/, const facts::LeaderElected& /*f*/, core::TrueTime now) {
  State& state = *state_;
  if (state.first_hop.first == 0) {
    for (State::Group& group : state.groups) {
      for (Outages& kind : group.by_kind()) kind.Elected(now);
    }
  }
  for (std::size_t later = 0; later < state.later_hops.size(); ++later) {
    if (state.plan->hops[1 + later].first != 0) continue;
    for (Outages& group : state.later_hops[later]) group.Elected(now);
  }
}

void ServiceMeter::Asked(std::uint32_t client, core::TrueTime now) {
  State& state = *state_;
  state.kinds[client] = RequestKind::kAny;
  state.ForEachKindOf(client, [&](Outages& outages) { outages.Asked(client, now); });
}

void ServiceMeter::AskedTo(std::uint32_t client, bool only_reads, core::TrueTime now) {
  State& state = *state_;
  CHECK(state.groups.front().has_kinds());
  const RequestKind kind = state.kinds[client] = only_reads ? RequestKind::kRead : RequestKind::kWrite;
  state.ForEachGroupOf(client, [&](State::Group& group) {
    group[kind].Asked(client, now);
    if (group[RequestKind::kAny].HasMetStoppedNode(client)) group[kind].MetStoppedNode(client);
  });
}

void ServiceMeter::Served(std::uint32_t client, core::TrueTime now) {
  State& state = *state_;
  state.ForEachGroupOf(client, [&](State::Group& group) { group.Served(client, state.kinds[client], now); });
}

void ServiceMeter::Refused(std::uint32_t client, core::TrueTime now) {
  state_->ForEachKindOf(client, [&](Outages& outages) { outages.Refused(client, now); });
}

void ServiceMeter::TimedOut(std::uint32_t client, core::TrueTime now) {
  state_->ForEachKindOf(client, [&](Outages& outages) { outages.TimedOut(client, now); });
}

void ServiceMeter::Left(std::uint32_t node) {
  State& state = *state_;
  state.ForEachKindOf(node, [node](Outages& outages) { outages.Left(node); });
  for (service_meter::Connection& connection : state.connections[node]) state.Close(connection);
}

void ServiceMeter::LostPacket(std::uint32_t from, std::uint32_t to, core::TrueTime now) {
  state_->ForEach([&](Outages& outages) { outages.LostPacket(from, to, now); });
}

void ServiceMeter::WaitsAtPausedNode(std::uint32_t endpoint) {
  State& state = *state_;
  state.ForEachKindOf(endpoint, [endpoint](Outages& outages) { outages.MetStoppedNode(endpoint); });
  for (const service_meter::Connection& connection : state.connections[endpoint]) {
    if (connection.request)
      state.ForEachGroupOf(endpoint, connection, [&](Outages& outages) { outages.MetStoppedNode(connection.caller); });
  }
}

void ServiceMeter::FaultBegan(core::TrueTime now) {
  state_->ForEach([now](Outages& outages) { outages.FaultBegan(now); });
}

// Nobody has stated which nodes a program needs, so only its callers' attempts show an outage.
void ServiceMeter::LookAtFaults(const Physics& physics) {
  State& state = *state_;
  if (state.plan->programs) return state.ForEach([&](Outages& outages) { outages.Disabled(false, physics.now); });
  state.LookAtGroup(state.groups.front(), std::nullopt, physics);
  for (std::uint32_t region = 0; region + 1 < state.groups.size(); ++region)
    state.LookAtGroup(state.groups[1 + region], region, physics);
  for (std::size_t later = 0; later < state.later_hops.size(); ++later) {
    const HopPlan& hop = state.plan->hops[1 + later];
    std::vector<Outages>& groups = state.later_hops[later];
    groups.front().Disabled(!state.reach.CanServe(physics, hop, hop.quorum, std::nullopt), physics.now);
    for (std::uint32_t region = 0; region + 1 < groups.size(); ++region)
      groups[1 + region].Disabled(!state.reach.CanServe(physics, hop, hop.quorum, region), physics.now);
  }
}

void ServiceMeter::EndStorm(core::TrueTime now) {
  state_->ForEach([now](Outages& outages) { outages.EndStorm(now); });
}

void ServiceMeter::Measure(core::TrueTime now, ServiceLevels& levels, ServiceReport& report) const {
  const State& state = *state_;
  State::Group all = state.groups.front();
  levels.services = all.End(now);
  if (all.has_kinds() && all[RequestKind::kAny].has_callers() && levels.services.front().answered == 0) {
    for (ServiceLevel& level : levels.services) service_meter::CountAllAsOutage(now, level);
  }
  for (std::size_t region = 0; region + 1 < state.groups.size(); ++region) {
    State::Group group = state.groups[1 + region];
    if (!group[RequestKind::kAny].has_callers()) continue;
    const std::vector<ServiceLevel> kinds = group.End(now);
    const ServiceLevel& worst = *std::ranges::max_element(kinds, {}, &ServiceLevel::unserved);
    ServiceLevel& level = levels.services.emplace_back(kinds.front());
    level.region = state.plan->regions[region].name;
    level.outages = worst.outages;
    level.unserved = worst.unserved;
    level.unknown = worst.unknown;
  }
  for (ServiceLevel& level : levels.services) {
    level.hop = state.first_hop.name;
    level.is_first = true;
  }
  for (std::size_t later = 0; later < state.later_hops.size(); ++later) {
    for (std::size_t group = 0; group < state.later_hops[later].size(); ++group) {
      Outages outages = state.later_hops[later][group];
      if (!outages.has_callers()) continue;
      outages.End(now);
      ServiceLevel& level = levels.services.emplace_back(outages.level());
      level.hop = state.plan->hops[1 + later].name;
      if (group > 0) level.region = state.plan->regions[group - 1].name;
      if (level.answered == 0 && level.failed > 0) service_meter::CountAllAsOutage(now, level);
    }
  }

  const ServiceLevel& worst = *levels.WorstOfFirstHop();
  report.storm = worst.storm;
  report.unserved = worst.unserved;
  report.unknown = worst.unknown;
  for (const ServiceLevel& level : levels.services) {
    if (!level.is_first || !level.region.empty() || level.Longest().length() <= report.longest) continue;
    report.longest = level.Longest().length();
    report.longest_from = level.Longest().from;
  }
  for (const Outages& kind : all.by_kind()) report.slow_start = std::max(report.slow_start, kind.slow_start());
  report.threshold = state.rule.threshold;
  report.excused_failures = levels.services.front().excused;
}

}  // namespace sim
