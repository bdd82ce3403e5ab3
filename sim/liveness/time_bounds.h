// Time bounds: how long a correct protocol may take with a plan's settings. Every liveness invariant gets its bound
// here, and reports a violation only after that time.
//
// No finite run refutes "eventually" (Alpern & Schneider, "Defining liveness", 1985), and an election with random
// timeouts may fail any number of times. So each bound allows for a few failed attempts.
#pragma once

#include <cstdint>

#include "protocols/core/facts.h"
#include "protocols/core/facts/promise_facts.h"
#include "protocols/core/types.h"
#include "sim/faults/fault.h"
#include "sim/model/physics.h"
#include "sim/plan.h"

namespace sim {

// How long something takes without faults.
struct Delay {
  core::Duration typical{};
  core::Duration longest{};  // rarely exceeded
};

// Of a small packet on a link of this class.
Delay DelayOf(const LinkPlan& link, const Plan& plan);
// Of a round trip between two members, which both sync before they send.
Delay AnswerOf(const Plan& plan);
// The longest such round trip that the protocol's timeouts allow for.
core::Duration SlowestAllowedAnswer(const Plan& plan);
// Of a client's request or an export, from sending it to the reply.
Delay RequestOf(const Plan& plan);
// Whether the link drops packets without any fault.
bool IsLossy(const LinkPlan& link);

// The callers are the clients, or else the applications that export spans.
const LinkPlan& CallersLink(const Plan& plan);
std::uint32_t CallersOf(const Plan& plan);
core::Duration CallersTimeout(const Plan& plan);

// The work that a lagging node may have to catch up on.
struct LoadSoFar {
  std::uint64_t requests = 0;
  std::uint64_t spans = 0;
};

// The value for Plan::settle_needed: the time from healing until every caller is served and the core has converged.
core::Duration SettleNeeded(const Plan& plan);
// The same at the end of a storm, whose faults may have effects for `aftermath` more.
facts::TimeToSettle SettleAfter(const Plan& plan, LoadSoFar load, core::Duration aftermath);
bool HasFifoLink(const Plan& plan);
// How long a window may hold up a packet, a sync or a restart.
core::Duration HeldUpBy(const ActiveFault& active, const Plan& plan);
// How long the effects of a window may outlast it.
core::Duration AftermathOf(const ActiveFault& active, const Plan& plan, const Physics& physics);

// How much longer an exporter may need if this many members have halted, since it tries the members in turn.
core::Duration DetourAround(std::uint64_t halted, const Plan& plan);
// The next time to settle for a run that still has work pending; 0: it has had the time that its settings need.
core::Duration LongerSettle(const facts::TimeToSettle& settle);

// The bound of trace-completeness: the time for an update to reach all healthy members. 0: there is none.
core::Duration SpreadWithin(const Plan& plan, LoadSoFar load);
// The assumption of that bound which the plan breaks, if any. Only a run can show that it breaks kShortQueues.
const Assumption* BrokenForSpread(const Plan& plan);
// The bound of livelock-freedom.
core::Duration LongestStall(const Plan& plan, LoadSoFar load);
// The assumption without which majority-serves has no bound; null: none.
const Assumption* BrokenForService(const Plan& plan);
// The bound of majority-serves. 0: there is none.
core::Duration ServeWithin(const Plan& plan, LoadSoFar load);

// --- for members that no fault affects, also during the storm ---

// How long a packet may wait for a link with a bandwidth, and be sent, before it breaks kShortQueues (assumptions.h).
core::Duration LongestShortWait(const Plan& plan);
// The longest answer and the longest request, with that wait at each such link.
core::Duration QueuedAnswerOf(const Plan& plan);
core::Duration QueuedRequestOf(const Plan& plan);

// So many exchanges in a row all fail on this link less than once in a billion tries. 1: it loses nothing. 0: there is
// no such number. For example, a loss of 1 % takes 7 attempts, and one of 10 % takes 20.
std::uint32_t AttemptsUnderLoss(const LinkPlan& link, std::uint32_t packets_of_exchange = 4);
// The same for a request, on the worse of its links.
std::uint32_t AttemptsOfRequest(const Plan& plan);
// How much longer a member may need to fetch the whole state, for each span in it.
core::Duration FetchingSpan(const Plan& plan);
// The bounds of member-catches-up.
facts::CatchUpPromised CatchUpBounds(const Plan& plan);
// The bounds of swim-detection-time.
facts::DetectionPromised DetectionBounds(const Plan& plan);
// The bound of member-learns and bounded-repeats.
core::Duration ExchangeWithin(const Plan& plan);
// The bound of prompt-refusal: until a request has reached its node, or the reply its client.
core::Duration DeliveryWithin(const Plan& plan);
// The bound of no-hanging-request.
core::Duration AnswerWithin(const Plan& plan);
// The bound of a transaction, a saga or a clock's synchronisation.
core::Duration FinishWithin(const Plan& plan);

}  // namespace sim
