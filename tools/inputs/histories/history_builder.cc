#include "tools/inputs/histories/history_builder.h"

#include <array>
#include <vector>

#include "protocols/core/support/json.h"
#include "protocols/core/support/nearest.h"

namespace tools {
namespace {

using consistency::Function;

struct Spelling {
  std::string_view name;
  Function function;
};
constexpr std::array<Spelling, 25> kFunctions{{{"read", Function::kRead},
                                               {"get", Function::kRead},
                                               {"write", Function::kWrite},
                                               {"put", Function::kWrite},
                                               {"cas", Function::kCas},
                                               {"append", Function::kAppend},
                                               {"add", Function::kAdd},
                                               {"broadcast", Function::kAdd},
                                               {"remove", Function::kRemove},
                                               {"enqueue", Function::kEnqueue},
                                               {"dequeue", Function::kDequeue},
                                               {"drain", Function::kDrain},
                                               {"acquire", Function::kAcquire},
                                               {"release", Function::kRelease},
                                               {"access", Function::kAccess},
                                               {"transfer", Function::kTransfer},
                                               {"step", Function::kStep},
                                               {"compensate", Function::kCompensate},
                                               {"finish", Function::kFinish},
                                               {"await", Function::kAwait},
                                               {"txn", Function::kTransaction},
                                               {"send", Function::kSend},
                                               {"poll", Function::kPoll},
                                               {"commit", Function::kCommit},
                                               {"committed", Function::kCommitted}}};

}  // namespace

std::optional<Function> FunctionNamed(std::string_view name) {
  for (const Spelling& spelling : kFunctions) {
    if (spelling.name == name) return spelling.function;
  }
  return std::nullopt;
}

std::optional<Function> StepNamed(std::string_view name) {
  if (name.starts_with(':')) name.remove_prefix(1);
  if (name == "r" || name == "read") return Function::kRead;
  if (name == "w" || name == "write") return Function::kWrite;
  return name == "append" ? std::optional(Function::kAppend) : std::nullopt;
}

std::string UnknownFunction(std::string_view name) {
  std::vector<std::string_view> names{kAudit};
  for (const Spelling& spelling : kFunctions) names.push_back(spelling.name);
  return "want read, write, cas, append, add, remove, enqueue, dequeue, drain, acquire, release, access, transfer, "
         "step, "
         "compensate, finish, await, txn, send, poll, commit, committed or audit (get and put are read and write), "
         "got " +
         tracing::Quoted(name) + core::DidYouMean(name, names);
}

}  // namespace tools
