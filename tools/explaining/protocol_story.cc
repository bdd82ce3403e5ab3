// Joins an observer's lines with those of the timeline: faults, crashes, leaders, requests and messages.
#include "tools/explaining/protocol_story.h"

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "invariants/invariant.h"
#include "tools/experiments/names.h"
#include "tools/explaining/delivery_marks.h"
#include "tools/explaining/line_reader.h"
#include "tools/support/number_text.h"

namespace tools::story {
namespace {

constexpr std::size_t kLinesOfProtocols = 21;
constexpr std::size_t kMostMessages = 300;           // the last of the causal past
constexpr std::uint64_t kEventsWithDetails = 2'000;  // the last, for lost packets and facts without words

class ProtocolReader : LineReader {
 public:
  ProtocolReader(const sim::Plan& plan, const sim::Report& report, Story notes, const Ending& ending)
      : LineReader(report), plan_(plan), ending_(ending), notes_(std::move(notes.lines)) {
    story().nodes = timeline().nodes;
    story().programs.resize(timeline().nodes + timeline().clients);
    story().subject = std::move(notes.subject);
    story().trace = std::move(notes.trace);
    story().most_explained = kLinesOfProtocols;
    const std::uint64_t last = ending.event;
    const auto first = std::ranges::find(notes_, Kind::kSpan, &Line::kind);
    first_detail_ = first != notes_.end() ? first->event : last - std::min(last, kEventsWithDetails);
    if (ending.past.size() > kMostMessages) first_message_ = ending.past[ending.past.size() - kMostMessages];
    if (const auto* invariant = report.violation ? invariants::Find(report.violation->monitor) : nullptr) {
      const std::unique_ptr<invariants::Monitor> monitor = invariant->make();
      for (const invariants::FactTag tag : monitor->Facts()) heard_.insert(monitor->NameOf(tag));
    }
    GroupLostPackets();
  }

  Story Read() {
    const std::uint64_t last = std::min<std::uint64_t>(ending_.event, timeline().events.size() - 1);
    for (std::uint64_t number = 0; number <= last; ++number) {
      BeginEvent(number);
      restarted_.clear();
      for (const sim::Entry& entry : timeline().events[number].entries) ReadEntry(entry);
      AddLostRecords();
      for (; note_ < notes_.size() && notes_[note_].event <= number; ++note_) ReadNote(std::move(notes_[note_]));
      ReadRoles();
      for (auto [lost, end] = lost_.equal_range(number); lost != end; ++lost) Add(std::move(lost->second));
    }
    return std::move(story());
  }

 private:
  using Of = sim::Entry::Kind;
  using Fate = sim::Timeline::Fate;

  void ReadEntry(const sim::Entry& entry) {
    const Lane node = core::Number(entry.node);
    switch (entry.kind) {
      case Of::kRunStarts:
        for (Lane lane = 0; lane < story().nodes; ++lane)
          AddStartOrStop(lane, {.kind = Kind::kStart, .text = "starts"});
        return;
      case Of::kRestarts:
        restarted_.insert(node);
        return AddStartOrStop(node, {.kind = Kind::kStart, .text = "restarts"});
      case Of::kCrashes:
      case Of::kIsDown:
        AddStartOrStop(node, {.kind = Kind::kStop, .text = "crashes"});
        return CountRecords(entry);
      case Of::kFileKeeps:
        return CountRecords(entry);
      case Of::kStops:
        return AddStartOrStop(node, {.kind = Kind::kStop, .text = "stops"});
      case Of::kHalts:
        return AddStartOrStop(node, {.kind = Kind::kStop, .text = "halts for good", .failed = true});
      case Of::kGetsEmptyDisk:
      case Of::kCannotRead:
      case Of::kSyncFails:
      case Of::kFileSyncFails:
      case Of::kOrder:
      case Of::kRevised:
        Add(Kind::kFault, {node}, Named(sim::WordsOf(entry))).detail = Detail::kInstant;
        return;
      case Of::kAsks:
      case Of::kReply:
      case Of::kTimesOut:
        return ReadClient(entry);
      case Of::kMessage:
      case Of::kTimer:
      case Of::kFact:
        return ReadDetail(entry);
      default:
        return;
    }
  }

  // --- disks ---

