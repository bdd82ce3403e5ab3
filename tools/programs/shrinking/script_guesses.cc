#include "tools/programs/shrinking/script_guesses.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "absl/functional/function_ref.h"

namespace tools::scripts {
namespace {

using core::Duration;

constexpr std::size_t kFewRequests = 3, kSeveralRequests = 9, kManyRequests = 30;
// A write without an answer may have been in progress at a fault that began within this time.
constexpr Duration kInProgress = std::chrono::milliseconds(100);

bool IsDisruptive(const Fault& fault) {
  const sim::FaultKind& kind = *sim::FaultKinds()[static_cast<std::size_t>(sim::FindFaultKind(fault.kind))];
  return fault.restarts() || kind.traits.pauses || kind.cuts_links ||
         kind.traits.disk == sim::FaultTraits::Disk::kFails;
}

bool WritesTheKey(const Script& script, const Request& request) {
  return request.may_write() && request.answered && request.key == script.key;
}

Duration LastWriteOfTheKey(const Script& script) {
  Duration last{};
  for (const Request& request : script.requests) {
    if (request.violates) break;
    if (WritesTheKey(script, request)) last = request.at;
  }
  return last;
}

// The `most` likeliest faults.
Script WithSuspects(Script script, std::size_t most) {
  const Duration written = LastWriteOfTheKey(script);
  std::erase_if(script.faults, [&](const Fault& fault) {
    if (fault.begin > script.doomed) return true;
    if (script.failed) return !fault.restarts() || !fault.Hits(*script.failed);
    return !IsDisruptive(fault) || fault.end < written;
  });
  while (script.faults.size() > most) script.faults.erase(script.key ? script.faults.end() - 1 : script.faults.begin());
  return script;
}

// Keeps the wrong read, and the last `most` requests that `matters` accepts.
Script WithLast(const Script& script, std::size_t most, absl::FunctionRef<bool(const Request&)> matters) {
  Script less = script;
  auto left = static_cast<std::size_t>(std::count_if(script.requests.begin(), script.requests.end(), matters));
  less.requests.clear();
  for (const Request& request : script.requests) {
    if ((matters(request) && left-- <= most) || request.violates) less.requests.push_back(request);
  }
  return less;
}

bool MayHaveEffect(const Script& script, const Request& request) {
  return request.answered || std::ranges::any_of(script.faults, [&](const Fault& fault) {
           return request.at <= fault.begin && fault.begin - request.at <= kInProgress;
         });
}

Script WithWritesOfTheKey(const Script& script, std::size_t writes) {
  return WithLast(script, writes, [&](const Request& request) { return WritesTheKey(script, request); });
}

Duration LastFaultOrEnd(const Script& script) {
  return script.faults.empty() ? script.storm : script.faults.back().begin;
}

// An isolated leader acknowledges writes only until it notices.
Script WithFirstWritesOfLastFault(Script script) {
  if (script.faults.empty() || script.faults.back().is_crash()) return script;
  const Duration begin = script.faults.back().begin;
  std::erase_if(script.requests,
                [=](const Request& one) { return !one.may_write() || !one.answered || one.at < begin; });
  script.requests.resize(std::min(script.requests.size(), kFewRequests));
  return script;
}

// Nothing after the last request of the proof can matter, except for faults that the final reads show.
Script EndingWithProof(Script script) {
  constexpr Duration kSpareTime = std::chrono::seconds(1);
  while (!script.requests.empty() && !script.requests.back().violates) script.requests.pop_back();
  Duration last = script.requests.empty() ? Duration{} : script.requests.back().at;
  for (const Fault& fault : script.faults) last = std::max(last, fault.end);
  script.storm = std::min<Duration>(script.storm, std::chrono::ceil<std::chrono::milliseconds>(last + kSpareTime));
  return script;
}

// A client's first request also waits for its connection, so the earlier overlap may be gone.
Script Simultaneous(Script script) {
  for (Request& request : script.requests) request.at = script.requests.front().at;
  return script;
}

}  // namespace

std::vector<Script> GuessFaults(const Script& script) {
  Script disruptive = script;
  std::erase_if(disruptive.faults, [](const Fault& fault) { return !IsDisruptive(fault); });
  return {WithSuspects(script, 1), WithSuspects(script, 3), std::move(disruptive)};
}

std::vector<Script> GuessRequests(const Script& script) {
  if (!script.key) {
    // The last guess leaves the run unchanged up to its last fault.
    return {WithLastWrites(script, 0), WithLastWrites(script, kSeveralRequests), WithLastWrites(script, kManyRequests),
            WithLast(script, SIZE_MAX, [&](const Request& one) { return one.at <= LastFaultOrEnd(script); })};
  }
  const auto uses_the_key = [&](const Request& one) { return one.key == script.key && MayHaveEffect(script, one); };
  return {WithWritesOfTheKey(script, 1), WithFirstWritesOfLastFault(script),
          WithLast(script, kSeveralRequests, uses_the_key), WithLastWrites(script, kSeveralRequests),
          WithLastWrites(script, kManyRequests)};
}

Script GuessCause(const Script& script) {
  const Script one_fault = WithSuspects(script, 1);
  return script.key ? WithWritesOfTheKey(one_fault, kFewRequests) : WithLastWrites(one_fault, kFewRequests);
}

std::vector<Script> GuessFromProof(const Script& script) {
  if (std::ranges::none_of(script.requests, [](const Request& one) { return one.call && one.violates; })) return {};
  Script proof = script;
  std::erase_if(proof.requests, [](const Request& one) { return !one.violates; });
  Script calm = proof;
  calm.faults.clear();
  Script one_fault = proof;
  std::erase_if(one_fault.faults,
                [&](const Fault& fault) { return !IsDisruptive(fault) || fault.end < proof.requests.front().at; });
  if (!one_fault.faults.empty()) one_fault.faults.resize(1);
  std::vector<Script> guesses{calm, Simultaneous(calm), one_fault, proof, script};
  for (Script& guess : guesses) guess = EndingWithProof(std::move(guess));
  return guesses;
}

Script WithLastWrites(const Script& script, std::size_t writes) {
  const Duration until = script.key ? LastWriteOfTheKey(script) : LastFaultOrEnd(script);
  return WithLast(script, writes,
                  [&](const Request& one) { return one.may_write() && one.at <= until && MayHaveEffect(script, one); });
}

}  // namespace tools::scripts
