// Witness: evidence about applications and collectors that does not rest on their own word.
//
// It sees each step as the engine does: the messages, the timers, the node's clocks and the state of its peers. From
// those and the scenario's settings it keeps its own accounts, and supplies the invariants with the facts of
// protocols/core/facts/witness_facts.h. It calls none of the components that it watches.
#pragma once

#include <cstdint>
#include <memory>
#include <span>

#include "invariants/panel.h"
#include "protocols/collector/traffic.h"
#include "protocols/core/variants.h"
#include "sim/results/counts.h"
#include "tools/binding/witness/step.h"

namespace tools::witness {

class Witness {
 public:
  // The first `backend` nodes are the cluster. `facts` lists those of all nodes.
  Witness(const collector::Traffic& traffic, const collector::Assignment& assignment, std::uint32_t backend,
          std::span<const invariants::FactTag> facts);
  Witness(const Witness&) = delete;
  Witness& operator=(const Witness&) = delete;
  ~Witness();

  // The panel's supplied facts must begin with those of `Supplied`.
  void See(const sim::ObservedStep& seen, invariants::Panel& panel);

  void CountEarlyDecisions(sim::TierCounts& counts) const;

 private:
  class Accounts;

  void NoteCause(const sim::StepCause& cause);
  void NoteEffects(const core::Effects& effects, const invariants::LogViews& logs);

  std::uint32_t backend_;
  std::unique_ptr<Accounts> accounts_;
  core::List<core::FactHandler<Step&, const invariants::LogViews&>>
      claims_;  // by the place of a fact; null: it is none
  Step step_;
};

}  // namespace tools::witness
