// History: the clients' operations, with their times and results. It is the only input of a consistency checker, and
// may come from a simulated run or a real cluster.
//
// Only the order of times matters. An operation precedes another if it returned before the other was called; if the two
// times are equal, the operations overlap. An outcome is unknown if the client crashed, timed out, or received an
// indeterminate reply. Such an operation may take effect once at any later time, or never. It returns at kNever, so it
// precedes nothing, not even later operations of its own process.
#pragma once

#include <cstdint>
#include <limits>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "invariants/consistency/id_table.h"

namespace consistency {

// An index into `Values`. Equal values have equal ids.
using ValueId = std::uint32_t;
// The initial value of every key: null, unless `Values::BeginWith` sets another.
inline constexpr ValueId kNull = 0;

// The interned values of a history: null, integers, strings, and lists of values.
class Values {
 public:
  enum class Kind : std::uint8_t { kNull, kInteger, kString, kList };

  Values();

  // Makes `kNull` denote this value; null becomes an ordinary value. Call it before any value is added.
  void BeginWith(std::int64_t number);
  void BeginWith(std::string_view text);

  ValueId Null();
  ValueId Integer(std::int64_t number);
  ValueId String(std::string_view text);
  ValueId List(std::span<const ValueId> elements);

  Kind kind(ValueId id) const { return contents_[id].kind; }
  std::int64_t integer(ValueId id) const { return contents_[id].integer; }  // `id` must be an integer
  const std::string& string(ValueId id) const { return strings_[contents_[id].place]; }
  const std::vector<ValueId>& list(ValueId id) const { return lists_[contents_[id].place]; }
  std::uint32_t size() const { return static_cast<std::uint32_t>(contents_.size()); }

  // In JSON syntax: null, 7, "x", [1,2].
  std::string Text(ValueId id) const;

  // Only the end of a long list: […,7,8,9].
  [[nodiscard]] std::string Abridged(ValueId id) const;

 private:
  struct Content {
    Kind kind{};
    std::uint32_t place{};  // index into strings_ or lists_
    std::int64_t integer{};
  };
  std::uint64_t HashOf(ValueId id) const;
  template <class Equal, class Add>
  ValueId Intern(std::uint64_t hash, Equal&& equal, Add&& add);

  std::vector<Content> contents_;
  std::vector<std::string> strings_;
  std::vector<std::vector<ValueId>> lists_;
  IdTable table_;
};

// The kind of an operation. The models define its meaning (model.h).
enum class Function : std::uint8_t {
  kRead,     // result: the value; for a set or a list, a list
  kWrite,    // argument: the new value
  kCas,      // expected, argument: the new value
  kAppend,   // argument: the suffix or element to append
  kAdd,      // argument: an element, or a counter's increment
  kRemove,   // argument: an element
  kEnqueue,  // argument: an element
  kDequeue,  // result: the element, or null if the queue was empty
  kAcquire,  // result: the fencing token
  kRelease,  // argument: the fencing token
  // Functions of the coordination models; see guarantees.h.
  kAccess,      // argument: the holder
  kTransfer,    // argument: [from, to, amount]
  kStep,        // argument: the number of the step
  kCompensate,  // argument: the number of the step
  kFinish,      // argument: how many steps remain in effect
  kAwait,       // argument: how many parties
  // Of a queue; see drains.h.
  kDrain,  // result: a list of the elements; argument: null, unless that list has no order
  // Its steps are reads, and either writes or appends; see isolation.h.
  kTransaction,
  // Of a stream; see stream.h.
  kSend,       // argument: the message; result: its offset
  kPoll,       // argument: the first offset that is wanted; result: a list of pairs [offset, message]
  kCommit,     // argument: the last offset that a consumer has processed
  kCommitted,  // result: the offset at which a consumer resumes, or null
};

enum class Outcome : std::uint8_t {
  kOk,
  // The operation had no effect. A failed cas found another value, and a failed acquire or release was denied. Any
  // other failed operation did not happen.
  kFailed,
  kUnknown,
  kRefused,  // did not happen, whatever the function, and reveals nothing about the state
};

inline constexpr std::int64_t kNever = std::numeric_limits<std::int64_t>::max();

struct Operation {
  std::uint32_t process{};  // a session: its operations that return do not overlap
  Function function{};
  Outcome outcome{};
  std::uint32_t key{};  // index into History::keys
  ValueId argument{};
  ValueId expected{};
  ValueId result{};
  std::int64_t called{};
  std::int64_t returned = kNever;  // kNever exactly if the outcome is kUnknown
  std::int32_t replica = -1;       // that served the operation; -1 if not reported
  std::uint64_t version = 0;       // the replicas' version of the state read or written; 0 if not reported
  std::int64_t called_ns = -1;     // in true time; -1 if not reported
  std::int64_t returned_ns = -1;
  std::uint32_t line = 0;        // line in the input file, or number in the run; explanations cite it
  std::uint32_t first_step = 0;  // of a transaction: an index into History::steps
  std::uint32_t steps = 0;
  bool is_final = false;  // it read through a healed server that had had its time to catch up
};

// One read, write or append of a transaction.
struct Step {
  Function function{};
  std::uint32_t key{};
  ValueId value{};  // of a read: null unless the transaction has committed
};

// A replica's value for a key, as inspected by an observer that is not a client.
struct Audit {
  std::uint32_t replica{};
  std::uint32_t key{};
  ValueId value{};
  std::int64_t at{};  // on the same scale as Operation::called
  std::int64_t at_ns = -1;
  std::uint32_t line = 0;
};

struct History {
  std::vector<Operation> operations;  // sorted by `called`; ties are in input order
  std::vector<Audit> audits;          // sorted by `at`
  std::vector<std::string> keys;
  Values values;
  std::vector<Step> steps{};
  std::int64_t lease_ns = 0;  // a lock lasts at least this long; 0: not stated

  [[nodiscard]] std::span<const Step> StepsOf(const Operation& transaction) const {
    return std::span(steps).subspan(transaction.first_step, transaction.steps);
  }
};

// Quotes and escapes `text` as a JSON string.
std::string InQuotes(std::string_view text);

// "read", "write", …
std::string_view NameOf(Function function);

// Whether the function's value is its result rather than its argument.
bool HasOnlyResult(Function function);

// "write x 7", "read x gave null", "cas x from 1 to 2 failed", "append x 4, outcome unknown", "add x 1 did not happen".
std::string Text(const History& history, const Operation& operation);

// Whether `a` returned before `b` was called.
inline bool Precedes(const Operation& a, const Operation& b) { return a.returned < b.called; }

}  // namespace consistency
