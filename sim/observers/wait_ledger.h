// WaitLedger: follows each piece of work that is on its way. Outages, served shares and the reasons of delays are its
// sums.
//
// A piece of work is a client's request, a reader's query, or an export at one hop with all its attempts. It belongs to
// several groups: its hop, and there its kind, its caller's region, its receiver if it cannot use another, and its
// caller if that is a collector.
//
// A failed attempt counts against those groups, unless
// * the cluster was still starting,
// * a link lost its packet by chance, and no fault met a long wait after that, or
// * its receiver was down, and the caller's next attempt at a running node was served.
// An export that is given up has failed in any case.
//
// This class only observes: it affects neither the run's decisions nor the digest.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "absl/container/inlined_vector.h"
#include "protocols/core/exchange.h"
#include "protocols/core/facts/election_facts.h"
#include "protocols/core/facts/query_facts.h"
#include "protocols/core/facts/span_facts.h"
#include "protocols/core/facts/tier_facts.h"
#include "sim/observers/outages.h"
#include "sim/observers/troubles.h"
#include "sim/plan.h"
#include "sim/report.h"

namespace sim {

class WaitLedger {
 public:
  // The plan must outlive the ledger and its copies.
  WaitLedger(const Plan& plan, const Physics& physics);
  void Observe(ServiceObserver* attempts, ExportObserver* exports) {
    attempt_observer_ = attempts;
    export_observer_ = exports;
  }

  // --- nodes tell of their work through facts ---

  template <class F>
  void Learn(std::uint32_t /*node*/, const F& /*f*/, const Physics& /*physics*/) {}
  void Learn(std::uint32_t application, const facts::ExporterLevel& f, const Physics& physics);
  void Learn(std::uint32_t application, const facts::SpanConfirmed& /*f*/, const Physics& physics) {
    if (!callers_[application].works.empty()) EndExport(application, true, physics);
  }
  void Learn(std::uint32_t application, const facts::SpanDropped& f, const Physics& physics);
  void Learn(std::uint32_t collector, const facts::QueueChanged& f, const Physics& physics);
  void Learn(std::uint32_t collector, const facts::AttemptEnded& f, const Physics& physics);
  void Learn(std::uint32_t reader, const facts::TraceQueried& f, const Physics& physics);
  void Learn(std::uint32_t reader, const facts::QueryAnswered& f, const Physics& physics);
  void Learn(std::uint32_t /*node*/, const facts::LeaderElected& /*f*/, const Physics& physics) { Look(physics); }
  void Learn(std::uint32_t /*node*/, const facts::EpochEntered& /*f*/, const Physics& physics) {
    if (!physics.roles.leader && troubles_.LookAtLeader(physics)) Look(physics);
  }

  // --- clients, by their endpoints ---

  void Asked(std::uint32_t client, std::uint64_t sequence, std::uint32_t receiver, const Physics& physics);
  void SetKind(std::uint32_t client, RequestKind kind) { works_[callers_[client].works.front()].kind = kind; }
  void Ended(std::uint32_t client, bool is_served, const Physics& physics);

  // --- packets ---

  void Sent(core::Exchange exchange, std::uint32_t from, std::uint32_t to, const Physics& physics);
  void Arrived(core::Exchange exchange, std::uint32_t from, std::uint32_t to, const Physics& physics);
  // Any packet is lost or held up. `exchange` is unset for a protocol's own messages.
  void Struck(const std::optional<core::Exchange>& exchange, std::uint32_t from, std::uint32_t to, Culprit culprit,
              const Physics& physics);

  // --- faults ---

  Troubles& troubles() { return troubles_; }
  void FaultActs(const ActiveFault& active, const Physics& physics);
  // Call it whenever a fault has acted, or a node has come up.
  void Look(const Physics& physics);
  void WentDown(std::uint32_t node, const Physics& physics);
  void EndStorm(core::TrueTime now) { storm_ends_ = now; }

  // Ends the run. Fills `levels`, but for the spans, and the fields of `report` about outages.
  void Measure(const Physics& physics, ServiceLevels& levels, ServiceReport& report) &&;

 private:
  static constexpr std::uint32_t kUnknown = UINT32_MAX;
  enum class Phase : std::uint8_t { kUnsent, kToReceiver, kAtReceiver, kLost, kToCaller, kAnswered, kBacksOff, kFree };
  using Groups = absl::InlinedVector<std::uint32_t, 5>;  // places in `groups_`

