// Trace completeness: after the settle time, every span is accounted for, and every acknowledged span is stored exactly
// once on every node of the core. A shared store (facts::StoreShared) must have received it at least once.
//
// Two violations are found during the run: the loss of an acknowledged span's last copy (last_copies.h), and a span
// that a healthy node lacks for too long (overdue_spans.h).
//
// The applications announce the spans that they emit. A span that its application dropped and counted is accounted for;
// a span that still waits at the end is not. Spans that an application held in memory when it crashed are exempt, since
// the engine saw the crash. If they were acknowledged, they must still be stored.
//
// A span that a program acknowledged must reach the backend, unless it was sampled out, refused or rejected. If the
// scenario allows a share of losses, all other spans that did not arrive count against that share instead.
//
// With readers, the audit and each answer in the last part of the run must have every acknowledged span of their trace
// (final_answers.h).
//
// A span that may still be on its way leaves the invariant undecided; see settle_time.h.
#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "invariants/pipeline_view.h"
#include "invariants/settle_time.h"
#include "invariants/span_arrivals.h"
#include "invariants/span_ledger.h"
#include "invariants/tracing/final_answers.h"
#include "invariants/tracing/hopeless_retries.h"
#include "invariants/tracing/last_copies.h"
#include "invariants/tracing/overdue_spans.h"
#include "protocols/core/facts/paxos_facts.h"
#include "protocols/core/pool.h"
#include "protocols/core/text.h"

namespace invariants::trace_completeness {
namespace {

constexpr ViolationKind kMissingOnNode;

struct TraceCompleteness {
  static constexpr Traits kTraits = kOfHealedCore;
  using OptionalFacts =
      std::variant<facts::SpanCarried, facts::EntryApplied, facts::LogRecovered, facts::LogTruncated,
                   facts::VotesRecovered, facts::ValueRecovered, facts::ValueAccepted, facts::SnapshotTaken,
                   facts::SnapshotRestored, facts::UpdatesRecovered, facts::SpanDiscarded, facts::SpanSampledOut>;

  struct Applications {
    Column emitted;       // counts exact duplicates; excludes spans lost in a crash
    Column accounted;     // confirmed or dropped
    ByNode<Column> held;  // by application
  };
  struct HealedCore {
    core::List<core::NodeId> nodes;
    SpanArrivals arrivals;
  };
  struct ClosingPhase {
    ByNode<std::uint64_t> stored;  // when it began
    SpanSet late;                  // first acknowledged since, so it may still be on its way to some nodes
    std::uint64_t served{};        // spans confirmed or first acknowledged since
  };

  Applications applications;
  SpanSet acknowledged;
  ByNode<SpanSet> stores;        // since each node last started
  ByNode<std::uint64_t> stored;  // the number of spans in each store
  LastCopies copies;
  OverdueSpans overdue;
  core::TrueTime alarm{};
  HealedCore healed;
  facts::TimeToSettle settle;
  std::optional<ClosingPhase> closing;
  PipelineView pipeline;
  HopelessRetries hopeless;

