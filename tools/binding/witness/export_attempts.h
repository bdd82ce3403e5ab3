// ExportAttempts: the attempts of one application at the cluster, as the rules for callers need them.
//
// An attempt begins with an export on the wire, and ends with that node's answer or with the whole timeout. Any other
// end says nothing of the node: a refusal that a fault demanded, a reset, or a deadline that cut the timeout short.
#pragma once

#include <cstdint>
#include <optional>

#include "protocols/collector/messages.h"
#include "protocols/core/facts/export_facts.h"
#include "tools/binding/witness/moment.h"

namespace tools::witness {

class ExportAttempts {
 public:
  void Judge(const Moment& moment, Duration timeout) {
    if (open_) End(*open_, moment, timeout);
    for (const auto& [to, message] : moment.step.exports) {
      open_ = {to, message->sequence, moment.now};
      moment.Tell(facts::ExportSent{
          {.request = {}, .function = facts::Operation::kWrite, .target = to, .at = moment.panel.now()}});
    }
  }

 private:
  struct Attempt {
    core::NodeId to;
    std::uint64_t sequence;
    LocalTime sent;
  };

  void End(Attempt attempt, const Moment& moment, Duration timeout) {
    constexpr auto kTimeout = static_cast<std::uint32_t>(collector::ApplicationTimer::Kind::kExportTimeout);
    const Step& step = moment.step;
    const core::TrueTime now = moment.panel.now();
    const bool is_answered =
        step.cause == Step::Cause::kAnswer && step.answer.sequence == attempt.sequence && step.from == attempt.to;
    const bool is_timed_out =
        step.cause == Step::Cause::kTimer && step.timer == kTimeout && moment.now - attempt.sent >= timeout;
    if (!is_answered && !is_timed_out) return;
    open_.reset();
    if (is_answered && step.answer.status == collector::ExportStatus::kOk)
      return moment.Tell(
          facts::ExportServed{{.request = {}, .value = {}, .replica = attempt.to, .version = {}, .at = now}});
    using enum facts::AbandonReason;
    moment.Tell(facts::ExportFailed{{.request = {}, .reason = is_answered ? kRefused : kTimedOut, .at = now}});
  }

  std::optional<Attempt> open_;
};

}  // namespace tools::witness
