// The smallest wrapper, around a library of a few lines that has a bug (docs/protocols/wrapping-a-library.md).
#include <chrono>
#include <cstdint>
#include <variant>

#include "protocols/foreign/node.h"
#include "tools/bind.h"

// --- the library: it pings a peer, and takes its network and its memory from its user ---

// NOLINTBEGIN(readability-identifier-naming)
extern "C" {
struct pinger {
  void* user;
  void (*send)(void* user, unsigned to, bool is_answer);
  void* (*allocate)(std::size_t size);
  void (*release)(void* memory);
  void* question;  // the ping in flight
};
[[gnu::noinline]] void pinger_ask(pinger* p, unsigned to) {
  p->question = p->allocate(16);
  p->send(p->user, to, false);
}
// The bug: a network may deliver an answer twice.
[[gnu::noinline]] void pinger_receive(pinger* p, unsigned from, bool is_answer) {
  is_answer ? p->release(p->question) : p->send(p->user, from, true);
}
}
// NOLINTEND(readability-identifier-naming)

// --- its wrapper ---

namespace ping {

struct Config {
  std::uint32_t nodes = 2;
  core::Duration pause = std::chrono::seconds(1);

  static void ForEachParameter(auto&& f) { f("pause", &Config::pause, "from one ping to the next"); }
  void Randomize(core::Duration round_trip, auto&& draw) { pause = round_trip * (10 + draw(10)); }
  core::Duration RecoveryTimeout() const { return pause; }
};

struct Ping {
  bool is_answer{};
};

class Pinger;
struct Types {
  using Wrapper = Pinger;
  using Config = ping::Config;
  using Message = std::variant<Ping>;
  using Record = std::variant<core::None>;
  using Fact = std::variant<core::None>;
  using Request = core::None;
  using Reply = core::None;
  using Timer = core::None;
  using State = bool;  // the ping was sent
  static constexpr std::uint32_t kExtraFiles = 0;
};

class Pinger : public foreign::Process<Types> {
 public:
  void Start() { ArmAt({}, Uptime() + config().pause); }
  void On(Types::Timer) {
    pinger_ask(&library_, (core::Number(env().self()) + 1) % config().nodes);
    Start();
  }
  void On(core::NodeId from, const Ping& ping) { pinger_receive(&library_, core::Number(from), ping.is_answer); }
  void On(core::RequestId, const Types::Request&) {}
  Types::State Observe() const { return library_.question != nullptr; }

 private:
  static void Transmit(void* user, unsigned to, bool is_answer) {
    static_cast<Pinger*>(user)->Send(core::NodeId{to}, Ping{is_answer});
  }
  pinger library_{this, Transmit, foreign::Malloc, foreign::Free, nullptr};
};

const tools::NodeBinding<foreign::Node<Types>> kBinding("ping", "a library that pings its neighbour");

}  // namespace ping
