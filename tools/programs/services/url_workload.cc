// A client takes the URLs in turn, on a connection that it keeps alive. In every other round its requests have a
// sampled context, so that their entry into the system can be judged. In the rest, the services begin the traces.
#include "tools/programs/services/url_workload.h"

#include <map>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "protocols/tracing/trace_context.h"
#include "tools/programs/program.h"
#include "tools/programs/services/words.h"

namespace tools::programs::services {
namespace {

using sim::programs::UrlPlan;

constexpr std::string_view kRequestOperation = "request";
constexpr std::uint64_t kMarkersPerSequence = 100;  // the most clients

// A sampler that ignores its parent and keeps a ratio of traces still keeps these. The SDKs compare a half of the id
// with a bound, or the exclusive-or of its quarters.
tracing::TraceContext ContextOfMarker(std::uint64_t marker) {
  constexpr std::uint64_t kOfClients = std::uint64_t{0xC0} << 56;
  return {{marker, marker}, {kOfClients | marker}, tracing::kSampled};
}

// Each service finds the context in the format that it reads. A propagator of B3 must read both of its forms
// (OpenTelemetry specification, "Propagators API", "B3 Extract").
std::string ContextFields(std::uint64_t marker, const sim::programs::KernelPlan& kernel) {
  const tracing::TraceContext context = ContextOfMarker(marker);
  std::string of_w3c = "traceparent: " + tracing::FormatTraceparent(context) + "\r\n";
  const std::string trace = tracing::ToHex(context.trace), span = tracing::ToHex(context.parent);
  if (kernel.quirks.sends_only_traceparent) return of_w3c;
  return absl::StrCat(of_w3c, "b3: ", trace, "-", span, "-1\r\nuber-trace-id: ", trace, ":", span, ":0:01\r\n");
}

// A request without a marker is a test for readiness.
std::string RequestText(const UrlPlan& url, std::uint64_t marker, const std::string& context) {
  const std::string word = marker == 0 ? "ready" : MarkerText(marker);
  const auto marked = [&](const std::string& text) {
    return absl::StrReplaceAll(text, {{std::string(sim::programs::kMarkerPlaceholder), word}});
  };
  std::string fields = absl::StrCat("Host: ", url.host, ":", url.port, "\r\nX-Request-Id: ", word, "\r\n");
  fields += context;
  const std::string body = marked(url.body);
  if (!body.empty()) {
    const bool is_json = body.front() == '{' || body.front() == '[';
    absl::StrAppend(&fields, "Content-Type: application/", is_json ? "json" : "x-www-form-urlencoded", "\r\n");
  }
  return http::Request(url.method, marked(url.target), fields, body);
}

// A service that answers with an error of its own still serves.
bool IsServed(int status) { return status < http::kBadGateway || status > http::kGatewayTimeout; }

using Statuses = std::vector<std::map<int, std::uint64_t>>;  // how often each URL got each; 0 counts its requests

class UrlClient final : public PipelineEnd {
 public:
  UrlClient(Host& host, Pipeline& pipeline, Setup& setup, Statuses& statuses)
      : PipelineEnd(host, pipeline), setup_(setup), urls_(setup.plan.programs->services->urls), statuses_(statuses) {}

  void Start() override {}

  void OnRequest(core::RequestId id, const Request& request) override {
    const std::uint64_t round = (id.sequence - 1) / urls_.size() + core::Number(id.client);
    const std::uint64_t marker = id.sequence * kMarkersPerSequence + core::Number(id.client);
    const UrlPlan& url = urls_[request.key];
    ++statuses_[request.key][0];
    const std::string context =
        round % 2 == 0 ? ContextFields(marker, setup_.plan.programs->machines.front().kernel) : "";
    Send({id, request.key, core::Number(request.node), host_.now()}, RequestText(url, marker, context));
  }

  std::optional<std::string> TryFirstWrite() override {
    constexpr core::Duration kPause = std::chrono::milliseconds(100);
    const core::Duration patience = task_ ? setup_.plan.workload.timeout : kPause;
    if (why_unready_ && host_.now() - tried_at_ >= patience) {
      tried_at_ = host_.now();
      Send({{}, 0, urls_.front().nodes.front(), tried_at_}, RequestText(urls_.front(), 0, ""));
    }
    return why_unready_;
  }

 private:
  struct Task {
    core::RequestId id;  // its sequence is 0 for a test of readiness
    std::uint64_t url = 0;
    std::uint32_t node = 0;
    core::TrueTime asked{};
  };
  struct Link {
    std::uint32_t node = 0;
    std::uint16_t port = 0;
    Endpoint::Connection connection{};
    std::string input{};
    http::Reader reader{http::Reader::Of::kResponses, 0, http::Reader::Excess::kIsCut};
  };

  void Send(const Task& task, const std::string& text) {
    const UrlPlan& url = urls_[task.url];
    if (task_ || (link_ && (link_->node != task.node || link_->port != url.port))) EndProcess();
    if (!link_) link_ = Link{task.node, url.port, endpoint_->Connect(task.node, url.port)};
    if (url.method == "HEAD") link_->reader.ExpectNoBody();
    task_ = task;
    endpoint_->Write(link_->connection, text);
  }

