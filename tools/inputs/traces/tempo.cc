#include "tools/inputs/traces/tempo.h"

#include "protocols/tracing/otlp.h"

namespace tracing::inline shipped {
namespace {

bool TakeEach(TraceReader& in, const TakeExport& take) {
  in.BeginArray();
  while (in.NextElement()) {
    const std::size_t line = in.Line();
    in.BeginExport();
    faultline::otlp::ExportTraceServiceRequest request;
    ReadResourceSpans(in, *request.add_resource_spans());
    if (!in.ok() || !take(request, line)) return false;
  }
  return in.ok();
}

}  // namespace

bool ReadStoredTrace(TraceReader& in, const TakeExport& take) {
  in.BeginObject();
  while (const auto field = in.NextField()) {
    if (*field != "batches" && *field != "resourceSpans") {
      in.Skip();
    } else if (!TakeEach(in, take)) {
      return false;
    }
  }
  return in.ok();
}

bool ReadTraceAnswer(TraceReader& in, const TakeExport& take) {
  in.BeginObject();
  while (const auto field = in.NextField()) {
    if ((*field != "trace" && *field != "result") || in.Peek() != TraceReader::Kind::kObject) {
      in.Skip();
    } else if (!ReadStoredTrace(in, take)) {
      return false;
    }
  }
  return in.ok();
}

}  // namespace tracing::inline shipped
