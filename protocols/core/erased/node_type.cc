#include "protocols/core/erased/node_type.h"

#include <algorithm>

namespace core {

void Manifest::AddSpan(const Fingerprint& content) { spans.push_back({content}); }

std::optional<std::uint32_t> NodeType::PlaceOfFact(const char* tag) const {
  const auto found = std::ranges::find(fact_tags, tag);
  if (found == fact_tags.end()) return std::nullopt;
  return static_cast<std::uint32_t>(found - fact_tags.begin());
}

void NodeType::WriteMessage(std::string& out, const Any& message) const {
  AppendVarint(out, message.place());
  messages[message.place()].write(out, message.value());
}

Any NodeType::ReadMessage(WireReader& in) const {
  Any message;
  const std::uint64_t place = in.Varint();
  in.ok = in.ok && place < messages.size();
  if (in.ok) messages[place].read(in, static_cast<std::uint32_t>(place), message);
  return message;
}

NodeType WithClients(NodeType type, const ClientTypes& clients, const ProbeList& probes) {
  type.clients = clients;
  type.probes = &probes;
  return type;
}

std::string TextOf(internal::Append text, const Any& value) {
  std::string out;
  text(out, value.value());
  return out;
}

std::string NodeType::TextOfMessage(const Any& message) const {
  return TextOf(messages[message.place()].text, message);
}
std::string NodeType::TextOfTimer(const Any& timer) const { return TextOf(timers[timer.place()].text, timer); }
std::string NodeType::TextOfFact(const Any& fact) const { return TextOf(fact_texts[fact.place()], fact); }

std::string NodeType::TextOfRecord(const Any& record) const {
  const internal::Append text = records[record.place()].text;
  return text != nullptr ? TextOf(text, record) : "a record";
}

}  // namespace core
