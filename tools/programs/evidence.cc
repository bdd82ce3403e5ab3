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

void EvidenceLog::Begin(core::RequestId id, std::string_view operation, bool after_healing) {
  Caller& caller = callers_[id.client];
  caller = {id.sequence, operation, after_healing, caller.served_after_healing};
  ++operations_[operation].all.tried;
  if (after_healing) ++operations_[operation].healed.tried;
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
  Operation& operation = operations_[caller->operation];
  ++operation.all.shown;
  operation.last_error.reset();
  if (!caller->after_healing) return;
  ++operation.healed.shown;
  caller->served_after_healing = true;
}

void EvidenceLog::Failed(core::RequestId id, const std::string& error) {
  const Caller* const caller = End(id);
  if (caller == nullptr) return;
  Operation& operation = operations_[caller->operation];
  operation.all.AddError(error);
  operation.last_error = error;
  if (caller->after_healing) operation.healed.AddError(error);
}

// The first request stays as drawn, since a read may show a loss that a write would cover.
std::string_view EvidenceLog::Steer(std::string_view drawn, const sim::RequestDraw& draw) const {
  constexpr std::uint32_t kAlways = 1'000'000'000;
  if (draw.self != 0 || !draw.client.probing) return drawn;
  const auto cas = operations_.find(kCasOperation), write = operations_.find(kWriteOperation);
  std::vector<std::string_view> lacking;
  if (cas != operations_.end() && cas->second.all.shown == 0) lacking.push_back(kCasOperation);
  if (write != operations_.end() ? write->second.healed.shown == 0 : draw.mix.reads.parts_per_billion < kAlways)
    lacking.push_back(kWriteOperation);
  if (lacking.empty()) return drawn;
  const auto caller = callers_.find(core::ClientId{0});
  const std::string_view next = caller != callers_.end() && caller->second.served_after_healing ? lacking[0] : drawn;
  draw.client.probing = lacking.size() == 1 && next == lacking[0];
  return next;
}

std::string_view EvidenceLog::NeverAcknowledged() const {
  const auto idle = std::ranges::find_if(operations_, [](const auto& entry) { return entry.second.all.shown == 0; });
  return idle == operations_.end() ? "" : idle->first;
}

std::vector<sim::programs::Evidence> EvidenceLog::Evidence() const {
  using Kind = sim::programs::Evidence::Kind;
  std::vector<sim::programs::Evidence> evidence;
  for (const auto& [name, operation] : operations_) evidence.push_back(operation.all.As(Kind::kOperation, name));
  for (const auto& [name, operation] : operations_) {
    if ((name != kWriteOperation && name != kExportOperation) || operation.all.shown == 0) continue;
    Tally healed = operation.healed;
    // A recording may end before the storm does. Its last export then decides.
    if (healed.tried == 0 && operation.last_error) healed = {.tried = 1, .errors = {{*operation.last_error, 1}}};
    if (healed.tried > 0) evidence.push_back(healed.As(Kind::kAfterHealing, name));
  }
  for (const auto& [member, tally] : members_) evidence.push_back(tally.As(Kind::kMember, absl::StrCat("n", member)));
  return evidence;
}

}  // namespace tools::programs
