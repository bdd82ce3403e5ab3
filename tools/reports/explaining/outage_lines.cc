#include "tools/reports/explaining/outage_lines.h"

#include <algorithm>
#include <cstddef>
#include <vector>

#include "scenarios/format/printable.h"
#include "tools/binding/availability.h"
#include "tools/support/number_text.h"

namespace tools::story {
namespace outage_lines {
namespace {

bool IsOfKind(const Line& request, sim::RequestKind kind) {
  return kind == sim::RequestKind::kAny ||
         request.detail == (kind == sim::RequestKind::kRead ? Detail::kRead : Detail::kWrite);
}

}  // namespace
}  // namespace outage_lines

std::optional<ToldOutage> ToldOutage::Of(const sim::Report& report) {
  const sim::ServiceLevel* const level = report.violation ? JudgedService(report.violation->monitor, report) : nullptr;
  if (level == nullptr) return std::nullopt;
  return ToldOutage{level, level->Longest()};
}

std::string ToldOutage::BeginWords() const {
  std::string what = level->hop == sim::kHopOfClients ? "request" : "export to " + scenarios::Printable(level->hop);
  if (level->kind != sim::RequestKind::kAny) what = level->kind == sim::RequestKind::kRead ? "read" : "write";
  if (level->kind == sim::RequestKind::kQuery) what = "query";
  const bool names_collector = what.starts_with("export") && !(level->receiver.empty() && level->sender.empty());
  what = names_collector ? "export to " + scenarios::Printable(level->HopWords())
                         : what + scenarios::Printable(level->PlaceWords());
  return "the outage begins: no " + what + " succeeds for " + Rounded(period.length());
}

// No single request proves that too many have failed. So the story has the first, the middle and the last one.
void MarkRequests(const ToldOutage& outage, Story& story) {
  std::vector<Line*> failed, in_outage;
  Line* recovery = nullptr;
  for (const Line& request : story.lines) {
    if (request.kind != Kind::kRequest || !request.sequel || !outage_lines::IsOfKind(request, outage.level->kind))
      continue;
    Line& result = story.lines[*request.sequel];
    if (!result.failed) {
      const bool is_later = outage.has_period() && result.time >= outage.period.until;
      if (is_later && (recovery == nullptr || result.event < recovery->event)) recovery = &result;
    } else if (!std::ranges::binary_search(outage.level->excused_at, result.time)) {
      failed.push_back(&result);
      if (result.time >= outage.period.from && request.time < outage.period.until) in_outage.push_back(&result);
    }
  }
  const std::vector<Line*>& shown = in_outage.empty() ? failed : in_outage;
  for (std::size_t half = 0; half <= 2 && !shown.empty(); ++half) shown[half * (shown.size() - 1) / 2]->proves = true;
  if (recovery != nullptr) recovery->detail = Detail::kEndsOutage;
}

}  // namespace tools::story
