// The rules that rank the lines of programs. None of them knows a particular server.
#include <algorithm>
#include <map>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "tools/findings/log_lines.h"
#include "tools/programs/story/program_story.h"
#include "tools/reports/explaining/fact_lines.h"
#include "tools/reports/explaining/ranking.h"

namespace tools::story {
namespace {

using programs::Alarm;
using programs::AlarmOf;
using programs::IsIndented;

constexpr Scores kProof{100, 4};          // the requests that show the violation
constexpr Scores kLastEvent{100, 25};     // a failure or an announcement at the violation
constexpr Scores kEntries{99, 3};         // facts about the entries that the violation names
constexpr Scores kHeard{93, 6};           // each node's last facts that the violated invariant listens to
constexpr Scores kTerms{90, 5};           // facts about the terms that the violation names
constexpr Scores kEarlierEntries{85, 6};  // just before the named ones, where two logs may have parted
constexpr Scores kCompactions{88, 8};     // each node's last, and its last snapshot
constexpr Scores kFinalStates{97, 2};     // of a stall
constexpr Scores kFaults{96, 12};         // and the ends of processes
constexpr Scores kStalls{97, 2};          // that remain after shrinking
constexpr Scores kLostProof{94, 16};      // lost writes during the proof, with their unfinished syncs
constexpr Scores kLosses{92, 16};         // in power failures
constexpr Scores kLastWords{95, 55};      // of a process that fails
constexpr Scores kLostWrites{86, 20};     // other lost writes
constexpr Scores kFailedSyncs{84, 30};    // or lying ones
constexpr Scores kAlarms{82, 14};         // new log lines with alarming words
constexpr Scores kLeaders{80, 14};        // elected or deposed
constexpr Scores kService{78, 20};        // without a proof: the last success, and the errors after it
constexpr Scores kNamed{74, 15};          // lines with an identifier that the violation names
constexpr Scores kDiscarded{64, 20};      // later operations on the files of the proof or of a loss
constexpr Scores kStorage{58, 9};         // writes and syncs during the proof
constexpr Scores kLostData{56, 30};       // packets lost during the proof
constexpr Scores kNews{50, 9};            // other new log lines
constexpr Scores kBeforeStop{48, 16};     // a node's last file operation
constexpr Scores kExchange{40, 10};       // the data of the proof
constexpr Scores kBrokenLinks{30, 15};    // refused and reset connections

bool Has(std::string_view text, std::string_view part) { return text.find(part) != std::string_view::npos; }
bool IsStorage(const Line& line) { return !line.file.empty() && line.kind != Kind::kLoss; }

std::string_view NameIn(std::string_view path) { return path.substr(path.rfind('/') + 1); }
// The name that the line's file has afterwards.
std::string_view NameAfter(const Line& line) { return NameIn(line.new_name.empty() ? line.file : line.new_name); }

bool IsLegible(std::string_view data) {
  return 4 * static_cast<std::size_t>(std::ranges::count(data, '.')) < data.size();
}

// The numbers after this noun in a violation's sentence: "n1 has the entry 17 of term 3".
std::vector<std::uint64_t> NumbersAfter(std::string_view noun, std::string_view sentence) {
  const std::vector<std::string> words = absl::StrSplit(std::string(sentence), absl::ByAnyChar(" ,;"));
  std::vector<std::uint64_t> numbers;
  for (std::size_t i = 1; i < words.size(); ++i) {
    if (std::uint64_t number = 0; words[i - 1] == noun && absl::SimpleAtoi(words[i], &number))
      numbers.push_back(number);
  }
  return numbers;
}

class ProgramRanker : Ranking {
 public:
  explicit ProgramRanker(Story& told) : Ranking(told), violation_(told.violation) {}

  void RankAll() {
    FindFailure();
    RankAnnouncements();
    Require(Latest([](const Line& line) { return line.detail == Detail::kFinalState; }), kFinalStates);
    RankRequests();
    RankFaults();
    Ranking::Award(Latest([](const Line& line) { return line.detail == Detail::kStall; }), kStalls);
    RankLogs();
    RankLosses();
    RankLostWrites();
    RankStorage();
    RankRoles();
    if (!is_of_facts_) RankTraffic();
    RankViolation();
    CountAbove(kExchange.first);
  }

