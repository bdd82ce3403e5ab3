// Turns the timeline of programs into a story's lines. Timers, deliveries and the engine's own bookkeeping give none.
#include <algorithm>
#include <any>
#include <memory>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "invariants/invariant.h"
#include "sim/programs/report.h"
#include "sim/programs/wire_log.h"
#include "tools/programs/messages.h"
#include "tools/programs/story/program_story.h"
#include "tools/programs/story/replica_states.h"
#include "tools/reports/explaining/fact_lines.h"
#include "tools/reports/explaining/line_reader.h"

namespace tools::story {
namespace {

using sim::Timeline;
namespace acts = programs::acts;

// Other lines say what these facts say.
bool IsToldOtherwise(const programs::Fact& fact) {
  const auto is_any = [&fact]<class... F>(const F&... /*types*/) { return (std::holds_alternative<F>(fact) || ...); };
  return is_any(facts::LibraryFailed{}, facts::OperationCalled{}, facts::RestartSucceeded{}, facts::RestartFailed{},
                facts::AssertionHeld{}, facts::AssertionFailed{}, facts::DiskBetrayed{});
}

void DescribeRequest(const programs::Request& request, Line& line) {
  using Function = facts::OperationCalled::Function;
  if (const auto* of_model = std::get_if<core::ClientCall>(&request.call)) {
    line.detail = of_model->only_reads() ? Detail::kRead : Detail::kWrite;
    line.text = "calls " + core::Text(*of_model);
    return;
  }
  const auto* const call = std::get_if<facts::OperationCalled>(&request.call);
  line.key = call != nullptr ? call->key : request.key;
  line.value = call != nullptr ? static_cast<std::uint64_t>(call->value) : request.value;
  if (call != nullptr ? call->function == Function::kRead : request.function == facts::Operation::kRead) {
    line.detail = Detail::kRead;
    line.text = absl::StrCat("reads key ", line.key);
  } else if (call != nullptr ? call->function == Function::kWrite : request.function.has_value()) {
    line.detail = Detail::kWrite;
    line.text = absl::StrCat("writes key ", line.key, " = ", line.value);
  }
}

// Empty: there is nothing to tell but the success.
std::string ResultOf(const facts::OperationEnded& ended) {
  using Outcome = facts::OperationEnded::Outcome;
  if (ended.outcome != Outcome::kOk) return ended.outcome == Outcome::kMismatch ? "a mismatch" : "";
  if (ended.values.size() > facts::OperationEnded::kMostShown) return absl::StrCat(ended.values.size(), " values");
  return absl::StrJoin(ended.values, " ");
}

class ProgramReader : LineReader {
 public:
  ProgramReader(const sim::Report& report, std::vector<Line> notes) : LineReader(report), notes_(std::move(notes)) {
    for (const sim::programs::NodeReport& node : report.programs->nodes) {
      const bool has_name = !story().names.empty() && !story().names.front().empty();
      if (!node.name.starts_with('c') && !has_name) story().programs.push_back(node.program);
      if (!node.name.starts_with('c')) stop_signals_.push_back(node.stop_signal);
    }
    if (const auto* invariant = report.violation ? invariants::Find(report.violation->monitor) : nullptr)
      violated_ = invariant->make();
    if (report.violation && IsStall(*report.violation)) stall_ = &*report.violation;
    if (report.programs->traces) urls_ = report.programs->traces->urls;
    story().client_machines = report.programs->client_machines;
    story().nodes = timeline().nodes - story().client_machines;
    story().programs.resize(story().nodes + std::max(timeline().clients, story().client_machines));
    open_.resize(story().programs.size());
  }

  Story Read() {
    for (std::uint64_t number = 0; number < timeline().events.size(); ++number) {
      BeginEvent(number);
      AddNotes(number, timeline().events[number].time);
      for (const sim::Entry& entry : timeline().events[event()].entries) ReadEntry(entry);
      if (stall_ != nullptr && stall_->event == number)
        std::ranges::move(states_.LinesAt(*stall_, story()), std::back_inserter(story().lines));
    }
    AddNotes(UINT64_MAX, core::Duration::max());
    for (Line& line : story().lines) {
      if (line.kind == Kind::kRequest) line.text += " at " + story().NameOf(*line.peer);
    }
    return std::move(story());
  }

 private:
  // A client's request that awaits its result.
  struct Open {
    std::size_t line = 0;
    std::uint64_t sequence = 0;  // of a request
    std::string result{};        // of an operation whose reply lacks it
  };

  // The notes about the end of the run are later than its last event.
  void AddNotes(std::uint64_t last_event, core::Duration until) {
    for (; note_ < notes_.size() && notes_[note_].event <= last_event && notes_[note_].time <= until; ++note_)
      story().lines.push_back(std::move(notes_[note_]));
  }

