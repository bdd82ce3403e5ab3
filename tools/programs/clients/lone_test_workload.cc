// A test that runs alone. It violates `assertions` if it fails, even once before a retry, prints a sanitizer's report,
// deadlocks or hangs.
//
// A test hangs if it takes far longer than a control run without stalls, although its own stalls have ended. If no
// control run ends either, the test may only be long, so its run is inconclusive.
#include <algorithm>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "protocols/core/params.h"
#include "sim/faults/pattern.h"
#include "tools/programs/console.h"
#include "tools/programs/program.h"
#include "tools/programs/runners/runner_output.h"
#include "tools/programs/sanitizer_reports.h"
#include "tools/programs/workload.h"

namespace tools::programs {
namespace {

constexpr core::RequestId kTheLoneTest{core::ClientId{0}, 1};
constexpr core::Duration kPatienceWithTests = std::chrono::minutes(1);
// A test may take five times as long as its control run. Then its stalls end, and it hangs if it needs that long again.
constexpr int kTimesOfControlRun = 5;
constexpr std::uint64_t kControlRuns = 3;
constexpr int kStatusWithoutTests = 5;  // pytest's manual, "Exit codes"; also unittest, since Python 3.12

std::string ActivitiesOf(const std::vector<sim::programs::ThreadState>& threads) {
  constexpr std::size_t kMostThreads = 32;
  std::vector<std::string> parts;
  for (std::size_t i = 0; i < std::min(threads.size(), kMostThreads); ++i)
    parts.push_back(absl::StrCat("thread ", threads[i].id, " ", Excerpt(threads[i].activity, kLongestRemark)));
  if (threads.size() > kMostThreads) parts.push_back(absl::StrCat("and ", threads.size() - kMostThreads, " more"));
  return absl::StrJoin(parts, "; ");
}

// GoogleTest and Go print nothing but names then, so only the option tells.
bool AsksForListOfTests(const std::string& word) {
  return word == "--gtest_list_tests" || word.starts_with("-test.list") || word.starts_with("--test.list");
}

bool LetsCTestRetry(const std::string& word) {
  return absl::StrContains(word, "until-pass:") || absl::StrContains(word, "after-timeout:") ||
         absl::StrContains(word, "--rerun-failed");
}

bool IsOptionOfGo(const std::string& word) { return word.starts_with("-test.") || word.starts_with("--test."); }

class LoneTest final : public Program {
 public:
  LoneTest(Host& host, Setup& setup) : Program(host, setup.plan.programs->machines.front()), setup_(setup) {}

  void OnLogged(const std::string& line) override {
    const bool had_begun = reports_.has_begun();
    reports_.Read(line, host().components());
    if (!had_begun && reports_.has_begun() && !output_.roll.unfinished().empty())
      test_of_report_ = output_.roll.Running();
    output_.Read(line, host().components());
    if (repeats_until_pass_) output_.ReadRetryOfCTest(line);
  }

  // Nothing outside the machine can wake a thread.
  std::optional<core::Duration> Run() override {
    const std::optional<core::Duration> next = Program::Run();
    if (finished() || has_failed_) return std::nullopt;
    const core::Duration now = host().now().time_since_epoch();
    if (!next) {
      ReportStuck("deadlocks", "");
    } else if (now >= review_at_) {
      Review(now);
    }
    return has_failed_ ? std::nullopt : std::optional(std::min(*next, review_at_ - now));
  }

