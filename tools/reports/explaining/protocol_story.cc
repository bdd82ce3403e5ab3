// Joins an observer's lines with those of the timeline: faults, crashes, leaders, requests and messages.
#include "tools/reports/explaining/protocol_story.h"

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "invariants/invariant.h"
#include "protocols/core/facts/tier_facts.h"
#include "tools/binding/availability.h"
#include "tools/reports/explaining/brief_messages.h"
#include "tools/reports/explaining/delivery_marks.h"
#include "tools/reports/explaining/line_reader.h"
#include "tools/reports/explaining/outage_lines.h"
#include "tools/reports/explaining/step_lines.h"
#include "tools/reports/explaining/verdict_names.h"
#include "tools/running/names.h"
#include "tools/support/number_text.h"

namespace tools::story {
namespace {

constexpr std::size_t kLinesOfProtocols = 17;

std::uint64_t FirstStepOf(const Ending& ending) { return ending.event - std::min(ending.event, kEventsWithSteps); }

class ProtocolReader : LineReader {
 public:
  ProtocolReader(const sim::Plan& plan, const sim::Report& report, Story notes, const Ending& ending,
                 const std::optional<ToldOutage>& outage)
      : LineReader(report),
        plan_(plan),
        ending_(ending),
        outage_(outage.value_or(ToldOutage{})),
        notes_(std::move(notes.lines)) {
    story().nodes = timeline().nodes;
    story().programs.resize(timeline().nodes + timeline().clients);
    story().subject = std::move(notes.subject);
    story().trace = std::move(notes.trace);
    story().has_way = notes.has_way;
    story().most_explained = notes.has_way ? kUsualLines : kLinesOfProtocols;
    if (const auto* invariant = report.violation ? invariants::Find(report.violation->monitor) : nullptr) {
      const std::unique_ptr<invariants::Monitor> monitor = invariant->make();
      for (const invariants::FactTag tag : monitor->Facts()) heard_.insert(monitor->NameOf(tag));
    }
    if (!story().has_way) GroupLostPackets();
  }

  Story Read() {
    const std::uint64_t last = std::min<std::uint64_t>(ending_.event, timeline().events.size() - 1);
    for (std::uint64_t number = 0; number <= last; ++number) {
      BeginEvent(number);
      restarted_.clear();
      for (const sim::Entry& entry : timeline().events[number].entries) ReadEntry(entry);
      AddLostRecords();
      ReadNotes();
      ReadLog();
      ReadRoles();
      ReadOutage();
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
          AddStartOrStop(lane, {.kind = Kind::kStart, .text = "starts", .plural = "start"});
        return;
      case Of::kRestarts:
        restarted_.insert(node);
        return AddStartOrStop(node, {.kind = Kind::kStart, .text = "restarts", .is_step = true, .plural = "restart"});
      case Of::kCrashes:
      case Of::kIsDown:
        AddStartOrStop(node, {.kind = Kind::kStop, .text = "crashes", .plural = "crash"});
        return CountRecords(entry);
      case Of::kFileKeeps:
        return CountRecords(entry);
      case Of::kStops:
        // The node's last facts come before its stop.
        if (&entry == &timeline().events[event()].entries.back()) ReadNotes(timeline().events[event()].time);
        return AddStartOrStop(node, {.kind = Kind::kStop, .text = "stops", .is_step = true, .plural = "stop"});
      case Of::kGetsShutdownSignal:
        Add(Kind::kOther, {node}, "gets a shutdown signal").is_step = true;
        return;
      case Of::kSynced:
        return ReadSync(node);
      case Of::kHalts:
        return AddStartOrStop(
            node, {.kind = Kind::kStop, .text = "halts for good", .failed = true, .plural = "halt for good"});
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
      case Of::kRequest:
      case Of::kTimer:
        return ReadStep(entry);
      case Of::kFact:
        return ReadFact(entry);
      default:
        return;
    }
  }