  static const core::Any& DetailOf(const sim::Entry& entry) { return std::any_cast<const core::Any&>(entry.detail); }

  void ReadEntry(const sim::Entry& entry) {
    using Of = sim::Entry::Kind;
    const Lane node = core::Number(entry.node), client = LaneOf(entry.request);
    if (entry.kind == Of::kAsks) {
      open_[client] = {story().lines.size(), entry.request.sequence};
      Line& line = Add(Kind::kRequest, {client}, "requests " + entry.content);
      line.peer = node;
      const auto& request = DetailOf(entry).As<programs::Request>();
      DescribeRequest(request, line);
      if (!urls_.empty()) line.text = "requests " + urls_[request.key];
    } else if (entry.kind == Of::kReply && IsAwaited(entry.request)) {
      ReadReply(client, DetailOf(entry).As<programs::Reply>());
    } else if (entry.kind == Of::kTimesOut && open_[client]) {
      AddResult(client, "times out").failed = true;
    } else if (entry.kind == Of::kGetsShutdownSignal) {
      Add(Kind::kOther, {node}, "gets " + (node < stop_signals_.size() ? stop_signals_[node] : "SIGTERM"));
    } else if (entry.kind == Of::kFact) {
      ReadFact(node, core::VariantOf<programs::Fact>(DetailOf(entry)), entry.content);
    } else if (entry.kind == Of::kOfMachine) {
      const auto& act = std::any_cast<const programs::Act&>(entry.detail);
      const bool concerns_clients = std::holds_alternative<acts::Sends>(act) ||
                                    std::holds_alternative<acts::Logs>(act) || std::holds_alternative<acts::Other>(act);
      if (node < story().nodes || concerns_clients) std::visit([&](const auto& one) { ReadAct(node, one); }, act);
    }
  }

  // --- clients ---

  [[nodiscard]] Lane LaneOf(core::RequestId id) const { return story().nodes + core::Number(id.client); }

  // False after a timeout.
  [[nodiscard]] bool IsAwaited(core::RequestId id) const {
    const Lane client = LaneOf(id);
    return client < open_.size() && open_[client] && open_[client]->sequence == id.sequence;
  }

  void ReadReply(Lane client, const programs::Reply& reply) {
    const Line& request = story().lines[open_[client]->line];
    const Lane server = *request.peer;
    const std::string content = reply.Content().empty() ? open_[client]->result : reply.Content();
    const char* const empty = request.detail == Detail::kRead ? "no value" : "ok";
    Line& result = AddResult(client, "gets " + (content.empty() ? empty : content));
    result.peer = server;
    result.failed = !reply.ok();
    if (result.failed) result.text = content.empty() ? "gets an error" : "gets an error: " + content;
    if (!reply.ok() && !reply.failed()) result.remark = "outcome unknown";
  }

  // A wrong final value ends the run before its reply is recorded.
  void ReadFinalValue(Lane client, const facts::FinalValue& read) {
    const std::string text = "gets " + (read.value ? std::to_string(*read.value) : "no value");
    const Line* request = open_[client] ? &story().lines[open_[client]->line] : nullptr;
    if (request != nullptr && request->detail == Detail::kRead && request->key == read.key) {
      const Lane server = *request->peer;
      AddResult(client, text).peer = server;
    } else {
      Add(Kind::kOther, {client}, absl::StrCat(text, " for key ", read.key, ", after its timeout"));
    }
  }

  Line& AddResult(Lane client, std::string text) {
    story().lines[std::exchange(open_[client], std::nullopt)->line].sequel = story().lines.size();
    return Add(Kind::kResult, {client}, std::move(text));
  }

  void ReadFact(Lane lane, const programs::Fact& fact, const std::string& text) {
    const auto* ended = std::get_if<facts::OperationEnded>(&fact);
    if (const auto* read = std::get_if<facts::FinalValue>(&fact)) {
      ReadFinalValue(lane, *read);
    } else if (ended != nullptr && IsAwaited(ended->request)) {
      open_[LaneOf(ended->request)]->result = ResultOf(*ended);
    } else if (const auto* call = std::get_if<facts::CallEnded>(&fact)) {
      if (IsAwaited(call->request)) open_[LaneOf(call->request)]->result = core::Text(call->result);
    } else if (std::holds_alternative<facts::LibraryStarted>(fact)) {
      if (lane < story().nodes) AddStartOrStop(lane, {.kind = Kind::kStart, .text = "starts", .plural = "start"});
    } else if (fact.index() >= std::variant_size_v<programs::ObservedFact>) {
      ReadAnnounced(lane, fact);
    } else if (!IsToldOtherwise(fact)) {
      Add(Kind::kOther, {lane}, "announces " + text);
    }
  }

