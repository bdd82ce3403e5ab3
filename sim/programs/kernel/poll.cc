// poll(2) and select(2).
#include "sim/programs/kernel/calls.h"
#include "sim/programs/kernel/process.h"

namespace sim::programs::poll_calls {
namespace {

template <class Array>
std::span<char> BytesOf(Array& array) {
  return {reinterpret_cast<char*>(array.data()), array.size() * sizeof array[0]};
}

template <class Array>
void PutArray(Call& call, Address address, Array& array) {
  call.memory().Write(address, {BytesOf(array).data(), BytesOf(array).size()});
}

Result PollFiles(Call& call) {
  const auto count = static_cast<std::uint32_t>(call[1]);
  if (count > call.process.limits[RLIMIT_NOFILE].rlim_cur) return -EINVAL;
  absl::InlinedVector<pollfd, 64> entries(count);
  call.memory().Read(call[0], BytesOf(entries));
  Result ready = 0;
  for (pollfd& entry : entries) {
    entry.revents = entry.fd < 0 ? 0 : POLLNVAL;
    if (File* file = call.process.Find(entry.fd)) {
      const std::uint32_t events = entry.events | POLLERR | POLLHUP;
      entry.revents = static_cast<std::int16_t>(file->Poll() & events);
      call.Watch(*file, events);
    }
    ready += entry.revents != 0;
  }
  const Result result = ready > 0 ? ready : call.AwaitPoll();
  if (result != kBlocks) PutArray(call, call[0], entries);
  return result;
}

using Bits = absl::InlinedVector<std::uint64_t, 16>;

// Clears the bits of the files that are not ready, and counts the others.
Result KeepReady(Call& call, Bits& set, int count, std::uint32_t events) {
  Result ready = 0;
  for (int fd = 0; fd < 64 * std::ssize(set); ++fd) {
    const std::uint64_t bit = std::uint64_t{1} << fd % 64;
    if ((set[fd / 64] & bit) == 0) continue;
    set[fd / 64] &= ~bit;
    if (fd >= count) continue;
    File* file = call.process.Find(fd);
    if (file == nullptr) throw Errno{EBADF};
    call.Watch(*file, events);
    if ((file->Poll() & events) == 0) continue;
    set[fd / 64] |= bit;
    ++ready;
  }
  return ready;
}

Result SelectFiles(Call& call) {
  // select(2), "Correspondence between select() and poll() notifications".
  constexpr std::array<std::uint32_t, 3> kEvents{POLLIN | POLLHUP | POLLERR, POLLOUT | POLLERR, POLLPRI};
  if (call.Int(0) < 0) return -EINVAL;
  // Linux ignores the bits beyond its table of descriptors.
  const int count = std::min(call.Int(0), static_cast<int>(call.process.descriptors.size() / 64 + 1) * 64);
  std::array<Bits, 3> sets;
  Result ready = 0;
  for (std::size_t i = 0; i < sets.size(); ++i) {
    if (call[i + 1] != 0) sets[i].resize((count + 63) / 64);
    call.memory().Read(call[i + 1], BytesOf(sets[i]));
    ready += KeepReady(call, sets[i], count, kEvents[i]);
  }
  if (const Result waited = ready == 0 ? call.AwaitPoll() : 0) return waited;
  for (std::size_t i = 0; i < sets.size(); ++i) PutArray(call, call[i + 1], sets[i]);
  return ready;
}

struct TimeFormat {
  Duration (Memory::*get)(Address);
  void (Memory::*put)(Address, Duration);
};
constexpr TimeFormat kTimespec{&Memory::GetTimespec, &Memory::PutTimespec};
constexpr TimeFormat kTimeval{&Memory::GetTimeval, &Memory::PutTimeval};

// The raw calls store the remaining time, unless the timeout is in read-only memory (fs/select.c).
Result WithTimeout(Call& call, Handler wait, Address timeout, TimeFormat format) {
  if (timeout == 0) return wait(call);
  if (!call.retried) call.SetTimeout((call.memory().*format.get)(timeout));
  const Result result = wait(call);
  try {
    if (result != kBlocks && call.retried) (call.memory().*format.put)(timeout, call.remaining());
  } catch (const Errno&) {
    return result;
  }
  return result;
}

}  // namespace
}  // namespace sim::programs::poll_calls

void sim::programs::AddPollCalls(CallTable& table) {
  using namespace poll_calls;
  table[SYS_poll] = [](Call& call) {
    if (call.Int(2) >= 0) call.SetTimeout(std::chrono::milliseconds(call.Int(2)));
    return PollFiles(call);
  };
  table[SYS_ppoll] = [](Call& call) {
    call.MaskSignals(call[3], call[4]);
    return WithTimeout(call, PollFiles, call[2], kTimespec);
  };
  table[SYS_select] = [](Call& call) { return WithTimeout(call, SelectFiles, call[4], kTimeval); };
  table[SYS_pselect6] = [](Call& call) {
    if (call[5] != 0) {
      const auto [set, size] = call.memory().Get<std::array<std::uint64_t, 2>>(call[5]);
      call.MaskSignals(set, size);
    }
    return WithTimeout(call, SelectFiles, call[4], kTimespec);
  };
}
