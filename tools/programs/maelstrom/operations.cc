#include "tools/programs/maelstrom/operations.h"

#include <algorithm>
#include <array>
#include <string>

#include "sim/programs/plan.h"

namespace tools::programs::maelstrom {
namespace {

constexpr std::array<WorkloadKind, 10> kWorkloads{{
    {"echo", Object::kEcho},
    {"unique-ids", Object::kIds},
    {"broadcast", Object::kSet, "set", "message", 0, "broadcast", "messages"},
    {"g-set", Object::kSet, "set", "element"},
    {"g-counter", Object::kCounter, "counter", "delta"},
    {"pn-counter", Object::kCounter, "counter", "delta", -5},
    {"lin-kv", Object::kRegisters, "cas-register"},
    {"kafka", Object::kModel, "stream"},
    {"txn-list-append", Object::kModel, "txn-list-append"},
    {"txn-rw-register", Object::kModel, "txn-rw-register"},
}};

std::string NodeName(std::uint32_t node) { return "n" + std::to_string(node); }

// src/maelstrom/workload/broadcast.clj. In the default, a grid, the nodes fill a square row by row.
std::vector<std::uint32_t> NeighboursOf(std::uint32_t node, std::uint32_t members, std::string_view topology) {
  std::vector<std::uint32_t> near;
  if (topology == "total") {
    for (std::uint32_t other = 0; other < members; ++other) near.push_back(other);
  } else if (topology == "line" || topology.starts_with("tree")) {
    const std::uint32_t children = topology == "line"   ? 1
                                   : topology == "tree" ? 2
                                                        : static_cast<std::uint32_t>(topology.back() - '0');
    if (node > 0) near.push_back((node - 1) / children);
    for (std::uint32_t child = 1; child <= children; ++child) near.push_back(node * children + child);
  } else {
    std::uint32_t side = 1;
    while (side * side < members) ++side;
    near = {node + side, node >= side ? node - side : node, (node + 1) % side != 0 ? node + 1 : node,
            node % side != 0 ? node - 1 : node};
  }
  std::erase_if(near, [=](std::uint32_t other) { return other == node || other >= members; });
  return near;
}

Json TopologyOf(std::uint32_t members, std::string_view topology) {
  Body all;
  for (std::uint32_t node = 0; node < members; ++node) {
    std::vector<Json> names;
    for (const std::uint32_t other : NeighboursOf(node, members, topology))
      names.push_back(JsonString(NodeName(other)));
    all[NodeName(node)] = JsonArray(names);
  }
  return JsonObject(all);
}

Body Arguments(const WorkloadKind& workload, const Call& call) {
  const Json value = std::to_string(call.value);
  switch (call.function) {
    case Function::kEcho:
      return {{"type", JsonString("echo")}, {"echo", JsonString("Please echo " + value)}};
    case Function::kGenerate:
      return {{"type", JsonString("generate")}};
    case Function::kAdd:
      return {{"type", JsonString(workload.add)}, {workload.argument, value}};
    case Function::kWrite:
      return {{"type", JsonString("write")}, {"value", value}};
    case Function::kCas:
      return {{"type", JsonString("cas")}, {"from", std::to_string(call.expected)}, {"to", value}};
    default:
      return {{"type", JsonString("read")}};
  }
}

std::vector<std::int64_t> ValuesRead(const WorkloadKind& workload, const Body& reply) {
  if (workload.object == Object::kSet) {
    std::vector<std::int64_t> elements = IntegersOf(reply, workload.result);
    std::sort(elements.begin(), elements.end());
    elements.erase(std::unique(elements.begin(), elements.end()), elements.end());
    return elements;
  }
  const bool is_null = reply.contains(workload.result) && FieldOf(reply, workload.result) == "null";
  if (is_null && workload.object == Object::kRegisters) return {};
  return {IntegerOf(reply, workload.result)};
}

// Two definite errors tell the state of a register.
Outcome OutcomeOfError(const WorkloadKind& workload, const Call& call, std::int64_t code) {
  const bool missing = workload.object == Object::kRegisters && code == kKeyDoesNotExist;
  if (call.function == Function::kRead && missing) return Outcome::kOk;
  if (call.function == Function::kCas && (missing || code == kPreconditionFailed)) return Outcome::kMismatch;
  return Outcome::kRefused;
}

}  // namespace

const WorkloadKind* FindWorkload(std::string_view name) {
  if (name == "set") name = "g-set";
  if (name == "counter") name = "pn-counter";
  const auto* const found = std::ranges::find(kWorkloads, name, &WorkloadKind::name);
  return found == kWorkloads.end() ? nullptr : found;
}

const WorkloadKind* WorkloadOf(const sim::Plan& plan) {
  return plan.programs ? FindWorkload(plan.programs->maelstrom) : nullptr;
}

std::vector<Body> Greetings(const WorkloadKind& workload, std::uint32_t node, std::uint32_t members,
                            std::string_view topology) {
  std::vector<Json> ids(members);
  for (std::uint32_t member = 0; member < members; ++member) ids[member] = JsonString(NodeName(member));
  const Body init{{"type", JsonString("init")}, {"node_id", ids[node]}, {"node_ids", JsonArray(ids)}};
  if (workload.name != "broadcast") return {init};
  return {init, Body{{"type", JsonString("topology")}, {"topology", TopologyOf(members, topology)}}};
}

Body RequestBody(const WorkloadKind& workload, const Call& call) {
  Body body = Arguments(workload, call);
  if (workload.object == Object::kRegisters) body["key"] = std::to_string(call.key);
  body["msg_id"] = std::to_string(call.request.sequence);
  return body;
}

bool Answers(const Body& reply, std::uint64_t id) {
  return FieldOf(reply, "in_reply_to") != "null" && IntegerOf(reply, "in_reply_to") == static_cast<std::int64_t>(id);
}

std::string ErrorText(const Body& reply) {
  return "error " + Abridged(FieldOf(reply, "code")) + (reply.contains("text") ? " " + Abridged(reply.at("text")) : "");
}

std::optional<std::int64_t> ErrorOf(const Body& request, const Body& reply) {
  const Json type = FieldOf(reply, "type");
  if (type == JsonString("error")) return IntegerOf(reply, "code");
  Json wanted = FieldOf(request, "type");
  wanted.insert(wanted.size() - 1, "_ok");
  if (type != wanted) throw Malformed("want a reply of the type " + wanted + R"( or "error", got )" + Abridged(type));
  return std::nullopt;
}

std::optional<facts::OperationEnded> ResultOf(const WorkloadKind& workload, const Call& call, const Body& reply) {
  facts::OperationEnded ended{call.request};
  if (const std::optional<std::int64_t> code = ErrorOf(Arguments(workload, call), reply)) {
    if (!IsDefinite(*code)) return std::nullopt;
    ended.outcome = OutcomeOfError(workload, call, *code);
  } else if (call.function == Function::kRead || call.function == Function::kFinalRead) {
    ended.values = ValuesRead(workload, reply);
  } else if (call.function == Function::kGenerate && !reply.contains("id")) {
    throw Malformed("want a value in body.id");
  }
  return ended;
}

}  // namespace tools::programs::maelstrom