  void ReadAnnounced(Lane lane, const programs::Fact& fact) {
    states_.On(lane, fact, timeline().events[event()].time);
    Line worded = std::visit(
        [lane]<class F>(const F& one) {
          if constexpr (core::AlternativeOf<F, WordedFact>) return LineOfFact(lane, one);
          return Line{};
        },
        fact);
    if (const auto* compacted = std::get_if<programs::LogCompacted>(&fact)) {
      worded = {.kind = Kind::kFact,
                .text = absl::StrCat("compacts its log up to entry ", compacted->index.value),
                .detail = Detail::kCheckpoint,
                .type = core::TypeName<programs::LogCompacted>(),
                .topics = {TopicOf(compacted->index)}};
    }
    if (const auto* taken = std::get_if<facts::IncarnationTaken>(&fact))
      worded = {.kind = Kind::kFact, .text = absl::StrCat("takes incarnation ", taken->incarnation.value)};
    if (const auto* early = std::get_if<facts::CommittedUnsaved>(&fact)) {
      worded = LineOfFact(lane, facts::Committed{early->index, early->epoch});
      worded.text += ", which is not on its disk";
    }
    if (std::holds_alternative<facts::PromisesRecovered>(fact)) {
      worded = {.kind = Kind::kFact,
                .text = "has recovered, and " + states_.Describe(lane),
                .type = core::TypeName<facts::PromisesRecovered>()};
    }
    if (const auto* impossible = std::get_if<facts::FactImpossible>(&fact))
      worded = {.kind = Kind::kFact, .text = impossible->what, .type = core::TypeName<facts::FactImpossible>()};
    if (worded.text.empty()) return;
    if (worded.detail == Detail::kLeads) leaders_.insert(lane);
    if (std::holds_alternative<facts::EpochEntered>(fact) && leaders_.erase(lane) > 0) worded.kind = Kind::kRole;
    Line& line = Add(worded.kind, {lane}, std::move(worded.text));
    line.detail = worded.detail;
    line.type = worded.type;
    line.topics = std::move(worded.topics);
    const invariants::FactTag tag = invariants::internal::kTagsOf<programs::Fact>[fact.index()];
    line.is_heard = violated_ && violated_->HandlerOf(tag) != nullptr;
  }

  // --- processes ---

  void ReadAct(Lane lane, const acts::Logs& act) { Add(Kind::kLog, {lane}, programs::WordsOf(act)).log = act.line; }
  void ReadAct(Lane lane, const acts::Other& act) { Add(Kind::kOther, {lane}, act.text); }
  void ReadAct(Lane lane, const acts::Stalls& act) {
    Add(Kind::kOther, {lane}, programs::WordsOf(act)).detail = Detail::kStall;
  }
  void ReadAct(Lane lane, const acts::Operates& act) {
    Line& line = Add(act.is_step ? Kind::kLog : Kind::kOther, {lane}, programs::WordsOf(act));
    if (act.is_step) line.log = programs::WordsOf(act);
  }
  static void ReadAct(Lane /*lane*/, const acts::EndsOperation& /*act*/) {}  // the result has the error
  void ReadAct(Lane lane, const acts::TakesRole& act) {
    Line& line = Add(Kind::kRole, {lane}, programs::WordsOf(act));
    if (act.role == sim::Role::kLeader) line.detail = Detail::kLeads;
  }
  void ReadAct(Lane lane, const acts::LosesPower& /*act*/) {
    AddStartOrStop(
        lane, {.kind = Kind::kStop, .text = "loses power", .detail = Detail::kPowerFailure, .plural = "lose power"});
  }
  void ReadAct(Lane lane, const acts::IsKilled& act) {
    AddStartOrStop(lane, {.kind = Kind::kStop, .text = programs::WordsOf(act), .plural = "are killed"});
  }
  void ReadAct(Lane lane, const acts::Exits& act) {
    const int status = programs::StatusOf(act.exit);
    AddStartOrStop(lane, {.kind = Kind::kStop,
                          .text = programs::WordsOf(act),
                          .failed = status != 0,
                          .exit_status = status,
                          .plural = (status < 0 ? "die " : "exit ") + programs::CauseOfExit(act.exit)});
  }

  // --- files ---

