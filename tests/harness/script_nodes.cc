// The nodes of a conversation (script.h), with their network, disks and timers.
#include <algorithm>
#include <array>
#include <span>

#include "invariants/panel.h"
#include "protocols/core/host.h"
#include "tests/harness/script.h"
#include "tools/binding/checker.h"

namespace harness {
namespace {

class Script final : public Interpreter {
 public:
  explicit Script(ScriptedProtocol protocol) : protocol_(std::move(protocol)) {}
  Script(const Script&) = delete;
  Script& operator=(const Script&) = delete;

  absl::StatusOr<std::string> Say(std::string_view text) override {
    Line line(text);
    output_.clear();
    const bool quietly = line.Next("quietly");
    Obey(line.Word("a verb"), line);
    if (absl::Status mistake = line.Mistake(); !mistake.ok()) return mistake;
    if (!chooser_.mistake.empty()) return absl::InvalidArgumentError(chooser_.mistake);
    return quietly ? std::string() : output_;
  }

  absl::Status End() override {
    if (!chooser_.answers.empty()) return absl::InvalidArgumentError("a choice was never drawn");
    panel_.AtEnd();
    const auto* broken = panel_.broken();
    if (broken == nullptr || broken->name == expected_) return absl::OkStatus();
    return absl::InvalidArgumentError(broken->name + " is violated: " + broken->monitor->violation);
  }

 private:
  struct Envelope {
    core::NodeId from, to;
    core::Any message;
  };
  struct Place {
    core::Host host;
    std::vector<core::AnyTimer> armed{};
    bool up = true;
  };
  // Time advances only when the script says so, and equally on all nodes.
  struct ScriptedClocks final : core::Clocks {
    core::Duration now{};
    core::LocalTime Local() const override { return core::LocalTime{now}; }
    core::WallTime Wall() const override { return core::WallTime{now}; }
    core::WallInterval WallBounds() const override { return {core::WallTime{now}, core::WallTime{now}}; }
  };

  // Receives the output of one host.
  struct Sink final : core::Host::Sink {
    Sink(Script& of, core::NodeId node) : script(of), self(node) {}

    void Print(std::string_view verb, const std::string& what) {
      script.output_ += core::Text(self) + std::string(verb) + what + "\n";
    }
    void Send(std::span<core::Effects::Sent> messages) override {
      for (core::Effects::Sent& sent : messages) {
        Print("->", core::Text(sent.to) + " " + script.type_.TextOfMessage(sent.message));
        script.in_flight_.push_back({self, sent.to, std::move(sent.message)});
      }
    }
    void Reply(std::span<core::Effects::Replied> replies) override {
      for (const auto& [to, reply] : replies)
        Print(" replies ", core::Text(to) + " " + core::TextOf(script.type_.clients.reply.text, reply));
    }
    void Announce(std::span<const core::Any> facts) override {
      for (const core::Any& fact : facts) {
        Print(" announces ", script.type_.TextOfFact(fact));
        script.panel_.OnFact(self, fact.place(), fact.value());
        script.PrintViolation();
      }
    }
    void ChangeTimers(std::span<const core::Effects::TimerChange> changes) override {
      std::vector<core::AnyTimer>& armed = script.places_[core::Number(self)].armed;
      for (const auto& [timer, after] : changes) {
        Print(after ? " arms " : " cancels ", script.type_.TextOfTimer(timer.value()));
        std::erase(armed, timer);
        if (after) armed.push_back(timer);
      }
    }
    void WantSync() override {}

    Script& script;
    core::NodeId self;
  };

