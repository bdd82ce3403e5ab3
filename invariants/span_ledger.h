// SpanLedger: where each span is on its way through tiers of collectors, and why a copy of it was lost.
//
// A span may have several copies at a time, since a sender keeps its copy until the next hop acknowledges it. The span
// is lost for a destination when no copy is left and none has arrived.
//
// Spans with equal copies and losses share one record, so a span costs only the number of its record. The spans of a
// request also change in the same way, so each change of a record is computed once and cached.
#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <string>
#include <utility>

#include "invariants/node_set.h"
#include "invariants/span_index.h"
#include "invariants/span_stamps.h"
#include "protocols/core/facts/tier_facts.h"
#include "protocols/core/fingerprint_map.h"
#include "protocols/core/list.h"

namespace invariants {

// Calls `f` with each destination of the set.
template <class F>
void ForEachDestination(facts::Destinations set, F f) {
  for (unsigned rest = set; rest != 0; rest &= rest - 1)
    f(static_cast<facts::Destinations>(1U << std::countr_zero(rest)));
}

std::string TraceText(const facts::TraceId& trace);

struct SpanLedger {
  struct Copy {
    core::NodeId at{};
    facts::Destinations destinations{};
    bool filed{};  // in that node's store
  };
  struct Loss {
    core::NodeId at{};
    facts::Destinations destinations{};
    facts::DiscardReason reason{};
  };
  enum class Fate : std::uint8_t { kStored, kInFlight, kSampledOut, kLost };

  struct Span {
    facts::TraceId trace;
    core::List<Copy> copies;
    core::List<Loss> losses;  // oldest first
    facts::Destinations sampled_out{};
    bool in_backend{};

    Fate FateAt(facts::Destinations destination) const;
    // A rejection counts as the last loss: a retry from any other copy would have been rejected too.
    Loss LastLoss(facts::Destinations destination) const;
    // "the span 0f3a… of the trace 41c2… was lost at n4 (crash)"
    std::string DescribeLoss(const core::Fingerprint& content, facts::Destinations destination) const;
  };

  // The emitted spans, by content or by their number in `index`.
  class Spans {
   public:
    // Yields copies.
    struct Iterator {
      using value_type = std::pair<core::Fingerprint, Span>;
      using difference_type = std::ptrdiff_t;
      const Spans* spans{};
      std::uint32_t number{};

      value_type operator*() const;
      Iterator& operator++() { return *this = spans->From(number + 1); }
      Iterator operator++(int) { return std::exchange(*this, spans->From(number + 1)); }
      bool operator==(const Iterator&) const = default;
    };

    SpanIndex index;

    std::size_t size() const { return size_; }
    bool empty() const { return size_ == 0; }
    Iterator begin() const { return From(0); }
    Iterator end() const { return {this, index.size()}; }
    // Null for a span that no application emitted. The next fact invalidates the result.
    const Span* Find(const core::Fingerprint& content) const;
    // Quicker than Find, but `trace` is not set.
    const Span* Peek(std::uint32_t number) const {
      const std::uint64_t place = places_[number];
      return place == 0 ? nullptr : &records_[place].span;
    }
    // Calls `f(span, count)` for each record, with the number of spans that share it. `trace` is not set.
    template <class F>
    void ForEachRecord(F f) const {
      for (const Record& record : records_) {
        if (record.spans > 0) f(record.span, record.spans);
      }
    }
    std::string DescribeLoss(std::uint32_t number, facts::Destinations destination) const;
    core::Fingerprint fingerprint() const;

   private:
    friend SpanLedger;
    struct Record {
      Span span;
      std::uint64_t spans{};
    };
    struct Transition {
      std::uint64_t change{};  // 0: none
      std::uint32_t from{}, to{};
      std::int32_t owed{};  // the change of the node's count
      bool possible{};
    };

    Iterator From(std::uint32_t number) const;
    std::uint32_t PlaceOf(const Span& span);
    void Move(std::uint32_t number, std::uint32_t to);
    void DropUnusedRecords();

    std::size_t size_ = 0;
    Column places_;  // by span, in `records_`; 0: no application emitted it
    core::List<Record> records_ = core::List<Record>(1);
    core::Map<core::Fingerprint, std::uint32_t> known_;  // the places of the records, by their value
    core::List<std::uint32_t> free_;
    std::size_t drop_at_ = 0;  // a size of `known_`
    core::List<Transition> cache_;
    mutable core::Map<std::uint32_t, Span> found_;  // the results of Find
  };

  Spans spans;
  core::List<std::uint64_t> owed;  // spans held by each node, counted as in facts::CollectorLevel
  facts::Destinations all{};
  NodeSet collectors;
  bool last_was_possible = true;  // the result of the last Enter that LogViews called
  bool has_tiers = false;
  SpanStamps stamps{};

  const SpanIndex& index() const { return spans.index; }
  std::uint32_t span() const { return spans.index.span(); }
  std::uint64_t OwedBy(core::NodeId node) const {
    return core::Number(node) < owed.size() ? owed[core::Number(node)] : 0;
  }
  // Zero for a span that no application emitted, which violates hop-conservation.
  facts::TraceId TraceOf(const core::Fingerprint& content) const {
    return index().IdOf(index().TraceOf(index().Find(content)));
  }
  void AppendTo(std::string& text) const { text += std::to_string(spans.size()) + " spans"; }

  // Each returns false if the fact is impossible: no application emitted the span, or the node has no such copy.
  bool Enter(core::NodeId node, const facts::CollectorStarted& f);
  bool Enter(core::NodeId node, const facts::SpanEmitted& f);
  bool Enter(core::NodeId node, const facts::SpanConfirmed& f);
  bool Enter(core::NodeId node, const facts::SpanDropped& f);
  bool Enter(core::NodeId node, const facts::SpanAccepted& f);
  bool Enter(core::NodeId node, const facts::SpanForwarded& f);
  bool Enter(core::NodeId node, const facts::SpanDiscarded& f);
  bool Enter(core::NodeId node, const facts::SpanFiled& f);
  bool Enter(core::NodeId node, const facts::ReportMerged& f);
  bool Enter(core::NodeId node, const facts::SpanStored& f);
  bool Enter(core::NodeId node, const facts::Crashed& f);

 private:
  std::uint64_t& Owed(core::NodeId node);
  void LoseCopiesAt(core::NodeId node);
  struct Change;
  bool Update(const core::Fingerprint& content, Change change);
  bool Apply(std::uint32_t number, std::uint32_t from, Change change);
};

}  // namespace invariants