  bool JudgeExit(const Ending& ending) override {
    const std::string exits = WordsOf(acts::Exits{ending.exit});
    const sim::programs::MachinePlan& plan = setup_.plan.programs->machines.front();
    if (const auto results = FindJUnitResults(*machine(), plan)) output_.Read(*results);
    if (reports_.has_begun()) {
      ReportSanitizer();
    } else if (HasRunNoTest(StatusOf(ending.exit))) {
      setup_.evidence.Failed(kTheLoneTest, "command ran no test, except any that are skipped or expected to fail");
    } else if (StatusOf(ending.exit) != 0) {
      const std::string name = output_.Culprit();
      std::string what = name.empty() ? "fails its test: it " + exits : "fails the test " + name + ": it " + exits;
      if (output_.failed.Names() != output_.failed.first()) what += "; failed: " + output_.failed.Names();
      const bool has_reason = !(name + output_.panic).empty() && !output_.reason.empty();
      if (has_reason || !ending.log.lines.empty())
        what += has_reason ? output_.reason : "; its log ends with" + ending.log.Text(" | ");
      const std::string words =
          output_.panic.empty() ? output_.failed.Signature(ending.log) : sim::ShapeOf(output_.panic);
      const std::string unnamed = ending.log.lines.empty() ? exits : exits + ": " + words;
      Fail(what, exits,
           {.signature = name.empty() ? unnamed : "fails " + name,
            .exit_status = StatusOf(ending.exit),
            .tests = output_.failed.After(name)});
    } else if (const std::optional<std::string>& name = output_.roll.retried()) {
      ReportRetry(*name);
    } else if (const std::string doubt = DoubtAboutSuccess(); !doubt.empty()) {
      setup_.evidence.Failed(kTheLoneTest, doubt);
    } else {
      has_passed_ = true;
      host().Announce(facts::AssertionHeld{});
      setup_.evidence.Acknowledged(kTheLoneTest);
    }
    return true;
  }

  [[nodiscard]] sim::programs::TestNames Names() const {
    sim::programs::TestNames names = output_.Names();
    std::erase_if(names.suspects, [this](const std::string& name) {
      return usually_skipped_.contains(name) && !output_.failed.all().contains(name);
    });
    return names;
  }
  // Empty unless the command has passed without naming a test.
  [[nodiscard]] std::string WhyOnlyStatusCounts() const {
    if (!has_passed_ || !output_.Names().tried.empty()) return "";
    if (output_.roll.is_blank()) return "neither a known runner nor a JUnit file names a test";
    return host().components().Has(Component::kGoTest) ? "Go tells of skipped tests only with -test.v" : "";
  }
  // A line for each thread of a test that is stuck.
  [[nodiscard]] const std::vector<std::string>& places() const { return places_; }

 private:
  [[nodiscard]] bool HasRunNoTest(int status) const {
    if (status != kStatusWithoutTests) return status == 0 && output_.roll.HasTriedNone();
    if (host().components().Has(Component::kPytest) && output_.roll.is_blank()) return true;
    return output_.roll.HasTriedNone() &&
           (host().components().Has(Component::kPytest) || host().components().Has(Component::kUnittest));
  }

  // The command has exited with 0. A pipe into `tee`, or a TestMain of Go, may have lost the runner's status.
  [[nodiscard]] std::string DoubtAboutSuccess() const {
    const std::vector<std::string>& command = setup_.plan.programs->machines.front().command;
    const TestRoll& roll = output_.roll;
    const std::string& failed = output_.failed.first();
    if (roll.counts_a_failure())
      return "command exited with 0, although its test" + (failed.empty() ? "s" : " " + failed) + " failed";
    if (roll.HasSkippedAllSubtests()) return "command ran only tests whose subtests were all skipped";
    const bool is_of_go = host().components().Has(Component::kGoTest);
    if ((is_of_go || host().components().Has(Component::kGoogleTest)) &&
        std::ranges::any_of(command, AsksForListOfTests))
      return "command only listed its tests";
    if (!roll.unfinished().empty()) return "command ended within the test " + roll.unfinished().back();
    if (is_of_go && std::ranges::any_of(command, IsOptionOfGo) && !roll.has_totals())
      return "command exited with 0, but without the line PASS of Go's tests";
    return "";
  }

  void Review(core::Duration now) {
    if (reports_.has_begun()) return ReportSanitizer();
    if (!usual_length_) MakeControlRun();
    const core::Duration phase = std::max(kPatienceWithTests, kTimesOfControlRun * usual_length_.value_or(now));
    if (!usual_length_ || now >= phase) machine()->EndStalls();
    review_at_ = !usual_length_ ? core::Duration::max() : now < phase ? phase : 2 * phase;
    if (now < review_at_) return;
    const auto rounded = [](core::Duration time) {
      return core::FormatDuration(std::chrono::ceil<std::chrono::milliseconds>(time));
    };
    ReportStuck("hangs",
                " for " + rounded(review_at_) + ", although another seed ends after " + rounded(*usual_length_));
  }

  void MakeControlRun() {
    for (std::uint64_t seed = 1; seed <= kControlRuns && !setup_.plan.programs->is_control; ++seed) {
      const absl::StatusOr<sim::Report> control = RunCalmly(setup_, seed);
      if (!control.ok() || !control->cut_short.empty()) break;
      if (control->violation || control->programs->evidence.front().missing()) continue;
      usual_length_ = control->simulated;
      usually_skipped_ = control->programs->tests.skipped;
      return;
    }
  }

