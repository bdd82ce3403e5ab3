// Isolation: finds the anomalies of transactions over lists or registers, and judges an isolation level by them.
//
// The anomalies and levels are those of Adya, "Weak Consistency", 1999, chapter 3. Snapshot isolation forbids each
// cycle without two adjacent anti-dependencies (Cerone & Gotsman, "Analysing Snapshot Isolation", 2016, Theorem 9).
// Dependencies are inferred from the clients' results, as in Kingsbury & Alvaro, "Elle", VLDB 2020, §4.
//
// The inference is sound, but complete only for lists that are read in the end. From snapshot isolation on, registers
// therefore also need an order (register_order.h). A history holds only if some transaction has read another one's
// write, and the judgement counts the dependencies.
#pragma once

#include "absl/status/status.h"
#include "invariants/consistency/check.h"

namespace consistency {

// Each step must belong to the model, and no value may be written to a key twice.
absl::Status ValidateTransactions(const History& history, const Model& model);

// The counterexample is the gravest inferred anomaly, or else a few transactions that have no order.
Judgement CheckIsolation(const History& history, const Model& model, Consistency level, const Options& options = {});

}  // namespace consistency
