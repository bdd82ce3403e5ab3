// Fuzz report: the results of a campaign, as text and as JSON.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "tools/fuzzing/fuzz.h"
#include "tools/fuzzing/untried.h"
#include "tools/reports/text/campaign_text.h"
#include "tools/reports/text/json_fields.h"
#include "tools/reports/text/terminal.h"

namespace tools {

// One violation: the invariant, the run, how much it was shrunk, its folder, and the next command to type.
std::string DiscoveryText(const FuzzTarget& target, const Discovery& discovery, const std::string& folder,
                          const Style& style);

// The exit code of a campaign with these results; see campaign_verdict.h.
int CodeOf(const FuzzResults& results);
// Likewise, but neither a violation nor a missing expected violation counts as a failure.
int CodeWithoutViolations(const FuzzResults& results);

// The full report: runs, checks and faults. `verbose` adds the coverage, each cell that was not reached, and the chance
// that another run covers something new.
std::string FuzzText(const FuzzResults& results, const Style& style, bool verbose);
std::string FuzzText(const FuzzResults& results, const Style& style, bool verbose, const RepeatCommand& repeat);
std::string FuzzJson(const FuzzResults& results);
// `more` writes further fields of the object.
std::string FuzzJson(const FuzzResults& results, const std::function<void(FieldWriter&)>& more);
std::string FuzzJson(const FuzzResults& results, const std::function<void(FieldWriter&)>& more,
                     const std::optional<Untried>& untried);

// The content of stats.json, for monitoring: the results, the speed of this process, and the time.
std::string StatsJson(const FuzzResults& results, std::uint64_t runs, double seconds);

// Escapes text for a GitHub annotation: `%` and line ends become %25, %0A and %0D.
std::string Escaped(const std::string& text);

}  // namespace tools
