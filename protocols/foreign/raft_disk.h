// RaftDisk: the stable storage that any Raft library requires (Ongaro & Ousterhout, Figure 2 and §7), and the facts
// that each record implies. Invariants therefore check the contents of the disk, not the library's state in memory.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "protocols/core/facts.h"
#include "protocols/core/membership.h"
#include "protocols/core/pool.h"
#include "protocols/core/text.h"
#include "protocols/foreign/bytes.h"
#include "protocols/machines/key_value.h"

namespace foreign {

using core::Index;
using core::NodeId;
using Term = core::Epoch;

struct Command {
  core::RequestId request;
  machines::KeyValue::Command command;

  // "c0#1 puts 7 at 3"
  void AppendTo(std::string& out) const {
    const bool reads = command.operation == machines::KeyValue::Operation::kGet;
    out += reads ? core::Texts(request, " gets ", command.key)
                 : core::Texts(request, " puts ", command.value, " at ", command.key);
  }
};

// A spare is known to the cluster, and gets no entries.
enum class ServerRole : std::uint8_t { kVoter, kLearner, kSpare, kAbsent };

// A configuration of nodes 0 to 63, one bit per node.
struct Servers {
  std::uint64_t voters{};
  std::uint64_t learners{};
  std::uint64_t spares{};

  ServerRole RoleOf(NodeId node) const;
  void Add(NodeId node, ServerRole role);
  core::Membership Members() const { return {voters, voters, learners, 0}; }
  // The next single-server change towards `wanted`; empty if none is needed. New voters are added first, so that there
  // are never fewer voters than wanted.
  std::optional<std::pair<NodeId, ServerRole>> NextChange(const core::MembershipChange& wanted,
                                                          std::uint32_t nodes) const;
  // "{n0 n1 ~n2 (n3)}": n2 is a learner, n3 a spare.
  void AppendTo(std::string& out) const;
};

struct Entry {
  Term term;
  std::variant<Command, Servers> content;
};
struct Snapshot {
  Index index;
  Term term;
  Servers servers;
  Index servers_index;  // the index of the entry that holds `servers`
  Bytes state;

  // Equal on every node that has applied the same entries.
  core::Fingerprint Contents() const { return core::FingerprintOf(std::pair(servers, core::FingerprintOf(state))); }
};

// In the journal.
struct TermSet {  // also clears the vote
  Term term;
};
struct VoteSet {
  NodeId candidate{};
};
// In the log file.
struct EntriesAppended {
  core::List<Entry> entries;
};
struct EntriesCut {
  Index from;
};
struct SnapshotPut {
  Snapshot snapshot;
  std::uint64_t trailing{};  // entries to keep up to the snapshot's index; 0: it replaces the whole log
};

struct RaftDisk {
  Term term;
  std::optional<NodeId> vote;
  Snapshot snapshot;  // index 0: there is none
  Index base;         // `entries` come after it
  core::List<Entry> entries;

  Index last() const { return base + entries.size(); }

  template <class Announce>
  void Replay(const TermSet& record, Announce&&) {
    term = record.term;
    vote.reset();
  }
  template <class Announce>
  void Replay(const VoteSet& record, Announce&&) {
    vote = record.candidate;
  }
  template <class Announce>
  void Replay(const EntriesAppended& record, Announce&& announce) {
    for (const Entry& entry : record.entries) {
      entries.push_back(entry);
      announce(facts::EntryAppended{last(), entry.term, core::FingerprintOf(entry.content)});
      if (std::holds_alternative<Servers>(entry.content)) announce(Members());
    }
  }
  template <class Announce>
  void Replay(const EntriesCut& record, Announce&& announce) {
    if (record.from <= last()) entries.resize(record.from > base ? record.from.value - base.value - 1 : 0);
    announce(facts::LogTruncated{record.from});
    announce(Members());
  }
  template <class Announce>
  void Replay(const SnapshotPut& record, Announce&& announce) {
    snapshot = record.snapshot;
    if (record.trailing == 0) {
      base = snapshot.index;
      entries.clear();
      return AnnounceLog(announce);
    }
    const std::uint64_t end =
        std::min(snapshot.index.value - std::min(snapshot.index.value, record.trailing), last().value);
    if (end > base.value) {
      entries.erase(entries.begin(), entries.begin() + static_cast<std::ptrdiff_t>(end - base.value));
      base = Index{end};
    }
    announce(facts::SnapshotTaken{snapshot.index, snapshot.term, snapshot.Contents()});
  }

  template <class Announce>
  void AnnounceLog(Announce&& announce) const {
    announce(facts::LogRecovered{base});
    Index index = base;
    for (const Entry& entry : entries)
      announce(facts::EntryAppended{++index, entry.term, core::FingerprintOf(entry.content)});
    announce(Members());
  }
  // A server uses the latest configuration in its log, committed or not (Ongaro's thesis, §4.1).
  facts::MembershipAdopted Members() const;
};

}  // namespace foreign