  void CountRecords(const sim::Entry& entry) {
    if (entry.count == entry.total) return;
    losers_.insert(core::Number(entry.node));
    lost_records_ += entry.total - entry.count;
    records_ += entry.total;
  }
  void AddLostRecords() {
    if (losers_.empty()) return;
    const std::string text = absl::StrCat("loses ", Grouped(lost_records_), " of ", Count(records_, "written record"));
    Line& line = Add(Kind::kLoss, {losers_.begin(), losers_.end()}, text);
    if (!plan_.disk.sync) line.remark = "with cluster.disk.no_sync, no answer had waited for the disk";
    if (plan_.disk.write_back.count() > 0)
      line.remark = "with cluster.disk.write_back, no answer had waited for the disk";
    losers_.clear();
    lost_records_ = records_ = 0;
  }

  // --- clients ---

  void ReadClient(const sim::Entry& entry) {
    const Lane client = story().nodes + core::Number(entry.request.client), server = core::Number(entry.node);
    if (entry.kind == Of::kAsks) {
      open_[client] = {story().lines.size(), entry.request.sequence};
      Add(Kind::kRequest, {client}, absl::StrCat("asks ", story().NameOf(server), ": ", Named(entry.content))).peer =
          server;
      return;
    }
    const auto open = open_.find(client);
    if (open == open_.end() || (entry.kind == Of::kReply && open->second.second != entry.request.sequence)) return;
    story().lines[open->second.first].sequel = story().lines.size();
    Line& line = Add(Kind::kResult, {client}, entry.kind == Of::kReply ? "gets " + Named(entry.content) : "times out");
    line.failed = entry.kind == Of::kTimesOut;
    if (entry.kind == Of::kReply) line.peer = server;
    open_.erase(open);
  }

  // A protocol that describes its requests as reads and writes has better words for them.
  void Describe(Line note) {
    const Lane client = note.lanes.front();
    const auto own = std::find_if(story().lines.begin() + static_cast<std::ptrdiff_t>(first_of_event()),
                                  story().lines.end(), [&](const Line& line) { return line.kind == note.kind; });
    if (own == story().lines.end()) return;
    if (note.kind == Kind::kRequest) {
      own->text = note.text + " at " + story().NameOf(*own->peer);
      std::tie(own->detail, own->key, own->value) = std::tie(note.detail, note.key, note.value);
      reads_[client] = note.detail == Detail::kRead;
    } else if (!own->failed) {
      own->text = note.failed ? "is refused" : reads_[client] ? "gets " + note.text : "gets ok";
      own->failed = note.failed;
    }
    own->topics = std::move(note.topics);
    own->proves = note.proves;
  }

  // --- the observer's lines ---

  void ReadNote(Line note) {
    if (note.kind == Kind::kRequest || note.kind == Kind::kResult) return Describe(std::move(note));
    const Lane node = note.lanes.front();
    if (note.detail == Detail::kLeads) leaders_.insert(node);
    if (note.type == core::TypeName<facts::EpochEntered>() && !restarted_.contains(node)) StepDown(node);
    if (note.text.empty()) return;
    const sim::Entry& cause = timeline().events[event()].entries.front();
    if (note.kind == Kind::kMessage && cause.kind == Of::kMessage) {
      if (cause.peer == cause.node) return;
      note.peer = core::Number(cause.peer);
      note.text += " from " + story().NameOf(*note.peer);
      if (std::max(node, *note.peer) < plan_.nodes) note.detail = Detail::kReplica;
    }
    if (!story().trace) note.text = Named(note.text);
    if (note.kind == Kind::kFact && restarted_.contains(node)) {
      note.detail = Detail::kRecovered;
      note.remark = "from its disk";
    }
    const core::Duration time = note.time;  // at the end of the run, it is later than the last event
    Add(std::move(note)).time = time;
  }

  // A leader steps down when it enters a later term, or leaves the state of that name.
  void ReadRoles() {
    for (; state_ < timeline().states.size() && timeline().states[state_].event == event(); ++state_) {
      const auto& [number, node, name] = timeline().states[state_];
      if (name == "down" || name == "halted") leaders_.erase(node);
      if (name != "paused" && std::exchange(states_[node], name) == "leader" && name != "leader") StepDown(node);
    }
  }
  void StepDown(Lane node) {
    if (leaders_.erase(node) > 0) Add(Kind::kRole, {node}, "steps down as the leader");
  }

  // --- messages, timers, and facts without words ---