  void ReadAct(Lane lane, acts::UsesFile act) {
    using sim::programs::Action;
    using Fate = sim::programs::SyncFate::Kind;
    sim::programs::FileAction& file = act.file;
    Line& line = Add(Kind::kFile, {lane}, "");
    line.file = file.action == Action::kRenamed ? file.old_path : file.path;
    if (file.action == Action::kRenamed) line.new_name = file.path;
    if (file.action == Action::kTruncated) line.detail = Detail::kResize;
    if (file.action == Action::kSyncBegan || file.action == Action::kSynced) {
      line.kind = file.action == Action::kSynced ? Kind::kSynced : Kind::kSync;
      line.failed = act.fate != Fate::kDone;
      if (act.fate == Fate::kLies) line.detail = Detail::kLies;
      if (file.path == ".") file.path = "its folder";
    }
    line.text = programs::WordsOf(act);
    if (file.action != Action::kWrote) return;
    line.kind = Kind::kWrite;
    line.bytes = {file.offset, file.offset + file.size};
    line.text = absl::StrCat("writes bytes ", line.bytes->begin, "..", line.bytes->end, " of ", line.file);
  }

  void ReadAct(Lane lane, const acts::Loses& act) {
    const sim::programs::LostChange& change = act.change;
    const std::string what = change.operation.empty() ? absl::StrCat("bytes ", change.begin, "..", change.end)
                                                      : "the " + std::string(change.operation);
    Line& line = Add(Kind::kLoss, {lane}, "loses " + what + " of " + change.path);
    line.file = change.path;
    line.new_name = change.new_name;
    if (change.operation.empty()) line.bytes = {change.begin, change.end};
    if (!change.new_name.empty()) line.text += " to " + change.new_name;
    if (change.leaves_zeros) line.text += ", which now read as zeros";
  }

  // --- the network ---

  using Segment = acts::Sends::Segment;
  using Control = sim::programs::Packet::Kind;

  void ReadAct(Lane from, const acts::Sends& act) {
    Line& line = Add(Kind::kData, {from}, "");
    line.peer = act.to;
    FindPacket(act.message, line);
    if (act.segment && act.segment->size == 0) return WordConnection(from, *act.segment, line);
    if (act.segment) line.bytes = {0, act.segment->size};
    line.label = act.payload;
    const bool closes = act.segment && act.segment->kind == Control::kFin;
    line.text = "sends " + story().NameOf(act.to) + " " + line.label + (closes ? " and closes" : "");
    // A client program may turn to another server than the one that its operation names.
    if (from >= story().nodes && open_[from]) story().lines[open_[from]->line].peer = act.to;
  }

  void WordConnection(Lane from, const Segment& segment, Line& line) {
    const auto word = [&](const char* label, const char* text) {
      line.label = label;
      line.text = absl::StrCat(text, story().NameOf(*line.peer), ":", segment.to_port);
    };
    const bool answers = connecting_.erase({*line.peer, segment.to_port}) > 0;
    line.kind = Kind::kConnection;
    if (segment.kind == Control::kSyn) {
      connecting_.emplace(from, segment.from_port);
      return word("connect", "connects to ");
    }
    if (segment.kind == Control::kSynAck) return word("accept", "accepts a connection from ");
    if (segment.kind == Control::kFin) return word("close", "closes its connection to ");
    if (segment.kind == Control::kDatagram) return word("empty", "sends an empty datagram to ");
    line.failed = true;
    if (segment.kind != Control::kReset) return word("refuse", "refuses a datagram from ");
    if (answers) return word("refuse", "refuses a connection from ");
    word("reset", "resets its connection to ");
  }

  // Packets that concern no program have no act, so the next packet with the same content is the one.
  void FindPacket(const std::string& message, Line& line) {
    const std::vector<Timeline::Packet>& packets = timeline().packets;
    while (packet_ < packets.size() && packets[packet_].sent < event()) ++packet_;
    for (std::size_t at = packet_; at < packets.size() && packets[at].sent == event(); ++at) {
      const Timeline::Packet& packet = packets[at];
      if (packet.to != line.peer || ContentOf(timeline(), packet) != message) continue;
      line.packet = at;
      line.failed = packet.fate != Timeline::Fate::kDelivered && packet.fate != Timeline::Fate::kInFlight;
      if (line.failed) line.remark = Timeline::kFateNames[static_cast<std::size_t>(packet.fate)];
      packet_ = at + 1;
      return;
    }
  }

  std::vector<std::string> stop_signals_;          // by member
  std::unique_ptr<invariants::Monitor> violated_;  // only to ask what it hears
  ReplicaStates states_;
  const sim::Violation* stall_ = nullptr;
  std::set<Lane> leaders_;  // by their own facts, until they enter another term
  std::vector<Line> notes_;
  std::vector<std::string> urls_;
  std::size_t note_ = 0, packet_ = 0;  // the first that are unread
  std::vector<std::optional<Open>> open_;
  std::set<std::pair<Lane, std::uint16_t>> connecting_;  // ports
};

}  // namespace

Story ReadLines(const sim::Report& report, std::vector<Line> notes) {
  return ProgramReader(report, std::move(notes)).Read();
}

}  // namespace tools::story
