#include "tools/programs/maelstrom/services.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

namespace tools::programs::maelstrom {
namespace {

Body ErrorBody(std::int64_t code, std::string_view text) {
  return {{"type", JsonString("error")}, {"code", std::to_string(code)}, {"text", JsonString(text)}};
}

struct Effect {
  Body reply;
  std::optional<Json> written{};
};

// Runs a request on one key. Null: the key does not exist.
Effect Apply(const Body& request, const Json* value) {
  const Json type = FieldOf(request, "type");
  if (type == JsonString("write")) return {{{"type", JsonString("write_ok")}}, FieldOf(request, "value")};
  const bool reads = type == JsonString("read");
  if (!reads && type != JsonString("cas")) return {ErrorBody(kNotSupported, "want the type read, write or cas")};
  if (value == nullptr && (reads || FieldOf(request, "create_if_not_exists") != "true"))
    return {ErrorBody(kKeyDoesNotExist, "key does not exist")};
  if (reads) return {{{"type", JsonString("read_ok")}, {"value", *value}}};
  const Json from = FieldOf(request, "from");
  if (value != nullptr && *value != from)
    return {ErrorBody(kPreconditionFailed, "current value " + Abridged(*value) + " is not " + Abridged(from))};
  return {{{"type", JsonString("cas_ok")}}, FieldOf(request, "to")};
}

}  // namespace

Body SequentialStore::Serve(const std::string& client, const Body& request, Draw draw) {
  const Json key = FieldOf(request, "key");
  std::uint64_t& state = seen_[client];
  state = std::max(state, oldest());
  state += draw(latest_ - state + 1);
  const Json* const past = ValueIn(state, key);
  Effect effect = Apply(request, past);
  if (!effect.written || (past != nullptr && *past == *effect.written)) return effect.reply;

  effect = Apply(request, ValueIn(latest_, key));
  state = ++latest_;
  if (effect.written) {
    std::map<std::uint64_t, Json>& versions = versions_[key];
    versions[state] = *std::move(effect.written);
    while (versions.size() > 1 && std::next(versions.begin())->first <= oldest()) versions.erase(versions.begin());
  }
  return effect.reply;
}

const Json* SequentialStore::ValueIn(std::uint64_t state, const Json& key) const {
  const auto versions = versions_.find(key);
  if (versions == versions_.end()) return nullptr;
  const auto later = versions->second.upper_bound(state);
  return later == versions->second.begin() ? nullptr : &std::prev(later)->second;
}

Body LastWriteWinsStore::Serve(const Body& request, Draw draw) {
  const std::uint64_t from = draw(replicas_.size());
  const std::uint64_t to = draw(replicas_.size());
  if (from != to) Gossip(replicas_[from], replicas_[to]);

  Replica& replica = replicas_[draw(replicas_.size())];
  const Json key = FieldOf(request, "key");
  const auto version = replica.versions.find(key);
  Effect effect = Apply(request, version == replica.versions.end() ? nullptr : &version->second.value);
  if (effect.written) {
    replica.versions[key] = {replica.clock++, *std::move(effect.written)};
    replica.news.insert(key);
  }
  return effect.reply;
}

void LastWriteWinsStore::Gossip(Replica& from, Replica& to) {
  to.clock = std::max(to.clock, from.clock);
  for (const Json& key : from.news) {
    if (from.versions[key].timestamp >= to.versions[key].timestamp) to.versions[key] = from.versions[key];
  }
  from.news.clear();
}

bool Services::Has(std::string_view id) {
  return id == "lin-kv" || id == "seq-kv" || id == "lww-kv" || id == "lin-tso";
}

Body Services::Serve(const Envelope& envelope, Draw draw) {
  const Body request = ReadBody(envelope);
  Body reply = Dispatch(envelope, request, draw);
  reply["in_reply_to"] = FieldOf(request, "msg_id");
  return reply;
}

Body Services::Dispatch(const Envelope& envelope, const Body& request, Draw draw) {
  if (envelope.destination == "lin-kv") return linearizable_.Serve(envelope.source, request, draw);
  if (envelope.destination == "seq-kv") return sequential_.Serve(envelope.source, request, draw);
  if (envelope.destination == "lww-kv") return last_write_wins_.Serve(request, draw);
  if (FieldOf(request, "type") != JsonString("ts")) return ErrorBody(kNotSupported, "want the type ts");
  return {{"type", JsonString("ts_ok")}, {"ts", std::to_string(timestamp_++)}};
}

}  // namespace tools::programs::maelstrom
