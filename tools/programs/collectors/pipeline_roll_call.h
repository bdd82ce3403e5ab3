// RollCall: at the end of a run, each receiver must answer an empty export. Applications leave a silent receiver for
// another one, so no lost span would show that it has stopped working.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "tools/programs/collectors/pipeline.h"
#include "tools/programs/wire/otlp_http.h"

namespace tools::programs {

class RollCall {
 public:
  static constexpr core::Duration kPatience = std::chrono::seconds(2);

  explicit RollCall(Pipeline& pipeline) : pipeline_(pipeline), calls_(pipeline.receivers.size()) {}

  // Asks each receiver that has not answered, on a new connection. False: there is none.
  bool Ask(sim::programs::Endpoint& endpoint);
  void Poll();
  // The asking process has ended, and its connections with it.
  void Forget();

 private:
  struct Call {
    bool answered = false;
    std::optional<ExportLink> link{};
  };

  Pipeline& pipeline_;
  std::vector<Call> calls_;  // by receiver
};

}  // namespace tools::programs
