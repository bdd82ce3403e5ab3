// The rules that rank the lines of protocols and tiers. None of them knows a particular protocol or invariant.
#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "tools/explaining/protocol_story.h"
#include "tools/explaining/ranking.h"

namespace tools::story {
namespace protocol_ranks {
namespace {

constexpr Scores kProof{100, 2};        // the facts and requests that show the violation
constexpr Scores kSpans{99, 2};         // the way of the span
constexpr Scores kNearFaults{98, 5};    // at the subject's nodes, while it exists
constexpr Scores kSameTopic{90, 5};     // facts about the same term, entry, request or session as the proof
constexpr Scores kLosses{95, 12};       // of records
constexpr Scores kHeard{91, 12};        // the last facts that the invariant listens to
constexpr Scores kTrigger{78, 78};      // the message or timer behind the last fact
constexpr Scores kRelated{76, 6};       // facts about the same as those last facts
constexpr Scores kLostPackets{74, 16};  // to or from a blamed node
constexpr Scores kLeaders{72, 14};      // elected or deposed
constexpr Scores kReplicas{70, 4};      // the span's copies within the cluster
constexpr Scores kMessages{66, 4};      // of the causal past, if the facts say little
constexpr Scores kService{60, 15};      // without a proof: the last requests
constexpr Scores kOtherFaults{56, 10};
constexpr int kEssential = 40;

class FactRanker : Ranking {
 public:
  FactRanker(Story& told, const std::vector<Lane>& blamed, const Ending& ending)
      : Ranking(told), ending_(ending), blamed_(blamed.begin(), blamed.end()) {}

  void RankAll() {
    story().trace ? RankSpans() : RankFactsAndRequests();
    for (const std::size_t at : Latest([](const Line& line) { return line.rank > 0; })) Involve(at);
    RankFaults();
    if (ending_.is_violation || (story().trace && !blamed_.empty())) RankLostPackets();
    Places roles = Latest([](const Line& line) { return line.kind == Kind::kRole; });
    if (story().trace) std::erase_if(roles, [&](std::size_t at) { return !IsNear(at); });
    Award(roles, story().trace ? Scores{kEssential, kLeaders.step} : kLeaders);
    CountAbove(kEssential);
  }

 private:
  // --- a span or a trace ---

  void RankSpans() {
    const auto is_of_span = [](const Line& line) { return line.kind == Kind::kSpan || line.kind == Kind::kMessage; };
    Places way =
        FromBothEnds(Latest([&](const Line& line) { return is_of_span(line) && line.detail == Detail::kNone; }));
    Prefer(way, [](const Line& line) { return line.kind != Kind::kMessage; });
    Prefer(way, [](const Line& line) { return line.failed; });
    Prefer(way, [](const Line& line) { return line.is_heard; });
    Award(way, kSpans);
    for (const std::size_t at : way) {
      if (lines()[at].failed) blamed_.insert(lines()[at].lanes.begin(), lines()[at].lanes.end());
    }
    // A span that is safe at the end has no story after its last hop.
    if (!ending_.is_violation && !way.empty() &&
        std::ranges::none_of(story().trace->spans, &Waterfall::Span::is_missing))
      until_ = std::ranges::max(way);
    Places copies = Latest([&](const Line& line) { return is_of_span(line) && line.detail == Detail::kReplica; }, 0,
                           std::min(until_, end()));
    std::ranges::reverse(copies);
    Prefer(copies, [&](const Line& line) { return IsBlamed(line); });
    Award(copies, kReplicas);
  }

  // The last, the first, the second last, and so on.
  static Places FromBothEnds(const Places& latest) {
    Places places;
    for (std::size_t i = 0; i < latest.size(); ++i)
      places.push_back(latest[i % 2 == 0 ? i / 2 : latest.size() - 1 - i / 2]);
    return places;
  }

  // --- anything else ---

  void RankFactsAndRequests() {
    Places proof = FindProof();
    if (ending_.is_asked_for) proof = Latest([&](const Line& line) { return line.event == ending_.event; });
    Award(proof, kProof);
    for (const std::size_t at : Latest([](const Line& line) { return line.kind == Kind::kRequest && line.sequel; })) {
      if (lines()[*lines()[at].sequel].proves && !std::exchange(lines()[at].proves, true)) Award({at}, kProof);
    }
    Award(About(proof), kSameTopic);
    const Places heard = LastHeard();
    Award(heard, kHeard);
    constexpr std::size_t kFollowed = 3;
    Award(About({heard.begin(), heard.begin() + static_cast<std::ptrdiff_t>(std::min(heard.size(), kFollowed))}),
          kRelated);
    const bool has_requests = std::ranges::any_of(proof, [&](std::size_t at) { return IsOfClient(lines()[at]); });
    if (proof.empty() && ending_.is_violation)
      Award(Latest([](const Line& line) { return line.kind == Kind::kRequest; }), kService);
    RankMessages(has_requests);
  }

  // The lines that share a topic with these, without a node's repeats of the same words.
  [[nodiscard]] Places About(const Places& places) const {
    std::set<Topic> topics;
    for (const std::size_t at : places) topics.insert(lines()[at].topics.begin(), lines()[at].topics.end());
    Places about = Latest([&](const Line& line) {
      return line.rank == 0 && line.kind != Kind::kResult &&
             std::ranges::any_of(line.topics, [&](Topic topic) { return topics.contains(topic); });
    });
    std::ranges::reverse(about);
    std::set<std::tuple<Lane, std::string_view, Detail>> said;
    std::erase_if(about, [&](std::size_t at) {
      return !said.emplace(lines()[at].lanes.front(), lines()[at].text, lines()[at].detail).second;
    });
    // Each type of fact gets a line before any gets a second.
    std::map<std::pair<std::string_view, Topic>, std::int64_t> turns;
    SortBy(about, [&](const Line& line) {
      return line.is_heard && IsBlamed(line) ? -1 : turns[{line.type, line.topics.front()}]++;
    });
    return about;
  }

