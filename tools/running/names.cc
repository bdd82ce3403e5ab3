#include "tools/running/names.h"

#include <algorithm>
#include <array>
#include <atomic>
#include <charconv>
#include <optional>
#include <set>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "invariants/traits.h"
#include "protocols/collector/tiers/topology.h"
#include "protocols/tracing/otlp.h"
#include "scenarios/format/printable.h"
#include "sim/programs/plan.h"
#include "tools/binding/observer.h"

namespace tools {
namespace {

// A name from a file, on one line and of bounded length.
std::string ShortName(std::string_view name) {
  constexpr std::size_t kLongest = 80;
  std::size_t end = std::min(name.size(), kLongest);
  while (end > 0 && end < name.size() && (static_cast<unsigned char>(name[end]) & 0xC0U) == 0x80U) --end;
  return scenarios::Printable(std::string(name.substr(0, end))) + (end < name.size() ? "…" : "");
}

std::string ServiceName(std::string_view recorded) {
  return recorded.empty() ? "unknown_service" : ShortName(recorded);
}

std::string ServiceOfResource(const faultline::otlp::Resource& resource) {
  for (const faultline::otlp::KeyValue& attribute : resource.attributes()) {
    if (attribute.key() == "service.name") return ServiceName(attribute.value().string_value());
  }
  return ServiceName("");
}

std::uint32_t FirstApplicationOf(const Experiment& experiment) {
  return sim::programs::FirstApplicationOf(experiment.scenario.plan) + experiment.traffic->tiers.nodes;
}

// 5 for the word "n5" and the label 'n'.
std::optional<std::uint64_t> NumberInWord(std::string_view word, char label) {
  std::uint64_t number = 0;
  const char* const end = word.data() + word.size();
  if (word.size() < 2 || word.front() != label) return std::nullopt;
  const auto [rest, error] = std::from_chars(word.data() + 1, end, number);
  return rest == end && error == std::errc() ? std::optional(number) : std::nullopt;
}

// Replaces each word that is the label with a number, unless its name is empty.
std::string WithWordsNamed(std::string_view text, char label, absl::FunctionRef<std::string(std::uint64_t)> name_of) {
  const auto is_letter = [](char c) { return absl::ascii_isalnum(c) || c == '_'; };
  std::string named;
  while (!text.empty()) {
    const auto size = static_cast<std::size_t>(std::ranges::find_if_not(text, is_letter) - text.begin());
    const std::string_view word = text.substr(0, std::max<std::size_t>(size, 1));
    text.remove_prefix(word.size());
    const std::optional<std::uint64_t> number = NumberInWord(word, label);
    const std::string name = number ? name_of(*number) : "";
    named += name.empty() ? word : name;
  }
  return named;
}

// A tier that is called "t1" must not be spelled as a ballot.
bool HasTierNamedLikeATerm(const sim::Plan& plan) {
  return std::ranges::any_of(plan.tiers,
                             [](const sim::TierPlan& tier) { return NumberInWord(tier.name, 't').has_value(); });
}

// Stops the run when the span is emitted.
struct EmissionFinder {
  core::Fingerprint content;
  std::atomic<bool> stop = false;
  std::optional<std::pair<core::NodeId, facts::SpanEmitted>> found{};

