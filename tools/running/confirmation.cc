#include "tools/running/confirmation.h"

#include <algorithm>
#include <mutex>
#include <set>

#include "absl/strings/cord.h"
#include "absl/strings/str_cat.h"
#include "scenarios/format/seed_file.h"
#include "sim/programs/inside.h"
#include "sim/programs/report.h"
#include "tools/running/difference.h"

namespace tools {
namespace {

constexpr const char* kNotDeterministicMark = "faultline/not-deterministic";  // a payload of the status

// Commands run a violated seed several times, to show, save and explain it. A run with a confirmed digest is itself a
// repetition.
class ConfirmedDigests {
 public:
  bool Has(const core::Fingerprint& digest) {
    const std::scoped_lock lock(mutex_);
    return digests_.contains(digest);
  }
  void Add(const core::Fingerprint& digest) {
    constexpr std::size_t kMost = 10'000;
    const std::scoped_lock lock(mutex_);
    if (digests_.size() == kMost) digests_.clear();
    digests_.insert(digest);
  }

 private:
  std::mutex mutex_;
  std::set<core::Fingerprint> digests_;
};

std::string LogLineAt(const std::string& log, std::size_t begin) {
  constexpr std::size_t kLongest = 160;
  if (begin == log.size()) return "(nothing)";
  return scenarios::Printable(log.substr(begin, std::min(log.find('\n', begin) - begin, kLongest)));
}

// Of the first node whose logs differ.
std::string LogDifference(const sim::programs::ProgramsReport& first, const sim::programs::ProgramsReport& second) {
  for (std::size_t i = 0; i < std::min(first.nodes.size(), second.nodes.size()); ++i) {
    const std::string &one = first.nodes[i].log, &other = second.nodes[i].log;
    if (one == other) continue;
    const std::string_view same(one.begin(), std::mismatch(one.begin(), one.end(), other.begin(), other.end()).first);
    const std::size_t line = same.rfind('\n') + 1;
    return absl::StrCat("\n  the logs of ", first.nodes[i].name, " differ:\n    ", LogLineAt(one, line), "\n    ",
                        LogLineAt(other, line));
  }
  return "";
}

}  // namespace

absl::StatusOr<sim::Report> RunConfirmed(const decltype(Protocol::run)& run, Job job) {
  static ConfirmedDigests confirmed;
  absl::StatusOr<sim::Report> first = run(job);
  if (!first.ok() || !first->violation || !job.options.confirms || confirmed.Has(first->digest)) return first;
  const sim::programs::UnderPtrace reference;
  job.options.record = job.options.causes = false;
  job.options.history = nullptr;
  job.options.span_observer = nullptr;
  job.options.timeline.reset();
  job.options.capture = nullptr;
  job.options.service_observer = nullptr;
  job.options.trail = true;
  absl::StatusOr<sim::Report> second = run(job);
  if (!second.ok()) return second;
  if (second->digest == first->digest && second->violation) {
    confirmed.Add(first->digest);
    return first;
  }
  if (job.options.stop != nullptr && *job.options.stop)
    return absl::CancelledError("interrupted before a violation was confirmed");
  // Only two runs with trails locate the exact event.
  const absl::StatusOr<sim::Report> third = run(job);
  const sim::Report& other =
      third.ok() && third->cut_short.empty() && third->digest != second->digest ? *third : *first;
  return NotDeterministicError(
      absl::StrCat("seed ", job.options.seed, " of ", job.plan->name, " gave digest ", core::ToHex(first->digest),
                   ", then ", core::ToHex(second->digest), "\n  ",
                   FirstDifference(scenarios::ExpectedOf(other), scenarios::ExpectedOf(*second)),
                   WhyProgramsDiffer(other, *second)));
}

absl::Status NotDeterministicError(const std::string& why) {
  absl::Status status = absl::DataLossError("not deterministic: " + why);
  status.SetPayload(kNotDeterministicMark, {});
  return status;
}

bool IsNotDeterministic(const absl::Status& status) { return status.GetPayload(kNotDeterministicMark).has_value(); }

std::string WhyProgramsDiffer(const sim::Report& first, const sim::Report& second) {
  return (first.programs && second.programs ? LogDifference(*first.programs, *second.programs) : "") +
         "\n  likely causes: a program executes rdrand or rdseed, generates code with cpuid, or reads a real file that "
         "changes"
         "\n  if the runs agree with --ptrace, the bug is faultline's: please report it";
}

}  // namespace tools