  void Obey(const std::string& verb, Line& line) {
    if (verb == "config") return Configure(line);
    if (verb == "choose") return Choose(line);  // also allowed before the nodes start
    if (verb == "nodes") return StartNodes(line);
    if (places_.empty()) return line.Refuse("want `nodes N` first");
    if (verb == "request") return Ask(line);
    if (verb == "deliver" || verb == "drop" || verb == "repeat") return Move(verb, line);
    if (verb == "sync") return Sync(line);
    if (verb == "settle") return Settle(line);
    if (verb == "crash") return Crash(line);
    if (verb == "restart") return Restart(line);
    if (verb == "expire") return Expire(line);
    if (verb == "wait") return Wait(line);
    if (verb == "state") return ShowState(line);
    if (verb == "in") return ShowFlight(line);
    if (verb == "expect") return Expect(line);
    line.Refuse("no verb is called \"" + verb + "\"");
  }

  void Configure(Line& line) {
    if (!places_.empty()) return line.Refuse("`config` comes before `nodes`");
    const std::string name = line.Word("the name of a parameter");
    const core::Parameter parameter{name, line.Word("its value")};
    const absl::Status status = protocol_.set_parameter(parameter, protocol_.config);
    if (!status.ok()) line.Refuse(std::string(status.message()));
  }

  void StartNodes(Line& line) {
    constexpr std::uint64_t kMostNodes = 64;
    const std::uint64_t count = line.Count("how many nodes");
    if (!places_.empty()) return line.Refuse("the nodes have started already");
    if (count == 0 || count > kMostNodes) return line.Refuse("want 1 to 64 nodes");
    protocol_.set_nodes(static_cast<std::uint32_t>(count), protocol_.config);
    while (places_.size() < count) places_.push_back({core::Host(type_.make(type_))});
    for (std::uint32_t i = 0; i < count; ++i) Start(core::NodeId{i});
  }

  void Ask(Line& line) {
    const std::string wanted = "a request id such as c1#1";
    const std::string word = line.Word(wanted);
    const std::size_t mark = word.find('#');
    if (word.empty() || word[0] != 'c' || mark == std::string::npos) return line.Refuse("want " + wanted);
    const auto client = core::ParseCount(word.substr(1, mark - 1));
    const auto sequence = core::ParseCount(word.substr(mark + 1));
    if (!client.ok() || !sequence.ok()) return line.Refuse("want " + wanted);
    const core::RequestId id{core::ClientId{static_cast<std::uint32_t>(*client)}, *sequence};
    const std::optional<core::NodeId> node = RunningNode(line);
    const core::Any request = protocol_.parse_request(line);
    if (!node || !line.Mistake().ok()) return;
    Step(*node, [&](core::AnyNode& n, const core::NodeStep& step) { n.Ask(id, request, step); });
  }

  // --- the network --------------------------------------------------------------

  void Move(const std::string& verb, Line& line) {
    std::vector<std::size_t> moved = Chosen(line);
    if (!line.Mistake().ok()) return;
    if (moved.empty()) return line.Refuse("nothing like that is in flight");
    std::vector<Envelope> envelopes;
    envelopes.reserve(moved.size());
    for (const std::size_t i : moved) envelopes.push_back(in_flight_[i]);
    if (verb != "repeat") {
      std::reverse(moved.begin(), moved.end());
      for (const std::size_t i : moved) in_flight_.erase(in_flight_.begin() + static_cast<std::ptrdiff_t>(i));
    }
    if (verb == "drop") return;
    for (const Envelope& envelope : envelopes) Deliver(envelope);
  }

  // The positions in in_flight_ of the messages that the rest of the line selects.
  std::vector<std::size_t> Chosen(Line& line) {
    const bool everything = line.Next("all");
    const Link link = everything ? Link{} : ParseLink(line);
    const bool all = everything || line.Next("all");
    const bool newest = !all && line.Next("newest");
    const std::string type = all || newest || line.empty() ? std::string() : line.Word("a type of message");
    std::vector<std::size_t> chosen;
    for (std::size_t i = 0; i < in_flight_.size(); ++i) {
      const Envelope& envelope = in_flight_[i];
      if (!link.Matches(envelope.from, envelope.to)) continue;
      if (type.empty() || type_.message_names[envelope.message.place()] == type) chosen.push_back(i);
    }
    if (all || chosen.empty()) return chosen;
    return {newest ? chosen.back() : chosen.front()};
  }

