// A key-value store: the smallest state machine worth replicating. Clients use it when a protocol runs by itself.
#pragma once

#include <cstdint>
#include <optional>

#include "protocols/core/facts.h"
#include "protocols/core/pool.h"
#include "protocols/machines/machine.h"

namespace machines::inline shipped {

struct KeyValue {
  enum class Operation : std::uint8_t { kGet, kPut };
  struct Command {
    Operation operation{};
    std::uint32_t key{};
    std::uint64_t value{};  // kPut: to store
    bool operator==(const Command&) const = default;
  };
  // The value of the key before the command, if it had one.
  struct Result {
    std::optional<std::uint64_t> value;
    bool operator==(const Result&) const = default;
  };
  using Fact = std::variant<facts::ValueStored>;

  core::Map<std::uint32_t, std::uint64_t> values;

  template <class Announce>
  Result Apply(const Command& command, Announce&& announce) {
    const auto found = values.find(command.key);
    const bool had = found != values.end();
    Result before{had ? found->second : 0};
    if (command.operation == Operation::kPut) {
      if (had) {
        found->second = command.value;
      } else {
        values.emplace(command.key, command.value);
      }
      announce(facts::ValueStored{command.key, command.value});
    }
    // Reset afterwards: g++ would pass a choice of two results through the stack, which stalls the caller's load.
    if (!had) before.value.reset();
    return before;
  }

  // A key with its value.
  struct Part {
    std::uint32_t key{};
    std::uint64_t value{};
  };
  template <class F>
  void ForEachPart(F&& f) const {
    for (const auto& [key, value] : values) f(Part{key, value});
  }
  template <class Announce>
  void Clear(Announce&&) {
    values.clear();
  }
  template <class Announce>
  void Add(const Part& part, Announce&& announce) {
    values.emplace(part.key, part.value);
    announce(facts::ValueStored{part.key, part.value});
  }

  std::optional<Result> Read(const Command& command) const {
    if (command.operation != Operation::kGet) return std::nullopt;
    const auto found = values.find(command.key);
    return found == values.end() ? Result{} : Result{found->second};
  }

  static core::Fingerprint Subject(const Command& command) { return core::FingerprintOf(command.key); }

  // Describes commands and results for the consistency checkers: see facts::DescribesRequests.
  static facts::Invoked Describe(const Command& command) {
    facts::Invoked invoked;
    invoked.function = command.operation == Operation::kGet ? facts::Operation::kRead : facts::Operation::kWrite;
    invoked.key = command.key;
    invoked.value = command.value;
    return invoked;
  }
  static std::optional<std::uint64_t> Describe(const Result& result) { return result.value; }

  // Draws a client command: by default reads and writes in equal parts, over a few contended keys. `draw(bound)`
  // returns a number in [0, bound). `draw.mix` gives the number of keys, the share of reads and the share of operations
  // on key 0. `unique` makes each written value distinct.
  template <class Draw>
  static Command RandomCommand(Draw&& draw, std::uint64_t unique) {
    Command command;
    command.operation = draw.mix.reads.Happens(draw) ? Operation::kGet : Operation::kPut;
    const bool hot = draw.mix.hot.Happens(draw);
    command.key = hot ? 0 : static_cast<std::uint32_t>(draw(draw.mix.keys));
    if (command.operation == Operation::kPut) command.value = unique;
    return command;
  }
};

static_assert(Divisible<KeyValue> && Convergent<KeyValue>);

}  // namespace machines::inline shipped
