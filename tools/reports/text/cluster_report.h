// The result of `check` for the logs of a real cluster.
#pragma once

#include <string>

#include "tools/reports/text/output_options.h"
#include "tools/running/fact_logs/cluster_check.h"

namespace tools {

std::string ClusterText(const fact_logs::ClusterReport& report, const OutputOptions& output);
std::string ClusterJson(const fact_logs::ClusterReport& report);

}  // namespace tools
