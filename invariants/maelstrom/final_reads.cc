#include "invariants/maelstrom/final_reads.h"

#include "invariants/settle_time.h"

namespace invariants {

Ruling FinalReads::Serves(core::NodeId node) {
  members.try_emplace(node);
  return Ruling::Noted();
}

Ruling FinalReads::On(core::NodeId node, const facts::InCore&, core::TrueTime now) {
  members[node].healed = true;
  quiet_since = now;
  return Ruling::Noted();
}

Ruling FinalReads::On(core::NodeId, const facts::TimeToSettle& f, core::TrueTime) {
  settle = f;
  return Ruling::Noted();
}

Ruling FinalReads::On(core::NodeId node, const facts::OperationCalled& f, core::TrueTime now) {
  if (f.function == facts::OperationCalled::Function::kAdd) {
    open_adds[f.request] = f.value;
    quiet_since = now;
  } else if (f.function == facts::OperationCalled::Function::kFinalRead) {
    members[node].request = f.request;
    members[node].called = now;
  }
  return Ruling::Noted();
}

std::optional<std::int64_t> FinalReads::End(const facts::OperationEnded& f, core::TrueTime now) {
  if (const auto add = open_adds.extract(f.request)) {
    quiet_since = now;
    return add.mapped();
  }
  for (auto& [node, member] : members) {
    if (member.request == f.request && f.outcome == facts::OperationEnded::Outcome::kOk) member.values = f.values;
  }
  return std::nullopt;
}

std::vector<Ruling> FinalReads::Judge(absl::FunctionRef<std::string(const std::vector<std::int64_t>&)> problem) const {
  std::vector<Ruling> rulings;
  for (const auto& [node, member] : members) {
    if (!member.healed) continue;
    const std::string read = "the final read of " + core::Text(node) + " ";
    if (!member.values) {
      rulings.push_back(Ruling::Undecided(read + "got no result"));
      continue;
    }
    const std::string wrong = problem(*member.values);
    rulings.push_back(wrong.empty() ? Ruling::Fine() : JudgeWrong(member, read + wrong));
  }
  return rulings;
}

Ruling FinalReads::JudgeWrong(const Member& reader, const std::string& problem) const {
  for (const auto& [node, member] : members) {
    if (!member.healed) return Ruling::Hopeless(problem + ", but " + core::Text(node) + " was not healed");
  }
  const core::Duration lacking = kQuietTime - (reader.called - quiet_since);
  if (lacking <= core::Duration{}) return JudgeUnconverged(settle, problem);
  return AskToSettle(problem + ", but the nodes had less than " + core::FormatDuration(kQuietTime) + " to converge",
                     std::max(settle.given + 2 * lacking, settle.to_converge));
}

void TellOfFinalRead(Story& story, const std::vector<std::int64_t>& values) {
  constexpr core::RequestId kAdd{{}, 1}, kRead{{}, 2};
  story(0, facts::OperationCalled{kAdd, facts::OperationCalled::Function::kAdd, 7});
  story(0, facts::OperationEnded{kAdd});
  story(0, facts::InCore{});
  story.At(FinalReads::kQuietTime);
  story(0, facts::OperationCalled{kRead, facts::OperationCalled::Function::kFinalRead});
  story(0, facts::OperationEnded{.request = kRead, .values = values});
  story.AtEnd();
}

}  // namespace invariants
