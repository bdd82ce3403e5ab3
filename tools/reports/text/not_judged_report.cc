#include "tools/reports/text/not_judged_report.h"

#include <algorithm>
#include <cstddef>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "invariants/invariant.h"
#include "scenarios/format/printable.h"
#include "tools/running/remedies.h"
#include "tools/support/number_text.h"

namespace tools {
namespace not_judged_report {
namespace {

// The invariants by their need, in the order of first appearance.
class Groups {
 public:
  void Add(std::string_view need, const std::string& invariant) {
    auto group = std::ranges::find(groups_, need, &Group::need);
    if (group == groups_.end()) group = groups_.insert(group, {need, {}});
    group->invariants.push_back(invariant);
  }
  [[nodiscard]] std::string Lines() const {
    std::string text;
    for (const auto& [need, names] : groups_) {
      const std::string verb = names.size() == 1 ? ": it needs " : ": they need ";
      text +=
          LabelledParagraph(text.empty() ? "not judged" : "", absl::StrJoin(names, ", ") + verb + std::string(need));
    }
    return text;
  }
  // Counts them, and gives the commonest need.
  [[nodiscard]] std::string CountedLine() const {
    std::size_t all = 0;
    for (const Group& group : groups_) all += group.invariants.size();
    if (all <= 1) return Lines();
    const Group& most =
        *std::ranges::max_element(groups_, {}, [](const Group& group) { return group.invariants.size(); });
    const std::size_t size = most.invariants.size();
    const std::string who = size == all ? ": they need " : "; " + Grouped(size) + (size == 1 ? " needs " : " need ");
    return LabelledParagraph("not judged", Count(all, "rule") + who + std::string(most.need));
  }