  void Deliver(const Envelope& envelope) {
    if (!places_[core::Number(envelope.to)].up) {
      output_ += core::Text(envelope.to) + " is down, lost: " + type_.TextOfMessage(envelope.message) + "\n";
      return;
    }
    Step(envelope.to,
         [&](core::AnyNode& n, const core::NodeStep& step) { n.Deliver(envelope.from, envelope.message, step); });
  }

  void Settle(Line& line) {
    constexpr int kMostRounds = 100;
    for (int round = 0; round < kMostRounds; ++round) {
      SyncAll();
      if (in_flight_.empty()) return;
      for (const Envelope& envelope : std::exchange(in_flight_, {})) Deliver(envelope);
    }
    line.Refuse("the nodes do not come to rest");
  }

  // --- disks, crashes, timers -----------------------------------------------------

  void Sync(Line& line) {
    if (line.Next("all")) return SyncAll();
    const std::optional<core::NodeId> node = RunningNode(line);
    if (!node) return;
    const core::Host& host = places_[core::Number(*node)].host;
    if (host.synced == host.written()) return line.Refuse(core::Text(*node) + " has nothing to sync");
    SyncNode(*node);
  }
  void SyncAll() {
    for (std::uint32_t i = 0; i < places_.size(); ++i) {
      if (places_[i].up) SyncNode(core::NodeId{i});
    }
  }
  void SyncNode(core::NodeId node) {
    core::Host& host = places_[core::Number(node)].host;
    Sink sink{*this, node};
    host.Synced(host.written(), sink);
  }

  void Crash(Line& line) {
    const std::optional<core::NodeId> node = RunningNode(line);
    if (!node) return;
    Place& place = places_[core::Number(*node)];
    std::uint64_t survivors = place.host.synced;
    const std::uint64_t written = place.host.written();
    if (line.Next("keeping")) survivors = line.Count("how many records survive");
    if (survivors > written) return line.Refuse(core::Text(*node) + " has written only " + std::to_string(written));
    if (!line.Mistake().ok()) return;
    place.host.Crash(survivors);
    place.armed.clear();
    place.up = false;
    output_ += core::Text(*node) + " crashes, " + std::to_string(survivors) + " of " + std::to_string(written) +
               " records survive\n";
    panel_.OnEngineFact(*node, facts::Crashed{});
  }

  void Restart(Line& line) {
    const std::optional<core::NodeId> node = ParseNode(line);
    if (!node) return;
    Place& place = places_[core::Number(*node)];
    if (place.up) return line.Refuse(core::Text(*node) + " is not down");
    place.host.Recover();
    place.up = true;
    panel_.OnEngineFact(*node, facts::Restarted{});
    Start(*node);
  }

  void Expire(Line& line) {
    const std::optional<core::NodeId> node = RunningNode(line);
    if (!node) return;
    const std::string name = line.Rest();
    std::vector<core::AnyTimer>& armed = places_[core::Number(*node)].armed;
    for (const core::AnyTimer& timer : std::vector(armed)) {
      if (type_.TextOfTimer(timer.value()) != name) continue;
      std::erase(armed, timer);
      return Step(*node, [&](core::AnyNode& n, const core::NodeStep& step) { n.Expire(timer.value(), step); });
    }
    line.Refuse(core::Text(*node) + " has no timer \"" + name + "\" armed");
  }

  void Wait(Line& line) {
    const std::string length = line.Word("how long, such as 200ms");
    const auto duration = core::ParseDuration(length);
    if (!duration.ok()) return line.Refuse(std::string(duration.status().message()));
    clocks_.now += *duration;
    panel_.OnTime(core::TrueTime{clocks_.now});
  }

  void Choose(Line& line) {
    do {
      chooser_.answers.push_back(line.Count("an answer to a draw"));
    } while (!line.empty());
  }

  // --- inspection ---------------------------------------------------------------------

