// Peers: one link to each other node, which the node with the higher number opens. Both ends begin with a hello.
//
// A frame for a peer that is unreachable or too slow is dropped. Protocols retry, as they must in the simulator.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "tools/runtime/data_folder.h"
#include "tools/runtime/link.h"
#include "tools/runtime/listener.h"
#include "tools/runtime/options.h"

namespace tools::runtime {

class Peers {
 public:
  // Returns false if the frame is malformed.
  using Receive = std::function<bool(std::uint32_t from, std::string_view frame)>;

  // Peers must have the same `version`, and the same values of all `parameters`.
  Peers(asio::io_context& io, const Options& options, std::string version, std::vector<core::Parameter> parameters,
        DataFolder& folder, Receive receive);

  [[nodiscard]] bool IsConnected(std::uint32_t node) const { return links_[node] && !links_[node]->closed(); }
  [[nodiscard]] bool HasRoom(std::uint32_t node) const { return links_[node] && links_[node]->has_room(); }
  // Requires HasRoom(to).
  void Send(std::uint32_t to, std::string_view frame);
  void Flush();
  void Tick();

 private:
  struct Hello;

  std::shared_ptr<Link> Greet(Tcp::socket socket);
  std::optional<std::uint32_t> Admit(Link& link, std::string_view frame);
  [[nodiscard]] std::string WhyRefused(const Hello& hello) const;
  void WarnOnce(const std::string& text);

  asio::io_context& io_;
  const Options& options_;
  std::string version_;
  std::vector<core::Parameter> parameters_;
  DataFolder& folder_;
  Receive receive_;
  std::vector<std::shared_ptr<Link>> links_;      // by node, after its hello
  std::vector<std::shared_ptr<Link>> strangers_;  // before their hello
  std::vector<std::weak_ptr<Link>> dialled_;      // by node
  std::set<std::string> warnings_;
  std::optional<Listener> listener_;
};

}  // namespace tools::runtime
