// Link: a TCP connection that carries frames. A frame is its length (4 bytes), its contents and their CRC-32C (4).
//
// TCP may take minutes to notice a dead peer, or to resume after a partition. So both ends send empty frames, and
// close a link that stays silent.
#pragma once

#include <array>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "tools/runtime/asio.h"
#include "tools/runtime/options.h"

namespace tools::runtime {

class Link : public std::enable_shared_from_this<Link> {
 public:
  // Returns false to close the link.
  using Receive = std::function<bool(Link&, std::string_view frame)>;

  Link(Tcp::socket socket, Receive receive) : socket_(std::move(socket)), receive_(std::move(receive)) {}

  // Call one of these. The second is for a socket that was accepted.
  void Dial(const Address& address);
  void Start();

  // Queues a frame until the next Flush.
  void Send(std::string_view frame);
  void Flush();
  void Tick();
  void Close();

  [[nodiscard]] bool closed() const { return closed_; }
  [[nodiscard]] bool has_room() const;

 private:
  void Read();
  bool TakeFrames();

  Tcp::socket socket_;
  Receive receive_;
  std::array<char, 1 << 16> piece_{};
  std::string received_, queued_, sending_;
  bool connected_ = false, greeted_ = false, closed_ = false;
  int silent_ticks_ = 0, idle_ticks_ = 0;  // not times, so that a pause of this process is not blamed on the peer
};

}  // namespace tools::runtime
