// Lost span: the step that lost a span which a backend in C++ has acknowledged, and which an answer then lacks.
//
// The run is repeated with a search for the span (sim/observers/span_search.h). The step is, in this order:
//
// 1. the one that answers, if that node still has the span;
// 2. the last one in which that node lost it from its store, or else the first in which it ignored it;
// 3. the last one in which another node lost it from its store;
// 4. the first one in which another node ignored it, if no node ever stored it;
// 5. the last one in which a node went down with it in a buffer, or the answering one may have ignored it;
// 6. the one that answers.
//
// A store is a field that is no buffer for requests. A move to another field or into a record is no removal, and a node
// may pass on an export or an answer without storing it. If a node goes down with a span that a checkpoint has omitted,
// the step is that checkpoint.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocols/core/fingerprint.h"
#include "sim/observers/span_search.h"
#include "sim/observers/timeline.h"
#include "tools/reports/explaining/story.h"
#include "tools/running/experiment.h"

namespace tools::story {

// One change of the fields in which a node has the span.
struct SpanMove {
  enum class Kind : std::uint8_t {
    kStep,     // of a handler
    kIgnored,  // a message has brought the span to a node that does not store it, before or afterwards
    kDown,
    kRestart,  // no field has it, although a record does
  };
  std::uint64_t event = 0;
  Lane node = 0;
  Kind kind{};
  std::vector<std::string> gained{}, removed{};
  bool may_lose = false;
  std::vector<std::string> buffers{};  // that had the span before, if no store did
  bool was_stored = false;             // before
  bool is_doubtful = false;            // kIgnored: the step passes the span on, or a query has led to it
};

// The way of one span through a backend's nodes.
struct SpanWay {
  core::Fingerprint span;
  std::vector<SpanMove> moves{};
  std::vector<sim::SpanSearch::Record> records{};

  // For a violation that an answer shows.
  struct Loss {
    std::optional<std::size_t> move{};  // none: the step is the one that answers
    Lane node = 0;                      // of that step
    std::uint64_t event = 0;
    core::Duration time{};
    bool is_checkpoint = false;  // the step is not the move, but an earlier checkpoint of its node
    Lane answering = 0;
    std::uint64_t answered = 0;  // the event in which the reader gets the answer
  };
  std::optional<Loss> loss{};
};

// `answering` is the node whose answer lacks the span, if any. Nothing: the nodes are no backend in C++.
std::optional<SpanWay> FindWay(const Experiment& experiment, std::uint64_t seed, const core::Fingerprint& span,
                               std::optional<core::NodeId> answering);
// Nothing unless the violation is a short answer of such a backend.
std::optional<SpanWay> FindLoss(const Experiment& experiment, std::uint64_t seed, const sim::Violation& violation);

// The losing step for the name of a cause, without node names: "hears from Put, removes from traces".
std::string CauseWordsOf(const SpanWay& way, const sim::Timeline& timeline);

}  // namespace tools::story
