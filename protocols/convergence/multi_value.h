// MultiValue: a key-value store whose keys may have several values. It is the MV-Register of Shapiro, Preguiça, Baquero
// & Zawirski, "A comprehensive study of convergent and commutative replicated data types", 2011, §3.2.2. See also
// DeCandia et al., "Dynamo", 2007, §4.4. All concurrent writes to a key are kept, until a later write that has seen
// them replaces them. A removal permanently deletes exactly the values that its writer had seen.
//
// A read returns all siblings and the resolver's result. That result is only a view, so reading changes nothing.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>
#include <variant>

#include "protocols/convergence/resolvers.h"
#include "protocols/convergence/siblings.h"
#include "protocols/convergence/store.h"
#include "protocols/core/facts/sibling_facts.h"
#include "protocols/core/fingerprint.h"
#include "protocols/core/pool.h"
#include "protocols/machines/machine.h"

namespace convergence::inline shipped {

template <ResolverOf<std::uint64_t> Resolver>
struct MultiValueOf {
  enum class Operation : std::uint8_t { kGet, kPut, kRemove };
  struct Command {
    Operation operation{};
    std::uint32_t key{};
    std::uint64_t value{};  // kPut: to store
    bool operator==(const Command&) const = default;
  };
  // The values of a key, sorted by stamp.
  struct Values {
    core::List<std::uint64_t> siblings;
    std::optional<std::uint64_t> resolved;  // none: the key has no value
    bool operator==(const Values&) const = default;
  };
  using Result = Values;  // before the command
  using Fact = std::variant<facts::SiblingWritten, facts::SiblingsRead>;

  core::Map<std::uint32_t, Siblings<std::uint64_t>> values;  // InOrder, none empty

  // Applies the command as a writer that has seen all local values. Stand then replaces the placeholder version, whose
  // empty dot is in every causal past.
  template <class Announce>
  Result Apply(const Command& command, Announce&&) {
    Result before = At(command.key);
    if (command.operation != Operation::kGet) values.erase(command.key);
    if (command.operation == Operation::kPut) values[command.key] = {{{}, command.value}};
    return before;
  }
  // A write survives a concurrent removal, which had not seen it.
  void Stand(const Versioned<Command>& sibling) {
    const Version& version = sibling.version;
    const Command& command = sibling.value;
    Siblings<std::uint64_t>& here = values[command.key];
    core::EraseIf(here, [&](const Versioned<std::uint64_t>& other) { return version.Supersedes(other.version); });
    if (!Removes(command)) here.push_back({version, command.value});
    here = InOrder(std::move(here));
    if (here.empty()) values.erase(command.key);
  }
  static bool Removes(const Command& command) { return command.operation == Operation::kRemove; }

  template <class Announce>
  void Clear(Announce&&) {
    values.clear();
  }

  std::optional<Result> Read(const Command& command) const {
    if (command.operation != Operation::kGet) return std::nullopt;
    return At(command.key);
  }

  // The replica announces the values of its clients through these.
  template <class Announce>
  static void AnnounceWrite(const Command& command, Announce&& announce) {
    if (!Removes(command)) announce(facts::SiblingWritten{command.value});
  }
  template <class Announce>
  static void AnnounceRead(const Command& command, const Result& result, Announce&& announce) {
    announce(facts::SiblingsRead{Subject(command), result.siblings});
  }

  static core::Fingerprint Subject(const Command& command) { return core::FingerprintOf(command.key); }

  // Like KeyValue's, except that one write in eight is a removal.
  template <class Draw>
  static Command RandomCommand(Draw&& draw, std::uint64_t unique) {
    const bool hot = draw.mix.hot.Happens(draw);
    const std::uint32_t key = hot ? 0 : static_cast<std::uint32_t>(draw(draw.mix.keys));
    if (draw.mix.reads.Happens(draw)) return {Operation::kGet, key, 0};
    if (draw(8) == 0) return {Operation::kRemove, key, 0};
    return {Operation::kPut, key, unique};
  }

 private:
  Values At(std::uint32_t key) const {
    const auto found = values.find(key);
    if (found == values.end()) return {};
    Values there{{}, View(found->second, Resolver{})};
    for (const Versioned<std::uint64_t>& sibling : found->second) there.siblings.push_back(sibling.value);
    return there;
  }
};

using MultiValue = MultiValueOf<LastWriterWins>;
static_assert(KeepsSiblings<MultiValue>);

}  // namespace convergence::inline shipped
