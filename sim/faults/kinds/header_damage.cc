// Header damage: a proxy between two services strips or alters the trace context of their calls. The calls still
// arrive.
//
// Without a valid traceparent, the callee starts a new trace (W3C Trace Context §4.2 and §4.3). A proxy that writes its
// own parent id, but exports no span, leaves an orphan. An invalid tracestate is dropped, and the trace stays whole.
#include "sim/faults/fault.h"

namespace sim::faults::of_header_damage {
namespace {

enum Parameters { kChance, kMode, kDirection };

void Edit(PacketScope& packet) {
  if (packet.lost() || packet.fate.headers != HeaderDamage::kNone || !packet.Happens(kChance)) return;
  packet.fate.headers = static_cast<HeaderDamage>(packet.numbers[kMode] + 1);
  packet.Effect();
}

void Begin(FaultScope& scope) {
  Links links = LinksOfVictims(scope, static_cast<Side>(scope.Word(kDirection)));
  links.RequireClass(LinkClass::kExport);
  scope.active.message = scope.physics.network.FindMessage("Call");
  scope.Interfere(Edit, std::move(links),
                  {scope.Share(kChance).parts_per_billion, static_cast<std::int64_t>(scope.Word(kMode))});
}

}  // namespace

using Form = FaultParameter::Form;
// NOLINTNEXTLINE(readability-identifier-naming): a kind is named like its file
extern const FaultKind header_damage;
const FaultKind header_damage{
    .name = "header_damage",
    .summary = "the trace headers of the victims' calls are stripped or damaged; effects: calls altered",
    .targets = "application",
    .parameters = {{"chance", Form::kShare, "100%", "probability that a call is altered"},
                   {"mode", Form::kWord, "strip",
                    "strip both headers, truncate traceparent, replace its parent id, or make tracestate invalid",
                    "strip|truncate|parent|tracestate"},
                   kDirectionParameter},
    .begin = Begin,
    .end = StopInterfering,
    .beyond = "only generated services notice it",
    .traits = {.needs_traces = true}};

}  // namespace sim::faults::of_header_damage
