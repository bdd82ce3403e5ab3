// The backend behind programs: a server of OTLP. As in protocols/collector/plain_backend.h, its store loses nothing.
//
// Each of its ports takes both HTTP and gRPC. It announces an application's span under the content that was sent, so
// the invariants see one span at both ends.
#include <chrono>
#include <variant>

#include "tools/programs/collectors/pipeline.h"
#include "tools/programs/collectors/pipeline_roll_call.h"
#include "tools/programs/wire/otlp_grpc.h"
#include "tools/programs/wire/otlp_http.h"

namespace tools::programs {
namespace {

class OtlpBackend final : public PipelineEnd {
 public:
  using PipelineEnd::PipelineEnd;

  void Start() override {
    for (const std::uint16_t port : pipeline_.backend_ports) endpoint_->Listen(port);
    if (!pipeline_.traffic) return Tick();
    host_.Announce(facts::StoreShared{});
    host_.Announce(pipeline_.programs);
  }
  void OnClosing() override {
    if (pipeline_.calls_roll && roll_call_.Ask(*endpoint_))
      host_.Arm({Timer::Kind::kProcess, 0}, {RollCall::kPatience, RollCall::kPatience});
  }
  void OnTimer(Timer /*timer*/) override { pipeline_.traffic ? OnClosing() : Tick(); }

 private:
  struct Client {
    bool has_spoken = false;
    std::string input;
    http::Reader reader{http::Reader::Of::kRequests, tracing::Batch::kMaxBytes};
    std::unique_ptr<http2::Session> session;  // null: HTTP/1
  };

  // A run of services can end only at an event, and they may all be idle.
  void Tick() {
    constexpr core::Duration kSecond = std::chrono::seconds(1);
    host_.Arm({Timer::Kind::kProcess, 0}, {kSecond, kSecond});
  }

  void Poll() override {
    roll_call_.Poll();
    for (const std::uint16_t port : pipeline_.backend_ports) {
      while (const auto connection = endpoint_->Accept(port)) clients_[*connection] = {};
    }
    pipeline_.reached_backend |= !clients_.empty();
    for (auto at = clients_.begin(); at != clients_.end();) {
      const bool stays = Serve(at->first, at->second);
      if (!stays) endpoint_->Close(at->first);
      at = stays ? std::next(at) : clients_.erase(at);
    }
  }

  // False: the connection has ended.
  bool Serve(Endpoint::Connection connection, Client& client) {
    const bool is_open = endpoint_->Read(connection, client.input) == Endpoint::State::kOpen;
    if (!client.has_spoken) {
      StopAt(otlp::WhyOtherProtocol(client.input));
      if (client.input.size() < http2::kPreface.size() && http2::kPreface.starts_with(client.input)) return is_open;
      client.has_spoken = true;
      if (client.input.starts_with(http2::kPreface))
        client.session = std::make_unique<http2::Session>(http2::Session::Role::kServer, tracing::Batch::kMaxBytes);
    }
    return (client.session ? ServeHttp2(connection, client) : ServeHttp1(connection, client)) && is_open;
  }

  bool ServeHttp1(Endpoint::Connection connection, Client& client) {
    while (const std::optional<http::Message> request = client.reader.Read(client.input)) {
      endpoint_->Write(connection, otlp::WriteResult(*request, Handle(*request)));
      if (request->closes) return false;
    }
    if (const std::optional<http::Error>& error = client.reader.error()) {
      endpoint_->Write(connection, otlp::WriteResult({.closes = true}, Reject(*error)));
      return false;
    }
    if (client.reader.TakeExpectation()) endpoint_->Write(connection, http::kContinue);
    return true;
  }

  bool ServeHttp2(Endpoint::Connection connection, Client& client) {
    for (const http2::Incoming& request : client.session->Read(std::exchange(client.input, {}))) {
      if (!request.was_reset)
        client.session->Answer(request.stream, otlp::WriteHttp2Result(request.message, Handle(request.message)));
    }
    if (const std::string output = client.session->TakeOutput(); !output.empty()) endpoint_->Write(connection, output);
    return !client.session->has_ended();
  }

  otlp::Result Handle(const http::Message& request) {
    StopAt(otlp::WhyOtherCompression(request));
    const auto read = otlp::ReadExport(request);
    if (const auto* error = std::get_if<http::Error>(&read)) return Reject(*error);
    const auto& batch = std::get<tracing::Batch>(read);
    const auto matches = pipeline_.traffic ? pipeline_.sent.Recognise(batch) : std::vector<SentSpans::Match>();
    if (const core::NodeContext& context = host_.context(); context.admission != nullptr) {
      if (const auto refusal = context.admission->Refuse(*context.chooser)) return Refuse(request, matches, *refusal);
    }
    for (const SentSpans::Match& match : matches) Store(match);
    pipeline_.wire->OnStored(host_.Here(), batch);
    return {static_cast<std::uint64_t>(std::ranges::count(batch.spans(), false, &tracing::SpanSummary::valid))};
  }

  void Store(const SentSpans::Match& match) {
    const tracing::SpanSummary& span = match.span;
    const facts::TraceId trace = collector::ToFact(span.trace);
    if (match.altered) host_.Announce(facts::SpanAltered{trace, span.id.value, *match.altered});
    if (!span.valid) return;
    for (const core::Fingerprint& content : match.originals) {
      host_.Tell(facts::SpanCarried{content});
      host_.Announce(facts::SpanStored{content, trace, span.id.value, span.parent.value});
      host_.Announce(facts::SpanAcknowledged{content});
    }
  }

  otlp::Result Refuse(const http::Message& request, const std::vector<SentSpans::Match>& matches,
                      core::Refusal refusal) {
    const std::string why = "refused by the fault export_refusal";
    // OTLP, "OTLP/HTTP Throttling": either status may ask for a delay. Some SDKs know only 503.
    const bool says_429 = !pipeline_.traffic && refusal.retry_after > core::Duration{} && !grpc::IsGrpc(request);
    const http::Status status = says_429 ? http::kTooManyRequests : http::kUnavailable;
    if (!refusal.permanent) return {0, http::Error{status, why}, refusal.retry_after, pipeline_.has_short_details};
    for (const SentSpans::Match& match : matches) {
      for (const core::Fingerprint& content : match.originals) host_.Announce(facts::SpanRefused{content});
    }
    return {0, http::Error{http::kBadRequest, why}};
  }

  otlp::Result Reject(const http::Error& error) {
    pipeline_.troubles.try_emplace(
        Pipeline::Trouble::kBadRequest,
        "the backend answered a request with HTTP " + std::to_string(error.status) + ": " + error.text);
    return {0, error};
  }

  // A limit of this backend must not look like a loss in the programs.
  static void StopAt(const std::string& obstacle) {
    if (!obstacle.empty()) throw Misconfigured("cannot serve a program that " + obstacle);
  }

  void EndProcess() override {
    for (const auto& [connection, client] : clients_) endpoint_->Close(connection);
    clients_.clear();
    roll_call_.Forget();
  }

  std::map<Endpoint::Connection, Client> clients_;
  RollCall roll_call_{pipeline_};
};

}  // namespace

std::unique_ptr<Behaviour> MakeBackend(Host& host, Pipeline& pipeline) {
  return std::make_unique<OtlpBackend>(host, pipeline);
}

}  // namespace tools::programs
