#include "tools/programs/s3/server.h"

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "tools/programs/played_process.h"
#include "tools/programs/s3/store.h"
#include "tools/programs/wire/otlp_http.h"

namespace tools::programs::s3 {
namespace {

class Server final : public PlayedProcess {
 public:
  Server(Host& host, const Setup& setup)
      : PlayedProcess(host, setup.nodes),
        store_(std::string(sim::programs::kObjectStoreName), setup.plan.programs->buckets) {}

  void Start() override { endpoint_->Listen(sim::programs::kObjectStorePort); }

 private:
  struct Client {
    bool has_spoken = false;
    std::string input;
    http::Reader reader{http::Reader::Of::kRequests, kMostBodyBytes};
  };

  void Poll() override {
    while (const auto connection = endpoint_->Accept(sim::programs::kObjectStorePort)) clients_[*connection] = {};
    for (auto at = clients_.begin(); at != clients_.end();) {
      const bool stays = Serve(at->first, at->second);
      if (!stays) endpoint_->Close(at->first);
      at = stays ? std::next(at) : clients_.erase(at);
    }
  }

  // False: the connection has ended.
  bool Serve(Endpoint::Connection connection, Client& client) {
    const bool is_open = endpoint_->Read(connection, client.input) == Endpoint::State::kOpen;
    if (!client.has_spoken && otlp::IsTls(client.input))
      throw Misconfigured("cannot serve a program that speaks TLS; give it the endpoint http://s3:9000");
    client.has_spoken = client.has_spoken || !client.input.empty();
    while (const std::optional<http::Message> request = client.reader.Read(client.input)) {
      // boto3 waits for this even without a body, or else misreads its connection's next response.
      if (request->body.empty() && request->Lists("expect", "100-continue"))
        endpoint_->Write(connection, http::kContinue);
      endpoint_->Write(connection, ResponseTo(*request));
      if (request->closes) return false;
    }
    if (const std::optional<http::Error>& error = client.reader.error()) {
      if (error->status == http::kContentTooLarge)
        throw sim::programs::Unsupported("gets a request of more than " + std::to_string(kMostBodyBytes) + " bytes");
      endpoint_->Write(connection, Reject(*error));
      return false;
    }
    if (client.reader.TakeExpectation()) endpoint_->Write(connection, http::kContinue);
    return is_open;
  }

  std::string ResponseTo(const http::Message& request) {
    if (const core::NodeContext& context = host_.context(); context.admission != nullptr) {
      if (const auto refusal = context.admission->Refuse(*context.chooser)) return Refuse(request, refusal->permanent);
    }
    std::variant<std::string, Unsupported> response = store_.Serve(request, clocks_.wall);
    if (const auto* lacking = std::get_if<Unsupported>(&response))
      throw sim::programs::Unsupported("does not serve " + lacking->operation);
    return std::get<std::string>(std::move(response));
  }

  void EndProcess() override {
    for (const auto& [connection, client] : clients_) endpoint_->Close(connection);
    clients_.clear();
  }

  Store store_;
  std::map<Endpoint::Connection, Client> clients_;
};

}  // namespace

std::unique_ptr<Behaviour> MakeServer(Host& host, const Setup& setup) { return std::make_unique<Server>(host, setup); }

}  // namespace tools::programs::s3
