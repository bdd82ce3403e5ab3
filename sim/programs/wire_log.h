// WireLog: the calls and exports that crossed the network of a run, and the findings about its traces.
//
// tools/programs/wire/ fills the log, and tools/programs/services/ audits it. Entries refer to each other by index.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "protocols/core/facts/span_facts.h"
#include "protocols/core/types.h"

namespace sim::programs {

struct When {
  std::uint64_t event = 0;
  core::Duration time{};
};

// A request of HTTP or gRPC whose header its receiver has read.
struct WireCall {
  static constexpr std::uint64_t kSeveralMarkers = UINT64_MAX;

  std::uint32_t from = 0, to = 0;
  When read{};
  core::Duration stamp{};    // the receiver's wall clock then
  core::Duration sent_by{};  // the sending process still ran at this time
  std::string method{}, path{};
  facts::TraceId trace{};
  std::uint64_t parent = 0;  // 0: it has no valid context
  bool is_sampled = false;
  std::uint64_t marker = 0;  // 0: none

  std::optional<When> answered{};  // the sender has read the answer
  std::string status{};            // "HTTP 200", "gRPC UNAVAILABLE"
  bool was_handled = false;        // false: the server's library may have answered before any handler ran
  bool sender_waits = true, receiver_works = true;
  std::string foreign_header{};  // without a parent: the header of a context in an unknown format
};

struct WireExport {
  enum class Answer : std::uint8_t { kNone, kAccepted, kRetry, kRefused };

  std::uint32_t from = 0, to = 0;
  When read{};
  core::Duration sent_by{};
  Answer answer = Answer::kNone;  // as the sender has read it
  When answered{};
  std::string status{};
  core::Duration retry_after{};
  std::uint64_t rejected = 0;
};

// As it was first exported.
struct WireSpan {
  facts::TraceId trace{};
  std::uint64_t id = 0, parent = 0;
  std::uint64_t start = 0, end = 0;  // nanoseconds since 1970
  std::string service{}, name{};
  bool serves = false;  // its kind says that the parent is in another process
  bool has_links = false;
  std::uint32_t origin = 0;  // the node that exported it first
  std::vector<std::uint32_t> exports{};
  std::optional<When> stored{};
};

// One process of a node.
struct WireLife {
  core::Duration began{};
  std::optional<core::Duration> terminated{}, ended{};
  bool was_killed = false;  // or has crashed
};

// The connections between two nodes that could not be read.
struct Unread {
  std::uint64_t tls = 0;
  std::uint64_t other = 0;    // another protocol, or more than the reader's buffers hold
  std::uint64_t exports = 0;  // single ones, which are malformed, too large or compressed in an unknown way
};

struct WireLog {
  std::vector<WireCall> calls;
  std::vector<WireExport> exports;
  std::vector<WireSpan> spans;
  std::vector<std::vector<WireLife>> lives;                          // by node
  std::map<std::pair<std::uint32_t, std::uint32_t>, Unread> unread;  // by client and server
  // For each connection of HTTP that became unreadable: its ends, and the path of its last call if it had one.
  std::vector<WireCall> last_read;
};

// A span that exists, and that the backend lacks.
struct MissingSpan {
  // With kExported, kOrphan and kUnsampledOrphan, `witness` is a span. Otherwise it is a call.
  enum class Proof : std::uint8_t { kExported, kNamed, kServed, kOrphan, kUnsampledOrphan };
  enum class Fate : std::uint8_t {
    kLost,
    kLostInShutdown,
    // Only expect.max_dropped limits these.
    kKilled,
    kOutage,
    kRefused,
    kRejected,
    kSampledOutOrLost,
    // These are no losses.
    kSampledOut,
    kOpen,
  };

  facts::TraceId trace{};
  std::uint64_t id = 0;  // 0: unknown
  Proof proof{};
  std::uint32_t witness = 0;
  std::uint32_t holder = 0;  // the last one
  core::Duration since{};    // it has held the span
  Fate fate{};
};

// The calls from one program to another. Each call is in one of the counts after `calls`.
struct CallCounts {
  std::string from, to;
  std::uint64_t calls = 0;
  std::uint64_t judged = 0;
  std::uint64_t passed_on = 0;  // by a proxy
  std::uint64_t unsampled = 0;
  std::uint64_t without_context = 0;
  std::uint64_t unanswered = 0;
  std::uint64_t untraced = 0;
  std::uint64_t exempt = 0;
  Unread unread{};
};

// The part of a run that its story follows.
struct TraceSubject {
  facts::TraceId trace{};  // zero: the call has none
  std::uint64_t span = 0;
  std::optional<std::uint32_t> call{};
  std::uint32_t node = 0;  // that is blamed
};

struct TracesReport {
  WireLog log{};
  std::vector<MissingSpan> missing{};
  std::vector<CallCounts> calls{};
  std::uint64_t marked_calls = 0;   // between services, with the marker of one request
  std::vector<std::string> urls{};  // of the load, by a request's key
  // The subjects of the stories: of the first lost span, and of a call with a wrong context.
  std::optional<TraceSubject> lost{}, miscarried{};
  std::vector<std::string> signatures{};  // of the violations of traces; each only names a service
};

}  // namespace sim::programs
