// CollectorChecker: the checker of a run with spans. It also counts and times them, and shows each step to a witness.
#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "protocols/core/erased/fact_handler.h"
#include "tools/binding/checker.h"
#include "tools/binding/tallies/span_tally.h"

namespace tools {

class SpanTimer;
class SpanWaits;
class TierTally;
namespace witness {
class Witness;
}

class CollectorChecker final : public PanelChecker {
 public:
  // Each may be null.
  struct Helpers {
    TierTally* tiers = nullptr;
    SpanTimer* timer = nullptr;
    SpanWaits* waits = nullptr;
    witness::Witness* witness = nullptr;
  };

  CollectorChecker(const invariants::Announcer& announcer, const std::vector<invariants::FactTag>& silent,
                   const Helpers& helpers);

  [[nodiscard]] const SpanTally& tally() const { return tally_; }

  void OnFact(core::NodeId node, const core::Any& fact) override;
  void OnEngineFact(core::NodeId node, const facts::Engine& fact) override;
  void OnStep(const sim::ObservedStep& step) override;
  void OnCarried(core::NodeId node, std::span<const facts::SpanCarried> spans) override;
  std::size_t OnStored(core::NodeId node, std::span<const core::Any> announced) override;

 private:
  template <class F>
  void Note(core::NodeId node, const F& fact);

  Helpers helpers_;
  SpanTally tally_;
  core::List<core::FactHandler<CollectorChecker&, core::NodeId>> notes_;  // by the place of a fact; null: none
};

}  // namespace tools
