#include "tools/programs/collectors/pipeline_application.h"

#include <algorithm>
#include <memory>

#include "tools/binding/bound.h"
#include "tools/programs/wire/otlp_http.h"

namespace tools::programs {
namespace {

void AddHostsOfApplications(std::uint32_t applications, sim::Plan& plan) {
  auto programs = std::make_shared<sim::programs::ProgramsPlan>(*plan.programs);
  for (sim::programs::MachinePlan& machine : programs->machines) {
    for (std::uint32_t i = 0; i < applications; ++i) machine.hosts.push_back({"application" + std::to_string(i)});
  }
  plan.programs = std::move(programs);
}

}  // namespace

void AddApplications(const Connections& connections, const sim::programs::GroupPlan& usual, Setup& setup,
                     Pipeline& pipeline) {
  sim::Plan& plan = setup.plan;
  const collector::Traffic& traffic = *setup.job.traffic;
  const std::uint32_t first = sim::programs::FirstApplicationOf(plan);
  pipeline.receivers = connections.receivers;
  for (std::uint32_t i = 0; connections.receivers.empty() && i < usual.nodes; ++i)
    pipeline.receivers.push_back({usual.first + i, otlp::kHttpPort});
  pipeline.traffic = std::make_unique<collector::Traffic>(traffic);
  pipeline.traffic->tiers = {nullptr, first, static_cast<std::uint32_t>(pipeline.receivers.size())};
  pipeline.assignment = std::make_unique<collector::Assignment>(collector::Assign(traffic));
  setup.nodes = pipeline.nodes = first + pipeline.assignment->applications();
  pipeline.plan = &plan;
  pipeline.evidence = &setup.evidence;
  pipeline.calls_roll = AllMembersHeal(plan);

  plan.workload.clients = 0;
  AddHostsOfApplications(pipeline.assignment->applications(), plan);
  pipeline.load_ends = plan.storm = std::max(plan.storm, collector::ReplayLength(traffic));
  plan.ask_again = collector::AskAgain(traffic.exporter);
  plan.exports = internal::ExportTimesOf(traffic);
  // A span may pass through every program but those that store it, and wait for a retry in each.
  const auto forwarders = std::ranges::count_if(plan.programs->groups, [](const auto& group) { return !group.query; });
  plan.exports.pipeline +=
      connections.wait + forwarders * std::max(plan.programs->recovery_timeout, kLongestCollectorBackOff);
  setup.Announces<facts::SpanEmitted, facts::SpanDropped, facts::SpanConfirmed, facts::ExporterLevel, facts::SpanStored,
                  facts::SpanAcknowledged, facts::StoreShared, facts::StoreEmptied, facts::BehindPrograms,
                  facts::ExportAcknowledged, facts::SpanRefused, facts::SpanAltered>();
  if (traffic.generated.services > 1) setup.Announces<facts::ChildStarted>();
}

void HttpApplication::Start() {
  has_started_ = true;
  application_.Start(*this);
}

void HttpApplication::OnTimer(Timer timer) {
  const auto kind = static_cast<collector::ApplicationTimer::Kind>(timer.number);
  if (kind == collector::ApplicationTimer::Kind::kExportTimeout) Disconnect();
  application_.On(collector::ApplicationTimer{kind}, *this);
  if (draining_) application_.ExportFinished(*this);
}

void HttpApplication::OnMessage(std::uint32_t /*from*/, const Message& message) {
  const auto* call = std::get_if<collector::Call>(&message);
  if (call != nullptr && has_started_ && !draining_) application_.On(*call, *this);
}

void HttpApplication::Terminate() {
  draining_ = true;
  application_.Drain(*this);
}

void HttpApplication::Stop() { application_.Stop(*this); }

void HttpApplication::Send(core::NodeId receiver, const collector::Export& m) {
  OtlpReceiver& to = pipeline_.receivers[core::Number(receiver)];
  if (link_ && link_->node() != to.node) Disconnect();
  if (!link_) link_.emplace(*endpoint_, to);
  awaited_ = m.sequence;
  pipeline_.sent.Add(m.batch);
  pipeline_.evidence->Begin(IdOf(m.sequence), {kExportOperation, to.node}, IsHealed());
  OnSent(to.node, m.batch);
  link_->Send(m.batch);
}

void HttpApplication::Poll() {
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

void HttpApplication::OnResponse(core::NodeId from, std::uint64_t sequence, const http::Message& response) {
  const otlp::Answer answer = otlp::ReadAnswer(response, clocks_.wall);
  if (answer.kind == otlp::Answer::Kind::kAccepted) {
    // The exporter itself counts the invalid spans as rejected.
    std::uint64_t invalid = 0;
    for (const tracing::SpanSummary& span : application_.exporter.sending->batch.spans()) invalid += span.valid ? 0 : 1;
    const std::uint64_t rejected = answer.rejected - std::min(answer.rejected, invalid);
    const std::size_t spans = application_.exporter.sending->batch.spans().size();
    // The rejection of a single span may be that span's fault, unless it happens again.
    const bool rejected_before = std::exchange(all_were_rejected_, rejected > 0 && answer.rejected >= spans);
    const bool rejects_all = all_were_rejected_ && (spans > 1 || rejected_before);
    CountFinalAnswer(from, sequence, rejects_all ? "a partial success that rejects every span" : "");
    Announce(facts::ExportAcknowledged{from, rejected});
    if (rejected > 0 && sim::programs::StoresTraces(*pipeline_.plan)) {
      pipeline_.troubles.try_emplace(Pipeline::Trouble::kPartialSuccess,
                                     core::Text(from) +
                                         " rejected some spans of an export; since it does not say "
                                         "which, all of them count as refused");
      return application_.On(collector::ExportRefused{sequence, true, {}}, *this);
    }
    OnAccepted(from, application_.exporter.sending->batch);
    return application_.On(collector::ExportAnswer{sequence, collector::ExportStatus::kOk, answer.rejected}, *this);
  }
  const bool permanent = answer.kind == otlp::Answer::Kind::kRefused;
  const std::string status = otlp::StatusText(response);
  permanent ? CountFinalAnswer(from, sequence, status) : pipeline_.evidence->Failed(IdOf(sequence), status);
  if (permanent) {
    pipeline_.troubles.try_emplace(Pipeline::Trouble::kRefusal, core::Text(from) + " refused an export with " + status +
                                                                    ", which OTLP forbids to retry");
  }
  application_.On(collector::ExportRefused{sequence, permanent, answer.retry_after}, *this);
}

// An application does not try another receiver after a final refusal, so each receiver's last answer counts. But a
// backend may refuse while a fault keeps it from its replicas.
void HttpApplication::CountFinalAnswer(core::NodeId from, std::uint64_t sequence, const std::string& error) const {
  EvidenceLog& evidence = *pipeline_.evidence;
  error.empty() ? evidence.Acknowledged(IdOf(sequence)) : evidence.Failed(IdOf(sequence), error);
  if (error.empty()) return evidence.Answered(core::Number(from));
  const sim::Plan& plan = *pipeline_.plan;
  if (!sim::programs::StoresTraces(plan) || !HasFaults(plan) || IsHealed()) evidence.Refused(core::Number(from), error);
}

void HttpApplication::EndProcess() {
  Disconnect();
  application_ = {};
  has_started_ = draining_ = false;
}

void HttpApplication::Disconnect() {
  if (link_) link_->Close();
  link_.reset();
  awaited_.reset();
}

}  // namespace tools::programs
