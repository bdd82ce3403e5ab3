#include "sim/engine/client_group.h"

#include <algorithm>

namespace sim {

std::optional<ClientGroup::Wake> ClientGroup::NextWake(std::uint32_t client, core::TrueTime now,
                                                       core::Chooser& chooser) {
  const WorkloadPlan& workload = plan_->workload;
  if (!in_storm() && clients_[client].pause) return Wake{now + *clients_[client].pause};
  if (!workload.sent || !in_storm()) return Wake{now + clients_[client].Think(workload, client, chooser)};
  std::size_t& next = clients_[client].replayed;
  while (next < workload.sent->size()) {
    const SentRequest& request = (*workload.sent)[next++];
    if (request.client == client)
      return Wake{std::max(now, core::TrueTime{request.at}), static_cast<std::uint32_t>(next)};
  }
  return std::nullopt;
}

std::optional<ClientGroup::Request> ClientGroup::Send(std::uint32_t client, Wake wake, std::uint64_t losses,
                                                      core::Chooser& chooser) {
  Client& sender = clients_[client];
  if (wake.replayed != 0 && in_storm()) sender.Resume((*plan_->workload.sent)[wake.replayed - 1]);
  if (phase_ == Phase::kOver || !sender.MaySend(plan_->workload, !in_storm())) return std::nullopt;
  ++counts_.sent;
  sender.losses = losses;
  const bool first_probe = sender.Send(!in_storm());
  const std::uint32_t to = sender.Target(client, members_, chooser);
  if (sent_ && in_storm()) sent_->push_back({client, sender.sequence, wake.at.time_since_epoch(), sender.draws, to});
  return Request{{core::ClientId{client}, sender.sequence}, to, first_probe};
}

RequestDraw ClientGroup::DrawOf(std::uint32_t client, core::Chooser& chooser) {
  const OperationMix& mix = plan_->workload.mix;
  return {.client = clients_[client],
          .self = client,
          .chooser = chooser,
          .mix = mix,
          .members = members_,
          .electorate = plan_->electorate == 0 ? members_ : plan_->electorate,
          .changes = in_storm() ? mix.changes : Ratio{},
          .transfers = in_storm() ? mix.transfers : Ratio{},
          .fault_changes = fault_changes_};
}

bool ClientGroup::Answer(std::uint32_t client, std::uint32_t replica, bool served) {
  ++(served ? counts_.answered : counts_.refused);
  const bool ends_probe = clients_[client].Answered(served, replica, sticky());
  if (served && plan_->workload.roaming && !sticky()) clients_[client].target.reset();
  return ends_probe;
}

bool ClientGroup::TimeOut(std::uint32_t client, std::uint32_t sequence) {
  Client& waiter = clients_[client];
  if (!waiter.waiting || static_cast<std::uint32_t>(waiter.sequence) != sequence) return false;
  ++counts_.timed_out;
  waiter.TimedOut(sticky());
  return true;
}

bool ClientGroup::AnyIgnored(std::uint64_t losses) const {
  return std::ranges::any_of(clients_, [&](const Client& client) { return client.waiting && client.losses == losses; });
}

}  // namespace sim
