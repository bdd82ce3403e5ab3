#include "tools/programs/evidence.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "tools/programs/console.h"

namespace tools::programs {

void EvidenceLog::Tally::AddError(const std::string& error) {
  constexpr std::size_t kMostErrors = 100, kLongestError = 200;
  const std::string text = Excerpt(error, kLongestError);
  if (errors.size() < kMostErrors || errors.contains(text)) ++errors[text];
}

sim::programs::Evidence EvidenceLog::Tally::As(sim::programs::Evidence::Kind kind, std::string_view subject) const {
  sim::programs::Evidence evidence{kind, std::string(subject), tried, shown};
  for (const auto& [error, times] : errors) {
    if (times <= evidence.times_of_error) continue;
    evidence.commonest_error = error;
    evidence.times_of_error = times;
  }
  return evidence;
}

void EvidenceLog::Begin(core::RequestId id, Task task, bool after_healing) {
  Caller& caller = callers_[id.client];
  caller = {id.sequence, task, after_healing, caller.served_after_healing, std::exchange(steers_to_roll_, false)};
  ++operations_[task.operation].all.tried;
  if (after_healing) ++operations_[task.operation].healed.tried;
}

EvidenceLog::Caller* EvidenceLog::End(core::RequestId id) {
  Caller& caller = callers_[id.client];
  if (caller.sequence != id.sequence) return nullptr;
  caller.sequence.reset();
  return &caller;
}

void EvidenceLog::Acknowledged(core::RequestId id) {
  Caller* const caller = End(id);
  if (caller == nullptr) return;
  Operation& operation = operations_[caller->task.operation];
  ++operation.all.shown;
  operation.last_error.reset();
  const Task& task = caller->task;
  if (task.operation == kWriteOperation) written_key_ = task.key;
  if (!caller->after_healing) return;
  ++operation.healed.shown;
  caller->served_after_healing = true;
  if (!caller->in_roll) return;
  AnswerRoll(task);
  if (task.operation == kWriteOperation || task.operation == kCasOperation)
    read_back_ = {kReadOperation, task.member, task.key};
}

void EvidenceLog::Failed(core::RequestId id, const std::string& error, bool answers_roll) {
  const Caller* const caller = End(id);
  if (caller == nullptr) return;
  Operation& operation = operations_[caller->task.operation];
  operation.all.AddError(error);
  operation.last_error = error;
  if (!caller->after_healing) return;
  operation.healed.AddError(error);
  if (caller->in_roll) answers_roll ? AnswerRoll(caller->task) : RollOf(caller->task).AddError(error);
}

void EvidenceLog::WantWrite(const sim::Plan& plan) {
  wants_write_ = plan.workload.mix.reads.parts_per_billion < sim::Ratio::kBillion;
}

std::string_view EvidenceLog::LackingOperation() const {
  for (const std::string_view name : {kWriteOperation, kCasOperation, kReadOperation}) {
    const auto operation = operations_.find(name);
    if (operation != operations_.end() ? operation->second.healed.shown == 0 : name == kWriteOperation && wants_write_)
      return name;
  }
  return "";
}

// One silent member decides the verdict, so the roll call ends there.
std::optional<EvidenceLog::Task> EvidenceLog::NextOfRoll() {
  constexpr std::uint64_t kAttempts = 4;
  for (const std::string_view operation : steered_) {
    for (const auto& member : members_) {
      const Task task{operation, member.first, written_key_};
      if (!operations_.contains(operation) || IsExcused(task.member) || RollOf(task).shown > 0) continue;
      return RollOf(task).tried < kAttempts ? std::optional(task) : std::nullopt;
    }
  }
  return std::nullopt;
}

// The first request stays as drawn, since a read may show a loss that a write would cover.
EvidenceLog::Task EvidenceLog::Steer(Task drawn, const sim::RequestDraw& draw) {
  steers_to_roll_ = false;
  if (draw.self != 0 || !draw.client.probing) return drawn;
  draw.client.probing = false;
  if (!callers_[core::ClientId{0}].served_after_healing) return drawn;
  if (const std::string_view lacking = LackingOperation(); !lacking.empty()) return {lacking, drawn.member, drawn.key};
  if (read_back_) return *std::exchange(read_back_, std::nullopt);
  const std::optional<Task> next = NextOfRoll();
  steers_to_roll_ = next.has_value();
  if (next) CallRoll(*next);
  draw.client.probing = !next;
  return next.value_or(drawn);
}

std::string_view EvidenceLog::NeverAcknowledged() const {
  const auto idle = std::ranges::find_if(operations_, [](const auto& entry) { return entry.second.all.shown == 0; });
  return idle == operations_.end() ? "" : idle->first;
}

bool EvidenceLog::WasServedAfterHealing() const {
  return std::ranges::any_of(operations_, [](const auto& entry) { return entry.second.healed.shown > 0; });
}

facts::SuccessesCounted EvidenceLog::Successes(sim::Ratio required) const {
  facts::SuccessesCounted counted{.required_per_billion = required.parts_per_billion};
  for (const auto& [name, operation] : operations_) {
    counted.succeeded += operation.all.shown;
    counted.ended += operation.all.tried;
  }
  for (const auto& [client, caller] : callers_) counted.ended -= caller.sequence ? 1 : 0;
  // The successes of one kind must not hide the failures of another.
  for (const auto& [operation, plural] :
       {std::pair(kReadOperation, "reads"), std::pair(kWriteOperation, "writes"),
        std::pair(kExportOperation, "exports"), std::pair(kQueryOperation, "queries")}) {
    const std::string_view name = operation;
    const auto kind = operations_.find(std::string(name));
    if (kind == operations_.end()) continue;
    const auto is_open = [name](const auto& entry) {
      return entry.second.sequence && entry.second.task.operation == name;
    };
    const std::uint64_t ended =
        kind->second.all.tried - static_cast<std::uint64_t>(std::ranges::count_if(callers_, is_open));
    if (kind->second.all.shown * counted.ended >= counted.succeeded * ended) continue;
    counted.succeeded = kind->second.all.shown;
    counted.ended = ended;
    counted.operations = plural;
  }
  return counted;
}

std::vector<sim::programs::Evidence> EvidenceLog::Evidence() const {
  using Kind = sim::programs::Evidence::Kind;
  std::vector<sim::programs::Evidence> evidence;
  evidence.reserve(operations_.size());
  for (const auto& [name, operation] : operations_) evidence.push_back(operation.all.As(Kind::kOperation, name));
  for (const auto& [name, operation] : operations_) {
    if (operation.all.shown == 0) continue;
    Tally healed = operation.healed;
    // A recording may end before the storm does. Its last export then decides.
    if (name == kExportOperation && healed.tried == 0 && operation.last_error)
      healed = {.tried = 1, .errors = {{*operation.last_error, 1}}};
    const bool is_shown = name == kWriteOperation || name == kExportOperation || healed.shown == 0;
    if (healed.tried > 0 && is_shown) evidence.push_back(healed.As(Kind::kAfterHealing, name));
  }
  for (const auto& [member, tally] : members_) {
    if (!IsExcused(member)) evidence.push_back(tally.As(Kind::kMember, absl::StrCat("n", member)));
  }
  if (!unfinished_.empty()) evidence.push_back({Kind::kOperatorsWork, "operator", 1, 0, unfinished_, 1});
  for (const auto& [task, tally] : roll_) {
    if (tally.tried > 0 && tally.shown == 0)
      evidence.push_back(tally.As(Kind::kRollCall, absl::StrCat(std::string(task.first), " at n", task.second)));
  }
  return evidence;
}

}  // namespace tools::programs
