// Turns the facts of Maelstrom's registers, sets and counters into those of the built-in workloads, so that one ledger
// makes every history. Nodes still announce the older facts, since stored triggers and users' invariants name them.
#pragma once

#include "protocols/core/facts/maelstrom_facts.h"
#include "protocols/core/facts/workload_facts.h"

namespace invariants {

inline facts::CallBegan AsCall(const facts::OperationCalled& f) {
  using From = facts::OperationCalled::Function;
  using To = core::ClientCall::Function;
  if (f.function == From::kWrite) return {f.request, {To::kWrite, f.key, f.value}};
  if (f.function == From::kCas) return {f.request, {To::kCas, f.key, f.value, f.expected}};
  if (f.function == From::kAdd) return {f.request, {To::kAdd, f.key, f.value}};
  return {f.request, {To::kRead, f.key}, f.function == From::kFinalRead};
}

inline facts::CallEnded AsCall(const facts::OperationEnded& f) {
  using From = facts::OperationEnded::Outcome;
  using To = core::ClientResult::Outcome;
  if (f.outcome == From::kOk) return {f.request, {To::kOk, f.values}};
  return {f.request, {f.outcome == From::kMismatch ? To::kDenied : To::kRefused}};
}

}  // namespace invariants
