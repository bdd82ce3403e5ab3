// CollectorAccount: one collector of a tier. It hands each claim to the account of its component, and finds the ground
// for each discarded span.
//
// A queue discards the spans of a request just before it says that the request has ended. Any other discarded span
// needs a ground in the processors.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "invariants/span_ledger.h"
#include "protocols/core/check.h"
#include "tools/binding/witness/admission_account.h"
#include "tools/binding/witness/assembler_account.h"
#include "tools/binding/witness/head_sampler_oracle.h"
#include "tools/binding/witness/journal_account.h"
#include "tools/binding/witness/queue_account.h"
#include "tools/binding/witness/sampler_account.h"
#include "tools/binding/witness/standby_account.h"

namespace tools::witness {

class CollectorAccount {
 public:
  // `traces` is null unless the tier samples or assembles.
  CollectorAccount(const tiers::Tier& tier, TierTraces* traces) : tier_(&tier), traces_(traces), admission_(tier) {
    CHECK((traces != nullptr) == (tier.tail_sampling || tier.assemble));
    if (tier.assemble) assembler_.emplace(*tier.assemble, *traces);
  }

  [[nodiscard]] bool samples_by_content() const { return traces_ != nullptr && traces_->oracle().reads_content(); }

  void Judge(const Moment& moment) {
    const Step& step = moment.step;
    if (step.Is(sim::Lifecycle::kStart)) Start(moment);
    admission_.BeginStep(moment);
    for (ReceiverStates& receivers : receivers_) receivers.Read(moment);
    if (step.cause == Step::Cause::kExport && traces_ != nullptr) traces_->Receive(step.request.batch);
    if (assembler_) assembler_->BeginStep(moment);
    if (const Answer answer = Answer::In(step); answer.sequence != 0) {
      for (QueueAccount& queue : queues_) queue.Receive(answer, moment);
    }
    moment.ForEachClaim([&](const auto& f) { On(f, moment); });
    if (assembler_) assembler_->SeeProposals(moment);
    admission_.EndStep(moment);
    journal_.EndStep(moment);
    if (!step.is_killed) AwaitWork(moment);
  }

 private:
  using Change = facts::ProcessorChanged::Change;

  struct Discarded {
    std::uint64_t spans{};
    core::Fingerprint last;
  };

  void Start(const Moment& moment) {
    receivers_.clear();
    queues_.clear();
    first_queues_.clear();
    batched_.clear();
    journal_ = {};
    AddStandbys();
    for (const tiers::ExporterConfig& exporter : tier_->exporters) receivers_.emplace_back(exporter, moment);
    for (std::size_t place = 0; place < receivers_.size(); ++place)
      AddQueues(tier_->exporters[place], receivers_[place]);
    first_queues_.push_back(queues_.size());
    if (tier_->hands_over()) queues_.insert(queues_.end(), tier_->nodes.count, QueueAccount(tier_->forwarding, {}));
    if (tier_->groupbytrace) groups_.emplace(tier_->groupbytrace->num_traces);
    if (tier_->tail_sampling) sampler_.emplace(*tier_->tail_sampling, *traces_);
    if (assembler_) assembler_->Restart();
  }

  void AddQueues(const tiers::ExporterConfig& exporter, const ReceiverStates& receivers) {
    first_queues_.push_back(queues_.size());
    if (!exporter.resolver) queues_.emplace_back(exporter.queue, QueueAccount::Role{&receivers});
    for (std::uint32_t member = 0; exporter.resolver && member < receivers.nodes().count; ++member)
      queues_.emplace_back(exporter.queue, QueueAccount::Role{&receivers, member});
    if (exporter.outer) queues_.emplace_back(*exporter.outer, QueueAccount::Role{.is_outer = true});
  }

  void AddStandbys() {
    standbys_.clear();
    const auto& exporters = tier_->exporters;
    for (std::uint32_t place = 1; place < exporters.size(); ++place) {
      if (!exporters[place].standby) continue;
      if (StandbyAccount::CanFollow(exporters[place - 1]) && StandbyAccount::CanFollow(exporters[place]))
        standbys_.emplace_back(*tier_, place);
    }
  }