  struct Work {
    Phase phase = Phase::kFree;
    RequestKind kind{};
    bool is_pinned = false;   // to its receiver
    bool is_detour = false;   // this attempt has met a stopped node, and others could serve
    bool is_at_home = false;  // its caller is paused or backs off, so the receiver is not to blame
    bool has_failed = false;  // in some attempt
    std::uint32_t caller = 0, hop = 0, receiver = kUnknown;
    std::uint64_t request = 0, sequence = 0;  // name the work, and this attempt
    core::TrueTime attempted{}, since{};      // the beginnings of this attempt, and of `step`
    WaitStep step{};                          // the current one
    WaitStep worst{};                         // the longest step of this attempt that has a culprit
    ExportWait wait{};
  };
  struct Detour {
    Groups groups;
    core::TrueTime began{};
    bool is_request = false;
  };
  struct Caller {
    absl::InlinedVector<std::uint32_t, 2> works{};  // places in `works_`, except those of queries
    std::vector<std::uint32_t> queries{};
    std::vector<Detour> detours{};  // they count if its next other attempt fails
    bool has_failed = false, is_stopped = false;
    WaitStep stop{}, last_failure{};
    core::TrueTime resumed_at{};
    // Its last export ended at `free_at`, after it had been busy since `busy_since`. A culprit took `held_up` of that.
    core::TrueTime free_at = core::TrueTime::min(), busy_since{};
    WaitStep held_up{};
  };
  struct Hop : HopPlan {
    std::uint32_t first_group = 0;
    std::vector<std::uint32_t> groups_of_senders{};     // by endpoint; empty: there are no two collectors
    core::TrueTime started_at = core::TrueTime::max();  // with its first answer, or the first fault
  };

  void AddHop(const HopPlan& plan, bool is_first, RequestKind kind, const Physics& physics);
  void AddSenders(core::Duration threshold, const Physics& physics);
  [[nodiscard]] Groups GroupsOf(const Work& work, const Physics& physics) const;
  [[nodiscard]] bool IsRequest(const Work& work) const;
  [[nodiscard]] bool CouldOthersServe(const Work& work, const Physics& physics) const;
  Work* Find(std::uint32_t caller, std::uint64_t Work::*name, std::uint64_t value, bool is_query);
  Work* Find(core::Exchange exchange, std::uint32_t from, std::uint32_t to);

  Work& Begin(std::uint32_t caller, std::uint32_t hop, RequestKind kind, std::uint64_t request, core::TrueTime now);
  void Attempt(Work& work, std::uint64_t sequence, std::uint32_t receiver, const Physics& physics);
  [[nodiscard]] WaitStep StepUntilNow(const Work& work, const Physics& physics) const;
  void Enter(Work& work, const WaitStep& next, const Physics& physics);
  void Serve(Work& work, const Physics& physics);
  void Fail(Work& work, const Physics& physics);
  [[nodiscard]] WaitStep CauseOfFailure(Work& work, const Physics& physics);
  void EndAttempt(Work& work, bool is_served, const WaitStep& next, const Physics& physics);
  void NoteStuck(std::uint32_t group, const Physics& physics);
  void EndOutageIfAbandoned(std::uint32_t group, const Physics& physics);
  void Finish(Work& work, bool is_served, const Physics& physics);
  void EndExport(std::uint32_t application, bool is_served, const Physics& physics);
  void ExpireQueries(const Physics& physics);

  const Plan* plan_;
  core::Duration threshold_, usual_;  // the longest wait that is no outage; the longest at a receiver without trouble
  std::uint32_t regions_;             // 0: there is only one
  std::vector<Hop> hops_;             // as in the plan, and then that of the queries
  std::vector<Outages> groups_;
  std::vector<Caller> callers_;  // by endpoint
  std::vector<Work> works_;
  std::vector<std::uint32_t> free_;
  Troubles troubles_;
  core::TrueTime storm_ends_ = core::TrueTime::max(), next_expiry_ = core::TrueTime::max();
  core::Duration slow_start_{};
  WaitSums of_requests_;
  std::optional<Wait> longest_request_;
  ServiceObserver* attempt_observer_ = nullptr;
  ExportObserver* export_observer_ = nullptr;
};

}  // namespace sim
