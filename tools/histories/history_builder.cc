#include "tools/histories/history_builder.h"

#include <array>
#include <vector>

#include "protocols/core/nearest.h"
#include "protocols/tracing/json.h"

namespace tools {
namespace {

using consistency::Function;

struct Spelling {
  std::string_view name;
  Function function;
};
constexpr std::array<Spelling, 20> kFunctions{
    {{"read", Function::kRead},         {"get", Function::kRead},        {"write", Function::kWrite},
     {"put", Function::kWrite},         {"cas", Function::kCas},         {"append", Function::kAppend},
     {"add", Function::kAdd},           {"broadcast", Function::kAdd},   {"remove", Function::kRemove},
     {"enqueue", Function::kEnqueue},   {"dequeue", Function::kDequeue}, {"drain", Function::kDrain},
     {"acquire", Function::kAcquire},   {"release", Function::kRelease}, {"access", Function::kAccess},
     {"transfer", Function::kTransfer}, {"step", Function::kStep},       {"compensate", Function::kCompensate},
     {"finish", Function::kFinish},     {"await", Function::kAwait}}};

}  // namespace

std::optional<Function> FunctionNamed(std::string_view name) {
  for (const Spelling& spelling : kFunctions) {
    if (spelling.name == name) return spelling.function;
  }
  return std::nullopt;
}

std::string UnknownFunction(std::string_view name) {
  if (name == "txn") return "transactions are not judged; want operations on one key each, such as read and write";
  std::vector<std::string_view> names{kAudit};
  for (const Spelling& spelling : kFunctions) names.push_back(spelling.name);
  return "want read, write, cas, append, add, remove, enqueue, dequeue, drain, acquire, release, access, transfer, "
         "step, "
         "compensate, finish, await or audit (get and put are read and write), got " +
         tracing::Quoted(name) + core::DidYouMean(name, names);
}

}  // namespace tools
