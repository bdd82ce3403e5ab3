#include "tools/reports/explaining/mistake.h"

#include <algorithm>
#include <array>
#include <memory>
#include <utility>
#include <variant>
#include <vector>

#include "invariants/invariant.h"
#include "invariants/traits.h"
#include "protocols/core/check.h"
#include "tools/reports/explaining/protocol_story.h"

namespace tools {
namespace mistake {
namespace {

using invariants::FactTag;
using invariants::LogViews;
using invariants::Monitor;

constexpr std::uint64_t kChecksOfARun = 32;
constexpr std::size_t kMostTags = 48;

// These change the logs that a final check reads, even if its invariant does not listen to them.
using OfLogs = std::variant<facts::EntryAppended, facts::LogTruncated, facts::LogRecovered, facts::Crashed>;

// An observer that feeds a copy of an invariant, and makes its final check after every `stride`th fact from `first` on.
class EarlyChecks final : public Monitor {
 public:
  EarlyChecks(std::unique_ptr<Monitor> judge, std::uint64_t first, std::uint64_t stride)
      : judge_(std::move(judge)), first_(first), stride_(stride) {}

  [[nodiscard]] std::uint64_t facts() const { return facts_; }
  // The first fact after which a check has failed, counted from 0.
  [[nodiscard]] const std::optional<std::pair<std::uint64_t, Mistake>>& found() const { return found_; }

  [[nodiscard]] Handler HandlerOf(FactTag tag) const override {
    static const auto handlers = HandlersOf(std::make_index_sequence<kMostTags>{});
    const Handler own = judge_->HandlerOf(tag);
    if (own == nullptr && std::ranges::count(invariants::internal::kTagsOf<OfLogs>, tag) == 0) return nullptr;
    const auto slot = static_cast<std::size_t>(std::ranges::find(slots_, tag, &Slot::first) - slots_.begin());
    if (slot == slots_.size()) slots_.emplace_back(tag, own);
    return handlers.at(slot);
  }
  [[nodiscard]] std::unique_ptr<Monitor> Clone() const override { return judge_->Clone(); }
  [[nodiscard]] core::Fingerprint fingerprint() const override { return {}; }
  [[nodiscard]] bool remembers() const override { return true; }
  [[nodiscard]] std::vector<FactTag> Facts() const override { return judge_->Facts(); }
  std::vector<invariants::Ruling> AtEnd(const LogViews& /*logs*/) override { return {}; }
  [[nodiscard]] std::string_view NoOccasion(std::uint32_t /*nodes*/) const override { return {}; }
  [[nodiscard]] std::string_view NameOf(FactTag tag) const override { return judge_->NameOf(tag); }

 private:
  using Slot = std::pair<FactTag, Handler>;

  // A handler is not told the type of its fact, so each type has its own.
  template <std::size_t... kSlot>
  static std::array<Handler, kMostTags> HandlersOf(std::index_sequence<kSlot...> /*slots*/) {
    return {[](Monitor& self, core::NodeId node, const void* fact, const LogViews& logs, core::TrueTime now) {
      dynamic_cast<EarlyChecks&>(self).Hear(kSlot, node, fact, logs, now);
      return false;
    }...};
  }

  void Hear(std::size_t slot, core::NodeId node, const void* fact, const LogViews& logs, core::TrueTime now) {
    if (found_) return;
    if (const Handler own = slots_[slot].second) own(*judge_, node, fact, logs, now);
    const std::uint64_t number = facts_++;
    if (number < first_ || (number - first_) % stride_ != 0) return;
    if (std::ranges::any_of(judge_->Clone()->AtEnd(logs), &invariants::Ruling::broken))
      found_.emplace(number, Mistake{node, now.time_since_epoch(), story::CurrentEvent(), story::CurrentEvent()});
  }

  std::unique_ptr<Monitor> judge_;
  std::uint64_t first_, stride_;
  mutable std::vector<Slot> slots_;
  std::uint64_t facts_ = 0;
  std::optional<std::pair<std::uint64_t, Mistake>> found_;
};

std::optional<Mistake> AsStated(const Experiment& experiment, std::uint64_t seed, const core::Details& details) {
  const absl::StatusOr<sim::Report> report = Run(experiment, {.seed = seed, .seeks_causes = false, .causes = true});
  Mistake found{details.nodes.front(), *details.cause_at};
  for (std::size_t i = 0; report.ok() && i < report->causes.size(); ++i) {
    const sim::Cause& cause = report->causes[i];
    if (cause.time != found.time || std::ranges::count(cause.places, core::Number(found.node)) == 0) continue;
    found.last_event = i + 1;
    if (found.first_event == 0) found.first_event = found.last_event;
  }
  return found.last_event == 0 ? std::nullopt : std::optional(found);
}

// Each run narrows the facts in [first, end) to one stride. The check fails after all facts, so one is to blame.
std::optional<Mistake> ByEarlyChecks(const Experiment& experiment, std::uint64_t seed,
                                     const invariants::Invariant& invariant) {
  const auto run = [&](EarlyChecks& checks) {
    return Run(experiment, {.seed = seed, .seeks_causes = false, .span_observer = &checks}).ok();
  };
  EarlyChecks counter(invariant.make(), UINT64_MAX, 1);
  if (!run(counter)) return std::nullopt;
  for (std::uint64_t first = 0, end = counter.facts(); first < end;) {
    const std::uint64_t stride = (end - first + kChecksOfARun - 1) / kChecksOfARun;
    EarlyChecks checks(invariant.make(), first + (end - first - 1) % stride, stride);  // the last one is at `end - 1`
    if (!run(checks) || !checks.found()) break;
    const auto& [number, found] = *checks.found();
    CHECK(first <= number && number < end);
    if (stride == 1) return found.node == facts::kNobody ? std::nullopt : std::optional(found);
    end = number + 1;
    first = std::max(first, end - std::min(end, stride));
  }
  return std::nullopt;
}

}  // namespace
}  // namespace mistake

std::optional<Mistake> FindMistake(const Experiment& experiment, std::uint64_t seed, const sim::Violation& violation) {
  const core::Details& details = violation.details;
  if (details.cause_at && !details.nodes.empty()) return mistake::AsStated(experiment, seed, details);
  const invariants::Invariant* const invariant = invariants::Find(violation.monitor);
  const bool holds_after_any_step = invariants::HasTraits(violation.monitor, invariants::kInCausalOrder) ||
                                    invariants::HasTraits(violation.monitor, invariants::kOfSequentialHistory);
  if (violation.node || invariant == nullptr || !holds_after_any_step) return std::nullopt;
  return mistake::ByEarlyChecks(experiment, seed, *invariant);
}

}  // namespace tools
