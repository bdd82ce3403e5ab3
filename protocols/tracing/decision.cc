#include "protocols/tracing/decision.h"

#include <string>
#include <string_view>
#include <utility>

#include "protocols/core/wire.h"

namespace tracing::inline shipped {
namespace {

constexpr std::string_view kDecisionsTag = "\xFA\x7F";  // field 2047, length-delimited

}  // namespace

Batch EncodeDecisions(const core::List<Decision>& decisions) {
  std::string bytes(kDecisionsTag);
  core::AppendWire(bytes, core::ToWire(decisions));
  return Batch::FromOwn(std::move(bytes), {}, "decisions");
}

bool HasDecisions(const Batch& batch) { return batch.spans().empty() && batch.bytes().starts_with(kDecisionsTag); }

core::List<Decision> DecodeDecisions(const Batch& batch) {
  if (!HasDecisions(batch)) return {};
  core::WireReader field{batch.bytes().substr(kDecisionsTag.size())};
  core::List<Decision> decisions;
  if (!core::FromWire(field.Bytes(field.Length()), decisions)) decisions.clear();
  return decisions;
}

Batch KeepFirstDecisions(const Batch& proposals, core::FingerprintMap<Decision>& decided) {
  core::List<Decision> decisions = DecodeDecisions(proposals);
  for (Decision& decision : decisions)
    decision = *decided.TryEmplace(core::FingerprintOf(decision.trace), decision).first;
  return EncodeDecisions(decisions);
}

}  // namespace tracing::inline shipped
