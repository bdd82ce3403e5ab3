#include "invariants/consistency/check.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>

#include "invariants/consistency/causal.h"
#include "invariants/consistency/convergence.h"
#include "invariants/consistency/drains.h"
#include "invariants/consistency/guarantees.h"
#include "invariants/consistency/isolation.h"
#include "invariants/consistency/linearizability.h"
#include "invariants/consistency/sequential.h"
#include "invariants/consistency/sessions.h"
#include "invariants/consistency/stream.h"
#include "invariants/consistency/words.h"

namespace consistency {
namespace {

// A hint for an error message: the models that have `function`.
std::string ModelsWith(Function function) {
  std::string names;
  for (const std::vector<Model>* models : {&Models(), &CoordinationModels(), &TransactionModels()}) {
    for (const Model& model : *models) {
      const bool has = std::find(model.functions.begin(), model.functions.end(), function) != model.functions.end();
      if (has) names += Words(names.empty() ? "; judge by " : ", ", model.name);
    }
  }
  return names;
}

// Validates one operation against the model.
class OperationCheck {
 public:
  OperationCheck(const History& history, const Model& model) : history_(history), model_(model) {}

  absl::Status operator()(const Operation& o) const {
    const auto& known = model_.functions;
    if (std::find(known.begin(), known.end(), o.function) == known.end()) {
      std::string names;
      for (const Function function : known) names += Words(names.empty() ? "" : ", ", NameOf(function));
      return Refused(o.line, "f",
                     Words("the model ", model_.name, " has no \"", NameOf(o.function), "\"; it has ", names,
                           ModelsWith(o.function)));
    }
    if (o.function == Function::kDrain) return Want(o, Kind::kList, "a list of the dequeued elements", false);
    switch (model_.kind) {
      case ModelKind::kRegister:
      case ModelKind::kCasRegister:
      case ModelKind::kMutex:
      case ModelKind::kStream:  // these three have checks of the whole history
      case ModelKind::kTxnListAppend:
      case ModelKind::kTxnRegister:
        return absl::OkStatus();
      case ModelKind::kKvAppend:
        return Want(o, Kind::kString, "a string", o.function == Function::kRead);
      case ModelKind::kCounter:
        return Want(o, Kind::kInteger, "an integer", false);
      case ModelKind::kLock:
        return Want(o, Kind::kInteger, "a token, an integer", false);
      case ModelKind::kQueue:
        return o.function == Function::kEnqueue && o.argument == kNull
                   ? Refused(o.line, "value", "want an element: null says that a queue was empty")
                   : absl::OkStatus();
      case ModelKind::kSet:
      case ModelKind::kListAppend:
        break;
      default: {
        const std::string problem = CheckCoordinationValue(history_.values, o);
        return problem.empty() ? absl::OkStatus() : Refused(o.line, "value", problem);
      }
    }
    return o.function == Function::kRead ? Want(o, Kind::kList, "a list", false) : absl::OkStatus();
  }

 private:
  using Kind = Values::Kind;

