#include "tools/programs/maelstrom/member.h"

#include <chrono>
#include <utility>

#include "absl/strings/str_cat.h"
#include "protocols/core/params.h"
#include "protocols/core/text.h"
#include "sim/programs/plan.h"
#include "tools/programs/console.h"
#include "tools/programs/maelstrom/calls.h"
#include "tools/programs/workload.h"

namespace tools::programs::maelstrom {
namespace {

constexpr Timer kReleaseLines{Timer::Kind::kProcess, 0};
constexpr Timer kGreetingDeadline{Timer::Kind::kProcess, 1};
constexpr Timer kGreetAgain{Timer::Kind::kProcess, 2};
constexpr Timer kReadAgain{Timer::Kind::kProcess, 3};

constexpr core::Duration kLongestHold = std::chrono::seconds(1);
constexpr core::Duration kLongestGreeting = std::chrono::seconds(10);  // src/maelstrom/db.clj
constexpr core::Duration kClosingPoll = std::chrono::milliseconds(100);
constexpr std::int64_t kLastElement = 999'999'999;  // above those of the clients

core::Between Exactly(core::Duration time) { return {time, time}; }

}  // namespace

Member::Member(Host& host, const sim::Plan& plan, Router& router)
    : LineProgram(host, plan.programs->machines[host.node()]),
      plan_(plan),
      router_(router),
      client_(router.ClientOf(host.node())),
      greetings_(Greetings(router.workload(), host.node(), router.members(), plan.programs->topology)) {}

void Member::Start() {
  LineProgram::Start();
  const Object object = router_.workload().object;
  if (object == Object::kSet) host().Announce(facts::ServesSet{});
  if (object == Object::kCounter) host().Announce(facts::ServesCounter{});
  if (object == Object::kRegisters) host().Announce(facts::ServesRegisters{});
  greeted_ = 0;
  holds_lines_ = true;
  held_lines_.clear();
  held_requests_.clear();
  host().Arm(kReleaseLines, Exactly(kLongestHold));
  host().Arm(kGreetingDeadline, Exactly(kLongestGreeting));
  Greet();
}

void Member::OnMessage(std::uint32_t from, const Message& message) {
  const std::string& line = std::get<Line>(message).text;
  if (holds_lines_ && from < router_.members()) return held_lines_.push_back(line);
  Deliver(line);
}

void Member::OnRequest(core::RequestId id, const Request& request) {
  const auto* const call = std::get_if<core::ClientCall>(&request.call);
  if (!ready()) {
    held_requests_[id.client] = {id, request};
  } else if (call == nullptr) {
    Ask(std::get<Call>(request.call));
  } else if (router_.Begin(id, *call, host())) {
    Body body = RequestBody(*call);
    body["msg_id"] = std::to_string(id.sequence);
    Write(id.client, body);
  }
}

void Member::OnTimer(Timer timer) {
  if (timer == kReleaseLines) return ReleaseLines();
  if (timer == kReadAgain) return OnClosing();
  if (timer == kGreetAgain) return Greet();
  if (!FailsWithoutFault()) return host().Arm(kGreetingDeadline, Exactly(plan_.workload.timeout));
  throw Misconfigured("does not answer " + FieldOf(greetings_[greeted_], "type") + " within " +
                      core::FormatDuration(kLongestGreeting) +
                      ": a reply needs in_reply_to, a line feed and a flush of standard output" + host().LastOutput());
}

void Member::OnClosing() {
  if (!router_.workload().eventual() || router_.HasAdded(client_)) return;
  const bool has_read = router_.WasServed(client_);
  if (has_read && plan_.workload.mix.reads.parts_per_billion == sim::Ratio::kBillion) return;
  host().Arm(kReadAgain, Exactly(kClosingPoll));
  // An earlier add could repair a state that a final read must show.
  if (!ready() || (has_read && !router_.HaveAllRead())) return;
  if (std::exchange(adds_, has_read) == has_read && host().now() < ask_again_) return;
  ask_again_ = host().now() + plan_.workload.timeout;
  Call call{{client_, ++sequence_}, has_read ? Function::kAdd : Function::kFinalRead};
  if (has_read) call.value = router_.workload().object == Object::kSet ? kLastElement - host().node() : 1;
  Ask(call);
}

void Member::OnLine(std::string_view line) {
  try {
    const Envelope envelope = ReadEnvelope(line);
    if (!ready() && envelope.destination == core::Text(client_)) return OnGreeted(ReadBody(envelope));
    router_.Route(line, envelope, host());
  } catch (const Malformed& malformed) {
    Reject(line, malformed.what());
  }
}

void Member::Greet() {
  Body& greeting = greetings_[greeted_];
  greeting["msg_id"] = std::to_string(++sequence_);
  Write(client_, greeting);
}

void Member::OnGreeted(const Body& reply) {
  if (!Answers(reply, sequence_)) return;
  if (ErrorOf(greetings_[greeted_], reply)) {
    const std::string refusal = "answers " + FieldOf(greetings_[greeted_], "type") + " with " + ErrorText(reply);
    if (FailsWithoutFault()) throw Misconfigured(refusal);
    host().Log(acts::Other{Excerpt(refusal, kLongestRemark)});
    return host().Arm(kGreetAgain, Exactly(plan_.workload.timeout));
  }
  host().Cancel(kGreetAgain);
  if (++greeted_ < greetings_.size()) return Greet();
  was_ready_ = true;
  host().Cancel(kGreetingDeadline);
  host().Cancel(kReleaseLines);
  ReleaseLines();
  for (const auto& [client, held] : std::exchange(held_requests_, {})) OnRequest(held.first, held.second);
}

void Member::ReleaseLines() {
  holds_lines_ = false;
  for (const std::string& line : std::exchange(held_lines_, {})) Deliver(line);
}

void Member::Ask(const Call& call) {
  if (router_.Begin(call, host())) Write(call.request.client, RequestBody(router_.workload(), call));
}

void Member::Write(core::ClientId client, const Body& body) {
  Deliver(LineOf(core::Text(client), core::Text(core::NodeId{host().node()}), body));
}

// Maelstrom's network numbers each message (src/maelstrom/net.clj), and drops other fields of its envelope.
void Member::Deliver(std::string_view line) {
  const Envelope envelope = ReadEnvelope(line);
  WriteLine(absl::StrCat(R"({"id":)", router_.NextMessageId(), R"(,"src":)", JsonString(envelope.source), R"(,"dest":)",
                         JsonString(envelope.destination), R"(,"body":)", std::string(envelope.body), "}"));
}

// Whether a failed greeting shows that the program cannot run this workload at all.
bool Member::FailsWithoutFault() const {
  const bool healed =
      plan_.core != sim::Core::kQuorum && host().now() >= core::TrueTime{plan_.storm + kLongestGreeting};
  return !was_ready_ && (healed || !HasFaults(plan_));
}

}  // namespace tools::programs::maelstrom
