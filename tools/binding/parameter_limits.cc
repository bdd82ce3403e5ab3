#include "tools/binding/parameter_limits.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <initializer_list>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "protocols/core/params.h"

namespace tools {
namespace {

std::string GivenOrDefault(const std::vector<Parameter>& parameters, const sim::Plan& plan, std::string_view name) {
  const auto given = std::ranges::find(plan.config, name, &core::Parameter::key);
  if (given != plan.config.end()) return given->value;
  const auto known = std::ranges::find(parameters, name, &Parameter::name);
  return known == parameters.end() ? "" : known->fallback;
}

// Empty if the value runs as given.
std::string WhyClamped(const CountLimit& limit, std::string_view value) {
  const absl::StatusOr<std::uint64_t> count = core::ParseCount(value);
  if (!count.ok() || (limit.least <= *count && *count <= limit.most)) return "";
  const std::uint64_t used = limit.none_beyond ? 0 : std::clamp(*count, limit.least, limit.most);
  return absl::StrCat(*count, " runs as ", used == 0 ? "none" : std::to_string(used), ": ", limit.reason);
}

struct TimeoutProduct {
  std::string_view protocol;
  const char* duration;
  std::array<const char*, 2> counts;
};
constexpr std::array<TimeoutProduct, 7> kTimeoutProducts{{
    {"async_replication", "tick", {"max_backoff"}},
    {"async_replication", "tick", {"repair_every"}},
    {"swim", "probe_interval", {"suspicion_multiplier", "suspicion_max_multiplier"}},
    {"swim", "probe_interval", {"max_health"}},
    {"virtual_synchrony", "pause", {"silence"}},
    {"zab", "tick", {"init_limit"}},
    {"zab", "tick", {"sync_limit"}},
}};

}  // namespace

std::vector<CountLimit> CountLimits(const Protocol& protocol, const sim::Plan& plan) {
  std::vector<CountLimit> limits;
  if (protocol.origin != Origin::kShipped) return limits;
  const auto add = [&](std::initializer_list<std::string_view> protocols, CountLimit limit) {
    limit.path.insert(0, "cluster.config.");
    if (std::ranges::count(protocols, protocol.name) > 0) limits.push_back(std::move(limit));
  };
  const auto value = [&](std::string_view name) { return GivenOrDefault(protocol.parameters, plan, name); };
  const std::uint64_t nodes = std::max(plan.nodes, 1U);
  const std::uint64_t others = std::max<std::uint64_t>(nodes, 2) - 1;  // a single node has every role
  const std::uint64_t voters = std::min(core::ParseCount(value("voters")).value_or(nodes), nodes);
  const std::string size = absl::StrCat("cluster.nodes is ", nodes);
  const std::string checkpoints = "checkpoints are at least 50 steps apart";

  add({"raft", "multi_paxos"}, {"voters", 0, nodes, size});
  add({"raft", "multi_paxos"}, {"least_voters", 0, voters, "that is the initial number of voters"});
  add({"zab"}, {"observers", 0, nodes - 1, size + ", and one node must vote"});
  add({"async_replication", "causal_broadcast", "gossip", "virtual_synchrony"}, {"acks", 0, nodes, size});
  add({"virtual_synchrony"}, {"smallest", 0, nodes, size});
  add({"swim"}, {"fan_out", 0, others, size + ", including the sender"});
  add({"swim"}, {"indirect_probes", 0, others - 1, size + ", including the prober and its target"});
  add({"swim"}, {"confirmations", 0, others - 1, size + ", including the suspect and its first accuser", true});
  add({"ntp"}, {"servers", 0, nodes, size});
  add({"ntp"}, {"max_drift", 0, 500'000, "the assumed drift is at most one half"});
  add({"barrier", "batch_collectors"}, {"replicas", 0, nodes, size});
  add({"fenced_lock", "lease_lock"}, {"replicas", 0, others, size + ", including the resource"});
  add({"redlock"}, {"stores", 0, others, size + ", including the resource"});
  add({"ring"}, {"zones", 0, nodes, size});
  add({"ring"}, {"replication", 0, std::min(core::ParseCount(value("zones")).value_or(nodes), nodes),
                 "each owner is another member, and in another zone"});
  add({"saga"}, {"steps", 0, 16, "a saga has at most 16 steps"});
  add({"saga"}, {"checkpoint_every", 50, UINT64_MAX, checkpoints});
  add({"two_phase_commit"}, {"shards", 0, others, size + ", including a coordinator"});
  if (value("decision") == "local") add({"two_phase_commit"}, {"snapshot_every", 50, UINT64_MAX, checkpoints});
  if (protocol.name == "two_phase_commit") limits.push_back({"workload.keys", 2, 1000, "there are 2 to 1000 accounts"});
  return limits;
}

std::vector<std::pair<std::string, std::string>> UnusedParameters(const Protocol& protocol, const sim::Plan& plan) {
  const std::vector<CountLimit> limits = CountLimits(protocol, plan);
  std::vector<std::pair<std::string, std::string>> unused;
  const auto check = [&](const std::string& limited, std::string_view value, const std::string& typed_at) {
    const auto limit = std::ranges::find(limits, limited, &CountLimit::path);
    std::string why = limit == limits.end() ? "" : WhyClamped(*limit, value);
    if (!why.empty()) unused.emplace_back(typed_at, std::move(why));
  };
  for (const auto& [key, value] : plan.config) check("cluster.config." + key, value, "cluster.config." + key);
  check("workload.keys", std::to_string(plan.workload.mix.keys), "workload.keys");
  for (std::size_t i = 0; i < plan.faults.size(); ++i) {
    for (const auto& [key, setting] : plan.faults[i].params) {
      const std::size_t equals = setting.find('=');
      if (key != "set" || equals == std::string::npos) continue;
      check("cluster.config." + setting.substr(0, equals), setting.substr(equals + 1),
            absl::StrCat("faults[", i, "].params.set"));
    }
  }
  return unused;
}

absl::Status CheckTimeoutProducts(const std::string& protocol, const std::vector<Parameter>& parameters,
                                  const sim::Plan& plan) {
  for (const TimeoutProduct& product : kTimeoutProducts) {
    if (product.protocol != protocol) continue;
    core::Duration longest = std::chrono::hours(1000);  // leaves room for a factor of twice the largest cluster
    std::string names = product.duration;
    for (const char* count : product.counts) {
      if (count == nullptr) break;
      longest /= static_cast<std::int64_t>(core::ParseCount(GivenOrDefault(parameters, plan, count)).value_or(1));
      absl::StrAppend(&names, " times ", count);
    }
    const auto length = core::ParseBetween(GivenOrDefault(parameters, plan, product.duration));
    if (length.ok() && length->max > longest) return absl::InvalidArgumentError(names + ": want at most 1000h");
  }
  return absl::OkStatus();
}

}  // namespace tools
