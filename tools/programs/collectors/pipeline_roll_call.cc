#include "tools/programs/collectors/pipeline_roll_call.h"

#include <algorithm>

#include "tools/programs/wire/otlp_grpc.h"

namespace tools::programs {

bool RollCall::Ask(sim::programs::Endpoint& endpoint) {
  for (std::size_t place = 0; place < calls_.size(); ++place) {
    Call& call = calls_[place];
    if (call.answered) continue;
    if (call.link) call.link->Close();
    call.link.emplace(endpoint, pipeline_.receivers[place]).Send({});
    pipeline_.evidence->CallRoll({kExportOperation, call.link->node()});
  }
  return !std::ranges::all_of(calls_, &Call::answered);
}

// A receiver may call an empty export a mistake of its sender.
void RollCall::Poll() {
  for (Call& call : calls_) {
    if (!call.link) continue;
    const std::optional<http::Message> response = call.link->Poll().response;
    if (!response) continue;
    const absl::StatusCode code = grpc::CodeOf(*response).value_or(absl::StatusCode::kOk);
    call.answered = response->status < 500 && response->status != http::kTooManyRequests &&
                    (code == absl::StatusCode::kOk || code == absl::StatusCode::kInvalidArgument);
    if (call.answered) pipeline_.evidence->AnswerRoll({kExportOperation, call.link->node()});
    call.link->Close();
    call.link.reset();
  }
}

void RollCall::Forget() {
  for (Call& call : calls_) call.link.reset();
}

}  // namespace tools::programs
