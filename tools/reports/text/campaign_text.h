// Campaign text: the words for the totals of many runs, and for the reasons why they do not hold.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "tools/reports/text/terminal.h"
#include "tools/running/verdicts/campaign_verdict.h"

namespace tools {

// "no run checked progress". It does not name the target.
std::string DoubtText(const CampaignDoubt& doubt, const TargetTotals& total, sim::Ratio max_undecided);

// The text of each demand that no run has met, for the commands that give no verdict on it.
std::vector<std::string> UnmetDemandsText(const DemandTotals& totals);

// The command that repeats the run with this number and seed. Empty: there is none.
using RepeatCommand = std::function<std::string(const std::string& target, std::uint64_t run, std::uint64_t seed)>;

// Lines that count the undecided and untested runs, and those that needed a phase without loss.
std::string TotalsText(const DemandTotals& totals, const RepeatCommand& repeat);

// A line for each doubt. `names_targets`: false if the report is of one scenario, and has named it.
std::string DoubtsText(const DemandTotals& totals, sim::Ratio max_undecided, bool names_targets, const Style& style);

}  // namespace tools
