#include "protocols/core/host.h"

#include <algorithm>

#include "protocols/core/check.h"

namespace core {
namespace {

// Joins each broadcast to consecutive nodes into one message. Returns the number of messages that it has removed.
[[gnu::noinline]] std::size_t JoinBroadcasts(List<Effects::Sent>& sent) {
  auto last = sent.begin();
  for (auto next = last + 1; next != sent.end(); ++next) {
    if (Number(next->to) == Number(last->to) + last->repeats + 1 && last->message.IsSameBroadcast(next->message)) {
      ++last->repeats;
    } else if (++last != next) {
      *last = std::move(*next);
    }
  }
  const auto removed = static_cast<std::size_t>(sent.end() - ++last);
  sent.erase(last, sent.end());
  return removed;
}

}  // namespace

Host::Host(std::unique_ptr<AnyNode> held, std::uint32_t extra_files) : node(std::move(held)), files(extra_files) {}
Host::Host(const Host&) = default;
Host::Host(Host&&) noexcept = default;
Host& Host::operator=(const Host&) = default;
Host::~Host() = default;

bool Host::holds_nothing() const {
  return held() == 0 && held_for_files_.empty() &&
         std::ranges::all_of(files, [](const File& file) { return file.pending.empty(); });
}

void Host::Mutate(Effects& effects, const Mutation& mutation) {
  EraseIf(effects.written,
          [&](const Any& record) { return static_cast<int>(record.place()) == mutation.forget_record; });
  List<Effects::Sent> sent;
  for (Effects::Sent& one : effects.sent) {
    const bool is_early = static_cast<int>(one.message.place()) == mutation.early_message;
    (is_early ? effects.sent_unsynced : sent).push_back(std::move(one));
  }
  effects.sent.swap(sent);
}

void Host::Hold(Effects& effects) {
  constexpr std::size_t kFewestToJoin = 16;
  held_facts_.Add(effects.announced, written_);
  held_for_files_.Add(effects.filed, written_);
  if (Rarely(effects.sent.size() >= kFewestToJoin)) repeats_ += JoinBroadcasts(effects.sent);
  held_messages_.Add(effects.sent, written_);
  held_replies_.Add(effects.replied, written_);
}

void Host::Append(Effects& effects, std::size_t count) {
  CHECK(count <= effects.written.size());
  for (std::size_t i = 0; i < count; ++i) Append(std::move(effects.written[i]));
}

void Host::SendRepeated(std::span<Effects::Sent> messages, Sink& sink) {
  for (Effects::Sent& sent : messages) {
    repeats_ -= sent.repeats;
    for (; sent.repeats > 0; --sent.repeats) {
      Effects::Sent copy = sent;
      sink.Send({&copy, 1});
      sent.to = NodeId{Number(sent.to) + 1};
    }
    sink.Send({&sent, 1});
  }
}

void Host::DropBefore(std::uint64_t record) {
  CHECK(record <= written_);
  for (; dropped < record; ++dropped) journal.pop_front();
}

void Host::Submit(std::span<Effects::FileOutput> outputs, Sink& sink) {
  for (Effects::FileOutput& output : outputs) {
    const std::uint32_t file = output.file;
    CHECK(file < files.size());
    Queue<Effects::FileOutput>& pending = files[file].pending;
    if (output.record) {
      sink.WriteFile(file, pending.emplace_back(std::move(output)).record);
    } else if (output.fact && pending.empty()) {
      sink.Announce({&output.fact, 1});
    } else if (output.fact) {
      pending.push_back(std::move(output));
    }
  }
}

void Host::StoreFile(std::uint32_t file, std::uint64_t count, Sink& sink) {
  auto& [stored, pending] = files[file];
  const auto announce = [&sink](const Any& fact) { sink.Announce({&fact, 1}); };
  for (; !pending.empty() && (pending.front().fact || stored.size() < count); pending.pop_front()) {
    Effects::FileOutput& output = pending.front();
    if (output.fact) {
      announce(output.fact);
    } else {
      node->Stored(output.record, announce);
      stored.push_back(std::move(output.record));
    }
  }
}

void Host::ForgetFile(std::uint32_t file) { files[file].stored.clear(); }

std::optional<std::uint64_t> Host::FailFile(std::uint32_t file, Sink& sink) {
  using Output = Effects::FileOutput;
  Queue<Output>& pending = files[file].pending;
  const auto fails = [file](const Output& output) { return output.record && output.file == file; };
  const auto stops = [&](const Output& output) { return fails(output) && output.on_failure == OnFailure::kStop; };
  if (std::ranges::any_of(pending, stops) || std::ranges::any_of(held_for_files_.outputs, stops)) return std::nullopt;
  std::uint64_t failed = 0;
  for (; !pending.empty(); pending.pop_front()) {
    if (pending.front().fact) sink.Announce({&pending.front().fact, 1});
    failed += fails(pending.front());
  }
  for (Output& output : held_for_files_.outputs) {
    if (!fails(output)) continue;
    output.record = {};
    ++failed;
  }
  return failed;
}

void Host::CrashFile(std::uint32_t file, std::uint64_t survivors, Sink& sink) {
  StoreFile(file, survivors, sink);
  auto& [stored, pending] = files[file];
  while (stored.size() > survivors) stored.pop_back();  // the disk had acknowledged them falsely
  pending.clear();
}

void Host::AnnounceSurvivors(std::uint64_t survivors, Sink& sink) {
  held_facts_.Release(survivors, [&](auto facts) { sink.Announce(facts); });
}

void Host::Crash(std::uint64_t survivors) {
  CHECK(survivors >= dropped);
  CHECK(survivors <= written_);
  for (; written_ > survivors; --written_) journal.pop_back();
  if (checkpoint >= survivors) FindCheckpoint();
  synced = survivors;
  held_facts_ = {};
  held_messages_ = {};
  repeats_ = 0;
  held_replies_ = {};
  held_for_files_ = {};
  node->Reset();
}

void Host::Recover() {
  node->Reset();
  for (const Any& record : journal) node->Replay(record);
  for (const File& file : files) {
    for (const Any& record : file.stored) node->Replay(record);
  }
}

void Host::FindCheckpoint() {
  checkpoint = dropped;
  for (std::uint64_t number = written_; number-- > dropped;) {
    if (!journal[number - dropped].type().is_checkpoint) continue;
    checkpoint = number;
    return;
  }
}

}  // namespace core