 private:
  // If the violation blames a failed process, the story is about that node, up to the first of its failures in a row.
  void FindFailure() {
    const core::Details& details = story().details;
    const auto is_blamed = [&](Lane lane) { return std::ranges::count(details.nodes, core::NodeId{lane}) > 0; };
    for (const std::size_t at : Latest([&](const Line& line) {
           return line.kind == Kind::kStop && std::ranges::any_of(line.lanes, is_blamed);
         })) {
      if (!lines()[at].failed || lines()[at].exit_status != details.exit_status) return;
      failed_ = lines()[at].lanes.front();
      EndBefore(at + 1);
    }
  }

  void RankRequests() {
    proof_ = FindProof();
    Award(proof_, kProof);
    if (proof_.empty() && !failed_ && !is_of_facts_) RankService();
  }

  void RankAnnouncements() {
    std::map<std::pair<Lane, std::string_view>, int> turns;
    Places heard = Latest([&](const Line& line) {
      return line.is_heard && turns[{line.lanes.front(), line.type}]++ < 2;
    });
    is_of_facts_ = !heard.empty();
    if (!is_of_facts_) return;
    RequireVerdict(lines()[end() - 1].event);
    std::set<std::pair<Lane, std::string_view>> compacted;
    Award(Latest([&](const Line& line) {
            return line.detail == Detail::kCheckpoint && Has(violation_, story().NameOf(line.lanes.front())) &&
                   compacted.emplace(line.lanes.front(), line.type).second;
          }),
          kCompactions);
    const auto about = [&](const std::set<Topic>& topics) {
      std::set<std::pair<Lane, std::string_view>> said;
      Places places = Latest([&](const Line& line) {
        return !line.topics.empty() && topics.contains(line.topics.front()) &&
               said.emplace(line.lanes.front(), line.text).second;
      });
      Prefer(places, [](const Line& line) { return line.is_heard; });
      return places;
    };
    std::set<Topic> named, before, terms;
    for (const std::uint64_t index : NumbersAfter("entry", violation_)) {
      named.insert(TopicOf(core::Index{index}));
      before.insert(TopicOf(core::Index{index - 1}));
    }
    for (const std::uint64_t term : NumbersAfter("term", violation_)) terms.insert(TopicOf(core::Epoch{term}));
    const Places entries = about(named);
    Award(entries, kEntries);
    Award(about(before), kEarlierEntries);
    Award(about(terms), kTerms);
    Prefer(heard, [&](const Line& line) { return Has(violation_, story().NameOf(line.lanes.front())); });
    Award(heard, entries.empty() ? kHeard : kNews);
  }

  void RankService() {
    Places shown;
    AddFirst(Latest([&](const Line& line) { return story().Succeeds(line) && line.detail != Detail::kRead; }), shown);
    const std::size_t from = shown.empty() ? 0 : shown.front();
    std::set<std::string_view> errors;
    const auto fails_anew = [&](const Line& line) {
      return line.kind == Kind::kRequest && line.sequel && lines()[*line.sequel].failed &&
             errors.insert(lines()[*line.sequel].text).second;
    };
    for (const std::size_t request : Latest(fails_anew, from, end())) shown.push_back(request);
    Award(shown, kService);
  }

  void RankFaults() {
    Places faults = Nearest(Latest(IsFault));
    if (!proof_.empty()) Prefer(faults, [&](const Line& line) { return line.sequel.value_or(end()) > proof_.back(); });
    Prefer(faults, [](const Line& line) { return !line.failed; });
    Award(faults, kFaults);
    Places before;
    for (const std::size_t at : faults) {
      const Line& stop = lines()[at];
      if (stop.kind != Kind::kStop || stop.rank == 0) continue;
      const auto is_recent = [&](const Line& line) {
        return IsStorage(line) && IsAt(stop, line.lanes.front()) &&
               stop.time - line.time < std::chrono::milliseconds(20);
      };
      AddFirst(Latest(is_recent, 0, at), before);
    }
    Award(before, kBeforeStop);
  }

  // A line is new if it has words that no earlier line had. Lines before the first fault are normal.
  void RankLogs() {
    const Places faults = Latest(IsFault);
    const std::size_t normal = faults.empty() ? end() / 2 : faults.back();
    std::set<std::string_view> known;
    Places news, alarms;
    for (std::size_t at = 0; at < end(); ++at) {
      const Line& line = lines()[at];
      if (line.kind != Kind::kLog || IsIndented(line.log)) continue;
      const std::size_t before = known.size();
      for (const std::string_view word : programs::FixedWordsOf(line.log)) known.insert(word);
      if (at < normal || known.size() == before) continue;
      if (AlarmOf(line.log) != Alarm::kNone) {
        alarms.push_back(at);
      } else if (news.empty() || line.time - lines()[news.back()].time > std::chrono::milliseconds(50)) {
        news.push_back(at);  // the first of a burst
      }
    }
    alarms_ = WorstFirst(Nearest(alarms));
    Award(alarms_, kAlarms);
    Award(Nearest(news), kNews);
  }

