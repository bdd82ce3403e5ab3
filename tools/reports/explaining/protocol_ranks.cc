// The rules that rank the lines of protocols and tiers. None of them knows a particular protocol or invariant.
#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "tools/reports/explaining/protocol_story.h"
#include "tools/reports/explaining/ranking.h"

namespace tools::story {
namespace protocol_ranks {
namespace {

constexpr Scores kProof{100, 2};        // the facts and requests that show the violation
constexpr Scores kSpans{99, 2};         // the way of the span
constexpr Scores kNearFaults{98, 5};    // at the subject's nodes, while it exists
constexpr Scores kLastRequest{96, 8};   // facts about the request whose result is wrong
constexpr Scores kSameTopic{90, 5};     // facts about the same term, entry, request or session as the proof
constexpr Scores kLosses{95, 12};       // of records
constexpr Scores kHeard{91, 12};        // the last facts that the invariant listens to
constexpr Scores kChain{93, 6};         // the step that shows the violation, the step that sent its message, and so on
constexpr Scores kQuorum{91, 4};        // earlier messages of that type that changed the same fields
constexpr Scores kPeerSteps{86, 6};     // without a proof: how others handle the messages of the blamed nodes
constexpr Scores kFinalStates{92, 10};  // of nodes that are stuck
constexpr Scores kCheckpoints{87, 8};   // the last before a restart or the end
constexpr Scores kRestored{94, 1};
constexpr Scores kLastChanges{87, 5};   // the steps that last changed each field of a blamed node
constexpr Scores kCauses{79, 4};        // the steps behind the other chosen facts
constexpr Scores kOwnSteps{83, 3};      // without a proof: the last steps of the blamed nodes
constexpr Scores kInside{80, 4};        // the span's way within a collector
constexpr Scores kBesideNamed{50, 12};  // in place of kHeard, if the verdict names such facts itself
constexpr Scores kRelated{76, 6};       // facts about the same as those last facts
constexpr Scores kLostPackets{82, 16};  // to or from a blamed node
constexpr Scores kLeaders{90, 6};       // elected or deposed
constexpr Scores kReplicas{70, 4};      // the span's copies within the cluster
constexpr Scores kMessages{66, 4};      // the last of each type at each node
constexpr Scores kService{60, 15};      // without a proof: the last requests
constexpr Scores kOtherFaults{56, 10};
constexpr int kEssential = 40;
constexpr std::size_t kMostExtraLines = 6;

class FactRanker : Ranking {
 public:
  FactRanker(Story& told, const std::vector<Lane>& blamed, const Ending& ending)
      : Ranking(told), ending_(ending), blamed_(blamed.begin(), blamed.end()), suspects_(blamed_) {}

  void RankAll() {
    if (ending_.is_of_limit) return RankLimit();
    if (ending_.is_violation) named_ = RequireVerdict(ViolatingEvent());
    story().trace ? RankSpans() : RankFactsAndRequests();
    if ((ending_.is_violation && !story().has_way) || ending_.is_asked_for) RankSteps();
    Award(beside_named_, kBesideNamed);
    for (const std::size_t at : Latest([](const Line& line) { return line.rank > 0; })) Involve(at);
    RankFaults();
    if (ending_.is_violation || (story().trace && !blamed_.empty())) RankLostPackets();
    Places roles = Latest([](const Line& line) { return line.kind == Kind::kRole; });
    if (story().trace) std::erase_if(roles, [&](std::size_t at) { return !IsNear(at); });
    Prefer(roles, [&](const Line& line) { return !story().trace && line.detail == Detail::kLeads && IsSuspect(line); });
    Award(roles, story().trace ? Scores{kEssential, kLeaders.step} : kLeaders);
    if (ending_.is_violation) RankCheckpoints();
    for (Line& line : lines()) {
      if (story().trace && line.is_step && line.detail != Detail::kStep && (!IsSuspect(line) || story().has_way))
        line.effects.clear();
    }
    RankOwnLines();
    // Many faults must not crowd out the steps.
    const std::size_t faults = Latest([](const Line& line) { return line.rank > 0 && IsFault(line); }).size();
    if (ending_.tells_effects && faults > 2) story().most_explained += std::min(2 * (faults - 2), kMostExtraLines);
    CountAbove(kEssential);
  }

