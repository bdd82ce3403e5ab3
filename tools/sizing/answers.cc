#include "tools/sizing/answers.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "protocols/collector/tiers/topology.h"
#include "tools/experiments/in_order.h"
#include "tools/sizing/remedies.h"
#include "tools/support/exit_code.h"
#include "tools/support/number_text.h"

namespace tools::sizing {
namespace {

// The searches end here, unless a requirement is higher.
constexpr std::uint64_t kLongestOutage = 600;  // seconds
constexpr std::uint64_t kHighestPeak = 10;     // times the rate

constexpr std::uint64_t kUsualGrowth = 4;

Fulfilment FulfilmentOf(const Sample& sample) {
  if (sample.empty()) return Fulfilment::kUndecided;
  const Trial& worst = sample[Worst(sample)];
  if (worst.lost > 0) return Fulfilment::kMissed;
  return worst.lossless() ? Fulfilment::kMet : Fulfilment::kUndecided;
}

class Inquiry {
 public:
  Inquiry(Trials& trials, const Questionnaire& questionnaire, const std::function<void(const std::string&)>& show)
      : trials_(trials), questionnaire_(questionnaire), show_(show) {}

  Answers Run() {
    const std::vector<Stress> later = LaterQuestions();
    result_.questions = 1 + later.size();
    AnswerAll({{Question::kSteady}});
    if (result_.answers.empty()) return result_;
    ReadSteady(result_.answers.front());
    if (!later.empty()) AnswerAll(later);
    for (Answer& answer : result_.answers) DoubtCure(answer);
    for (std::size_t i = 0; i < kQuestionNames.size() && result_.answers.size() == result_.questions; ++i) {
      if (const auto question = static_cast<Question>(i); IsRequired(question)) Judge(question);
    }
    return result_;
  }

 private:
  [[nodiscard]] std::vector<Stress> LaterQuestions() const {
    std::vector<Stress> all{{Question::kOutage}, {Question::kPeak}};
    for (int tier = 0; tier < trials_.scenario().traces().tiers_size(); ++tier) {
      if (trials_.options().backends.contains(trials_.scenario().traces().tiers(tier).name())) continue;
      for (const Question question : {Question::kRestart, Question::kKill, Question::kPower, Question::kScaleOut})
        all.push_back({question, tier});
    }
    std::erase_if(all, [&](const Stress& stress) {
      const std::vector<std::string>& asked = questionnaire_.asked;
      return !asked.empty() && std::ranges::count(asked, NameOf(stress.question)) == 0 && !IsRequired(stress.question);
    });
    return all;
  }

  // An interruption keeps every finished answer, also those after an unfinished one.
  void AnswerAll(const std::vector<Stress>& questions) {
    std::vector<std::optional<Answer>> answers(questions.size());
    std::atomic<std::size_t> finished = result_.answers.size();
    const auto work = [&](std::uint64_t index) -> absl::StatusOr<bool> {
      Answer answer = AnswerOne(questions[index]);
      if (absl::Status status = trials_.status(); !status.ok()) return status;
      answers[index] = std::move(answer);
      ++finished;
      return true;
    };
    const auto show = [&] {
      show_(absl::StrCat("  ", finished.load(), " of ", Count(result_.questions, "answer"), "  ",
                         Count(trials_.runs(), "run"), "  ", Count(trials_.spans(), "span")));
    };
    DoInOrder<bool>(
        {0, questions.size() - 1}, trials_.options().jobs, work, [&](bool) { show(); }, show);
    for (std::optional<Answer>& answer : answers) {
      if (answer) result_.answers.push_back(*std::move(answer));
    }
  }

  void ReadSteady(const Answer& steady) {
    const Trial& first = steady.sample.front();
    result_.rate = trials_.scenario().traces().generated().spans_per_second();
    if (result_.rate == 0)
      result_.rate = std::clamp<std::uint64_t>(first.emitted / (first.load / std::chrono::seconds(1)), 1, kHighestRate);
    const Fulfilment fulfilment = FulfilmentOf(steady.sample);
    if (fulfilment == Fulfilment::kUndecided) obstacle_ = "the run without a fault is inconclusive";
    if (MayLoseFalsely()) obstacle_ = "a part that could save spans is not modelled";
    if (fulfilment != Fulfilment::kMissed || MayLoseFalsely()) return;
    if (steady.diagnosis.cure->complete) {
      result_.presumed = steady.diagnosis.cure->changes;
    } else {
      obstacle_ = "spans are lost even without a fault";
    }
  }

  Answer AnswerOne(const Stress& stress) {
    if (std::string why = WhyNot(stress); !why.empty()) return {.stress = stress, .skipped = std::move(why)};
    if (stress.question == Question::kOutage || stress.question == Question::kPeak) return AnswerLimit(stress.question);
    Answer answer{stress, trials_.RunAll(stress, result_.presumed)};
    // Traces that are split even without a fault have their cure in the first answer.
    const bool is_news = stress.question == Question::kSteady || result_.answers.front().sample.front().split == 0;
    if (MayLoseFalsely()) return answer;
    if (is_news || FulfilmentOf(answer.sample) == Fulfilment::kMissed)
      answer.diagnosis = Diagnose(trials_, answer.sample, stress, result_.presumed, kUsualGrowth);
    return answer;
  }

