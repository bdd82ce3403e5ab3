// Facts of Maelstrom's workloads (github.com/jepsen-io/maelstrom, "Workloads").
//
// An operation lasts from the line that a node is given to the line that answers it. Maelstrom's clients have no
// latency either, because latency hides anomalies.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "protocols/core/text.h"
#include "protocols/core/types.h"

namespace facts {

// Each member announces the object that it serves, whenever it starts.
struct ServesSet {};
struct ServesCounter {};
struct ServesRegisters {};

struct OperationCalled {
  enum class Function : std::uint8_t { kRead, kWrite, kCas, kAdd, kFinalRead, kEcho, kGenerate };
  core::RequestId request{};
  Function function{};
  std::int64_t value = 0;  // to write, add or echo
  std::uint64_t key = 0;
  std::int64_t expected = 0;  // by a cas

  [[nodiscard]] std::string Summary() const {
    std::string arguments;
    if (function == Function::kRead) arguments = core::Texts("k", key);
    if (function == Function::kWrite) arguments = core::Texts("k", key, " ", value);
    if (function == Function::kCas) arguments = core::Texts("k", key, " from ", expected, " to ", value);
    if (function == Function::kAdd || function == Function::kEcho) arguments = core::Text(value);
    return core::Text(function) + "{" + arguments + "}";
  }
  void AppendTo(std::string& text) const { text += "OperationCalled{" + core::Text(request) + " " + Summary() + "}"; }
};
// Without this fact, the operation may take effect at any later time, or never.
struct OperationEnded {
  // kMismatch: a cas found another value, or none. kRefused: the operation will never take effect.
  enum class Outcome : std::uint8_t { kOk, kMismatch, kRefused };
  static constexpr std::size_t kMostShown = 16;  // values
  core::RequestId request{};
  Outcome outcome{};
  std::vector<std::int64_t> values{};  // of a read, sorted and distinct; a missing key has none

  void AppendTo(std::string& text) const {
    text += core::Texts("OperationEnded{", request, " ", outcome, " ");
    text += values.size() <= kMostShown ? core::Texts(values, "}") : core::Texts(values.size(), " values}");
  }
};

// The strings are printable and short, and equal only if the JSON values are.
struct Echoed {
  std::string sent;
  std::string received;
};
struct IdGenerated {
  std::string id;
};

}  // namespace facts
