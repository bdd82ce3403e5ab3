#include "tools/programs/storage/reading_application.h"

#include <optional>
#include <string>

#include "absl/strings/str_cat.h"
#include "protocols/collector/reader.h"
#include "tools/programs/collectors/pipeline_application.h"
#include "tools/programs/collectors/pipeline_roll_call.h"
#include "tools/programs/storage/query_api.h"

namespace tools::programs::storage {
namespace {

// Each query has a connection of its own, so that none waits for another, or fails for an earlier fault.
class ReadingApplication final : public HttpApplication {
 public:
  ReadingApplication(Host& host, Pipeline& pipeline, Readers& readers)
      : HttpApplication(host, pipeline), readers_(readers) {}

  void Start() override {
    Announce(facts::StoreShared{});
    HttpApplication::Start();
    reader_.Start(env_);
  }
  void OnTimer(Timer timer) override {
    if (timer == kNextQuery) return reader_.On(collector::ReaderTimer{}, env_);
    timer == kNextRollCall ? OnClosing() : HttpApplication::OnTimer(timer);
  }
  void OnClosing() override {
    is_closing_ = true;
    const bool is_first = host_.node() == sim::programs::FirstApplicationOf(*pipeline_.plan);
    if (is_first && pipeline_.calls_roll && roll_call_.Ask(*endpoint_))
      host_.Arm(kNextRollCall, {RollCall::kPatience, RollCall::kPatience});
  }

 private:
  static constexpr Timer kNextQuery{Timer::Kind::kProcess, kFirstFreeTimer};
  static constexpr Timer kNextRollCall{Timer::Kind::kProcess, kFirstFreeTimer + 1};

  struct ReaderEnv {
    ReadingApplication& of;

    [[nodiscard]] const Readers& config() const { return of.readers_; }
    [[nodiscard]] core::NodeId self() const { return of.self(); }
    [[nodiscard]] core::LocalTime now() const { return of.now(); }
    [[nodiscard]] std::uint64_t Draw(std::uint64_t bound) const { return of.Draw(bound); }
    [[nodiscard]] core::NodeContext node_context() const { return of.node_context(); }
    void Announce(Fact fact) const {
      if (auto* query = std::get_if<facts::TraceQueried>(&fact)) {
        query->node = core::NodeId{config().servers[core::Number(query->node)].node};
        of.is_auditing_ = query->is_audit;
      }
      of.Announce(std::move(fact));
    }
    void Arm(collector::ReaderTimer /*timer*/, core::Between after) const { of.host_.Arm(kNextQuery, after); }
    void Send(core::NodeId server, const collector::TraceQuery& m) const {
      of.Ask(config().servers[core::Number(server)], m);
    }
  };

  struct OpenQuery {
    const Readers::Server* server = nullptr;
    collector::TraceQuery query;
    core::TrueTime sent{};
    bool is_after_healing = false;
    bool is_audit = false;
    std::string input{};
    http::Reader reader{http::Reader::Of::kResponses, kMostAnswerBytes};
  };

  void OnSent(std::uint32_t node, const tracing::Batch& batch) override {
    readers_.exported.Add(batch);
    readers_.unread[{host_.node(), node}].push_back(batch);
  }

  void OnAccepted(core::NodeId node, const tracing::Batch& batch) override {
    for (const tracing::SpanSummary& span : batch.spans()) {
      if (!span.valid) continue;
      Announce(facts::SpanStored{span.content, collector::ToFact(span.trace), span.id.value, span.parent.value});
      Announce(facts::SpanAcknowledged{span.content});
    }
    host_.Replied(core::Number(node), facts::Operation::kWrite);
    reader_.OnAcknowledged(batch.spans(), env_);
  }

  // Readers turn to every node, so a node that has stopped answering would hide behind the others without a roll call.
  void Ask(const Readers::Server& server, const collector::TraceQuery& query) {
    const auto port = static_cast<std::uint16_t>(server.query.port);
    const Endpoint::Connection connection = endpoint_->Connect(server.node, port);
    const std::string host = absl::StrCat(sim::programs::IpText(sim::programs::IpOf(server.node)), ":", port);
    endpoint_->Write(connection, WriteQuery(server.query, query.trace, host));
    open_.emplace(connection, OpenQuery{&server, query, host_.now(), IsHealed(), is_auditing_});
    if (IsHealed() && !is_closing_ && pipeline_.calls_roll)
      pipeline_.evidence->CallRoll({kQueryOperation, server.node});
  }

