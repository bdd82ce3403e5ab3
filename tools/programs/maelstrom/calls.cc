#include "tools/programs/maelstrom/calls.h"

#include <string>

#include "absl/functional/function_ref.h"
#include "tools/programs/clients/call_json.h"
#include "tools/programs/console.h"
#include "tools/programs/maelstrom/operations.h"

namespace tools::programs::maelstrom {
namespace {

using CallFunction = core::ClientCall::Function;

// Maelstrom's keys of logs are numbers in strings, and some nodes rely on that.
Body OffsetsOf(const core::ClientCall& call) {
  Body offsets;
  for (const core::ClientCall::Step& step : call.steps) offsets[std::to_string(step.key)] = std::to_string(step.value);
  return offsets;
}

void ReadFieldOf(const Body& reply, const std::string& name, absl::FunctionRef<void(tracing::JsonReader&)> read) {
  const Json text = FieldOf(reply, name);
  const std::string place = "body." + name;
  tracing::JsonReader in(text, place);
  read(in);
  if (!in.ok()) throw Malformed(Excerpt(std::string(in.status().message()), kLongestRemark));
}

// A node may leave out a key, or add one. Null is an empty map, which is how Go writes one.
std::vector<std::vector<std::int64_t>> ReadByKey(tracing::JsonReader& in, const core::ClientCall& call) {
  std::vector<std::vector<std::int64_t>> found(call.steps.size());
  if (in.Peek() == tracing::JsonReader::Kind::kNull) return found;
  in.BeginObject();
  while (const auto key = in.NextKey()) {
    std::vector<std::int64_t> values = call.function == CallFunction::kPoll ? ReadEntries(in) : ReadNumbers(in);
    for (std::size_t step = 0; step < found.size(); ++step) {
      if (std::to_string(call.steps[step].key) == *key) found[step] = values;
    }
  }
  return found;
}

}  // namespace

Body RequestBody(const core::ClientCall& call) {
  if (call.function == CallFunction::kTxn) return {{"type", JsonString("txn")}, {"txn", StepsJson(call)}};
  if (call.function == CallFunction::kSend)
    return {{"type", JsonString("send")},
            {"key", JsonString(std::to_string(call.key))},
            {"msg", std::to_string(call.value)}};
  if (call.function != CallFunction::kCommitted)
    return {{"type", JsonString(call.function == CallFunction::kPoll ? "poll" : "commit_offsets")},
            {"offsets", JsonObject(OffsetsOf(call))}};
  std::vector<Json> keys;
  for (const auto& [key, offset] : OffsetsOf(call)) keys.push_back(JsonString(key));
  return {{"type", JsonString("list_committed_offsets")}, {"keys", JsonArray(keys)}};
}

core::ClientResult ResultOf(const core::ClientCall& call, const Body& reply) {
  using Ending = core::ClientResult::Outcome;
  if (const std::optional<std::int64_t> code = ErrorOf(RequestBody(call), reply))
    return {IsDefinite(*code) ? Ending::kRefused : Ending::kUnknown};
  core::ClientResult result;
  if (call.function == CallFunction::kSend) {
    result.values = {IntegerOf(reply, "offset")};
  } else if (call.function == CallFunction::kTxn) {
    ReadFieldOf(reply, "txn", [&](tracing::JsonReader& in) { result.of_steps = ReadSteps(in, call); });
  } else if (call.function != CallFunction::kCommit) {
    ReadFieldOf(reply, call.function == CallFunction::kPoll ? "msgs" : "offsets",
                [&](tracing::JsonReader& in) { result.of_steps = ReadByKey(in, call); });
  }
  return result;
}

}  // namespace tools::programs::maelstrom
