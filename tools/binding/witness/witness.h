// Witness: evidence about applications and collectors that does not rest on their own word.
//
// It sees each step as the engine does: the messages, the timers, the node's clocks and the state of its peers. From
// those and the scenario's settings it keeps its own accounts, and supplies the invariants with the facts of
// protocols/core/facts/witness_facts.h. It calls none of the components that it watches.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <variant>

#include "invariants/invariant.h"
#include "protocols/collector/traffic.h"
#include "protocols/core/variants.h"
#include "sim/results/counts.h"
#include "tools/binding/witness/step.h"

namespace tools::witness {

class Witness {
 public:
  // The first `backend` nodes are the cluster.
  Witness(const collector::Traffic& traffic, const collector::Assignment& assignment, std::uint32_t backend);
  Witness(const Witness&) = delete;
  Witness& operator=(const Witness&) = delete;
  ~Witness();

  // Of the cluster's steps, only the arrival of an export matters. A reader has no part in exporting.
  [[nodiscard]] bool Watches(core::NodeId node, Step::Cause cause) const {
    return core::Number(node) >= backend_ ? cause != Step::Cause::kReading : cause == Step::Cause::kExport;
  }
  // Empties the step's lists. The panel's supplied facts must begin with those of `Supplied`.
  void Judge(Step& step, invariants::internal::Seats& panel);

  void CountEarlyDecisions(sim::TierCounts& counts) const;

 private:
  class Accounts;
  std::uint32_t backend_;
  std::unique_ptr<Accounts> accounts_;
};

// A panel for collector::NodeOf that shows each step to a witness.
template <class Panel>
class Witnessed : public Panel {
 public:
  using Panel::Panel;
  using Visited = Witnessed;  // see sim::Watcher

  void SetWitness(Witness* witness) { witness_ = witness; }
  Witnessed& witness_of_steps() { return *this; }

  void OnCause(sim::Lifecycle lifecycle) { Note(Step::Cause::kLifecycle, lifecycle, step_.lifecycle); }
  template <class... Timers>
  void OnCause(const std::variant<Timers...>& timer) {
    Note(IsOfReader(timer) ? Step::Cause::kReading : Step::Cause::kTimer, NumberOf(timer), step_.timer);
  }
  template <class M>
  static void OnCause(core::NodeId /*from*/, const M& /*m*/) {}
  void OnCause(core::NodeId /*from*/, const collector::TraceAnswer& /*m*/) { step_.cause = Step::Cause::kReading; }
  void OnCause(core::NodeId /*from*/, const collector::Call& m) { Note(Step::Cause::kCall, m, step_.call); }
  void OnCause(core::NodeId from, const collector::ExportAnswer& m) {
    step_.from = from;
    Note(Step::Cause::kAnswer, m, step_.answer);
  }
  void OnCause(core::NodeId /*from*/, const collector::ExportRefused& m) {
    Note(Step::Cause::kRefusal, m, step_.refusal);
  }
  void OnCause(core::NodeId from, const collector::Export& m) {
    step_.from = from;
    Note(Step::Cause::kExport, m, step_.request);
  }

  template <class Effects>
  void OnStep(const core::NodeContext& context, const Effects& effects, const std::optional<core::Refusal>& injected,
              bool is_killed) {
    step_.is_killed = is_killed;
    if (witness_ != nullptr && witness_->Watches(context.self, step_.cause)) Show(context, effects, injected);
    step_.cause = Step::Cause::kOther;
  }

 private:
  template <class T>
  void Note(Step::Cause cause, const T& value, T& field) {
    step_.cause = cause;
    field = value;
  }

  template <class Timer>
  static bool IsOfReader(const Timer& timer) {
    return std::holds_alternative<collector::ReaderTimer>(timer);
  }
  // A tier has one timer.
  template <class Timer>
  static std::uint32_t NumberOf(const Timer& timer) {
    const auto* own = std::get_if<collector::ApplicationTimer>(&timer);
    return own != nullptr ? static_cast<std::uint32_t>(own->kind) : 0;
  }

  template <class Sent, class M>
  static void Collect(const Sent& sent, core::List<Step::Sent<M>>& list) {
    if (const M* message = std::get_if<M>(&sent.message)) list.push_back({sent.to, message});
  }

  template <class Record>
  void CollectRecord(const Record& record) {
    if (const auto* own = std::get_if<collector::tiers::TierRecord>(&record)) step_.records.push_back(own);
    if constexpr (core::AlternativeOf<collector::tiers::QueuesEmptied, Record>) {
      if (std::holds_alternative<collector::tiers::QueuesEmptied>(record)) step_.records.push_back(nullptr);
    }
  }

  template <class Effects>
  [[gnu::noinline]] void Show(const core::NodeContext& context, const Effects& effects,
                              const std::optional<core::Refusal>& injected) {
    step_.context = &context;
    step_.injected = injected;
    for (const auto& fact : effects.announced) {
      core::Visit(
          [&]<class F>(const F& f) {
            if constexpr (core::AlternativeOf<const F*, Step::Claim>) core::internal::EmplaceBack(step_.claims, &f);
            if constexpr (requires { this->logs().Prefetch(f); }) this->logs().Prefetch(f);  // while the witness works
          },
          fact);
    }
    for (const auto* list : {&effects.sent_unsynced, &effects.sent}) {
      for (const auto& sent : *list) {
        Collect(sent, step_.calls);
        Collect(sent, step_.exports);
        Collect(sent, step_.refusals);
        Collect(sent, step_.answers);
      }
    }
    for (const auto& record : effects.written) CollectRecord(record);
    for (const auto& change : effects.timers) {  // field by field: a copy of the whole would wait for the node's stores
      if (IsOfReader(change.timer)) continue;
      Step::TimerChange& seen = step_.timers.emplace_back();
      seen.timer = NumberOf(change.timer);
      if (change.after) seen.after = core::Between{change.after->min, change.after->max};
    }
    witness_->Judge(step_, *this);
  }

  Witness* witness_ = nullptr;
  Step step_;
};

}  // namespace tools::witness