  Ruling On(core::NodeId node, const facts::SpanDiscarded& f, const LogViews& logs) {
    hopeless.On(node, f, settle, logs);
    return Ruling::Noted();
  }
  static Ruling On(core::NodeId /*nobody*/, const facts::StoreKeepsSpans& /*f*/) { return Ruling::Noted(); }
  Ruling On(core::NodeId /*node*/, const facts::BehindPrograms& f) {
    pipeline.programs = f;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId /*node*/, const facts::ExportAcknowledged& f, core::TrueTime now) {
    pipeline.exports.push_back({f, now});
    return Ruling::Noted();
  }
  Ruling On(core::NodeId /*node*/, const facts::SpanRefused& f, const LogViews& logs) {
    pipeline.Refuse(f.content, logs.ledger().index());
    return Ruling::Noted();
  }
  Ruling On(core::NodeId /*node*/, const facts::SpanSampledOut& f, const LogViews& logs) {
    pipeline.SampleOut(f.content, logs.ledger().index());
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::Restarted& /*f*/, core::TrueTime now) {
    if (core::Number(node) < pipeline.programs.nodes) pipeline.restarts.push_back({node, now});
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::TimeToSettle& f) {
    settle = f;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::SpanEmitted&, const LogViews& logs) {
    applications.emitted.Increment(logs.ledger().span());
    applications.held[node].Increment(logs.ledger().span());
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::SpanConfirmed&, const LogViews& logs) {
    if (closing) ++closing->served;
    if (pipeline.programs.nodes > 0) pipeline.Confirm(logs.ledger().span());
    return Account(node, logs.ledger().span());
  }
  Ruling On(core::NodeId node, const facts::SpanDropped&, const LogViews& logs) {
    return Account(node, logs.ledger().span());
  }
  Ruling On(core::NodeId, const facts::SpanAcknowledged&, const LogViews& logs) {
    const std::uint32_t span = logs.ledger().span();
    if (!acknowledged.Mark(span)) return Ruling::Noted();
    overdue.Acknowledged(span);
    if (closing) {
      closing->late.Mark(span);
      ++closing->served;
    }
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::SpanStored&, const LogViews& logs) {
    const std::uint32_t span = logs.ledger().span();
    ++stored[node];
    if (!stores[logs.StoreOf(node)].Mark(span))
      return logs.store_is_shared() ? Ruling::Fine() : Ruling::Broken(node, " stored one span twice");
    copies.Stored(node, span, logs);
    overdue.Stored(node, span);
    return Ruling::Fine();
  }
  // Another node has stored these spans before, and this one lacks them.
  std::optional<std::uint32_t> TakeWhole(core::NodeId node, const StoredRun& run, const LogViews& logs) {
    SpanSet& store = stores[logs.StoreOf(node)];
    if (run.has_repeats || !copies.seen.HasAll(run.words) || store.CountOf(run.words) > 0) return std::nullopt;
    stored[node] += run.size();
    store.MarkAll(run.words);
    overdue.StoredAll(node, run.words);
    return run.size();
  }
  Ruling On(core::NodeId node, const facts::StoreEmptied&) {
    copies.Emptied(node, stores[node]);
    overdue.Emptied(node);
    healed.arrivals.Restore(node);
    stores[node].words.clear();
    stored[node] = 0;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::SpanCarried& /*f*/, const LogViews& logs) {
    healed.arrivals.Carry(node, logs);
    return Ruling::Noted();
  }
  // A node's own store is volatile and is rebuilt from the log.
  Ruling On(core::NodeId node, const facts::Crashed&, const LogViews& logs) {
    Column& emitted = applications.emitted;
    std::exchange(applications.held[node], {}).ForEach([&](std::uint32_t span, std::uint64_t count) {
      emitted.Set(span, emitted[span] - count);
    });
    copies.Crashed(node);
    return logs.store_is_shared() ? Ruling::Noted() : On(node, facts::StoreEmptied{});
  }
  Ruling On(core::NodeId, const facts::Closing&) {
    closing = ClosingPhase{stored, {}};
    healed.arrivals.Close();
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::InCore&) {
    healed.nodes.push_back(node);
    healed.arrivals.has_healed = true;
    return Ruling::Noted();
  }

  // --- the copies on disk ---

  Ruling On(core::NodeId /*node*/, const facts::EntryApplied& f) {
    copies.applying = f.index;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId /*node*/, const facts::LogRecovered& /*f*/) { return MayHaveLost(LastCopies::Family::kLog); }
  Ruling On(core::NodeId /*node*/, const facts::LogTruncated& /*f*/) { return MayHaveLost(LastCopies::Family::kLog); }
  Ruling On(core::NodeId node, const facts::VotesRecovered& f) {
    copies.acceptors[node] = {f.base, {}};
    return MayHaveLost(LastCopies::Family::kSlots);
  }
  Ruling On(core::NodeId node, const facts::ValueRecovered& f) { return Accept(node, f.slot); }
  Ruling On(core::NodeId node, const facts::ValueAccepted& f) { return Accept(node, f.slot); }
  Ruling On(core::NodeId node, const facts::SnapshotTaken& f) { return Cover(node, f.index); }
  Ruling On(core::NodeId node, const facts::SnapshotRestored& f) { return Cover(node, f.index); }
  Ruling On(core::NodeId node, const facts::UpdatesRecovered& /*f*/) {
    if (std::ranges::count(copies.recovered, node) == 0) copies.recovered.push_back(node);
    return MayHaveLost(LastCopies::Family::kStores);
  }

