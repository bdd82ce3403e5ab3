#include "scenarios/format/programs/program_traces.h"

#include <algorithm>
#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_replace.h"
#include "protocols/core/support/nearest.h"
#include "scenarios/format/programs/program_machines.h"
#include "scenarios/format/programs/programs.h"
#include "sim/faults/pattern.h"

namespace scenarios {
namespace {

using HostNames = std::vector<std::vector<std::string>>;  // by node

constexpr int kMostOfTraceList = 256;

// Removes ":8080" from the end. False: the port is no number from 1 to 65535.
bool TakePort(std::string& host, std::uint16_t& port) {
  const std::size_t colon = host.rfind(':');
  if (colon == std::string::npos) return true;
  std::uint32_t number = 0;
  const bool is_port = absl::SimpleAtoi(host.substr(colon + 1), &number) && number > 0 && number <= UINT16_MAX;
  host.resize(colon);
  port = static_cast<std::uint16_t>(number);
  return is_port;
}

// Also removes the blanks after it.
std::string TakeFirstWord(std::string& text) {
  std::string word = text.substr(0, text.find(' '));
  text.erase(0, text.find_first_not_of(' ', word.size()));
  return word;
}

// "[METHOD] http://HOST[:PORT][/PATH] [BODY]". Returns the problem, or an empty text.
std::string ParseUrl(std::string text, sim::programs::UrlPlan& url) {
  constexpr std::string_view kScheme = "http://";
  constexpr std::uint16_t kPortOfHttp = 80;
  const std::string unmarked = absl::StrReplaceAll(text, {{std::string(sim::programs::kMarkerPlaceholder), ""}});
  std::string address = TakeFirstWord(text);
  const bool has_method = !address.empty() && std::ranges::all_of(address, absl::ascii_isupper);
  url.method = has_method ? std::exchange(address, TakeFirstWord(text)) : text.empty() ? "GET" : "POST";
  url.body = text;
  if (address.starts_with("https://")) return "faultline sends no TLS; want http://";
  if (!address.starts_with(kScheme) || !std::ranges::all_of(address, absl::ascii_isgraph))
    return R"(want a URL such as "http://shop:8080/buy", or "POST URL BODY")";
  if (unmarked.find("{{") != std::string::npos) return "the only placeholder here is {{marker}}";
  const std::string marked = address + " " + text;
  for (char digit = '0'; digit <= '9'; ++digit) {
    if (marked.find(std::string(sim::programs::kMarkerPlaceholder) + digit) != std::string::npos)
      return "a marker ends with a number, so no digit may follow it";
  }
  address = address.substr(kScheme.size(), address.find('#') - kScheme.size());
  url.host = address.substr(0, address.find_first_of("/?"));
  url.target = address.substr(url.host.size());
  if (!url.target.starts_with('/')) url.target.insert(0, "/");
  url.port = kPortOfHttp;
  return TakePort(url.host, url.port) ? "" : "want a port from 1 to 65535";
}

void ReadUrls(const Scenario& scenario, const HostNames& hosts, FieldReader& reader, sim::programs::ServicesPlan& to) {
  const std::uint32_t members = MembersOf(scenario.cluster());
  for (const std::string& text : scenario.workload().urls()) {
    const std::string field = FieldReader::Element("workload.urls", static_cast<int>(to.urls.size()));
    sim::programs::UrlPlan& url = to.urls.emplace_back();
    if (const std::string problem = ParseUrl(text, url); !problem.empty()) {
      reader.Problem(field, problem);
      continue;
    }
    std::vector<std::string> known;
    for (std::uint32_t node = 0; node < members; ++node) {
      if (std::ranges::count(hosts[node], url.host) > 0) url.nodes.push_back(node);
      known.insert(known.end(), hosts[node].begin(), hosts[node].end());
    }
    if (url.nodes.empty()) {
      reader.Problem(field, "no program is called \"" + url.host + "\"" + core::DidYouMean(url.host, known) +
                                "; want a program's `name`, or one of its `aliases`");
    }
  }
}

void ReadExemptions(const Scenario& scenario, FieldReader& reader, sim::programs::ProgramsPlan& to) {
  std::vector<std::string> names;
  names.reserve(to.groups.size());
  for (const sim::programs::GroupPlan& group : to.groups) names.push_back(group.name);
  for (const std::string& text : scenario.traces().exempt()) {
    const std::string field = FieldReader::Element("traces.exempt", static_cast<int>(to.services->exempt.size()));
    const std::string program = text.substr(0, text.find('/'));
    to.services->exempt.push_back({program, text.substr(program.size())});
    if (!sim::IsPattern(text)) {
      reader.Problem(field, sim::kWantPattern);
    } else if (!program.empty() && std::ranges::count(names, program) == 0) {
      reader.Problem(
          field, "no program \"" + program + "\"" + core::DidYouMean(program, names) + "; a path begins with a slash");
    }
  }
}

void ReadBackendAliases(const Scenario& scenario, FieldReader& reader, HostNames& hosts,
                        sim::programs::ProgramsPlan& to) {
  const std::uint32_t backend = MembersOf(scenario.cluster());
  int place = 0;
  for (std::string name : scenario.traces().backend().aliases()) {
    const std::string field = FieldReader::Element("traces.backend.aliases", place++);
    std::uint16_t port = 0;
    if (!TakePort(name, port) || !IsHostName(name))
      reader.Problem(field, R"(want a host name such as "jaeger", or one with a port)");
    const auto has_it = [&](const std::vector<std::string>& names) { return std::ranges::count(names, name) > 0; };
    if (std::any_of(hosts.begin(), hosts.begin() + backend, has_it)) reader.Problem(field, "a program has that name");
    if (!has_it(hosts[backend])) hosts[backend].push_back(name);
    if (port != 0) to.backend_ports.push_back(port);
  }
}

// An alias wins, since a scenario from before these names may give it to another node.
void AddProgramsAsHosts(const std::vector<sim::programs::GroupPlan>& groups, HostNames& hosts) {
  for (const sim::programs::GroupPlan& group : groups) {
    if (std::ranges::any_of(hosts, [&](const auto& names) { return std::ranges::count(names, group.name) > 0; }))
      continue;
    for (std::uint32_t i = 0; i < group.nodes; ++i) hosts[group.first + i].push_back(group.name);
  }
}

}  // namespace

bool HasServices(const Scenario& scenario, bool own_input) {
  if (!HasPrograms(scenario)) return false;
  if (!scenario.workload().urls().empty()) return true;
  const bool has_applications = own_input || scenario.traces().has_generated() || !scenario.traces().source().empty();
  return scenario.has_traces() && (scenario.has_workload() || !has_applications);
}

void ReadTracesOfPrograms(const Scenario& scenario, FieldReader& reader, sim::programs::ProgramsPlan& to) {
  const faultline::scenarios::Traces& traces = scenario.traces();
  if (std::max({scenario.workload().urls_size(), traces.exempt_size(), traces.backend().aliases_size()}) >
      kMostOfTraceList)
    return reader.Problem("traces", "want at most 256 URLs, exemptions and aliases");
  HostNames hosts = to.machines.front().hosts;
  // A program takes another course with another /etc/hosts, so an older seed file keeps its own.
  if (!to.machines.front().kernel.quirks.programs_lack_host_names) AddProgramsAsHosts(to.groups, hosts);
  if (to.own_server == sim::programs::OwnServer::kBackend) ReadBackendAliases(scenario, reader, hosts, to);
  for (sim::programs::MachinePlan& machine : to.machines) machine.hosts = hosts;
  if (!to.services) return;
  if (traces.has_generated() || traces.has_exporter() || !traces.source().empty() || !traces.speed().empty()) {
    reader.Problem("traces",
                   "with a `workload`, the programs make their own spans; want no `source`, `speed`, `generated` or "
                   "`exporter`");
  }
  if (!to.maelstrom.empty()) reader.Problem("traces", "Maelstrom nodes have no network to export spans over");
  ReadUrls(scenario, hosts, reader, *to.services);
  ReadExemptions(scenario, reader, to);
}

void RejectFieldsOfServices(const Scenario& scenario, FieldReader& reader) {
  if (!scenario.traces().exempt().empty())
    reader.Problem("traces.exempt", "needs cluster.programs that make their own spans");
  if (HasPrograms(scenario)) return;
  if (!scenario.workload().urls().empty()) reader.Problem("workload.urls", "needs cluster.programs");
  if (!scenario.traces().backend().aliases().empty())
    reader.Problem("traces.backend.aliases", "needs cluster.programs");
}

}  // namespace scenarios
