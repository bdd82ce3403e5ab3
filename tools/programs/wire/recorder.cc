#include "tools/programs/wire/recorder.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>
#include <variant>

#include "protocols/core/check.h"
#include "protocols/tracing/otlp.h"
#include "tools/programs/console.h"
#include "tools/programs/wire/otlp_grpc.h"
#include "tools/programs/wire/otlp_http.h"

namespace tools::programs::wire {
namespace {

using sim::programs::WireCall;
using sim::programs::WireExport;

constexpr std::size_t kLongestWord = 100;        // of a path or a name
constexpr std::size_t kSearchedBytes = 1 << 16;  // of a body, for markers

void FindMarkers(std::string_view text, std::uint64_t& marker) {
  for (std::size_t at = text.find(kMarkerWord); at != std::string_view::npos; at = text.find(kMarkerWord, at)) {
    at += kMarkerWord.size();
    std::uint64_t number = 0;
    std::from_chars(text.data() + at, text.data() + text.size(), number);
    if (number != 0) marker = marker == 0 || marker == number ? number : WireCall::kSeveralMarkers;
  }
}

// A marker in the baggage travels with the trace's context, so it would share that context's mistakes.
std::uint64_t MarkerOf(const http::Message& request) {
  std::uint64_t marker = 0;
  FindMarkers(request.target, marker);
  for (const auto& [name, value] : request.fields) {
    if (name != "baggage" && name != "tracestate" && name != "host" && name != ":authority") FindMarkers(value, marker);
  }
  FindMarkers(std::string_view(request.body).substr(0, kSearchedBytes), marker);
  return marker;
}

// A server's library gives these answers by itself, for a bad request, a passed deadline or a shutdown.
bool WasHandled(const http::Message& answer) {
  using Code = absl::StatusCode;
  constexpr int kRequestTimeout = 408;
  constexpr std::array kOfHttp{int{http::kBadRequest}, kRequestTimeout, int{http::kHeadTooLarge},
                               int{http::kNotImplemented}, int{http::kUnavailable}};
  constexpr std::array kOfGrpc{Code::kCancelled, Code::kDeadlineExceeded, Code::kResourceExhausted,
                               Code::kUnimplemented, Code::kUnavailable};
  return std::ranges::count(kOfHttp, answer.status) == 0 && std::ranges::count(kOfGrpc, grpc::CodeOf(answer)) == 0;
}

std::string ServiceOf(const faultline::otlp::Resource& resource) {
  for (const faultline::otlp::KeyValue& attribute : resource.attributes()) {
    if (attribute.key() == "service.name") return Excerpt(attribute.value().string_value(), kLongestWord);
  }
  return "";
}

// For the spans of the batch that are new to the log, which have these places in it.
void Describe(const tracing::Batch& batch, const std::map<std::size_t, std::uint32_t>& places,
              sim::programs::WireLog& log) {
  constexpr int kServer = 2, kConsumer = 5;  // of SpanKind
  const faultline::otlp::ExportTraceServiceRequest request = tracing::Decode(batch);
  std::size_t number = 0;
  for (const auto& of_resource : request.resource_spans()) {
    const std::string service = ServiceOf(of_resource.resource());
    for (const auto& of_scope : of_resource.scope_spans()) {
      for (const auto& span : of_scope.spans()) {
        const auto place = places.find(number++);
        if (place == places.end()) continue;
        sim::programs::WireSpan& logged = log.spans[place->second];
        logged.service = service;
        logged.name = Excerpt(span.name(), kLongestWord);
        logged.serves = span.kind() == kServer || span.kind() == kConsumer;
        logged.has_links = span.links_size() > 0;
      }
    }
  }
}

}  // namespace

Recorder::SpanKey Recorder::KeyOf(const tracing::SpanSummary& span) {
  return {span.id.value, {span.trace.high, span.trace.low}, span.start_nanos};
}

// An address of loopback belongs to no node.
Recorder::Connection& Recorder::ConnectionOf(const Place& place, const sim::programs::StreamEnd& end) {
  const auto [at, is_new] = connections_.try_emplace(end.connection);
  if (!is_new) return at->second;
  const std::uint32_t peer =
      sim::programs::NodeAt(end.peer, static_cast<std::uint32_t>(log_.lives.size())).value_or(place.node);
  at->second.client = end.is_server ? peer : place.node;
  at->second.server = end.is_server ? place.node : peer;
  return at->second;
}

void Recorder::OnRead(const Place& place, const sim::programs::StreamEnd& end, std::string_view bytes) {
  using Protocol = ConnectionReader::Protocol;
  Connection& connection = ConnectionOf(place, end);
  ConnectionReader& reader = connection.reader;
  const Protocol before = reader.protocol();
  CHECK(buffered_ >= reader.buffered());
  buffered_ -= reader.buffered();
  reader.Read(end.is_server ? Side::kClient : Side::kServer, bytes, seen_);
  if (buffered_ + reader.buffered() > kMostBuffered) reader.GiveUp();
  buffered_ += reader.buffered();
  Note(place, connection);
  if (reader.protocol() == before) return;
  if (reader.protocol() == Protocol::kTls) ++log_.unread[{connection.client, connection.server}].tls;
  if (reader.protocol() != Protocol::kUnreadable) return;
  ++log_.unread[{connection.client, connection.server}].other;
  if (reader.began_as_http())
    log_.last_read.push_back(
        {.from = connection.client, .to = connection.server, .read = place.when, .path = connection.last_path});
}

void Recorder::OnClosed(const Place& place, const sim::programs::StreamEnd& end) {
  Connection& connection = ConnectionOf(place, end);
  buffered_ -= connection.reader.buffered();
  connection.reader.End(end.is_server ? Side::kClient : Side::kServer, seen_);
  Note(place, connection);
  for (const auto& [number, exchange] : connection.open) {
    if (exchange.kind != Exchange::Kind::kCall) continue;
    WireCall& call = log_.calls[exchange.place];
    (end.is_server ? call.receiver_works : call.sender_waits) = false;
  }
  if (end.is_server) connection.has_server_closed = true;
  if (!end.is_server) connection.client_closed = place.when.time;
  if (connection.client_closed && connection.has_server_closed) {
    connections_.erase(end.connection);
  } else {
    buffered_ += connection.reader.buffered();
  }
}

void Recorder::Note(const Place& place, Connection& connection) {
  for (const Sighting& sighting : seen_) {
    if (sighting.kind == Sighting::Kind::kAnswer || sighting.kind == Sighting::Kind::kReset) {
      if (const auto open = connection.open.extract(sighting.exchange)) NoteEnd(place, sighting, open.mapped());
      continue;
    }
    if (!connection.open.contains(sighting.exchange)) NoteHeader(place, sighting, connection);
    if (sighting.kind == Sighting::Kind::kRequest) NoteBody(place, sighting, connection);
  }
  seen_.clear();
}

// A receiver of OTLP gets no calls on those paths, so there even a malformed request counts as an export.
void Recorder::NoteHeader(const Place& place, const Sighting& request, Connection& connection) {
  Exchange& exchange = connection.open[request.exchange] = {Exchange::Kind::kUndecided,
                                                            static_cast<std::uint32_t>(log_.calls.size()), place};
  const bool may_be_export = takes_otlp_[connection.server] ? otlp::SignalOf(request.message) != otlp::Signal::kNone
                                                            : otlp::HasHeaderOfExport(request.message);
  if (!may_be_export) NoteCall(request.message, exchange, connection);
}

void Recorder::NoteBody(const Place& place, const Sighting& request, Connection& connection) {
  Exchange& exchange = connection.open.at(request.exchange);
  if (exchange.kind == Exchange::Kind::kUndecided && !takes_otlp_[connection.server] &&
      !otlp::HasBodyOfExport(request.message))
    NoteCall(request.message, exchange, connection);
  if (exchange.kind == Exchange::Kind::kCall) {
    log_.calls[exchange.place].marker = MarkerOf(request.message);
    return;
  }
  connection.open.erase(request.exchange);
  if (otlp::SignalOf(request.message) == otlp::Signal::kTraces) NoteExport(place, request, connection);
}

void Recorder::NoteCall(const http::Message& request, Exchange& exchange, Connection& connection) {
  const Place& began = exchange.began;
  connection.last_path = Excerpt(std::string_view(request.target).substr(0, request.target.find('?')), kLongestWord);
  WireCall call{.from = connection.client,
                .to = connection.server,
                .read = began.when,
                .stamp = began.wall,
                .sent_by = std::min(connection.SentBy(began.when.time), began.when.time),
                .method = grpc::IsGrpc(request) ? "gRPC" : Excerpt(request.method, kLongestWord),
                .path = connection.last_path,
                .marker = MarkerOf(request),
                .sender_waits = !connection.client_closed,
                .receiver_works = !connection.has_server_closed};
  if (const std::optional<tracing::TraceContext> context = propagation_.ContextOf(request, call.from, call.to)) {
    call.trace = {context->trace.high, context->trace.low};
    call.parent = context->parent.value;
    call.is_sampled = (context->flags & tracing::kSampled) != 0;
  } else {
    call.foreign_header = ForeignContextHeader(request);
  }
  exchange.kind = Exchange::Kind::kCall;
  CHECK(exchange.place <= log_.calls.size());
  if (exchange.place < log_.calls.size()) MakeRoomForCall(exchange.place, exchange);
  log_.calls.insert(log_.calls.begin() + exchange.place, std::move(call));
}

// Calls stand in the order of their headers, so that a cause precedes its effects.
void Recorder::MakeRoomForCall(std::uint32_t place, const Exchange& newcomer) {
  for (auto& [number, connection] : connections_) {
    for (auto& [unused, other] : connection.open) {
      if (&other != &newcomer && other.kind != Exchange::Kind::kExport && other.place >= place) ++other.place;
    }
  }
}

void Recorder::NoteExport(const Place& place, const Sighting& request, Connection& connection) {
  const auto read = otlp::ReadExport(request.message);
  const auto* const batch = std::get_if<tracing::Batch>(&read);
  if (batch == nullptr) return void(++log_.unread[{connection.client, connection.server}].exports);
  const auto number = static_cast<std::uint32_t>(log_.exports.size());
  connection.open[request.exchange] = {Exchange::Kind::kExport, number};
  log_.exports.push_back({connection.client, connection.server, place.when, connection.SentBy(place.when.time)});
  std::map<std::size_t, std::uint32_t> fresh;
  for (const tracing::SpanSummary& span : batch->spans()) {
    if (!span.valid) continue;
    const auto [at, is_new] = spans_.try_emplace(KeyOf(span), log_.spans.size());
    if (is_new) {
      fresh[static_cast<std::size_t>(&span - batch->spans().data())] = at->second;
      log_.spans.push_back({.trace = {span.trace.high, span.trace.low},
                            .id = span.id.value,
                            .parent = span.parent.value,
                            .start = span.start_nanos,
                            .end = span.end_nanos,
                            .origin = connection.client});
    }
    log_.spans[at->second].exports.push_back(number);
  }
  if (!fresh.empty()) Describe(*batch, fresh, log_);
}

void Recorder::NoteEnd(const Place& place, const Sighting& end, Exchange exchange) {
  const bool is_answer = end.kind == Sighting::Kind::kAnswer;
  CHECK(exchange.kind != Exchange::Kind::kUndecided);
  if (exchange.kind == Exchange::Kind::kCall) {
    WireCall& call = log_.calls[exchange.place];
    call.sender_waits = call.receiver_works = false;
    if (!is_answer) return;
    call.answered = place.when;
    call.status = otlp::StatusText(end.message);
    call.was_handled = WasHandled(end.message);
  } else if (is_answer) {
    using Kind = otlp::Answer::Kind;
    const otlp::Answer answer = otlp::ReadAnswer(end.message, place.wall);
    WireExport& sent = log_.exports[exchange.place];
    sent.answer = answer.kind == Kind::kAccepted ? WireExport::Answer::kAccepted
                  : answer.kind == Kind::kRetry  ? WireExport::Answer::kRetry
                                                 : WireExport::Answer::kRefused;
    sent.answered = place.when;
    sent.status = otlp::StatusText(end.message);
    sent.retry_after = answer.retry_after;
    sent.rejected = answer.rejected;
  }
}

void Recorder::OnStored(const Place& place, const tracing::Batch& batch) {
  for (const tracing::SpanSummary& span : batch.spans()) {
    const auto known = spans_.find(KeyOf(span));
    if (known != spans_.end() && !log_.spans[known->second].stored) log_.spans[known->second].stored = place.when;
  }
}

void Recorder::OnStart(const Place& place) { log_.lives[place.node].push_back({place.when.time}); }

void Recorder::OnTerminate(const Place& place) {
  std::vector<sim::programs::WireLife>& lives = log_.lives[place.node];
  if (!lives.empty() && !lives.back().ended) lives.back().terminated = place.when.time;
}

void Recorder::OnEnd(const Place& place, bool was_killed) {
  std::vector<sim::programs::WireLife>& lives = log_.lives[place.node];
  if (lives.empty() || lives.back().ended) return;
  lives.back().ended = place.when.time;
  lives.back().was_killed = was_killed;
}

}  // namespace tools::programs::wire
