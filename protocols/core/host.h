// Host: one node, its journal, and the outputs that wait until the writes before them are durable. That is output
// commit (Strom & Yemini, "Optimistic Recovery in Distributed Systems", §2).
//
// The driver (the simulator, the explorer or a script) is a Sink. All drivers share this implementation of output
// commit, crash and replay.
//
// A journal begins with the last durable checkpoint, and earlier records are never read again. Records keep their
// numbers, so code that counts records can ignore checkpoints.
#pragma once

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <utility>

#include "protocols/core/check.h"
#include "protocols/core/erased/any_node.h"
#include "protocols/core/erased/effects.h"
#include "protocols/core/likely.h"
#include "protocols/core/mutation.h"
#include "protocols/core/pool.h"

namespace core {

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

struct Host {
  // A sink may move from the outputs that it gets.
  class Sink {
   public:
    virtual void Send(std::span<Effects::Sent> messages) = 0;
    virtual void Reply(std::span<Effects::Replied> replies) = 0;
    virtual void Announce(std::span<const Any> facts) = 0;
    virtual void ChangeTimers(std::span<const Effects::TimerChange> changes) = 0;
    virtual void WantSync() = 0;
    virtual void WriteFile(std::uint32_t /*file*/, const Any& /*record*/) {}

   protected:
    ~Sink() = default;
  };

  // The contents of one file (process.h). The driver decides when records are durable, and which survive a crash.
  struct File {
    List<Any> stored;                    // acknowledged by the disk
    Queue<Effects::FileOutput> pending;  // empty, or begins with a record
  };

  explicit Host(std::unique_ptr<AnyNode> held, std::uint32_t extra_files = 0);
  Host(const Host&);
  Host(Host&&) noexcept;
  Host& operator=(const Host&);
  ~Host();

  NodeBox node;
  std::uint64_t draws = 0;
  std::uint64_t dropped = 0;     // the number of records dropped from the journal's front
  std::uint64_t checkpoint = 0;  // the last checkpoint's record number; 0: none after the journal's start
  std::uint64_t synced = 0;      // records known to be durable; at most written()
  Queue<Any> journal;            // as written; a driver decides what survives a crash
  List<File> files;

  bool holds_nothing() const;
  // The outputs that wait for a sync: all, and all but the facts.
  std::size_t held() const { return held_facts_.size() + held_packets(); }
  std::size_t held_packets() const { return held_messages_.size() + repeats_ + held_replies_.size(); }
  // The number of records ever written, including dropped ones.
  std::uint64_t written() const { return written_; }

  // Takes the effects of one step. `wait` is false only in a configuration that does not wait for the disk.
  // With the sink's own type, the compiler can inline it here and in Synced.
  template <std::derived_from<Sink> OwnSink>
  void Commit(Effects& effects, OwnSink& sink, const Mutation& mutation, bool wait);
  // A power failure within a step: only `count` of its records are written, and its other effects are lost.
  void Append(Effects& effects, std::size_t count);
  // The first `count` records have reached stable storage. That releases facts, then messages, then replies.
  template <std::derived_from<Sink> OwnSink>
  void Synced(std::uint64_t count, OwnSink& sink);

  // Drops the records that a checkpoint among the first `durable` replaces. Those must really be on stable storage.
  // Returns the total number of dropped records.
  std::uint64_t DropObsolete(std::uint64_t durable) {
    if (checkpoint > dropped && checkpoint < durable) DropBefore(checkpoint);
    return dropped;
  }
  void DropBefore(std::uint64_t record);

  // The file's first `count` records are durable. The node's `Stored` announces the facts of each record, and the
  // waiting facts follow in their original order.
  void StoreFile(std::uint32_t file, std::uint64_t count, Sink& sink);
  // Forgets the stored records, for a driver that keeps them elsewhere.
  void ForgetFile(std::uint32_t file);
  // Handles a failed sync of the file. Drops its records that are not durable, announces the facts that waited for
  // them, and returns the number dropped. Returns nothing and drops nothing if one of the records must stop the
  // process.
  std::optional<std::uint64_t> FailFile(std::uint32_t file, Sink& sink);
  // Call these two before Crash. The facts of the first `survivors` records are still announced.
  void CrashFile(std::uint32_t file, std::uint64_t survivors, Sink& sink);
  void AnnounceSurvivors(std::uint64_t survivors, Sink& sink);

  // A power failure. Unsynced records are lost, except those that the disk happened to keep. The node is empty until
  // Recover.
  void Crash(std::uint64_t survivors);
  // Rebuilds the durable fields from the journal and then from each file. Call Start afterwards.
  void Recover();

 private:
  // Passes the effects to `take` and clears the list. Most lists of a step are empty.
  template <class T, class Take>
  [[gnu::always_inline]] static void TakeAll(List<T>& list, Take take) {
    if (list.empty()) return;
    take(std::span<T>(list));
    list.clear();
  }
  [[gnu::cold]] static void Mutate(Effects& effects, const Mutation& mutation);
  void Append(Any&& record) {
    if (Rarely(record.type().is_checkpoint)) checkpoint = written_;
    journal.push_back(std::move(record));
    ++written_;
  }
  void Hold(Effects& effects);
  void SendRepeated(std::span<Effects::Sent> messages, Sink& sink);
  void Submit(std::span<Effects::FileOutput> outputs, Sink& sink);
  void FindCheckpoint();

  std::uint64_t written_ = 0;
  Held<Any> held_facts_;
  Held<Effects::Sent> held_messages_;
  std::size_t repeats_ = 0;  // of all held messages
  Held<Effects::Replied> held_replies_;
  Held<Effects::FileOutput> held_for_files_;
};

template <std::derived_from<Host::Sink> OwnSink>
[[gnu::always_inline]] inline void Host::Commit(Effects& effects, OwnSink& sink, const Mutation& mutation, bool wait) {
  if (Rarely(mutation.any())) Mutate(effects, mutation);
  const bool has_written = !effects.written.empty();
  TakeAll(effects.written, [&](std::span<Any> records) {
    for (Any& record : records) Append(std::move(record));
  });
  TakeAll(effects.timers, [&](auto changes) { sink.ChangeTimers(changes); });
  TakeAll(effects.sent_unsynced, [&](auto messages) { sink.Send(messages); });
  if (synced == written_ || !wait) {
    TakeAll(effects.announced, [&](auto facts) { sink.Announce(facts); });
    TakeAll(effects.filed, [&](auto outputs) { Submit(outputs, sink); });
    TakeAll(effects.sent, [&](auto messages) { sink.Send(messages); });
    TakeAll(effects.replied, [&](auto replies) { sink.Reply(replies); });
  } else {
    Hold(effects);
  }
  if (has_written) sink.WantSync();
}

template <std::derived_from<Host::Sink> OwnSink>
void Host::Synced(std::uint64_t count, OwnSink& sink) {
  CHECK(count >= synced);
  CHECK(count <= written_);
  synced = count;
  held_facts_.Release(synced, [&](auto facts) { sink.Announce(facts); });
  held_for_files_.Release(synced, [&](auto outputs) { Submit(outputs, sink); });
  held_messages_.Release(synced,
                         [&](auto messages) { repeats_ == 0 ? sink.Send(messages) : SendRepeated(messages, sink); });
  held_replies_.Release(synced, [&](auto replies) { sink.Reply(replies); });
}

}  // namespace core
