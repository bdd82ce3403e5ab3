// Node: runs a foreign library as a node. docs/protocols/wrapping-a-library.md explains how to write its wrapper.
//
// The wrapper is an ordinary class with pointers and callbacks, derived from `Process`. It has its own heap, lives from
// one start to the next crash, and is then rebuilt from its records. Each step runs under a guard, so a crash of the
// library is a violation of `no-crash`. Such a node can be moved but not copied.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "protocols/core/clients.h"
#include "protocols/core/env.h"
#include "protocols/core/facts/foreign_facts.h"
#include "protocols/core/order.h"
#include "protocols/core/state_name.h"
#include "protocols/core/text.h"
#include "protocols/core/variants.h"
#include "protocols/foreign/guard.h"
#include "protocols/foreign/heap.h"

namespace foreign {

// `P` names the types of a node (docs/protocols/writing-a-protocol.md), and `Wrapper`, `State` and `kExtraFiles`.
template <class P>
struct Node;

// The operations available to a wrapper within a step, including from its library's callbacks.
template <class P>
class Process {
 public:
  using Env = core::Env<Node<P>>;
  using Done = std::function<void(bool durable)>;

  Env& env() const { return *env_; }
  const typename P::Config& config() const { return env_->config(); }

  // The monotonic clock, and a timer on it. A deadline in the past fires immediately.
  core::Duration Uptime() const { return env_->now().time_since_epoch(); }
  void ArmAt(typename P::Timer timer, core::Duration deadline) {
    const core::Duration wait = std::max(deadline - Uptime(), core::Duration{});
    env_->Arm(timer, {wait, wait});
  }
  void FillRandom(std::uint8_t* bytes, std::size_t size) {
    std::generate_n(bytes, size, [this] { return static_cast<std::uint8_t>(env_->Draw(256)); });
  }

  template <class M>
  void Send(core::NodeId to, M&& message) {
    if (core::Number(to) >= config().nodes)
      Fail(core::Texts("sends ", core::TypeName<std::remove_cvref_t<M>>(), " to a node that does not exist"));
    env_->Send(to, std::forward<M>(message));
  }
  // Does not block. `done` may be null; then a failure stops the process.
  template <class R>
  void WriteFile(std::uint32_t file, R&& record, Done done, core::OnFailure on_failure = core::OnFailure::kTell) {
    env_->WriteFile(file, std::forward<R>(record), done ? on_failure : core::OnFailure::kStop);
    writes_[file].push_back(std::move(done));
  }
  // Whether a write to a file has failed in this incarnation.
  bool file_failed() const { return file_failed_; }
  // Calls back when the library has returned, within the same step.
  void Defer(std::function<void()> call) { deferred_.push_back(std::move(call)); }
  // The process exits voluntarily at the end of this step, and restarts.
  void Exit() { exits_ = true; }
  // Like Exit, but violates `no-crash`. `what` follows the node's name in the report.
  void ReportFailure(std::string what) { failure_ = std::move(what); }

 private:
  friend struct Node<P>;

  Env* env_ = nullptr;
  std::array<core::Queue<Done>, P::kExtraFiles> writes_;
  core::Queue<std::function<void()>> deferred_;
  bool file_failed_ = false;
  bool exits_ = false;
  std::optional<std::string> failure_;
};

// One incarnation of a wrapper. It is not part of the node's fingerprint.
template <class Wrapper>
class Life {
 public:
  struct Parts {
    Heap heap;
    Wrapper wrapper;
    bool over = false;  // the library must not be called again
  };
  std::unique_ptr<Parts> parts;

  Life() = default;
  core::Fingerprint fingerprint() const { return {}; }
  void AppendTo(std::string& out) const { out += '-'; }
};

// The records that survived, between Replay and Start.
template <class Record>
struct Recovered {
  core::List<Record> records;

