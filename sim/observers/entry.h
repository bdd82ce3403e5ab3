// Entry: one line of a recording, as data. entry.cc words it, and nothing reads those words again.
#pragma once

#include <any>
#include <cstdint>
#include <string>
#include <string_view>

#include "protocols/core/erased/any.h"
#include "protocols/core/text.h"
#include "protocols/core/types.h"

namespace sim {

// The words for a number of like facts: {"drops", "span", ": its queue is full"}.
struct Phrase {
  std::string_view verb;
  std::string_view noun;  // singular
  std::string_view rest{};
  bool is_level = false;  // a later count replaces an earlier one, and is not added to it
};

// The detail of a journal's sync in a timeline.
struct SyncDetail {
  std::uint64_t began = 0;     // event
  std::uint64_t replaced = 0;  // this many records are obsolete now, since a checkpoint has become durable
};

struct Entry {
  // The comments name the fields that a kind has besides `node`.
  enum class Kind : std::uint8_t {
    kRemark,  // content: a whole sentence, of which nothing more is known
    kRunStarts,
    kClosingBegins,
    kNothing,
    kMessage,   // peer, type, content
    kAsks,      // request, content. `node` is the receiver
    kRequest,   // the same, when it arrives
    kReply,     // request, content. `node` is the sender
    kTimesOut,  // request, with only its client
    kTimer,     // content
    kFact,      // type, content; or type, phrase, count
    kSynced,    // count, detail
    kSyncFails,
    kFileSynced,     // file, count
    kFileSyncFails,  // file
    kFileKeeps,      // file, count, total
    kCrashes,        // count, total
    kIsDown,
    kGetsEmptyDisk,
    kRestarts,
    kCannotRead,  // count, total
    kHalts,
    kGetsShutdownSignal,
    kStops,
    kFaultBegins,  // type: the kind; content: the victims
    kFaultMoves,
    kFaultContinues,
    kFaultEnds,
    kOrder,       // type: the operator's wish; peer: the member that it concerns
    kRevised,     // content: the parameter with its value
    kStormEnds,   // content: the core
    kOfMachine,   // content: a whole sentence; detail
    kLog,         // content: the node's own line
    kFaultPoint,  // type: the name of one that the node takes
  };

  Kind kind{};
  core::NodeId node{};
  core::NodeId peer{};
  std::uint32_t file = 0;
  core::RequestId request{};
  std::uint64_t count = 0;  // of records
  std::uint64_t total = 0;
  std::string_view type{};
  std::string content{};  // the text of a value
  std::any detail{};      // a SyncDetail; or, of machines (machines.h), that value as a core::Any, or a program's act
  const Phrase* phrase = nullptr;

  [[nodiscard]] bool is_delivery() const {
    return kind == Kind::kMessage || kind == Kind::kRequest || kind == Kind::kReply;
  }
  [[nodiscard]] bool is_fault() const { return kind >= Kind::kFaultBegins && kind <= Kind::kFaultEnds; }
};

// As a recording has it: "n1->n2 Vote{t3 yes}".
std::string TextOf(const Entry& entry);
// As an explanation has it: "n2 hears from n1: Vote{t3 yes}".
std::string WordsOf(const Entry& entry);

// An entry whose value has no text yet.
struct EntrySource {
  struct Value {
    const core::Any* held = nullptr;
    core::internal::Append append = nullptr;
    bool is_detail = false;  // the entry gets a copy
  };
  Entry::Kind kind{};
  std::uint32_t node = 0;
  Value value{};
  std::string_view type{};
  std::uint32_t peer = 0;
  core::RequestId request{};
  std::uint64_t count = 0;
  const char* tag = nullptr;   // of a fact's type: invariants::TagOf
  const void* fact = nullptr;  // a value of that type
};
Entry EntryOf(const EntrySource& source);

}  // namespace sim
