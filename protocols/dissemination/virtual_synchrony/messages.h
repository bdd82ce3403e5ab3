// The messages and journal records of virtual synchrony. `view` is the sender's current view, unless noted otherwise. A
// message of one view has no meaning in another.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <variant>

#include "protocols/clocks/vector_clock.h"
#include "protocols/convergence/causal_delivery.h"
#include "protocols/convergence/replica.h"
#include "protocols/core/pool.h"
#include "protocols/core/types.h"
#include "protocols/dissemination/virtual_synchrony/view.h"
#include "protocols/machines/machine.h"

namespace virtual_synchrony::inline shipped {

using clocks::Dot;

// --- in a view ---------------------------------------------------------------------------------------

template <machines::Convergent M>
struct Multicast {
  Index view;
  convergence::Data<M> data;
};
// A heartbeat with the sender's progress.
struct Delivered {
  Index view;
  VectorClock delivered;
  bool stopped{};  // a view change is in progress
};
// Requests the updates after `delivered`, or the receiver's view if that is later.
struct Ask {
  Index view;
  VectorClock delivered;
};
// Updates that the receiver lacks, and the sender's progress.
template <machines::Convergent M>
struct Missing {
  Index view;
  core::List<convergence::Data<M>> data;
  VectorClock delivered;
};
// Further updates that the receiver lacks.
template <machines::Convergent M>
struct Rest {
  Index view;
  core::List<convergence::Data<M>> data;
};

// --- view changes --------------------------------------------------------------------------------------

// `view` is the latest view that the sender knows, and it has not installed it. A non-member asks to be in the next
// view. A member reports that it is still fetching the state.
struct Join {
  Index view;
};
// Asks the receiver to stop, and to report its updates beyond `executed`. For acceptors, this is phase 1a.
struct Flush {
  View view;
  Epoch ballot;
  VectorClock executed;
};
// The sender has stopped. From an acceptor, this is phase 1b.
template <machines::Convergent M>
struct Flushed {
  Epoch ballot;
  VectorClock executed;
  core::List<convergence::Data<M>> data;
  std::optional<Vote<M>> vote;
};
// Phase 2a.
template <machines::Convergent M>
struct Propose {
  Index view;
  Vote<M> vote;
};
// Phase 2b.
struct Agreed {
  Epoch ballot;
};
// The sender has promised a higher ballot.
struct Refused {
  Epoch promised;
};
// The next view is decided.
template <machines::Convergent M>
struct Install {
  Successor<M> successor;
};
// A new member requests the view's initial state: the updates after the dot `after` that `executed` lacks.
struct Fetch {
  Index view;
  VectorClock executed;
  Dot after;
};
template <machines::Convergent M>
struct State {
  Index view;
  Dot after;  // echoes the Fetch
  core::List<convergence::Update<M>> updates;
  bool all{};  // this is the last part
};

template <machines::Convergent M>
using Messages = std::variant<Multicast<M>, Delivered, Ask, Missing<M>, Rest<M>, Join, Flush, Flushed<M>, Propose<M>,
                              Agreed, Refused, Install<M>, Fetch, State<M>>;

// --- records ----------------------------------------------------------------------------------------

// An update from a client of this node.
template <machines::Convergent M>
struct Written {
  convergence::Write<M> write;
  VectorClock causes;
};
// An update from another node, executed here.
template <machines::Convergent M>
struct Executed {
  convergence::Data<M> data;
};
// All members have executed the updates in `everywhere`, and so have installed the view.
struct Stable {
  VectorClock everywhere;
};
struct Promised {
  Epoch ballot;
};
template <machines::Convergent M>
struct Voted {
  Vote<M> vote;
};
// This node executes nothing more until it installs a view later than this one.
struct Stopped {
  Index view;
};
template <machines::Convergent M>
struct Installed {
  Successor<M> successor;
};
// A view installed by a new member, with the updates that it lacked.
template <machines::Convergent M>
struct Joined {
  Successor<M> successor;
  core::List<convergence::Update<M>> updates;
};

// A node's view state: its place in the chain of views, and its promise and vote as an acceptor.
template <machines::Convergent M>
struct ViewState {
  static constexpr std::string_view kStoredName = "Standing";
  Successor<M> current;                       // installed last; keeps its data until all members install it
  std::optional<convergence::Store<M>> base;  // the view's initial state, until all new members have it
  Index stopped;
  Epoch promised;
  std::optional<Vote<M>> vote;  // on the successor of `current`
};

template <machines::Convergent M>
struct Checkpoint {
  static constexpr bool kCheckpoint = true;
  convergence::Durable<M> durable;
  convergence::DataByDot<M> kept;
  ViewState<M> standing;
};

template <machines::Convergent M>
using Records =
    std::variant<Written<M>, Executed<M>, Stable, Promised, Voted<M>, Stopped, Installed<M>, Joined<M>, Checkpoint<M>>;

}  // namespace virtual_synchrony::inline shipped
