// Disk: decides when a sync completes, and which records survive a crash and are found by recovery. It sees only counts
// of records, never their contents.
//
// A node appends records to its journal and requests a sync. One sync is in progress at a time and covers the records
// written before it began. Later records wait for the next sync (group commit). A node reads only when it starts.
//
// On the medium, each record carries a checksum, its position and the number of its sync. The last write of a sync is
// the watermark: the number of durable records. Recovery can therefore tell a crash from a media failure (Alagappan et
// al., "Protocol-Aware Recovery for Consensus-Based Storage", FAST 2018, §3):
// * It keeps the longest intact prefix.
// * A bad or missing record at or beyond the watermark results from a crash and ends the journal.
// * A bad or missing record below the watermark is damage to acknowledged data.
//
// Records that a crash left beyond a hole carry the number of an old sync, so they are never mistaken for records
// written there later. The watermark has two copies, written alternately, and is never damaged.
#pragma once

#include <cstdint>
#include <vector>

#include "protocols/core/check.h"
#include "protocols/core/chooser.h"
#include "protocols/core/pool.h"
#include "protocols/core/types.h"
#include "sim/plan.h"
#include "sim/report.h"

namespace sim {

// Which of the records that are not yet durable survive a crash.
enum class Keeps : std::uint8_t {
  kRandom,  // drawn for each record, as in a power failure; see DiskOrder
  kSynced,  // none survives
  kAll,     // all survive: the process died, the machine did not
};

// The state of a record after a power failure.
enum class Remains : std::uint8_t { kPersisted, kLost, kTorn };

// The defect of a durable record.
enum class Flaw : std::uint8_t {
  kUnreadable,  // reading the sector returns an error
  kRotten,      // the checksum does not match
  kMisplaced,   // an intact record that belongs at another position
  kStale,       // never written: the sector is empty or holds a record of another sync
};

// The context that a disk's operations need.
struct DiskAccess {
  const DiskPlan& plan;
  std::uint32_t node;
  core::Chooser& chooser;
  std::vector<std::uint64_t>& effects;           // by kind of fault
  std::vector<std::uint64_t>* spared = nullptr;  // by kind of fault; not null: the node must not be stopped
};

// Identifies a disk's random decisions; see core::Purpose::kDisk.
enum class DiskDraw : std::uint32_t { kBudget, kRead, kRestart, kSyncFails, kArrives, kPersists, kTears };

// Counts the open windows of one kind of fault at this disk.
struct Trouble {
  std::uint32_t windows = 0;
  std::uint32_t kind = 0;

  bool on() const { return windows > 0; }
  void Begin(std::uint32_t of_kind) {
    ++windows;
    kind = of_kind;
  }
  void End() { --windows; }
};

// Syncs that fail within a window. A disk has one such window at a time, and ignores another that begins meanwhile.
struct SyncErrors {
  bool open = false;   // the window
  bool armed = false;  // the next sync may fail
  bool once = false;   // disarm after the first failure
  Ratio chance{};      // of each sync
  core::Between restart{};
  std::uint32_t kind = 0;
};

// A countdown of storage operations that ends in a power failure. A disk has one such window at a time.
struct Fuse {
  bool open = false;       // the window
  std::uint64_t left = 0;  // operations; 0: not counting
  core::Between restart{};
  std::uint32_t kind = 0;
};

// The state of records `first` to `ends.back()` after a power failure. `ends` lists, in order, where the records of
// each sync end. The last group belongs to a sync that has not begun.
core::List<Remains> DrawRemains(std::uint64_t first, const core::List<std::uint64_t>& ends, std::uint64_t crash,
                                const DiskAccess& access);

class Disk {
 public:
  // Begins a sync of the first `written` records, unless one is in progress. Returns whether it began; it completes
  // after `*latency`.
  bool BeginSync(std::uint64_t written, const DiskAccess& access, core::Duration* latency);
  // Completes the sync in progress. False: it failed and must not be retried. The kernel marks the pages clean, so a
  // second sync would succeed although some records are lost. This is "fsyncgate" (Rebello et al., "Can Applications
  // Recover from fsync Failures?", ATC 2020, §3).
  bool EndSync(const DiskAccess& access);
  // Like EndSync and Operation, if no fault affects them. False: nothing was done.
  bool EndSyncPlainly() {
    if (!syncing_ || errors.armed || lying.on() || fuse.left > 0) return false;
    syncing_ = false;
    durable_ = acknowledged_ = covering_;
    lies_.clear();
    return true;
  }
  // Returns how many of the `written` records survive. A sync in progress never completes.
  std::uint64_t Crash(std::uint64_t written, Keeps keeps, const DiskAccess& access);

  // For a file other than the journal: copies the current faults of the machine's disk.
  void ShareFaults(const Disk& machine);
  // After a failed sync: truncates the file to the acknowledged records.
  void DiscardUnsynced();