  void RankLosses() {
    std::set<std::string_view> written, distinct;
    for (const std::size_t at : Latest([&](const Line& line) { return IsDuringWrite(line); }))
      written.insert(NameAfter(lines()[at]));
    Places losses = Nearest(Latest([](const Line& line) { return line.kind == Kind::kLoss; }));
    std::erase_if(losses,
                  [&](std::size_t at) { return !lines()[at].bytes && !distinct.insert(lines()[at].text).second; });
    Prefer(losses, [](const Line& line) { return line.bytes.has_value(); });
    // The program cared enough for these bytes to begin a sync.
    Prefer(losses, [](const Line& line) { return line.detail == Detail::kUnfinishedSync; });
    Prefer(losses, [&](const Line& line) { return written.contains(NameAfter(line)) || IsInAlarm(line.file); });
    Award(losses, kLosses);
  }

  // One for each loss: those of the proof, or else the last.
  void RankLostWrites() {
    const auto is_lost = [](const Line& line) { return line.kind == Kind::kWrite && line.failed; };
    Places writes = Latest([&](const Line& line) { return is_lost(line) && IsDuringWrite(line); });
    const bool of_proof = !writes.empty();
    if (!of_proof) writes = Latest([&](const Line& line) { return is_lost(line) && lines()[*line.sequel].rank > 0; });
    std::set<std::size_t> losses;
    std::erase_if(writes, [&](std::size_t at) { return !losses.insert(*lines()[at].sequel).second; });
    SortBy(writes, [&](const Line& line) { return -lines()[*line.sequel].rank; });
    Award(writes, of_proof ? kLostProof : kLostWrites);
    for (const std::size_t at : writes) {
      const Line& write = lines()[at];
      const Places syncs = Latest(
          [&](const Line& line) {
            return line.kind == Kind::kSync && line.lanes == write.lanes && line.file == write.file;
          },
          at, *write.sequel);
      if (!syncs.empty()) Raise(syncs.back(), write.rank);
    }
  }

  void RankStorage() {
    Award(Nearest(Latest([](const Line& line) { return line.kind == Kind::kSync && line.failed; })), kFailedSyncs);
    // The first write shows where the data went, and the last operations whether it was safe.
    Places storage =
        Latest([&](const Line& line) { return IsStorage(line) && line.kind != Kind::kSync && IsDuringWrite(line); });
    if (!storage.empty()) std::rotate(storage.begin(), storage.end() - 1, storage.end());
    Award(storage, kStorage);
    std::set<std::pair<Lane, std::string_view>> files;
    Places discards;
    for (std::size_t at = 0; at < end(); ++at) {
      const Line& line = lines()[at];
      if (line.rank > 0 && !line.file.empty() && line.bytes) files.emplace(line.lanes.front(), line.file);
      if (line.kind == Kind::kFile && files.erase({line.lanes.front(), line.file}) > 0) discards.push_back(at);
    }
    Award(Nearest(discards), kDiscarded);
  }

  void RankRoles() {
    std::set<Lane> leaders;
    Places changes;
    for (std::size_t at = 0; at < end(); ++at) {
      const Line& line = lines()[at];
      if (line.kind == Kind::kStop) std::erase_if(leaders, [&](Lane lane) { return IsAt(line, lane); });
      if (line.kind != Kind::kRole) continue;
      const Lane lane = line.lanes.front();
      if (line.detail == Detail::kLeads ? leaders.insert(lane).second : leaders.erase(lane) > 0) changes.push_back(at);
    }
    Award(Nearest(changes), kLeaders);
  }

  void RankTraffic() {
    Places exchange, lost;
    for (const std::size_t at : proof_) {
      const Lane client = lines()[at].lanes.front(), server = *lines()[at].peer;
      const auto data = [&](Lane from, Lane to) {
        const auto carries = [&](const Line& line) {
          return line.kind == Kind::kData && line.bytes && IsAt(line, from) && line.peer == to;
        };
        return Latest(carries, at, lines()[at].sequel.value_or(end()));
      };
      Places asked = data(client, server);
      SortBy(asked, [](const Line& line) { return -static_cast<std::int64_t>(line.bytes->end); });
      AddFirst(data(server, client), exchange);
      AddFirst(asked, exchange);
      if (lost.empty())
        lost = Latest(
            [&](const Line& line) { return line.packet && line.failed && IsAt(line, server) && IsDuringWrite(line); });
    }
    std::erase_if(exchange, [&](std::size_t at) { return !IsLegible(lines()[at].label); });
    Award(exchange, kExchange);
    Award(lost, kLostData);
    Award(Nearest(Latest([](const Line& line) { return line.kind == Kind::kConnection && line.failed; })),
          kBrokenLinks);
  }