 private:
  // A node may have several events at the time of an early mistake. A check of the whole cluster has none.
  [[nodiscard]] std::uint64_t ViolatingEvent() const {
    const Places facts = Latest([](const Line& line) { return line.proves && line.is_heard; });
    return !ending_.is_at_node ? UINT64_MAX : facts.empty() ? ending_.event : lines()[facts.front()].event;
  }

  // The outage or the late span, a few requests that it hit, and the faults and elections of that time.
  void RankLimit() {
    if (story().trace) RankSpans();
    Award(Latest([](const Line& line) { return line.proves; }), kProof);
    for (const std::size_t at : Latest([](const Line& line) { return line.kind == Kind::kRequest && line.sequel; })) {
      const Line& result = lines()[*lines()[at].sequel];
      lines()[at].proves = result.proves;
      if (result.proves || result.detail == Detail::kEndsOutage) Award({at}, kProof);
    }
    const Places told = Latest([](const Line& line) { return line.rank > 0; });
    if (!told.empty()) std::tie(until_, begin_) = std::tie(told.front(), told.back());
    const auto meanwhile = [this](Test test) {
      Places places = Latest(test);
      std::erase_if(places, [this](std::size_t at) { return !IsMeanwhile(at); });
      return FromBothEnds(places);
    };
    Award(meanwhile([](const Line& line) { return IsFault(line) && line.rank == 0; }), kNearFaults);
    Award(meanwhile([](const Line& line) { return line.kind == Kind::kRole; }), kLeaders);
    for (Line& line : lines()) line.effects.clear();
    CountAbove(kEssential);
  }

  // --- a span or a trace ---

