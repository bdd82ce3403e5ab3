#include "tools/programs/collectors/pipeline_roll_call.h"

#include <algorithm>
#include <utility>

namespace tools::programs {

bool RollCall::Ask(sim::programs::Endpoint& endpoint) {
  for (std::size_t place = 0; place < calls_.size(); ++place) {
    Call& call = calls_[place];
    if (call.answered) continue;
    if (call.connection) endpoint.Close(*call.connection);
    const auto [node, port] = pipeline_.receivers[place];
    const sim::programs::Endpoint::Connection connection = endpoint.Connect(node, port);
    call = {.connection = connection};
    const std::string host = sim::programs::IpText(sim::programs::IpOf(node)) + ":" + std::to_string(port);
    endpoint.Write(connection, otlp::WriteExport({}, host));
    pipeline_.evidence->CallRoll({kExportOperation, node});
  }
  return !std::ranges::all_of(calls_, &Call::answered);
}

// A receiver may call an empty export a mistake of its sender.
void RollCall::Poll(sim::programs::Endpoint& endpoint) {
  for (std::size_t place = 0; place < calls_.size(); ++place) {
    Call& call = calls_[place];
    if (!call.connection) continue;
    const sim::programs::Endpoint::State state = endpoint.Read(*call.connection, call.input);
    std::optional<http::Message> response = call.reader.Read(call.input);
    if (!response && state == sim::programs::Endpoint::State::kPeerClosed) response = call.reader.End();
    if (!response) continue;
    endpoint.Close(*call.connection);
    call = {.answered = response->status < 500 && response->status != 429};
    if (call.answered) pipeline_.evidence->AnswerRoll({kExportOperation, pipeline_.receivers[place].node});
  }
}

}  // namespace tools::programs
