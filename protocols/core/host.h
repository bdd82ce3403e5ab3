// Host: one node, its journal, and the outputs that wait until the writes before them are durable. That is output
// commit (Strom & Yemini, "Optimistic Recovery in Distributed Systems", §2).
//
// The driver (the simulator, the explorer or a script) is a Sink. All drivers share this implementation of output
// commit, crash and replay.
//
// A journal begins with the last durable checkpoint, and earlier records are never read again. Records keep their
// numbers, so code that counts records can ignore checkpoints.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <new>
#include <optional>
#include <span>
#include <utility>
#include <variant>
#include <vector>

#include "protocols/core/broadcast.h"
#include "protocols/core/check.h"
#include "protocols/core/env.h"
#include "protocols/core/handler.h"
#include "protocols/core/likely.h"
#include "protocols/core/variants.h"

namespace core {

// Bugs that can be injected into any protocol, derived from its types. Each field is an index into the Record or
// Message variant, or -1.
struct Mutation {
  int forget_record = -1;   // never written, though the node continues as if it were
  int early_message = -1;   // sent before the writes that it depends on are durable
  int ignore_message = -1;  // its handler is not called

  bool any() const { return (forget_record & early_message & ignore_message) >= 0; }
};

// A checkpoint holds everything that its node wrote before it. The record type declares this with `static constexpr
// bool kCheckpoint = true`.
template <class R>
concept CheckpointRecord = requires {
  requires R::kCheckpoint;
};
template <class Records>
inline constexpr std::array<bool, 0> kCheckpoints = {};
template <class... R>
inline constexpr std::array<bool, sizeof...(R)> kCheckpoints<std::variant<R...>> = {CheckpointRecord<R>...};
template <class Records>
inline constexpr bool kHasCheckpoints = std::ranges::find(kCheckpoints<Records>, true) != kCheckpoints<Records>.end();

// Outputs of one kind that wait for the disk, in order.
template <class T>
struct Held {
  // The outputs before `end` are released once `until` records are durable.
  struct Mark {
    std::uint64_t until;
    std::size_t end;
  };
  List<T> outputs;
  List<Mark> marks;

  bool empty() const { return outputs.empty(); }
  std::size_t size() const { return outputs.size(); }

  // Empties `from`. Usually the last sync has released every output, and the lists can simply be swapped.
  void Add(List<T>& from, std::uint64_t until) {
    if (from.empty()) return;
    Usually(outputs.empty()) && Usually(from.capacity() <= kMostKept) ? outputs.swap(from) : AppendAll(from);
    marks.push_back({until, outputs.size()});
  }
  template <class Leave>
  void Release(std::uint64_t synced, Leave&& leave) {
    ReleaseTogether(synced, [&](std::span<T> released) {
      for (T& output : released) leave(output);
    });
  }
  template <class Leave>
  void ReleaseTogether(std::uint64_t synced, Leave&& leave) {
    if (marks.empty()) return;
    const bool all = Usually(marks.back().until <= synced);
    leave(std::span<T>(outputs.data(), all ? outputs.size() : CountDurable(synced)));
    if (!all) return DropDurable(synced);
    outputs.clear();
    marks.clear();
    if (Rarely(outputs.capacity() > kMostKept)) FreeRoom();
  }

 private:
  // In a large cluster, every node would otherwise keep room for its longest broadcast, outside the cache.
  static constexpr std::size_t kMostKept = 64;

