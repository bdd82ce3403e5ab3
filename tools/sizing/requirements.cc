#include "tools/sizing/requirements.h"

#include <algorithm>

namespace tools::sizing {
namespace {

// Whether fewer spans would be lost in the same way. A sender also gives up if its receiver is full.
bool HappensAtAnyLoad(const LossCause& cause, const Stress& stress, const collector::tiers::Topology& topology) {
  if (cause.second == "crash" || cause.second == "endpoint_removed") return true;
  const auto tier = std::ranges::find(topology.tiers, cause.first, &collector::tiers::Tier::name);
  if (tier == topology.tiers.end()) return cause.second == "gave_up" && stress.tier == 0;
  if (cause.second == "shutdown")
    return tier->groupbytrace || (tier->tail_sampling && tier->tail_sampling->drop_pending_traces_on_shutdown);
  const auto is_last = [&](const auto& exporter) { return EndsPipeline(exporter, topology); };
  return cause.second == "gave_up" && (stress.tier >= 0 || std::ranges::all_of(tier->exporters, is_last));
}

void AddGap(const Gap& gap, Requirement& requirement) {
  if (std::ranges::count(requirement.gaps, gap.text) == 0) requirement.gaps.push_back(gap.text);
}

Fulfilment DecideCase(Trials& trials, const Stress& stress, Requirement& requirement) {
  const Sample sample = trials.RunAll(stress, {}, stress.amount == 0 ? Depth::kWhole : Depth::kFirstLoss);
  Fulfilment fulfilment = FulfilmentOf(sample);
  if (fulfilment == Fulfilment::kUndecided) requirement.doubt = sample[Worst(sample)].doubt;
  if (stress.question == Question::kPeak) requirement.growth = sample.front().readings.growth;
  if (stress.question != Question::kSteady || requirement.cases.size() == 1) requirement.delays.Add(DelaysOf(sample));
  if (fulfilment != Fulfilment::kMissed) return fulfilment;
  const auto topology = trials.With({}).value().traces->topology;
  const bool needs_load = std::ranges::none_of(
      CausesOf(sample), [&](const LossCause& cause) { return HappensAtAnyLoad(cause, stress, *topology); });
  for (const Gap& gap : trials.options().gaps) {
    if (!gap.MaySave(stress.question) && !(gap.lowers_load && needs_load)) continue;
    AddGap(gap, requirement);
    fulfilment = Fulfilment::kUndecided;
  }
  return fulfilment;
}

}  // namespace

Fulfilment FulfilmentOf(const Sample& sample) {
  if (sample.empty()) return Fulfilment::kUndecided;
  const Trial& worst = sample[Worst(sample)];
  if (worst.fails()) return Fulfilment::kMissed;
  return worst.lossless() ? Fulfilment::kMet : Fulfilment::kUndecided;
}

Requirement Decide(Trials& trials, const Stress& required, const std::vector<Stress>& faults) {
  Requirement requirement{required, faults};
  requirement.cases.push_back({Question::kSteady});
  Fulfilment& fulfilment = requirement.fulfilment;
  const Fulfilment steady = fulfilment = DecideCase(trials, requirement.cases.back(), requirement);
  for (const Stress& stress : faults) {
    if (steady == Fulfilment::kMet && fulfilment != Fulfilment::kMissed)
      fulfilment = std::max(fulfilment, DecideCase(trials, stress, requirement));
  }
  if (fulfilment == Fulfilment::kMissed) return {required, requirement.cases, fulfilment};
  if (faults.empty() && required.question != Question::kSteady) requirement.doubt = "it was simulated for no tier";
  for (const Gap& gap : trials.options().gaps) {
    if (gap.questions.contains(required.question)) AddGap(gap, requirement);
  }
  if (!requirement.gaps.empty() || !requirement.doubt.empty()) fulfilment = Fulfilment::kUndecided;
  if (fulfilment == Fulfilment::kMet) requirement.defects = DefectsAgainst(required.question, trials);
  return requirement;
}

}  // namespace tools::sizing