  // The edited files would not meet a requirement.
  void DoubtCure(Answer& answer) const {
    std::optional<Cure>& cure = answer.diagnosis.cure;
    const auto concerns = [&](const Gap& gap) { return gap.questions.contains(answer.stress.question); };
    if (!cure || !cure->complete || std::ranges::none_of(trials_.options().gaps, concerns)) return;
    cure->complete = false;
    cure->obstacle = "a part that is not modelled could still lose spans";
  }

  // A cure for such a loss could break the real pipeline.
  [[nodiscard]] bool MayLoseFalsely() const {
    return std::ranges::any_of(trials_.options().gaps, &Gap::hides_survival);
  }

  [[nodiscard]] std::string WhyNot(const Stress& stress) const {
    if (stress.tier >= 0 && trials_.options().stand_ins.contains(trials_.scenario().traces().tiers(stress.tier).name()))
      return "no file describes this tier";
    if (!obstacle_.empty() || stress.question != Question::kScaleOut) return obstacle_;
    const scenarios::LoadedScenario scenario = trials_.With(result_.presumed).value();
    if (!IsResolved(scenario, stress.tier)) return "no balancer looks up the nodes of this tier";
    const bool is_full = scenario.plan.tiers[stress.tier].nodes == collector::tiers::kMostMembers;
    const bool is_regional = scenario.proto.traces().tiers(stress.tier).regional();
    return is_full || is_regional ? "the model cannot add a single node to this tier" : "";
  }

  Answer AnswerLimit(Question question) {
    const LimitRange range = RangeOf(question);
    const Limit limit = FindLimit(trials_, question, result_.presumed, range);
    const Stress stress{.question = question, .amount = limit.fails != 0 ? limit.fails : limit.holds};
    Answer answer{stress, trials_.RunAll(stress, result_.presumed), limit};
    if (FulfilmentOf(answer.sample) != Fulfilment::kMissed) return answer;
    const std::uint64_t goal = range.required > limit.holds ? range.required : GoalBeyond(stress);
    const std::uint64_t growth = 3 * goal / (2 * limit.fails) + 1;
    answer.diagnosis =
        Diagnose(trials_, answer.sample, {.question = question, .amount = goal}, result_.presumed, growth);
    // The goal can hold by luck, and then says nothing about the failure.
    if (answer.diagnosis.cure->complete && answer.diagnosis.cure->changes.empty())
      answer.diagnosis = Diagnose(trials_, answer.sample, stress, result_.presumed, growth);
    return answer;
  }

  [[nodiscard]] LimitRange RangeOf(Question question) const {
    const std::uint64_t required = RequiredAmount(question), rate = result_.rate;
    if (question == Question::kOutage) return {1, 60, std::max(kLongestOutage, required), required};
    const std::uint64_t most = std::max(std::min(kHighestPeak * rate, kHighestRate), required);
    return {required == 0 ? rate : std::min(rate, required), most, most, required};
  }

  // Without a missed requirement, a cure aims half as high again as the failure.
  static std::uint64_t GoalBeyond(const Stress& failed) {
    const std::uint64_t goal = failed.amount + (failed.amount + 1) / 2;
    return failed.question == Question::kOutage ? (goal + 59) / 60 * 60 : std::min(goal, kHighestRate);
  }

  void Judge(Question question) {
    const std::uint64_t amount = RequiredAmount(question);
    Fulfilment fulfilment = FulfilmentOf(result_.answers.front().sample);
    bool simulated = false;
    for (const Answer& answer : result_.answers) {
      if (answer.stress.question != question || answer.sample.empty()) continue;
      simulated = true;
      if (!answer.limit || answer.limit->holds < amount) fulfilment = std::max(fulfilment, FulfilmentOf(answer.sample));
    }
    if (!simulated) fulfilment = std::max(fulfilment, Fulfilment::kUndecided);
    Requirement requirement{{.question = question, .amount = amount}, fulfilment};
    for (const Gap& gap : trials_.options().gaps) {
      if (!gap.questions.contains(question) || (fulfilment == Fulfilment::kMissed && !gap.hides_survival)) continue;
      requirement.fulfilment = Fulfilment::kUndecided;
      requirement.gaps.push_back(gap.text);
    }
    result_.requirements.push_back(std::move(requirement));
  }

  [[nodiscard]] std::uint64_t RequiredAmount(Question question) const {
    if (question == Question::kOutage) return questionnaire_.survives;
    return question == Question::kPeak ? questionnaire_.peak : 0;
  }
  [[nodiscard]] bool IsRequired(Question question) const {
    return RequiredAmount(question) != 0 || std::ranges::count(questionnaire_.lossless, NameOf(question)) > 0;
  }

  Trials& trials_;
  const Questionnaire& questionnaire_;
  const std::function<void(const std::string&)>& show_;
  Answers result_;
  std::string obstacle_;  // to all questions after the first
};

}  // namespace

Answers Ask(Trials& trials, const Questionnaire& questionnaire, const std::function<void(const std::string&)>& show) {
  return Inquiry(trials, questionnaire, show).Run();
}

int ExitCodeOf(const Answers& answers) {
  Fulfilment worst = Fulfilment::kMet;
  for (const Requirement& requirement : answers.requirements) worst = std::max(worst, requirement.fulfilment);
  if (worst == Fulfilment::kMissed) return kUnexpected;
  const auto is_open = [](const Answer& answer) {
    return !answer.sample.empty() && FulfilmentOf(answer.sample) == Fulfilment::kUndecided;
  };
  if (answers.requirements.empty() && std::ranges::any_of(answers.answers, is_open)) return kInconclusive;
  return worst == Fulfilment::kMet ? kAsExpected : kInconclusive;
}

}  // namespace tools::sizing
