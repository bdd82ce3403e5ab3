// Judgement text: the result of a consistency checker. It has a one-line verdict, a description of the violation, the
// operations that show it, and a diagram of them.
#pragma once

#include <cstddef>
#include <string>

#include "invariants/consistency/check.h"
#include "tools/inputs/histories/history_recorder.h"
#include "tools/reports/text/terminal.h"

namespace tools {

// "holds", "violated", "inconclusive".
std::string_view VerdictName(consistency::Verdict verdict);

// x.jsonl  linearizable  violated  judged 9 998 of 10 000 operations, 4 processes, 3 keys
// The name of the consistency is padded to `width` columns, to align several such lines. A `level` replaces that name.
std::string JudgementLine(const std::string& name, const consistency::History& history,
                          consistency::Consistency consistency, const consistency::Judgement& judgement,
                          const Style& style, std::size_t width = 0, std::string_view level = {});

// The description, the operations one per line, and the diagram.
std::string CounterexampleText(const consistency::History& history, const consistency::Counterexample& counterexample);

// SeenByClients (explanation.h) as text.
std::string ClientsView(const std::string& monitor, const consistency::History& history);
std::string ClientsView(const std::string& monitor, const RecordedHistory& recorded);

// One row per process, time from left to right:
//
//   process 0  |--write x 1--|  |--write x 2--|
//   process 1                                    |--read x gave 1--|
//
// Only the order of calls and returns is to scale. An operation that never returned ends in an arrow. Empty if the
// diagram does not fit into `columns` even with the shortest labels.
std::string Diagram(const consistency::History& history, const consistency::Counterexample& counterexample,
                    std::size_t columns = 100);

}  // namespace tools
