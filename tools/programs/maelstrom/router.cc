#include "tools/programs/maelstrom/router.h"

#include <algorithm>
#include <string>
#include <utility>

#include "invariants/maelstrom/final_reads.h"
#include "tools/programs/maelstrom/calls.h"
#include "tools/programs/maelstrom/services.h"

namespace tools::programs::maelstrom {

namespace {

bool IsUnsupported(const Body& reply) { return FieldOf(reply, "code") == std::to_string(kNotSupported); }

}  // namespace

bool Router::Begin(const Call& call, Host& host) {
  Session& session = sessions_[core::Number(call.request.client)];
  if (!session.begun.insert(call.request.sequence).second) return false;
  if (call.request.sequence == *session.begun.rbegin()) {
    session.open = call;
    session.asked = core::NodeId{host.node()};
  }
  if (IsRollCall(call)) {
    evidence_.CallRoll({kAddOperation, host.node()});
  } else {
    host.Announce(call);
  }
  return true;
}

bool Router::Begin(core::RequestId id, const core::ClientCall& call, Host& host) {
  Session& session = sessions_[core::Number(id.client)];
  if (!session.begun.empty() && id.sequence <= *session.begun.rbegin()) return false;
  session.begun = {id.sequence};
  session.open_call = {id, call};
  session.asked = core::NodeId{host.node()};
  setup_.driver->Begin(id, call);
  return true;
}

void Router::Route(std::string_view line, const Envelope& envelope, Host& host) {
  if (host.node() < members_ && !NumberOf(envelope.source, 'n', members_) && !ClientNamed(envelope.source))
    throw Malformed("src " + Abridged(JsonString(envelope.source)) + " is no node or client");
  if (Services::Has(envelope.destination)) return Post(members_, line, host);
  if (const auto member = NumberOf(envelope.destination, 'n', members_)) return Post(*member, line, host);
  const std::optional<std::uint32_t> client = ClientNamed(envelope.destination);
  if (!client) throw Malformed("dest " + Abridged(JsonString(envelope.destination)) + " is no node, client or service");

  // As in Maelstrom, a client ignores all but the reply that it waits for.
  Session& session = sessions_[*client];
  const Body reply = ReadBody(envelope);
  if (session.open && Answers(reply, session.open->request.sequence)) End(session, reply, host);
  if (session.open_call && Answers(reply, session.open_call->request.sequence)) EndCall(session, reply, host);
}

void Router::Post(std::uint32_t to, std::string_view line, Host& host) {
  if (host.now() <= core::TrueTime{setup_.plan.storm + invariants::FinalReads::kQuietTime}) ++messages_of_servers_;
  host.Post(to, Line{std::string(line)});
}

bool Router::HaveAllRead() const {
  return std::all_of(sessions_.begin() + clients_, sessions_.end(), [](const Session& one) { return one.served; });
}

bool Router::IsRollCall(const Call& call) const {
  return call.function == Function::kAdd && core::Number(call.request.client) >= clients_;
}

std::int64_t Router::LastSeen(std::uint64_t key) const {
  const auto seen = last_seen_.find(key);
  return seen == last_seen_.end() ? 0 : seen->second;
}

std::optional<std::uint32_t> Router::ClientNamed(std::string_view id) const {
  return NumberOf(id, 'c', clients_ + members_);
}

void Router::End(Session& session, const Body& reply, Host& host) {
  const Call call = *std::exchange(session.open, std::nullopt);
  if (IsRollCall(call)) {
    const std::optional<facts::OperationEnded> ended = ResultOf(workload_, call, reply);
    session.has_added |= ended && ended->outcome == Outcome::kOk;
    if (session.has_added) evidence_.AnswerRoll({kAddOperation, core::Number(session.asked)});
    return;
  }
  Reply answer{.type = Reply::Type::kInfo, .node = session.asked};
  if (std::optional<facts::OperationEnded> ended = ResultOf(workload_, call, reply)) {
    answer.type = ended->outcome == Outcome::kRefused ? Reply::Type::kFail : Reply::Type::kOk;
    if (ended->outcome == Outcome::kOk) NoteSuccess(call, *ended, reply, host);
    host.Announce(*std::move(ended));
  }
  if (!answer.ok()) answer.error = ErrorText(reply);
  session.served |= answer.ok();
  evidence_.Answered(core::Number(session.asked));
  if (call.function == Function::kFinalRead) return;
  const bool may_refuse = workload_.object == Object::kRegisters && !IsUnsupported(reply);  // as a follower
  answer.ok() ? evidence_.Acknowledged(call.request) : evidence_.Failed(call.request, answer.error, may_refuse);
  if (answer.ok())
    host.Replied(host.node(), call.function == Function::kRead ? facts::Operation::kRead : facts::Operation::kWrite);
  host.Answer(call.request, std::move(answer));
}

void Router::EndCall(Session& session, const Body& reply, Host& host) {
  const facts::CallBegan began = *session.open_call;
  session.open_call.reset();
  const core::ClientResult result = ResultOf(began.call, reply);
  setup_.driver->End(began.request, result, session.asked, !IsUnsupported(reply));
  evidence_.Answered(core::Number(session.asked));
  Reply answer{.node = session.asked};
  if (result.is_served()) {
    evidence_.Acknowledged(began.request);
    host.Announce(facts::CallEnded{began.request, result});
    host.Replied(host.node(), began.call.only_reads() ? facts::Operation::kRead : facts::Operation::kWrite);
  } else {
    answer.type = result.outcome == core::ClientResult::Outcome::kRefused ? Reply::Type::kFail : Reply::Type::kInfo;
    answer.error = ErrorText(reply);
    evidence_.Failed(began.request, answer.error);
  }
  host.Answer(began.request, std::move(answer));
}

void Router::NoteSuccess(const Call& call, const facts::OperationEnded& ended, const Body& reply, Host& host) {
  if (call.function == Function::kEcho) {
    host.Announce(facts::Echoed{FieldOf(RequestBody(workload_, call), "echo"), Abridged(FieldOf(reply, "echo"))});
  } else if (call.function == Function::kGenerate) {
    host.Announce(facts::IdGenerated{Abridged(FieldOf(reply, "id"))});
  } else if (workload_.object == Object::kRegisters) {
    last_seen_[call.key] = ended.values.empty() ? call.value : ended.values.front();
  }
}

}  // namespace tools::programs::maelstrom
