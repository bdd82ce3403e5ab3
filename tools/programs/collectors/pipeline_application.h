// HttpApplication: collector::Application in front of programs. Its exports become requests of HTTP or gRPC.
//
// It keeps one connection alive, and closes it when it abandons a request. So a response always belongs to the current
// export.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "protocols/collector/application.h"
#include "tools/programs/collectors/connections.h"
#include "tools/programs/collectors/pipeline.h"
#include "tools/programs/workload.h"

namespace tools::programs {

// Adds the job's applications to the run and to the pipeline. They export to the receivers of the connections, or else
// to port 4318 of `usual`.
void AddApplications(const Connections& connections, const sim::programs::GroupPlan& usual, Setup& setup,
                     Pipeline& pipeline);

class HttpApplication : public PipelineEnd {
 public:
  using PipelineEnd::PipelineEnd;

  void Start() override;
  void OnTimer(Timer timer) override;
  void OnMessage(std::uint32_t from, const Message& message) override;
  void Terminate() override;
  [[nodiscard]] bool finished() const override { return application_.Drained(); }
  void Stop() override;

  // --- the application's Env ---

  [[nodiscard]] const Pipeline& config() const { return pipeline_; }
  [[nodiscard]] core::NodeId self() const { return core::NodeId{host_.node()}; }
  [[nodiscard]] core::LocalTime now() const { return host_.context().clocks->Local() - host_.LoadBegan(); }
  [[nodiscard]] core::WallTime wall() const { return host_.context().clocks->Wall(); }
  // Without devices: only TCP tells the exporter about its receiver.
  [[nodiscard]] core::NodeContext node_context() const { return {.chooser = host_.context().chooser}; }
  std::uint64_t Draw(std::uint64_t bound) { return host_.Draw(sim::programs::Topic::kEntropy, bound); }
  void Announce(Fact fact) { host_.Announce(std::move(fact)); }
  void Arm(collector::ApplicationTimer timer, core::Between after) { host_.Arm(TimerOf(timer), after); }
  void Cancel(collector::ApplicationTimer timer) { host_.Cancel(TimerOf(timer)); }
  void Send(core::NodeId to, collector::Call call) { host_.Post(core::Number(to), std::move(call)); }
  void Send(core::NodeId receiver, const collector::Export& m);

 protected:
  static constexpr std::uint64_t kFirstFreeTimer = 256;  // the numbers from here on are for subclasses

  virtual void OnSent(std::uint32_t /*node*/, const tracing::Batch& /*batch*/) {}
  // If the node stores traces, it has acknowledged every valid span of the export.
  virtual void OnAccepted(core::NodeId /*node*/, const tracing::Batch& /*batch*/) {}

  void Poll() override;
  void EndProcess() override;
  [[nodiscard]] bool IsHealed() const { return host_.now().time_since_epoch() >= pipeline_.plan->storm; }

 private:
  void OnResponse(core::NodeId from, std::uint64_t sequence, const http::Message& response);
  void CountFinalAnswer(core::NodeId from, std::uint64_t sequence, const std::string& error) const;
  [[nodiscard]] core::RequestId IdOf(std::uint64_t sequence) const { return {core::ClientId{host_.node()}, sequence}; }
  void Disconnect();
  static Timer TimerOf(collector::ApplicationTimer timer) {
    return {Timer::Kind::kProcess, static_cast<std::uint64_t>(timer.kind)};
  }

  collector::Application application_{};
  bool has_started_ = false;  // it waits until the cluster is ready
  bool draining_ = false;
  bool all_were_rejected_ = false;  // of the spans of the last accepted export
  std::optional<ExportLink> link_;
  std::optional<std::uint64_t> awaited_;  // the sequence number of the export
};

}  // namespace tools::programs
