#include "tools/programs/clients/client_program.h"

#include <chrono>
#include <utility>

#include "absl/strings/str_cat.h"
#include "tools/programs/console.h"

namespace tools::programs {
namespace {

// A client may apply its timeout to the connection and to the answer separately.
core::Duration StuckAfter(core::Duration timeout) { return 2 * timeout + std::chrono::seconds(1); }

Reply::Type ReadResultType(tracing::JsonReader& in) {
  const std::string word = in.ReadString();
  if (word == "ok") return Reply::Type::kOk;
  if (word == "fail") return Reply::Type::kFail;
  if (word != "info") in.Fail(R"(want "ok", "fail" or "info")");
  return Reply::Type::kInfo;
}

}  // namespace

void AddClientPrograms(Setup& setup) {
  sim::Plan& plan = setup.plan;
  plan.workload.clients = setup.nodes - FirstClientOf(plan);
  plan.needs.request = StuckAfter(plan.workload.timeout);
  for (std::uint32_t node = 0; node < plan.nodes; ++node) {
    if (ServesClients(plan, node)) setup.evidence.AddMember(node);
  }
}

ClientProgram::ClientProgram(Host& host, Setup& setup)
    : LineProgram(host, setup.plan.programs->machines[host.node()]),
      evidence_(setup.evidence),
      plan_(setup.plan),
      timeout_(plan_.workload.timeout) {}

void ClientProgram::Start() {
  current_.reset();
  LineProgram::Start();
}

void ClientProgram::Receive(std::uint32_t from, const sim::programs::Packet& packet) {
  if (!packet.bytes.empty() && ServesClients(plan_, from)) evidence_.Answered(from);
  if (!packet.bytes.empty() && current_ && from < plan_.nodes) {
    current_->heard_from = from;
    OnHeard(*current_);
  }
  LineProgram::Receive(from, packet);
}

void ClientProgram::OnRequest(core::RequestId id, const Request& request) {
  RestartIfStuck();
  waiting_ = Task{id, request, host().now()};
  if (!current_) BeginWaiting();
}

std::optional<std::string> ClientProgram::TryFirstWrite() {
  constexpr core::Duration kPause = std::chrono::milliseconds(100);
  RestartIfStuck();
  if (first_writes_.error && !current_ && host().now() >= first_writes_.ended + kPause) {
    waiting_ = Task{{}, FirstRequest(), host().now()};
    waiting_->request.node = core::NodeId{plan_.servers->first + first_writes_.count++ % plan_.servers->nodes};
    BeginWaiting();
  }
  return first_writes_.error;
}

void ClientProgram::RestartIfStuck() {
  if (!current_ || host().now() - current_->asked < StuckAfter(timeout_)) return;
  host().Log(acts::Other{absl::StrCat("is restarted: it has printed no result for operation ", current_->id.sequence)});
  Kill();
  Start();
}

void ClientProgram::Count(const Task& task, const Reply& reply) {
  const char* const without_text = reply.failed() ? R"("fail" without a text)" : R"("info" without a text)";
  if (!reply.ok())
    return evidence_.Failed(task.id, reply.error.empty() ? without_text : reply.error, task.heard_from.has_value());
  // A subscriber may have got its messages before the poll.
  const auto* const call = std::get_if<core::ClientCall>(&task.request.call);
  const bool polls = call != nullptr && call->function == core::ClientCall::Function::kPoll;
  if (!task.heard_from && !polls)
    return evidence_.Failed(task.id, "the client said ok, but no server had sent it anything");
  evidence_.Acknowledged(task.id);
}

void ClientProgram::BeginWaiting() {
  const std::optional<Task> task = std::exchange(waiting_, std::nullopt);
  if (!task) return;
  const auto left = std::chrono::ceil<std::chrono::milliseconds>(task->asked + timeout_ - host().now()).count();
  if (left <= 0) return;
  current_ = task;
  const std::uint32_t node = core::Number(task->request.node);
  // The write that `ready` waits for is small. A server that fails on a large value has a bug, and no wrong setting.
  const bool is_small = task->id.sequence == 0 && !sim::programs::QuirksOf(plan_).first_write_may_be_large;
  WriteLine(
      absl::StrCat(R"({"id":)", task->id.sequence, ",", Begin(*task), R"(,"node":"n)", node, R"(","address":")",
                   sim::programs::IpText(sim::programs::IpOf(node, plan_.programs->machines.front().kernel.first_ip)),
                   R"(","timeout":)", left / 1000, ".", absl::Dec(left % 1000, absl::kZeroPad3), R"(,"size":)",
                   is_small ? 0 : plan_.programs->value_size, "}"));
}

// Other keys are skipped, so a client may print the operation with its result added.
Reply ClientProgram::ReadReply(std::string_view line) {
  tracing::JsonReader in(line, "result");
  std::optional<std::uint64_t> id;
  std::optional<Reply::Type> type;
  Reply reply;
  in.ReplaceHalfSurrogates();
  in.BeginObject();
  while (const auto key = in.NextKey()) {
    if (*key == "id") {
      id = in.ReadUint64();
    } else if (*key == "type") {
      type = ReadResultType(in);
    } else if (*key == "error" && in.Peek() != tracing::JsonReader::Kind::kNull) {
      reply.error = in.ReadString();
    } else {
      current_ ? ReadField(*current_, *key, in) : in.Skip();
    }
  }
  in.Finish();
  if (!in.ok()) Reject(line, std::string(in.status().message()) + "; logs belong on standard error");
  if (!id || !type) Reject(line, R"(a result needs "id" and "type")");
  if (!current_ || current_->id.sequence != *id) Reject(line, "no operation with this id is open");
  reply.type = *type;
  reply.node = current_->request.node;
  if (const std::string_view problem = TakeFields(*current_, reply); !problem.empty()) Reject(line, problem);
  return reply;
}

void ClientProgram::OnLine(std::string_view line) {
  if (line.empty()) return;
  Reply reply = ReadReply(line);
  const Task task = *std::exchange(current_, std::nullopt);
  if (!reply.error.empty()) host().Log(acts::EndsOperation{task.id.sequence, Excerpt(reply.error, kLongestRemark)});
  if (task.id.sequence == 0) {
    first_writes_.ended = host().now();
    first_writes_.error = "the client's last error is \"" + Excerpt(reply.error, kLongestRemark) + '"';
    const bool needs_more = EndFirst(task, reply);
    if (!reply.ok() || !task.heard_from) return;
    --first_writes_.count;  // a lock may belong to the connection, so its release goes to the same server
    first_writes_.error = "the server answers, but denies the change";
    if (!needs_more) first_writes_.error.reset();
    return;
  }
  if (reply.ok() && task.heard_from) host().Replied(*task.heard_from, task.request.ReadOrWrite());
  Count(task, reply);
  End(task, reply);
  host().Answer(task.id, std::move(reply));
  BeginWaiting();
}

}  // namespace tools::programs
