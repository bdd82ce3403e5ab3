#include "sim/programs/kernel/message_queues.h"

#include <sys/msg.h>
#include <sys/syscall.h>

#include <algorithm>

#include "sim/programs/kernel/kernel.h"

namespace sim::programs {
namespace {

constexpr std::size_t kLongestMessage = 8192;  // MSGMAX

Result AwaitQueue(Call& call, int flags, Result at_once) {
  call.WatchAnyChange();
  return (flags & IPC_NOWAIT) != 0 ? at_once : call.Block(OnSignal::kFail);
}

Result SendToQueue(Call& call) {
  MessageQueue::Message message{call.memory().Get<std::int64_t>(call[1])};
  if (call[2] > kLongestMessage || message.type < 1) return -EINVAL;
  MessageQueue& queue = call.kernel.queues.Of(call);
  if (std::max(queue.bytes + call[2], queue.messages.size() + 1) > queue.capacity)
    return AwaitQueue(call, call.Int(3), -EAGAIN);
  message.text.resize(call[2]);
  call.memory().Read(call[1] + sizeof message.type, message.text);
  call.context.digest.MixBytes(message.text);
  queue.bytes += message.text.size();
  queue.messages.push_back(std::move(message));
  ++call.context.changes;
  return 0;
}

// A negative type asks for the lowest one up to its absolute value.
Result ReceiveFromQueue(Call& call) {
  MessageQueue& queue = call.kernel.queues.Of(call);
  const auto type = static_cast<std::int64_t>(call[3]);
  const int flags = call.Int(4);
  const auto is_wanted = [&](const MessageQueue::Message& one) {
    return type <= 0 ? type == 0 || -one.type >= type : (one.type == type) == ((flags & MSG_EXCEPT) == 0);
  };
  const auto found = type < 0 ? std::ranges::min_element(queue.messages, {}, &MessageQueue::Message::type)
                              : std::ranges::find_if(queue.messages, is_wanted);
  if (found == queue.messages.end() || !is_wanted(*found)) return AwaitQueue(call, flags, -ENOMSG);
  if (found->text.size() > call[2] && (flags & MSG_NOERROR) == 0) return -E2BIG;
  const std::string text = found->text.substr(0, call[2]);
  call.memory().Put(call[1], found->type);
  call.memory().Write(call[1] + sizeof type, text);
  queue.bytes -= found->text.size();
  queue.messages.erase(found);
  ++call.context.changes;
  return std::ssize(text);
}

// msgctl(2): a capacity above MSGMNB needs a privilege.
Result ConfigureQueue(Call& call, MessageQueue& queue) {
  const auto wanted = call.memory().Get<msqid_ds>(call[2]);
  if (wanted.msg_qbytes > kMostQueuedBytes) return -EPERM;
  queue.capacity = wanted.msg_qbytes;
  queue.permissions.mode = wanted.msg_perm.mode & ACCESSPERMS;
  ++call.context.changes;
  return 0;
}

Result ControlQueue(Call& call) {
  MessageQueue& queue = call.kernel.queues.Of(call);
  if (call.Int(1) == IPC_SET) return ConfigureQueue(call, queue);
  if (call.Int(1) == IPC_RMID) {
    call.kernel.queues.by_id.erase(call.Int(0));
    ++call.context.changes;
    return 0;
  }
  if (call.Int(1) != IPC_STAT) call.Refuse("command " + std::to_string(call.Int(1)));
  msqid_ds status;
  std::memset(&status, 0, sizeof status);
  status.msg_perm = queue.permissions;
  status.msg_cbytes = queue.bytes;
  status.msg_qnum = queue.messages.size();
  status.msg_qbytes = queue.capacity;
  call.memory().Put(call[2], status);
  return 0;
}

}  // namespace

void AddQueueCalls(CallTable& table) {
  table[SYS_msgget] = [](Call& call) -> Result {
    bool is_new = false;
    return call.kernel.queues.Get(call.Int(0), call.Int(1), is_new);
  };
  table[SYS_msgsnd] = SendToQueue;
  table[SYS_msgrcv] = ReceiveFromQueue;
  table[SYS_msgctl] = ControlQueue;
}

}  // namespace sim::programs
