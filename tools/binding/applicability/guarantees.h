// Guarantees: the facts that select an invariant only under assumptions, each in one row of a table.
//
// A protocol states a guarantee in its core::Needs. If a run also meets the row's assumptions, the invariants that name
// the row's fact judge that run. The engine or the nodes announce some of these facts. The others are supplied once at
// the start, with the bounds that follow from the run's settings.
#pragma once

#include <variant>
#include <vector>

#include "invariants/invariant.h"
#include "protocols/core/facts/evidence_facts.h"
#include "protocols/core/facts/promise_facts.h"
#include "sim/liveness/assumptions.h"
#include "sim/plan.h"

namespace tools {

using Bounds =
    std::variant<facts::EveryMemberServes, facts::MinorityServes, facts::MinorityStops, facts::CatchUpPromised,
                 facts::LeaderKept, facts::AnswersPromised, facts::MessageBudget, facts::SpreadPromised,
                 facts::OwnCopyRead, facts::DetectionPromised, facts::RecoveryPromised, facts::RefusalsPromised,
                 facts::PromptnessPromised, facts::ExecutionsBounded>;
// Those whose invariants read the requests of clients, or the exports of applications.
using BoundsOfCallers =
    std::variant<facts::EveryMemberServes, facts::MinorityServes, facts::AnswersPromised, facts::RefusalsPromised>;

struct Guarantee {
  invariants::FactTag fact = nullptr;
  bool (*is_stated)(const sim::Plan&) = nullptr;
  std::vector<const sim::Assumption*> assumes;
  Bounds (*bounds)(const sim::Plan&) = nullptr;  // null: the fact is announced, and not supplied
};

const std::vector<Guarantee>& Guarantees();

// Those of all guarantees that the invariant needs, each once.
std::vector<const sim::Assumption*> AssumptionsOf(const invariants::Invariant& invariant);

}  // namespace tools
