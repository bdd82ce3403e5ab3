#include "tools/explaining/ranking.h"

#include <utility>

namespace tools::story {
namespace {

constexpr int kMostAwards = 1000;  // of all rules together

}  // namespace

Places Ranking::Latest(Test test, std::size_t from, std::size_t to) const {
  Places places;
  for (std::size_t at = std::min(to, end_); at-- > from;) {
    if (test(lines()[at])) places.push_back(at);
  }
  return places;
}

void Ranking::SortBy(Places& places, absl::FunctionRef<std::int64_t(const Line&)> key) const {
  std::vector<std::pair<std::int64_t, std::size_t>> order(places.size());
  for (std::size_t i = 0; i < places.size(); ++i) order[i] = {key(lines()[places[i]]), i};
  std::ranges::sort(order);
  const Places before = places;
  for (std::size_t i = 0; i < places.size(); ++i) places[i] = before[order[i].second];
}

void Ranking::Prefer(Places& places, Test test) const {
  SortBy(places, [&](const Line& line) { return test(line) ? 0 : 1; });
}

Places Ranking::FindProof() {
  Places proof = Latest([](const Line& line) { return line.proves; });
  // The ends of a long proof say most: the wrong result, and the write that it contradicts.
  constexpr std::ptrdiff_t kAtEachEnd = 4;
  if (std::ssize(proof) > 2 * kAtEachEnd) proof.erase(proof.begin() + kAtEachEnd, proof.end() - kAtEachEnd);
  for (const std::size_t at : proof) lines()[lines()[at].sequel.value_or(at)].proves = true;
  return proof;
}

void Ranking::Award(const Places& places, Scores scores) {
  int score = scores.first;
  for (auto at = places.begin(); at != places.end() && score > 0; ++at, score -= scores.step)
    Raise(*at, score * kMostAwards - awards_++);
}

void Ranking::Raise(std::size_t at, int rank) {
  Line& line = lines()[at];
  if (line.rank >= rank) return;
  line.rank = rank;
  if (line.sequel.value_or(end_) < end_) Raise(*line.sequel, rank);
  if (line.kind != Kind::kLoss) return;
  while (at > 0 && (lines()[at].kind != Kind::kStop || !IsAt(lines()[at], line.lanes.front()))) --at;
  Raise(at, rank);
}

void Ranking::CountAbove(int score) {
  story_.essential = Latest([&](const Line& line) { return line.rank > score * kMostAwards; }).size();
}

}  // namespace tools::story
