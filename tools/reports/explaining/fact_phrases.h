// The words for the facts of collectors, which come by the hundred: "n1 stores 35 spans".
#pragma once

#include "protocols/core/facts/tier_facts.h"
#include "sim/observers/entry.h"

namespace tools {

// For sim::RunOptions::fact_words.
bool PhraseFact(const sim::EntrySource& fact, sim::Entry& entry);

// Its `rest` gives the reason: ": the queue is full".
const sim::Phrase& PhraseOf(facts::DiscardReason reason);

}  // namespace tools