  // A retry hides the very failure that the user looks for.
  void ReportRetry(const std::string& name) {
    const std::string what = name.empty() ? "fails a test" : "fails the test " + name;
    Fail(what + ": it passes only when its runner repeats it" + output_.reason, "failed, and passed in a retry",
         {.signature = name.empty() ? "passes a test only in a retry" : "fails " + name,
          .tests = output_.failed.After(name)});
  }

  void ReportSanitizer() {
    const std::string name = test_of_report_.value_or(output_.failed.first());
    Fail((name.empty() ? "" : "fails the test " + name + ": it ") + reports_.Text(), "prints a sanitizer's report",
         {.signature = name.empty() ? reports_.Signature() : "fails " + name, .tests = output_.failed.After(name)});
  }

  void ReportStuck(const std::string& verb, const std::string& detail) {
    host().FlushOutput();  // a runner may name a test without ending the line
    if (reports_.has_begun()) return ReportSanitizer();
    const std::vector<sim::programs::ThreadState> threads = machine()->Threads();
    for (const sim::programs::ThreadState& thread : threads) {
      if (!thread.place.empty())
        places_.push_back(absl::StrCat("thread ", thread.id, ": ", Excerpt(thread.place, kLongestRemark)));
    }
    const std::string test = output_.roll.Running(), what = verb + (test.empty() ? "" : " in the test " + test);
    host().Log(acts::Other{what});
    Fail(what + detail + ": " + ActivitiesOf(threads), verb, {.signature = what, .tests = output_.failed.After(test)});
  }

  void Fail(const std::string& what, const std::string& briefly, core::Details details) {
    has_failed_ = true;
    if (output_.roll.MayHideSkips() && !usual_length_) MakeControlRun();
    setup_.evidence.Failed(kTheLoneTest, briefly);
    host().Fail(facts::AssertionFailed{"n0", what}, std::move(details));
  }

  Setup& setup_;
  RunnerOutput output_;
  SanitizerReports reports_;
  std::optional<std::string> test_of_report_;  // empty: several ran at once
  core::Duration review_at_ = kPatienceWithTests;
  bool repeats_until_pass_ = std::ranges::any_of(setup_.plan.programs->machines.front().command, LetsCTestRetry);
  std::optional<core::Duration> usual_length_;
  std::set<std::string> usually_skipped_;
  std::vector<std::string> places_;
  bool has_failed_ = false, has_passed_ = false;
};

class LoneTestWorkload final : public Workload {
 public:
  explicit LoneTestWorkload(Setup& setup) : setup_(setup) {
    setup.evidence.Begin(kTheLoneTest, {kTestOperation}, false);
    // Its end is a result, and it never starts again.
    for (const invariants::FactTag fact : invariants::internal::kTagsOf<
             std::variant<facts::LibraryStarted, facts::LibraryFailed, facts::RestartSucceeded, facts::RestartFailed>>)
      setup.silent.push_back(fact);
  }

  std::unique_ptr<Behaviour> MakeBehaviour(Host& host) override {
    auto test = std::make_unique<LoneTest>(host, setup_);
    test_ = test.get();
    return test;
  }

  // Without effect if the test has a result.
  void AtEnd(TellFact /*tell*/) override {
    if (test_ == nullptr || test_->finished()) return;
    setup_.evidence.Failed(kTheLoneTest, "did not end within " + core::FormatDuration(setup_.plan.storm) +
                                             " (run.duration): " + ActivitiesOf(test_->machine()->Threads()));
  }

  void Finish(sim::Report& report) override {
    if (test_ == nullptr) return;
    report.programs->tests = test_->Names();
    if (const std::string why = test_->WhyOnlyStatusCounts(); !why.empty())
      report.notes.push_back({"", "only the exit status counts, since " + why});
    if (report.violation) report.violation->stack = test_->places();
  }

 private:
  Setup& setup_;
  LoneTest* test_ = nullptr;
};

}  // namespace

std::unique_ptr<Workload> MakeLoneTestWorkload(Setup& setup) { return std::make_unique<LoneTestWorkload>(setup); }

}  // namespace tools::programs
