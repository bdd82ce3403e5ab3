#include "tools/runtime/link.h"

#include "protocols/core/frame.h"
#include "tools/runtime/bytes.h"
#include "tools/runtime/limits.h"

namespace tools::runtime {
namespace {

// One large frame must not keep its memory for as long as the link lives.
void DropFront(std::string& buffer, std::size_t count) {
  buffer.erase(0, count);
  if (count > limits::kMiB) buffer.shrink_to_fit();
}

}  // namespace

void Link::Dial(const Address& address) {
  const auto connected = [this, self = shared_from_this()](Error error, const Tcp::endpoint&) {
    if (!error) socket_.set_option(Tcp::no_delay(true), error);
    error ? Close() : Start();
  };
  const auto resolver = std::make_shared<Tcp::resolver>(socket_.get_executor());
  resolver->async_resolve(address.host, std::to_string(address.port), Tcp::resolver::numeric_service,
                          [this, resolver, connected](Error error, const Tcp::resolver::results_type& found) {
                            if (error || closed_) return Close();
                            asio::async_connect(socket_, found, connected);
                          });
}

void Link::Start() {
  connected_ = true;
  Flush();
  Read();
}

bool Link::has_room() const { return !closed_ && queued_.size() < limits::kQueuedBytes; }

void Link::Send(std::string_view frame) {
  AppendFixed(queued_, static_cast<std::uint32_t>(frame.size()));
  queued_ += frame;
  AppendFixed(queued_, core::Crc32c(frame));
  idle_ticks_ = 0;
}

void Link::Flush() {
  if (!connected_ || closed_ || queued_.empty() || !sending_.empty()) return;
  sending_.swap(queued_);
  asio::async_write(socket_, asio::buffer(sending_), [this, self = shared_from_this()](Error error, std::size_t) {
    DropFront(sending_, sending_.size());
    error ? Close() : Flush();
  });
}

void Link::Tick() {
  if (++silent_ticks_ * limits::kTick > limits::kSilence) return Close();
  if (++idle_ticks_ * limits::kTick * 4 > limits::kSilence && greeted_ && queued_.empty()) Send("");
  Flush();
}

void Link::Close() {
  closed_ = true;
  Error ignored;
  socket_.close(ignored);
}

void Link::Read() {
  socket_.async_read_some(asio::buffer(piece_), [this, self = shared_from_this()](Error error, std::size_t count) {
    received_.append(piece_.data(), count);
    if (error || closed_ || !TakeFrames()) return Close();
    if (greeted_) silent_ticks_ = 0;
    Read();
  });
}

bool Link::TakeFrames() {
  constexpr std::size_t kWord = sizeof(std::uint32_t);
  std::string_view rest = received_;
  while (rest.size() >= kWord) {
    std::string_view frame = rest;
    const std::size_t length = TakeFixed<std::uint32_t>(frame);
    if (length > (greeted_ ? limits::kFrameBytes : limits::kHelloBytes)) return false;
    if (frame.size() < length + kWord) break;
    rest = frame.substr(length + kWord);
    frame.remove_suffix(rest.size());
    if (!core::RemoveChecksum(frame)) return false;
    if (frame.empty()) continue;
    if (!receive_(*this, frame)) return false;
    greeted_ = true;
  }
  DropFront(received_, received_.size() - rest.size());
  return true;
}

}  // namespace tools::runtime