  void Poll() override {
    HttpApplication::Poll();
    roll_call_.Poll();
    for (auto at = open_.begin(); at != open_.end();) {
      const std::optional<Answer> answer = AnswerAt(at->first, at->second);
      if (!answer) {
        ++at;
        continue;
      }
      endpoint_->Close(at->first);
      Count(at->second, *answer);
      Report(at->second, *answer);
      at = open_.erase(at);
    }
  }

  // None: the query is still open.
  std::optional<Answer> AnswerAt(Endpoint::Connection connection, OpenQuery& open) {
    if (host_.now() - open.sent > readers_.reading->rules.timeout) return Answer{Answer::Kind::kFailure, "a timeout"};
    const Endpoint::State state = endpoint_->Read(connection, open.input);
    std::optional<http::Message> response = open.reader.Read(open.input);
    if (!response && state == Endpoint::State::kPeerClosed) response = open.reader.End();
    if (response) return ReadAnswer(open.server->query.api, *response);
    if (const std::optional<http::Error>& error = open.reader.error()) {
      if (error->status != http::kContentTooLarge) return Answer{Answer::Kind::kFailure, "no HTTP: " + error->text};
      return Answer{Answer::Kind::kUnreadable, absl::StrCat("more than ", kMostAnswerBytes >> 20U, " MiB")};
    }
    if (state == Endpoint::State::kPeerClosed) return Answer{Answer::Kind::kFailure, "the connection was closed"};
    if (state != Endpoint::State::kFailed) return std::nullopt;
    return Answer{Answer::Kind::kFailure,
                  absl::StrCat("the connection to port ", open.server->query.port, " was refused or reset")};
  }

  // The log takes one operation at a time from a caller, so it gets each query when that has ended. The audit's
  // queries would dilute the share of failures.
  void Count(const OpenQuery& open, const Answer& answer) const {
    EvidenceLog& evidence = *pipeline_.evidence;
    const EvidenceLog::Task task{kQueryOperation, open.server->node};
    const core::RequestId id{core::ClientId{pipeline_.nodes}, open.query.query};
    const bool is_answered = answer.kind == Answer::Kind::kTrace;
    if (is_answered && open.is_after_healing) evidence.AnswerRoll(task);
    if (open.is_audit) return;
    evidence.Begin(id, task, open.is_after_healing);
    is_answered ? evidence.Acknowledged(id) : evidence.Failed(id, answer.why);
  }

  void Report(const OpenQuery& open, const Answer& answer) {
    const facts::TraceId trace = collector::ToFact(open.query.trace);
    const core::NodeId node{open.server->node};
    if (answer.kind == Answer::Kind::kUnreadable) Announce(facts::AnswerFlawed{trace, node, answer.why});
    for (const ExportedSpans::Match& match :
         readers_.exported.Recognise(answer.spans, open.server->query.is_jaeger())) {
      readers_.has_seen_span = true;
      Announce(match.span);
      if (match.changed.empty()) continue;
      const std::string with = "the span " + core::Text(match.span.content) + ", whose " + std::string(match.changed) +
                               " differs from the one that was exported";
      Announce(facts::AnswerFlawed{trace, node, with, match.span.content});
    }
    Announce(facts::QueryAnswered{trace, open.query.query, node, answer.kind != Answer::Kind::kTrace});
  }

  void EndProcess() override {
    HttpApplication::EndProcess();
    for (const auto& [connection, query] : open_) endpoint_->Close(connection);
    open_.clear();
    reader_ = {};
    roll_call_.Forget();
  }

  Readers& readers_;
  ReaderEnv env_{*this};
  collector::Reader reader_{};
  std::map<Endpoint::Connection, OpenQuery> open_;
  RollCall roll_call_{pipeline_};
  bool is_closing_ = false;
  bool is_auditing_ = false;  // with the query that was announced last
};

}  // namespace

std::unique_ptr<Behaviour> MakeReadingApplication(Host& host, Pipeline& pipeline, Readers& readers) {
  return std::make_unique<ReadingApplication>(host, pipeline, readers);
}

}  // namespace tools::programs::storage
