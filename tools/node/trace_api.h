// The API of a collector: POST /v1/traces takes OTLP/HTTP, and GET /v1/traces/ID returns this node's spans of a trace.
//
// Like the simulated collector (protocols/collector/collector.h), it proposes each export to its protocol as one
// command.
#pragma once

#include <chrono>
#include <cstddef>
#include <map>
#include <string>
#include <variant>

#include "protocols/machines/span_store.h"
#include "tools/runtime/client_slots.h"
#include "tools/runtime/http.h"

namespace tools::runtime {

class TraceApi {
 public:
  template <class N>
  std::variant<HttpResponse, Call<N>> Translate(const HttpRequest& request, const N& node) const {
    if (request.path != kPath) return Find(request, StoreOf(node));
    Export read = Read(request);
    if (read.batch.spans().empty()) return std::move(read.response);
    Call<N> call{{}, [response = std::move(read.response)](const typename N::Reply&) { return response; }};
    call.request.command = std::move(read.batch);
    return call;
  }

  template <class Fact>
  void Observe(const Fact& fact) {
    if (std::holds_alternative<facts::StoreEmptied>(fact)) spans_.clear();
    if (const auto* span = std::get_if<facts::SpanStored>(&fact))
      spans_.emplace(tracing::TraceId{span->trace.high, span->trace.low}, span->content);
  }

  // A protocol's defaults suit small commands that take no time. An export may have megabytes, and a checkpoint stops
  // the node while it encodes the whole store.
  template <class Config>
  static void SetDefaults(Config& config) {
    using std::chrono_literals::operator""ms;
    config.max_batch = 16;
    if constexpr (requires { config.snapshot_chunk; }) config.snapshot_chunk = 16;
    if constexpr (requires { config.election_timeout; }) config.election_timeout = {1000ms, 2000ms};
    if constexpr (requires { config.tick; }) config.tick = 200ms;
    if constexpr (requires { config.pause; }) config.pause = {300ms, 600ms};
  }

 private:
  static constexpr std::string_view kPath = "/v1/traces";

  // The valid spans of a request, and the response once they are stored.
  struct Export {
    HttpResponse response;
    tracing::Batch batch{};
  };

  template <class N>
  static const machines::SpanStore& StoreOf(const N& node) {
    if constexpr (requires { node.replica(); }) {
      return node.replica().machine;
    } else {
      return node.replica.machine;
    }
  }

  static Export Read(const HttpRequest& request);
  [[nodiscard]] HttpResponse Find(const HttpRequest& request, const machines::SpanStore& store) const;

  // Built from facts, which wait for the disk. So a reader never sees a span that a crash could take back.
  std::multimap<tracing::TraceId, core::Fingerprint> spans_;
};

}  // namespace tools::runtime
