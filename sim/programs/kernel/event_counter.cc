// eventfd(2).
#include <fcntl.h>
#include <sys/eventfd.h>

#include "sim/programs/kernel/calls.h"
#include "sim/programs/kernel/process.h"

namespace sim::programs {
namespace {

class EventCounter final : public File {
 public:
  EventCounter(Context& of_kernel, std::uint32_t count, int options)
      : File(of_kernel, O_RDWR | (options & EFD_NONBLOCK)),
        count_(count),
        is_semaphore_((options & EFD_SEMAPHORE) != 0) {}

  Result Read(Call& call, const Buffers& buffers) override {
    if (buffers.size() < sizeof count_) return -EINVAL;
    if (count_ == 0) return call.Await(*this, POLLIN);
    const std::uint64_t taken = is_semaphore_ ? 1 : count_;
    buffers.Write(0, {reinterpret_cast<const char*>(&taken), sizeof taken});
    count_ -= taken;
    Notify(POLLOUT);
    return sizeof taken;
  }

  Result Write(Call& call, const Buffers& buffers) override {
    std::uint64_t added = 0;
    if (buffers.size() < sizeof added) return -EINVAL;
    buffers.Read(0, {reinterpret_cast<char*>(&added), sizeof added});
    if (added > kLargest) return -EINVAL;
    if (added > kLargest - count_) return call.Await(*this, POLLOUT);
    count_ += added;
    Notify(POLLIN);
    return sizeof added;
  }

  [[nodiscard]] std::uint32_t Poll() const override {
    return (count_ > 0 ? POLLIN : 0) | (count_ < kLargest ? POLLOUT : 0);
  }
  [[nodiscard]] std::string Name() const override { return "anon_inode:[eventfd]"; }

 private:
  static constexpr std::uint64_t kLargest = ~std::uint64_t{1};
  std::uint64_t count_;
  bool is_semaphore_;
};

Result OpenEventCounter(Call& call, int flags) {
  if ((flags & ~(EFD_CLOEXEC | EFD_NONBLOCK | EFD_SEMAPHORE)) != 0) return -EINVAL;
  return call.process.Install(std::make_shared<EventCounter>(call.context, call.Int(0), flags), flags);
}

}  // namespace

void AddEventCounterCalls(CallTable& table) {
  table[SYS_eventfd] = [](Call& c) { return OpenEventCounter(c, 0); };
  table[SYS_eventfd2] = [](Call& c) { return OpenEventCounter(c, c.Int(1)); };
}

}  // namespace sim::programs
