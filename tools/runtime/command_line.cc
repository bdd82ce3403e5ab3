// Reads a server's options, and runs one node or a local cluster.
#include <algorithm>
#include <csignal>
#include <exception>
#include <set>

#include "CLI/CLI.hpp"
#include "absl/strings/numbers.h"
#include "tools/runtime/limits.h"
#include "tools/runtime/local_cluster.h"
#include "tools/runtime/log.h"
#include "tools/runtime/server.h"

namespace tools::runtime {
namespace {

constexpr std::uint32_t kLastPort = 65535;

// The options that need more than CLI11's checks.
struct Texts {
  std::string data = "data", listen = "4318";
  std::vector<std::string> peers, parameters;
  std::uint32_t local = 0;
};

Address AddressOf(const std::string& option, const std::string& text) {
  const std::size_t colon = text.rfind(':');
  std::string host = colon == std::string::npos ? kLoopback : text.substr(0, colon);
  if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
  std::uint32_t port = 0;
  if (host.empty() || host.find('/') != std::string::npos || !absl::SimpleAtoi(text.substr(colon + 1), &port) ||
      port == 0 || port > kLastPort)
    Die(option + ": want PORT or HOST:PORT, got \"" + text + "\"");
  return {host, static_cast<std::uint16_t>(port)};
}

void AddChoice(CLI::App& app, const std::string& name, const std::string& help, const std::vector<Offer>& offers,
               std::string Offer::*field, std::string& value) {
  std::set<std::string> choices;
  for (const Offer& offer : offers) choices.insert(offer.*field);
  value = offers.front().*field;
  if (choices.size() > 1) app.add_option(name, value, help)->check(CLI::IsMember(choices))->capture_default_str();
}

void Declare(CLI::App& app, const std::vector<Offer>& offers, Options& options, Texts& texts) {
  Identity& identity = options.identity;
  app.set_version_flag("--version", FAULTLINE_RELEASE);
  AddChoice(app, "--protocol", "how the nodes replicate", offers, &Offer::protocol, identity.protocol);
  AddChoice(app, "--store", "the kind of data", offers, &Offer::store, identity.store);
  CLI::Option* local =
      app.add_option("--local", texts.local, "run a cluster of N processes on this machine, on 2N ports from --listen")
          ->type_name("N")
          ->check(CLI::Range(1U, limits::kNodes));
  app.add_option("--data", texts.data, "the data folder")->type_name("FOLDER")->capture_default_str();
  app.add_option("--listen", texts.listen, "the address for HTTP clients; a port alone means loopback")
      ->type_name("[HOST:]PORT")
      ->capture_default_str();
  CLI::Option* peers =
      app.add_option("--peers", texts.peers, "the addresses at which all nodes, including this one, meet")
          ->type_name("[HOST:]PORT,…")
          ->delimiter(',')
          ->excludes(local);
  peers->needs(
      app.add_option("--id", identity.self, "this node's position in --peers, from 0; n0 also means 0")
          ->type_name("N")
          ->transform([](const std::string& id) { return id.size() > 1 && id.front() == 'n' ? id.substr(1) : id; })
          ->needs(peers));
  app.add_option("--cluster", identity.cluster, "a name that all peers must share")
      ->type_name("NAME")
      ->capture_default_str();
  app.add_option("--set", texts.parameters, "a parameter of the protocol, equal on all nodes")->type_name("KEY=VALUE");
  app.add_flag("--new-parameters", options.changes_parameters,
               "accept other parameters than at the last start; some changes lose data");
  app.add_option("--quota", options.quota_mib, "refuse writes while the journal is larger")
      ->type_name("MIB")
      ->check(CLI::Range(1U, 1U << 20))
      ->capture_default_str();
  app.add_option("--max-body", options.max_body_mib, "refuse a request whose body is larger, also when unpacked")
      ->type_name("MIB")
      ->check(CLI::Range(1U, limits::kLargestBodyMiB))
      ->capture_default_str();
  app.add_flag("--facts", options.logs_facts, "log the node's facts in the data folder, for `faultline check`");
}

void Complete(const Texts& texts, Options& options) {
  constexpr std::size_t kLongestName = 100;
  Identity& identity = options.identity;
  if (identity.cluster.size() > kLongestName) Die("--cluster: want at most 100 bytes");
  if (texts.data.empty()) Die("--data: want a folder");
  options.data = texts.data;
  options.listen = AddressOf("--listen", texts.listen);
  for (const std::string& peer : texts.peers) {
    options.peers.push_back(AddressOf("--peers", peer));
    if (std::ranges::count(options.peers, options.peers.back()) > 1) Die("--peers: " + peer + " is listed twice");
  }
  if (options.peers.size() > limits::kNodes) Die("--peers: want at most " + std::to_string(limits::kNodes));
  options.local = texts.local > 0;
  if (options.listen.port + 2 * texts.local > kLastPort + 1) Die("--listen: too few ports follow this one");
  identity.nodes = std::max({1U, texts.local, static_cast<std::uint32_t>(options.peers.size())});
  if (identity.self >= identity.nodes) Die("--id: want 0 to " + std::to_string(identity.nodes - 1));
  for (const std::string& parameter : texts.parameters) {
    const std::size_t equals = parameter.find('=');
    if (equals == std::string::npos) Die("--set: want KEY=VALUE, got \"" + parameter + "\"");
    options.parameters.push_back({parameter.substr(0, equals), parameter.substr(equals + 1)});
  }
}

}  // namespace

int Main(int argc, char** argv, const std::vector<Offer>& offers) try {
  Options options;
  Texts texts;
  CLI::App app("Runs a node on real sockets and disks. It has no authentication or encryption.");
  Declare(app, offers, options, texts);
  try {
    app.parse(argc, argv);
  } catch (const CLI::Success& request) {
    return app.exit(request);
  }
  Complete(texts, options);

  const auto offer = std::ranges::find_if(offers, [&](const Offer& one) {
    return one.protocol == options.identity.protocol && one.store == options.identity.store;
  });
  CHECK(offer != offers.end());
  const std::unique_ptr<Service> service = offer->make();
  if (const absl::Status set = service->Configure(options.identity.nodes, options.parameters); !set.ok())
    Die("--set: " + std::string(set.message()));

  for (const int signal : {SIGPIPE, SIGXFSZ}) std::signal(signal, SIG_IGN);  // the failed call reports it instead
  if (options.local) return RunLocalCluster(options, *service);
  Serve(options, *service);
} catch (const std::exception& error) {
  Die(error.what());
}

}  // namespace tools::runtime
