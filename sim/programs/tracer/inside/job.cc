#include "sim/programs/tracer/inside/job.h"

#include <pthread.h>
#include <sched.h>
#include <sys/mman.h>
#include <unistd.h>

#include <bit>
#include <cstdlib>
#include <ctime>
#include <exception>
#include <memory>
#include <tuple>

#include "absl/cleanup/cleanup.h"
#include "protocols/core/check.h"
#include "sim/programs/inside.h"
#include "sim/programs/tracer/inside/preparation.h"

namespace sim::programs {
namespace inside {
namespace {

constinit thread_local Job* job_of_this_thread = nullptr;

struct Work {
  Job& job;
  absl::FunctionRef<void()> run;
  std::exception_ptr thrown{};

  static void* OnThread(void* self) {
    Work& work = *static_cast<Work*>(self);
    job_of_this_thread = &work.job;
    SetTurnOfThisThread(&work.job.turn);
    // A process that is woken should not take the processor before its waker sleeps (sched(7)). Children inherit this.
    const sched_param no_priority{};
    sched_setscheduler(0, SCHED_BATCH, &no_priority);
    try {
      work.run();
    } catch (...) {
      work.thrown = std::current_exception();
    }
    CHECK(work.job.turn.place == kHome);
    return nullptr;
  }
};

// While the simulator is away, a handler at home would overwrite its stack. So other threads take the signals.
bool StartThread(pthread_t& thread, Span stack, Work& work) {
  sigset_t blocked, before;
  sigfillset(&blocked);
  for (const int fault : {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGTRAP, SIGABRT}) sigdelset(&blocked, fault);
  pthread_attr_t attributes;
  pthread_attr_init(&attributes);
  pthread_attr_setstack(&attributes, std::bit_cast<void*>(stack.begin), stack.size());
  pthread_sigmask(SIG_SETMASK, &blocked, &before);
  const bool has_started = pthread_create(&thread, &attributes, Work::OnThread, &work) == 0;
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
  pthread_attr_destroy(&attributes);
  return has_started;
}

bool EndsSoon(pthread_t thread) {
  constexpr std::int64_t kPeriod = 10'000'000, kSecond = 1'000'000'000;  // in nanoseconds
  timespec now{};
  clock_gettime(CLOCK_REALTIME, &now);
  const timespec deadline{now.tv_sec + (now.tv_nsec + kPeriod) / kSecond, (now.tv_nsec + kPeriod) % kSecond};
  return pthread_timedjoin_np(thread, nullptr, &deadline) == 0;
}

// The simulator may have held any lock, also that of malloc.
[[noreturn]] void EndAfterLoss() {
  constexpr int kCouldNotRun = 3;
  constexpr std::string_view kText =
      "error: a traced process was killed from outside faultline, perhaps for lack of memory\n";
  std::ignore = write(STDERR_FILENO, kText.data(), kText.size());
  _exit(kCouldNotRun);
}

}  // namespace

Job* Job::OfThisThread() { return job_of_this_thread; }

void Job::GiveUp(std::string_view why) {
  if (why_given_up.empty()) why_given_up = why;
  throw CannotRun(why_given_up);
}

}  // namespace inside

std::string RunInside(absl::FunctionRef<void()> run, absl::FunctionRef<void()> meanwhile) {
  using inside::Span;
  constexpr std::size_t kStackBytesOfJob = std::size_t{8} << 20;
  if (UnderPtrace::Exists()) return "ptrace repeats a run";
  const inside::Preparation& prepared = inside::Prepared();
  if (!prepared.obstacle.empty()) return prepared.obstacle;

  const auto job = std::make_unique<inside::Job>(*prepared.memory);
  const std::unique_ptr<void, void (*)(void*)> block(std::aligned_alloc(kPageBytes, kStackBytesOfJob), std::free);
  if (!job->memory.HeapHas(job.get(), sizeof *job) || !job->memory.HeapHas(block.get(), kStackBytesOfJob))
    return "faultline's shared heap is full";
  const Span stack = Span::At(std::bit_cast<Address>(block.get()), kStackBytesOfJob);
  job->turn.layout = prepared.layout;
  job->guard_page = Span::At(stack.begin, kPageBytes);
  mprotect(block.get(), kPageBytes, PROT_NONE);
  const absl::Cleanup unguard = [&] { mprotect(block.get(), kPageBytes, PROT_READ | PROT_WRITE); };

  inside::Work work{*job, run};
  pthread_t thread{};
  if (!StartThread(thread, stack, work)) return "the kernel refuses another thread";
  while (!inside::EndsSoon(thread)) {
    if (!Rescue(job->turn)) inside::EndAfterLoss();
    meanwhile();
  }
  if (work.thrown && job->why_given_up.empty()) std::rethrow_exception(work.thrown);
  return job->why_given_up;
}

}  // namespace sim::programs
