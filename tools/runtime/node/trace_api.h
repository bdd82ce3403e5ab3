// The API of a collector: POST /v1/traces takes OTLP/HTTP, and GET /v1/traces/ID returns this node's spans of a trace.
//
// Like the simulated collector (protocols/collector/collector.h), it proposes each export to its protocol as one
// command.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "absl/container/btree_set.h"
#include "protocols/core/env.h"
#include "protocols/machines/span_store.h"
#include "tools/runtime/client_slots.h"
#include "tools/runtime/http.h"

namespace tools::runtime {

class TraceApi {
  template <class N>
  static constexpr bool kHasLog = core::AlternativeOf<facts::EntryApplied, typename N::Fact>;

 public:
  template <class N>
  std::variant<HttpResponse, Call<N>> Translate(const HttpRequest& request, const N& node) {
    if (request.path != kPath) return TranslateRead(request, node);
    Export read = ReadOnce(request);
    // A log is applied only once a majority has it, so a repeat needs no new entry.
    if (read.batch.spans().empty() || (kHasLog<N> && HasAll(read.batch))) return std::move(read.response);
    Call<N> call{{}, [this, response = std::move(read.response)](const typename N::Reply&) {
                   lags_ = false;
                   return response;
                 }};
    call.request.command = std::move(read.batch);
    return call;
  }

  // Without a log, a node stores an export before enough others have it. A repeat waits for that update, as if it had
  // made it. Returns false if there is none.
  template <class N>
  requires(!kHasLog<N>) static bool JoinsEqual(N& node, core::RequestId id, const typename N::Request& request,
                                               core::Env<N>& env) {
    auto& replica = ReplicaOf(node);
    const auto& store = replica.store();
    const auto equal = store.subjects.find(machines::SpanStore::Subject(request.command));
    if (equal == store.subjects.end() || equal->second.empty()) return false;
    replica.Wait({store.standing.at(equal->second.front()), id, {}}, env);
    return true;
  }

  void Start(std::uint64_t starts) { lags_ = starts > 1; }

  void Observe(const core::Any& fact) {
    if (fact.If<facts::StoreEmptied>() != nullptr) spans_.clear();
    if (const auto* span = fact.If<facts::SpanStored>())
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

  // No span is ever removed, so a checkpoint frees little space. The node can do without.
  template <class Config>
  static void PutOffCheckpoints(Config& config) {
    if constexpr (requires { config.snapshot_every; }) {
      config.snapshot_every = UINT32_MAX;
    } else {
      config.checkpoint_every = UINT32_MAX;
    }
  }

 private:
  static constexpr std::string_view kPath = "/v1/traces";

  // The valid spans of a request, and the response once they are stored.
  struct Export {
    HttpResponse response;
    tracing::Batch batch{};
  };

  template <class N>
  static auto& ReplicaOf(N& node) {
    if constexpr (requires { node.anti_entropy; }) {
      return node.anti_entropy.replica;
    } else if constexpr (requires { node.local; }) {
      return node.local;
    } else {
      return node.replica;
    }
  }

  // A restarted node applies its log again only once it learns what is committed. So its first read waits for an empty
  // export, which follows all earlier entries.
  template <class N>
  std::variant<HttpResponse, Call<N>> TranslateRead(const HttpRequest& request, const N& node) {
    std::variant<HttpResponse, tracing::TraceId> trace = TraceOf(request);
    if (HttpResponse* refusal = std::get_if<0>(&trace)) return std::move(*refusal);
    const auto find = [this, &node, id = std::get<1>(trace), as_protobuf = request.accepts_protobuf] {
      lags_ = false;
      return Find(id, as_protobuf, ReplicaOf(node).machine);
    };
    if (!kHasLog<N> || !lags_) return find();
    return Call<N>{{}, [find](const typename N::Reply&) { return find(); }};
  }

  static Export Read(const HttpRequest& request);
  Export ReadOnce(const HttpRequest& request);
  static std::variant<HttpResponse, tracing::TraceId> TraceOf(const HttpRequest& request);
  [[nodiscard]] bool HasAll(const tracing::Batch& batch) const;
  [[nodiscard]] HttpResponse Find(tracing::TraceId trace, bool as_protobuf, const machines::SpanStore& store) const;

  // Built from facts, which wait for the disk. So a reader never sees a span that a crash could take back.
  absl::btree_set<std::pair<tracing::TraceId, core::Fingerprint>> spans_;
  std::optional<std::pair<core::Fingerprint, Export>> last_large_;  // by its type and body
  bool lags_ = false;  // the store may lack spans that it had before the last start
};

}  // namespace tools::runtime
