#include "tools/reports/explaining/ranking.h"

#include <map>
#include <string_view>
#include <utility>

#include "tools/reports/explaining/verdict_names.h"
#include "tools/support/number_text.h"

namespace tools::story {
namespace {

constexpr int kMostAwards = 1000;  // of all rules together
constexpr Scores kNamedByVerdict{99, 3}, kOfLastEvent{62, 4};
constexpr std::size_t kRoomBesideRequired = 9;  // for the faults and steps that lead to those lines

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

void Ranking::Require(const Places& places, Scores scores) {
  Award(places, scores);
  for (const std::size_t at : places) {
    lines()[at].is_required = true;
    Raise(at, 1);
    if (lines()[at].kind == Kind::kRequest && lines()[at].sequel.value_or(end_) < end_)
      lines()[*lines()[at].sequel].is_required = true;
  }
  const std::size_t required = Latest([](const Line& line) { return line.is_required; }).size();
  story_.most_explained = std::max(story_.most_explained, required + kRoomBesideRequired);
}

// One event may apply a hundred entries. Of many facts of one type, the first and the last stand for the others.
Places Ranking::RequireVerdict(std::uint64_t last_event) {
  constexpr std::size_t kMostAlike = 2;
  Places named = LinesOfNamed(story_);
  std::erase_if(named, [&](std::size_t at) { return at >= end_; });
  Require(named, kNamedByVerdict);
  std::map<std::pair<Lane, std::string_view>, Places> alike;
  for (const std::size_t at : Latest([&](const Line& line) {
         return line.event == last_event && !line.type.empty() &&
                (line.kind == Kind::kFact || line.kind == Kind::kRole);
       }))
    alike[{lines()[at].lanes.front(), lines()[at].type}].push_back(at);
  Places facts;
  for (auto& [type, places] : alike) {
    if (places.size() > kMostAlike) {
      AddRemark(lines()[places.front()], "the last of " + Count(places.size(), "such fact") + " in this event");
      std::erase_if(places, [&, last = places.front(), first = places.back()](std::size_t at) {
        return at != last && at != first && !lines()[at].proves;
      });
    }
    facts.insert(facts.end(), places.begin(), places.end());
  }
  std::ranges::sort(facts, std::greater());
  Require(facts, kOfLastEvent);
  return named;
}

void Ranking::CountAbove(int score) {
  story_.essential = Latest([&](const Line& line) { return line.rank > score * kMostAwards; }).size();
}

}  // namespace tools::story
