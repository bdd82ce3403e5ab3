#include "tools/reports/explaining/collector_steps.h"

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "invariants/invariant.h"
#include "protocols/collector/tiers/messages.h"
#include "tools/reports/explaining/fact_phrases.h"
#include "tools/reports/explaining/protocol_story.h"
#include "tools/support/number_text.h"

namespace tools::story {
namespace {

class CollectorEffects {
 public:
  std::string Of(const witness::Step& step) {
    for (const witness::Step::Claim& claim : step.claims) core::Visit([&](const auto* f) { Note(*f); }, claim);
    if (step.claims.empty()) return "";  // as of a node of the cluster
    std::vector<std::string> parts;
    if (step.injected) parts.emplace_back("a fault makes it refuse");
    for (const auto& [phrase, count] : counts_)
      parts.push_back(core::Texts(phrase->verb, " ", Count(count, std::string(phrase->noun)), phrase->rest));
    if (attempts_.size() > step.exports.size()) {
      parts.push_back(absl::StrCat("makes ", Count(step.exports.size(), "packet"), " for ",
                                   Count(attempts_.size(), "attempt"), " (", absl::StrJoin(attempts_, "; "), ")"));
    }
    for (const collector::tiers::TierRecord* record : step.records)
      parts.push_back("writes " + (record == nullptr ? "a checkpoint" : core::Text(record->content)));
    if (!level_.empty()) parts.push_back(level_);
    for (const auto& [timer, after] : step.timers) {
      const auto kind = static_cast<collector::ApplicationTimer::Kind>(timer);
      const std::string name = is_application_ ? "its timer " + core::Text(kind) : "its timer";
      if (after) {
        const std::string from = after->min == after->max ? "" : Rounded(after->min) + "..";
        parts.push_back(absl::StrCat("sets ", name, " to ", from, Rounded(after->max)));
      } else if (!is_application_) {
        parts.push_back("cancels " + name);
      }
    }
    return absl::StrJoin(parts, ", ");
  }

  // Equal for steps that do the same things, in whatever amounts.
  [[nodiscard]] Topic Shape() const {
    core::Fingerprint shape;
    for (const auto& [phrase, count] : counts_) core::Absorb(shape, std::pair(phrase->verb, phrase->rest));
    return shape.Finished().high;
  }

 private:
  template <class F>
  void Note(const F& f) {
    sim::Entry entry;
    if (PhraseFact({.tag = invariants::TagOf<F>(), .fact = &f}, entry)) Add(*entry.phrase, entry.count);
  }
  // These copies and duplicates may exist only in the node's accounts.
  static void Note(const facts::SpanAccepted& /*f*/) {}
  void Note(const facts::SpanDiscarded& f) {
    if (f.reason != facts::DiscardReason::kDuplicate) Add(PhraseOf(f.reason), 1);
  }
  // The step's message says which answer has come. These two say how the node takes it.
  void Note(const facts::SpanConfirmed& /*f*/) {
    static constexpr sim::Phrase kConfirms{"counts", "span", " as delivered"};
    Add(kConfirms, 1);
  }
  void Note(const facts::AttemptEnded& f) {
    static constexpr std::array<sim::Phrase, 5> kOutcomes{{{"counts", "attempt", " as a success"},
                                                           {"counts", "attempt", " as a partial success"},
                                                           {"counts", "attempt", " as a permanent failure"},
                                                           {"counts", "attempt", " as a retryable failure"},
                                                           {"times out on", "attempt"}}};
    Add(kOutcomes.at(static_cast<std::size_t>(f.outcome)), 1);
  }
  void Note(const facts::QueueChanged& f) {
    static constexpr std::array<sim::Phrase, 4> kChanges{{{"offers", "span", " to an exporter"},
                                                          {"gets no place for", "span"},
                                                          {"gets a place for", "span"},
                                                          {"tries to export", "span"}}};
    if (f.change == facts::QueueChanged::Change::kAttempted)
      attempts_.push_back(absl::StrCat(f.bytes, " bytes from exporter ", f.exporter, ", queue ", f.queue));
    if (const auto at = static_cast<std::size_t>(f.change); at < kChanges.size()) Add(kChanges.at(at), f.spans);
  }
  void Note(const facts::ProcessorChanged& f) {
    static constexpr std::array<sim::Phrase, 8> kChanges{{{"puts", "span", " into groupbytrace"},
                                                          {"releases", "trace", " from groupbytrace"},
                                                          {"keeps", "span", " for a decision"},
                                                          {"applies an earlier decision to", "span"},
                                                          {"hands", "undecided trace", " over"},
                                                          {"puts", "span", " into the batch processor"},
                                                          {"releases", "span", " from the batch processor"},
                                                          {"applies a probabilistic sampler to", "span"}}};
    Add(kChanges.at(static_cast<std::size_t>(f.change)), std::max<std::uint64_t>(f.spans, 1));
  }
  void Note(const facts::ExporterLevel& f) { level_ = "holds " + Count(f.held, "span"); }
  void Note(const facts::CollectorLevel& f) {
    is_application_ = false;
    level_ = "holds " + Count(f.in_memory, "span") + " in memory";
    if (f.undecided > 0) absl::StrAppend(&level_, " (", f.undecided, " undecided)");
    if (f.queue_used > 0) absl::StrAppend(&level_, ", has a queue at ", f.queue_used, " of ", f.queue_size);
  }

  void Add(const sim::Phrase& phrase, std::uint64_t count) {
    const auto like = std::ranges::find(counts_, &phrase, &Counted::first);
    (like == counts_.end() ? counts_.emplace_back(&phrase, 0) : *like).second += count;
  }

  using Counted = std::pair<const sim::Phrase*, std::uint64_t>;
  std::vector<Counted> counts_;
  std::vector<std::string> attempts_;
  std::string level_;
  bool is_application_ = true;  // a collector announces its level in every step
};

}  // namespace

void NoteCollectorStep(const witness::Step& step, core::TrueTime now, std::vector<Line>& notes) {
  if (step.Is(sim::Lifecycle::kStart) && now == core::TrueTime{}) return;
  CollectorEffects reader;
  std::string effects = reader.Of(step);
  if (effects.empty()) return;
  notes.push_back({.event = CurrentEvent(),
                   .lanes = {core::Number(step.context->self)},
                   .detail = Detail::kStep,
                   .topics = {reader.Shape()},
                   .effects = std::move(effects)});
}

}  // namespace tools::story
