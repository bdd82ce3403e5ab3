#include "sim/observers/entry.h"

namespace sim {
namespace {

std::string Phrased(const Entry& entry) {
  std::string text = core::Text(entry.node);
  text.append(" ").append(entry.phrase->verb).append(" ");
  core::AppendNumber(text, entry.count);
  text.append(" ").append(entry.phrase->noun).append(entry.count == 1 ? "" : "s");
  return text.append(entry.content).append(entry.phrase->rest);
}

}  // namespace

std::string TextOf(const Entry& entry) {
  using core::Texts;
  using Kind = Entry::Kind;
  const core::NodeId node = entry.node;
  const std::string& content = entry.content;
  switch (entry.kind) {
    case Kind::kRemark:
    case Kind::kOfMachine:
      return content;
    case Kind::kRunStarts:
      return "the run starts";
    case Kind::kClosingBegins:
      return "the closing phase begins";
    case Kind::kNothing:
      return "nothing changes";
    case Kind::kMessage:
      return Texts(entry.peer, "->", node, " ") + content;
    case Kind::kAsks:
      return Texts(entry.request, " asks ", node, " ") + content;
    case Kind::kRequest:
      return Texts(entry.request, "->", node, " ") + content;
    case Kind::kReply:
      return Texts(node, "->", entry.request, " ") + content;
    case Kind::kTimesOut:
      return Texts(entry.request.client, " times out");
    case Kind::kTimer:
      return Texts(node, " timer ") + content;
    case Kind::kFact:
      return entry.phrase != nullptr ? Phrased(entry) : Texts(node, " announces ") + content;
    case Kind::kSynced:
      return Texts(node, " synced ", entry.count, " records");
    case Kind::kSyncFails:
      return Texts(node, ": a sync failed");
    case Kind::kFileSynced:
      return Texts(node, " synced ", entry.count, " records of file ", entry.file);
    case Kind::kFileSyncFails:
      return Texts(node, ": a sync of file ", entry.file, " failed");
    case Kind::kFileKeeps:
      return Texts(node, " keeps ", entry.count, " of ", entry.total, " records of file ", entry.file);
    case Kind::kCrashes:
      return Texts(node, " crashes, ", entry.count, " of ", entry.total, " records survive");
    case Kind::kIsDown:
      return Texts(node, " is down");
    case Kind::kGetsEmptyDisk:
      return Texts(node, " gets an empty disk");
    case Kind::kRestarts:
      return Texts(node, " restarts");
    case Kind::kCannotRead:
      return Texts(node, " cannot read its disk: of ", entry.total, " durable records the first ", entry.count,
                   " are intact");
    case Kind::kHalts:
      return Texts(node, " halts");
    case Kind::kGetsShutdownSignal:
      return Texts(node, " receives a shutdown signal");
    case Kind::kStops:
      return Texts(node, " stops");
    case Kind::kFaultBegins:
      return Texts("fault ", entry.type, " begins ") + content;
    case Kind::kFaultMoves:
      return Texts("fault ", entry.type, " moves to ") + content;
    case Kind::kFaultContinues:
      return Texts("fault ", entry.type, " continues ") + content;
    case Kind::kFaultEnds:
      return Texts("fault ", entry.type, " ends ") + content;
    case Kind::kOrder:
      return Texts("an operator asks ", node, " to ", entry.type, " ", entry.peer);
    case Kind::kRevised:
      return Texts(node, " gets ") + content;
    case Kind::kLog:
      return Texts(node, " logs: ") + content;
    case Kind::kFaultPoint:
      return Texts(node, " takes the fault point \"", entry.type, "\"");
    case Kind::kStormEnds:
      return "the fault phase is over, the healed nodes are" + (content.empty() ? "" : " " + content);
  }
  return content;
}

std::string WordsOf(const Entry& entry) {
  const auto hears = [&entry](auto receiver, auto sender) {
    constexpr std::size_t kUsualLead = 24;
    std::string words;
    words.reserve(kUsualLead + entry.content.size());
    core::AppendText(words, receiver);
    core::AppendText(words += " hears from ", sender);
    words.append(": ").append(entry.content);
    return words;
  };
  if (entry.kind == Entry::Kind::kMessage) return hears(entry.node, entry.peer);
  if (entry.kind == Entry::Kind::kRequest) return hears(entry.node, entry.request);
  if (entry.kind == Entry::Kind::kReply) return hears(entry.request, entry.node);
  return TextOf(entry);
}

Entry EntryOf(const EntrySource& source) {
  Entry entry{.kind = source.kind,
              .node = core::NodeId{source.node},
              .peer = core::NodeId{source.peer},
              .request = source.request,
              .count = source.count,
              .type = source.type};
  const EntrySource::Value& value = source.value;
  if (value.append != nullptr) value.append(entry.content, value.held->value());
  if (value.is_detail) entry.detail = *value.held;
  return entry;
}

}  // namespace sim
