#include "tools/reports/pictures/pipeline_data.h"

#include <algorithm>
#include <array>
#include <functional>
#include <span>

#include "protocols/core/text.h"
#include "tools/reports/pictures/data_writer.h"
#include "tools/reports/text/report_text.h"
#include "tools/reports/text/tier_report.h"
#include "tools/reports/text/waterfall_text.h"

namespace tools {
namespace {

class PipelineDataWriter : DataWriter {
 public:
  using DataWriter::DataWriter;

  void WritePipeline(const PipelinePicture& picture) {
    Object("pipeline", [&] {
      Object("totals", [&] { WriteTiers(picture.Totals(), out_); });
      WriteReport(picture.report);
      Number("plotted", picture.plotted.count());
      Number("bucket", picture.nodes.front().queue.width.count());
      Objects("stages", picture.stages);
      Objects("nodes", picture.nodes);
      Objects("destinations", picture.destinations);
      Objects("groups", picture.groups);
      Objects("traces", picture.traces);
    });
  }

 private:
  void WriteReport(const sim::Report& report) {
    constexpr std::size_t kMostFaults = 2'000;
    out_.Flag("ofPrograms", report.programs != nullptr);
    Number("end", report.simulated.count());
    out_.Text("cutShort", report.cut_short);
    List("notes", report.notes, [&](const sim::Note& note) { out_.String(Displayable(NoteText(note))); });
    Number("faultCount", report.windows.size());
    Objects("faults", std::span(report.windows).first(std::min(report.windows.size(), kMostFaults)));
  }

  void Write(const sim::FaultWindow& window) {
    out_.Text("kind", window.kind);
    Number("begin", window.begin.count());
    Number("end", window.end.count());
    Column("nodes", window.nodes, [](core::NodeId node) { return core::Number(node); });
  }
  void Write(const PipelinePicture::Stage& stage) {
    out_.Text("name", stage.name);
    List("components", stage.components, [&](const std::string& name) { out_.String(name); });
  }
  void Write(const PipelinePicture::Node& node) {
    out_.Text("name", node.name);
    Number("stage", node.stage);
    Column("queue", node.queue.buckets, std::identity{});
    Column("memory", node.memory.buckets, std::identity{});
    Number("queueUsed", node.queue_used);
    Number("queueSize", node.queue_size);
    Number("received", node.received);
    Number("forwarded", node.forwarded);
  }
  void Write(const PipelinePicture::Destination& destination) { Column("path", destination.path, std::identity{}); }
  void Write(const PipelinePicture::Ending& ending) {
    constexpr std::array kFates{"stored", "sampled out", "in flight", "lost", "split", "contradicted"};
    Number("destination", ending.destination);
    Number("stage", ending.stage);
    out_.Text("fate", kFates[static_cast<std::size_t>(ending.fate)]);
    if (ending.is_missing) return out_.Text("reason", "missing");
    if (ending.fate == PipelinePicture::Fate::kLost) Write(ending.reason);
  }
  void Write(facts::DiscardReason reason) {
    out_.Text("reason", facts::kDiscardReasonNames[static_cast<std::size_t>(reason)]);
  }
  void Write(const std::pair<const PipelinePicture::Ending, PipelinePicture::Group>& entry) {
    const PipelinePicture::Group& group = entry.second;
    Write(entry.first);
    Number("count", group.count);
    Number("first", group.first.count());
    Number("last", group.last.count());
    Column("series", group.series.buckets, std::identity{});
    List("nodes", group.by_node, [&](const auto& node) { Row(node.first, node.second); });
    List("examples", group.examples, [&](const auto& example) { out_.String(core::Text(example.second)); });
  }

  // A large trace is cut to some spans of each ending.
  void Write(const std::pair<const facts::TraceId, PipelinePicture::FollowedTrace>& entry) {
    constexpr std::size_t kMostSpansAlike = 20;
    std::map<PipelinePicture::Ending, std::size_t> endings;
    std::vector<PipelinePicture::FollowedSpan> shown;
    for (const PipelinePicture::FollowedSpan& span : entry.second.spans) {
      if (++endings[span.ending] <= kMostSpansAlike) shown.push_back(span);
    }
    out_.Text("id", core::Text(entry.first));
    Objects("endings", endings);
    Objects("spans", shown);
    Objects("decisions", entry.second.decisions);
    Objects("waterfalls", entry.second.waterfalls);
  }
  void Write(const Waterfall& waterfall) { WriteWaterfall(waterfall, out_); }
  void Write(const std::pair<const PipelinePicture::Ending, std::size_t>& entry) {
    Write(entry.first);
    Number("count", entry.second);
  }
  void Write(const PipelinePicture::FollowedSpan& span) {
    out_.Text("id", core::ToHex({0, span.id}).substr(16));
    out_.Flag("root", span.root);
    Write(span.ending);
    Objects("hops", span.hops);
    Number("hopsLeftOut", span.hops_left_out);
  }
  void Write(const PipelinePicture::Hop& hop) {
    constexpr std::array kActions{"emitted", "received", "read from disk", "passed on", "dropped", "stored"};
    Number("time", hop.time.count());
    Number("node", hop.node);
    out_.Text("action", kActions[static_cast<std::size_t>(hop.action)]);
    if (hop.action == PipelinePicture::Action::kDiscarded) Write(hop.reason);
  }
  void Write(const PipelinePicture::Decision& decision) {
    Number("time", decision.time.count());
    Number("node", decision.node);
    out_.Flag("keep", decision.keep);
  }

  void Objects(std::string_view key, const auto& items) {
    List(key, items, [this](const auto& item) {
      out_.BeginObject();
      Write(item);
      out_.EndObject();
    });
  }
};

}  // namespace

void WritePipelineData(const PipelinePicture& picture, FieldWriter& out) {
  PipelineDataWriter(out).WritePipeline(picture);
}

}  // namespace tools