  struct Recovery {
    std::uint64_t intact = 0;   // the longest prefix that can be read
    std::uint64_t damaged = 0;  // durable records from there on: not all of them are bad
  };
  Recovery Recover();
  // Keeps the first `intact` records; later ones will be overwritten.
  void Truncate(std::uint64_t intact);
  // The records before `first` are no longer needed, so damage to them is ignored.
  void Drop(std::uint64_t first);
  core::Duration ReadLatency(const DiskAccess& access) const;

  // Damages a durable record that is still needed. False: it was already damaged.
  bool Damage(std::uint64_t record, Flaw flaw);
  void Spare() { ++counts_.spared; }

  // Counts an append, or the beginning or end of a sync. True: the power fails now.
  bool Operation() { return fuse.left > 0 && --fuse.left == 0; }
  bool watches_appends() const { return fuse.left > 0 || full.on(); }

  bool syncing() const { return syncing_; }
  std::uint32_t boot() const { return boot_; }
  // The first record that is needed.
  std::uint64_t first() const { return first_; }
  // `durable` counts the records on stable storage. `acknowledged` is the disk's claim, which may be a lie.
  std::uint64_t durable() const { return durable_; }
  std::uint64_t acknowledged() const { return acknowledged_; }
  bool damaged() const { return !damage_.empty(); }
  const DiskCounts& counts() const { return counts_; }

  core::Between stall{};   // added to each sync
  std::uint64_t slow = 0;  // each sync also takes this multiple of its latency in addition
  std::uint32_t stall_kind = 0;
  std::uint32_t slow_kind = 0;
  Trouble full;   // nothing can be appended
  Trouble lying;  // syncs are acknowledged and do nothing
  SyncErrors errors;
  Fuse fuse;
  bool starved = false;     // the process stopped because the disk was full
  bool write_back = false;  // the process never syncs; the kernel writes its pages back

 private:
  struct BadRecord {
    std::uint64_t record;
    Flaw flaw;
  };

  bool Fails(const DiskAccess& access);
  void LoseSync(const DiskAccess& access);
  void AddBad(std::uint64_t record, Flaw flaw);
  std::uint64_t SurvivorsOfPowerFailure(std::uint64_t written, const DiskAccess& access);

  std::uint64_t first_ = 0;
  std::uint64_t durable_ = 0;
  std::uint64_t acknowledged_ = 0;
  std::uint64_t covering_ = 0;  // records covered by the sync in progress
  bool syncing_ = false;
  std::uint32_t boot_ = 0;          // crashes so far: identifies the syncs of earlier boots
  core::List<std::uint64_t> lies_;  // the ends of the syncs that were acknowledged but did nothing
  core::List<BadRecord> damage_;    // in order; empty unless a fault caused damage
  DiskCounts counts_;
};

// These two are inline, so that the engine makes their draws without virtual calls.
inline bool Disk::BeginSync(std::uint64_t written, const DiskAccess& access, core::Duration* latency) {
  if (syncing_ || written == acknowledged_) return false;
  syncing_ = true;
  covering_ = written;
  core::ChoiceName name{core::Purpose::kSync, access.node, 0, 16 * counts_.syncs};
  const auto draw = [&](std::uint64_t bound) {
    const std::uint64_t answer = access.chooser.Choose(name, bound);
    ++name.occurrence;
    return answer;
  };
  ++counts_.syncs;
  // Linux writes a page back after 30 s (vm.dirty_expire_centisecs). A record waits for at most two such syncs.
  if (write_back) {
    *latency = (access.plan.write_back.count() > 0 ? access.plan.write_back : std::chrono::seconds(30)) / 2;
  } else {
    *latency = access.plan.sync_latency.Sample(draw);
  }
  if (slow > 0 && latency->count() > 0) {
    ++access.effects[slow_kind];
    *latency *= 1 + static_cast<std::int64_t>(slow);
  }
  if (stall.max.count() > 0) {
    const auto spread = static_cast<std::uint64_t>((stall.max - stall.min).count()) + 1;
    const core::Duration longer = stall.min + core::Duration{draw(spread)};
    if (longer.count() > 0) ++access.effects[stall_kind];
    *latency += longer;
  }
  return true;
}

inline bool Disk::EndSync(const DiskAccess& access) {
  CHECK(syncing_);
  syncing_ = false;
  if (errors.armed && Fails(access)) {
    if (access.spared == nullptr) {
      LoseSync(access);
      return false;
    }
    ++(*access.spared)[errors.kind];
  }
  acknowledged_ = covering_;
  if (lying.on()) {
    ++access.effects[lying.kind];
    lies_.push_back(covering_);
    return true;
  }
  // An honest sync flushes the whole cache, including the records that earlier syncs lied about.
  durable_ = covering_;
  lies_.clear();
  return true;
}

}  // namespace sim
