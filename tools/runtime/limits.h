// The bounds on a server's requests, frames, connections and queues. docs/running.md lists them for operators.
#pragma once

#include <chrono>
#include <cstddef>

namespace tools::runtime::limits {

inline constexpr std::size_t kMiB = std::size_t{1} << 20;
inline constexpr unsigned kNodes = 64;

// Clients. With the peers' connections, theirs stay below the usual limit of 1024 descriptors.
inline constexpr std::size_t kConnections = 512;
inline constexpr std::size_t kRefusedConnections = 128;  // that are still being told so
inline constexpr std::size_t kHeaderBytes = 16 << 10;
inline constexpr std::size_t kBodyBytes = 4 * kMiB;  // before and after decompression
inline constexpr int kMessages = 500'000;  // spans, attributes and so on in one export; each may take 300 bytes
inline constexpr std::size_t kTraceBytes = 16 * kMiB;     // of one trace that is read
inline constexpr std::size_t kBufferedBytes = 64 * kMiB;  // of all bodies that are being read or written
inline constexpr std::size_t kPendingBytes = 8 * kMiB;    // of all requests that wait for the node
inline constexpr std::chrono::seconds kIdle{60};
inline constexpr std::chrono::seconds kTransfer{10};  // for one whole request or response
inline constexpr std::chrono::seconds kLinger{2};
inline constexpr std::chrono::seconds kReply{3};

// Peers.
inline constexpr std::size_t kStrangers = kNodes;  // connections that have not said who they are
inline constexpr std::size_t kHelloBytes = 64 << 10;
inline constexpr std::size_t kFrameBytes = 512 * kMiB;  // a message may hold a batch of the largest requests
inline constexpr std::size_t kQueuedBytes = 16 * kMiB;  // for one peer; further messages are dropped
inline constexpr std::chrono::seconds kSilence{3};

// The node pauses while more than this waits for the disk.
inline constexpr std::size_t kUnsyncedBytes = 64 * kMiB;
inline constexpr std::size_t kHeldOutputs = 200'000;

inline constexpr std::chrono::seconds kDrain{15};
inline constexpr std::chrono::milliseconds kTick{100};  // how often deadlines are checked and failures are retried

}  // namespace tools::runtime::limits
