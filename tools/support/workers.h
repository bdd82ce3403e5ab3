// Workers: a thread pool for small pieces of work. Starting a thread takes longer than many runs do, and a new thread
// has no memory pool yet.
#pragma once

#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <mutex>
#include <stop_token>
#include <thread>
#include <vector>

namespace tools {

class Workers {
 public:
  // Starts jobs - 1 threads: the caller of Do works too.
  explicit Workers(std::uint32_t jobs) {
    for (std::uint32_t i = 1; i < jobs; ++i) {
      threads_.emplace_back([this](const std::stop_token& stop) { Help(stop); });
    }
  }

  // Calls `work` with 0 to count - 1 on all threads, and returns when all calls are done. `work` must not call Do.
  void Do(std::size_t count, const std::function<void(std::size_t)>& work) {
    std::unique_lock lock(mutex_);
    Offer(count, work);
    if (count > 1) more_.notify_all();
    TakePart(lock);
    all_done_.wait(lock, [this] { return done_ == count_; });
  }

  // Leaves the calls to the other threads and returns at once. The destructor waits for the calls that have begun.
  // `work` must outlive this object, which takes no further work.
  void Start(std::size_t count, const std::function<void(std::size_t)>& work) {
    const std::lock_guard lock(mutex_);
    Offer(count, work);
    more_.notify_all();
  }

 private:
  void Offer(std::size_t count, const std::function<void(std::size_t)>& work) {
    work_ = &work;
    next_ = done_ = 0;
    count_ = count;
  }

  void Help(const std::stop_token& stop) {
    std::unique_lock lock(mutex_);
    while (more_.wait(lock, stop, [this] { return next_ < count_; })) TakePart(lock);
  }

  void TakePart(std::unique_lock<std::mutex>& lock) {
    while (next_ < count_) {
      const std::size_t place = next_++;
      lock.unlock();
      (*work_)(place);
      lock.lock();
      if (++done_ == count_) all_done_.notify_one();
    }
  }

  std::mutex mutex_;
  std::condition_variable_any more_;
  std::condition_variable all_done_;
  const std::function<void(std::size_t)>* work_ = nullptr;
  std::size_t count_ = 0, next_ = 0, done_ = 0;
  std::vector<std::jthread> threads_;  // last, so that they are joined before the other members are destroyed
};

}  // namespace tools
