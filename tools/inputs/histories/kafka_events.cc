#include "tools/inputs/histories/kafka_events.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "protocols/core/check.h"
#include "protocols/core/support/json.h"

namespace tools {
namespace kafka_events {
namespace {

constexpr const char* kWantSteps =
    "value: want steps [send key message] or [poll] in a call, and the same as [send key [offset message]] or "
    "[poll {key [[offset message] …]}] in its result";

bool HasSteps(std::string_view f) { return f == "send" || f == "poll" || f == "txn"; }
bool MovesConsumer(std::string_view f) { return f == "assign" || f == "subscribe" || f == "crash"; }
bool IsKnown(std::string_view f) { return HasSteps(f) || MovesConsumer(f) || f == "debug-topic-partitions"; }
bool OpensList(EdnReader::Piece piece) { return piece.Is("[") || piece.Is("("); }

}  // namespace
}  // namespace kafka_events

bool KafkaEvents::Recognises(std::string_view f, EdnReader value) {
  if (f != "txn") return kafka_events::IsKnown(f);
  if (!kafka_events::OpensList(value.Next())) return false;
  const std::string_view step = kafka_events::OpensList(value.Next()) ? value.Next().text : "";
  return step == "send" || step == "poll";
}

std::string KafkaEvents::Read(const Event& event, ReadValue read_value) {
  const bool calls = event.type == "invoke", is_ok = event.type == "ok";
  if (!calls && !is_ok && event.type != "fail" && event.type != "info")
    return "type: want invoke, ok, fail or info, got " + tracing::Quoted(event.type);
  if (!kafka_events::IsKnown(event.f))
    return "f: want send, poll, txn, assign, subscribe or crash in a history of Kafka, got " + tracing::Quoted(event.f);
  Client& client = clients_[event.process];
  if (calls == client.pending.has_value() || (!calls && client.pending->f != event.f))
    return "process: want each call of " + std::to_string(event.process) + " followed by its own outcome";
  const bool has_steps = kafka_events::HasSteps(event.f) && (calls || is_ok);
  const std::optional<Steps> steps = has_steps ? ReadSteps(event.value, read_value) : Steps{};
  if (!steps) return kafka_events::kWantSteps;
  if (calls) {
    Begin(event, *steps, client);
    return "";
  }
  Pending pending = *std::exchange(client.pending, std::nullopt);
  if (!has_steps) {
    EndWithoutResults(event, pending, client);
    return "";
  }
  blind_polls_.erase(pending.call.called);
  pending.call.returned = event.at;
  const auto add = [&](Part part) { return AddPoll(pending.call, part, client); };
  return EndSends(event, pending, steps->sends) && std::ranges::all_of(steps->polled, add) ? ""
                                                                                           : kafka_events::kWantSteps;
}

void KafkaEvents::Begin(const Event& event, const Steps& steps, Client& client) {
  const consistency::Operation call{.process = event.process,
                                    .function = consistency::Function::kSend,
                                    .outcome = consistency::Outcome::kUnknown,
                                    .called = event.at,
                                    .line = event.line};
  client.pending = Pending{std::string(event.f), call, to_.history.operations.size(), steps.sends.size(), steps.polls};
  if (steps.polls) blind_polls_[event.at] = consistency::kNever;
  for (const Part& part : steps.sends) {
    consistency::Operation& send = to_.history.operations.emplace_back(call);
    send.key = part.key;
    send.argument = part.value;
  }
}

// Maelstrom's client advances before it commits, so even a failed poll may have moved it.
void KafkaEvents::EndWithoutResults(const Event& event, const Pending& pending, Client& client) {
  for (std::size_t i = 0; i < pending.sends && event.type == "fail"; ++i) {
    consistency::Operation& send = to_.history.operations[pending.first_send + i];
    send.outcome = consistency::Outcome::kRefused;
    send.returned = event.at;
  }
  if (pending.polls && event.type == "fail") blind_polls_[pending.call.called] = event.at;
  if (!pending.polls && !kafka_events::MovesConsumer(event.f)) return;
  const bool has_assigned = event.f == "assign" && event.type == "ok";
  client.positions.clear();
  client.has_rewound = has_assigned && event.rewinds;
  client.subscribes = event.f == "subscribe" || (client.subscribes && !has_assigned);
}

// A send without an offset keeps its unknown outcome.
bool KafkaEvents::EndSends(const Event& event, const Pending& pending, const std::vector<Part>& sends) {
  using Kind = consistency::Values::Kind;
  const consistency::Values& values = to_.history.values;
  if (sends.size() != pending.sends) return false;
  for (std::size_t i = 0; i < sends.size(); ++i) {
    consistency::Operation& send = to_.history.operations[pending.first_send + i];
    if (sends[i].key != send.key) return false;
    if (sends[i].value == send.argument) continue;
    if (values.kind(sends[i].value) != Kind::kList) return false;
    const std::vector<consistency::ValueId>& pair = values.list(sends[i].value);
    if (pair.size() != 2 || pair[1] != send.argument) return false;
    if (values.kind(pair[0]) == Kind::kNull) continue;
    send.outcome = consistency::Outcome::kOk;
    if (const auto offset = OffsetOf(sends[i].value)) sent_[send.key].emplace(*offset, send.called);
    send.result = pair[0];
    send.returned = event.at;
  }
  return true;
}

bool KafkaEvents::AddPoll(consistency::Operation poll, Part part, Client& client) {
  consistency::Values& values = to_.history.values;
  if (values.kind(part.value) != consistency::Values::Kind::kList) return false;
  std::set<std::int64_t> offsets;
  for (const consistency::ValueId pair : values.list(part.value)) {
    const std::optional<std::int64_t> offset = OffsetOf(pair);
    if (!offset) return false;
    offsets.insert(*offset);
  }
  if (offsets.empty()) return true;
  const bool is_placed = client.has_rewound || client.positions.contains(part.key);
  if (!is_placed) unplaced_.push_back(to_.history.operations.size());
  poll.function = consistency::Function::kPoll;
  poll.outcome = consistency::Outcome::kOk;
  poll.key = part.key;
  poll.argument = values.Integer(is_placed ? client.positions[part.key] : *offsets.begin());
  poll.result = part.value;
  to_.history.operations.push_back(poll);
  if (!client.subscribes) client.positions[part.key] = *offsets.rbegin() + 1;
  seen_[part.key].merge(offsets);
  return true;
}

// jepsen.tests.kafka, "Analysis", 3: a message below a polled one must reach some consumer.
void KafkaEvents::Finish() {
  consistency::Values& values = to_.history.values;
  // Each end becomes the latest one so far.
  std::int64_t latest = INT64_MIN;
  for (auto& [call, end] : blind_polls_) end = latest = std::max(latest, end);
  for (const std::size_t place : unplaced_) {
    consistency::Operation& poll = to_.history.operations[place];
    const std::set<std::int64_t>& seen = seen_[poll.key];
    const auto first = seen.find(values.integer(poll.argument));
    CHECK(first != seen.end());
    std::int64_t from = first == seen.begin() ? 0 : *std::prev(first) + 1;
    if (const auto later = blind_polls_.lower_bound(poll.returned); later != blind_polls_.begin()) {
      // A blind poll that reached the nearest lower message may have taken all before it.
      const auto& sent = sent_[poll.key];
      const auto above = sent.lower_bound(*first);
      if (above == sent.begin() || std::prev(above)->second < std::prev(later)->second) continue;
      from = std::max(from, std::prev(above)->first);
    }
    poll.argument = values.Integer(from);
  }
}

std::optional<KafkaEvents::Steps> KafkaEvents::ReadSteps(EdnReader in, ReadValue read_value) {
  if (!kafka_events::OpensList(in.Next())) return std::nullopt;
  Steps steps;
  for (EdnReader::Piece open = in.Next(); open.kind != EdnReader::Kind::kClose; open = in.Next()) {
    const std::string_view name = kafka_events::OpensList(open) ? in.Next().text : "";
    const std::size_t before = steps.sends.size();
    if (name == "send" && ReadParts(in, read_value, steps.sends) && steps.sends.size() == before + 1) continue;
    if (name != "poll") return std::nullopt;
    steps.polls = true;
    const EdnReader::Piece result = in.Next();
    if (result.kind == EdnReader::Kind::kClose) continue;
    const bool is_read =
        result.kind == EdnReader::Kind::kNull || (result.Is("{") && ReadParts(in, read_value, steps.polled));
    if (!is_read || in.Next().kind != EdnReader::Kind::kClose) return std::nullopt;
  }
  return steps;
}

// Reads keys and their values, up to the closing bracket.
bool KafkaEvents::ReadParts(EdnReader& in, ReadValue read_value, std::vector<Part>& parts) {
  const consistency::Values& values = to_.history.values;
  for (EdnReader::Piece name = in.Next(); name.kind != EdnReader::Kind::kClose; name = in.Next()) {
    const std::optional<consistency::ValueId> key = read_value(in, name);
    const EdnReader::Piece first = in.Next();
    if (!key || first.kind == EdnReader::Kind::kClose) return false;
    const std::optional<consistency::ValueId> value = read_value(in, first);
    if (!value) return false;
    const bool is_text = values.kind(*key) == consistency::Values::Kind::kString;
    parts.push_back({to_.KeyOf(is_text ? values.string(*key) : values.Text(*key)), *value});
  }
  return true;
}

std::optional<std::int64_t> KafkaEvents::OffsetOf(consistency::ValueId pair) const {
  using Kind = consistency::Values::Kind;
  const consistency::Values& values = to_.history.values;
  if (values.kind(pair) != Kind::kList || values.list(pair).size() != 2) return std::nullopt;
  const consistency::ValueId first = values.list(pair)[0];
  const std::int64_t offset = values.kind(first) == Kind::kInteger ? values.integer(first) : -1;
  return offset >= 0 && offset < INT64_MAX ? std::optional(offset) : std::nullopt;
}

}  // namespace tools