  // For each type of fact and each topic, only the last.
  [[nodiscard]] Places LastHeard() const {
    std::set<std::pair<std::string_view, Topic>> known;
    Places heard = Latest([&](const Line& line) {
      return line.is_heard && !IsOfClient(line) && line.detail != Detail::kRecovered &&
             known.emplace(line.type, line.topics.empty() ? line.lanes.front() : line.topics.front()).second &&
             line.rank == 0;
    });
    std::map<std::string_view, std::int64_t> turns;
    SortBy(heard, [&](const Line& line) { return turns[line.type]++; });
    return heard;
  }

  // Messages are printed as their structs, so a story that has facts in words gets only the last one.
  void RankMessages(bool has_requests) {
    const auto is_worded = [](const Line& line) {
      return line.kind == Kind::kFact && !line.topics.empty() && line.rank > 0;
    };
    if (!ending_.is_asked_for && !Latest(is_worded).empty()) {
      if (has_requests) return;
      // A message of a node to itself says nothing new.
      const Places last = Latest([&](const Line& line) { return line.kind == Kind::kMessage && IsBlamed(line); });
      if (!last.empty() && (lines()[last.front()].peer || lines()[last.front()].type.empty())) Award(last, kTrigger);
      return;
    }
    std::map<std::tuple<std::string_view, Lane>, std::int64_t> turns;
    Places messages = Latest([](const Line& line) { return line.kind == Kind::kMessage; });
    SortBy(messages, [&](const Line& line) { return turns[{line.type, line.lanes.front()}]++; });
    Award(messages, kMessages);
  }

  // --- faults ---

  void Involve(std::size_t at) {
    const Line& line = lines()[at];
    involved_.insert(line.lanes.begin(), line.lanes.end());
    if (line.peer) involved_.insert(*line.peer);
    begin_ = std::min(begin_, at);
  }
  // It overlaps with the subject's lines.
  [[nodiscard]] bool IsMeanwhile(std::size_t at) const {
    const Line& line = lines()[at];
    const bool lasts = line.kind != Kind::kRole && line.kind != Kind::kLoss && line.detail != Detail::kInstant;
    return at <= until_ && (lasts ? line.sequel.value_or(end()) : at) >= begin_;
  }
  // It also concerns one of the subject's nodes.
  [[nodiscard]] bool IsNear(std::size_t at) const {
    const std::vector<Lane>& lanes = lines()[at].lanes;
    const auto is_involved = [&](Lane lane) { return involved_.contains(lane); };
    return involved_.empty() || (IsMeanwhile(at) && (lanes.empty() || std::ranges::any_of(lanes, is_involved)));
  }

  void RankFaults() {
    Places near, others;
    for (const std::size_t at : Latest(IsFault)) (IsNear(at) ? near : others).push_back(at);
    // A fault may have struck a node that the span never reached.
    if (story().trace && !ending_.is_violation)
      std::erase_if(others, [&](std::size_t at) { return blamed_.empty() || !IsMeanwhile(at); });
    Prefer(others, [&](const Line& line) { return IsMeanwhile(static_cast<std::size_t>(&line - lines().data())); });
    Prefer(near, [&](const Line& line) { return IsBlamed(line); });
    Prefer(near, [](const Line& line) { return line.kind == Kind::kStop; });
    Award(near, kNearFaults);
    Award(others, kOtherFaults);
    Places losses = Latest([](const Line& line) { return line.kind == Kind::kLoss; });
    std::erase_if(losses, [&](std::size_t at) { return !IsNear(at); });
    Award(losses, kLosses);
  }

  // The line of a partition already says who cannot reach whom.
  void RankLostPackets() {
    Places lost = Latest([&](const Line& line) {
      const bool is_between_others = !blamed_.empty() && !IsBlamed(line) && !blamed_.contains(line.peer.value_or(0));
      return line.kind == Kind::kData && !is_between_others && (line.detail != Detail::kCut || story().trace);
    });
    if (story().trace && blamed_.empty()) return;
    std::erase_if(lost, [&](std::size_t at) { return at > until_; });
    Prefer(lost, [&](const Line& line) { return blamed_.contains(*line.peer); });
    Award(lost, kLostPackets);
  }

  static bool IsOfClient(const Line& line) { return line.kind == Kind::kRequest || line.kind == Kind::kResult; }
  [[nodiscard]] bool IsBlamed(const Line& line) const {
    return std::ranges::any_of(line.lanes, [&](Lane lane) { return blamed_.contains(lane); });
  }

  const Ending& ending_;
  std::set<Lane> blamed_, involved_;
  std::size_t begin_ = SIZE_MAX, until_ = SIZE_MAX;  // the subject's first and last lines
};

}  // namespace
}  // namespace protocol_ranks

void RankFacts(Story& story, const std::vector<Lane>& blamed, const Ending& ending) {
  protocol_ranks::FactRanker(story, blamed, ending).RankAll();
}

}  // namespace tools::story
