// An application in front of programs: collector::Application, whose exports become requests of HTTP or gRPC.
//
// It keeps one connection alive, and closes it when it abandons a request. So a response always belongs to the current
// export.
#include <utility>

#include "protocols/collector/application.h"
#include "tools/programs/collectors/pipeline.h"
#include "tools/programs/wire/otlp_http.h"

namespace tools::programs {
namespace {

class HttpApplication final : public PipelineEnd {
 public:
  using PipelineEnd::PipelineEnd;

  void Start() override { application_.Start(*this); }
  void OnTimer(Timer timer) override {
    const auto kind = static_cast<collector::ApplicationTimer::Kind>(timer.number);
    if (kind == collector::ApplicationTimer::Kind::kExportTimeout) Disconnect();
    application_.On(collector::ApplicationTimer{kind}, *this);
    if (draining_) application_.ExportFinished(*this);
  }
  void OnMessage(std::uint32_t /*from*/, const Message& message) override {
    const auto* call = std::get_if<collector::Call>(&message);
    if (call != nullptr && !draining_) application_.On(*call, *this);
  }
  void Terminate() override {
    draining_ = true;
    application_.Drain(*this);
  }
  [[nodiscard]] bool finished() const override { return application_.Drained(); }
  void Stop() override { application_.Stop(*this); }

  // --- the application's Env ---

  [[nodiscard]] const Pipeline& config() const { return pipeline_; }
  [[nodiscard]] core::NodeId self() const { return core::NodeId{host_.node()}; }
  [[nodiscard]] core::LocalTime now() const { return host_.context().clocks->Local(); }
  [[nodiscard]] core::WallTime wall() const { return host_.context().clocks->Wall(); }
  // Without devices: only TCP tells the exporter about its receiver.
  [[nodiscard]] core::NodeContext node_context() const { return {.chooser = host_.context().chooser}; }
  std::uint64_t Draw(std::uint64_t bound) { return host_.Draw(sim::programs::Topic::kEntropy, bound); }
  void Announce(Fact fact) { host_.Announce(std::move(fact)); }
  void Arm(collector::ApplicationTimer timer, core::Between after) { host_.Arm(TimerOf(timer), after); }
  void Cancel(collector::ApplicationTimer timer) { host_.Cancel(TimerOf(timer)); }
  void Send(core::NodeId to, collector::Call call) { host_.Post(core::Number(to), std::move(call)); }
  void Send(core::NodeId receiver, const collector::Export& m) {
    OtlpReceiver& to = pipeline_.receivers[core::Number(receiver)];
    if (link_ && link_->node() != to.node) Disconnect();
    if (!link_) link_.emplace(*endpoint_, to);
    awaited_ = m.sequence;
    pipeline_.sent.Add(m.batch);
    pipeline_.evidence->Begin(IdOf(m.sequence), {kExportOperation, to.node}, IsHealed());
    link_->Send(m.batch);
  }

 private:
  void Poll() override {
    if (!link_) return;
    const ExportLink::News news = link_->Poll();
    pipeline_.reached_program |= news.is_open;
    if (!news.response && !news.has_ended) return;

    const core::NodeId from{link_->node()};
    if (!news.error.empty()) {
      pipeline_.troubles.try_emplace(
          Pipeline::Trouble::kBadResponse,
          core::Text(from) + " answered an export, but " + news.error + "; otlp_port must be that of plain OTLP");
    }
    const std::optional<std::uint64_t> sequence = std::exchange(awaited_, std::nullopt);
    if (news.has_ended || !sequence) Disconnect();
    if (!sequence) return;
    if (news.response) return OnResponse(from, *sequence, *news.response);
    // OTLP specification, "All Other Responses": the client retries after a disconnect.
    application_.On(collector::ExportAnswer{*sequence, collector::ExportStatus::kUnavailable}, *this);
  }

  void OnResponse(core::NodeId from, std::uint64_t sequence, const http::Message& response) {
    const otlp::Answer answer = otlp::ReadAnswer(response, clocks_.wall);
    if (answer.kind == otlp::Answer::Kind::kAccepted) {
      // The exporter itself counts the invalid spans as rejected.
      std::uint64_t invalid = 0;
      for (const tracing::SpanSummary& span : application_.exporter.sending->batch.spans())
        invalid += span.valid ? 0 : 1;
      const std::uint64_t rejected = answer.rejected - std::min(answer.rejected, invalid);
      const std::size_t spans = application_.exporter.sending->batch.spans().size();
      // The rejection of a single span may be that span's fault, unless it happens again.
      const bool rejected_before = std::exchange(all_were_rejected_, rejected > 0 && answer.rejected >= spans);
      const bool rejects_all = all_were_rejected_ && (spans > 1 || rejected_before);
      CountFinalAnswer(from, sequence, rejects_all ? "a partial success that rejects every span" : "");
      Announce(facts::ExportAcknowledged{from, rejected});
      return application_.On(collector::ExportAnswer{sequence, collector::ExportStatus::kOk, answer.rejected}, *this);
    }
    const bool permanent = answer.kind == otlp::Answer::Kind::kRefused;
    const std::string status = otlp::StatusText(response);
    permanent ? CountFinalAnswer(from, sequence, status) : pipeline_.evidence->Failed(IdOf(sequence), status);
    if (permanent) {
      pipeline_.troubles.try_emplace(Pipeline::Trouble::kRefusal, core::Text(from) + " refused an export with " +
                                                                      status + ", which OTLP forbids to retry");
    }
    application_.On(collector::ExportRefused{sequence, permanent, answer.retry_after}, *this);
  }

  // An application does not try another receiver after a final refusal, so each receiver's last answer counts.
  void CountFinalAnswer(core::NodeId from, std::uint64_t sequence, const std::string& error) const {
    EvidenceLog& evidence = *pipeline_.evidence;
    error.empty() ? evidence.Acknowledged(IdOf(sequence)) : evidence.Failed(IdOf(sequence), error);
    error.empty() ? evidence.Answered(core::Number(from)) : evidence.Refused(core::Number(from), error);
  }
  [[nodiscard]] core::RequestId IdOf(std::uint64_t sequence) const { return {core::ClientId{host_.node()}, sequence}; }
  [[nodiscard]] bool IsHealed() const { return host_.now().time_since_epoch() >= pipeline_.load_ends; }

  void EndProcess() override {
    Disconnect();
    application_ = {};
    draining_ = false;
  }

  void Disconnect() {
    if (link_) link_->Close();
    link_.reset();
    awaited_.reset();
  }

  static Timer TimerOf(collector::ApplicationTimer timer) {
    return {Timer::Kind::kProcess, static_cast<std::uint64_t>(timer.kind)};
  }

  collector::Application application_{};
  bool draining_ = false;
  bool all_were_rejected_ = false;  // of the spans of the last accepted export
  std::optional<ExportLink> link_;
  std::optional<std::uint64_t> awaited_;  // the sequence number of the export
};

}  // namespace

std::unique_ptr<Behaviour> MakeApplication(Host& host, Pipeline& pipeline) {
  return std::make_unique<HttpApplication>(host, pipeline);
}

}  // namespace tools::programs