  void RankViolation() {
    if (violation_.empty() || is_of_facts_) return;
    const Places last = Latest([&](const Line& line) {
      return line.event == lines()[end() - 1].event && (line.kind == Kind::kStop || line.kind == Kind::kOther);
    });
    Award(last, kLastEvent);
    const Places failures = Latest([](const Line& line) { return line.kind == Kind::kStop && line.failed; });
    if (!failures.empty() && proof_.empty()) RankLastWords(failures.front());
    constexpr std::ptrdiff_t kShortestIdentifier = 8;
    const auto is_digit = [](char letter, int /*any*/) { return absl::ascii_isxdigit(letter); };
    const auto begin = std::search_n(violation_.begin(), violation_.end(), kShortestIdentifier, 0, is_digit);
    const std::string_view name(begin, std::find_if_not(begin, violation_.end(), absl::ascii_isxdigit));
    if (name.empty() || !proof_.empty()) return;
    Award(Latest([&](const Line& line) { return line.kind != Kind::kLog && Has(line.text, name); }), kNamed);
  }

  void RankLastWords(std::size_t stop) {
    const Lane lane = lines()[stop].lanes.front();
    const Places starts =
        Latest([&](const Line& line) { return line.kind == Kind::kStart && IsAt(line, lane); }, 0, stop);
    Places words = WorstFirst(
        Latest([&](const Line& line) { return line.kind == Kind::kLog && IsAt(line, lane) && !IsIndented(line.log); },
               starts.empty() ? 0 : starts.front(), stop));
    // A stack trace may follow the message.
    if (!words.empty() && AlarmOf(lines()[words.front()].log) == Alarm::kFatal)
      std::erase_if(words, [&](std::size_t at) { return at > words.front(); });
    Award({stop}, kLastEvent);
    Award(words, kLastWords);
  }

  // --- tests ---

  // During the proof's last acknowledged write.
  [[nodiscard]] bool IsDuringWrite(const Line& line) const {
    for (const std::size_t at : proof_) {
      const Line& request = lines()[at];
      if (story().Succeeds(request) && request.detail != Detail::kRead)
        return &request < &line && &line < &lines()[*request.sequel];
    }
    return false;
  }

  [[nodiscard]] bool IsInAlarm(std::string_view file) const {
    const std::string_view name = NameIn(file);
    return std::ranges::any_of(alarms_,
                               [&](std::size_t at) { return lines()[at].rank > 0 && Has(lines()[at].log, name); });
  }

  // --- lists of candidates ---

  static void AddFirst(const Places& found, Places& to) {
    if (!found.empty()) to.push_back(found.front());
  }

  [[nodiscard]] Places WorstFirst(Places logs) const {
    SortBy(logs, [](const Line& line) { return -static_cast<int>(AlarmOf(line.log)); });
    return logs;
  }

  // In time, to a request of the proof or to the end.
  [[nodiscard]] Places Nearest(Places places) const {
    SortBy(places, [&](const Line& line) {
      const core::Duration until = line.sequel && IsFault(line) ? lines()[*line.sequel].time : line.time;
      core::Duration least = lines()[end() - 1].time - until;
      for (const std::size_t at : proof_)
        least = std::min(least, std::max(line.time - lines()[at].time, lines()[at].time - until));
      return least.count();
    });
    return places;
  }

  // The story of a failed process leaves the other nodes out.
  void Award(Places places, Scores scores) {
    std::erase_if(places,
                  [&](std::size_t at) { return failed_ && !IsAt(lines()[at], *failed_) && !IsFault(lines()[at]); });
    Ranking::Award(places, scores);
  }

  std::string_view violation_;
  Places proof_;  // requests, the latest first
  Places alarms_;
  std::optional<Lane> failed_;
  bool is_of_facts_ = false;  // the violated invariant judges the programs' announcements
};

}  // namespace

void Rank(Story& story) { ProgramRanker(story).RankAll(); }

}  // namespace tools::story