  Ruling On(core::NodeId /*nobody*/, const facts::Health& health, const LogViews& logs, core::TrueTime now) {
    const SpanIndex& index = logs.ledger().index();
    const auto lost = alarm == kAfterThisEvent ? copies.FindLost(acknowledged, stores, logs) : std::nullopt;
    const auto late = overdue.Look(health, stores, logs, now);
    alarm = overdue.next_look;
    if (!health.has_sound_quorum) copies.is_excused = true;
    if (lost && !copies.is_excused) {
      return Ruling::Broken(core::Texts("the last copy of the acknowledged span ", index.ContentOf(*lost), " of ",
                                        TraceText(index.IdOf(index.TraceOf(*lost))),
                                        " is lost: no node has it on its disk"))
          .With({.span = index.ContentOf(*lost)});
    }
    if (!late) return Ruling::Noted();
    const auto waited = std::chrono::floor<std::chrono::milliseconds>(late->waited);
    return Ruling::Broken(core::Texts(late->node, " does not hold the acknowledged span ", index.ContentOf(late->span),
                                      ", after ", core::Duration{waited}, " in which it was healthy and connected"),
                          kMissingOnNode)
        .With({.nodes = {late->node}, .span = index.ContentOf(late->span)});
  }

  std::vector<Ruling> AtEnd(const LogViews& logs) {
    const SpanIndex& index = logs.ledger().index();
    const auto& [emitted, accounted, held] = applications;
    std::uint64_t waiting = 0;
    std::uint32_t fine = 0;
    std::vector<std::pair<core::Fingerprint, std::uint32_t>> suspects;
    for (std::uint32_t span = 0; span < index.size(); ++span) {
      waiting += emitted[span] - accounted[span];
      // Checked span by span: a span that is counted twice must not hide one that is lost.
      if (accounted[span] > emitted[span] || MissingAt(span, logs) != facts::kNobody) {
        suspects.emplace_back(index.ContentOf(span), span);
      } else {
        fine += acknowledged.Has(span);
      }
    }
    std::vector<Ruling> rulings;
    rulings.push_back(Ruling::Fine(fine));
    std::ranges::sort(suspects);
    for (const auto& [content, span] : suspects) {
      rulings.push_back(JudgeSuspect(content, span, logs));
      if (!rulings.back().broken()) continue;
      rulings.back() = std::move(rulings.back()).With({.span = content});
      return rulings;
    }
    const bool owed = !healed.nodes.empty();  // without a core, no export can be served
    if (waiting > 0 && owed) {
      const std::string problem = std::to_string(waiting) + " spans are neither confirmed nor dropped at the end";
      rulings.push_back(Served() > 0 ? JudgeSlow(settle, problem, 2 * waiting, Served())
                                     : hopeless.Excuse(JudgeWaiting(settle, "exporters", problem), problem));
    }
    if (pipeline.programs.nodes > 0) rulings.push_back(JudgePrograms(index));
    // A node whose store is known, and has grown since, may have found the span after its answer.
    const auto has_caught_up = [&](core::NodeId node) {
      return !logs.store_is_shared() && (!closing || stored[node] != closing->stored[node]);
    };
    if (logs.answers() != nullptr && suspects.empty()) rulings.push_back(FinalAnswers::Judge(logs, has_caught_up));
    return rulings;
  }

 private:
  static constexpr core::TrueTime kAfterThisEvent = core::TrueTime::min();

  Ruling MayHaveLost(LastCopies::Family family) {
    copies.family = family;
    alarm = kAfterThisEvent;
    return Ruling::Noted();
  }
  Ruling Accept(core::NodeId node, core::Index slot) {
    if (copies.family == LastCopies::Family::kSlots)
      copies.acceptors[node].slots.Mark(static_cast<std::uint32_t>(slot.value));
    return Ruling::Noted();
  }
  Ruling Cover(core::NodeId node, core::Index index) {
    copies.acceptors[node].base = std::max(copies.acceptors[node].base, index);
    return Ruling::Noted();
  }
  [[nodiscard]] std::uint64_t Served() const { return closing ? closing->served : 0; }

