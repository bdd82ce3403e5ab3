// The backend behind programs: an OTLP/HTTP server. As in protocols/collector/plain_backend.h, its store loses nothing.
//
// It announces a span under the content that the application sent, so the invariants see one span at both ends. It also
// listens on the port of gRPC, so that it can explain that mistake.
#include <variant>

#include "tools/programs/collectors/otlp_http.h"
#include "tools/programs/collectors/pipeline.h"
#include "tools/programs/collectors/pipeline_roll_call.h"

namespace tools::programs {
namespace {

class HttpBackend final : public PipelineEnd {
 public:
  using PipelineEnd::PipelineEnd;

  void Start() override {
    for (const std::uint16_t port : kPorts) endpoint_->Listen(port);
    host_.Announce(facts::StoreShared{});
    host_.Announce(pipeline_.programs);
  }
  void OnClosing() override {
    if (pipeline_.calls_roll && roll_call_.Ask(*endpoint_))
      host_.Arm({Timer::Kind::kProcess, 0}, {RollCall::kPatience, RollCall::kPatience});
  }
  void OnTimer(Timer /*timer*/) override { OnClosing(); }

 private:
  static constexpr std::array kPorts{otlp::kGrpcPort, otlp::kHttpPort};

  struct Client {
    bool spoke_http = false;
    std::string input;
    http::Reader reader{http::Reader::Of::kRequests, tracing::Batch::kMaxBytes};
  };

  void Poll() override {
    roll_call_.Poll(*endpoint_);
    for (const std::uint16_t port : kPorts) {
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
    const Endpoint::State state = endpoint_->Read(connection, client.input);
    if (!client.spoke_http && !client.input.empty()) {
      StopAt(otlp::WhyOtherProtocol(client.input));
      client.spoke_http = client.input.find('\n') != std::string::npos;
    }
    while (const std::optional<http::Message> request = client.reader.Read(client.input)) {
      endpoint_->Write(connection, Respond(*request));
      if (request->closes) return false;
    }
    if (const std::optional<http::Error>& error = client.reader.error()) {
      endpoint_->Write(connection, Reject({.closes = true}, *error));
      return false;
    }
    if (client.reader.TakeExpectation()) endpoint_->Write(connection, http::kContinue);
    return state == Endpoint::State::kOpen;
  }

  std::string Respond(const http::Message& request) {
    StopAt(otlp::WhyOtherCompression(request));
    const auto read = otlp::ReadExport(request);
    if (const auto* error = std::get_if<http::Error>(&read)) return Reject(request, *error);
    const std::vector<SentSpans::Match> matches = pipeline_.sent.Recognise(std::get<tracing::Batch>(read));
    if (const core::NodeContext& context = host_.context(); context.admission != nullptr) {
      if (const auto refusal = context.admission->Refuse(*context.chooser)) return Refuse(request, matches, *refusal);
    }
    std::uint64_t rejected = 0;
    for (const SentSpans::Match& match : matches) {
      Store(match);
      rejected += match.span.valid ? 0 : 1;
    }
    return otlp::WriteSuccess(request, rejected);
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

  std::string Refuse(const http::Message& request, const std::vector<SentSpans::Match>& matches,
                     core::Refusal refusal) {
    const std::string why = "refused by the fault export_refusal";
    if (!refusal.permanent) return otlp::WriteFailure(request, {http::kUnavailable, why}, refusal.retry_after);
    for (const SentSpans::Match& match : matches) {
      for (const core::Fingerprint& content : match.originals) host_.Announce(facts::SpanRefused{content});
    }
    return otlp::WriteFailure(request, {http::kBadRequest, why});
  }

  std::string Reject(const http::Message& request, const http::Error& error) {
    pipeline_.troubles.try_emplace(
        Pipeline::Trouble::kBadRequest,
        "the backend answered a request with HTTP " + std::to_string(error.status) + ": " + error.text);
    return otlp::WriteFailure(request, error);
  }

  // A limit of this backend must not look like a loss in the programs.
  static void StopAt(const std::string& obstacle) {
    if (!obstacle.empty()) throw Misconfigured("cannot serve a program that " + obstacle);
  }

  void EndProcess() override {
    for (const auto& [connection, client] : clients_) endpoint_->Close(connection);
    clients_.clear();
  }

  std::map<Endpoint::Connection, Client> clients_;
  RollCall roll_call_{pipeline_};
};

}  // namespace

std::unique_ptr<Behaviour> MakeBackend(Host& host, Pipeline& pipeline) {
  return std::make_unique<HttpBackend>(host, pipeline);
}

}  // namespace tools::programs