  void ShowState(Line& line) {
    const std::optional<core::NodeId> node = RunningNode(line);
    if (!node) return;
    const void* const state = places_[core::Number(*node)].host.node->value();
    const core::internal::Struct& fields = *protocol_.state;
    if (line.empty()) {
      core::internal::AppendStruct(output_, fields, state);
      output_ += "\n";
    }
    std::array<const void*, core::kMaxFields> places{};
    fields.find(state, places.data());
    while (!line.empty()) {
      const std::string type = line.Word("a type");
      bool found = false;
      for (std::size_t field = 0; field < fields.fields; ++field) {
        std::string text;
        fields.append[field](text, places[field]);
        if (!text.starts_with(type + "{") && !text.starts_with("[" + type + "{")) continue;
        output_ += core::Text(*node) + ": " + text + "\n";
        found = true;
      }
      if (!found) return line.Refuse(core::Text(*node) + " has no " + type);
    }
  }

  void ShowFlight(Line& line) {
    if (!line.Next("flight")) return line.Refuse("want `in flight`");
    for (const Envelope& envelope : in_flight_) {
      output_ += core::Text(envelope.from) + "->" + core::Text(envelope.to) + " " +
                 type_.TextOfMessage(envelope.message) + "\n";
    }
    if (in_flight_.empty()) output_ += "nothing in flight\n";
  }

  void Expect(Line& line) {
    const auto* broken = panel_.broken();
    if (line.Next("holds")) {
      if (broken != nullptr) line.Refuse(broken->name + " is violated: " + broken->monitor->violation);
      return;
    }
    if (!line.Next("violated")) return line.Refuse("want `expect holds` or `expect violated NAME`");
    expected_ = line.Word("the name of an invariant");
    if (broken == nullptr || broken->name != expected_) line.Refuse(expected_ + " is not the one that is violated");
  }

  void PrintViolation() {
    const auto* broken = panel_.broken();
    if (broken == nullptr || reported_) return;
    reported_ = true;
    output_ += broken->name + " is violated: " + broken->monitor->violation + "\n";
  }

  // --- nodes --------------------------------------------------------------------------

  std::optional<core::NodeId> ParseNode(Line& line) {
    const std::uint64_t number = line.Labelled('n', "a node such as n1");
    if (number < places_.size()) return core::NodeId{static_cast<std::uint32_t>(number)};
    line.Refuse("there are only " + std::to_string(places_.size()) + " nodes");
    return std::nullopt;
  }
  std::optional<core::NodeId> RunningNode(Line& line) {
    const std::optional<core::NodeId> node = ParseNode(line);
    if (!node || places_[core::Number(*node)].up) return node;
    line.Refuse(core::Text(*node) + " is down");
    return std::nullopt;
  }

  void Start(core::NodeId node) {
    Step(node, [](core::AnyNode& n, const core::NodeStep& step) { n.Start(step); });
  }

  template <class Input>
  void Step(core::NodeId self, Input&& input) {
    core::Host& host = places_[core::Number(self)].host;
    const core::NodeContext node_context{self, &clocks_, &chooser_, &host.draws};
    input(*host.node, core::NodeStep{node_context, protocol_.config.value(), effects_});
    Sink sink{*this, self};
    for (const auto& record : effects_.written) sink.Print(" writes ", type_.TextOfRecord(record));
    host.Commit(effects_, sink, core::Mutation{}, true);
  }

  ScriptedProtocol protocol_;
  const core::NodeType& type_ = *protocol_.type;
  std::vector<Place> places_;
  std::vector<Envelope> in_flight_;  // oldest first
  ScriptedClocks clocks_;
  Scripted chooser_;
  core::Effects effects_;  // empty between steps
  invariants::Panel panel_{tools::AnnouncerOf(type_), {}};
  bool reported_ = false;
  std::string expected_;  // the invariant that the script says is violated
  std::string output_;
};

}  // namespace

std::unique_ptr<Interpreter> ScriptOf(ScriptedProtocol protocol) {
  return std::make_unique<Script>(std::move(protocol));
}

}  // namespace harness