  // Each end of the outage gets a line after the last event of its instant. An outage may last until the run ends.
  void ReadOutage() {
    const std::vector<sim::Timeline::Event>& events = timeline().events;
    const auto is_now = [&](core::Duration time) {
      return events[event()].time <= time && event() + 1 < events.size() && time < events[event() + 1].time;
    };
    const auto add = [&](core::Duration time, std::string text) {
      Line& line = Add(Kind::kFault, {}, std::move(text));
      line.time = time;
      line.detail = Detail::kInstant;
      line.proves = true;
    };
    if (outage_.has_period() && is_now(outage_.period.from)) add(outage_.period.from, outage_.BeginWords());
    if (outage_.has_period() && is_now(outage_.period.until)) add(outage_.period.until, "the outage ends");
  }

  // A node's own lines, and the fault points that it takes. RankFacts chooses among them.
  void ReadLog() {
    for (const sim::Entry& entry : timeline().events[event()].entries) {
      const Lane node = core::Number(entry.node);
      if (entry.kind == Of::kLog) Add(Kind::kLog, {node}, "logs: " + Named(entry.content)).log = Named(entry.content);
      if (entry.kind != Of::kFaultPoint) continue;
      Line& line = Add(Kind::kOther, {node}, core::Texts("takes the fault point \"", entry.type, "\""));
      line.detail = Detail::kFaultPoint;
      line.type = entry.type;
    }
  }

  // --- disks ---

  void ReadSync(Lane node) {
    const sim::SyncDetail* const sync = SyncIn(timeline().events[event()]);
    if (sync == nullptr || sync->replaced == 0) return;
    Add(Kind::kSynced, {node}, "has a durable checkpoint in place of " + Count(sync->replaced, "earlier record"))
        .detail = Detail::kCheckpoint;
  }
  void CountRecords(const sim::Entry& entry) {
    if (entry.count == entry.total) return;
    losers_.insert(core::Number(entry.node));
    lost_records_ += entry.total - entry.count;
    records_ += entry.total;
  }
  void AddLostRecords() {
    if (losers_.empty()) return;
    const std::string text = absl::StrCat(Grouped(lost_records_), " of ", Count(records_, "written record"));
    Line& line = Add(Kind::kLoss, {losers_.begin(), losers_.end()}, "loses " + text);
    line.plural = "lose " + text;
    if (!plan_.disk.sync) line.remark = "not synced, since cluster.disk.no_sync is set";
    if (plan_.disk.write_back.count() > 0) line.remark = "not synced: cluster.disk.write_back turns fsync off";
    losers_.clear();
    lost_records_ = records_ = 0;
  }

  // --- clients ---

  void ReadClient(const sim::Entry& entry) {
    const Lane client = story().nodes + core::Number(entry.request.client), server = core::Number(entry.node);
    if (entry.kind == Of::kAsks) {
      open_[client] = {story().lines.size(), entry.request.sequence};
      Line& line =
          Add(Kind::kRequest, {client}, absl::StrCat("asks ", story().NameOf(server), ": ", Named(entry.content)));
      line.peer = server;
      line.topics = {TopicOfRequest(core::Text(entry.request))};
      return;
    }
    const auto open = open_.find(client);
    if (open == open_.end() || (entry.kind == Of::kReply && open->second.second != entry.request.sequence)) return;
    story().lines[open->second.first].sequel = story().lines.size();
    Line& line = Add(Kind::kResult, {client}, entry.kind == Of::kReply ? "gets " + Named(entry.content) : "times out");
    line.failed = entry.kind == Of::kTimesOut;
    if (entry.kind == Of::kReply) line.peer = server;
    line.topics = story().lines[open->second.first].topics;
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
      described_[{client, open_[client].second}] = reads_[client]
                                                       ? absl::StrCat("read key ", note.key)
                                                       : absl::StrCat("write key ", note.key, " = ", note.value);
    } else if (!own->failed) {
      own->text = note.failed ? "is refused" : reads_[client] ? "gets " + note.text : "gets ok";
      own->failed = note.failed;
    }
    own->topics = std::move(note.topics);
    own->proves = note.proves;
  }

  // --- the observer's lines ---

