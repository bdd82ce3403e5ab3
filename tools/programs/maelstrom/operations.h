// Operations: the requests of Maelstrom's workloads, and the meaning of their replies ("Workloads").
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/core/facts/maelstrom_facts.h"
#include "sim/plan.h"
#include "tools/programs/maelstrom/envelope.h"

namespace tools::programs::maelstrom {

using Call = facts::OperationCalled;
using Function = facts::OperationCalled::Function;
using Outcome = facts::OperationEnded::Outcome;

// kModel: the plan names a workload of invariants/workloads; see calls.h.
enum class Object : std::uint8_t { kEcho, kIds, kSet, kCounter, kRegisters, kModel };

struct WorkloadKind {
  std::string_view name;
  Object object{};
  std::string_view model{};      // of its history; empty: it has none
  const char* argument = "";     // the field of an add
  std::int64_t least_delta = 0;  // of a counter
  const char* add = "add";       // the type of an add
  const char* result = "value";  // the field of a read's reply

  [[nodiscard]] bool eventual() const { return object == Object::kSet || object == Object::kCounter; }
};
// Null: no workload has this name.
const WorkloadKind* FindWorkload(std::string_view name);
// Null: the plan has no Maelstrom nodes.
const WorkloadKind* WorkloadOf(const sim::Plan& plan);

// The requests that a process must answer, one after the other, before it serves clients. They lack `msg_id`.
std::vector<Body> Greetings(const WorkloadKind& workload, std::uint32_t node, std::uint32_t members,
                            std::string_view topology);
Body RequestBody(const WorkloadKind& workload, const Call& call);

// Whether `reply` is for the request with this msg_id. Throws Malformed.
bool Answers(const Body& reply, std::uint64_t id);
// error 11 "no leader"
std::string ErrorText(const Body& reply);
// The code of an error, or nothing if the reply has the request's type with "_ok". Otherwise throws Malformed.
std::optional<std::int64_t> ErrorOf(const Body& request, const Body& reply);
// Nothing: the outcome is unknown. Throws Malformed.
std::optional<facts::OperationEnded> ResultOf(const WorkloadKind& workload, const Call& call, const Body& reply);

}  // namespace tools::programs::maelstrom
