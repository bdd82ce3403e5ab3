#include "tools/runtime/local_cluster.h"

#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <map>
#include <string>

#include "tools/runtime/log.h"
#include "tools/runtime/server.h"

namespace tools::runtime {
namespace {

Options OptionsOf(std::uint32_t node, Options options) {
  const std::uint32_t first = options.listen.port;
  const std::uint32_t nodes = options.identity.nodes;
  for (std::uint32_t peer = 0; peer < nodes; ++peer)
    options.peers.push_back({kLoopback, static_cast<std::uint16_t>(first + nodes + peer)});
  options.listen.port = static_cast<std::uint16_t>(first + node);
  options.identity.self = node;
  options.data /= "n" + std::to_string(node);
  return options;
}

pid_t Launch(const Options& options, Service& service, const sigset_t& blocked) {
  const pid_t parent = ::getpid();
  const pid_t child = ::fork();
  if (child < 0) Die("cannot start a process");
  if (child > 0) return child;
  ::prctl(PR_SET_PDEATHSIG, SIGTERM);
  if (::getppid() != parent) Die("the cluster has ended");
  ::pthread_sigmask(SIG_UNBLOCK, &blocked, nullptr);
  Serve(options, service);
}

}  // namespace

int RunLocalCluster(const Options& options, Service& service) {
  sigset_t signals;
  ::sigemptyset(&signals);
  for (const int signal : {SIGTERM, SIGINT, SIGCHLD}) ::sigaddset(&signals, signal);
  ::pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  std::signal(SIGCHLD, SIG_DFL);  // an inherited SIG_IGN would hide the ends of children

  std::map<pid_t, std::uint32_t> running;
  const auto launch = [&](std::uint32_t node) { running[Launch(OptionsOf(node, options), service, signals)] = node; };
  for (std::uint32_t node = 0; node < options.identity.nodes; ++node) launch(node);

  bool stops = false;
  bool failed = false;
  while (!running.empty()) {
    int signal = 0;
    ::sigwait(&signals, &signal);
    stops = stops || signal != SIGCHLD;
    int status = 0;
    while (const auto ended = running.extract(::waitpid(-1, &status, WNOHANG))) {
      if (WIFSIGNALED(status))
        Log("n" + std::to_string(ended.mapped()) + " ended by signal " + std::to_string(WTERMSIG(status)));
      if (!stops && WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL) {
        launch(ended.mapped());
      } else {
        stops = true;
        failed = failed || status != 0;
      }
    }
    if (!stops) continue;
    for (const auto& [process, node] : running) ::kill(process, SIGTERM);
  }
  return failed ? kFailure : 0;
}

}  // namespace tools::runtime
