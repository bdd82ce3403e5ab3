#include "tools/runtime/peers.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "protocols/core/wire.h"
#include "tools/runtime/limits.h"
#include "tools/runtime/log.h"

namespace tools::runtime {

struct Peers::Hello {
  std::string version;  // comes first in every version
  Identity identity;
  std::vector<core::Parameter> parameters;
  std::vector<std::uint64_t> folders;  // DataFolder::IdOf each node
};

Peers::Peers(asio::io_context& io, const Options& options, std::string version, std::vector<core::Parameter> parameters,
             DataFolder& folder, Receive receive)
    : io_(io),
      options_(options),
      version_(std::move(version)),
      parameters_(std::move(parameters)),
      folder_(folder),
      receive_(std::move(receive)),
      links_(options.identity.nodes),
      dialled_(options.identity.self) {
  if (options.peers.empty()) return;
  listener_.emplace(io, options.peers[options.identity.self], [this](Tcp::socket socket) {
    if (strangers_.size() >= limits::kStrangers) {  // a real peer says hello at once, so the oldest is the least likely
      strangers_.front()->Close();
      strangers_.erase(strangers_.begin());
    }
    Greet(std::move(socket))->Start();
  });
}

void Peers::Send(std::uint32_t to, std::string_view frame) {
  if (frame.size() <= limits::kFrameBytes) return links_[to]->Send(frame);
  WarnOnce(absl::StrCat("dropped a message above ", limits::kFrameBytes / limits::kMiB, " MiB; --set smaller batches"));
}

void Peers::Flush() {
  for (const std::shared_ptr<Link>& link : links_) {
    if (link) link->Flush();
  }
}

void Peers::Tick() {
  for (const std::shared_ptr<Link>& link : strangers_) link->Tick();
  std::erase_if(strangers_, std::mem_fn(&Link::closed));
  for (std::uint32_t node = 0; node < links_.size(); ++node) {
    if (IsConnected(node)) {
      links_[node]->Tick();
    } else if (std::exchange(links_[node], nullptr)) {
      Log(absl::StrCat("lost the connection to n", node));
    }
    if (node >= dialled_.size() || !dialled_[node].expired()) continue;
    const std::shared_ptr<Link> link = Greet(Tcp::socket(io_));
    link->Dial(options_.peers[node]);
    dialled_[node] = link;
  }
}

std::shared_ptr<Link> Peers::Greet(Tcp::socket socket) {
  const auto receive = [this, from = std::optional<std::uint32_t>()](Link& link, std::string_view frame) mutable {
    if (!from) {
      from = Admit(link, frame);
      return from.has_value();
    }
    if (receive_(*from, frame)) return true;
    WarnOnce(absl::StrCat("n", *from, " sent a malformed message"));
    return false;
  };
  Hello hello{version_, options_.identity, parameters_, {}};
  for (std::uint32_t node = 0; node < links_.size(); ++node) hello.folders.push_back(folder_.IdOf(node));
  strangers_.push_back(std::make_shared<Link>(std::move(socket), receive));
  strangers_.back()->Send(core::ToWire(hello));
  return strangers_.back();
}

std::optional<std::uint32_t> Peers::Admit(Link& link, std::string_view frame) {
  Hello hello;
  if (!core::FromWire(frame, hello)) hello.folders.clear();
  if (const std::string why = WhyRefused(hello); !why.empty()) {
    WarnOnce("refused a peer: " + why);
    return std::nullopt;
  }
  // A node without its disk has forgotten its votes and promises (Chandra et al., "Paxos Made Live", §5.1).
  const std::uint32_t node = hello.identity.self;
  const std::uint32_t self = options_.identity.self;
  if (hello.folders[self] != 0 && hello.folders[self] != folder_.IdOf(self)) {
    Die(absl::StrCat("n", node, " knows this node by another data folder than ", options_.data.string(),
                     ". A node that has lost its data must not rejoin its cluster"));
  }
  if (folder_.IdOf(node) == 0) {
    if (const absl::Status stored = folder_.Remember(node, hello.folders[node]); !stored.ok()) {
      if (!absl::IsResourceExhausted(stored)) Die(std::string(stored.message()));
      WarnOnce(std::string(stored.message()));
      return std::nullopt;
    }
  }
  if (links_[node]) links_[node]->Close();
  links_[node] = link.shared_from_this();
  std::erase(strangers_, links_[node]);
  Log(absl::StrCat("connected to n", node));
  return node;
}

std::string Peers::WhyRefused(const Hello& hello) const {
  if (hello.version != version_) return "it runs version " + hello.version + ", and this node runs " + version_;
  const Identity& own = options_.identity;
  const std::uint32_t node = hello.identity.self;
  if (hello.folders.size() != hello.identity.nodes || node >= hello.identity.nodes) return "its hello is malformed";
  if (hello.identity != Identity{own.cluster, own.protocol, own.store, own.nodes, node} || node == own.self)
    return "it is " + hello.identity.Text() + ", and this is " + own.Text();
  for (const core::Parameter& parameter : parameters_) {
    if (std::ranges::count(hello.parameters, parameter) == 0)
      return absl::StrCat("n", node, " does not have ", parameter.key, "=", parameter.value);
  }
  if (folder_.IdOf(node) != 0 && folder_.IdOf(node) != hello.folders[node])
    return absl::StrCat("n", node, " has another data folder than before");
  return "";
}

// A refused peer dials again at every tick.
void Peers::WarnOnce(const std::string& text) {
  constexpr std::size_t kLongest = 500;
  if (warnings_.size() > limits::kStrangers) warnings_.clear();
  if (const auto [warning, is_new] = warnings_.insert(text.substr(0, kLongest)); is_new) Log(*warning);
}

}  // namespace tools::runtime
