// Ranking: the base of the rules that rank a story's lines.
//
// Each rule lists its candidates, best first, and gives them falling scores. So no rule can fill the story alone, and a
// long run gets a few lines from each.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "absl/functional/function_ref.h"
#include "tools/reports/explaining/story.h"

namespace tools::story {

struct Scores {
  int first;
  int step;
};

using Places = std::vector<std::size_t>;  // of lines
using Test = absl::FunctionRef<bool(const Line&)>;

inline bool IsAt(const Line& line, Lane lane) { return std::ranges::count(line.lanes, lane) > 0; }
inline bool IsFault(const Line& line) {
  return line.kind == Kind::kStop || (line.kind == Kind::kFault && line.detail != Detail::kEnd);
}

class Ranking {
 protected:
  explicit Ranking(Story& story) : story_(story), end_(story.told) {}

  // The lines that pass the test, the latest first.
  [[nodiscard]] Places Latest(Test test) const { return Latest(test, 0, end_); }
  [[nodiscard]] Places Latest(Test test, std::size_t from, std::size_t to) const;
  void SortBy(Places& places, absl::FunctionRef<std::int64_t(const Line&)> key) const;
  void Prefer(Places& places, Test test) const;

  // The lines that prove the violation, the latest first. It marks the results of their requests too.
  Places FindProof();
  // Of equal scores, the earlier award wins.
  void Award(const Places& places, Scores scores);
  // A line brings its sequel, and a loss brings the stop of its node.
  void Raise(std::size_t at, int rank);
  // Like Award, and makes room for these lines and a few more.
  void Require(const Places& places, Scores scores);
  // Requires the lines of the things that the verdict names, and the facts of the story's last event. Returns the
  // former.
  Places RequireVerdict(std::uint64_t last_event);
  // Sets Story::essential.
  void CountAbove(int score);

  [[nodiscard]] Story& story() const { return story_; }
  [[nodiscard]] std::vector<Line>& lines() const { return story_.lines; }
  [[nodiscard]] std::size_t end() const { return end_; }
  void EndBefore(std::size_t end) { end_ = end; }

 private:
  Story& story_;
  std::size_t end_;
  int awards_ = 0;
};

}  // namespace tools::story
