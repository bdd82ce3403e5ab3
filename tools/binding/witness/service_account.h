// ServiceAccount: the operations of one generated service, and the spans that it means to report.
//
// The load (collector/requests.h) says what an operation does, and the engine's clocks say when. Only the ids are the
// service's own choice, and call-tree judges those.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <functional>
#include <string>
#include <utility>

#include "invariants/recent_map.h"
#include "protocols/collector/calls.h"
#include "protocols/collector/requests.h"
#include "protocols/core/check.h"
#include "tools/binding/witness/headers.h"
#include "tools/binding/witness/moment.h"

namespace tools::witness {

struct MeantSpan {
  static constexpr std::size_t kMostReports = 3;  // at its start, at its end, and as the caller's half

  facts::TraceId trace;
  std::uint64_t parent{};
  std::uint64_t start{}, end{};
  std::uint64_t details{};
  std::string state;
  std::uint32_t service{};
  bool failed{};
  std::uint8_t reports_owed{}, reports{};
  std::array<std::uint64_t, kMostReports> contents{};  // by report: the high half of its fingerprint
};
using MeantSpans = invariants::RecentMap<MeantSpan>;  // by span id

class ServiceAccount {
 public:
  ServiceAccount(const collector::GeneratedConfig& config, std::uint32_t service, MeantSpans& spans)
      : config_(&config),
        service_(service),
        spans_(&spans),
        own_member_(config.rich ? core::Texts("hop", service % collector::kHopKeys, "=", service)
                                : core::Texts("entry=", service)) {}

  void Judge(const Moment& moment) {
    const Step& step = moment.step;
    const bool is_called = step.cause == Step::Cause::kCall;
    const facts::WireContext received =
        is_called ? ReadContext(step.call->traceparent, step.call->tracestate) : facts::WireContext{};
    const std::size_t before = running_.size();
    moment.ForEachClaim([&]<class F>(const F& f) {
      if constexpr (std::is_same_v<F, facts::ChildStarted>) Begin(f, received, moment);
      if constexpr (std::is_same_v<F, facts::SpanEmitted>) Report(f, moment);
    });
    if (is_called && running_.size() == before && !moment.is_draining) moment.Tell(facts::CallServed{0, received});
    const bool writes = config_->rich || received.state.empty();
    for (const auto& [to, call] : step.calls) {
      moment.Tell(facts::CallMade{call->origin.caller, ReadContext(call->traceparent, call->tracestate),
                                  writes ? std::string_view(own_member_) : ""});
    }
    AwaitEnds(moment);
  }

 private:
  struct Running {
    LocalTime ends;
    Duration work;
    core::Fingerprint key;
  };
  static bool EndsLater(const Running& a, const Running& b) { return a.ends > b.ends; }

  static std::uint64_t Stamp(const Moment& moment) {
    using std::chrono::January;
    constexpr Duration kFirstDay = std::chrono::sys_days(January / 1 / 2026).time_since_epoch();
    return static_cast<std::uint64_t>((kFirstDay + moment.step.context->clocks->Wall().time_since_epoch()).count());
  }

  void Begin(const facts::ChildStarted& f, const facts::WireContext& received, const Moment& moment) {
    const collector::Call* const call = moment.step.call;
    const collector::CallTree tree = moment.step.cause == Step::Cause::kCall
                                         ? collector::CallTree{call->key, call->depth, call->has_error}
                                         : collector::CallTree::OfRequest(f.origin.request, *config_);
    const core::Fingerprint key = core::FingerprintOf(f.span);
    spans_->Prefetch(key);
    moment.Tell(facts::CallServed{f.span, received});
    const int reports = (config_->early_reports ? 2 : 1) + (config_->shared_ids && f.parent != 0 ? 1 : 0);
    *spans_->TryEmplace(key).first = {.trace = f.trace,
                                      .parent = f.parent,
                                      .start = Stamp(moment),
                                      .details = tree.Details(*config_),
                                      .state = std::string(received.state),
                                      .service = service_,
                                      .failed = tree.Fails(*config_),
                                      .reports_owed = static_cast<std::uint8_t>(reports)};
    const Duration work = tree.Work(*config_);
    running_.push_back({moment.now + work, work, key});
    std::ranges::push_heap(running_, EndsLater);
  }

  void Report(const facts::SpanEmitted& f, const Moment& moment) {
    MeantSpan* const span = spans_->Find(core::FingerprintOf(f.span));
    if (span == nullptr) return;
    CHECK(span->reports <= span->reports_owed && span->reports_owed <= MeantSpan::kMostReports);
    if (span->reports == span->reports_owed)
      return moment.TellAmount(Amount::kSpanReports, span->reports + 1U, span->reports);
    span->contents.at(span->reports++) = f.content.high;
    span->end = Stamp(moment);
  }

  void AwaitEnds(const Moment& moment) {
    for (; !running_.empty(); running_.pop_back()) {
      const auto [ends, work, key] = running_.front();
      const MeantSpan* const span = spans_->Find(key);
      if (span != nullptr && span->reports < span->reports_owed)
        return moment.TellWaiting(WaitKind::kOperation, ends - work, work);
      if (span != nullptr) moment.TellEnded(WaitKind::kOperation, ends - work, work);
      std::ranges::pop_heap(running_, EndsLater);
    }
  }

  const collector::GeneratedConfig* config_;
  std::uint32_t service_;
  MeantSpans* spans_;
  std::string own_member_;       // of the tracestate
  core::List<Running> running_;  // a heap
};

}  // namespace tools::witness
