// epoll(7). An edge-triggered interest is ready if its events hold and its file was notified since the last report.
#include <fcntl.h>
#include <sys/epoll.h>

#include <algorithm>

#include "sim/programs/kernel/calls.h"
#include "sim/programs/kernel/process.h"

namespace sim::programs {
namespace {

class Epoll final : public File {
 public:
  explicit Epoll(Context& of_kernel) : File(of_kernel, O_RDWR) {}

  [[nodiscard]] std::uint32_t Poll() const override {
    return std::ranges::any_of(interests_, [](const Interest& one) { return one.Ready() != 0; }) ? POLLIN | POLLRDNORM
                                                                                                 : 0;
  }
  [[nodiscard]] std::string Name() const override { return "anon_inode:[eventpoll]"; }

  Result Change(int operation, int fd, File& file, const epoll_event& event) {
    std::erase_if(interests_, [](const Interest& one) { return one.open.expired(); });
    const auto found =
        std::ranges::find_if(interests_, [&](const Interest& one) { return one.fd == fd && one.file == &file; });
    const Interest interest{fd,
                            &file,
                            file.weak_from_this(),
                            dynamic_cast<Epoll*>(&file),
                            event.events | EPOLLERR | EPOLLHUP,
                            event.data.u64};
    ++context.changes;
    if (operation == EPOLL_CTL_ADD) {
      if (found != interests_.end()) return -EEXIST;
      if (interest.nested != nullptr && interest.nested->LeadsTo(this, kDeepestNesting)) return -ELOOP;
      interests_.push_back(interest);
      return 0;
    }
    if (operation != EPOLL_CTL_MOD && operation != EPOLL_CTL_DEL) return -EINVAL;
    if (found == interests_.end()) return -ENOENT;
    *found = interest;
    if (operation == EPOLL_CTL_DEL) interests_.erase(found);
    return 0;
  }

  Result Wait(Call& call) {
    ready_.clear();
    auto next = interests_.begin();
    for (; next != interests_.end() && std::ssize(ready_) < call.Int(2); ++next) {
      const std::uint32_t events = next->Ready();
      if (events == 0) continue;
      ready_.push_back({events, {.u64 = next->data}});
      if ((next->events & EPOLLET) != 0) next->reported = next->Edges();
      if ((next->events & EPOLLONESHOT) != 0) next->events = 0;
    }
    std::rotate(interests_.begin(), next, interests_.end());  // the round robin of epoll_wait(2), NOTES
    call.memory().Write(call[1], {reinterpret_cast<const char*>(ready_.data()), ready_.size() * sizeof(epoll_event)});
    if (!ready_.empty()) return std::ssize(ready_);
    call.Watch(*this, POLLIN);
    return call.AwaitPoll();
  }

 private:
  static constexpr int kDeepestNesting = 4;

  // It lasts until the file's last descriptor is closed.
  struct Interest {
    int fd;
    const File* file;
    std::weak_ptr<File> open;
    const Epoll* nested;
    std::uint32_t events;
    std::uint64_t data;
    std::optional<std::uint64_t> reported{};  // Edges at the last edge-triggered report

    [[nodiscard]] std::uint64_t Edges() const {
      if (open.expired()) return 0;
      const bool writes = (events & EPOLLOUT) != 0;
      const bool reads = !writes || (events & (EPOLLIN | EPOLLRDHUP | EPOLLPRI)) != 0;
      std::uint64_t edges = (reads ? file->read_edges : 0) + (writes ? file->write_edges : 0);
      if (nested == nullptr) return edges;
      for (const Interest& inner : nested->interests_) edges += 1 + inner.Edges();
      return edges;
    }
    [[nodiscard]] std::uint32_t Ready() const {
      return open.expired() || reported == Edges() ? 0 : file->Poll() & events;
    }
  };

  [[nodiscard]] bool LeadsTo(const Epoll* other, int depth) const {
    return this == other || depth == 0 || std::ranges::any_of(interests_, [&](const Interest& one) {
             return one.nested != nullptr && !one.open.expired() && one.nested->LeadsTo(other, depth - 1);
           });
  }

  std::vector<Interest> interests_;
  std::vector<epoll_event> ready_;
};

Result OpenEpoll(Call& call, int flags) {
  return (flags & ~O_CLOEXEC) != 0 ? -EINVAL : call.process.Install(std::make_shared<Epoll>(call.context), flags);
}

Result ChangeInterest(Call& call) {
  const auto event = call.Int(1) == EPOLL_CTL_DEL ? epoll_event{} : call.memory().Get<epoll_event>(call[3]);
  auto* epoll = dynamic_cast<Epoll*>(&call.FileAt(0));
  File& file = call.FileAt(2);
  if (!file.CanWait()) return -EPERM;
  return epoll == nullptr || epoll == &file ? -EINVAL : epoll->Change(call.Int(1), call.Int(2), file, event);
}

Result WaitForEvents(Call& call) {
  if (call.thread.continued) return -EINTR;  // signal(7), "Interruption ... by stop signals"
  if (call.number != SYS_epoll_wait) call.MaskSignals(call[4], call[5]);
  if (call.number == SYS_epoll_pwait2) {
    if (call[3] != 0 && !call.retried) call.SetTimeout(call.memory().GetTimespec(call[3]));
  } else if (call.Int(3) >= 0) {
    call.SetTimeout(std::chrono::milliseconds(call.Int(3)));
  }
  auto* epoll = dynamic_cast<Epoll*>(&call.FileAt(0));
  return epoll == nullptr || call.Int(2) <= 0 ? -EINVAL : epoll->Wait(call);
}

}  // namespace

void AddEpollCalls(CallTable& table) {
  table[SYS_epoll_create] = [](Call& c) { return c.Int(0) <= 0 ? -EINVAL : OpenEpoll(c, 0); };
  table[SYS_epoll_create1] = [](Call& c) { return OpenEpoll(c, c.Int(0)); };
  table[SYS_epoll_ctl] = ChangeInterest;
  table[SYS_epoll_wait] = table[SYS_epoll_pwait] = table[SYS_epoll_pwait2] = WaitForEvents;
}

}  // namespace sim::programs
