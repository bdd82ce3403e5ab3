// PlayedProcess: a process that faultline plays itself, on a machine with a TCP stack.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "sim/programs/endpoint.h"
#include "tools/programs/behaviour.h"

namespace tools::programs {

class PlayedProcess : public Behaviour {
 public:
  // `nodes` is the number of nodes in the whole run.
  PlayedProcess(Host& host, std::uint32_t nodes) : host_(host), nodes_(nodes) {}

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
  std::unique_ptr<Endpoint> endpoint_;
  sim::programs::Clocks clocks_;

 private:
  std::uint32_t nodes_;
};

}  // namespace tools::programs