  [[gnu::noinline]] void FreeRoom() { List<T>().swap(outputs); }
  [[gnu::noinline]] void AppendAll(List<T>& from) {
    if (outputs.empty() && 4 * from.size() > from.capacity()) {
      outputs.swap(from);
      return from.reserve(outputs.capacity());
    }
    for (T& output : from) outputs.emplace_back(std::move(output));
    from.clear();
  }
  // These two require that the last mark is not durable.
  [[nodiscard]] std::size_t CountDurable(std::uint64_t synced) const {
    std::size_t count = 0;
    for (const Mark* mark = marks.data(); mark->until <= synced; ++mark) count = mark->end;
    return count;
  }
  [[gnu::noinline]] void DropDurable(std::uint64_t synced) {
    const std::size_t released = CountDurable(synced);
    outputs.erase(outputs.begin(), outputs.begin() + static_cast<std::ptrdiff_t>(released));
    EraseIf(marks, [synced](const Mark& mark) { return mark.until <= synced; });
    for (Mark& mark : marks) mark.end -= released;
  }
};

// Like Held, for messages. A broadcast to consecutive nodes is stored once.
template <class Sent>
class HeldBroadcasts {
 public:
  bool empty() const { return size_ == 0; }
  std::size_t size() const { return size_; }

  void Add(List<Sent>& from, std::uint64_t until) {
    if (from.empty()) return;
    Run* last = nullptr;
    for (Sent& sent : from) {
      if (last != nullptr && Number(sent.to) == Number(last->first.to) + last->count &&
          IsSameBroadcast(last->first.message, sent.message)) {
        ++last->count;
      } else {
        last = &runs_.outputs.emplace_back(Run{std::move(sent), 1});
      }
    }
    size_ += from.size();
    from.clear();
    runs_.marks.push_back({until, runs_.size()});
  }
  template <class Leave>
  void Release(std::uint64_t synced, Leave&& leave) {
    runs_.Release(synced, [&](Run& run) {
      size_ -= run.count;
      for (; run.count > 1; --run.count) {
        Sent copy = run.first;
        leave(copy);
        run.first.to = NodeId{Number(run.first.to) + 1};
      }
      leave(run.first);
    });
  }

 private:
  struct Run {
    Sent first;
    std::uint32_t count;
  };
  Held<Run> runs_;
  std::size_t size_ = 0;
};

template <class N>
struct Files {};
template <HasFiles N>
struct Files<N> {
  std::array<File<N>, N::kExtraFiles> all;
  Held<FileOutput<N>> held;  // waits for the journal
};

template <class N>
struct Host {
  using Sent = typename Effects<N>::Sent;
  using Replied = typename Effects<N>::Replied;

  N node;
  Queue<typename N::Record> journal;  // as written; a driver decides what survives a crash
  std::uint64_t dropped = 0;          // the number of records dropped from the journal's front
  std::uint64_t checkpoint = 0;       // the last checkpoint's record number; 0: none after the journal's start
  std::uint64_t synced = 0;           // records known to be durable; at most written()
  // Outputs that wait for a sync. A sync releases them by kind: facts, then messages, then replies.
  Held<typename N::Fact> held_facts;
  std::conditional_t<kHasBroadcasts<typename N::Message>, HeldBroadcasts<Sent>, Held<Sent>> held_messages;
  Held<Replied> held_replies;
  std::uint64_t draws = 0;
  [[no_unique_address]] Files<N> files{};

  bool holds_nothing() const {
    if constexpr (HasFiles<N>) {
      const auto waits = [](const File<N>& file) { return !file.pending.empty(); };
      if (!files.held.empty() || std::ranges::any_of(files.all, waits)) return false;
    }
    return held_facts.empty() && held_messages.empty() && held_replies.empty();
  }
  std::size_t held() const { return held_facts.size() + held_messages.size() + held_replies.size(); }

  // The number of records ever written, including dropped ones.
  std::uint64_t written() const { return dropped + journal.size(); }

