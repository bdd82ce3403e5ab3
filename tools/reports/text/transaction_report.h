// Transaction report: the outcomes of the transactions of one run or many, as text and as JSON.
#pragma once

#include <string>

#include "sim/report.h"
#include "tools/reports/text/json_fields.h"

namespace tools {

std::string CommitsText(const sim::TransactionCounts& counts);
std::string BlockedText(const sim::TransactionCounts& counts);

// Under the key "transactions".
void WriteTransactions(const sim::TransactionCounts& counts, FieldWriter& out);

}  // namespace tools
