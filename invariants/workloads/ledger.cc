#include "invariants/workloads/ledger.h"

#include <algorithm>
#include <array>
#include <string>

namespace invariants::workloads {
namespace {

using consistency::ModelKind;
using Call = core::ClientCall;

consistency::Function InHistory(Call::Function function) {
  using F = consistency::Function;
  constexpr std::array<F, Call::kNames.size()> kFunctions{
      F::kRead,    F::kWrite,    F::kCas,  F::kAdd,         F::kAppend, F::kEnqueue, F::kDequeue,  F::kAcquire,
      F::kRelease, F::kTransfer, F::kSend, F::kTransaction, F::kPoll,   F::kCommit,  F::kCommitted};
  return kFunctions[static_cast<std::size_t>(function)];
}

consistency::Outcome InHistory(core::ClientResult::Outcome outcome) {
  using O = consistency::Outcome;
  return std::array{O::kOk, O::kFailed, O::kRefused, O::kUnknown}[static_cast<std::size_t>(outcome)];
}

const std::vector<std::int64_t>& FoundBy(std::size_t step, const core::ClientResult& result) {
  static const std::vector<std::int64_t> nothing;
  return step < result.of_steps.size() ? result.of_steps[step] : nothing;
}

bool IsSplit(const Call& call) { return call.has_steps() && call.function != Call::Function::kTxn; }

}  // namespace

Ledger::Ledger(ModelKind model, core::Duration lease) : model_(model) {
  history_.lease_ns = lease.count();
  if (model == ModelKind::kBank) history_.values.BeginWith(kInitialBalance);
}

void Ledger::On(const facts::CallBegan& f, core::TrueTime now) {
  core::Absorb(heard_, f);
  open_[f.request] = {static_cast<std::uint32_t>(history_.operations.size()), f.call};
  ++sequence_;
  const auto add = [&](const Call& call) {
    consistency::Operation operation{.process = core::Number(f.request.client),
                                     .function = InHistory(call.function),
                                     .outcome = consistency::Outcome::kUnknown,
                                     .called = sequence_,
                                     .called_ns = now.time_since_epoch().count(),
                                     .line = static_cast<std::uint32_t>(history_.operations.size() + 1),
                                     .is_final = f.is_final};
    SetArguments(call, operation);
    history_.operations.push_back(operation);
    requests_.push_back(f.request);
  };
  if (!IsSplit(f.call)) return add(f.call);
  for (const Call::Step& step : f.call.steps) add({step.function, step.key, step.value});
}

std::vector<std::uint32_t> Ledger::On(core::NodeId server, const facts::CallEnded& f, core::TrueTime now) {
  core::Absorb(heard_, f);
  const auto open = open_.extract(f.request);
  if (!open) return {};
  const auto& [first, call] = open.mapped();
  const consistency::Outcome outcome = InHistory(f.result.outcome);
  ++sequence_;
  std::vector<std::uint32_t> places;
  for (std::uint32_t step = 0; step < (IsSplit(call) ? call.steps.size() : 1); ++step) {
    consistency::Operation& operation = history_.operations[places.emplace_back(first + step)];
    if (call.function == Call::Function::kDequeue) operation.result = ValueOf(f.result.values);
    if (outcome == consistency::Outcome::kUnknown) continue;
    operation.outcome = outcome;
    operation.returned = sequence_;
    operation.returned_ns = now.time_since_epoch().count();
    operation.replica = static_cast<std::int32_t>(core::Number(server));
    if (outcome != consistency::Outcome::kOk) continue;
    SetResults(f.result, operation);
    SetResult(call, IsSplit(call) ? FoundBy(step, f.result) : f.result.values, operation);
    if (call.function == Call::Function::kPoll && !f.result.values.empty())
      operation.argument = history_.values.Integer(std::max(call.steps[step].value, f.result.values.front()));
  }
  return places;
}

// A bank is one object, and a transaction has no key of its own.
std::uint32_t Ledger::KeyOf(std::uint64_t key) {
  const auto [known, is_new] = keys_.try_emplace(key, static_cast<std::uint32_t>(keys_.size()));
  if (is_new) history_.keys.push_back(key == UINT64_MAX ? "" : "k" + std::to_string(key));
  return known->second;
}

consistency::ValueId Ledger::ListOf(const std::vector<std::int64_t>& numbers) {
  std::vector<consistency::ValueId> elements(numbers.size());
  std::ranges::transform(numbers, elements.begin(), [this](std::int64_t one) { return history_.values.Integer(one); });
  return history_.values.List(elements);
}

// Several numbers are a wrong answer, which stays a list.
consistency::ValueId Ledger::ValueOf(const std::vector<std::int64_t>& numbers) {
  if (numbers.empty()) return history_.values.Null();
  return numbers.size() == 1 ? history_.values.Integer(numbers.front()) : ListOf(numbers);
}

void Ledger::SetArguments(const Call& call, consistency::Operation& operation) {
  consistency::Values& values = history_.values;
  operation.key = KeyOf(model_ == ModelKind::kBank || call.function == Call::Function::kTxn ? UINT64_MAX : call.key);
  if (call.function == Call::Function::kTxn) {
    operation.first_step = static_cast<std::uint32_t>(history_.steps.size());
    operation.steps = static_cast<std::uint32_t>(call.steps.size());
    for (const Call::Step& step : call.steps) {
      const bool reads = step.function == Call::Function::kRead;
      history_.steps.push_back(
          {InHistory(step.function), KeyOf(step.key), reads ? consistency::kNull : values.Integer(step.value)});
    }
  } else if (call.function == Call::Function::kTransfer) {
    operation.argument = ListOf({static_cast<std::int64_t>(call.key), call.second, call.value});
  } else if (!consistency::HasOnlyResult(operation.function)) {
    operation.argument = values.Integer(call.function == Call::Function::kRelease ? call.second : call.value);
    if (call.function == Call::Function::kCas) operation.expected = values.Integer(call.second);
  }
}

void Ledger::SetResult(const Call& call, const std::vector<std::int64_t>& values, consistency::Operation& operation) {
  if (call.function == Call::Function::kPoll) {
    std::vector<consistency::ValueId> entries;
    for (std::size_t place = 0; place + 1 < values.size(); place += 2)
      entries.push_back(ListOf({values[place], values[place + 1]}));
    operation.result = history_.values.List(entries);
  } else if (call.function == Call::Function::kAcquire && model_ == ModelKind::kMutex) {
    operation.result = history_.values.Integer(call.value);
  } else if (call.function == Call::Function::kRead && (model_ == ModelKind::kSet || model_ == ModelKind::kBank)) {
    operation.result = ListOf(values);
  } else if (call.function == Call::Function::kRead && model_ == ModelKind::kCounter && values.empty()) {
    operation.result = history_.values.Integer(0);  // most stores lack the key until its first add
  } else if (consistency::HasOnlyResult(operation.function) || call.function == Call::Function::kSend) {
    operation.result = ValueOf(values);
  }
}

void Ledger::SetResults(const core::ClientResult& result, const consistency::Operation& transaction) {
  for (std::uint32_t place = 0; place < transaction.steps; ++place) {
    consistency::Step& step = history_.steps[transaction.first_step + place];
    if (step.function != consistency::Function::kRead) continue;
    step.value = model_ == ModelKind::kTxnListAppend ? ListOf(FoundBy(place, result)) : ValueOf(FoundBy(place, result));
  }
}

}  // namespace invariants::workloads