  // The notes about the end of the run may be later than its last event.
  void ReadNotes(core::Duration until = core::Duration::max()) {
    for (; note_ < notes_.size() && notes_[note_].event <= event() && notes_[note_].time <= until; ++note_)
      ReadNote(std::move(notes_[note_]));
  }
  void ReadNote(Line note) {
    if (note.kind == Kind::kRequest || note.kind == Kind::kResult) return Describe(std::move(note));
    const Lane node = note.lanes.front();
    if (note.detail == Detail::kLeads) leaders_.insert(node);
    if (note.type == core::TypeName<facts::EpochEntered>() && !restarted_.contains(node)) StepDown(node);
    if (note.text.empty()) return;
    if (!story().trace) note.text = Named(note.text);
    if (note.kind == Kind::kFact && restarted_.contains(node)) {
      if (note.detail != Detail::kCheckpoint) note.detail = Detail::kRecovered;
      note.remark = "from its disk";
    }
    // A span's words for a message take the place of its struct.
    if (note.kind == Kind::kMessage && story().lines.size() == first_of_event() + 1 &&
        story().lines.back().detail == Detail::kStep) {
      note.is_step = true;
      note.type = story().lines.back().type;
      AddRemark(note, story().lines.back().remark);
      story().lines.pop_back();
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

  void ReadFact(const sim::Entry& entry) {
    const bool is_last = event() == ending_.event && (ending_.is_asked_for || ending_.is_at_node);
    const bool is_heard = ending_.is_asked_for ? is_last : heard_.contains(entry.type);
    if (story().trace || event() < first_step_ || !(is_heard || is_last) || event() == 0 || IsNoted(entry.type)) return;
    // The facts of tiers are bookkeeping. The effects of their steps say what has happened.
    if (std::ranges::count(core::kTypeNames<facts::OfTiers>, entry.type) > 0) return;
    const std::size_t subject = core::Text(entry.node).size() + 1;
    Line& line = Add(Kind::kFact, {core::Number(entry.node)}, Named(sim::WordsOf(entry).substr(subject)));
    line.type = entry.type;
    line.is_heard = is_heard;
  }

  void ReadStep(const sim::Entry& entry) {
    if (event() < first_step_ || (!ending_.is_violation && !std::ranges::binary_search(ending_.past, event()))) return;
    const Lane node = core::Number(entry.node);
    Line line{.kind = Kind::kMessage, .lanes = {node}, .detail = Detail::kStep, .type = entry.type, .is_step = true};
    if (entry.kind == Of::kTimer) {
      line.text = "handles its timer " + Named(entry.content);
    } else {
      const Lane sender =
          entry.kind == Of::kRequest ? story().nodes + core::Number(entry.request.client) : core::Number(entry.peer);
      line.text = "hears from " + story().NameOf(sender) + ": " + Named(entry.content);
      const auto asked =
          entry.kind == Of::kRequest ? described_.find({sender, entry.request.sequence}) : described_.end();
      if (asked != described_.end()) line.brief = core::Texts("gets request ", entry.request, ": ", asked->second);
      if (entry.kind == Of::kRequest)
        line.text = core::Texts("gets request ", entry.request, ": ") + Named(entry.content);
      line.remark = MarksOfEvent();
      if (sender != node) line.peer = sender;
    }
    Add(std::move(line));
  }

  std::string MarksOfEvent() {
    if (!marks_) marks_ = MarkDeliveries(timeline());
    const auto marks = marks_->find(event());
    if (marks == marks_->end()) return "";
    if (marks->second.duplicate_of != 0) return "a duplicate";
    if (marks->second.slow) return "late: sent " + Rounded(marks->second.delay) + " earlier";
    return marks->second.before_sync ? "its sender had not synced its disk" : "";
  }

  // One line for each link and fate, at its first packet. The line of a stop says enough about a dead receiver.
  void GroupLostPackets() {
    const auto of_span = std::ranges::find(notes_, Kind::kSpan, &Line::kind);
    const std::uint64_t from = of_span != notes_.end() ? of_span->event : first_step_;
    std::map<std::tuple<Lane, Lane, Fate>, std::vector<const sim::Timeline::Packet*>> groups;
    for (const sim::Timeline::Packet& packet : timeline().packets) {
      const bool is_lost =
          packet.fate != Fate::kDelivered && packet.fate != Fate::kInFlight && packet.fate != Fate::kDead;
      // The exports and answers of a story's spans have lines of their own.
      if (story().trace && packet.from >= plan_.nodes) continue;
      if (is_lost && packet.sent >= from && packet.sent <= ending_.event)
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
  ToldOutage outage_;
  std::vector<Line> notes_;
  std::size_t note_ = 0, state_ = 0;  // the first that are unread
  std::uint64_t first_step_ = FirstStepOf(ending_);
  std::set<std::string_view> heard_;         // by the violated invariant
  std::multimap<std::uint64_t, Line> lost_;  // by event
  std::optional<std::map<std::uint64_t, DeliveryMarks>> marks_;
  std::map<Lane, std::pair<std::size_t, std::uint64_t>> open_;       // each client's request: its line and its number
  std::map<Lane, bool> reads_;                                       // whether it is a read
  std::map<std::pair<Lane, std::uint64_t>, std::string> described_;  // by client and number: "read key 3"
  std::set<Lane> leaders_;
  std::map<Lane, std::string> states_;
  std::set<Lane> restarted_, losers_;  // in this event
  std::uint64_t lost_records_ = 0, records_ = 0;
};

// The invariant has kept this mistake until the end of the run, so no breach has marked its fact.
void MarkEarlyMistake(const core::Details& details, Story& story) {
  const auto is_mistake = [&](const Line& line) {
    return line.is_heard && line.time == details.cause_at &&
           std::ranges::count(line.lanes, core::Number(details.nodes.front())) > 0;
  };
  const auto last = std::find_if(story.lines.rbegin(), story.lines.rend(), is_mistake);
  if (last != story.lines.rend()) last->proves = true;
}

void ShortenMessages(Story& story) {
  constexpr std::size_t kRoom = 76;  // with its event and time, such a sentence has 100 columns
  for (Line& line : story.lines) {
    if (!line.brief.empty() || line.kind == Kind::kFault || line.text.find('{') == std::string::npos) continue;
    const std::size_t rest = story.Sentence(line).size() - line.text.size();
    line.brief = WithFewerFields(line.text, story.decisive, kRoom - std::min(rest, kRoom));
  }
}

}  // namespace

Story Narrate(const sim::Plan& plan, const sim::Report& report, Story notes, const Ending& ending,
              const consistency::History& history, const std::optional<consistency::Counterexample>& seen) {
  const sim::Timeline& timeline = *report.timeline;
  const auto is_of_step = [](const Line& note) { return note.detail == Detail::kStep; };
  std::vector<Line> collector_steps;
  std::ranges::copy_if(notes.lines, std::back_inserter(collector_steps), is_of_step);
  std::erase_if(notes.lines, is_of_step);
  const std::optional<ToldOutage> outage = ending.is_violation ? ToldOutage::Of(report) : std::nullopt;
  Story story = ProtocolReader(plan, report, std::move(notes), ending, outage).Read();
  std::vector<Lane> blamed;
  if (ending.is_asked_for) {
    blamed = timeline.events[ending.event].places;
  } else if (ending.is_violation) {
    if (report.violation->node) blamed.push_back(core::Number(*report.violation->node));
    for (const core::NodeId node : NodesOf(*report.violation)) blamed.push_back(core::Number(node));
  }
  const StepIndex steps(timeline, FirstStepOf(ending),
                        std::min<std::uint64_t>(ending.event, timeline.events.size() - 1));
  LinkSteps(steps, story);
  if (ending.tells_effects) AddEffects(timeline, steps, collector_steps, blamed, story);
  if (ending.is_violation && ending.event == report.violation->event)
    AddFinalStates(timeline, steps, *report.violation, plan.nodes, story);
  Conclude(story, ending.event, report, history, seen);
  if (outage) MarkRequests(*outage, story);
  if (ending.is_violation) {
    const core::Details& details = report.violation->details;
    if (details.cause_at && !details.nodes.empty()) MarkEarlyMistake(details, story);
    if (story.violation.empty()) story.violation = SentenceOf(*report.violation);  // it is reported later
    story.decisive = DecisiveValuesOf(report.violation->explanation);
  }
  Ending ranked = ending;
  ranked.is_of_limit = outage || (ending.is_violation && report.violation->monitor == kSpanDelay);
  ranked.is_stall = ending.is_violation && IsStall(*report.violation);
  RankFacts(story, blamed, ranked);
  ShortenMessages(story);
  return story;
}

}  // namespace tools::story
