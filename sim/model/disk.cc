#include "sim/model/disk.h"

#include <algorithm>

#include "protocols/core/check.h"

namespace sim {
namespace {

core::ChoiceName NameOf(DiskDraw draw, const DiskAccess& access, std::uint64_t occurrence) {
  return {core::Purpose::kDisk, access.node, static_cast<std::uint32_t>(draw), occurrence};
}

bool Happens(Ratio chance, DiskDraw draw, std::uint64_t occurrence, const DiskAccess& access) {
  return chance.Happens(
      [&](std::uint64_t bound) { return access.chooser.Choose(NameOf(draw, access, occurrence), bound); });
}

// The 32 low bits number the records of one crash or sync.
std::uint64_t Occurrence(std::uint64_t which, std::uint64_t record) { return (which << 32) + record; }

Remains DrawRemain(std::uint64_t occurrence, const DiskAccess& access) {
  if (!Happens(access.plan.persist, DiskDraw::kPersists, occurrence, access)) return Remains::kLost;
  return Happens(access.plan.torn, DiskDraw::kTears, occurrence, access) ? Remains::kTorn : Remains::kPersisted;
}

// The platter takes records in order: a random prefix survives, of which the last may be torn.
void DrawPrefix(core::List<Remains>& remains, std::uint64_t crash, const DiskAccess& access) {
  const std::uint64_t survivors =
      access.chooser.Choose({core::Purpose::kSurvivors, access.node, 0, crash}, remains.size() + 1);
  std::fill_n(remains.begin(), survivors, Remains::kPersisted);
  const auto draw = [&](std::uint64_t bound) {
    return access.chooser.Choose({core::Purpose::kTorn, access.node, 0, crash}, bound);
  };
  if (survivors > 0 && access.plan.torn.Happens(draw)) remains[survivors - 1] = Remains::kTorn;
}

}  // namespace

core::List<Remains> DrawRemains(std::uint64_t first, const core::List<std::uint64_t>& ends, std::uint64_t crash,
                                const DiskAccess& access) {
  core::List<Remains> remains(ends.back() - first, Remains::kLost);
  if (access.plan.order == DiskOrder::kPrefix) {
    DrawPrefix(remains, crash, access);
    return remains;
  }
  std::uint64_t record = first;
  for (const std::uint64_t end : ends) {
    bool complete = true;
    for (; record < end; ++record) {
      Remains& remain = remains[record - first];
      remain = DrawRemain(Occurrence(crash, record - first), access);
      complete = complete && remain == Remains::kPersisted;
    }
    // A barrier: no record of a sync is issued before all records of the previous sync have arrived.
    if (access.plan.order == DiskOrder::kBarrier && !complete) break;
  }
  return remains;
}

void Disk::ShareFaults(const Disk& machine) {
  stall = machine.stall;
  slow = machine.slow;
  stall_kind = machine.stall_kind;
  slow_kind = machine.slow_kind;
  lying = machine.lying;
  errors = machine.errors;
  // A full disk fails every sync.
  if (machine.full.on()) errors = {true, true, false, Ratio{Ratio::kBillion}, {}, machine.full.kind};
}

void Disk::DiscardUnsynced() {
  while (!damage_.empty() && damage_.back().record >= acknowledged_) damage_.pop_back();
}

bool Disk::Fails(const DiskAccess& access) {
  if (!Happens(errors.chance, DiskDraw::kSyncFails, counts_.syncs, access)) return false;
  if (errors.once) errors.armed = false;
  return true;
}

// Only some of the records reach the medium, and the others are never written again.
void Disk::LoseSync(const DiskAccess& access) {
  ++access.effects[errors.kind];
  ++counts_.failed;
  for (std::uint64_t record = acknowledged_; record < covering_; ++record) {
    const std::uint64_t occurrence = Occurrence(counts_.failed, record - acknowledged_);
    if (!Happens(access.plan.persist, DiskDraw::kArrives, occurrence, access)) AddBad(record, Flaw::kStale);
  }
}

std::uint64_t Disk::Crash(std::uint64_t written, Keeps keeps, const DiskAccess& access) {
  CHECK(written >= acknowledged_);
  std::uint64_t survivors = durable_;
  if (keeps == Keeps::kAll) survivors = written;
  const bool only_in_memory = write_back && access.plan.write_back.count() > 0;
  if (keeps == Keeps::kRandom && written > durable_ && !only_in_memory)
    survivors = SurvivorsOfPowerFailure(written, access);
  // A record dropped by a failed sync lies beyond the watermark, so it ends the journal like one lost in the crash.
  for (const BadRecord& bad : damage_) {
    if (bad.record >= durable_) survivors = std::min(survivors, bad.record);
  }
  while (!damage_.empty() && damage_.back().record >= survivors) damage_.pop_back();
  counts_.lost += written - survivors;
  syncing_ = false;
  ++boot_;
  acknowledged_ = survivors;
  // Recovery syncs the records that it found. If the machine kept its power, the disk may lie about that sync too.
  if (keeps == Keeps::kAll && lying.on()) {
    lies_.push_back(survivors);
    return survivors;
  }
  durable_ = survivors;
  lies_.clear();
  return survivors;
}

std::uint64_t Disk::SurvivorsOfPowerFailure(std::uint64_t written, const DiskAccess& access) {
  core::List<std::uint64_t> ends = lies_;
  if (syncing_) ends.push_back(covering_);
  ends.push_back(written);
  const core::List<Remains> remains = DrawRemains(durable_, ends, boot_, access);
  counts_.torn += static_cast<std::uint64_t>(std::count(remains.begin(), remains.end(), Remains::kTorn));
  const auto bad =
      std::find_if(remains.begin(), remains.end(), [](Remains remain) { return remain != Remains::kPersisted; });
  return durable_ + static_cast<std::uint64_t>(bad - remains.begin());
}

Disk::Recovery Disk::Recover() {
  if (damage_.empty()) return {acknowledged_, 0};
  counts_.found += damage_.size();
  const std::uint64_t intact = damage_.front().record;
  return {intact, acknowledged_ - intact};
}

void Disk::Truncate(std::uint64_t intact) {
  counts_.lost += acknowledged_ - intact;
  durable_ = acknowledged_ = intact;
  lies_.clear();
  damage_.clear();
}

void Disk::Drop(std::uint64_t first) {
  if (first == first_) return;
  CHECK(first >= first_);
  CHECK(first <= durable_);
  first_ = first;
  std::erase_if(damage_, [first](const BadRecord& bad) { return bad.record < first; });
}

core::Duration Disk::ReadLatency(const DiskAccess& access) const {
  core::ChoiceName name = NameOf(DiskDraw::kRead, access, 16 * std::uint64_t{boot_});
  return access.plan.read_latency.Sample([&](std::uint64_t bound) {
    const std::uint64_t answer = access.chooser.Choose(name, bound);
    ++name.occurrence;
    return answer;
  });
}

bool Disk::Damage(std::uint64_t record, Flaw flaw) {
  CHECK(record >= first_);
  CHECK(record < durable_);
  const auto same = [&](const BadRecord& bad) { return bad.record == record; };
  if (std::any_of(damage_.begin(), damage_.end(), same)) return false;
  AddBad(record, flaw);
  ++counts_.damaged;
  return true;
}

void Disk::AddBad(std::uint64_t record, Flaw flaw) {
  const auto behind =
      std::find_if(damage_.begin(), damage_.end(), [&](const BadRecord& b) { return b.record > record; });
  damage_.insert(behind, {record, flaw});
}

}  // namespace sim
