// Resource: a counter that a lock protects, on a node of its own.
//
// No holder can know that its lease still runs when its write arrives. So the resource refuses a token that is lower
// than one it has seen (Burrows, "The Chubby lock service", §2.4; Kleppmann, "How to do distributed locking").
#pragma once

#include <cstdint>
#include <optional>

#include "protocols/core/facts/coordination_facts.h"

namespace coordination::inline shipped {

inline constexpr std::uint32_t kTheLock = 0;  // the recipes here use one

struct Access {
  facts::SessionId holder;
  std::optional<std::uint64_t> token;  // none: the recipe has no fence
  std::uint32_t number{};              // counts the holder's accesses: number 0 reads, the others write
  std::uint64_t value{};
};
struct AccessReply {
  facts::SessionId holder;
  std::uint32_t number{};
  std::optional<std::uint64_t> value;  // the counter after the access; none: refused
};

// All of it is durable.
struct Resource {
  std::uint64_t value{};
  std::uint64_t highest_token{};
  facts::SessionId holder;  // of the last access
  std::uint32_t number{};   // of the last access

  // True: the state has changed, and must be written to disk.
  bool On(core::NodeId from, const Access& m, auto& env) {
    if (m.token && *m.token < highest_token) {
      env.Announce(facts::AccessRefused{kTheLock, m.holder});
      env.Send(from, AccessReply{m.holder, m.number, std::nullopt});
      return false;
    }
    const bool repeated = m.holder == holder && m.number <= number;
    if (!repeated) {
      // A read raises the fence too. Otherwise the previous holder could still overwrite the value just read.
      *this = {m.number == 0 ? value : m.value, m.token.value_or(0), m.holder, m.number};
      env.Announce(facts::ResourceAccessed{kTheLock, m.holder, m.token});
    }
    env.Send(from, AccessReply{m.holder, m.number, value});
    return !repeated;
  }
};

}  // namespace coordination::inline shipped
