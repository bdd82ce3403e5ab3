// A protocol with each kind of crash. Most need a node that recovers a record and then receives a message.
#include <cassert>
#include <chrono>
#include <climits>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <stdexcept>
#include <string>
#include <variant>
#include <vector>

#include "tools/bind.h"

namespace fragile {

enum class Bug : std::uint8_t {
  kNone,
  kThrow,
  kRange,
  kCheck,
  kAssert,
  kAbort,
  kExit,
  kSignal,
  kRecursion,
  kSpin,
  kFlood,
  kHoard,
  kStranger,
  kStart,
  kReplay,
  kTwo,
  kOverrun,
  kCopy,
  kOverflow,
  kHeap,
  kInvariant
};

struct Config {
  std::uint32_t nodes = 3;
  Bug bug = Bug::kNone;

  template <class F>
  static void ForEachParameter(F&& f) {
    f("bug", &Config::bug, "the kind of crash");
  }
  template <class Draw>
  void Randomize(core::Duration, Draw&&) {}
  static core::Duration RecoveryTimeout() { return std::chrono::milliseconds(100); }
};

struct Ping {
  std::uint64_t number{};
};
struct Saved {
  bool is_unreadable = false;
};
struct Pinged {
  bool is_fatal = false;
};

// The compiler must not foresee the crashes.
volatile int one = 1;
int* volatile nowhere = nullptr;
void* volatile block = nullptr;

[[gnu::noinline]] int Descend(int depth) {
  const std::vector<int> kept(static_cast<std::size_t>(one), depth);
  return one == 1 ? Descend(depth + 1) + kept.back() : 0;
}

void CorruptHeap(std::size_t bytes) {
  block = std::malloc(bytes);
  std::memset(block, 0xFF, bytes + 32);  // into the header of the next block
  std::free(block);
}

struct Node {
  using Message = std::variant<Ping>;
  using Record = std::variant<Saved>;
  using Fact = std::variant<Pinged>;
  using Request = std::uint64_t;
  using Reply = std::uint64_t;
  enum class Timer : std::uint8_t { kNone };
  using Config = fragile::Config;
  using Env = core::Env<Node>;

  bool has_recovered = false;

  void Start(Env& env) { CHECK(env.config().bug != Bug::kStart); }
  void Replay(const Saved& record) {
    CHECK(!record.is_unreadable);
    has_recovered = true;
  }
  void On(core::RequestId id, const Request& request, Env& env) {
    env.Write(Saved{env.config().bug == Bug::kReplay});
    env.Send(core::NodeId{(core::Number(env.self()) + 1) % env.config().nodes}, Ping{request});
    env.Reply(id, request);
  }
  void On(core::NodeId, const Ping& ping, Env& env) {
    if (has_recovered) Misbehave(ping.number, env);
    env.Announce(Pinged{env.config().bug == Bug::kInvariant});
  }
  void On(Timer, Env&) {}

  [[gnu::noinline]] static void Misbehave(std::uint64_t number, Env& env) {
    const Bug bug = env.config().bug;
    const auto size = static_cast<std::size_t>(one);
    std::vector<int> list(size);
    if (bug == Bug::kThrow) throw std::runtime_error("\"<&\\\n\x1b\xff]]> number " + std::to_string(number));
    if (bug == Bug::kRange) one = list.at(number + 1);
    CHECK(bug != Bug::kCheck);
    assert(bug != Bug::kAssert);
    if (bug == Bug::kAbort) std::abort();
    if (bug == Bug::kExit) std::exit(0);
    if (bug == Bug::kSignal) *nowhere = 1;
    if (bug == Bug::kRecursion) one = Descend(0);
    while (bug == Bug::kSpin && one == 1) continue;
    while (bug == Bug::kFlood && one == 1) env.Send(env.self(), Ping{});
    while (bug == Bug::kHoard && one == 1) list.push_back(1);
    if (bug == Bug::kStranger) env.Send(core::NodeId{env.config().nodes}, Ping{});
    CHECK(bug != Bug::kTwo || number % 2 == 0);
    CHECK(bug != Bug::kTwo);
    if (bug == Bug::kOverrun) list[size] = 1;
    if (bug == Bug::kCopy) std::memcpy(&number, list.data(), size * sizeof number);
    if (bug == Bug::kOverflow) one = one + INT_MAX;
    if (bug == Bug::kHeap) CorruptHeap(size * 5000);
  }

  template <class Draw>
  static Request RandomRequest(Draw&&, std::uint64_t unique) {
    return unique;
  }
};

struct Brittle {
  static invariants::Ruling On(core::NodeId, const Pinged& fact) {
    CHECK(!fact.is_fatal);
    return invariants::Ruling::Fine();
  }
};
void Accepted(invariants::Story& story) { story(0, Pinged{}); }
void Rejected(invariants::Story& story) { story(0, Pinged{true}); }
REGISTER_INVARIANT("brittle", Brittle, "crashes instead of ruling", "fragile.cc", Pinged);

const tools::NodeBinding<Node> kBinding("fragile", "crashes on demand");

}  // namespace fragile
