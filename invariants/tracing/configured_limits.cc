// Configured limits: an exporter or a processor stays within the sizes and counts that its settings give. The witness
// counts, whereas bounded-memory believes the collector's own level.
#include <array>
#include <cstdint>

#include "invariants/invariant.h"
#include "protocols/core/facts/witness_facts.h"

namespace invariants::configured_limits {
namespace {

// By facts::AmountSeen::Kind.
constexpr std::array kAmounts{
    "the level of a queue",
    "the size of a batch",
    "the number of a queue's requests in flight",
    "the number of traces in memory",
    "the number of reports of one span",
    "the number of attempts at an export that allows no retry",
    "the number of attempts in a row at one of several collectors",
    "the number of errors that a waiting sender was not told of",
    "the number of requests in which a persistent queue differs from its disk",
    "the number of spans that a standby got although the exporter before it had not failed them",
    "the number of spans that an exporter failed and its standby did not get",
    "the number of spans that follow a decision which the sampler had to forget"};

struct ConfiguredLimits {
  static constexpr Traits kTraits = kBackstop;
  static constexpr std::string_view kNoOccasion = "nothing was exported";

  static Ruling On(core::NodeId node, const facts::AmountSeen& f) {
    if (f.amount <= f.most) return Ruling::Fine();
    const auto kind = static_cast<std::uint32_t>(f.kind);
    return Ruling::Broken(
        core::Texts("at ", node, ", ", kAmounts.at(kind), " is ", f.amount, ", but may be at most ", f.most),
        ViolationKind(kind));
  }
};

void Accepted(Story& story) { story(3, facts::AmountSeen{facts::AmountSeen::Kind::kBatch, 512, 512}); }
void Rejected(Story& story) { story(3, facts::AmountSeen{facts::AmountSeen::Kind::kBatch, 513, 512}); }

REGISTER_INVARIANT("configured-limits", ConfiguredLimits,
                   "no queue, batch or number of attempts exceeds its setting, as counted outside the node",
                   "OpenTelemetry specification, batching processor; Collector, exporterhelper and batch processor",
                   facts::AmountSeen);

}  // namespace
}  // namespace invariants::configured_limits
