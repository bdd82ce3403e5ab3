// Recorder: turns the bytes that the processes of a run read into a log of calls and exports.
//
// It sees a byte when its receiver reads it, so lost and repeated packets do not matter, and calls within a node count
// too. It draws nothing and sends nothing, so a run is the same without it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "protocols/tracing/span.h"
#include "sim/programs/hardware.h"
#include "sim/programs/wire_log.h"
#include "tools/programs/wire/connection_reader.h"
#include "tools/programs/wire/place.h"
#include "tools/programs/wire/propagation.h"

namespace tools::programs::wire {

// A request's marker is this word and a number above 0.
inline constexpr std::string_view kMarkerWord = "faultline-";

class Recorder {
 public:
  // Of all connections together. One that would need more is skipped.
  static constexpr std::size_t kMostBuffered = std::size_t{256} << 20;

  // `takes_otlp` says for each of the first nodes whether it is known to receive exports.
  explicit Recorder(std::uint32_t nodes, std::vector<bool> takes_otlp = {}) : takes_otlp_(std::move(takes_otlp)) {
    log_.lives.resize(nodes);
    takes_otlp_.resize(nodes);
  }

  void OnRead(const Place& place, const sim::programs::StreamEnd& end, std::string_view bytes);
  void OnClosed(const Place& place, const sim::programs::StreamEnd& end);
  // The backend has accepted an export that it has read.
  void OnStored(const Place& place, const tracing::Batch& batch);

  void OnStart(const Place& place);
  void OnTerminate(const Place& place);
  void OnEnd(const Place& place, bool was_killed);

  [[nodiscard]] const sim::programs::WireLog& log() const { return log_; }
  sim::programs::WireLog Take() { return std::move(log_); }

 private:
  struct Exchange {
    enum class Kind : std::uint8_t { kCall, kExport, kUndecided };  // the body will decide
    Kind kind{};
    std::uint32_t place = 0;  // in the log; if it is undecided, the place that it would have as a call
    Place began{};
  };
  struct Connection {
    std::uint32_t client = 0, server = 0;
    ConnectionReader reader{};
    std::map<std::uint64_t, Exchange> open{};
    std::optional<core::Duration> client_closed{};
    bool has_server_closed = false;
    std::string last_path{};

    // A time at which the sender of a request still ran. Its successor may start at the very moment of the close.
    [[nodiscard]] core::Duration SentBy(core::Duration read) const {
      return client_closed ? *client_closed - core::Duration{1} : read;
    }
  };
  // A collector may rename a span. Two spans that begin at the same nanosecond and share their ids are one.
  using SpanKey = std::tuple<std::uint64_t, facts::TraceId, std::uint64_t>;
  static SpanKey KeyOf(const tracing::SpanSummary& span);

  Connection& ConnectionOf(const Place& place, const sim::programs::StreamEnd& end);
  void Note(const Place& place, Connection& connection);
  void NoteHeader(const Place& place, const Sighting& request, Connection& connection);
  void NoteBody(const Place& place, const Sighting& request, Connection& connection);
  void NoteCall(const http::Message& request, Exchange& exchange, Connection& connection);
  void MakeRoomForCall(std::uint32_t place, const Exchange& newcomer);
  void NoteExport(const Place& place, const Sighting& request, Connection& connection);
  void NoteEnd(const Place& place, const Sighting& end, Exchange exchange);

  std::vector<bool> takes_otlp_;
  sim::programs::WireLog log_;
  std::map<std::uint64_t, Connection> connections_;
  std::map<SpanKey, std::uint32_t> spans_;
  Propagation propagation_;
  Sightings seen_;
  std::size_t buffered_ = 0;
};

}  // namespace tools::programs::wire
