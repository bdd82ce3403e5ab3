// Client history: turns the facts about client requests and replies into a history of the model `register`.
//
// Times are the facts' sequence numbers, so they are distinct and preserve the engine's order. True time is recorded as
// well. A client keeps its process number after an unknown outcome: that operation just never returns. Operations still
// open at the end of a run have an unknown outcome.
#pragma once

#include <cstdint>
#include <map>

#include "invariants/consistency/history.h"
#include "protocols/core/facts.h"
#include "protocols/core/fingerprint.h"

namespace consistency {

class ClientHistory {
 public:
  // Each returns the operation's index in the history.
  std::size_t On(const facts::Invoked& f);
  std::size_t On(const facts::Returned& f);
  std::size_t On(const facts::Abandoned& f);

  // For callers that record other observations: the next time, and the ids of a key and of a value.
  std::int64_t Tick() { return ++sequence_; }
  std::uint32_t KeyOf(std::uint64_t key);
  ValueId ValueOf(std::uint64_t value) { return history_.values.Integer(static_cast<std::int64_t>(value)); }
  const std::map<std::uint64_t, std::uint32_t>& keys() const { return keys_; }

  const History& history() const { return history_; }
  History Take() { return std::move(history_); }
  core::Fingerprint fingerprint() const { return heard_.Finished(); }

 private:
  std::int64_t sequence_ = 0;
  History history_;
  std::map<std::uint64_t, std::uint32_t> keys_;
  std::map<core::ClientId, std::size_t> open_;  // each client's pending operation
  core::Fingerprint heard_;                     // of all facts
};

inline std::int64_t Nanoseconds(core::TrueTime at) { return at.time_since_epoch().count(); }

}  // namespace consistency
