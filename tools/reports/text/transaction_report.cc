#include "tools/reports/text/transaction_report.h"

#include "absl/strings/str_cat.h"
#include "protocols/core/text.h"
#include "tools/reports/text/report_text.h"

namespace tools {

std::string CommitsText(const sim::TransactionCounts& counts) {
  return Grouped(counts.committed) + " of " + Count(counts.begun, "transaction");
}

std::string BlockedText(const sim::TransactionCounts& counts) {
  if (counts.blocked == 0) return "no transaction";
  return absl::StrCat(Count(counts.blocked, "transaction"), " with ", Count(counts.locks, "lock"),
                      ", longest by coordinator ", core::Text(counts.longest_waited), " for ", Seconds(counts.longest),
                      " from ", Seconds(counts.longest_from),
                      counts.unresolved == 0 ? "" : "; " + Grouped(counts.unresolved) + " still at the end");
}

void WriteTransactions(const sim::TransactionCounts& counts, FieldWriter& out) {
  out.Key("transactions");
  out.BeginObject();
  out.Whole("begun", counts.begun);
  out.Whole("committed", counts.committed);
  out.Whole("blocked", counts.blocked);
  out.Whole("unresolved", counts.unresolved);
  out.Whole("locks", counts.locks);
  out.Time("lock_time_ns", counts.lock_time);
  out.Time("longest_blocked_ns", counts.longest);
  if (counts.blocked > 0) {
    out.Time("longest_blocked_from_ns", counts.longest_from);
    out.Text("longest_blocked_by", core::Text(counts.longest_waited));
  }
  out.EndObject();
}

}  // namespace tools
