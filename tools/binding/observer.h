// Observer: a monitor that checks nothing, and passes the facts of a run on. See sim::RunOptions::span_observer.
#pragma once

#include <variant>

#include "invariants/invariant.h"

namespace tools {
namespace internal {

template <class To>
struct Forward {
  To* to;

  template <class F>
  invariants::Ruling On(core::NodeId node, const F& fact, core::TrueTime now) {
    to->On(node, fact, now);
    return invariants::Ruling::Noted();
  }
  [[nodiscard]] static core::Fingerprint fingerprint() { return {}; }
};

template <class To, class Facts>
struct ObserverOf;
template <class To, class... F>
struct ObserverOf<To, std::variant<F...>> {
  using Type = invariants::internal::MonitorOf<Forward<To>, F...>;
};

}  // namespace internal

// `Observer<Tally, std::variant<facts::Crashed>> observer({&tally})` calls `tally.On(node, fact, now)`.
template <class To, class Facts>
using Observer = typename internal::ObserverOf<To, Facts>::Type;

}  // namespace tools