  void ReadDetail(const sim::Entry& entry) {
    if (story().trace || event() < first_detail_) return;
    const Lane node = core::Number(entry.node);
    if (entry.kind == Of::kFact) {
      const bool is_heard = ending_.is_asked_for ? event() == ending_.event : heard_.contains(entry.type);
      if (!is_heard || event() == 0 || IsNoted(entry.type)) return;
      const std::size_t subject = core::Text(entry.node).size() + 1;
      Line& line = Add(Kind::kFact, {node}, Named(sim::WordsOf(entry).substr(subject)));
      line.type = entry.type;
      line.is_heard = true;
    } else if (entry.kind == Of::kTimer && event() == ending_.event && !ending_.past.empty()) {
      Add(Kind::kMessage, {node}, "handles its timer " + Named(entry.content));
    } else if (entry.kind == Of::kMessage && event() >= first_message_ &&
               std::ranges::binary_search(ending_.past, event())) {
      const Lane sender = core::Number(entry.peer);
      Line& line = Add(Kind::kMessage, {node}, "hears from " + story().NameOf(sender) + ": " + Named(entry.content));
      if (sender != node) line.peer = sender;
      line.type = entry.type;
      line.remark = MarksOfEvent();
    }
  }

  std::string MarksOfEvent() {
    if (!marks_) marks_ = MarkDeliveries(timeline());
    const auto marks = marks_->find(event());
    if (marks == marks_->end()) return "";
    if (marks->second.duplicate_of != 0) return "a duplicate";
    if (marks->second.slow) return "late: sent " + Rounded(marks->second.delay) + " earlier";
    return marks->second.before_sync ? "sent before a sync" : "";
  }

  // One line for each link and fate, at its first packet. The line of a stop says enough about a dead receiver.
  void GroupLostPackets() {
    std::map<std::tuple<Lane, Lane, Fate>, std::vector<const sim::Timeline::Packet*>> groups;
    for (const sim::Timeline::Packet& packet : timeline().packets) {
      const bool is_lost =
          packet.fate != Fate::kDelivered && packet.fate != Fate::kInFlight && packet.fate != Fate::kDead;
      if (is_lost && packet.sent >= first_detail_ && packet.sent <= ending_.event)
        groups[{packet.from, packet.to, packet.fate}].push_back(&packet);
    }
    for (const auto& [link, packets] : groups) {
      const sim::Timeline::Packet& first = *packets.front();
      Line line{.kind = Kind::kData, .lanes = {first.from}, .failed = true, .peer = first.to};
      line.text = "sends " + story().NameOf(first.to) + " " +
                  (packets.size() == 1 && !story().trace ? Named(first.text) : Count(packets.size(), "message"));
      line.remark = sim::Timeline::kFateNames[static_cast<std::size_t>(first.fate)];
      if (packets.size() > 1) line.remark += ", until " + Rounded(timeline().events[packets.back()->sent].time);
      if (first.fate == Fate::kCut) line.detail = Detail::kCut;
      lost_.emplace(first.sent, std::move(line));
    }
  }

  [[nodiscard]] std::string Named(const std::string& text) const { return WithNodeNames(text, story().names); }

  const sim::Plan& plan_;
  const Ending& ending_;
  std::vector<Line> notes_;
  std::size_t note_ = 0, state_ = 0;                    // the first that are unread
  std::uint64_t first_detail_ = 0, first_message_ = 0;  // events
  std::set<std::string_view> heard_;                    // by the violated invariant
  std::multimap<std::uint64_t, Line> lost_;             // by event
  std::optional<std::map<std::uint64_t, DeliveryMarks>> marks_;
  std::map<Lane, std::pair<std::size_t, std::uint64_t>> open_;  // each client's request: its line and its number
  std::map<Lane, bool> reads_;                                  // whether it is a read
  std::set<Lane> leaders_;
  std::map<Lane, std::string> states_;
  std::set<Lane> restarted_, losers_;  // in this event
  std::uint64_t lost_records_ = 0, records_ = 0;
};

}  // namespace

Story Narrate(const sim::Plan& plan, const sim::Report& report, Story notes, const Ending& ending,
              const consistency::History& history, const std::optional<consistency::Counterexample>& seen) {
  Story story = ProtocolReader(plan, report, std::move(notes), ending).Read();
  Conclude(story, ending.event, report, history, seen);
  std::vector<Lane> blamed;
  if (ending.is_asked_for) {
    blamed = report.timeline->events[ending.event].places;
  } else if (ending.is_violation) {
    if (report.violation->node) blamed.push_back(core::Number(*report.violation->node));
    for (const core::NodeId node : report.violation->details.nodes) blamed.push_back(core::Number(node));
  }
  RankFacts(story, blamed, ending);
  return story;
}

}  // namespace tools::story