  absl::Status Want(const Operation& o, Kind kind, const std::string& what, bool or_null) const {
    const bool answers =
        o.function == Function::kRead || o.function == Function::kAcquire || o.function == Function::kDrain;
    if (answers && o.outcome != Outcome::kOk) return absl::OkStatus();
    const ValueId value = answers ? o.result : o.argument;
    if (history_.values.kind(value) == kind || (or_null && history_.values.kind(value) == Kind::kNull))
      return absl::OkStatus();
    const bool tokens = model_.kind == ModelKind::kLock;
    return Refused(o.line, "value",
                   Words("want ", what, ", got ", history_.values.Text(value),
                         tokens ? "; locks without tokens are checked by the model mutex" : ""));
  }
  const History& history_;
  const Model& model_;
};

// Validates the initial value of the keys, if it is not null.
absl::Status CheckInitial(const History& history, const Model& model) {
  const Values::Kind kind = history.values.kind(kNull);
  const bool any = model.kind == ModelKind::kRegister || model.kind == ModelKind::kCasRegister ||
                   model.kind == ModelKind::kTxnRegister;
  const bool right =
      (model.kind == ModelKind::kKvAppend && kind == Values::Kind::kString) ||
      ((model.kind == ModelKind::kCounter || model.kind == ModelKind::kBank) && kind == Values::Kind::kInteger);
  if (any || right || kind == Values::Kind::kNull) return absl::OkStatus();
  return absl::InvalidArgumentError(Words("the model ", model.name, " does not begin with ", history.values.Text(kNull),
                                          "; a register and a cas-register begin with any value, kv-append with a "
                                          "string, a counter and a bank with an integer"));
}

// Rejects contradictory times: a process runs one operation at a time.
absl::Status CheckProcesses(const History& history) {
  std::map<std::uint32_t, const Operation*> last;  // by process: its last operation that returned
  std::int64_t before = std::numeric_limits<std::int64_t>::min();
  for (const Operation& o : history.operations) {
    if (o.called < before) return Refused(o.line, "start", "operations are not in the order of their calls");
    before = o.called;
    if (o.returned < o.called) return Refused(o.line, "end", "it returned before it was called");
    if ((o.returned == kNever) != (o.outcome == Outcome::kUnknown))
      return Refused(o.line, "end", "an operation must have an end time if and only if its outcome is known");
    const auto [at, first] = last.try_emplace(o.process, &o);
    if (first) continue;
    const Operation& earlier = *at->second;
    if (earlier.outcome != Outcome::kUnknown && earlier.returned >= o.called) {
      return Refused(o.line, "start",
                     Words("process ", o.process, " called this at ", o.called, ", when line ", earlier.line,
                           " had not returned yet (at ", earlier.returned,
                           "); want a later time: only the order of times counts"));
    }
    if (o.outcome != Outcome::kUnknown || earlier.outcome == Outcome::kUnknown) at->second = &o;
  }
  return absl::OkStatus();
}

std::string OfKey(const History& history, const Operation& o) {
  const std::string& key = history.keys[o.key];
  return key.empty() ? "" : "to " + key + " ";
}

// Written values must be unique, so that the reads-from relation is known.
absl::Status CheckUnique(const History& history, Consistency consistency) {
  std::map<std::pair<std::uint32_t, ValueId>, std::uint32_t> writers;  // lines
  for (const Operation& o : history.operations) {
    if (o.function != Function::kWrite || IsVoid(o)) continue;
    if (o.argument == kNull) {
      return Refused(o.line, "value",
                     Words(Describe(consistency).name, " cannot be checked if a write stores ",
                           history.values.Text(kNull), ", the initial value"));
    }
    const auto [at, first] = writers.emplace(std::pair(o.key, o.argument), o.line);
    if (first) continue;
    return Refused(
        o.line, "value",
        Words(history.values.Text(o.argument), " was written ", OfKey(history, o), "by line ", at->second, " already; ",
              Describe(consistency).name, " can be checked only if each value is written once"));
  }
  return absl::OkStatus();
}

Refute RefuteOf(Consistency consistency) {
  switch (consistency) {
    case Consistency::kCausalConvergence:
      return RefuteCausalConvergence;
    case Consistency::kCausalMemory:
      return RefuteCausalMemory;
    case Consistency::kCausal:
      return RefuteCausal;
    case Consistency::kReadYourWrites:
      return RefuteReadYourWrites;
    case Consistency::kMonotonicReads:
      return RefuteMonotonicReads;
    case Consistency::kMonotonicWrites:
      return RefuteMonotonicWrites;
    case Consistency::kWritesFollowReads:
      return RefuteWritesFollowReads;
    case Consistency::kPram:
      return RefutePram;
    default:
      return nullptr;
  }
}

// How many matrices of vector clocks the check holds at a time.
std::uint32_t MatricesOf(Consistency consistency) {
  if (consistency == Consistency::kCausalMemory) return 2;
  const bool of_sessions = consistency == Consistency::kReadYourWrites || consistency == Consistency::kMonotonicReads ||
                           consistency == Consistency::kMonotonicWrites || consistency == Consistency::kPram;
  return of_sessions ? 0 : 1;
}

Judgement Judge(const History& history, const Model& model, Consistency consistency, const Options& options) {
  if (HasTransactions(model)) return CheckIsolation(history, model, consistency, options);
  switch (consistency) {
    case Consistency::kStreamOrder:
      return CheckStream(history);
    case Consistency::kLinearizable:
      if (model.kind == ModelKind::kQueue) return CheckWithDrains(history, model, options);
      return CheckLinearizable(history, model, options);
    case Consistency::kSequential:
      return CheckSequential(history, options);
    case Consistency::kConvergence:
      return CheckConvergence(history, options);
    case Consistency::kMutualExclusion:
      return CheckMutualExclusion(history);
    case Consistency::kAtomicity:
      return CheckAtomicity(history);
    case Consistency::kSagaGuarantee:
      return CheckSagaGuarantee(history);
    case Consistency::kNoEarlyRelease:
      return CheckNoEarlyRelease(history);
    default:
      return JudgeByRefutation(history, RefuteOf(consistency), MatricesOf(consistency), options);
  }
}

}  // namespace

const std::vector<ConsistencyName>& Consistencies() {
  using C = Consistency;
  static const std::vector<ConsistencyName> names{
      {C::kLinearizable, "linearizable", "linearizable", "one total order that respects real time"},
      {C::kSequential, "sequential", "sequential", "one total order that respects each process's order"},
      {C::kCausalConvergence, "causal-convergence", "ccv",
       "causes before effects, all processes share one order of writes"},
      {C::kCausalMemory, "causal-memory", "cm", "causes before effects, each process has its own order"},
      {C::kCausal, "causal", "cc", "causes before effects, each read has its own order"},
      {C::kPram, "pram", "pram_conv", "read-your-writes and monotonic-writes together"},
      {C::kWritesFollowReads, "writes-follow-reads", "wfr_mr",
       "seeing a write implies seeing the writes that its session had read"},
      {C::kMonotonicWrites, "monotonic-writes", "mw_mr", "seeing a write implies seeing its session's earlier writes"},
      {C::kMonotonicReads, "monotonic-reads", "mr", "a session keeps seeing every write that it has seen"},
      {C::kReadYourWrites, "read-your-writes", "ryw", "a session sees its own writes"},
      {C::kConvergence, "convergence", "convergence",
       "all replicas agree in the end, and no acknowledged write is lost"},
  };
  return names;
}

const std::vector<ConsistencyName>& CoordinationGuarantees() {
  using C = Consistency;
  static const std::vector<ConsistencyName> names{
      {C::kMutualExclusion, "mutual-exclusion", "mutual-exclusion",
       "model resource: the accesses of two holders never interleave"},
      {C::kAtomicity, "atomicity", "atomicity", "model bank: every read finds the same total and no negative balance"},
      {C::kSagaGuarantee, "saga-guarantee", "saga-guarantee",
       "model saga: all steps complete, or are compensated in reverse order"},
      {C::kNoEarlyRelease, "no-early-release", "no-early-release",
       "model barrier: no party passes before all have arrived"},
      {C::kStreamOrder, "stream-order", "stream-order", "model stream: a consumer sees no gap, repeat or reversal"},
  };
  return names;
}

const std::vector<ConsistencyName>& IsolationLevels() {
  using C = Consistency;
  static const std::vector<ConsistencyName> names{
      {C::kStrictSerializable, "strict-serializable", "strong-serializable",
       "transactions: one total order that respects real time"},
      {C::kStrongSessionSerializable, "strong-session-serializable", "strong-session-serializable",
       "transactions: one total order that respects each process's order"},
      {C::kSerializable, "serializable", "PL-3", "transactions: one total order"},
      {C::kRepeatableRead, "repeatable-read", "PL-2.99",
       "transactions: like serializable, since histories have no predicates"},
      {C::kStrongSnapshotIsolation, "strong-snapshot-isolation", "strong-snapshot-isolation",
       "transactions: a snapshot has all that had committed before"},
      {C::kStrongSessionSnapshotIsolation, "strong-session-snapshot-isolation", "strong-session-snapshot-isolation",
       "transactions: a snapshot has the process's earlier transactions"},
      {C::kSnapshotIsolation, "snapshot-isolation", "PL-SI",
       "transactions: each reads one snapshot, and concurrent ones write different keys"},
      {C::kReadCommitted, "read-committed", "PL-2",
       "transactions: each reads only its own writes and committed results"},
      {C::kReadUncommitted, "read-uncommitted", "PL-1", "transactions: all keys agree on the order of writes"},
  };
  return names;
}

bool HasTransactions(const Model& model) { return model.functions.front() == Function::kTransaction; }

const ConsistencyName* GuaranteeOf(const Model& model) {
  for (std::size_t i = 0; i < CoordinationModels().size(); ++i) {
    if (CoordinationModels()[i].kind == model.kind) return &CoordinationGuarantees()[i];
  }
  return nullptr;
}

const ConsistencyName* FindConsistency(std::string_view name) {
  for (const std::vector<ConsistencyName>* names : {&Consistencies(), &CoordinationGuarantees(), &IsolationLevels()}) {
    for (const ConsistencyName& known : *names) {
      if (known.name == name || known.column == name) return &known;
    }
  }
  return nullptr;
}

const ConsistencyName& Describe(Consistency consistency) {
  const auto& all = consistency > Consistency::kStreamOrder   ? IsolationLevels()
                    : consistency > Consistency::kConvergence ? CoordinationGuarantees()
                                                              : Consistencies();
  return *std::find_if(all.begin(), all.end(),
                       [&](const ConsistencyName& known) { return known.consistency == consistency; });
}

bool Implies(Consistency stronger, Consistency weaker) {
  using C = Consistency;
  static constexpr std::pair<C, C> kImplications[] = {
      {C::kLinearizable, C::kSequential},
      {C::kSequential, C::kCausalConvergence},
      {C::kSequential, C::kCausalMemory},
      {C::kCausalConvergence, C::kCausal},
      {C::kCausalConvergence, C::kPram},
      {C::kCausalConvergence, C::kWritesFollowReads},
      {C::kCausalMemory, C::kCausal},
      {C::kPram, C::kReadYourWrites},
      {C::kPram, C::kMonotonicWrites},
      {C::kMonotonicWrites, C::kMonotonicReads},
      {C::kWritesFollowReads, C::kMonotonicReads},
      {C::kStrictSerializable, C::kStrongSessionSerializable},
      {C::kStrictSerializable, C::kStrongSnapshotIsolation},
      {C::kStrongSessionSerializable, C::kSerializable},
      {C::kStrongSessionSerializable, C::kStrongSessionSnapshotIsolation},
      {C::kSerializable, C::kRepeatableRead},
      {C::kSerializable, C::kSnapshotIsolation},
      {C::kStrongSnapshotIsolation, C::kStrongSessionSnapshotIsolation},
      {C::kStrongSessionSnapshotIsolation, C::kSnapshotIsolation},
      {C::kRepeatableRead, C::kReadCommitted},
      {C::kSnapshotIsolation, C::kReadCommitted},
      {C::kReadCommitted, C::kReadUncommitted},
  };
  if (stronger == weaker) return true;
  return std::any_of(std::begin(kImplications), std::end(kImplications), [&](const std::pair<C, C>& known) {
    return known.first == stronger && Implies(known.second, weaker);
  });
}

absl::Status Validate(const History& history, const Model& model, Consistency consistency) {
  const bool linearizable = consistency == Consistency::kLinearizable;
  const ConsistencyName* guarantee = GuaranteeOf(model);
  if (guarantee != nullptr && guarantee->consistency != consistency)
    return absl::InvalidArgumentError(Words("the model ", model.name, " is checked by ", guarantee->name, " only"));
  for (const Model& other : CoordinationModels()) {
    if (GuaranteeOf(other)->consistency == consistency && other.kind != model.kind)
      return absl::InvalidArgumentError(
          Words(Describe(consistency).name, " can be checked for the model ", other.name, " only"));
  }
  const bool is_isolation = consistency > Consistency::kStreamOrder;
  if (is_isolation != HasTransactions(model)) {
    return absl::InvalidArgumentError(
        is_isolation ? Words(Describe(consistency).name, " can be checked for transactions only")
                     : Words("transactions are checked by an isolation level such as serializable, not by ",
                             Describe(consistency).name));
  }
  if (!linearizable && !is_isolation && guarantee == nullptr && model.kind != ModelKind::kRegister) {
    return absl::InvalidArgumentError(Words(Describe(consistency).name,
                                            " can be checked for the model register only; for ", model.name,
                                            ", use linearizable"));
  }
  if (absl::Status status = CheckInitial(history, model); !status.ok()) return status;
  const OperationCheck check(history, model);
  for (const Operation& o : history.operations) {
    if (absl::Status status = check(o); !status.ok()) return status;
  }
  if (model.kind == ModelKind::kStream) return ValidateStream(history);
  if (guarantee != nullptr) return absl::OkStatus();  // no guarantee depends on session order
  if (absl::Status status = CheckProcesses(history); !status.ok()) return status;
  if (is_isolation) return ValidateTransactions(history, model);
  return linearizable ? absl::OkStatus() : CheckUnique(history, consistency);
}

Judgement Check(const History& history, const Model& model, Consistency consistency, const Options& options) {
  Judgement judgement = Judge(history, model, consistency, options);
  if (!options.explain) judgement.counterexample.reset();
  return judgement;
}

}  // namespace consistency
