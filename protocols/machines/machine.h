// Machine: the state machine that a consensus protocol replicates. It is any deterministic value with an Apply: the
// same commands in the same order give the same state everywhere.
#pragma once

#include <concepts>
#include <cstdint>
#include <optional>
#include <variant>

#include "protocols/core/chooser.h"
#include "protocols/core/facts.h"
#include "protocols/core/fields.h"
#include "protocols/core/fingerprint.h"

namespace machines::inline shipped {

namespace internal {
// Accepts any fact. Only used to state the concepts.
struct Ignore {
  template <class F>
  void operator()(const F&) const {}
};
}  // namespace internal

// `Apply(command, announce)` changes the machine and returns the result. `announce(fact)` passes one of the machine's
// own `Fact` types to the invariants.
template <class M>
concept Machine = core::Aggregate<M> && std::copyable<M> && std::default_initializable<M> &&
    requires(M machine, const typename M::Command& command, internal::Ignore announce) {
  typename M::Fact;
  { machine.Apply(command, announce) } -> std::same_as<typename M::Result>;
};

// A machine that supports snapshots. `ForEachPart(f)` lists its state part by part. `Clear(announce)`, followed by
// `Add(part, announce)` for each part in the same order, rebuilds that state. It also announces the facts that lead to
// that state.
template <class M>
concept Divisible = Machine<M> &&
    requires(M machine, const M& full, const typename M::Part& part, internal::Ignore announce) {
  full.ForEachPart(announce);
  machine.Clear(announce);
  machine.Add(part, announce);
};

// A machine that describes its commands and results as reads and writes.
template <class M>
concept Described = requires(const typename M::Command& command, const typename M::Result& result) {
  { M::Describe(command) } -> std::same_as<facts::Invoked>;
  { M::Describe(result) } -> std::same_as<std::optional<std::uint64_t>>;
};

// `Read` answers a read-only command from the current state, without applying it. It returns nothing for any other
// command.
template <class M>
concept Readable = requires(const M& machine, const typename M::Command& command) {
  { machine.Read(command) } -> std::same_as<std::optional<typename M::Result>>;
};

// A machine that names the subject of each command. Of two commands with the same subject, the later one wins whatever
// their arrival order, or both are kept. Commands with different subjects commute.
template <class M>
concept Convergent = Machine<M> && requires(const typename M::Command& command) {
  { M::Subject(command) } -> std::same_as<core::Fingerprint>;
};

// A machine that is unaffected by a repeated command, even an older one. It declares this with `static constexpr bool
// kIdempotent = true`.
template <class M>
concept Idempotent = requires {
  requires M::kIdempotent;
};

}  // namespace machines::inline shipped
