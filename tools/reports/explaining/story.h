// Story: the few lines of a run that concern one subject, such as a span, a key, a vote or a lock.
//
// Heartbeats put nearly every event into the causal past of a violation. So a story ranks its lines by general rules,
// and each view shows the highest ranks that it has room for. A rank is a guess, and proves no cause.
//
// The lines of programs come from their requests, logs, connections and files (program_lines.cc). Those of protocols
// and tiers come from their facts (protocol_story.h). Both have the faults (line_reader.h).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/report.h"
#include "tools/reports/explaining/waterfall.h"

namespace consistency {
struct Counterexample;
struct History;
}  // namespace consistency

namespace tools::story {

// Nodes first, then clients. A client and the machine of its program share a lane.
using Lane = std::uint32_t;

enum class Kind : std::uint8_t {
  kRequest,
  kResult,
  kLog,
  kRole,
  kConnection,
  kData,
  kWrite,
  kSync,
  kSynced,
  kFile,  // a creation, new size, rename or removal
  kLoss,
  kStart,
  kStop,
  kFault,
  kFact,
  kSpan,
  kMessage,  // at its delivery; `peer` has sent it
  kOther
};

struct Bytes {
  std::uint64_t begin = 0;
  std::uint64_t end = 0;  // excluded
};

// Tells the lines of one kind apart.
enum class Detail : std::uint8_t {
  kNone,
  kRead,  // of a request
  kWrite,
  kLeads,           // of a role
  kResize,          // of a file
  kLies,            // of a sync that fails
  kUnfinishedSync,  // of a loss
  kPowerFailure,    // of a stop
  kEnd,             // of a fault
  kInstant,         // of a fault that has no end
  kBegins,          // of a span that is only in the waterfall
  kReplica,         // of a span: one more copy within the cluster
  kRecovered,       // of a fact: the node repeats it as it restarts
  kCut,             // of packets that do not arrive
  kExport,          // the same, of a packet that carries the story's spans or answers them
  kInside,          // of a span: it moves within a collector
  kStep,            // of a message or timer that is told as it prints
  kCheckpoint,      // or a snapshot
  kFinalState,
  kStall,       // one of the few that a shrunk run has
  kEndsOutage,  // of the first result that succeeds after one
  kFaultPoint,  // that a node takes
};

// Identifies the object of a fact: a term, an entry, a session. Lines with a common topic belong together.
using Topic = std::uint64_t;

struct Line {
  std::uint64_t event = 0;
  core::Duration time{};
  Kind kind{};
  std::vector<Lane> lanes{};  // the subjects, or a fault's victims
  std::string text{};         // follows the name of one subject: "loses power"; a fault's is a whole sentence
  std::string remark{};       // "cut by a partition"
  bool failed = false;        // of a result, connection, packet, sync or process; of a write: it is lost later
  std::optional<Lane> peer{};
  std::optional<std::size_t> packet{};  // in the timeline
  std::string label{};                  // of the packet
  std::string file{};
  std::optional<Bytes> bytes{};
  // The index of a request's result, a fault's end, a stop's next start, or a lost write's loss.
  std::optional<std::size_t> sequel{};
  bool proves = false;  // a request or result that shows the violation
  int rank = 0;         // 0: only a full listing has it

  Detail detail = Detail::kNone;
  std::string log{};       // the program's own line
  std::string new_name{};  // of a file that is renamed
  std::uint64_t key = 0;   // of a read or a write
  std::uint64_t value = 0;
  std::optional<int> exit_status{};  // as in core::Details
  std::string_view type{};           // of a fact
  bool is_heard = false;             // the violated invariant listens to that fact
  bool is_step = false;              // a handler of the node runs: for a message, a timer, a start or a shutdown
  bool is_required = false;          // the verdict needs it, so every story of the usual length has it
  bool tells_effects = false;        // a text prints them below the line
  std::vector<Topic> topics{};