  // Takes the effects of one step. `wait` is false only in a configuration that does not wait for the disk.
  template <class Sink>
  [[gnu::always_inline]] void Commit(Effects<N>& effects, Sink& sink, const Mutation& mutation, bool wait) {
    if (mutation.any()) [[unlikely]]
      Mutate(effects, mutation);
    const bool wrote = !effects.written.empty();
    Drain(effects.written, [&](typename N::Record& record) { Append(std::move(record)); });
    Drain(effects.timers, [&](const auto& change) {
      if (change.after) {
        sink.Arm(change.timer, *change.after);
      } else {
        sink.Cancel(change.timer);
      }
    });
    const auto send = [&](Sent& sent) { sink.Send(sent.to, std::move(sent.message)); };
    Drain(effects.sent_unsynced, send);
    const std::uint64_t until = written();
    if (synced == until || !wait) {
      if (!effects.announced.empty()) {
        AnnounceAll(effects.announced, sink);
        effects.announced.clear();
      }
      if constexpr (HasFiles<N>) Drain(effects.process.filed, [&](FileOutput<N>& output) { Submit(output, sink); });
      Drain(effects.sent, send);
      Drain(effects.replied, [&](Replied& replied) { sink.Reply(replied.to, std::move(replied.reply)); });
    } else {
      held_facts.Add(effects.announced, until);
      if constexpr (HasFiles<N>) files.held.Add(effects.process.filed, until);
      held_messages.Add(effects.sent, until);
      held_replies.Add(effects.replied, until);
    }
    if constexpr (ProcessNode<N>) effects.Clear();
    if (wrote) sink.WantSync();
  }

  // A power failure within a step: only `count` of its records are written, and its other effects are lost.
  [[gnu::cold]] void Append(Effects<N>& effects, std::size_t count) {
    CHECK(count <= effects.written.size());
    for (std::size_t i = 0; i < count; ++i) Append(std::move(effects.written[i]));
  }

  // The first `count` records have reached stable storage.
  template <class Sink>
  void Synced(std::uint64_t count, Sink& sink) {
    CHECK(count >= synced);
    CHECK(count <= written());
    synced = count;
    held_facts.ReleaseTogether(synced, [&](std::span<typename N::Fact> facts) { AnnounceAll(facts, sink); });
    if constexpr (HasFiles<N>) files.held.Release(synced, [&](FileOutput<N>& output) { Submit(output, sink); });
    held_messages.Release(synced, [&](Sent& sent) { sink.Send(sent.to, std::move(sent.message)); });
    held_replies.Release(synced, [&](Replied& replied) { sink.Reply(replied.to, std::move(replied.reply)); });
  }

  // Drops the records that a checkpoint among the first `durable` replaces. Those must really be on stable storage.
  // Returns the total number of dropped records.
  std::uint64_t DropObsolete(std::uint64_t durable) {
    if (checkpoint <= dropped || checkpoint >= durable) return dropped;
    DropUpToCheckpoint();
    return dropped;
  }

  // Handles a failed sync of the file. Drops its records that are not durable, announces the facts that waited for
  // them, and returns the number dropped. Returns nothing and drops nothing if one of the records must stop the
  // process.
  template <class Sink>
  std::optional<std::uint64_t> FailFile(std::uint32_t file, Sink& sink) requires HasFiles<N> {
    Queue<FileOutput<N>>& pending = files.all[file].pending;
    const auto fails = [file](const FileOutput<N>& output) { return output.record && output.file == file; };
    const auto stops = [&](const FileOutput<N>& out) { return fails(out) && out.on_failure == OnFailure::kStop; };
    if (std::ranges::any_of(pending, stops) || std::ranges::any_of(files.held.outputs, stops)) return std::nullopt;
    std::uint64_t failed = 0;
    for (; !pending.empty(); pending.pop_front()) {
      if (pending.front().fact) sink.Announce(*pending.front().fact);
      failed += fails(pending.front());
    }
    for (FileOutput<N>& output : files.held.outputs) {
      if (!fails(output)) continue;
      output.record.reset();
      ++failed;
    }
    return failed;
  }

  // Call before Crash. The file keeps its first `survivors` records, and their facts are still announced.
  template <class Sink>
  void CrashFile(std::uint32_t number, std::uint64_t survivors, Sink& sink) requires HasFiles<N> {
    File<N>& file = files.all[number];
    file.Store(survivors, node, [&](const typename N::Fact& fact) { sink.Announce(fact); });
    while (file.stored.size() > survivors) file.stored.pop_back();  // the disk had acknowledged them falsely
    file.pending.clear();
  }

