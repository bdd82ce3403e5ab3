// The names that reports, stories and pages give the nodes and spans of a run with traces.
//
// The engine and the invariants know a node by its number, and a span by the fingerprint of its content. People know
// "gateway/0", and a span's id with its service and name.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/core/facts/span_facts.h"
#include "tools/running/experiment.h"

namespace tools {

// As sim::Report::node_names has them. The experiment must be no swarm.
std::vector<std::string> NodeNamesOf(const Experiment& experiment);
// By node number; empty for a node that is no application. The experiment must have traffic.
std::vector<std::string> ServiceNamesOf(const Experiment& experiment);
std::string NameOfNode(const std::vector<std::string>& names, std::uint32_t node);
// Puts "gateway/0" in place of the word "n5".
std::string WithNodeNames(std::string_view text, const std::vector<std::string>& names);
// The violation's Details::nodes. If its invariant gave only a string, the nodes that are words of that string.
std::vector<core::NodeId> NodesOf(const sim::Violation& violation);

// The violation's sentence for people: "entry 176" for the word "i176", and "term 2" for "t2".
std::string SentenceOf(const sim::Violation& violation);

// The facts of Multi-Paxos give a ballot as one number, "t7". With three nodes, its messages and fields say "b2.n1".
class BallotNames {
 public:
  BallotNames() = default;  // for a protocol without ballots
  explicit BallotNames(const Experiment& experiment);
  [[nodiscard]] bool are_used() const { return nodes_ > 0; }
  // "ballot b2.n1". In any other protocol, "term 7".
  [[nodiscard]] std::string Term(core::Epoch epoch) const;
  // Puts "b2.n1" in place of the word "t7".
  [[nodiscard]] std::string In(std::string_view text) const;

 private:
  std::uint32_t nodes_ = 0;
};

struct SpanLabel {
  std::uint64_t id = 0;
  std::string service{}, name{};
  std::uint64_t start = 0, end = 0;  // of a recorded span, in nanoseconds since 1970

  // "5f3c9a1e0b7d2c44 (checkout, POST /pay)"
  [[nodiscard]] std::string Text() const;
};

// The labels of one trace's spans.
class SpanLabels {
 public:
  SpanLabels(const Experiment& experiment, const facts::TraceId& trace);
  [[nodiscard]] SpanLabel Of(core::NodeId application, std::uint64_t id) const;

 private:
  std::uint32_t first_generated_ = 0;  // node
  std::map<std::uint64_t, SpanLabel> recorded_;
};

// Names the nodes and ballots in the sentences of a report. With RunOptions::seeks_causes, it also repeats the run up
// to the violation's span, to name that.
void AddNames(const Experiment& experiment, const sim::RunOptions& request, sim::Report& report);

}  // namespace tools
