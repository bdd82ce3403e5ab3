// An exporter is a caller: these facts show its attempts as a client's writes, so that the same rules judge both.
//
// No node announces them. The witness supplies them for applications that export straight to the cluster
// (tools/binding/witness/export_attempts.h). They are types of their own, since no rule of consistency applies to
// exports.
#pragma once

#include <variant>

#include "protocols/core/facts.h"

namespace facts {

struct ExportSent : Invoked {};
struct ExportServed : Returned {};
struct ExportFailed : Abandoned {};

using OfExporters = std::variant<ExportSent, ExportServed, ExportFailed>;
// The OptionalFacts of an invariant that handles Invoked, Returned and Abandoned for clients and exporters alike.
using OfCallers = std::variant<Invoked, Returned, Abandoned, ExportSent, ExportServed, ExportFailed>;

}  // namespace facts
