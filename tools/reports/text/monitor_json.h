// The result of one invariant as JSON, which simulated runs and real clusters share.
#pragma once

#include "scenarios/format/seed_file.h"
#include "sim/report.h"
#include "tools/reports/text/json_fields.h"

namespace tools {

inline void WriteMonitorJson(const sim::MonitorReport& monitor, bool no_occasion, FieldWriter& out) {
  out.BeginObject();
  out.Text("name", monitor.name);
  out.Text("verdict", scenarios::OutcomeName(monitor.outcome));
  out.Whole("judged", monitor.judged);
  out.Text("explanation", monitor.explanation);
  if (no_occasion) out.Flag("no_occasion", true);
  if (monitor.undecided) out.Flag("undecided", true);
  out.EndObject();
}

}  // namespace tools
