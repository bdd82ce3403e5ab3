// Panel: the monitors of one run. It selects the invariants that apply, and passes each fact to those that handle it.
//
// Dispatch needs no search: a panel keeps a list of listeners for each place in a node's list of facts.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "absl/functional/function_ref.h"
#include "invariants/invariant.h"
#include "protocols/core/erased/any.h"

namespace invariants {

// The facts that nodes of one type announce, and the kind of workload that they serve.
struct Announcer {
  std::span<const FactTag> facts;
  bool has_clients;
  bool describes_requests;
  bool has_tiers;
  bool has_backlogs;
  std::string_view of_workload{};       // the invariant that the clients tell their own facts
  std::span<const FactTag> supplied{};  // facts that neither the nodes nor the engine announce; see OnSupplied
};

class Panel {
 public:
  // A monitor with its name.
  struct Seat {
    std::string name;
    std::unique_ptr<Monitor> monitor;
    bool passed = false;    // see GoPast
    bool backstop = false;  // see kBackstop
  };

  // Selects the invariants whose facts the nodes announce. `silent` lists the facts that they cannot announce in this
  // run's configuration. Without `has_tiers`, all of facts::OfTiers are silent too.
  Panel(const Announcer& announcer, const std::vector<FactTag>& silent);
  Panel(const Panel& other);
  Panel& operator=(const Panel&) = delete;
  ~Panel();

  // An observer receives the facts that it handles, but has no verdict. A copy of the panel does not notify it.
  void AddObserver(Monitor& observer);

  std::vector<Seat>& seats() { return seats_; }
  // The monitor whose violation is reported: the first, unless GoOnTo or GoPast prefers another. Null if there is none.
  const Seat* broken() const { return broken_ < seats_.size() ? &seats_[broken_] : nullptr; }
  core::NodeId broken_at() const { return broken_at_; }
  // Prefers a violation of this invariant to all others. Has no effect if the invariant does not apply to the run.
  void GoOnTo(std::string_view name);
  // Reports a violation of this invariant only if no other invariant is violated.
  void GoPast(std::string_view name);
  // A failed check of these invariants leaves them undecided, and the run continues. Call it before the first fact.
  void Excuse(std::span<const std::string_view> names, const std::string& why);
  // The run expects a violation of this invariant, which is therefore no backstop.
  void Expect(std::string_view name);
  // The fact is silent from now on. No invariant that needs it can still be violated, and none that handles it has an
  // alarm.
  void Withdraw(FactTag fact);
  // Whether the run must continue, because a preferred violation could still replace the result of `broken`.
  bool GoesOn() const;
  // Why this invariant of the catalogue does not apply to the run. Empty if it applies.
  std::string WhyAbsent(std::string_view name) const;
  // The invariants that only silent facts keep from the run, once with each such fact. Valid until the next Panel is
  // made.
  [[nodiscard]] std::span<const std::pair<std::string_view, FactTag>> silenced() const;
  const LogViews& logs() const { return logs_; }

  core::TrueTime now() const { return now_; }
  void OnTime(core::TrueTime now) { now_ = now; }
  // `place` is that of the fact's type in Announcer::facts.
  void OnFact(core::NodeId node, std::size_t place, const void* fact) {
    if (const LogViews::Observer observe = observers_[place]) observe(fact, logs_, node, now_);
    Tell(node_facts_[place], node, fact);
  }
  // Takes the SpanStored facts with which `announced` begins. Null: they must come one by one.
  const StoredRun* TellStored(core::NodeId node, std::span<const core::Any> announced);
  void OnEngineFact(core::NodeId node, const facts::Engine& fact) {
    const core::List<Listener>& listeners = engine_facts_[fact.index()];
    if (!listeners.empty()) TellEngineFact(listeners, node, fact);
  }
  // Like OnEngineFact for each, but quicker.
  void TellCarried(core::NodeId node, std::span<const facts::SpanCarried> spans);
  // `index` is the place of the fact's type in Announcer::supplied.
  void OnSupplied(core::NodeId node, std::size_t index, const void* fact) { Tell(supplied_[index], node, fact); }
  void AtEnd();
  // Calls `f(name, monitor)` with each monitor as AtEnd would leave it.
  void PreviewEnd(absl::FunctionRef<void(const std::string&, const Monitor&)> f) const;

  // Before this time, no alarm is due and `broken` has not changed since FindNextAlarm. Any fact may lower it.
  [[nodiscard]] const core::TrueTime& next_look() const { return logs_.next_alarm; }
  core::TrueTime FindNextAlarm();
  // Tells the invariants whose alarm is due.
  void OnHealth(const facts::Health& health);
  // Turns off the alarms of all other invariants.
  void KeepAlarmOf(std::string_view name);

 private:
  struct Listener {
    std::size_t seat;
    Monitor* monitor;  // the monitor of that seat
    Monitor::Handler handler;
  };
  struct Alarm {
    std::size_t seat;
    const core::TrueTime* at;  // in the monitor of that seat
  };

  // Appends the listeners of `facts[i]` to `listeners[i]`.
  void FindListeners(std::span<const FactTag> facts, core::List<Listener>* listeners) const;
  void Tell(const core::List<Listener>& listeners, core::NodeId node, const void* fact) {
    for (const Listener& listener : listeners) {
      if (listener.handler(*listener.monitor, node, fact, logs_, now_)) [[unlikely]]
        NoteBroken(listener.seat, node);
    }
  }
  // Whether these listeners of SpanStored all take a StoredRun.
  bool TakesRuns(const core::List<Listener>& listeners);
  void TellEngineFact(const core::List<Listener>& listeners, core::NodeId node, const facts::Engine& fact);
  void NoteBroken(std::size_t seat, core::NodeId node);

  static constexpr std::size_t kNone = static_cast<std::size_t>(-1);

  LogViews logs_;
  StoredRun run_;
  core::TrueTime now_{};  // the time of the next fact
  Announcer announcer_;
  std::vector<FactTag> silent_;
  std::vector<Seat> seats_;
  std::array<core::List<Listener>, std::variant_size_v<facts::Engine>> engine_facts_;
  core::List<core::List<Listener>> node_facts_, supplied_;
  core::List<LogViews::Observer> observers_;  // by place, like node_facts_
  std::size_t broken_ = kNone;
  std::size_t wanted_ = kNone;
  core::NodeId broken_at_{};
  core::List<Alarm> alarms_;
  core::List<Listener> breach_listeners_;
  core::List<Listener> run_listeners_;  // TakesRuns finds them
};

}  // namespace invariants
