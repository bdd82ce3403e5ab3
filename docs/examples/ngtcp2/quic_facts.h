// The facts that a QUIC endpoint announces to the invariants of this folder.
#pragma once

#include <cstdint>
#include <string>
#include <variant>

namespace quic {

// Identifies one end of one connection. It is unique within a run.
enum class EndpointId : std::uint64_t {};
// The packet number spaces (RFC 9000, §12.3).
enum class Space : std::uint8_t { kInitial, kHandshake, kApplication };

// One direction of a stream.
struct Flow {
  std::uint64_t connection{};  // the same at both ends
  std::int64_t stream{};
  bool to_server{};
  auto operator<=>(const Flow&) const = default;
};

// The application has given the library all bytes before `end`.
struct StreamWritten {
  Flow flow;
  std::uint64_t end{};
  bool fin{};
};
// The library hands these bytes to the application.
struct StreamDelivered {
  Flow flow;
  std::uint64_t offset{};
  std::uint64_t size{};
  bool intact{};  // the bytes equal those that the sender wrote at this offset
  bool fin{};
};
// The library tells the sender that all bytes before `end` are acknowledged.
struct StreamAcknowledged {
  Flow flow;
  std::uint64_t end{};
};

struct PacketProtected {
  EndpointId endpoint{};
  Space space{};
  std::uint64_t number{};
};
// A server announces this until it has validated its client's address. The counts are totals, including this datagram.
struct SentUnvalidated {
  std::uint64_t sent{};
  std::uint64_t received{};
};
struct ConnectionClosed {
  bool timed_out{};
  std::string error;
};

using Facts = std::variant<StreamWritten, StreamDelivered, StreamAcknowledged, PacketProtected, SentUnvalidated,
                           ConnectionClosed>;

}  // namespace quic