  [[nodiscard]] bool HasStandby(std::uint32_t exporter) const {
    return exporter + 1 < tier_->exporters.size() && tier_->exporters[exporter + 1].standby;
  }

  // Whether this failure in an exporter's first queue reaches a caller. A rerouted request has no caller.
  [[nodiscard]] bool FailsCaller(const facts::QueueChanged& f, const QueueAccount& queue) const {
    if (f.exporter >= tier_->exporters.size() || !StandbyAccount::CanFollow(tier_->exporters[f.exporter])) return false;
    return f.change == facts::QueueChanged::Change::kRejected || queue.CallersWait();
  }

  // The queues that the callers of this exporter enter.
  [[nodiscard]] std::span<const QueueAccount> EntranceOf(std::uint32_t exporter) const {
    const std::size_t end = first_queues_[exporter + 1];
    const std::size_t begin = tier_->exporters[exporter].outer ? end - 1 : first_queues_[exporter];
    CHECK(begin <= end && end <= queues_.size());
    return std::span(queues_).subspan(begin, end - begin);
  }

  template <class F>
  static void On(const F& /*f*/, const Moment& /*moment*/) {}
  void On(const facts::SpanAccepted& f, const Moment& /*moment*/) { admission_.On(f); }

  // --- queues ---

  void On(const facts::TraceRouted& f, const Moment& /*moment*/) { listed_ = f.listed; }
  void On(const facts::AttemptEnded& f, const Moment& moment) {
    for (QueueAccount& queue : queues_) queue.On(f, moment);
  }

  void On(const facts::QueueChanged& f, const Moment& moment) {
    QueueAccount& queue = queues_.at(first_queues_.at(f.exporter) + f.queue);
    if (f.change == facts::QueueChanged::Change::kOffered && queue.role().member) TellRoutes(queue.role(), moment);
    const bool is_behind_outer = queue.role().member && tier_->exporters[f.exporter].outer;
    if (f.failure && f.failure != DiscardReason::kOutOfMemory) {
      Explain(*f.failure, f.spans, queue.GroundOf(f, moment), moment);
      if (f.failure == DiscardReason::kRefused || f.failure == DiscardReason::kTooLarge)
        admission_.FailedPermanently(queue.AnswersCaller(f));
      if (!HasStandby(f.exporter)) admission_.Failed(f.spans, !is_behind_outer && FailsCaller(f, queue));
      if (is_behind_outer) queues_[first_queues_[f.exporter + 1U] - 1].MemberFailed(*f.failure);
    }
    for (StandbyAccount& standby : standbys_) {
      if (!is_behind_outer) standby.On(f, queue.CallersWait());
    }
    queue.is_persistent() ? ChangePersistent(queue, f, moment) : queue.On(f, moment);
  }

  void ChangePersistent(QueueAccount& queue, const facts::QueueChanged& f, const Moment& moment) {
    const bool held = queue.Holds(f.request);
    queue.On(f, moment);
    if (held == queue.Holds(f.request)) return;
    const std::size_t number = first_queues_[f.exporter] + f.queue;
    held ? journal_.Left(f.request, number, moment) : journal_.Entered(f.request, number);
  }

  void TellRoutes(const QueueAccount::Role& role, const Moment& moment) {
    role.receivers->TellRoute(*role.member, true, moment);
    const std::uint64_t listed = std::exchange(listed_, UINT64_MAX);
    for (std::uint32_t member = 0; member < role.receivers->nodes().count; ++member) {
      if ((listed >> member & 1) == 0) role.receivers->TellRoute(member, false, moment);
    }
  }

  // --- processors ---