  void RankSpans() {
    const auto is_of_span = [](const Line& line) { return line.kind == Kind::kSpan || line.kind == Kind::kMessage; };
    Places way = FromBothEnds(Latest([&](const Line& line) {
      return (is_of_span(line) && line.detail == Detail::kNone) || line.detail == Detail::kExport;
    }));
    Prefer(way, [&](const Line& line) { return IsBlamed(line); });
    Prefer(way, IsLoss);
    Prefer(way, [](const Line& line) { return line.is_heard; });
    Award(way, kSpans);
    if (story().has_way) Require(Latest([](const Line& line) { return line.is_heard; }), kProof);
    for (const std::size_t at : way) {
      if (IsLoss(lines()[at])) blamed_.insert(lines()[at].lanes.begin(), lines()[at].lanes.end());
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
    Places inside = Latest([](const Line& line) { return line.detail == Detail::kInside; });
    Prefer(inside, [&](const Line& line) { return IsBlamed(line); });
    Award(inside, kInside);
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
    Require(proof, kProof);
    for (const std::size_t at : Latest([](const Line& line) { return line.kind == Kind::kRequest && line.sequel; })) {
      if (lines()[*lines()[at].sequel].proves && !std::exchange(lines()[at].proves, true)) Award({at}, kProof);
    }
    if (!proof.empty() && IsOfClient(lines()[proof.front()])) Award(About({proof.front()}), kLastRequest);
    Award(About(proof), kSameTopic);
    const Places heard = LastHeard();
    const bool names_facts = std::ranges::count_if(named_, [&](std::size_t at) { return lines()[at].is_heard; }) > 1;
    if (names_facts) beside_named_ = heard;
    if (!names_facts) Award(heard, kHeard);
    const std::size_t followed = names_facts ? 0 : 3;
    Award(About({heard.begin(), heard.begin() + static_cast<std::ptrdiff_t>(std::min(heard.size(), followed))}),
          kRelated);
    if (proof.empty() && ending_.is_violation)
      Award(Latest([](const Line& line) { return line.kind == Kind::kRequest; }), kService);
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

  // --- steps ---

  void RankSteps() {
    const Places proof = Latest([](const Line& line) { return line.proves && line.kind != Kind::kRequest; });
    story().trace ? SuspectByLosses() : SuspectByProof(proof);
    Places facts = Latest([&](const Line& line) {
      return line.rank > 0 && !line.is_step && line.kind != Kind::kRequest && (!story().trace || IsSuspect(line));
    });
    SortBy(facts, [](const Line& line) { return -line.rank; });
    const Places last = !proof.empty() ? lines()[proof.front()].causes : Steps([&](const Line& line) {
      return line.event == ending_.event && !suspects_.empty() && IsSuspect(line);
    });
    Award(ChainTo(last), kChain);
    if (!last.empty() && !story().trace) lines()[last.front()].tells_effects = true;
    has_proof_ = !proof.empty();
    if (!proof.empty() && !last.empty()) Award(QuorumOf(last.front()), kQuorum);
    if (ending_.is_stall || (proof.empty() && ending_.is_violation)) RankStuckNodes();
    Award(LastChanges(last), kLastChanges);
    Award(CausesOf(facts), story().trace ? kChain : kCauses);
    if (!story().trace)
      Award(LastOfEachType([&](const Line& line) { return proof.empty() || IsInPast(line); }), kMessages);
  }

  // A client that gets a wrong result is not to blame, but its server may be.
  void SuspectByProof(const Places& proof) {
    if (proof.empty()) return;
    steps_end_ = proof.front();
    if (const std::optional<Lane> server = lines()[proof.front()].peer) suspects_.insert(*server);
  }
  // Lost records explain the loss of a span, unless the story goes on after the restart.
  void SuspectByLosses() {
    const Places last = Steps([&](const Line& line) { return line.event == ending_.event; });
    if (suspects_.empty()) suspects_ = blamed_;
    if (suspects_.empty() && !last.empty())
      suspects_.insert(lines()[last.front()].lanes.begin(), lines()[last.front()].lanes.end());
    const Places own = Latest([&](const Line& line) { return line.rank > 0 && IsSuspect(line); });
    if (!own.empty() && IsLoss(lines()[own.front()]) && !ending_.is_at_node) steps_end_ = own.front();
    const Places steps = Steps([&](const Line& line) { return IsSuspect(line); });
    const auto loses_records = [&](const Line& line) { return line.kind == Kind::kLoss && IsSuspect(line); };
    if (!steps.empty() && lines()[steps.front()].kind == Kind::kStart && !Latest(loses_records).empty())
      suspects_.clear();
  }

  [[nodiscard]] Places Steps(Test test) const {
    return Latest([&](const Line& line) { return line.is_step && !IsOtherRequest(line) && test(line); }, 0, steps_end_);
  }
  // A busy node has many, and each changes its fields. Those that matter are named, or are the causes of chosen facts.
  [[nodiscard]] bool IsOtherRequest(const Line& line) const {
    return has_proof_ && line.is_step && line.peer >= story().nodes;
  }
  [[nodiscard]] Places CausesOf(const Places& places) const {
    Places causes;
    for (const std::size_t at : places) {
      if (!lines()[at].causes.empty()) AddIfNew(lines()[at].causes.front(), causes);
    }
    return causes;
  }

  // A decision may rest on several votes or replies, and any of them may be wrong. Their senders' steps follow them.
  [[nodiscard]] Places QuorumOf(std::size_t at) const {
    constexpr std::size_t kMostReplies = 3;
    const Line& last = lines()[at];
    Places replies = Steps([&](const Line& line) {
      return line.event < last.event && line.lanes == last.lanes && !line.type.empty() && line.type == last.type &&
             std::ranges::find_first_of(line.fields, last.fields) != line.fields.end();
    });
    replies.resize(std::min(replies.size(), kMostReplies));
    for (const std::size_t cause : CausesOf(replies)) AddIfNew(cause, replies);
    return replies;
  }

  // A sync may release the outputs of several steps. The chain has a few of those, and goes on from the likeliest.
  [[nodiscard]] Places ChainTo(Places steps) const {
    constexpr std::size_t kMostCandidates = 3, kLongest = 6;
    steps.resize(std::min(steps.size(), kMostCandidates));
    if (steps.empty() || story().trace) return steps;
    for (std::size_t at = steps.front(); steps.size() < kLongest && !lines()[at].causes.empty();)
      steps.push_back(at = lines()[at].causes.front());
    return steps;
  }

  // A step often reads the fields that it changes, so those of the last steps come first.
  [[nodiscard]] Places LastChanges(const Places& last) const {
    std::set<std::uint32_t> read;
    for (const std::size_t at : last) read.insert(lines()[at].fields.begin(), lines()[at].fields.end());
    std::map<std::pair<Lane, std::uint32_t>, Places> changes;
    const auto counts = [&](const Line& line) { return IsSuspect(line) && !IsOtherRequest(line); };
    for (const std::size_t at : Latest(counts, 0, last.empty() ? steps_end_ : last.front())) {
      for (const std::uint32_t field : lines()[at].fields) changes[{lines()[at].lanes.front(), field}].push_back(at);
    }
    std::set<std::pair<bool, std::size_t>, std::greater<>> order;
    for (const auto& [key, steps] : changes) order.emplace(read.contains(key.second), steps.front());
    Places places;
    for (const auto& [is_read, at] : order) AddIfNew(at, places);
    return places;
  }

  void RankStuckNodes() {
    Places states = Latest([](const Line& line) { return line.detail == Detail::kFinalState; });
    if (!ending_.is_stall && std::ranges::none_of(states, [&](std::size_t at) { return IsSuspect(lines()[at]); }))
      states.clear();
    const Places leaders = Latest([](const Line& line) { return line.detail == Detail::kLeads; });
    Prefer(states, [&](const Line& line) { return !leaders.empty() && line.lanes == lines()[leaders.front()].lanes; });
    Prefer(states, [&](const Line& line) { return IsSuspect(line); });
    if (!states.empty())
      Award(LastOfEachType([&](const Line& line) { return line.peer && suspects_.contains(*line.peer); }), kPeerSteps);
    states.resize(std::min(states.size(), kMostNamed));
    ending_.is_stall ? Require(states, kFinalStates) : Award(states, kFinalStates);
    Award(LastOfEachType([&](const Line& line) { return IsSuspect(line); }), kOwnSteps);
  }

  // Steps are alike if a node handles the same type of message, or the same timer, with the same kinds of effects.
  // Each kind of step gets a line before any gets a second.
  [[nodiscard]] Places LastOfEachType(Test test) const {
    constexpr std::size_t kMostAlike = 3;
    std::map<std::tuple<std::string_view, Lane, std::vector<std::uint32_t>, std::vector<Topic>>, std::size_t> turns;
    std::array<Places, kMostAlike> rounds;
    for (const std::size_t at : Steps(test)) {
      const Line& line = lines()[at];
      const std::string_view type = line.type.empty() && !line.peer ? std::string_view(line.text) : line.type;
      const std::size_t turn = turns[{type, line.lanes.front(), line.fields, line.topics}]++;
      if (turn < kMostAlike) rounds.at(turn).push_back(at);
    }
    Places steps;
    for (const Places& round : rounds) steps.insert(steps.end(), round.begin(), round.end());
    return steps;
  }

  // A node restarts from its last checkpoint, so a field that the checkpoint lacks is lost there.
  void RankCheckpoints() {
    std::set<std::pair<Lane, std::string_view>> known;
    Places last;
    for (const std::size_t at : Latest([&](const Line& line) { return IsSuspect(line); })) {
      const Line& line = lines()[at];
      if (line.kind == Kind::kStop) std::erase_if(known, [&](const auto& key) { return IsAt(line, key.first); });
      if (line.detail == Detail::kCheckpoint && known.emplace(line.lanes.front(), line.type).second) last.push_back(at);
    }
    // They matter most if the node has restarted from one.
    const auto is_restored = [&](std::size_t at) {
      return lines()[at].kind == Kind::kFact && !lines()[at].causes.empty() &&
             lines()[lines()[at].causes.front()].kind == Kind::kStart;
    };
    Award(last, std::ranges::any_of(last, is_restored) ? kRestored : kCheckpoints);
  }

  static void AddIfNew(std::size_t at, Places& places) {
    if (std::ranges::count(places, at) == 0) places.push_back(at);
  }
  [[nodiscard]] bool IsInPast(const Line& line) const { return std::ranges::binary_search(ending_.past, line.event); }
  [[nodiscard]] bool IsSuspect(const Line& line) const {
    if (suspects_.empty()) return !story().trace;
    return std::ranges::any_of(line.lanes, [&](Lane lane) { return suspects_.contains(lane); });
  }

  // The log of the chosen steps, and their fault points. Each other point gets its last line.
  void RankOwnLines() {
    constexpr std::size_t kMostOfStep = 2;
    const auto is_own = [](const Line& line) { return line.kind == Kind::kLog || line.detail == Detail::kFaultPoint; };
    std::map<std::uint64_t, std::pair<int, std::size_t>> steps;  // by event: its best rank, and its own lines so far
    for (const std::size_t at : Latest([](const Line& line) { return line.rank > 0; }))
      steps[lines()[at].event].first = std::max(steps[lines()[at].event].first, lines()[at].rank);
    std::set<std::string_view> told;
    Places points;
    for (const std::size_t at : Latest(is_own)) {
      const auto step = steps.find(lines()[at].event);
      if (step == steps.end() || ++step->second.second > kMostOfStep) continue;
      Raise(at, step->second.first - 1);
      if (lines()[at].detail == Detail::kFaultPoint && told.insert(lines()[at].type).second) points.push_back(at);
    }
    for (const std::size_t at : Latest([](const Line& line) { return line.detail == Detail::kFaultPoint; })) {
      if (told.insert(lines()[at].type).second) points.push_back(at);
    }
    Award(points, kNearFaults);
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
      return line.kind == Kind::kData && line.rank == 0 && !is_between_others &&
             (line.detail != Detail::kCut || story().trace);
    });
    if (story().trace && blamed_.empty()) return;
    std::erase_if(lost, [&](std::size_t at) { return at > until_; });
    Prefer(lost, [&](const Line& line) { return blamed_.contains(*line.peer); });
    Award(lost, kLostPackets);
    if (!story().trace) Award(CausesOf(lost), kLostPackets);
  }

  static bool IsOfClient(const Line& line) { return line.kind == Kind::kRequest || line.kind == Kind::kResult; }
  [[nodiscard]] bool IsBlamed(const Line& line) const {
    return std::ranges::any_of(line.lanes, [&](Lane lane) { return blamed_.contains(lane); });
  }

  const Ending& ending_;
  Places named_;         // by the verdict
  Places beside_named_;  // they get their ranks after the steps, so that they bring none
  bool has_proof_ = false;
  std::set<Lane> blamed_, involved_;
  std::set<Lane> suspects_;                          // whose steps are told
  std::size_t steps_end_ = SIZE_MAX;                 // later steps cannot have caused the violation
  std::size_t begin_ = SIZE_MAX, until_ = SIZE_MAX;  // the subject's first and last lines
};

}  // namespace
}  // namespace protocol_ranks

void RankFacts(Story& story, const std::vector<Lane>& blamed, const Ending& ending) {
  protocol_ranks::FactRanker(story, blamed, ending).RankAll();
}

}  // namespace tools::story
