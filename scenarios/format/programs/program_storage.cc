#include "scenarios/format/programs/program_storage.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "protocols/core/support/nearest.h"

namespace scenarios {
namespace program_storage {
namespace {

using sim::programs::OwnServer;
using sim::programs::QueryPlan;

struct KnownApi {
  const char* name;
  QueryPlan::Api api;
  std::uint16_t port;
  const char* path;
};
// Tempo's manual, "Tempo HTTP API"; Jaeger's manual, "APIs".
constexpr std::array kApis{KnownApi{"tempo", QueryPlan::Api::kTempo, 3200, "/api/traces/"},
                           KnownApi{"tempo-v2", QueryPlan::Api::kTempo2, 3200, "/api/v2/traces/"},
                           KnownApi{"jaeger", QueryPlan::Api::kJaeger, 16686, "/api/traces/"},
                           KnownApi{"jaeger-v3", QueryPlan::Api::kJaeger3, 16686, "/api/v3/traces/"}};

bool IsPrefix(const std::string& text) {
  constexpr std::size_t kLongest = 200;
  return text.starts_with('/') && text.size() <= kLongest && std::ranges::all_of(text, absl::ascii_isgraph) &&
         text.find_first_of("?#") == std::string::npos;
}

// Amazon S3 User Guide, "General purpose bucket naming rules".
bool IsBucketName(const std::string& name) {
  constexpr std::size_t kShortest = 3, kLongest = 63;
  return name.size() >= kShortest && name.size() <= kLongest &&
         name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789.-") == std::string::npos &&
         absl::ascii_isalnum(name.front()) && absl::ascii_isalnum(name.back());
}

void CheckQueries(const Scenario& scenario, const sim::programs::ProgramsPlan& plan, FieldReader& reader) {
  const auto& programs = scenario.cluster().programs();
  const auto first = std::ranges::find_if(programs, &Program::has_query);
  if (first == programs.end()) {
    if (scenario.traces().has_readers())
      reader.Problem("traces.readers", R"(no program can be queried; give one `query { api: "tempo" }` or the like)");
    return;
  }
  if (!scenario.has_traces() || plan.services) {
    reader.Problem(ProgramField(static_cast<int>(first - programs.begin())) + ".query",
                   "needs `traces` with `generated` or a `source`, and no `workload`");
  }
  if (scenario.traces().has_backend()) reader.Problem("traces.backend", "the program with `query` is the backend");
}

void ReadObjectStore(const Scenario& scenario, FieldReader& reader, sim::programs::ProgramsPlan& to) {
  constexpr int kMostBuckets = 100;
  const std::string field = "cluster.object_store";
  const auto& buckets = scenario.cluster().object_store().buckets();
  if (to.own_server == OwnServer::kBackend)
    reader.Problem(field, "beside `traces` or `urls`, it needs a program with `query`");
  if (!scenario.workload().maelstrom().empty()) reader.Problem(field, "Maelstrom nodes have no network to reach it");
  if (std::ranges::any_of(scenario.cluster().programs(), &Program::is_test))
    reader.Problem(field, "a program with `is_test` runs alone; a test of servers belongs in workload.test");
  if (std::ranges::count(to.groups, sim::programs::kObjectStoreName, &sim::programs::GroupPlan::name) > 0)
    reader.Problem(field, "it has the name s3, so no program may have that name");
  if (buckets.size() > kMostBuckets) return reader.Problem(field + ".buckets", "want at most 100 buckets");
  for (const std::string& name : buckets) {
    const std::string element = FieldReader::Element(field + ".buckets", static_cast<int>(to.buckets.size()));
    if (!IsBucketName(name))
      reader.Problem(element, "want 3 to 63 small letters, digits, . and -, with a letter or digit at each end");
    if (std::ranges::count(to.buckets, name) > 0) reader.Problem(element, "this bucket is given twice");
    to.buckets.push_back(name);
  }
}

// To the engine, the store is a tier of one node.
void AddTierOfStore(sim::Plan& plan) {
  const std::string name(sim::programs::kObjectStoreName), tier = "tier:" + name;
  plan.tiers = {{name, plan.nodes, 1}};
  for (sim::FaultPlan& fault : plan.faults) {
    if (fault.kind == "export_refusal" && fault.targets.empty()) fault.targets = {tier};
    std::ranges::replace(fault.targets, name, tier);
    for (core::Parameter& parameter : fault.params) {
      if (parameter.key == "with" && parameter.value == name) parameter.value = tier;
    }
  }
}

}  // namespace
}  // namespace program_storage

bool HasQueries(const Scenario& scenario) {
  return std::ranges::any_of(scenario.cluster().programs(), &Program::has_query);
}

sim::programs::QueryPlan ReadQuery(const std::string& field, const Program::Query& from, FieldReader& reader) {
  using program_storage::kApis;
  const auto* const known = std::ranges::find(kApis, from.api(), &program_storage::KnownApi::name);
  if (known == kApis.end()) {
    std::vector<std::string> names;
    names.reserve(kApis.size());
    for (const program_storage::KnownApi& api : kApis) names.emplace_back(api.name);
    reader.Problem(from.api().empty() ? field : field + ".api",
                   "want the `api` " + absl::StrJoin(names, " or ") + core::DidYouMean(from.api(), names));
    return {};
  }
  const std::string& prefix = from.prefix();
  if (!prefix.empty() && !program_storage::IsPrefix(prefix))
    reader.Problem(field + ".prefix", R"(want a path such as "/tempo")");
  sim::programs::QueryPlan query{known->api, known->port,
                                 prefix.substr(0, prefix.find_last_not_of('/') + 1) + known->path};
  reader.Count(field + ".port", from.port(), UINT16_MAX, query.port);
  return query;
}

void ReadOwnServer(const Scenario& scenario, FieldReader& reader, sim::Plan& plan, sim::programs::ProgramsPlan& to) {
  using sim::programs::OwnServer;
  program_storage::CheckQueries(scenario, to, reader);
  if (to.services || (scenario.has_traces() && !HasQueries(scenario))) to.own_server = OwnServer::kBackend;
  if (!scenario.cluster().has_object_store()) return;
  program_storage::ReadObjectStore(scenario, reader, to);
  if (to.own_server == OwnServer::kBackend) return;
  to.own_server = OwnServer::kObjectStore;
  program_storage::AddTierOfStore(plan);
}

}  // namespace scenarios