  void On(const facts::ProcessorChanged& f, const Moment& moment) {
    if (f.change == Change::kBatched) batched_.insert(batched_.end(), f.spans, moment.now);
    if (f.change == Change::kHeadSampled) SampleByHead(f.content, moment);
    if (f.change == Change::kCut) Cut(f.spans, moment);
    if (f.change == Change::kGrouped || f.change == Change::kUngrouped) Group(f, moment);
    if (f.change == Change::kHandedOver) sampler_->memory().Remove(f.trace);
    if (f.change != Change::kUndecided && f.change != Change::kFollowed) return;
    if (assembler_) return assembler_->Add(f, moment);
    last_entered_ = &sampler_->memory();
    f.change == Change::kUndecided ? sampler_->Add(f, moment) : sampler_->Follow(f, moment);
  }

  void SampleByHead(const core::Fingerprint& content, const Moment& moment) {
    const facts::TraceId trace = moment.panel.logs().ledger().TraceOf(content);
    moment.Tell(facts::DecisionSeen{trace, false, PassesHeadSamplers(trace, *tier_), 1});
    head_sampled_ = content;
  }

  void Cut(std::uint64_t spans, const Moment& moment) {
    if (const std::uint32_t most = tier_->batch->send_batch_max_size; most > 0)
      moment.TellAmount(Amount::kBatch, spans, most);
    batched_.erase(batched_.begin(),
                   batched_.begin() + static_cast<std::ptrdiff_t>(std::min<std::uint64_t>(spans, batched_.size())));
  }

  void Group(const facts::ProcessorChanged& f, const Moment& moment) {
    last_entered_ = &*groups_;
    const TraceMemory::Trace* const trace = groups_->Find(f.trace);
    if (f.change == Change::kGrouped && trace == nullptr) groups_->Open(f.trace, moment.now);
    if (f.change == Change::kGrouped || trace == nullptr) return;
    moment.TellEnded(WaitKind::kGroup, trace->since, tier_->groupbytrace->wait_duration);
    groups_->Remove(f.trace);
  }

  void On(const facts::TraceFetched& f, const Moment& moment) { assembler_->On(f, moment); }
  void On(const facts::TraceFinalized& f, const Moment& moment) { assembler_->On(f, moment); }
  void On(const facts::TraceDecided& f, const Moment& moment) {
    if (assembler_) assembler_->Decide(f, moment);
    if (!sampler_) return;
    if (Unexplained(DiscardReason::kTooLarge).spans == 0) return sampler_->Decide(f, moment);
    Explain(DiscardReason::kTooLarge, UINT64_MAX, sampler_->GroundOfSize(f.trace), moment);
    sampler_->DropForSize(f);
  }

  // Reports the waits that outlast the step. A processor's waits are exempt while an exporter blocks it, and during a
  // shutdown, which complete-drain judges.
  void AwaitWork(const Moment& moment) {
    for (QueueAccount& queue : queues_) queue.EndStep(moment);
    for (const StandbyAccount& standby : standbys_)
      standby.EndStep(std::ranges::any_of(EntranceOf(standby.primary()), &QueueAccount::HoldsCaller), moment);
    const bool may_work = !moment.is_draining && std::ranges::none_of(queues_, &QueueAccount::HoldsCaller);
    if (sampler_) sampler_->EndStep(may_work, moment);
    if (assembler_) assembler_->EndStep(moment);
    if (groups_) groups_->TellOverflow(moment);
    if (!may_work) return;
    admission_.TellHiddenError(moment);
    if (const TraceMemory::Trace* const oldest = groups_ ? groups_->OldestUndecided() : nullptr)
      moment.TellWaiting(WaitKind::kGroup, oldest->since, tier_->groupbytrace->wait_duration);
    if (batched_.empty()) return;
    if (batched_.size() >= tier_->batch->send_batch_size) return moment.TellWaiting(WaitKind::kBatch, moment.now, {});
    moment.TellWaiting(WaitKind::kBatch, batched_.front(), tier_->batch->timeout);
  }

  // --- discarded spans ---

  Discarded& Unexplained(DiscardReason reason) { return unexplained_.at(static_cast<std::size_t>(reason)); }

