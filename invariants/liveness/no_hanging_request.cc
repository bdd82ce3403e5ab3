// No hanging request: once a healthy member serves again, its clients do not time out. member-serves and served-share
// let a member forget a request now and then, although that client waits for its whole timeout.
//
// One request may be unlucky, and one slow sync delays all concurrent requests. So it takes several timeouts, one after
// the other, while no fault begins or ends and no election begins. Reads and writes count apart, and a timeout does not
// count if a link of the member has lost a packet.
//
// A request that has waited for a new view is due once that view has the healthy members, unless a fault came between.
#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <utility>
#include <variant>

#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "invariants/liveness/linked.h"
#include "protocols/core/facts/export_facts.h"
#include "protocols/core/facts/member_facts.h"
#include "protocols/core/facts/promise_facts.h"

namespace invariants::no_hanging_request {
namespace {

struct NoHangingRequest {
  static constexpr Traits kTraits = kBackstop;
  static constexpr std::string_view kNoOccasion = "no request was served";
  static constexpr std::uint32_t kTimeouts = 3;
  using Unsettling = std::variant<facts::EpochEntered, facts::LeaderFollowed, facts::SnapshotRestored>;
  using OptionalFacts = core::JoinVariants<facts::OfCallers, Unsettling, std::variant<facts::ViewInstalled>>;

  struct Request {
    core::NodeId target{};
    bool writes{};
    core::TrueTime sent{};
  };
  struct Watch {
    core::TrueTime served = kNever;  // when the last request that succeeded before the first timeout was sent
    core::TrueTime last_timeout{};
    std::array<core::NodeId, kTimeouts> clients{};
    std::uint32_t timeouts{};
  };
  facts::AnswersPromised promise;
  ByNode<Request> requests;              // by client
  ByNode<std::array<Watch, 2>> watches;  // by member: of reads, of writes
  core::TrueTime unsettled{};            // the last step of an election, or the last snapshot that a node loaded
  ByNode<facts::ViewInstalled> views;
  core::TrueTime installed{};  // the last view at any node
  Request suspect;
  core::NodeId caller{};  // of the suspect
  bool has_outwaited{};   // it waited from before the last view
  core::TrueTime alarm = kNever;

  Ruling On(core::NodeId /*nobody*/, const facts::AnswersPromised& f) {
    promise = f;
    return Ruling::Noted();
  }
  template <core::AlternativeOf<Unsettling> F>
  Ruling On(core::NodeId /*node*/, const F& /*f*/, core::TrueTime now) {
    unsettled = now;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::ViewInstalled& f, core::TrueTime now) {
    views[node] = f;
    installed = now;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId client, const facts::Invoked& f) {
    requests[client] = {f.target, f.function == facts::Operation::kWrite, f.at};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId client, const facts::Returned& /*f*/) {
    Watch& watch = WatchOf(requests[client]);
    if (watch.timeouts == 0) watch.served = requests[client].sent;
    return Ruling::Fine();
  }
  Ruling On(core::NodeId client, const facts::Abandoned& f) {
    const Request& request = requests[client];
    if (f.reason != facts::AbandonReason::kTimedOut) return Ruling::Noted();
    has_outwaited = request.sent < installed && installed + promise.within <= f.at;
    const Watch& watch = WatchOf(request);
    if (!has_outwaited && request.sent < std::max(watch.served, watch.last_timeout)) return Ruling::Noted();
    suspect = request;
    caller = client;
    alarm = f.at;
    return Ruling::Noted();
  }

  Ruling On(core::NodeId /*nobody*/, const facts::Health& health, const LogViews& logs, core::TrueTime now) {
    if (std::exchange(alarm, kNever) == kNever) return Ruling::Noted();
    if (has_outwaited) return JudgeAfterView(caller, health, now);
    const core::NodeId member = suspect.target;
    if (health.lost_at(member, facts::kNobody) >= suspect.sent - promise.within) return Ruling::Noted();
    Watch& open = WatchOf(suspect);
    open.last_timeout = now;
    open.clients[open.timeouts++] = caller;
    if (open.timeouts < kTimeouts) return Ruling::Noted();
    const Watch watch = std::exchange(open, {});
    const auto is_linked = [&](core::NodeId client) { return LinkedSince(health, client, member) <= watch.served; };
    const bool is_steady = std::max(health.since, unsettled) + kRecoveries * promise.recovery <= watch.served;
    if (!is_steady || std::ranges::count(health.healthy, member) == 0 || !logs.IsMember(member) ||
        !std::ranges::all_of(watch.clients, is_linked))
      return Ruling::Noted();
    return Ruling::Broken(member, " let ", kTimeouts, suspect.writes ? " writes" : " reads", " time out within ",
                          InMilliseconds(watch.last_timeout - watch.served),
                          ", although it had served again, and no fault or election has affected it since");
  }

 private:
  static constexpr int kRecoveries = 2;  // for the other members to return, whose acknowledgements it may need

  Ruling JudgeAfterView(core::NodeId client, const facts::Health& health, core::TrueTime now) {
    const core::NodeId member = suspect.target;
    const auto has_right_view = [&](core::NodeId node) {
      return std::ranges::is_permutation(views[node].members, health.healthy);
    };
    if (QuietSince(health) >= suspect.sent || LinkedSince(health, client, member) >= suspect.sent ||
        std::ranges::count(health.healthy, member) == 0 || !std::ranges::all_of(health.healthy, has_right_view))
      return Ruling::Noted();
    return Ruling::Broken(member, " lets a request time out ", InMilliseconds(now - installed),
                          " after all healthy members installed view ", views[member].view);
  }
  Watch& WatchOf(const Request& request) { return watches[request.target][request.writes ? 1 : 0]; }
};

void TimeOut(Story& story, std::uint32_t times) {
  for (std::uint32_t i = 0; i < times; ++i) {
    const core::TrueTime at{std::chrono::seconds(i)};
    story(1, facts::Invoked{.request = {}, .at = at});
    story(1, facts::Returned{});
    story(1, facts::Invoked{.request = {}, .at = at});
    story(1, facts::Abandoned{.request = {}, .at = at + std::chrono::seconds(1)});
    story.At(std::chrono::seconds(i + 1));
    story(0, AllHealthy(1));
  }
}
void Accepted(Story& story) { TimeOut(story, NoHangingRequest::kTimeouts - 1); }
void Rejected(Story& story) { TimeOut(story, NoHangingRequest::kTimeouts); }
REGISTER_INVARIANT("no-hanging-request", NoHangingRequest,
                   "a healthy member that has begun to serve does not keep letting requests time out",
                   "Huang et al., Gray Failure; Raft, §2 (fully functional with a majority), with a time bound",
                   facts::AnswersPromised);

}  // namespace
}  // namespace invariants::no_hanging_request
