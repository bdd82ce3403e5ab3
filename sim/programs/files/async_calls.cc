// Linux's asynchronous input and output (io_setup(2)). io_submit completes each request before it returns, as Linux
// does for files without O_DIRECT.
#include <linux/aio_abi.h>
#include <sys/mman.h>
#include <sys/syscall.h>

#include <bit>
#include <utility>

#include "sim/programs/files/open_file.h"
#include "sim/programs/kernel/process.h"

namespace sim::programs::files {
namespace {

constexpr std::uint32_t kMostAsyncEvents = 65'536;  // fs.aio-max-nr
constexpr std::size_t kMostAsyncContexts = 1024;

// The id is the address of a ring that libraries may read. It lacks its magic number, so they make the call instead.
Result SetUpAsync(Call& call) {
  if (call.context.settings.quirks.lacks_async_io) return -ENOSYS;
  const auto events = static_cast<std::uint32_t>(call[0]);
  if (call.memory().Get<Address>(call[1]) != 0 || events == 0) return -EINVAL;
  if (events > kMostAsyncEvents || call.process.completions.size() == kMostAsyncContexts) return -EAGAIN;
  const Result ring = call.thread.cpu->Native(SYS_mmap, {0, kPageBytes, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS});
  if (ring < 0) return ring;
  call.process.completions[ring];
  call.memory().Put(call[1], ring);
  return 0;
}

std::vector<Completion>& CompletionsOf(Call& call) {
  const auto found = call.process.completions.find(call[0]);
  if (found == call.process.completions.end()) throw Errno{EINVAL};
  return found->second;
}

// A waiting io_getevents then fails with EINVAL. MariaDB ends its collector so (tpool/aio_libaio.cc).
Result DestroyAsync(Call& call) {
  CompletionsOf(call);
  call.process.completions.erase(call[0]);
  if (!call.context.settings.quirks.destroys_async_io_unnoticed) ++call.context.changes;
  return call.thread.cpu->Native(SYS_munmap, {call[0], kPageBytes});
}

// Throws Errno if the request is malformed.
Result PerformRequest(Call& call, const iocb& request) {
  File* const any = call.process.Find(static_cast<int>(request.aio_fildes));
  auto* const file = dynamic_cast<OpenFile*>(any);
  if (file == nullptr) throw Errno{any == nullptr ? EBADF : EINVAL};
  const int code = request.aio_lio_opcode;
  if (code == IOCB_CMD_FSYNC || code == IOCB_CMD_FDSYNC)
    return SyncFile(call, *file, code == IOCB_CMD_FSYNC ? SyncScope::kFile : SyncScope::kData);
  const bool reads = code == IOCB_CMD_PREAD || code == IOCB_CMD_PREADV;
  if ((!reads && code != IOCB_CMD_PWRITE && code != IOCB_CMD_PWRITEV) || request.aio_offset < 0) throw Errno{EINVAL};
  if (reads ? !Reads(*file) : !Writes(*file)) throw Errno{EBADF};
  const Buffers buffers = code >= IOCB_CMD_PREADV
                              ? Buffers::FromVector(call.memory(), request.aio_buf, request.aio_nbytes)
                              : Buffers(call.memory(), request.aio_buf, request.aio_nbytes);
  auto offset = static_cast<std::uint64_t>(request.aio_offset);
  if (reads) return file->ReadAt(call, buffers, offset);
  return file->WriteAt(call, buffers, offset, file->flags | OpenFlagsOfTransfer(request.aio_rw_flags));
}

// 0, or kBlocks.
Result SubmitRequest(Call& call, Address address) {
  const auto request = call.memory().Get<iocb>(address);
  const bool signals = (request.aio_flags & IOCB_FLAG_RESFD) != 0;
  File* const counter = signals ? call.process.Find(static_cast<int>(request.aio_resfd)) : nullptr;
  if (signals && counter == nullptr) throw Errno{EBADF};
  if (signals && counter->Name() != "anon_inode:[eventfd]") throw Errno{EINVAL};
  if (CompletionsOf(call).size() == kMostAsyncEvents) throw Errno{EAGAIN};
  const Result result = PerformRequest(call, request);
  if (result == kBlocks) return result;
  call.state.reset();
  call.progress = 0;
  CompletionsOf(call).push_back({request.aio_data, address, result});
  ++call.context.changes;
  const std::uint64_t one = 1;
  if (signals) counter->Write(call, {OwnMemory(), std::bit_cast<Address>(&one), sizeof one});
  return 0;
}

// An error after the first request only ends the batch.
Result SubmitRequests(Call& call) {
  CompletionsOf(call);
  if (static_cast<Result>(call[1]) < 0) return -EINVAL;
  std::uint64_t& done = call.thread.submitted;
  if (!call.retried) done = 0;
  try {
    for (; done < call[1] && !call.context.power_fails; ++done) {
      if (SubmitRequest(call, call.memory().Get<Address>(call[2] + done * sizeof(Address))) == kBlocks) return kBlocks;
    }
  } catch (const Errno& error) {
    if (done == 0) return -error.number;
  }
  return static_cast<Result>(done);
}

Result GetCompletions(Call& call) {
  std::vector<Completion>& ready = CompletionsOf(call);
  const auto least = static_cast<Result>(call[1]), most = static_cast<Result>(call[2]);
  if (least < 0 || least > most) return -EINVAL;
  if (!call.retried && call[4] != 0) call.SetTimeout(call.memory().GetTimespec(call[4]));
  call.WatchAnyChange();
  if (least == 0) call.SetTimeout({});
  if (ready.empty()) return call.AwaitPoll();
  if (std::ssize(ready) < least && !call.timed_out()) return call.Block(OnSignal::kFail);
  const Result count = std::min(most, std::ssize(ready));
  call.memory().Write(call[3], {reinterpret_cast<const char*>(ready.data()), count * sizeof(Completion)});
  ready.erase(ready.begin(), ready.begin() + count);
  return count;
}

}  // namespace

void AddAsyncCalls(CallTable& table) {
  table[SYS_io_setup] = SetUpAsync;
  table[SYS_io_destroy] = DestroyAsync;
  table[SYS_io_submit] = SubmitRequests;
  table[SYS_io_getevents] = GetCompletions;
  table[SYS_io_cancel] = [](Call&) -> Result { return -EINVAL; };      // the request is complete
  table[SYS_io_pgetevents] = [](Call&) -> Result { return -ENOSYS; };  // as before Linux 4.18
}

}  // namespace sim::programs::files