  void Explain(DiscardReason reason, std::uint64_t most, const LossGround& ground, const Moment& moment) {
    Discarded& discarded = Unexplained(reason);
    const std::uint64_t spans = std::min(discarded.spans, most);
    discarded.spans -= spans;
    if (spans > 0) moment.Tell(facts::DropSeen{reason, ground, spans, discarded.last});
  }

  // A discarded span needs a ground. Duplicates and sampled-out spans are exempt: justified-loss and atomic-decision
  // check those.
  void On(const facts::SpanDiscarded& f, const Moment& moment) {
    if (f.reason == DiscardReason::kDuplicate) return;
    if (f.reason == DiscardReason::kSampledOut && (traces_ != nullptr || f.content == head_sampled_)) return;
    Discarded& discarded = Unexplained(f.reason);
    discarded = {discarded.spans + 1, f.content};
    has_discarded_ = true;
    if (f.reason == DiscardReason::kRejected)
      Explain(f.reason, 1, admission_.GroundOfRejection(f.content, moment.step), moment);
    if (f.reason == DiscardReason::kEvicted) Explain(f.reason, 1, GroundOfEviction(f.content, moment), moment);
    if (f.reason != DiscardReason::kRefused || !LacksExporters()) return;
    admission_.Failed(1, false);
    for (QueueAccount& queue : queues_) {
      if (queue.role().is_outer) queue.MemberFailed(f.reason);
    }
  }

  // The last claim of each step.
  void On(const facts::CollectorLevel& f, const Moment& moment) {
    for (std::size_t number = 0; has_discarded_ && number < unexplained_.size(); ++number) {
      const auto reason = static_cast<DiscardReason>(number);
      Explain(reason, UINT64_MAX, GroundOutsideQueues(reason, moment), moment);
    }
    has_discarded_ = false;
    admission_.On(f);
  }

  [[nodiscard]] bool LacksExporters() const {
    return std::ranges::any_of(tier_->exporters, &tiers::ExporterConfig::members_share_file);
  }

  LossGround GroundOfEviction(const core::Fingerprint& content, const Moment& moment) {
    if (last_entered_ == nullptr) return {Ground::kSetting};
    if (sampler_ && !groups_ && tier_->tail_sampling->block_on_overflow) return {Ground::kPlaceTimeout};
    return last_entered_->Evict(moment.panel.logs().ledger().TraceOf(content));
  }

  [[nodiscard]] LossGround GroundOutsideQueues(DiscardReason reason, const Moment& moment) const {
    if (reason == DiscardReason::kOutOfMemory) return admission_.GroundOfKill();
    if (reason != DiscardReason::kShutdown)
      return LossGround::If(Ground::kSetting, reason == DiscardReason::kRefused && LacksExporters());
    const bool has_no_flush = groups_ || (sampler_ && tier_->tail_sampling->drop_pending_traces_on_shutdown);
    return LossGround::If(Ground::kShutdown,
                          moment.step.Is(sim::Lifecycle::kStopAtDeadline) || (moment.is_draining && has_no_flush));
  }

  const tiers::Tier* tier_;
  TierTraces* traces_;
  AdmissionAccount admission_;
  std::optional<TraceMemory> groups_;
  std::optional<SamplerAccount> sampler_;
  std::optional<AssemblerAccount> assembler_;
  TraceMemory* last_entered_ = nullptr;    // only a span's arrival evicts
  core::Queue<LocalTime> batched_;         // when each span entered the batch processor
  std::vector<ReceiverStates> receivers_;  // by exporter
  std::vector<QueueAccount> queues_;
  std::vector<std::size_t> first_queues_;  // by exporter
  std::vector<StandbyAccount> standbys_;
  JournalAccount journal_;
  std::uint64_t listed_ = UINT64_MAX;  // the members, as the balancer of the next request says
  std::array<Discarded, facts::kDiscardReasonNames.size()> unexplained_{};
  bool has_discarded_ = false;
  core::Fingerprint head_sampled_;  // the last span that a probabilistic sampler dropped
};

}  // namespace tools::witness
