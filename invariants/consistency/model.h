// Models: the sequential specification of each kind of object.
//
// Each key is a separate object (linearizability is local: Herlihy & Wing, "Linearizability", 1990, §3.3), so a model
// is the state machine of one object. `States` interns states as integers: equal states have equal ids, and a repeated
// step is a lookup.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "invariants/consistency/history.h"

namespace consistency {

enum class ModelKind : std::uint8_t {
  kRegister,
  kCasRegister,
  kKvAppend,
  kSet,
  kCounter,
  kQueue,
  kLock,
  kListAppend,
  kMutex,
  // Coordination models. Each is checked by its own guarantee (guarantees.h) and has no States.
  kResource,
  kBank,
  kSaga,
  kBarrier,
  kStream,
  // Transactions, which an isolation level judges (isolation.h).
  kTxnListAppend,
  kTxnRegister
};

struct Model {
  ModelKind kind;
  std::string_view name;  // "cas-register"
  std::string_view summary;
  std::vector<Function> functions;
};

const std::vector<Model>& Models();
const std::vector<Model>& CoordinationModels();
const std::vector<Model>& TransactionModels();
// Searches all three lists.
const Model* FindModel(std::string_view name);

using StateId = std::uint32_t;

// The states of one object that have been reached so far.
class States {
 public:
  virtual ~States() = default;
  virtual StateId Initial() = 0;
  // Returns the state after the operation, or nothing if its result is impossible in `state`. An unknown result matches
  // any result. A failed operation observes the state without changing it.
  virtual std::optional<StateId> Step(StateId state, const Operation& operation) = 0;
  // For explanations: "7", "[1,2]", "held, token 3".
  virtual std::string Text(StateId state) const = 0;
  virtual std::size_t bytes() const = 0;

  // Announces a read of the object. All calls precede the first step.
  virtual void Expect(const Operation&) {}
  // Whether a search must try this operation, whose outcome is unknown, in `state`. The `reads` may come next.
  virtual bool IsUseful(StateId /*state*/, const Operation&, std::span<const Operation* const> /*reads*/) {
    return true;
  }
};

std::unique_ptr<States> MakeStates(const Model& model, const Values& values);

// Whether every check can ignore the operation: it did not happen, or it is a read with an unknown outcome.
bool IsVoid(const Operation& operation);

// Whether the operation is read-only in every state: a read, a failed operation, or a dequeue from an empty queue.
bool OnlyWatches(const Operation& operation);

}  // namespace consistency