  void Poll() override {
    if (!link_) return;
    const Endpoint::State state = endpoint_->Read(link_->connection, link_->input);
    std::optional<http::Message> response = link_->reader.Read(link_->input);
    if (!response && state == Endpoint::State::kPeerClosed) response = link_->reader.End();
    const std::optional<http::Error> error = link_->reader.error();
    const bool has_ended = error || state == Endpoint::State::kPeerClosed || state == Endpoint::State::kFailed;
    if (!response && !has_ended) return;
    const std::optional<Task> task = std::exchange(task_, std::nullopt);
    if (has_ended || !task || response->closes || !link_->input.empty()) EndProcess();
    if (!task) return;
    const std::string failure = error ? error->text : "the connection was refused, reset or closed";
    End(*task, response ? response->status : 0, response ? "HTTP " + std::to_string(response->status) : failure);
  }

  void End(const Task& task, int status, const std::string& text) {
    const bool is_served = status != 0 && IsServed(status);
    if (task.id.sequence == 0) {
      why_unready_ = "the first URL's last result is \"" + text + '"';
      if (is_served) why_unready_.reset();
      return;
    }
    if (status != 0) ++statuses_[task.url][status];
    const bool succeeds = is_served && status < http::kBadRequest;
    succeeds ? setup_.evidence.Acknowledged(task.id) : setup_.evidence.Failed(task.id, text);
    if (succeeds)
      host_.Replied(task.node, urls_[task.url].body.empty() ? facts::Operation::kRead : facts::Operation::kWrite);
    host_.Answer(task.id, {is_served ? Reply::Type::kOk : Reply::Type::kInfo, {}, core::NodeId{task.node}, text});
  }

  void EndProcess() override {
    if (link_) endpoint_->Close(link_->connection);
    link_.reset();
    task_.reset();
  }

  Setup& setup_;
  const std::vector<UrlPlan>& urls_;
  Statuses& statuses_;
  std::optional<Link> link_;
  std::optional<Task> task_;
  std::optional<std::string> why_unready_ = "the first URL got no answer";
  core::TrueTime tried_at_{};
};

class UrlWorkload final : public Workload {
 public:
  UrlWorkload(Setup& setup, Pipeline& pipeline)
      : setup_(setup), pipeline_(pipeline), urls_(setup.plan.programs->services->urls), statuses_(urls_.size()) {
    setup.plan.servers = {0, setup.plan.nodes};
  }

  std::unique_ptr<Behaviour> MakeBehaviour(Host& host) override {
    if (host.node() >= setup_.plan.nodes) return std::make_unique<UrlClient>(host, pipeline_, setup_, statuses_);
    return std::make_unique<Program>(host, setup_.plan.programs->machines[host.node()]);
  }

  // A request depends only on its number, so the shrinker can remove the others.
  void Complete(Request& request, const sim::RequestDraw& draw) override {
    const std::uint64_t number = draw.client.sequence - 1;
    const std::vector<std::uint32_t>& nodes = urls_[number % urls_.size()].nodes;
    // Two rounds go to each node, so that it gets requests with a context and without.
    const std::uint32_t node = nodes[(number / urls_.size() / 2 + draw.self) % nodes.size()];
    request = {.key = number % urls_.size(), .node = core::NodeId{node}, .in_history = false};
    setup_.evidence.Begin({core::ClientId{draw.self}, draw.client.sequence}, {kRequestOperation, node}, false);
  }

  void Witness(Supply /*supply*/) override {
    for (std::size_t url = urls_.size(); url-- > 0;) {
      constexpr std::uint64_t kFewestTries = 3;  // fewer may all have met a fault
      const auto tries = statuses_[url].extract(0);
      if (!tries || tries.mapped() < kFewestTries || !statuses_[url].empty()) continue;
      pipeline_.doubt = absl::StrCat("workload.urls[", url, "] was never answered in time; ", urls_[url].host,
                                     " must listen on 0.0.0.0:", urls_[url].port);
    }
  }

  void Finish(sim::Report& report) override {
    for (std::size_t url = 0; url < urls_.size(); ++url) {
      const std::map<int, std::uint64_t>& got = statuses_[url];
      if (got.empty() || got.begin()->first < http::kBadRequest) continue;
      report.notes.push_back({absl::StrCat("workload.urls[", url, "]"),
                              absl::StrCat("got only errors, such as HTTP ", got.begin()->first)});
    }
  }

 private:
  Setup& setup_;
  Pipeline& pipeline_;
  const std::vector<UrlPlan>& urls_;
  Statuses statuses_;
};

}  // namespace

std::unique_ptr<Workload> MakeUrlWorkload(Setup& setup, Pipeline& pipeline) {
  return std::make_unique<UrlWorkload>(setup, pipeline);
}

std::vector<std::string> TextsOfUrls(const sim::programs::ServicesPlan& plan) {
  std::vector<std::string> texts;
  texts.reserve(plan.urls.size());
  for (const UrlPlan& url : plan.urls) texts.push_back(url.method + " " + url.target.substr(0, url.target.find('?')));
  return texts;
}

}  // namespace tools::programs::services