  // A power failure. Unsynced records are lost, except those that the disk happened to keep. The node is empty until
  // Recover.
  [[gnu::cold]] void Crash(std::uint64_t survivors) {
    CHECK(survivors >= dropped);
    CHECK(survivors <= written());
    while (written() > survivors) journal.pop_back();
    if (checkpoint >= survivors) FindCheckpoint();
    synced = survivors;
    held_facts = {};
    held_messages = {};
    held_replies = {};
    if constexpr (HasFiles<N>) files.held = {};
    Reset();
  }

  // Rebuilds the durable fields from the journal and then from each file. Call Start afterwards.
  void Recover() {
    Reset();
    const auto replay = [this](const auto& r) {
      FAULTLINE_HANDLER(crashes::running.node, crashes::kReplay, node.Replay(r));
    };
    for (const auto& record : journal) Visit(replay, record);
    if constexpr (HasFiles<N>) {
      for (const File<N>& file : files.all) {
        for (const auto& record : file.stored) Visit(replay, record);
      }
    }
  }

 private:
  // Calls `take` for each effect and clears the list. Most lists of a step are empty.
  template <class T, class Take>
  [[gnu::always_inline]] static void Drain(List<T>& list, Take&& take) {
    if (list.empty()) return;
    for (T& effect : list) take(effect);
    list.clear();
  }

  // A sink may take several facts in one call.
  template <class Sink>
  static void AnnounceAll(std::span<typename N::Fact> facts, Sink& sink) {
    if constexpr (requires { sink.AnnounceAll(facts); }) {
      sink.AnnounceAll(facts);
    } else {
      for (typename N::Fact& fact : facts) sink.Announce(fact);
    }
  }

  template <class Output, class Sink>
  void Submit(Output& output, Sink& sink) {
    const std::uint32_t file = output.file;
    CHECK(file < files.all.size());
    auto& pending = files.all[file].pending;
    if (output.record) {
      pending.push_back(std::move(output));
      sink.WriteFile(file);
    } else if (output.fact && pending.empty()) {
      sink.Announce(*output.fact);
    } else if (output.fact) {
      pending.push_back(std::move(output));
    }
  }

  // Avoids assignment, which most nodes would otherwise never need to compile.
  [[gnu::cold, gnu::noinline]] void Reset() {
    std::destroy_at(&node);
    ::new (static_cast<void*>(&node)) N{};
  }

  static bool IsCheckpoint(const typename N::Record& record) {
    return kCheckpoints<typename N::Record>[record.index()];
  }
  [[gnu::always_inline]] void Append(typename N::Record&& record) {
    if constexpr (kHasCheckpoints<typename N::Record>) {
      if (Rarely(IsCheckpoint(record))) checkpoint = written();
    }
    journal.push_back(std::move(record));
  }
  [[gnu::noinline]] void DropUpToCheckpoint() {
    for (; dropped < checkpoint; ++dropped) journal.pop_front();
  }
  void FindCheckpoint() {
    checkpoint = dropped;
    for (std::uint64_t number = written(); number-- > dropped;) {
      if (!IsCheckpoint(journal[number - dropped])) continue;
      checkpoint = number;
      return;
    }
  }

  [[gnu::cold, gnu::noinline]] static void Mutate(Effects<N>& effects, const Mutation& mutation) {
    List<typename N::Record> written;
    for (auto& record : effects.written) {
      if (static_cast<int>(record.index()) != mutation.forget_record) written.emplace_back(std::move(record));
    }
    effects.written.swap(written);
    List<Sent> sent;
    for (Sent& one : effects.sent) {
      const bool early = static_cast<int>(one.message.index()) == mutation.early_message;
      (early ? effects.sent_unsynced : sent).emplace_back(std::move(one));
    }
    effects.sent.swap(sent);
  }
};

}  // namespace core
