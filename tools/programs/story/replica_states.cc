#include "tools/programs/story/replica_states.h"

#include <algorithm>
#include <variant>

#include "absl/strings/str_cat.h"
#include "tools/reports/explaining/ranking.h"
#include "tools/support/number_text.h"

namespace tools::story {

void ReplicaStates::On(Lane lane, const programs::Fact& fact, core::Duration time) {
  if (const auto* entered = std::get_if<facts::EpochEntered>(&fact)) {
    replicas_[lane].term = entered->epoch.value;
    replicas_[lane].leads = false;
  } else if (const auto* elected = std::get_if<facts::LeaderElected>(&fact)) {
    replicas_[lane].leads = true;
    replicas_[lane].term = elected->epoch.value;
    led_term_ = std::max<std::uint64_t>(led_term_, elected->epoch.value);
    elected_at_ = time;
  } else if (const auto* recovered = std::get_if<facts::LogRecovered>(&fact)) {
    replicas_[lane] = {.term = replicas_[lane].term, .last = recovered->base.value};
    has_logs_ = true;
  } else if (const auto* appended = std::get_if<facts::EntryAppended>(&fact)) {
    replicas_[lane].last = appended->index.value;
  } else if (const auto* truncated = std::get_if<facts::LogTruncated>(&fact)) {
    replicas_[lane].last = truncated->from.value - 1;
  } else if (const auto* committed = std::get_if<facts::Committed>(&fact)) {
    replicas_[lane].commit = committed->index.value;
  } else if (const auto* early = std::get_if<facts::CommittedUnsaved>(&fact)) {
    replicas_[lane].commit = early->index.value;
  } else if (const auto* restored = std::get_if<facts::SnapshotRestored>(&fact)) {
    replicas_[lane].snapshot = replicas_[lane].commit = restored->index.value;
  } else if (const auto* compacted = std::get_if<programs::LogCompacted>(&fact)) {
    replicas_[lane].snapshot = compacted->index.value;
  }
}

std::string ReplicaStates::Describe(const Replica& replica) const {
  std::string text = absl::StrCat(replica.leads ? "leads" : "is in", " term ", replica.term);
  if (!has_logs_) return text;
  return absl::StrCat(text, ", with its last entry ", replica.last, ", ",
                      replica.snapshot == 0 ? "no snapshot" : absl::StrCat("a snapshot at entry ", replica.snapshot),
                      " and the commit index ", replica.commit);
}

std::vector<Line> ReplicaStates::LinesAt(const sim::Violation& violation, const Story& story) const {
  std::vector<Line> lines;
  const auto add = [&](Kind kind, std::vector<Lane> lanes, std::string text) {
    lines.push_back({violation.event, violation.time, kind, std::move(lanes), std::move(text)});
    lines.back().detail = Detail::kFinalState;
  };
  std::uint64_t highest = 0;
  for (const auto& [lane, replica] : replicas_) {
    highest = std::max(highest, replica.term);
    const auto last = std::find_if(story.lines.rbegin(), story.lines.rend(), [&, node = lane](const Line& line) {
      return (line.kind == Kind::kStart || line.kind == Kind::kStop) && line.event <= violation.event &&
             IsAt(line, node);
    });
    add(Kind::kOther, {lane}, last != story.lines.rend() && last->kind == Kind::kStop ? "is down" : Describe(replica));
  }
  if (highest > led_term_) {
    add(Kind::kOther, {},
        absl::StrCat("no election has succeeded ", led_term_ == 0 ? "in this run" : "since " + Rounded(elected_at_),
                     ", although the nodes have reached term ", highest));
  }
  return lines;
}

}  // namespace tools::story
