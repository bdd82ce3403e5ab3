#include "tools/reports/text/parting_text.h"

#include <algorithm>
#include <array>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "tools/reports/explaining/brief_messages.h"
#include "tools/running/names.h"
#include "tools/support/number_text.h"

namespace tools {
namespace parting_text {
namespace {

using Before = StepDifference::Before;
using Side = StepDifference::Side;

constexpr const char* kIndent = "              ";
constexpr std::size_t kMostShared = 6, kMostDiffering = 12, kLinksAtEachEnd = 2;

std::string When(std::uint64_t event, core::Duration time) { return "event " + Grouped(event) + ", " + Seconds(time); }

std::string Circumstances(const StepDifference& step, const BuildComparison& found) {
  std::vector<std::string> parts;
  if (step.is_first) parts.emplace_back("the first difference");
  if (found.has_violation)
    parts.emplace_back(step.is_in_past ? "in the violation's causal past" : "it cannot have caused the violation");
  constexpr std::array kBefore{"same input and state", "the node's state already differs", "its input already differs"};
  if (!found.is_plain) parts.emplace_back(kBefore.at(static_cast<std::size_t>(step.before)));
  return absl::StrJoin(parts, "; ");
}

// A list is shortened only if that leaves the difference in sight.
std::string EffectsText(const StepDifference& step, bool verbose, const Style& style) {
  std::string text;
  std::array<std::size_t, 3> counts{};
  std::size_t omitted = 0;
  for (const auto& [side, effect] : step.effects) {
    const std::size_t most = side == Side::kBoth ? kMostShared : kMostDiffering;
    if (++counts.at(static_cast<std::size_t>(side)) > most && !verbose) {
      ++omitted;
    } else if (side == Side::kBoth) {
      text += "      " + (verbose ? effect : story::WithShortLists(effect, {})) + "\n";
    } else {
      text += "    " + (side == Side::kNow ? style.Bad("+ " + effect) : style.Good("- " + effect)) + "\n";
    }
  }
  if (omitted > 0) text += "      and " + Count(omitted, "more effect") + "; --verbose shows all\n";
  return text;
}

std::string DifferenceText(const StepDifference& step, const BuildComparison& found, bool verbose, const Style& style) {
  std::string text =
      absl::StrCat("differs       ", When(step.event, step.time), ": ", Circumstances(step, found), "\n");
  if (step.input != step.input_then) {
    text += style.Good("- " + step.input_then) + "\n" + style.Bad("+ " + step.input) + "\n";
  } else if (!found.is_plain) {
    absl::StrAppend(&text, "  ", verbose ? step.input : story::WithShortLists(step.input, {}), "\n");
  }
  for (const RecordedStep& cause : step.behind) {
    absl::StrAppend(&text, "  ", &cause == &step.behind.front() ? "for" : "or for", " event ", Grouped(cause.event),
                    ": ", story::WithShortLists(cause.input, {}), "\n");
  }
  text += EffectsText(step, verbose, style);
  if (step.repeats > 0) text += "  such a difference is also in " + Count(step.repeats, "later step") + "\n";
  return text;
}

std::string UnmatchedText(const BuildComparison& found) {
  const Parting& parting = found.parting;
  if (!parting.unmatched) return "";
  const Parting::Unmatched& step = *parting.unmatched;
  return absl::StrCat("parts         at ", Seconds(step.time), ", only ",
                      step.is_of_baseline ? "the baseline" : "this build", " has event ", Grouped(step.event), ": ",
                      story::WithShortLists(step.input, {}), "\n");
}

std::string ChainText(const BuildComparison& found, bool verbose) {
  const StepDifference* const suspect = found.parting.suspect();
  if (found.chain.empty() || found.chain.back().event == suspect->event) return "";
  std::string text = "leads to      the violation, from event " + Grouped(suspect->event) + " by way of\n";
  for (std::size_t i = 0; i < found.chain.size(); ++i) {
    if (!verbose && i == kLinksAtEachEnd && found.chain.size() > 2 * kLinksAtEachEnd + 1) {
      i = found.chain.size() - kLinksAtEachEnd;
      text += "  " + Count(i - kLinksAtEachEnd, "more step") + "\n";
    }
    const RecordedStep& step = found.chain[i];
    absl::StrAppend(&text, "  ", When(step.event, step.time), ": ", story::WithShortLists(step.input, {}), "\n");
  }
  return text;
}

std::vector<std::string> Cautions(const BuildComparison& found) {
  const Parting& parting = found.parting;
  std::vector<std::string> cautions;
  if (parting.is_early() && parting.unmatched) {
    cautions.push_back(absl::StrCat(
        "the runs part too early to tell: only ", Grouped(parting.compared), " of the ", Grouped(parting.relevant),
        found.has_violation ? " steps that led to the violation" : " steps",
        " could be compared. A harmless edit parts them too, and the faulty step may be among the others"));
  }
  if (!parting.is_empty() && found.has_violation) {
    cautions.emplace_back(
        "a difference proves no cause. It may only have led this seed to an older bug; `fuzz` of the baseline shows "
        "whether it has one");
  }
  if (found.has_other_scenario) cautions.emplace_back("the baseline ran another scenario, or drew other settings");
  if (!parting.unshared_fields.empty())
    cautions.push_back("not compared, since only one build has them: " + absl::StrJoin(parting.unshared_fields, ", "));
  if (found.is_cut) cautions.push_back("only the first " + Count(kMostRecordedSteps, "event") + " were compared");
  if (found.is_plain) {
    cautions.emplace_back(
        "this recording names neither its release nor its seed, and lacks the sends, records and changes of steps; "
        "that of "
        "`explain --recording` has them");
  }
  return cautions;
}

void WriteDifference(const StepDifference& step, FieldWriter& out) {
  constexpr std::array kBefore{"nothing", "state", "input"};
  out.BeginObject();
  out.Whole("event", step.event);
  out.Time("time_ns", step.time);
  out.Text("input", step.input);
  out.Text("baseline_input", step.input_then);
  out.Flag("first", step.is_first);
  out.Flag("in_causal_past", step.is_in_past);
  out.Text("differed_before", kBefore.at(static_cast<std::size_t>(step.before)));
  for (const auto& [key, side] :
       {std::pair{"both", Side::kBoth}, {"only_baseline", Side::kBaseline}, {"only_now", Side::kNow}}) {
    out.Key(key);
    out.BeginArray();
    for (const StepDifference::Effect& effect : step.effects) {
      if (effect.side == side) out.String(effect.text);
    }
    out.EndArray();
  }
  out.EndObject();
}

}  // namespace
}  // namespace parting_text

std::string PartingText(const BuildComparison& found, const std::vector<std::string>& names, bool verbose,
                        const Style& style) {
  namespace own = parting_text;
  const Parting& parting = found.parting;
  std::string text;
  if (parting.is_empty()) {
    const char* const where = found.is_cut          ? " among those compared"
                              : found.has_violation ? " up to the violation"
                                                    : "";
    absl::StrAppend(&text, "same          no step differs", where, "\n");
  } else if (!parting.differences.empty()) {
    text += absl::StrCat(own::kIndent, "- only the baseline does that; + only this build does\n");
  }
  for (const StepDifference& step : parting.differences) text += own::DifferenceText(step, found, verbose, style);
  if (parting.other_kinds > 0)
    text += "left out      " + Count(parting.other_kinds, "step") + " with other differences\n";
  text += own::UnmatchedText(found) + own::ChainText(found, verbose);
  for (const std::string& caution : own::Cautions(found)) text += "caution       " + caution + "\n";
  return absl::StrCat("baseline      ", scenarios::Printable(found.baseline),
                      found.result_then.empty() ? "" : " " + found.result_then, "; this build ", found.result_now, "\n",
                      WithNodeNames(text, names));
}

void WriteParting(const BuildComparison& found, FieldWriter& out) {
  const Parting& parting = found.parting;
  out.Key("baseline");
  out.BeginObject();
  out.Key("differences");
  out.BeginArray();
  for (const StepDifference& step : parting.differences) parting_text::WriteDifference(step, out);
  out.EndArray();
  if (parting.unmatched) out.Time("parts_at_ns", parting.unmatched->time);
  out.Whole("relevant_steps", parting.relevant);
  out.Whole("compared_steps", parting.compared);
  out.Flag("too_early", parting.is_early() && parting.unmatched);
  out.EndObject();
}

}  // namespace tools
