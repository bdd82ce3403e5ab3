// The bounds on a server's requests, frames, connections and queues. docs/protocols/running.md lists them.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>

namespace tools::runtime::limits {

inline constexpr std::size_t kMiB = std::size_t{1} << 20;
inline constexpr unsigned kNodes = 64;

// Clients. With the peers' connections, theirs stay below the usual limit of 1024 descriptors.
inline constexpr std::size_t kConnections = 512;
inline constexpr std::size_t kRefusedConnections = 128;  // that are still being told so
inline constexpr std::size_t kHeaderBytes = 16 << 10;
inline constexpr std::uint32_t kDefaultBodyMiB = 20;  // as in the Collector (confighttp, max_request_body_size)
inline constexpr std::uint32_t kLargestBodyMiB = 48;  // one fits kBufferedBytes, and a batch of 16 fits kFrameBytes
// Spans, attributes and so on in one export. Each may take 300 bytes of memory, and real ones have over 16 in the body.
constexpr int Messages(std::size_t body_limit) { return std::max(500'000, static_cast<int>(body_limit / 16)); }
inline constexpr std::size_t kTraceBytes = 16 * kMiB;     // of one trace that is read
inline constexpr std::size_t kBufferedBytes = 64 * kMiB;  // of all bodies that are being read, queued or written
inline constexpr std::size_t kPendingBytes = 8 * kMiB;    // while the node works on more, further requests are queued
inline constexpr std::chrono::seconds kQueue{2};
inline constexpr std::chrono::seconds kIdle{60};
inline constexpr std::chrono::seconds kTransfer{10};  // for one whole request or response
inline constexpr std::chrono::seconds kLinger{2};
inline constexpr std::chrono::seconds kReply{3};
inline constexpr std::size_t kBytesPerTick = 400 << 10;  // a request may wait one tick longer for each

// Peers.
inline constexpr std::size_t kStrangers = kNodes;  // connections that have not said who they are
inline constexpr std::size_t kHelloBytes = 64 << 10;
inline constexpr std::size_t kFrameBytes = 1024 * kMiB;  // a message may hold a batch of the largest requests
inline constexpr std::size_t kQueuedBytes = 16 * kMiB;   // for one peer; further messages are dropped
inline constexpr std::chrono::seconds kSilence{3};

// The node pauses while more than this waits for the disk.
inline constexpr std::size_t kUnsyncedBytes = 64 * kMiB;
inline constexpr std::size_t kHeldOutputs = 200'000;

// A checkpoint is written beside the journal. It holds the store, and may hold the same commands again as a log.
inline constexpr unsigned kCheckpointPerJournal = 2;

inline constexpr std::chrono::seconds kDrain{15};
inline constexpr std::chrono::milliseconds kTick{100};  // how often deadlines are checked and failures are retried

}  // namespace tools::runtime::limits