 private:
  struct Group {
    std::string_view need;
    std::vector<std::string> invariants;
  };
  std::vector<Group> groups_;
};

std::string WhyIdle(const std::string& name) {
  const invariants::Invariant* invariant = invariants::Find(name);
  const std::string why(invariant == nullptr ? "" : invariant->make()->NoOccasion(1));
  return why.empty() ? std::string(sim::kJudgedNothing) : why;
}

std::string_view KindName(const sim::Assumption* broken) {
  if (broken == nullptr) return "no_occasion";
  return broken->of == sim::Assumption::Of::kSetting ? "setting" : "kind_of_run";
}

std::string SeldomLines(const RuleCoverage& coverage, bool verbose) {
  std::vector<std::string> items;
  for (const auto& [name, total] : coverage.rules) {
    if (!total.IsSeldom()) continue;
    std::string& item =
        items.emplace_back(name + " judged " + Grouped(total.judged) + " of " + Count(total.runs, "run"));
    if (!verbose) continue;
    const auto need = total.needs.find(total.CommonestNeed());
    item += need == total.needs.end() ? ": " + WhyIdle(name) : "; " + Grouped(need->second) + " lacked " + need->first;
  }
  if (!verbose) return items.empty() ? "" : LabelledParagraph("seldom", absl::StrJoin(items, ", "));
  std::string text;
  for (const std::string& item : items) text += LabelledParagraph(text.empty() ? "seldom" : "", item);
  return text;
}

// Without a plan, it names no remedy.
std::string LinesWithRemedy(std::vector<sim::NotJudged> left_out, const sim::Plan* plan) {
  std::erase_if(left_out, [](const sim::NotJudged& one) {
    return one.broken == nullptr || one.broken->of != sim::Assumption::Of::kSetting;
  });
  Groups without_remedy;
  std::set<std::string> counted, named;
  for (const sim::NotJudged& one : left_out) {
    if (plan != nullptr && SettingsThatMeet(*one.broken, *plan).empty() && named.insert(one.invariant).second)
      without_remedy.Add(one.broken->need, one.invariant);
  }
  for (const sim::NotJudged& one : left_out) {
    if (!named.contains(one.invariant)) counted.insert(one.invariant);
  }
  if (counted.empty()) return without_remedy.Lines();
  const Remedy remedy = plan == nullptr ? Remedy{} : BestRemedy(left_out, *plan);
  std::string text = counted.size() == 1 ? *counted.begin() : Count(counted.size(), "rule");
  if (remedy.invariants == 0)
    return LabelledParagraph("not judged", text + "; --verbose says why") + without_remedy.Lines();
  const std::string back = remedy.invariants < counted.size() ? "back " + Grouped(remedy.invariants)
                           : counted.size() == 1              ? "it back"
                                                              : "them back";
  absl::StrAppend(&text, "; --set ", absl::StrJoin(remedy.settings, " --set "), " brings ", back);
  return LabelledParagraph("not judged", text) + without_remedy.Lines();
}

}  // namespace
}  // namespace not_judged_report

std::string LabelledParagraph(std::string_view label, const std::string& text) {
  constexpr std::size_t kIndent = 14, kWidth = 110;
  std::string lines, line = absl::StrCat("  ", std::string(label));
  line.resize(kIndent - 1, ' ');
  const std::vector<std::string> words = absl::StrSplit(scenarios::Printable(text), ' ');
  for (const std::string& word : words) {
    if (line.size() > kIndent && line.size() + 1 + word.size() > kWidth)
      lines += std::exchange(line, std::string(kIndent + 1, ' ')) + "\n";
    line += " " + word;
  }
  return lines + line + "\n";
}

std::string NotJudgedLines(const sim::Report& report) {
  not_judged_report::Groups groups;
  std::string idle;
  for (const auto& [invariant, broken] : LeftOutOf(report)) {
    if (broken != nullptr) {
      groups.Add(broken->need, invariant);
    } else if (!report.violation) {
      idle += LabelledParagraph(idle.empty() ? "idle" : "", invariant + ": " + not_judged_report::WhyIdle(invariant));
    }
  }
  return groups.Lines() + idle;
}

// The plan of a swarm lacks the settings that the seed has drawn.
std::string BriefNotJudgedLines(const sim::Plan& plan, const sim::Report& report) {
  return not_judged_report::LinesWithRemedy(LeftOutOf(report), report.configuration ? nullptr : &plan);
}

std::string BriefNotJudgedLines(const sim::Plan& plan, const Summary& summary) {
  if (!summary.left_out) return NotJudgedLines(summary.rules, false);
  std::vector<sim::NotJudged> left_out = *summary.left_out;
  std::erase_if(left_out, [&rules = summary.rules.rules](const sim::NotJudged& one) {
    const auto rule = rules.find(one.invariant);
    return rule == rules.end() || !rule->second.IsAlwaysExcluded();
  });
  return not_judged_report::LinesWithRemedy(std::move(left_out), &plan) +
         not_judged_report::SeldomLines(summary.rules, false);
}

std::string NotJudgedLines(const RuleCoverage& coverage, bool verbose) {
  not_judged_report::Groups groups;
  for (const auto& [name, total] : coverage.rules) {
    if (total.IsAlwaysExcluded()) groups.Add(total.CommonestNeed(), name);
  }
  return (verbose ? groups.Lines() : groups.CountedLine()) + not_judged_report::SeldomLines(coverage, verbose);
}

void WriteNotJudged(const sim::Report& report, FieldWriter& out) {
  const std::vector<sim::NotJudged> list = LeftOutOf(report);
  if (list.empty()) return;
  out.Key("not_judged");
  out.BeginArray();
  for (const auto& [invariant, broken] : list) {
    out.BeginObject();
    out.Text("name", invariant);
    out.Text("kind", not_judged_report::KindName(broken));
    if (broken != nullptr) {
      out.Text("assumption", broken->name);
      out.Text("needs", broken->need);
    }
    out.EndObject();
  }
  out.EndArray();
}

void WriteNotJudged(const RuleCoverage& coverage, FieldWriter& out) {
  const auto is_listed = [](const auto& rule) { return rule.second.IsAlwaysExcluded() || rule.second.IsSeldom(); };
  if (std::ranges::none_of(coverage.rules, is_listed)) return;
  out.Key("seldom_judged");
  out.BeginArray();
  for (const auto& rule : coverage.rules) {
    if (!is_listed(rule)) continue;
    const auto& [name, total] = rule;
    out.BeginObject();
    out.Text("name", name);
    out.Whole("runs", total.runs);
    out.Whole("judged", total.judged);
    if (!total.needs.empty()) out.Text("needs", total.CommonestNeed());
    out.EndObject();
  }
  out.EndArray();
}

}  // namespace tools
