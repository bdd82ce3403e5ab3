// Pipeline: programs between faultline's applications and its backend. Both ends speak OTLP/HTTP over simulated TCP.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "protocols/collector/traffic.h"
#include "sim/programs/endpoint.h"
#include "tools/programs/behaviour.h"
#include "tools/programs/collectors/sent_spans.h"
#include "tools/programs/evidence.h"

namespace tools::programs {

// The state that both ends share during a run.
struct Pipeline {
  struct Receiver {
    std::uint32_t node = 0;
    std::uint16_t port = 0;
  };
  enum class Trouble : std::uint8_t { kBadRequest, kBadResponse, kRefusal };

  // The configuration of collector::Application. It takes all nodes before the applications for tiers without a
  // cluster, so it addresses an export to an index of `receivers`.
  std::uint32_t collectors = 0;
  std::unique_ptr<collector::Traffic> traffic;
  std::unique_ptr<collector::Assignment> assignment;
  core::Duration load_ends{};

  std::uint32_t nodes = 0;  // of the whole run
  facts::BehindPrograms programs;
  std::vector<Receiver> receivers;
  SentSpans sent;
  EvidenceLog* evidence = nullptr;
  bool calls_roll = false;

  // For the report's notes.
  std::map<Trouble, std::string> troubles;  // the first of each kind
  bool reached_program = false;
  bool reached_backend = false;
};

// A process that faultline plays, on a machine with a TCP stack.
class PipelineEnd : public Behaviour {
 public:
  PipelineEnd(Host& host, Pipeline& pipeline) : host_(host), pipeline_(pipeline) {}

  void SetClocks(sim::programs::Clocks clocks) override;
  void Receive(std::uint32_t from, const sim::programs::Packet& packet) override { endpoint_->Receive(from, packet); }
  std::optional<core::Duration> Run() override;
  void Kill() override;

 protected:
  using Endpoint = sim::programs::Endpoint;

  // Handles the bytes that have arrived.
  virtual void Poll() = 0;
  // Closes the connections and forgets the state of the process.
  virtual void EndProcess() = 0;

  Host& host_;
  Pipeline& pipeline_;
  std::unique_ptr<Endpoint> endpoint_;
  sim::programs::Clocks clocks_;
};

std::unique_ptr<Behaviour> MakeApplication(Host& host, Pipeline& pipeline);
std::unique_ptr<Behaviour> MakeBackend(Host& host, Pipeline& pipeline);

}  // namespace tools::programs
