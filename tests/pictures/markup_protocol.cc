// A protocol whose texts are all markup: messages, facts, requests, fields, states and its invariant's explanation.
#include <cstdint>
#include <string>
#include <string_view>
#include <variant>

#include "invariants/invariant.h"
#include "tools/bind.h"

namespace markup {

constexpr std::string_view kMarkup =
    "</script><img src=x onerror=window.ran=1><!--<script>@DATA@&amp;\"';#$$x$$%%{init:{}}%%<br>\n\xff\xe2\x80\xa8";

struct Config {
  std::uint32_t nodes = 2;
  core::Duration pause = std::chrono::milliseconds(20);

  static void ForEachParameter(auto&& f) { f("pause", &Config::pause, "from one message to the next"); }
  void Randomize(core::Duration /*round_trip*/, auto&& /*draw*/) {}
  core::Duration RecoveryTimeout() const { return 100 * pause; }
};

struct Said {
  std::string text;
};
struct Heard {
  std::string text;
};

struct Node {
  using Message = std::variant<Said>;
  using Record = std::variant<core::None>;
  using Fact = std::variant<Heard>;
  using Request = Said;
  using Reply = Said;
  using Timer = core::None;
  using Config = markup::Config;
  using Env = core::Env<Node>;

  std::string last;
  std::uint64_t heard{};

  static std::string_view StateName(const Config& /*config*/, core::NodeId /*self*/) { return kMarkup; }
  static Request RandomRequest(auto&& /*draw*/, std::uint64_t /*unique*/) { return {std::string(kMarkup)}; }

  void Replay(const core::None& /*record*/) {}
  static void Start(Env& env) { env.Arm({}, {env.config().pause, env.config().pause}); }
  static void On(Timer /*timer*/, Env& env) {
    env.Send(core::NodeId{(core::Number(env.self()) + 1) % env.config().nodes}, Said{std::string(kMarkup)});
    Start(env);
  }
  void On(core::NodeId /*from*/, const Said& said, Env& env) {
    last = said.text;
    ++heard;
    env.Announce(Heard{last});
  }
  static void On(core::RequestId id, const Request& request, Env& env) { env.Reply(id, request); }
};

namespace {

struct LittleIsHeard {
  static constexpr int kMost = 8;
  int heard = 0;

  invariants::Ruling On(core::NodeId /*node*/, const Heard& fact) {
    return ++heard > kMost ? invariants::Ruling::Broken(fact.text) : invariants::Ruling::Fine();
  }
};

void Accepted(invariants::Story& story) { story(0, Heard{}); }
void Rejected(invariants::Story& story) {
  for (int i = 0; i <= LittleIsHeard::kMost; ++i) story(0, Heard{"one too many"});
}
REGISTER_INVARIANT("little-is-heard", LittleIsHeard, "<b>at most</b> eight messages", "markup_protocol.cc", Heard);

const tools::NodeBinding<Node> kBinding("markup", "all of its texts are markup");

}  // namespace
}  // namespace markup
