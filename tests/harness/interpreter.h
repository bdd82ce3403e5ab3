// Interpreter: runs a conversation with the nodes of one protocol. script.h describes the syntax.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace harness {

class Interpreter {
 public:
  virtual ~Interpreter() = default;
  // Returns the nodes' reactions, one per line, or an error about `line`.
  virtual absl::StatusOr<std::string> Say(std::string_view line) = 0;
  virtual absl::Status End() = 0;
};

// Runs the conversation `text` and returns it with the nodes' actual reactions. The result equals `text` if they
// reacted as expected. Errors name the file and line.
absl::StatusOr<std::string> Play(std::string_view file, std::string_view text, Interpreter& interpreter);

// Interpreter factories by protocol name. The name is also the folder of tests/testdata with that protocol's
// conversations.
using InterpreterMap = std::map<std::string, std::unique_ptr<Interpreter> (*)(), std::less<>>;
const InterpreterMap& Interpreters();

}  // namespace harness