  std::string plural{};                 // of `text`, if the line can have several subjects
  std::string effects{};                // of a step: "term: t1 -> t2; sends Vote{t2} to n0"
  std::vector<std::uint32_t> fields{};  // that it changes, as in the timeline
  std::vector<std::size_t> causes{};    // the steps that may have announced this fact or sent this message
  std::string brief{};                  // in a picture, takes the place of a long `text`; empty: none
};

inline void AddRemark(Line& line, std::string_view remark) {
  line.remark.append(line.remark.empty() || remark.empty() ? "" : "; ").append(remark);
}
// Whether the line's packet comes from its peer. Otherwise it goes there.
inline bool IsArrival(const Line& line) { return line.kind == Kind::kResult || line.kind == Kind::kMessage; }

// Of data, or of a span.
inline bool IsLoss(const Line& line) { return line.kind == Kind::kLoss || (line.kind == Kind::kSpan && line.failed); }

inline constexpr std::size_t kFewSettings = 6;  // more than these say nothing about a cause
inline constexpr std::size_t kMostNamed = 7;    // more nodes than these are named as a group
inline constexpr std::size_t kUsualLines = 26, kAllRanked = SIZE_MAX - 1, kAllLines = SIZE_MAX;

struct Story {
  std::uint32_t nodes = 0;
  std::uint32_t client_machines = 0;
  std::vector<std::string> programs{};  // by lane; empty for clients and simulated nodes
  std::vector<Line> lines{};
  std::size_t told = 0;  // this many lines lead up to the violation or the end
  std::size_t most_explained = kUsualLines;
  std::size_t essential = 0;         // this many outrank the details of traffic
  std::string violation{};           // its sentence, without quoted log lines
  core::Details details{};           // of the violation
  std::vector<std::string> names{};  // as sim::Report::node_names
  bool is_whole = false;             // it has every line worth telling, and so takes the place of the causal past
  std::string subject{};  // "span 5f3c9a1e0b7d2c44 (checkout, POST /pay) of trace …"; empty: it needs no name
  std::optional<Waterfall> trace{};     // of that subject
  std::vector<std::string> decisive{};  // the values that the violation names (brief_messages.h)
  bool has_way = false;                 // it has every message and step that concerns its span (way_lines.h)

  [[nodiscard]] Lane LaneOf(std::uint32_t endpoint) const;
  [[nodiscard]] std::string NameOf(Lane lane) const;
  // "43 of 50 nodes (all but n13, n23, n24, …)". Empty if the lanes are few enough to name each.
  [[nodiscard]] std::string GroupName(std::vector<Lane> lanes) const;
  // "n0 and n1 lose power", with its remark.
  [[nodiscard]] std::string Sentence(const Line& line) const;
  // The same without a log line's own time, and with fewer fields of a long message.
  [[nodiscard]] std::string Brief(const Line& line) const;
  // As Sentence, but without a log line's own time and the middle of long lists.
  [[nodiscard]] std::string Shortened(const Line& line) const;
  // As Brief, and without the remark.
  [[nodiscard]] std::string Caption(const Line& line) const;
  // Whether the line is a request whose success is told.
  [[nodiscard]] bool Succeeds(const Line& line) const;
  // At most this many lines of the highest ranks, in order. From `most_explained` on, the required ones are among
  // them. kAllLines gives all that are told.
  [[nodiscard]] std::vector<const Line*> Choose(std::size_t most) const;
};

// Whether the violation is of a rule that work must get done, and about no single span.
bool IsStall(const sim::Violation& violation);

// For programs. A run with a recording and these options has all that Overrides::tell needs.
inline constexpr sim::TimelineOptions kWithoutFields{UINT64_MAX};

// Ends the story at this event, and marks the requests that show the report's violation.
void Conclude(Story& story, std::uint64_t last_event, const sim::Report& report, const consistency::History& history,
              const std::optional<consistency::Counterexample>& seen);

}  // namespace tools::story