  core::Fingerprint fingerprint() const { return {}; }
  void AppendTo(std::string& out) const { out += '-'; }
};

template <class P>
struct Node {
  using Wrapper = typename P::Wrapper;
  using Config = typename P::Config;
  using Message = typename P::Message;
  using Record = typename P::Record;
  using Fact = core::JoinVariants<typename P::Fact, std::variant<facts::LibraryStarted, facts::LibraryFailed>>;
  using Request = typename P::Request;
  using Reply = typename P::Reply;
  using Clients = core::ClientsOf<P>;
  using Timer = typename P::Timer;
  using Env = core::Env<Node>;
  static constexpr std::uint32_t kExtraFiles = P::kExtraFiles;

  typename P::State library;  // the last result of `Wrapper::Observe`; `explain` shows its changes
  Life<Wrapper> life;
  Recovered<Record> recovered;

  std::string_view StateName(const Config& config, core::NodeId self) const {
    return core::StateNameOf(library, config, self);
  }

  template <class R>
  void Replay(const R& record) {
    recovered.records.emplace_back(record);
  }
  void Start(Env& env) {
    life.parts = std::make_unique<typename Life<Wrapper>::Parts>();
    env.Announce(facts::LibraryStarted{});
    Step(env, [this](Wrapper& wrapper) {
      if constexpr (requires { wrapper.Install(); }) wrapper.Install();
      for (const Record& record : recovered.records) Stored(record, [](const auto&) {});
      wrapper.Start();
    });
    recovered.records.clear();
  }

  template <class M>
  void On(core::NodeId from, const M& message, Env& env) {
    Step(env, [&](Wrapper& wrapper) { wrapper.On(from, message); });
  }
  void On(const Timer& timer, Env& env) {
    Step(env, [&](Wrapper& wrapper) { wrapper.On(timer); });
  }
  void On(core::RequestId id, const Request& request, Env& env) {
    Step(env, [&](Wrapper& wrapper) { wrapper.On(id, request); });
  }
  void On(core::RequestId id, const core::Order& order, Env& env) requires requires(Wrapper& wrapper) {
    wrapper.On(id, order);
  }
  {
    Step(env, [&](Wrapper& wrapper) { wrapper.On(id, order); });
  }

  template <class Announce>
  void Stored([[maybe_unused]] const Record& record, [[maybe_unused]] Announce&& announce) {
    if constexpr (!std::is_same_v<Record, std::variant<core::None>>)
      core::Visit([&](const auto& r) { life.parts->wrapper.Replay(r, announce); }, record);
  }
  void OnWritten([[maybe_unused]] std::uint32_t file, [[maybe_unused]] std::uint64_t records,
                 [[maybe_unused]] bool durable, [[maybe_unused]] Env& env) {
    if constexpr (kExtraFiles > 0) {
      Step(env, [&](Wrapper& wrapper) {
        ProcessOf(wrapper).file_failed_ |= !durable;
        for (auto& writes = ProcessOf(wrapper).writes_[file]; records > 0; --records, writes.pop_front()) {
          if (writes.front()) writes.front()(durable);
        }
      });
    }
  }

 private:
  static Process<P>& ProcessOf(Wrapper& wrapper) { return wrapper; }

  void Step(Env& env, absl::FunctionRef<void(Wrapper&)> call) {
    auto& parts = *life.parts;
    if (parts.over) return;
    Process<P>& process = ProcessOf(parts.wrapper);
    process.env_ = &env;
    const Heap::Use use(parts.heap);
    std::optional<std::string> crash = Guard([&] {
      call(parts.wrapper);
      for (; !process.deferred_.empty(); process.deferred_.pop_front()) process.deferred_.front()();
      library = parts.wrapper.Observe();
    });
    process.env_ = nullptr;
    if (!crash) crash = std::move(process.failure_);
    parts.over = crash || process.exits_;
    if (crash) return env.Exit(facts::LibraryFailed{*std::move(crash)});
    if (process.exits_) env.Exit();
  }
};

}  // namespace foreign
