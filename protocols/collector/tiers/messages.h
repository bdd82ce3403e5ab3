// The messages between the collectors of tiers, other than OTLP, and their journal records.
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <variant>

#include "protocols/clocks/hybrid_logical_clock.h"
#include "protocols/clocks/version_vector.h"
#include "protocols/core/list.h"
#include "protocols/core/text.h"
#include "protocols/tracing/decision.h"
#include "protocols/tracing/span_ref.h"

namespace collector::inline shipped::tiers {

using tracing::TraceId;

// --- hand_over.h ---

struct Ownership {
  std::uint64_t epoch{};  // how often the shard has moved
  std::uint32_t owner{};
  auto operator<=>(const Ownership&) const = default;  // the owner breaks a tie, which only a damaged disk causes
};
struct Sampled {
  TraceId trace;
  bool keep{};
};
struct Heartbeat {
  bool ready{};
  core::List<Ownership> shards;
};
struct TakeShard {
  std::uint32_t shard{};
  std::uint64_t epoch{};
  core::List<Sampled> decisions;
};

// --- assembler.h, lease_table.h ---

struct Fetch {
  std::uint64_t round{};
  core::List<TraceId> traces;
};
struct Part {
  TraceId trace;
  bool quiet{};
  core::List<tracing::SpanOutline> spans;
};
struct Fetched {
  std::uint64_t round{};
  core::List<Part> parts;
  core::List<tracing::Decision> decisions;
};
struct Acquire {
  std::uint64_t round{};
  core::List<TraceId> traces;
};
struct Granted {
  std::uint64_t round{};
  core::List<TraceId> traces;
};

// --- replica.h ---

// One incarnation of a replica: its node, and a number that is unique among that node's starts.
using Writer = clocks::Dot;
using Versions = clocks::CountsOf<Writer>;

// The new spans of one export, stamped by the replica that received it. Also used as a journal record.
struct Update {
  Writer writer;
  std::uint64_t number{};  // sequence number per writer, from 1
  clocks::HybridTime time;
  std::uint64_t first_report{};  // span i has the dot {writer.node, first_report + i}
  tracing::Batch batch;
  clocks::CausalContext seen{};  // only with last_write_wins: the writer's known reports of these traces
};
// Reports the updates on the sender's disk, and requests the missing ones.
struct Pull {
  Versions versions;
};
struct Push {
  core::List<Update> updates;
  bool unasked{};  // sent by its writer immediately, not in answer to a Pull
};

// A digest includes a message's place among the alternatives, so these keep two places that no message has.
template <int kPlace>
struct Vacant {};

struct PeerMessage {
  std::variant<Vacant<0>, Vacant<1>, Heartbeat, TakeShard, Fetch, Fetched, Acquire, Granted, Pull, Push> value;
  void AppendTo(std::string& text) const { core::AppendText(text, value); }
};

// --- records ---

struct QueueName {
  std::uint32_t exporter{};
  std::uint32_t queue{};
};
struct Enqueued {
  std::uint64_t request{};
  QueueName in;
  tracing::Batch batch;
};
struct Dequeued {
  std::uint64_t request{};
};
struct Filed {
  tracing::Batch batch;
};
struct ShardMoved {
  std::uint32_t shard{};
  Ownership to;
};
struct Buffered {
  tracing::Batch batch;
};
struct Finalized {
  tracing::Decision decision;
};
// The buffered spans of all finalized traces have left the assembler.
struct Released {};

struct JournalEntry {
  std::variant<Enqueued, Dequeued, Filed, ShardMoved, Buffered, Finalized, Released, Update> value;
  void AppendTo(std::string& text) const { core::AppendText(text, value); }
};

}  // namespace collector::inline shipped::tiers
