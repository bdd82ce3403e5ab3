#include "invariants/workloads/workload.h"

#include <algorithm>
#include <map>
#include <set>

#include "absl/strings/str_join.h"
#include "invariants/consistency/check.h"
#include "invariants/consistency/words.h"

namespace invariants::workloads {
namespace {

using consistency::History;
using consistency::Judgement;
using consistency::Operation;
using consistency::Outcome;
using consistency::Verdict;

// Filled before main.
std::vector<Workload>& AllWorkloads() {
  static std::vector<Workload> all;
  return all;
}

Judgement Inconclusive(std::string reason) {
  Judgement judgement;
  judgement.reason = std::move(reason);
  return judgement;
}

// As in Jepsen's `stats` checker. A transaction counts as each of its steps. Empty: all have succeeded.
std::string_view NeverSucceeded(const History& history) {
  std::map<consistency::Function, bool> succeeded;
  for (const Operation& operation : history.operations) {
    const bool is_ok = operation.outcome == Outcome::kOk;
    succeeded[operation.function] |= is_ok;
    for (const consistency::Step& step : history.StepsOf(operation)) succeeded[step.function] |= is_ok;
  }
  const auto never = std::ranges::find(succeeded, false, [](const auto& entry) { return entry.second; });
  if (never != succeeded.end()) return consistency::NameOf(never->first);
  return succeeded.empty() ? "operation" : "";
}

Finding FirstLoss(const Workload& workload, const History& history) {
  for (const Operation& read : history.operations) {
    if (workload.find_loss == nullptr || !read.is_final || read.outcome != Outcome::kOk) continue;
    if (Finding loss = workload.find_loss(history, read)) return loss;
  }
  return std::nullopt;
}

// The result of a poll is a list of pairs, each of an offset and a message.
std::set<consistency::ValueId> ValuesReadFrom(const History& history, std::int64_t time) {
  const consistency::Values& values = history.values;
  const auto is_list = [&](consistency::ValueId value) {
    return values.kind(value) == consistency::Values::Kind::kList;
  };
  std::set<consistency::ValueId> found;
  const auto note = [&](consistency::ValueId result) {
    if (result != consistency::kNull) found.insert(result);
    if (!is_list(result)) return;
    for (const consistency::ValueId one : values.list(result))
      found.insert(is_list(one) ? values.list(one).back() : one);
  };
  for (const Operation& read : history.operations) {
    if (read.outcome != Outcome::kOk || read.called_ns < time) continue;
    if (read.function != consistency::Function::kSend && read.function != consistency::Function::kCommitted)
      note(read.result);
    for (const consistency::Step& step : history.StepsOf(read)) {
      if (step.function == consistency::Function::kRead) note(step.value);
    }
  }
  return found;
}

}  // namespace

std::uint64_t CountValuesReadBack(const History& history, const FaultTimes& fault) {
  using F = consistency::Function;
  const std::set<consistency::ValueId> found = ValuesReadFrom(history, fault.healed);
  const auto is_found = [&](const consistency::Step& step) {
    return step.function != F::kRead && step.function != F::kPoll && step.function != F::kCommit &&
           found.contains(step.value);
  };
  return static_cast<std::uint64_t>(std::ranges::count_if(history.operations, [&](const Operation& change) {
    return fault.Follows(change) && (is_found({change.function, change.key, change.argument}) ||
                                     std::ranges::any_of(history.StepsOf(change), is_found));
  }));
}

std::vector<Call> Generator::FinalReads(const std::vector<std::uint64_t>& keys) const {
  std::vector<Call> reads(keys.size());
  std::ranges::transform(keys, reads.begin(), [](std::uint64_t key) { return Call{Function::kRead, key}; });
  return reads;
}

const std::vector<Workload>& Workloads() { return AllWorkloads(); }

const Workload* FindWorkload(std::string_view name) {
  const auto found = std::ranges::find(Workloads(), name, &Workload::name);
  return found == Workloads().end() ? nullptr : &*found;
}

Ruling Judge::On(core::NodeId /*node*/, const facts::WorkloadChosen& f) {
  workload = FindWorkload(f.model);
  CHECK(workload != nullptr);
  consistency = f.consistency.empty() ? workload->consistencies.front() : f.consistency;
  ledger = Ledger(workload->model().kind, f.lease);
  return Ruling::Noted();
}

Ruling Judge::On(core::NodeId /*node*/, const facts::CallBegan& f, core::TrueTime now) {
  ledger.On(f, now);
  return Ruling::Noted();
}

Ruling Judge::On(core::NodeId server, const facts::CallEnded& f, core::TrueTime now) {
  ledger.On(server, f, now);
  return Ruling::Noted();
}

Ruling Judge::On(core::NodeId /*node*/, const facts::FinalReadsEnded& f) {
  missed = f.missed;
  return Ruling::Noted();
}

Ruling Judge::On(core::NodeId node, const facts::DiskBetrayed& f) {
  excuse = core::Texts("; ", node, " had ") + f.cause + " (injected)";
  return Ruling::Noted();
}

Judgement Judge::Decide() const {
  const History& history = ledger.history();
  const consistency::Model& model = workload->model();
  const consistency::ConsistencyName* const guarantee = consistency::GuaranteeOf(model);
  const auto strongest = guarantee != nullptr     ? guarantee->consistency
                         : HasTransactions(model) ? consistency::Consistency::kStrictSerializable
                                                  : consistency::Consistency::kLinearizable;
  if (const absl::Status valid = consistency::Validate(history, model, strongest); !valid.ok())
    return Inconclusive("a result has the wrong form; in the history, " + std::string(valid.message()));
  Judgement judgement = workload->check(history, model, consistency);
  if (judgement.verdict == Verdict::kViolated) return judgement;
  if (Finding loss = FirstLoss(*workload, history))
    return excuse.empty() ? JudgementOf(history, std::move(loss)) : Inconclusive(loss->sentences.front() + excuse);
  if (const std::string_view idle = NeverSucceeded(history); !idle.empty())
    return Inconclusive(consistency::Words("no ", idle, " succeeded"));
  if (missed != "") return Inconclusive(missed.value_or("the run ended before its final reads") + excuse);
  return judgement;
}

std::vector<Ruling> Judge::AtEnd() const {
  std::vector<Ruling> rulings;
  if (workload == nullptr) return rulings;
  const Judgement judgement = Decide();
  if (judgement.verdict == Verdict::kHolds) {
    rulings.push_back(Ruling::Fine(
        static_cast<std::uint32_t>(judgement.dependencies ? judgement.dependencies->all() : judgement.judged)));
  } else if (judgement.verdict == Verdict::kInconclusive) {
    rulings.push_back(Ruling::Undecided(judgement.reason));
  } else {
    core::Details details{.signature = judgement.counterexample->anomaly};
    for (const std::uint32_t place : judgement.counterexample->operations)
      details.requests.push_back(ledger.requests()[place]);
    rulings.push_back(
        Ruling::Broken(absl::StrJoin(judgement.counterexample->sentences, "; ")).With(std::move(details)));
  }
  return rulings;
}

// A search for a linearization may take exponential time. These steps take about as long as programs need for an
// operation.
Judgement CheckByName(const History& history, const consistency::Model& model, std::string_view name) {
  constexpr std::uint64_t kStepsOfAnOperation = 10'000;
  return consistency::Check(history, model, consistency::FindConsistency(name)->consistency,
                            {.max_steps = kStepsOfAnOperation * (history.operations.size() + 1)});
}

Judgement JudgementOf(const History& history, Finding finding) {
  Judgement judgement;
  judgement.verdict = finding ? Verdict::kViolated : Verdict::kHolds;
  judgement.judged =
      static_cast<std::uint64_t>(std::ranges::count(history.operations, Outcome::kOk, &Operation::outcome));
  judgement.counterexample = std::move(finding);
  return judgement;
}

Finding Found(const History& history, const std::vector<const Operation*>& operations, std::string sentence) {
  consistency::Counterexample found;
  for (const Operation* one : operations)
    found.operations.push_back(static_cast<std::uint32_t>(one - history.operations.data()));
  std::ranges::sort(found.operations);
  found.sentences.push_back(std::move(sentence));
  return found;
}

Finding FoundLoss(const History& history, const Operation& write, const Operation& read) {
  Finding loss =
      Found(history, {&write, &read},
            consistency::Words("an acknowledged change is lost: the final read through n", read.replica, " (line ",
                               read.line, ") lacks the effect of ", consistency::Name(history, write)));
  loss->anomaly = "lost write";
  return loss;
}

bool IsOwed(const Operation& operation, consistency::Function function, const Operation& read) {
  return operation.function == function && operation.key == read.key && operation.outcome == Outcome::kOk &&
         Precedes(operation, read);
}

std::vector<Call> WithoutOneStep(const Call& call) {
  std::vector<Call> shorter;
  for (std::ptrdiff_t step = 0; step < std::ssize(call.steps) && call.steps.size() > 1; ++step) {
    std::vector<Call::Step>& steps = shorter.emplace_back(call).steps;
    steps.erase(steps.begin() + step);
  }
  return shorter;
}

void TellCalls(Story& story, const facts::WorkloadChosen& chosen, const std::vector<std::pair<Call, Result>>& calls) {
  story(0, chosen);
  std::uint64_t sequence = 0;
  for (const auto& [call, result] : calls) {
    const core::RequestId request{core::ClientId{0}, ++sequence};
    story.At(std::chrono::seconds(sequence));
    story(0, facts::CallBegan{request, call, sequence == calls.size()});
    story(0, facts::CallEnded{request, result});
  }
  story(0, facts::FinalReadsEnded{});
  story.AtEnd();
}

Registrar::Registrar(const std::vector<Workload>& workloads, std::string_view statement, std::string_view source,
                     void (*accepted)(Story&), void (*rejected)(Story&)) {
  AllWorkloads().insert(AllWorkloads().end(), workloads.begin(), workloads.end());
  std::ranges::sort(AllWorkloads(), {}, &Workload::name);
  using Monitor = internal::MonitorOf<Judge, facts::WorkloadChosen, facts::CallBegan, facts::CallEnded,
                                      facts::FinalReadsEnded, facts::DiskBetrayed>;
  internal::Registrar(
      {workloads.front().invariant, statement, source, &Monitor::Make, accepted, rejected, true, kOfReadValues});
}

}  // namespace invariants::workloads