  void On(core::NodeId node, const facts::SpanEmitted& f, core::TrueTime /*now*/) {
    if (f.content.high != content.high) return;  // invariants forget the low half of an old span
    found = {node, f};
    stop = true;
  }
};

void NameSpan(const Experiment& experiment, const sim::RunOptions& request, sim::Report& report) {
  sim::Violation& violation = *report.violation;
  EmissionFinder finder{*violation.details.span};
  Observer<EmissionFinder, std::variant<facts::SpanEmitted>> observer({&finder});
  const sim::RunOptions again{.seed = request.seed,
                              .fresh = request.fresh,
                              .stop = &finder.stop,
                              .keep_going = request.keep_going,
                              .confirms = false,
                              .seeks_causes = false,
                              .span_observer = &observer};
  if (!Run(experiment, again).ok() || !finder.found) return;
  const auto& [node, span] = *finder.found;
  const std::string fingerprint = core::Text(span.content);
  const std::string name = SpanLabels(experiment, span.trace).Of(node, span.span).Text();
  const auto spell = [&](std::string& text) { absl::StrReplaceAll({{fingerprint, name}}, &text); };
  spell(violation.explanation);
  for (sim::MonitorReport& monitor : report.monitors) spell(monitor.explanation);
}

}  // namespace

std::vector<std::string> NodeNamesOf(const Experiment& experiment) {
  if (!experiment.traffic) return sim::programs::NamesOfMachines(experiment.scenario.plan);
  const collector::Traffic& traffic = *experiment.traffic;
  std::vector<std::string> names;
  std::set<std::string> taken;
  const auto add = [&](std::string name) {
    // A service that is called "n0" or "backend" must not be mistaken for that node.
    const bool is_numbered = name.size() > 1 && name[0] == 'n' && absl::ascii_isdigit(name[1]);
    if (is_numbered || !taken.insert(name).second) absl::StrAppend(&name, " (node ", names.size(), ")");
    names.push_back(std::move(name));
  };
  if (const auto& topology = traffic.tiers.topology) {
    for (std::uint32_t i = 0; i < topology->backend.count; ++i)
      add(topology->backend.count == 1 ? "backend" : absl::StrCat("backend/", i));
    for (const collector::tiers::Tier& tier : topology->tiers) {
      for (std::uint32_t i = 0; i < tier.nodes.count; ++i) add(absl::StrCat(ShortName(tier.name), "/", i));
    }
  } else {
    names.resize(experiment.scenario.plan.nodes);
    if (names.size() < FirstApplicationOf(experiment))
      add(std::string(sim::programs::HasObjectStore(experiment.scenario.plan) ? sim::programs::kObjectStoreName
                                                                              : "backend"));
  }
  for (std::string& service : ServiceNamesOf(experiment)) {
    if (!service.empty()) add(std::move(service));
  }
  return names;
}

std::vector<std::string> ServiceNamesOf(const Experiment& experiment) {
  const collector::Traffic& traffic = *experiment.traffic;
  const collector::Assignment assignment = collector::Assign(traffic);
  std::vector<std::string> names(FirstApplicationOf(experiment));
  for (std::uint32_t i = 0; i < assignment.applications(); ++i) {
    names.push_back(i < assignment.replaying
                        ? ServiceName(traffic.recorded[assignment.recorded[i].front()].batch.service())
                        : absl::StrCat("service-", i - assignment.replaying));
  }
  return names;
}

std::string NameOfNode(const std::vector<std::string>& names, std::uint32_t node) {
  return node < names.size() && !names[node].empty() ? names[node] : core::Text(core::NodeId{node});
}

std::string WithNodeNames(std::string_view text, const std::vector<std::string>& names) {
  if (names.empty()) return std::string(text);
  return WithWordsNamed(text, 'n', [&](std::uint64_t node) { return node < names.size() ? names[node] : ""; });
}

std::vector<core::NodeId> NodesOf(const sim::Violation& violation) {
  std::vector<core::NodeId> nodes = violation.details.nodes;
  if (!nodes.empty()) return nodes;
  const std::vector<std::string> words = absl::StrSplit(violation.explanation, absl::ByAnyChar(" ,:;()'"));
  for (const std::string& word : words) {
    if (const auto node = NumberInWord(word, 'n')) nodes.push_back(core::NodeId{static_cast<std::uint32_t>(*node)});
  }
  return nodes;
}

std::string SentenceOf(const sim::Violation& violation) {
  const core::Details& details = violation.details;
  // These quote the user's own words, or name the user's services.
  const bool is_about_facts = invariants::HasTraits(violation.monitor, invariants::kInCausalOrder);
  if (!details.unquoted.empty() || (!details.signature.empty() && !is_about_facts) || details.span)
    return violation.explanation;
  constexpr std::array<std::string_view, 7> kNouns{"entry", "index", "slot", "position", "term", "epoch", "ballot"};
  std::vector<std::string> words = absl::StrSplit(violation.explanation, ' ');
  for (std::size_t i = words.size(); i-- > 0;) {
    const std::string_view word = std::string_view(words[i]).substr(0, words[i].find_last_not_of(",:;") + 1);
    const bool is_entry = NumberInWord(word, 'i').has_value();
    if (!is_entry && !NumberInWord(word, 't')) continue;
    const bool has_noun = i > 0 && std::ranges::count(kNouns, words[i - 1]) > 0;
    words[i].replace(0, 1, has_noun ? "" : is_entry ? "entry " : "term ");
  }
  return absl::StrJoin(words, " ");
}

BallotNames::BallotNames(const Experiment& experiment)
    : nodes_(experiment.protocol->origin == Origin::kShipped && experiment.protocol->name == "multi_paxos" &&
                     !HasTierNamedLikeATerm(experiment.scenario.plan)
                 ? experiment.scenario.plan.nodes
                 : 0) {}

std::string BallotNames::Term(core::Epoch epoch) const {
  return are_used() ? "ballot " + In(core::Text(epoch)) : absl::StrCat("term ", epoch.value);
}

std::string BallotNames::In(std::string_view text) const {
  if (!are_used()) return std::string(text);
  return WithWordsNamed(text, 't',
                        [&](std::uint64_t epoch) { return absl::StrCat("b", epoch / nodes_, ".n", epoch % nodes_); });
}

std::string SpanLabel::Text() const {
  return absl::StrCat(tracing::ToHex(tracing::SpanId{id}), " (", service, name.empty() ? "" : ", ", name, ")");
}

SpanLabels::SpanLabels(const Experiment& experiment, const facts::TraceId& trace)
    : first_generated_(FirstApplicationOf(experiment) + collector::Assign(*experiment.traffic).replaying) {
  const tracing::TraceId id{trace.high, trace.low};
  for (const tracing::RecordedExport& recorded : experiment.traffic->recorded) {
    const std::span<const tracing::SpanSummary> summaries = recorded.batch.spans();
    if (std::ranges::count(summaries, id, &tracing::SpanSummary::trace) == 0) continue;
    const faultline::otlp::ExportTraceServiceRequest request = tracing::Decode(recorded.batch);
    auto summary = summaries.begin();  // in the order of the request
    for (const auto& of_resource : request.resource_spans()) {
      for (const auto& of_scope : of_resource.scope_spans()) {
        for (const auto& span : of_scope.spans()) {
          const tracing::SpanSummary& own = *summary++;
          if (own.trace != id) continue;
          recorded_.try_emplace(own.id.value, SpanLabel{own.id.value, ServiceOfResource(of_resource.resource()),
                                                        ShortName(span.name()), own.start_nanos, own.end_nanos});
        }
      }
    }
  }
}

SpanLabel SpanLabels::Of(core::NodeId application, std::uint64_t id) const {
  if (const auto known = recorded_.find(id); known != recorded_.end()) return known->second;
  const std::uint32_t service = core::Number(application) - first_generated_;
  return {id, absl::StrCat("service-", service), absl::StrCat("op-", service)};
}

void AddNames(const Experiment& experiment, const sim::RunOptions& request, sim::Report& report) {
  report.node_names = NodeNamesOf(experiment);
  const BallotNames ballots(experiment);
  if (report.node_names.empty() && !ballots.are_used()) return;
  const auto name = [&](std::string& text) { text = WithNodeNames(ballots.In(text), report.node_names); };
  for (sim::MonitorReport& monitor : report.monitors) name(monitor.explanation);
  for (sim::Shortfall& shortfall : report.shortfalls) name(shortfall.text);
  if (!report.violation) return;
  sim::Violation& violation = *report.violation;
  // The sentence about a failed process quotes its output, which must stay as it is.
  if (violation.details.unquoted.empty()) {
    violation.details.nodes = NodesOf(violation);
    name(violation.explanation);
  }
  if (violation.details.span && request.seeks_causes && !request.fresh) NameSpan(experiment, request, report);
}

}  // namespace tools
