#include "tools/reports/text/campaign_text.h"

#include "absl/strings/str_cat.h"
#include "protocols/core/params.h"
#include "scenarios/format/printable.h"
#include "tools/running/verdicts/demands.h"
#include "tools/support/number_text.h"

namespace tools {
namespace campaign_text {
namespace {

std::string UnmetText(const DemandName& demand) {
  using Kind = sim::Demand::Kind;
  const std::string subject = scenarios::Printable(demand.subject);
  switch (demand.kind) {
    case Kind::kCheck:
      return "no run checked " + subject;
    case Kind::kAnswer:
      return "no run answered any of its " + subject;
    case Kind::kStoredSpan:
      return subject == verdicts::kAsTyped ? "the scenario as typed stored no span, under any of its seeds"
                                           : "runs lost spans, and none stored any";
    case Kind::kFaultEffect:
      if (subject == verdicts::kSomeTypedFault)
        return "cluster.disk.budget or run.keep_quorum withholds every fault of the scenario; add another kind";
      return subject + " had an effect in no run; give it another kind, other targets or more time";
    case Kind::kOperation:
      return "the operation " + subject + " succeeded in no run";
    case Kind::kViolation:
      return "no run violated " + subject + ", which the scenario expects";
    case Kind::kFact:
      return "no node announced `" + subject + "` in any run; see the adapter, or the patterns of facts.logged";
    default:
      return absl::StrCat("no run met the demand ", std::string(NameOf(demand.kind)), " ", subject);
  }
}

std::string ShareText(std::uint64_t undecided, const std::string& runs, sim::Ratio max_undecided) {
  return absl::StrCat(Grouped(undecided), " of ", runs, undecided == 1 ? " is" : " are",
                      " undecided, and --max-undecided allows ",
                      core::FormatPartsPerBillion(max_undecided.parts_per_billion));
}

// Results of earlier releases do not have their undecided runs by target.
std::string Of(const std::string& target) { return target.empty() ? "" : " of " + scenarios::Printable(target); }

}  // namespace
}  // namespace campaign_text

std::string DoubtText(const CampaignDoubt& doubt, const TargetTotals& total, sim::Ratio max_undecided) {
  switch (doubt.kind) {
    case CampaignDoubt::Kind::kExhausted:
      return Count(total.exhausted, "run") + " used up run.max_events, which may hide a livelock";
    case CampaignDoubt::Kind::kTooManyUndecided:
      if (total.undecided == total.runs) return "no run was decided";
      return campaign_text::ShareText(total.undecided, Count(total.runs, "run"), max_undecided);
    case CampaignDoubt::Kind::kTooManyAsTyped:
      if (total.typed_undecided == total.typed) return "no run of the scenario as typed was decided";
      return campaign_text::ShareText(total.typed_undecided, Count(total.typed, "run") + " as typed", max_undecided);
    case CampaignDoubt::Kind::kHopeless:
      return "more time cannot decide " + Count(total.hopeless, "run") + ", so --max-undecided does not apply";
    case CampaignDoubt::Kind::kUntested:
      return "the faults tested nothing in any run";
    case CampaignDoubt::Kind::kUnmet:
      break;
  }
  return campaign_text::UnmetText(doubt.demand);
}

std::vector<std::string> UnmetDemandsText(const DemandTotals& totals) {
  std::vector<std::string> texts;
  for (const CampaignDoubt& doubt : JudgeCampaign(totals, {}).doubts) {
    if (doubt.kind == CampaignDoubt::Kind::kUnmet) texts.push_back(campaign_text::UnmetText(doubt.demand));
  }
  return texts;
}

std::string TotalsText(const DemandTotals& totals, const RepeatCommand& repeat) {
  constexpr const char* kIndent = "              ";
  std::string text;
  for (const auto& [target, total] : totals) {
    if (total.undecided > 0)
      absl::StrAppend(&text, "  undecided   ", Count(total.undecided, "run"), campaign_text::Of(target), "\n");
    for (const auto& [run, first] : total.first_undecided) {
      absl::StrAppend(&text, kIndent, "seed ", first.seed, ": ", scenarios::Printable(first.reason), "\n");
      if (const std::string command = repeat ? repeat(target, run, first.seed) : ""; !command.empty())
        absl::StrAppend(&text, kIndent, "  ", command, "\n");
    }
    if (total.untested > 0) {
      absl::StrAppend(&text, "  untested    ", Count(total.untested, "run"), campaign_text::Of(target),
                      ": the faults had no effect, tested no acknowledged write, let no span arrive, or went beyond "
                      "the promise\n");
    }
  }
  if (const std::uint64_t lossless = SumOf(totals, &TargetTotals::lossless); lossless > 0)
    absl::StrAppend(&text, "  stalled     ", Count(lossless, "run"), ", until the links stopped losing packets\n");
  return text;
}

std::string DoubtsText(const DemandTotals& totals, sim::Ratio max_undecided, bool names_targets, const Style& style) {
  std::string text;
  for (const CampaignDoubt& doubt : JudgeCampaign(totals, max_undecided).doubts) {
    const bool is_missed =
        doubt.kind == CampaignDoubt::Kind::kUnmet && doubt.demand.kind == sim::Demand::Kind::kViolation;
    absl::StrAppend(&text, is_missed ? style.Bad("MISSED") + "        " : style.Doubtful("inconclusive") + "  ",
                    names_targets && !doubt.target.empty() ? scenarios::Printable(doubt.target) + ": " : "",
                    DoubtText(doubt, totals.at(doubt.target), max_undecided), "\n");
  }
  return text;
}

}  // namespace tools
