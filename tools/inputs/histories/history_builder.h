// Shared by all history readers: the history under construction, and the lookup of keys and functions by name.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "invariants/consistency/history.h"

namespace tools {

// A file of transactions may leave these out, since some isolation levels need neither (Adya, "Weak Consistency", ch.
// 3).
struct Omissions {
  enum class Kind : std::uint8_t { kProcess, kCall };

  bool processes = false;  // then each transaction has a process of its own
  bool calls = false;      // then the times only give the order of the file
};

struct HistoryBuilder {
  consistency::History history;
  std::map<std::string, std::uint32_t, std::less<>> keys;  // indices into history.keys
  bool reads_maps = true;  // whether a map may stand for the balances or the transfer of a bank
  bool allows_omissions = false;
  std::optional<Omissions> omissions{};  // of the first operation

  // The part that this operation has and the first one lacks, or the reverse.
  std::optional<Omissions::Kind> NoteOmissions(Omissions of_operation) {
    if (!omissions) omissions = of_operation;
    if (omissions->processes != of_operation.processes) return Omissions::Kind::kProcess;
    return omissions->calls != of_operation.calls ? std::optional(Omissions::Kind::kCall) : std::nullopt;
  }

  std::uint32_t KeyOf(std::string_view name) {
    const auto known = keys.find(name);
    if (known != keys.end()) return known->second;
    const auto place = static_cast<std::uint32_t>(history.keys.size());
    history.keys.emplace_back(name);
    keys.emplace(name, place);
    return place;
  }
};

// Later times are rejected: larger values are reserved for operations that never return.
inline constexpr std::int64_t kLatestTime = std::int64_t{1} << 62;

inline constexpr std::string_view kWantAllOrNone = "only some operations have one; want it in all or in none";
inline constexpr std::string_view kAudit = "audit";
inline constexpr std::string_view kRefused = "refused";  // a value of the field "ok"

// "read" and "get", "write" and "put", and so on.
std::optional<consistency::Function> FunctionNamed(std::string_view name);
// Of a transaction: "r", "w" or "append".
std::optional<consistency::Function> StepNamed(std::string_view name);
inline constexpr std::string_view kWantSteps =
    "want a list of steps [r key value], [w key value] or [append key element]";
// The error for an unknown function name. It suggests a known name.
std::string UnknownFunction(std::string_view name);

// Whether the function's value is its result rather than its argument.
inline bool Answers(consistency::Function function) { return consistency::HasOnlyResult(function); }

// A client may know which element it was taking when its dequeue timed out.
inline bool MayNameElement(const consistency::Operation& operation) {
  return operation.function == consistency::Function::kDequeue && operation.outcome == consistency::Outcome::kUnknown;
}

}  // namespace tools
