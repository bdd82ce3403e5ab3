#include "tools/programs/tracers.h"

#include <algorithm>
#include <atomic>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "protocols/core/check.h"
#include "sim/programs/inside.h"

namespace tools::programs {
namespace {

// They would see a run twice if the faster tracer gave up. A capture may also write core files, which need ptrace.
bool HasObservers(const Job& job) {
  return job.options.capture != nullptr || job.options.breakpoint != nullptr ||
         job.options.service_observer != nullptr || job.options.span_observer != nullptr;
}

// A run uses these at every event, so they must lie in the heap.
struct Relay {
  sim::Plan plan;
  std::atomic<bool> stop = false;
  std::atomic<std::int64_t> reached = 0;
};

}  // namespace

void PrepareTracers(int count, char** arguments) {
  const std::span all(arguments, static_cast<std::size_t>(count));
  const std::span own(all.begin(), std::ranges::find(all, std::string_view("--")));
  const auto has = [own](std::string_view word) {  // a flag may have a value, as in --ptrace=true
    return std::ranges::any_of(own, [word](std::string_view one) { return one.substr(0, one.find('=')) == word; });
  };
  const bool runs_programs = own.size() < all.size() || has("--allow-programs") || has("doctor");
  if (runs_programs && !has("--ptrace")) sim::programs::PrepareInside(arguments);
}

absl::StatusOr<sim::Report> RunWithEitherTracer(const decltype(Protocol::run)& run, const Job& job) {
  if (HasObservers(job)) return run(job);
  const auto relay = std::make_unique<Relay>();
  relay->plan = *job.plan;
  const auto pass_on = [&] {
    if (job.options.stop != nullptr) relay->stop = job.options.stop->load();
    if (job.options.reached != nullptr) *job.options.reached = relay->reached.load();
  };
  pass_on();

  absl::StatusOr<sim::Report> report;
  core::CheckContext& context = core::ThisThreadsCheckContext();
  const auto run_copy = [&] {
    Job copy = job;
    copy.plan = &relay->plan;
    copy.options.stop = &relay->stop;
    copy.options.reached = &relay->reached;
    report = run(copy);
    context = core::ThisThreadsCheckContext();
  };
  const std::string why_not = sim::programs::RunInside(run_copy, pass_on);
  if (why_not.empty()) return report;
  if (std::getenv("FAULTLINE_PRINT_TRACER") != nullptr)
    std::fprintf(stderr, "seed %s runs under ptrace: %s\n", std::to_string(job.options.seed).c_str(), why_not.c_str());
  return run(job);
}

}  // namespace tools::programs
