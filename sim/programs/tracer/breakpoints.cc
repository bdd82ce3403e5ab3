#include "sim/programs/tracer/breakpoints.h"

#include <algorithm>

#include "protocols/core/check.h"
#include "sim/programs/tracer/decoder.h"
#include "sim/programs/tracer/traced_thread.h"

namespace sim::programs {
namespace {

constexpr char kBreak = '\xCC';
constexpr std::uint32_t kRarePasses = 4, kUsualPassesUntilRest = 16, kCallsUntilReturn = 64;

}  // namespace

void TracedThread::AddBreakpoints(const Sites& sites, Address address, const Arguments& arguments) {
  Breakpoints& all = *process_->breakpoints;
  all.sites.erase(all.sites.lower_bound(address), all.sites.lower_bound(address + arguments[1]));
  for (const std::uint64_t offset : sites) {
    const Address site = address + offset - arguments[5];
    if (offset - arguments[5] >= arguments[1]) continue;
    const auto code = Peek(site);
    if (!MayBeStepped({code.data(), code.size()})) continue;
    all.sites[site].code = code;
    all.has_threads ? Arm(site) : all.resting.push_back(site);
  }
}

// The tracer does not see munmap, so the code may be gone.
void TracedThread::Arm(Address address) {
  const auto site = process_->breakpoints->sites.find(address);
  const auto is_intact = [](char now, char before) { return now == before || now == kBreak; };
  if (site == process_->breakpoints->sites.end() || !std::ranges::equal(Peek(address), site->second.code, is_intact))
    return;
  Poke(address, kBreak);
  site->second.is_armed = true;
  site->second.usual_passes = 0;
}

void TracedThread::ArmAllBreakpoints() {
  if (!process_->breakpoints || std::exchange(process_->breakpoints->has_threads, true)) return;
  for (const Address site : std::exchange(process_->breakpoints->resting, {})) Arm(site);
}

void TracedThread::CountCallForBreakpoints() {
  Breakpoints* const all = process_->breakpoints.get();
  if (all == nullptr || !all->has_threads || all->resting.empty() || ++all->calls % kCallsUntilReturn != 0) return;
  Arm(all->resting.front());
  all->resting.pop_front();
}

Breakpoints::Site* TracedThread::ArmedSiteAt(Address address) const {
  if (!process_->breakpoints) return nullptr;
  const auto site = process_->breakpoints->sites.find(address);
  return site == process_->breakpoints->sites.end() || !site->second.is_armed ? nullptr : &site->second;
}

// The depth of the stack tells the callers of a small function apart. Stacks begin at the same place in their pages.
Stop TracedThread::StopAtBreakpoint() {
  Breakpoints& all = *process_->breakpoints;
  Breakpoints::Site* const site = ArmedSiteAt(--registers_.rip);
  CHECK(site != nullptr);
  Stop stop{.kind = Stop::Kind::kLock, .point = registers_.rip * kPageBytes + registers_.rsp % kPageBytes};
  stop.pass = all.passes[stop.point]++;
  if (stop.pass >= kRarePasses && ++site->usual_passes == kUsualPassesUntilRest) {
    Poke(registers_.rip, site->code.front());
    site->is_armed = false;
    all.resting.push_back(registers_.rip);
  }
  stopped_at_site_ = registers_.rip;
  return stop;
}

// If the instruction faults, it must do so again when the thread resumes. So its site stays unarmed.
void TracedThread::LeaveBreakpoint() {
  if (stopped_at_site_ != registers_.rip) return;  // a signal's handler may come first
  const Address address = std::exchange(stopped_at_site_, 0);
  Breakpoints::Site* const site = ArmedSiteAt(address);
  if (site == nullptr) return;
  Poke(address, site->code.front());
  site->is_armed = Step();
  if (site->is_armed) Poke(address, kBreak);
}

void TracedThread::Advance(std::uint32_t steps) {
  if (steps == 0) return;
  LeaveBreakpoint();
  while (--steps > 0 && Step()) continue;
}

}  // namespace sim::programs
