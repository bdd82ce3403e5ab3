// ClientCall and ClientResult: an operation of a built-in workload, and its result (docs/servers/workloads.md).
//
// A node with `using Request = core::ClientCall` and `using Reply = core::ClientResult` serves whichever workload the
// scenario's `workload.model` names. faultline then generates the calls, makes the final reads and checks the results.
#pragma once

#include <array>
#include <concepts>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace core {

struct ClientCall {
  enum class Function : std::uint8_t {
    kRead,  // of a bank, `second` is the number of accounts
    kWrite,
    kCas,  // from `second` to `value`
    kAdd,
    kAppend,
    kEnqueue,
    kDequeue,
    kAcquire,   // `value` names the holder
    kRelease,   // `value` names the holder, and `second` is its token
    kTransfer,  // the amount `value`, from the account `key` to the account `second`
    kSend,
    // These have steps, and no key or value of their own.
    kTxn,
    kPoll,  // each step has a key, and the first offset that is wanted
    kCommit,
    kCommitted,
  };
  static constexpr std::array<std::string_view, 15> kNames{"read",    "write",   "cas",     "add",     "append",
                                                           "enqueue", "dequeue", "acquire", "release", "transfer",
                                                           "send",    "txn",     "poll",    "commit",  "committed"};
  static constexpr std::size_t kMostSteps = 4;
  struct Step {
    Function function{};
    std::uint64_t key = 0;
    std::int64_t value = 0;
    bool operator==(const Step&) const = default;
  };

  Function function{};
  std::uint64_t key = 0;
  std::int64_t value = 0;
  std::int64_t second = 0;
  std::vector<Step> steps{};

  static std::string_view NameOf(Function named) { return kNames[static_cast<std::size_t>(named)]; }
  [[nodiscard]] bool has_steps() const { return function >= Function::kTxn; }
  [[nodiscard]] bool only_reads() const;
  void AppendTo(std::string& text) const;
  bool operator==(const ClientCall&) const = default;
};

struct ClientResult {
  enum class Outcome : std::uint8_t {
    kOk,
    kDenied,   // the state forbade a cas, acquire, release or transfer
    kRefused,  // it was not tried, or has aborted, and will never take effect
    kUnknown,  // it may take effect at any later time
  };
  Outcome outcome{};
  // A value, all elements, all balances, a token or an offset; empty: there is none. Of a dequeue with an unknown
  // outcome: the element that it may have removed. Of a poll: the first offset after those that were compacted.
  std::vector<std::int64_t> values{};
  // For each step: the values that a read found, or the offsets and messages of a poll by turns.
  std::vector<std::vector<std::int64_t>> of_steps{};

  [[nodiscard]] bool is_served() const { return outcome == Outcome::kOk || outcome == Outcome::kDenied; }
  void AppendTo(std::string& text) const;
};

template <class N>
concept ServesCalls = std::same_as<typename N::Request, ClientCall> && std::same_as<typename N::Reply, ClientResult>;

}  // namespace core
