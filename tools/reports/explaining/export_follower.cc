#include "tools/reports/explaining/export_follower.h"

#include <array>

#include "tools/running/names.h"
#include "tools/support/number_text.h"

namespace tools::story {
namespace {

using Meaning = ExportPacket::Meaning;

std::string TermsOf(const ExportPacket& answer) {
  if (answer.rejected > 0) return "a partial success, which rejects " + Count(answer.rejected, "span");
  return answer.retry_after.count() > 0 ? "retry after " + Rounded(answer.retry_after) : "";
}

std::set<std::uint64_t> SpansIn(const tracing::Batch& batch, const SpanSubject& subject) {
  std::set<std::uint64_t> ids;
  for (const tracing::SpanSummary& span : batch.spans()) {
    if (subject.has_way && span.content.high != subject.content.high) continue;  // such as another report of it
    if (collector::ToFact(span.trace) == subject.trace && subject.Follows(span.id.value)) ids.insert(span.id.value);
  }
  return ids;
}

}  // namespace

void ExportFollower::On(Lane node, const witness::Step& step) {
  if (step.cause == witness::Step::Cause::kAnswer) Note(node, step.answer);
  if (step.cause == witness::Step::Cause::kRefusal) Note(node, step.refusal);
  for (const auto& [to, m] : step.exports) Note(node, *m);
  for (const auto& [to, m] : step.answers) Note(core::Number(to), *m);
  for (const auto& [to, m] : step.refusals) Note(core::Number(to), *m);
}

void ExportFollower::Note(Lane exporter, const collector::Export& m) {
  std::set<std::uint64_t> spans = SpansIn(m.batch, subject_);
  if (spans.empty() && !sequences_.contains({exporter, m.sequence})) return;
  sequences_[{exporter, m.sequence}] = spans;
  messages_[{exporter, core::Text(m), CurrentEvent()}] = {Meaning::kExport, m.sequence, std::move(spans)};
}

void ExportFollower::Note(Lane exporter, const collector::ExportAnswer& m) {
  if (!sequences_.contains({exporter, m.sequence})) return;
  const Meaning meaning = m.status == collector::ExportStatus::kOk ? Meaning::kAcknowledgement : Meaning::kRetry;
  messages_[{exporter, core::Text(m), 0}] = {.meaning = meaning, .sequence = m.sequence, .rejected = m.rejected};
}

void ExportFollower::Note(Lane exporter, const collector::ExportRefused& m) {
  if (!sequences_.contains({exporter, m.sequence})) return;
  for (const std::uint64_t span : sequences_[{exporter, m.sequence}]) {
    if (m.permanent) refused_.emplace(exporter, span);
  }
  const Meaning meaning = m.permanent ? Meaning::kRefusal : Meaning::kRetry;
  messages_[{exporter, core::Text(m), 0}] = {.meaning = meaning, .sequence = m.sequence, .retry_after = m.retry_after};
}

const ExportPacket* ExportFollower::Find(Lane exporter, const std::string& text, std::uint64_t sent) const {
  const auto after = messages_.upper_bound({exporter, text, sent});
  if (after == messages_.begin()) return nullptr;
  const auto& [key, message] = *std::prev(after);
  return std::get<0>(key) == exporter && std::get<1>(key) == text ? &message : nullptr;
}

// An answer is about the last export with its number that has reached its sender.
std::vector<ExportPacket> ExportFollower::PacketsIn(const sim::Timeline& timeline) const {
  std::vector<ExportPacket> found;
  std::map<std::tuple<Lane, Lane, std::uint64_t>, std::map<std::uint64_t, const ExportPacket*>> arrived;
  for (std::size_t place = 0; place < timeline.packets.size(); ++place) {
    const sim::Timeline::Packet& packet = timeline.packets[place];
    const std::string& text = sim::ContentOf(timeline, packet);
    const ExportPacket* const request = Find(packet.from, text, packet.sent);
    if (request != nullptr && request->meaning == Meaning::kExport) {
      if (packet.delivered != 0) arrived[{packet.from, packet.to, request->sequence}][packet.delivered] = request;
      found.emplace_back(*request).place = place;
    } else if (const ExportPacket* answer = Find(packet.to, text, 0)) {
      const auto& requests = arrived[{packet.to, packet.from, answer->sequence}];
      const auto later = requests.upper_bound(packet.sent);
      if (later == requests.begin()) continue;
      found.emplace_back(*answer).place = place;
      found.back().spans = std::prev(later)->second->spans;
    }
  }
  return found;
}

SpanAct SendingOf(const ExportPacket& sent, const sim::Report& report) {
  constexpr std::array kVerbs{"sends", "acknowledges", "sends a retryable error for", "sends a permanent error for"};
  const sim::Timeline::Packet& packet = report.timeline->packets[sent.place];
  Line line{packet.sent,   report.timeline->events[packet.sent].time,         Kind::kSpan,
            {packet.from}, kVerbs.at(static_cast<std::size_t>(sent.meaning)), TermsOf(sent)};
  // A packet that arrives has its arrow there.
  if (packet.delivered == 0) {
    line.kind = Kind::kData;
    line.detail = Detail::kExport;
    line.peer = packet.to;
    line.failed = true;
    AddRemark(line, sim::Timeline::kFateNames.at(static_cast<std::size_t>(packet.fate)));
  }
  return {std::move(line), " to " + NameOfNode(report.node_names, packet.to)};
}

SpanAct ArrivalOf(const ExportPacket& answer, const sim::Report& report, bool forgets) {
  constexpr std::array kAnswers{"", "gets the acknowledgement of ", "gets a retryable error from ",
                                "gets a permanent error from "};
  const sim::Timeline::Packet& packet = report.timeline->packets[answer.place];
  const std::string verb = kAnswers.at(static_cast<std::size_t>(answer.meaning)) +
                           NameOfNode(report.node_names, packet.from) + (forgets ? " and forgets" : " for");
  Line line{packet.delivered, packet.end, Kind::kMessage, {packet.to}, verb, TermsOf(answer)};
  line.peer = packet.from;
  return {std::move(line)};
}

}  // namespace tools::story