  // Behind programs, `acknowledged` holds the spans that have reached the backend.
  [[gnu::cold]] Ruling JudgePrograms(const SpanIndex& index) const {
    const PipelineView::Losses losses = pipeline.LossesBeside(acknowledged);
    const std::uint64_t absent = index.size() - acknowledged.Count() - losses.sampled_out;
    const std::uint64_t explained = losses.refused + losses.rejected;
    std::string problem = core::Texts(losses.missing, " of ", pipeline.export_of.Count(),
                                      " acknowledged spans had not reached the backend when the run ended");
    if (const auto allowed = pipeline.programs.losses_allowed) {
      const std::uint64_t most = std::uint64_t{*allowed} * index.size() / 1'000'000'000;
      // span-delivery judges losses that lie with the applications alone.
      if (absent <= most || losses.missing + explained == 0) return Ruling::Noted();
      problem = core::Texts(absent, " of ", index.size(), " spans had not reached the backend when the run ended") +
                ", and the scenario allows " + core::FormatPartsPerBillion(*allowed);
      if (explained > most) return Ruling::Broken(problem + "; " + core::Text(explained) + " were refused or rejected");
    } else if (losses.missing == 0) {
      return Ruling::Noted();
    }
    if (losses.missing > 0) problem += " (the first: " + pipeline.Describe(losses.first_missing, index) + ")";
    if (healed.nodes.size() < pipeline.programs.nodes)
      return Ruling::Hopeless(problem + ", but a node that was not healed may hold them");
    if (Served() > 0) return JudgeSlow(settle, problem, absent, Served());
    return JudgeWaiting(settle, "programs", problem);
  }
  Ruling Account(core::NodeId node, std::uint32_t span) {
    applications.accounted.Increment(span);
    Column& held = applications.held[node];
    if (const std::uint64_t count = held[span]; count > 0) held.Set(span, count - 1);
    return Ruling::Noted();
  }
  // The first node that must hold the span and does not. A removed node receives no more spans.
  core::NodeId MissingAt(std::uint32_t span, const LogViews& logs) {
    if (!acknowledged.Has(span)) return facts::kNobody;
    for (const core::NodeId node : healed.nodes) {
      if (!stores[logs.StoreOf(node)].Has(span) && logs.IsMember(node)) return node;
    }
    return facts::kNobody;
  }
  Ruling JudgeSuspect(const core::Fingerprint& content, std::uint32_t span, const LogViews& logs) {
    const auto& [emitted, accounted, held] = applications;
    if (accounted[span] > emitted[span]) {
      return Ruling::Broken("the span ", content, " was emitted ", emitted[span], " times, confirmed or dropped ",
                            accounted[span], " times");
    }
    const core::NodeId node = MissingAt(span, logs);
    const std::string problem = core::Texts(node, " does not hold the acknowledged span ", content);
    if (closing && closing->late.Has(span)) return JudgeSlow(settle, problem, 1, 1);
    const bool has_stored = closing && stored[node] > closing->stored[node];
    const std::uint64_t done = has_stored ? stored[node] - closing->stored[node] : healed.arrivals.lately[node];
    if (!closing || done == 0) return JudgeUnconverged(settle, problem, kMissingOnNode);
    return JudgeSlow(settle, problem, logs.ledger().index().size() - stored[node], done);
  }
};

void TellStored(Story& story, std::uint32_t nodes) {
  story(6, facts::SpanEmitted{{1, 1}, {0, 1}, 1, 0});
  for (std::uint32_t node = 0; node < nodes; ++node) story(node, facts::SpanStored{{1, 1}, {0, 1}, 1, 0});
  story(0, facts::SpanAcknowledged{{1, 1}});
  story(6, facts::SpanConfirmed{{1, 1}});
  for (std::uint32_t node = 0; node < 3; ++node) story(node, facts::InCore{});
  story.AtEnd();
}
void Accepted(Story& story) { TellStored(story, 3); }
void Rejected(Story& story) { TellStored(story, 2); }
REGISTER_INVARIANT(
    "trace-completeness", TraceCompleteness,
    "every span is accounted for, and an acknowledged one is never lost and reaches each healthy node once, in time",
    "Alpern & Schneider, Defining liveness, with a time bound", facts::SpanEmitted, facts::SpanConfirmed,
    facts::SpanDropped, facts::SpanAcknowledged, facts::SpanStored, facts::StoreEmptied, facts::Crashed, facts::InCore,
    facts::TimeToSettle, facts::Closing, facts::Restarted, facts::BehindPrograms, facts::ExportAcknowledged,
    facts::SpanRefused, facts::StoreKeepsSpans);

}  // namespace
}  // namespace invariants::trace_completeness
