#include "tools/sizing/answers.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "protocols/collector/tiers/topology.h"
#include "tools/running/in_order.h"
#include "tools/sizing/remedies.h"
#include "tools/sizing/script.h"
#include "tools/support/exit_code.h"
#include "tools/support/number_text.h"

namespace tools::sizing {
namespace {

// The searches end here, unless a requirement is higher.
constexpr std::uint64_t kLongestOutage = 600;  // seconds
constexpr std::uint64_t kHighestPeak = 10;     // times the rate

constexpr std::uint64_t kUsualGrowth = 4;

// A margin matters less than a limit. A cure needs several whole runs before it has any result.
constexpr std::uint64_t kMarginsInBudget = 3, kBudgetsOfCure = 2;

class Inquiry {
 public:
  Inquiry(Trials& trials, const Questionnaire& questionnaire, const Listener& listener)
      : trials_(trials), questionnaire_(questionnaire), listener_(listener) {}

  Answers Run() {
    const std::vector<Stress> later = LaterQuestions();
    result_.questions = 1 + later.size();
    DecideRequirements(later);
    AnswerAll({{Question::kSteady}});
    if (!result_.answers.empty()) ReadSteady(result_.answers.front());
    FindMargins();
    AnswerAll(later);
    for (Answer& answer : result_.answers) DoubtCure(answer);
    result_.is_interrupted = !trials_.status().ok();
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

  // Calls `work` for each index, on all threads. An interruption keeps every finished result, also those after an
  // unfinished one. `each` gets the results as they become known, in order.
  template <class Result, class Work>
  std::vector<std::optional<Result>> Compute(std::size_t count, const char* unit, Work work,
                                             const std::function<void(const Result&)>& each = nullptr) {
    std::vector<std::optional<Result>> results(count);
    const auto compute = [&](std::size_t index) {
      Result result = work(index);
      if (trials_.status().ok()) results[index] = std::move(result);
    };
    DoAll(count, unit, compute, [&](std::size_t index) {
      if (const std::optional<Result>& result = results[index]; each && result) each(*result);
    });
    return results;
  }
  using OfIndex = std::function<void(std::size_t)>;
  void DoAll(std::size_t count, const char* unit, const OfIndex& work, const OfIndex& done = nullptr) {
    if (count == 0 || !trials_.status().ok()) return;
    std::atomic<std::size_t> finished = 0;
    const auto one = [&](std::uint64_t index) -> absl::StatusOr<std::size_t> {
      work(index);
      if (absl::Status status = trials_.status(); !status.ok()) return status;
      ++finished;
      return index;
    };
    const auto show = [&] {
      listener_.show(absl::StrCat("  ", VerdictSoFar(), finished.load(), " of ", Count(count, unit), "  ",
                                  Count(trials_.runs(), "run"), "  ", Count(trials_.spans(), "span")));
    };
    const auto report = [&](std::size_t index) {
      if (done) done(index);
      show();
    };
    DoInOrder<std::size_t>({0, count - 1}, trials_.options().jobs, one, report, show);
  }
  [[nodiscard]] std::string VerdictSoFar() const {
    if (result_.requirements.empty()) return "";
    const int code = ExitCodeOf(result_);
    if (code == kInconclusive) return "inconclusive; ";
    return code == kAsExpected ? "met; " : "NOT MET; ";
  }

  void DecideRequirements(const std::vector<Stress>& later) {
    std::vector<Stress> required;
    for (std::size_t i = 0; i < kQuestionNames.size(); ++i) {
      const auto question = static_cast<Question>(i);
      if (IsRequired(question)) required.push_back({.question = question, .amount = RequiredAmount(question)});
    }
    DoAll(1, "case without a fault", [&](std::size_t) { steady_ = trials_.RunAll({Question::kSteady}, {}); });
    if (!trials_.status().ok()) return;
    ReadRate(steady_.front());
    const auto decide = [&](std::size_t index) {
      std::vector<Stress> faults;
      for (const Stress& stress : later) {
        if (stress.question == required[index].question && WhyNot(stress).empty())
          faults.push_back({stress.question, stress.tier, required[index].amount});
      }
      return Decide(trials_, required[index], faults);
    };
    const auto tell = [this](const Requirement& requirement) { listener_.decided(requirement, steady_); };
    auto decided = Compute<Requirement>(required.size(), "requirement", decide, tell);
    if (!trials_.status().ok()) return;
    for (std::optional<Requirement>& requirement : decided) result_.requirements.push_back(*std::move(requirement));
  }

  void FindMargins() {
    std::vector<std::pair<Requirement*, Margin::Of>> wanted;
    for (Requirement& requirement : result_.requirements) {
      if (requirement.fulfilment != Fulfilment::kMet || questionnaire_.budget == 0) continue;
      for (const Margin::Of of : {Margin::Of::kLatency, Margin::Of::kSpanSize}) wanted.emplace_back(&requirement, of);
    }
    auto margins = Compute<Margin>(wanted.size(), "margin", [&](std::size_t index) {
      Budget budget(trials_, questionnaire_.budget / kMarginsInBudget + 1);
      return FindMargin(budget, wanted[index].second, wanted[index].first->cases);
    });
    for (std::size_t i = 0; i < wanted.size(); ++i) {
      if (margins[i]) wanted[i].first->margins.push_back(*std::move(margins[i]));
    }
  }

  void AnswerAll(const std::vector<Stress>& questions) {
    const auto work = [&](std::size_t index) { return AnswerOne(questions[index]); };
    for (std::optional<Answer>& answer : Compute<Answer>(questions.size(), "answer", work)) {
      if (answer) result_.answers.push_back(*std::move(answer));
    }
  }

  void ReadRate(const Trial& steady) {
    result_.rate = trials_.scenario().traces().generated().spans_per_second();
    if (result_.rate == 0)
      result_.rate =
          std::clamp<std::uint64_t>(steady.emitted / (steady.load / std::chrono::seconds(1)), 1, kHighestRate);
  }

  void ReadSteady(const Answer& steady) {
    const Fulfilment fulfilment = FulfilmentOf(steady.sample);
    if (fulfilment == Fulfilment::kUndecided) obstacle_ = "the run without a fault is inconclusive";
    if (fulfilment != Fulfilment::kMissed) return;
    if (const std::optional<Cure>& cure = steady.diagnosis.cure; cure && cure->complete) {
      result_.presumed = cure->changes;
      steady_ = cure->sample;
    } else {
      obstacle_ = "the run without a fault already fails";
    }
  }

  Answer AnswerOne(const Stress& stress) {
    if (std::string why = WhyNot(stress); !why.empty()) return {.stress = stress, .skipped = std::move(why)};
    if (stress.question == Question::kOutage || stress.question == Question::kPeak) return AnswerLimit(stress.question);
    Answer answer{stress, trials_.RunAll(stress, result_.presumed)};
    // Traces that are split even without a fault have their cure in the first answer.
    const bool is_news = stress.question == Question::kSteady || result_.answers.front().sample.front().split == 0;
    if (is_news || FulfilmentOf(answer.sample) == Fulfilment::kMissed) SeekCure(stress, kUsualGrowth, answer);
    return answer;
  }

  // A cure for a loss that only the model has could break the real pipeline.
  void SeekCure(const Stress& goal, std::uint64_t growth, Answer& answer) {
    if (std::ranges::any_of(trials_.options().gaps, [&](const Gap& gap) { return gap.MaySave(goal.question); })) return;
    Budget budget(trials_, std::min(questionnaire_.budget, UINT64_MAX / kBudgetsOfCure) * kBudgetsOfCure);
    answer.diagnosis = Diagnose(budget, answer.sample, goal, result_.presumed, growth);
  }

  // The edited files would not meet a requirement.
  void DoubtCure(Answer& answer) const {
    std::optional<Cure>& cure = answer.diagnosis.cure;
    const auto concerns = [&](const Gap& gap) { return gap.questions.contains(answer.stress.question); };
    if (!cure || !cure->complete || std::ranges::none_of(trials_.options().gaps, concerns)) return;
    cure->complete = false;
    cure->obstacle = "a part that is not modelled could still lose spans";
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
    Budget budget(trials_, questionnaire_.budget);
    const Limit limit = FindLimit(budget, range, [&](std::uint64_t amount, std::size_t seed) {
      return budget.Run({{.question = question, .amount = amount}, result_.presumed, seed, Depth::kFirstLoss});
    });
    Stress stress{.question = question, .amount = limit.fails != 0 ? limit.fails : limit.holds};
    // A doubt at a smaller amount does not explain why a requirement is missed.
    if (range.required > limit.holds && !limit.failure.fails()) stress.amount = range.required;
    if (stress.amount == 0) return {.stress = stress, .skipped = "--budget allows no search"};
    // How much a peak loses says little, since its length is arbitrary.
    const bool counts_losses = question == Question::kOutage && stress.amount == limit.fails && !budget.is_spent();
    Answer answer{stress, trials_.RunAll(stress, result_.presumed, counts_losses ? Depth::kWhole : Depth::kFirstLoss),
                  limit};
    answer.load = ScriptOf(trials_.With(result_.presumed).value(), trials_.options(), stress, {}).load;
    if (FulfilmentOf(answer.sample) != Fulfilment::kMissed) return answer;
    // A cure for more than a requirement that is met is not worth long runs.
    if (range.required != 0 && range.required <= limit.holds && budget.is_spent()) {
      Budget none(trials_, 0);
      answer.diagnosis.limit = Diagnose(none, answer.sample, stress, result_.presumed, kUsualGrowth).limit;
      return answer;
    }
    const std::uint64_t goal = range.required > limit.holds ? range.required : GoalBeyond(stress);
    const std::uint64_t growth =
        3 * goal / (2 * (limit.is_complete || limit.holds == 0 ? limit.fails : limit.holds)) + 1;
    SeekCure({.question = question, .amount = goal}, growth, answer);
    // The goal can hold by luck, and then says nothing about the failure.
    if (const auto& cure = answer.diagnosis.cure; cure && cure->complete && cure->changes.empty())
      SeekCure(stress, growth, answer);
    return answer;
  }

  // A queue goes on filling until its sender tries again, and gRPC's waits grow by 1.6. A peak ends before the queues
  // are full.
  [[nodiscard]] LimitRange RangeOf(Question question) const {
    const std::uint64_t required = RequiredAmount(question), rate = result_.rate;
    const Readings& readings = steady_.front().readings;
    if (question == Question::kOutage) {
      const std::uint64_t full = readings.longest_outage / std::chrono::seconds(1);
      return {1, std::max(kLongestOutage, required), required, {full * 55 / 100, full}};
    }
    const std::uint64_t most = std::max(std::min(kHighestPeak * rate, kHighestRate), required);
    const std::uint64_t full = rate * kFull / std::max<std::uint64_t>(readings.fill, 1);
    return {required == 0 ? rate : std::min(rate, required), most, required, {full * 3 / 2, full}};
  }

  // Without a missed requirement, a cure aims half as high again as the failure.
  static std::uint64_t GoalBeyond(const Stress& failed) {
    const std::uint64_t goal = failed.amount + (failed.amount + 1) / 2;
    return failed.question == Question::kOutage ? (goal + 59) / 60 * 60 : std::min(goal, kHighestRate);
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
  const Listener& listener_;
  Answers result_;
  Sample steady_;         // with the presumed settings
  std::string obstacle_;  // to all questions after the first
};

}  // namespace

Answers Ask(Trials& trials, const Questionnaire& questionnaire, const Listener& listener) {
  return Inquiry(trials, questionnaire, listener).Run();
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
