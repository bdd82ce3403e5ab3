// Highest: each node keeps the highest number that it has heard of, but forgets a peer's number in a crash.
//
// The variable EDIT, such as "write,slower=3", stands for edits of the code. Some of them fix that bug.
#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <map>
#include <stdexcept>
#include <string>
#include <utility>
#include <variant>

#include "absl/strings/str_split.h"
#include "invariants/invariant.h"
#include "protocols/core/env.h"
#include "tools/bind.h"

namespace highest {

// 0: the code lacks this edit.
std::uint64_t Edit(const std::string& name) {
  static const std::map<std::string, std::uint64_t> edits = [] {
    std::map<std::string, std::uint64_t> parsed;
    const char* const text = std::getenv("EDIT");  // NOLINT(concurrency-mt-unsafe): nothing sets it
    for (const auto one : absl::StrSplit(text == nullptr ? "" : text, ',', absl::SkipEmpty())) {
      const std::pair<std::string, std::string> edit = absl::StrSplit(one, '=');
      parsed[edit.first] = edit.second.empty() ? 1 : std::stoull(edit.second);
    }
    return parsed;
  }();
  const auto found = edits.find(name);
  return found == edits.end() ? 0 : found->second;
}

struct Told {
  std::uint64_t number{};
};
struct Raised {
  std::uint64_t number{};
};
struct Reached {
  std::uint64_t number{};
};

struct Node {
  struct Config {
    std::uint32_t nodes = 3;

    template <class F>
    static void ForEachParameter(F&& /*f*/) {}
    template <class Draw>
    void Randomize(core::Duration /*round_trip*/, Draw&& /*draw*/) {}
    [[nodiscard]] core::Duration RecoveryTimeout() const { return std::chrono::milliseconds(100) * nodes; }
  };
  using Message = std::variant<Told>;
  using Record = std::variant<Raised>;
  using Fact = std::variant<Reached>;
  using Request = std::uint64_t;
  using Reply = std::uint64_t;
  enum class Timer : std::uint8_t { kTell };
  using Env = core::Env<Node>;

  std::uint64_t number{};

  static void Start(Env& env) {
    const core::Duration pause = std::chrono::milliseconds(50) * static_cast<int>(1 + Edit("slower"));
    env.Arm(Timer::kTell, {pause, 2 * pause});
  }
  void Replay(const Raised& record) { number = record.number; }

  void On(core::RequestId id, const Request& request, Env& env) {
    if (Edit("mute") > 0) return;
    if (request > number) {
      Store(request, env);
      Announce(env);
    }
    env.Reply(id, number);
  }
  void On(core::NodeId /*from*/, const Told& told, Env& env) {
    if (told.number <= number || Edit("deaf") > 0) return;
    number = told.number;
    if (Writes(env)) Store(number, env);
    if (const std::uint64_t unlucky = Edit("throw"); unlucky > 0 && number % unlucky == 0)
      throw std::logic_error("an unlucky number");
    if (Edit("only_own") == 0) Announce(env);
  }
  void On(Timer /*timer*/, Env& env) {
    if (Edit("write_late") > 0) Store(number, env);
    for (std::uint64_t copy = 0; copy <= Edit("resend"); ++copy)
      env.Send(core::NodeId{static_cast<std::uint32_t>(env.Draw(env.config().nodes))}, Told{number});
    Start(env);
  }

  template <class Draw>
  static Request RandomRequest(Draw&& draw, std::uint64_t /*unique*/) {
    return draw(1'000'000);
  }

 private:
  [[nodiscard]] bool Writes(const Env& env) const {
    const std::uint64_t divisor = Edit("but_multiples_of"), lowest = Edit("only_from");
    return Edit("write") > 0 && (divisor == 0 || number % divisor != 0) && number >= lowest &&
           core::Number(env.self()) + 1 != Edit("but_on_node");
  }
  void Store(std::uint64_t higher, Env& env) {
    Replay(Raised{higher});
    env.Write(Raised{higher});
  }
  void Announce(Env& env) const {
    if (Edit("silent") == 0) env.Announce(Reached{number});
  }
};

namespace {

using invariants::Ruling;
using invariants::Story;

const tools::NodeBinding<Node> kBinding("highest", "keeps the highest number");

struct NeverFalls {
  std::map<core::NodeId, std::uint64_t> reached;

  Ruling On(core::NodeId node, const Reached& fact) {
    const std::uint64_t before = std::exchange(reached[node], fact.number);
    return fact.number < before ? Ruling::Broken(node, " falls to ", fact.number) : Ruling::Fine();
  }
};

void Accepted(Story& story) { story(1, Reached{7}); }
void Rejected(Story& story) {
  story(1, Reached{7});
  story(1, Reached{3});
}
REGISTER_INVARIANT("never-falls", NeverFalls, "a node's number never falls", "highest.cc", Reached);

}  // namespace
}  // namespace highest
