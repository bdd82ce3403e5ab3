// Pipeline: programs between faultline's applications and its backend. Both ends speak OTLP over simulated TCP.
// Services have the same backend, and no applications.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "protocols/collector/traffic.h"
#include "tools/programs/collectors/export_link.h"
#include "tools/programs/collectors/sent_spans.h"
#include "tools/programs/evidence.h"
#include "tools/programs/played_process.h"
#include "tools/programs/wire/recorder.h"

namespace tools::programs {

// A Collector's longest default wait before a retry: `max_interval` of 30 s, with jitter of half.
inline constexpr core::Duration kLongestCollectorBackOff = std::chrono::seconds(45);

// The state that both ends share during a run.
struct Pipeline {
  enum class Trouble : std::uint8_t { kBadRequest, kBadResponse, kRefusal, kPartialSuccess };

  // The configuration of collector::Application. It takes all nodes before the applications for tiers without a
  // cluster, so it addresses an export to an index of `receivers`.
  std::uint32_t collectors = 0;
  std::unique_ptr<collector::Traffic> traffic;  // null with services
  std::unique_ptr<collector::Assignment> assignment;
  core::Duration load_ends{};  // on the applications' clocks, which count from the beginning of the load
  const sim::Plan* plan = nullptr;

  std::uint32_t nodes = 0;  // of the whole run
  facts::BehindPrograms programs;
  std::vector<OtlpReceiver> receivers;
  std::vector<std::uint16_t> backend_ports;
  wire::Recorder* wire = nullptr;
  std::string doubt;  // why the load cannot support a verdict
  SentSpans sent;
  EvidenceLog* evidence = nullptr;
  bool calls_roll = false;
  bool has_short_details = false;  // see otlp::Result

  // For the report's notes.
  std::map<Trouble, std::string> troubles;  // the first of each kind
  bool reached_program = false;
  bool reached_backend = false;
};

class PipelineEnd : public PlayedProcess {
 public:
  PipelineEnd(Host& host, Pipeline& pipeline) : PlayedProcess(host, pipeline.nodes), pipeline_(pipeline) {}

 protected:
  Pipeline& pipeline_;
};

std::unique_ptr<Behaviour> MakeBackend(Host& host, Pipeline& pipeline);

}  // namespace tools::programs
