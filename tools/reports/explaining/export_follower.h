// ExportFollower: finds the packets that export a story's spans, and those that answer these exports.
//
// A node's facts are its own bookkeeping: a collector may announce a second copy of a span only to acknowledge it. So
// sends and answers are told from the timeline's packets. A packet has only its text, and the witness's steps have the
// message with that text.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "tools/binding/witness/step.h"
#include "tools/reports/explaining/protocol_story.h"
#include "tools/reports/explaining/span_acts.h"

namespace tools::story {

struct ExportPacket {
  enum class Meaning : std::uint8_t { kExport, kAcknowledgement, kRetry, kRefusal };
  Meaning meaning{};
  std::uint64_t sequence = 0;
  std::set<std::uint64_t> spans{};  // of the subject, in the export
  std::uint64_t rejected = 0;       // of all spans in the export
  core::Duration retry_after{};
  std::size_t place = 0;  // in the timeline
};

class ExportFollower {
 public:
  explicit ExportFollower(const SpanSubject& subject) : subject_(subject) {}

  void On(Lane node, const witness::Step& step);
  // Whether an export of this span has got a permanent error so far.
  [[nodiscard]] bool WasRefused(Lane exporter, std::uint64_t span) const { return refused_.contains({exporter, span}); }
  // In the order of sending. It lacks those answers of the cluster that never arrive.
  [[nodiscard]] std::vector<ExportPacket> PacketsIn(const sim::Timeline& timeline) const;

 private:
  void Note(Lane exporter, const collector::Export& m);
  void Note(Lane exporter, const collector::ExportAnswer& m);
  void Note(Lane exporter, const collector::ExportRefused& m);
  [[nodiscard]] const ExportPacket* Find(Lane exporter, const std::string& text, std::uint64_t sent) const;

  SpanSubject subject_;
  std::map<std::pair<Lane, std::uint64_t>, std::set<std::uint64_t>> sequences_;  // the spans, by exporter and number
  std::set<std::pair<Lane, std::uint64_t>> refused_;
  // By exporter, text and event. A faulty exporter may use one sequence number for different spans.
  std::map<std::tuple<Lane, std::string, std::uint64_t>, ExportPacket> messages_;
};

// The acts of the packet's sender, and of an answer's receiver. They name no span yet.
SpanAct SendingOf(const ExportPacket& sent, const sim::Report& report);
SpanAct ArrivalOf(const ExportPacket& answer, const sim::Report& report, bool forgets);

}  // namespace tools::story
