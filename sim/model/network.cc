#include "sim/model/network.h"

#include <algorithm>

#include "protocols/core/check.h"
#include "sim/liveness/time_bounds.h"
#include "sim/programs/plan.h"

namespace sim {
namespace {

// For at most one draw. The draw's name is built only if the draw is made, which is rare.
template <class Choices>
auto DrawOnce(Choices& chooser, core::Purpose purpose, std::uint32_t from, std::uint32_t to, std::uint64_t copy) {
  return [=, &chooser](std::uint64_t bound) { return LinkDraws(chooser, purpose, from, to, copy)(bound); };
}

// The basic behaviour of every link: whether a packet is lost, and the latency of a copy.
template <class Choices>
bool Loses(const LinkPlan& plan, std::uint32_t from, std::uint32_t to, std::uint32_t number, Choices& chooser) {
  return plan.loss.Happens(LinkDraws(chooser, core::Purpose::kLoss, from, to, number));
}
template <class Choices>
core::Duration Takes(const LinkPlan& plan, std::uint32_t from, std::uint32_t to, std::uint64_t copy, Choices& chooser) {
  return plan.latency.Sample(LinkDraws(chooser, core::Purpose::kLatency, from, to, copy));
}

constexpr int kMostFlips = 16;

bool IsPlain(const LinkPlan& plan) {
  LinkPlan plain;
  plain.latency = plan.latency;
  plain.loss = plan.loss;
  plain.reorder_delay = plan.reorder_delay;  // it has no effect without `reorder`
  plain.tcp = plan.tcp && plan.loss.parts_per_billion == 0;
  return plan == plain && (plan.latency.shape == Latency::Shape::kUniform ||
                           (plan.latency.shape == Latency::Shape::kConstant && plan.latency.max <= plan.latency.min));
}

bool HasState(const LinkPlan& plan) {
  return plan.base_latency.max.count() > 0 || plan.correlation.parts_per_billion > 0 ||
         plan.loss_burst.begins.parts_per_billion > 0 || plan.bandwidth > 0;
}

// A share of a length, rounded down.
core::Duration Part(core::Duration length, std::uint64_t parts_per_billion) {
  const auto whole = static_cast<std::uint64_t>(length.count()) / Ratio::kBillion;
  const auto rest = static_cast<std::uint64_t>(length.count()) % Ratio::kBillion;
  return core::Duration{whole * parts_per_billion + rest * parts_per_billion / Ratio::kBillion};
}

core::Duration Mix(core::Duration last, core::Duration fresh, Ratio correlation) {
  return Part(last, correlation.parts_per_billion) + Part(fresh, Ratio::kBillion - correlation.parts_per_billion);
}

// Renames the draws of one link between two applications; see kFirstApplicationName.
class CallChooser final : public core::Chooser {
 public:
  CallChooser(core::Chooser& chooser, std::uint32_t first_application, std::uint32_t from, std::uint32_t to)
      : chooser_(chooser),
        shift_(kFirstApplicationName - first_application),
        link_((from + shift_) << 16 | (to + shift_)) {}

  std::uint64_t Choose(const core::ChoiceName& name, std::uint64_t bound) override {
    if (name.purpose == core::Purpose::kInterference)
      return chooser_.Choose({name.purpose, name.subject, link_, name.occurrence}, bound);
    return chooser_.Choose({name.purpose, name.subject + shift_, name.object + shift_, name.occurrence}, bound);
  }

 private:
  core::Chooser& chooser_;
  std::uint32_t shift_;
  std::uint32_t link_;
};

}  // namespace

void DamageHeaders(HeaderDamage damage, std::string& traceparent, std::string& tracestate) {
  constexpr std::size_t kParentAt = 36;  // version-trace-parent-flags
  switch (damage) {
    case HeaderDamage::kNone:
      break;
    case HeaderDamage::kStrip:
      traceparent.clear();
      tracestate.clear();
      break;
    case HeaderDamage::kTruncate:
      traceparent.resize(traceparent.size() / 2);
      break;
    case HeaderDamage::kParent:
      if (traceparent.size() > kParentAt) traceparent[kParentAt] = traceparent[kParentAt] == 'f' ? 'e' : 'f';
      break;
    case HeaderDamage::kTracestate:
      tracestate += '=';
      break;
  }
}

std::uint64_t PacketScope::Draw(std::uint64_t bound) {
  const std::uint64_t answer = chooser_->Choose(name_, bound);
  ++name_.occurrence;
  return answer;
}

void PacketScope::Mishap() {
  network_.mishap_ = CulpritOfFault(kind_);
  Effect();
}

void PacketScope::Lose() {
  if (fate.copies == 0) return;
  fate.copies = 0;
  ++counts_->lost;
  Mishap();
}

void PacketScope::Duplicate() {
  if (fate.copies != 1) return;
  const std::uint64_t copy = Network::FirstCopy(fate) + 1;
  fate.delay[1] = fate.queued + network_.Delay(network_.PlanOf(from, to), from, to, copy, *chooser_);
  fate.copies = 2;
  ++counts_->duplicated;
  Effect();
}

void PacketScope::Delay(core::Duration by) {
  if (by.count() == 0 || lost()) return;
  for (std::uint32_t copy = 0; copy < fate.copies; ++copy) fate.delay[copy] += by;
  Mishap();
}

void PacketScope::Slow(std::int64_t times, core::TrueTime until) {
  bool slowed = false;
  for (std::uint32_t copy = 0; copy < fate.copies; ++copy) {
    core::Duration& delay = fate.delay[copy];
    const core::Duration slow = std::max(delay, std::min(delay * times, until - now));
    slowed = slowed || slow > delay;
    delay = slow;
  }
  if (slowed) Mishap();
}

void PacketScope::HoldBetween(core::TrueTime begin, core::TrueTime end) {
  bool held = false;
  for (std::uint32_t copy = 0; copy < fate.copies; ++copy) {
    const core::TrueTime arrival = now + fate.delay[copy];
    if (arrival < begin || arrival >= end) continue;
    fate.delay[copy] = end - now;
    held = true;
  }
  if (held) Mishap();
}

void PacketScope::Corrupt(std::uint8_t bits) {
  if (lost() || bits == 0) return;
  for (std::uint32_t copy = 0; copy < fate.copies; ++copy) {
    fate.flips[copy] = static_cast<std::uint8_t>(std::min(fate.flips[copy] + bits, kMostFlips));
  }
  Mishap();
}

void PacketScope::ResetConnection() {
  network_.KillInFlight(from, to, kind_);
  network_.KillInFlight(to, from, kind_);
  network_.CloseConnection(from, to);
  if (std::max(from, to) >= network_.resets_.size()) return;
  network_.resets_[from].push_back(to);
  network_.resets_[to].push_back(from);
}

Network::Network(const Plan& plan, std::uint32_t members, std::uint32_t nodes, std::uint32_t clients)
    : plans_{plan.peer, plan.client, plan.exporter},
      members_(members),
      nodes_(nodes),
      endpoints_(nodes + clients),
      first_application_(plan.tiers.empty() ? members : plan.tiers.back().first + plan.tiers.back().nodes),
      packets_(endpoints_ <= kMostCountedByLink ? std::size_t{endpoints_} * endpoints_ : endpoints_),
      calls_(nodes - members),
      far_links_(plan.far_links),
      probes_tail_(!plan.quirks.lacks_tail_loss_probe),
      kept_links_(plan.kept_links),
      longest_short_wait_(LongestShortWait(plan)) {
  if (plan.programs) {
    resets_.resize(nodes);
    if (const std::uint32_t first = programs::FirstClientOf(plan); plan.programs->machines.size() > first)
      first_client_ = first;
  }
  for (const LinkPlan& link : plans_) {
    if (link.fifo) last_arrival_.resize(std::size_t{endpoints_} * endpoints_);
    if (HasState(link)) has_states_ = true;
    if (link.bandwidth > 0) ++need_sizes_;
  }
  if (has_states_) states_.resize(endpoints_);
  if (!plan.regions.empty()) Deal(plan.regions);
  if (!plan.region_links.empty()) Connect(plan.region_links);
  if (has_states_ || !between_regions_.empty() || !far_links_.empty()) return;
  for (std::size_t link = 0; link < plans_.size(); ++link) {
    if (!IsPlain(plans_[link])) continue;
    const Latency& latency = plans_[link].latency;
    const core::Duration spread = std::max(latency.max - latency.min, core::Duration{});
    plain_[link] = {latency.min, static_cast<std::uint64_t>(spread.count()) + 1, plans_[link].loss};
  }
}

// Members beyond the regions' total size are also assigned round-robin.
void Network::Deal(const std::vector<RegionPlan>& regions) {
  regions_ = static_cast<std::uint32_t>(regions.size());
  if (regions_ == 0) return;
  for (std::uint32_t place = 0; place < regions_; ++place) {
    for (std::uint32_t left = regions[place].nodes; left > 0 && region_.size() < members_; --left) {
      region_.push_back(place);
    }
  }
  for (std::uint32_t next = 0; region_.size() < members_; ++next) region_.push_back(next % regions_);
  for (std::uint32_t node = members_; node < nodes_; ++node) {
    region_.push_back((node - (node < first_application_ ? members_ : first_application_)) % regions_);
  }
  for (std::uint32_t client = nodes_; client < endpoints_; ++client) region_.push_back((client - nodes_) % regions_);
}

void Network::Connect(const std::vector<RegionLink>& links) {
  between_regions_.resize(std::size_t{regions_} * regions_);
  for (const RegionLink& link : links) between_regions_[link.from * regions_ + link.to] = link.latency;
}

core::Duration Network::LongestLatency() const {
  core::Duration far{};
  for (const Latency& latency : between_regions_) far = std::max(far, latency.Longest());
  return plans_[static_cast<std::size_t>(LinkClass::kPeer)].latency.Longest() + far;
}

core::Duration Network::LongestLatencyOf(std::uint32_t from, std::uint32_t to) const {
  core::Duration far{};
  for (const Latency& latency : between_regions_) far = std::max(far, latency.Longest());
  return PlanOf(from, to).latency.Longest() + PlanOf(from, to).base_latency.max + far + FarDelay(from, to);
}

std::uint64_t Network::SentByMembers() const {
  std::uint64_t sent = 0;
  for (std::uint32_t from = 0; from < members_; ++from) {
    if (endpoints_ > kMostCountedByLink) sent += packets_[from];
    for (std::uint32_t to = 0; endpoints_ <= kMostCountedByLink && to < members_; ++to)
      sent += packets_[LinkIndex(from, to)];
  }
  return sent;
}

// Exporters with the same receivers share their link, so the slowest of them counts.
core::Duration Network::FarDelay(std::uint32_t from, std::uint32_t to) const {
  core::Duration delay{};
  for (const FarLink& link : far_links_) {
    if (link.Leads(from, to) || link.Leads(to, from)) delay = std::max(delay, link.delay);
  }
  return delay;
}

template <class Choices>
Fate Network::FateOf(std::uint32_t from, std::uint32_t to, core::TrueTime now, Choices& chooser,
                     std::vector<std::uint64_t>& effects, std::uint64_t size) {
  ++counts_.sent;
  Fate fate;
  fate.number = PacketsOf(from, to)++;
  if (IsCall(from, to)) {
    CallChooser renamed(chooser, first_application_, from, to);
    DecideWithAny(from, to, now, renamed, effects, size, fate);
    fate.is_unlucky = false;  // no export waits for a call
  } else if (core::Usually(silences_.empty()) || !WaitsInSilence(from, to, now, size, fate)) {
    const LinkPlan& plan = PlanOf(from, to);
    Decide(plan, from, to, now, chooser, effects, size, fate);
    if (core::Rarely(plan.tcp || timeout_of_next_.has_value())) KeepIfLost(from, to, now, size, fate);
  }
  return fate;
}
template Fate Network::FateOf(std::uint32_t, std::uint32_t, core::TrueTime, core::Tape&, std::vector<std::uint64_t>&,
                              std::uint64_t);
template Fate Network::FateOf(std::uint32_t, std::uint32_t, core::TrueTime, core::Chooser&, std::vector<std::uint64_t>&,
                              std::uint64_t);

template <class Choices>
void Network::Decide(const LinkPlan& plan, std::uint32_t from, std::uint32_t to, core::TrueTime now, Choices& chooser,
                     std::vector<std::uint64_t>& effects, std::uint64_t size, Fate& fate) {
  const bool burst = has_states_ && Advance(plan, from, to, fate.number, chooser);
  if (IsCut(from, to)) {
    ++counts_.cut;
    ++effects[damage_[LinkIndex(from, to)].cut_by];
    mishap_ = CutBy(from, to);
    return;
  }
  if (plan.bandwidth > 0) {
    const bool has_room = Enqueue(plan, from, to, now, size, chooser, fate);
    if (!has_room || fate.queued > longest_short_wait_) {
      has_new_long_wait_ |= !std::exchange(had_long_wait_[static_cast<std::size_t>(ClassOf(from, to))], true);
      mishap_ = Culprit::kFullLink;
    }
    if (!has_room) {
      ++counts_.overflowed;
      return;
    }
  }
  if (burst || Loses(plan, from, to, fate.number, chooser)) {
    ++counts_.lost;
    fate.is_unlucky = true;
    mishap_ = Culprit::kChance;
    return;
  }
  fate.copies = 1;
  if (plan.duplicate.Happens(DrawOnce(chooser, core::Purpose::kDuplicate, from, to, fate.number))) {
    ++counts_.duplicated;
    fate.copies = 2;
  }
  for (std::uint32_t copy = 0; copy < fate.copies; ++copy) {
    const std::uint64_t name = FirstCopy(fate) + copy;
    fate.delay[copy] = fate.queued + Delay(plan, from, to, name, chooser);
    if (plan.corrupt.Happens(DrawOnce(chooser, core::Purpose::kCorrupt, from, to, name))) fate.flips[copy] = 1;
  }
  fate.is_unlucky = fate.flips[0] > 0;
  if (fate.is_unlucky) mishap_ = Culprit::kChance;
  if (!active_.empty()) Edit(from, to, now, chooser, effects, size, fate);
  if (plan.fifo) {
    for (std::uint32_t copy = 0; copy < fate.copies; ++copy) {
      fate.delay[copy] = InOrder(from, to, now, fate.delay[copy]);
    }
  }
}

void Network::DecideWithAny(std::uint32_t from, std::uint32_t to, core::TrueTime now, core::Chooser& chooser,
                            std::vector<std::uint64_t>& effects, std::uint64_t size, Fate& fate) {
  Decide(PlanOf(from, to), from, to, now, chooser, effects, size, fate);
}

void Network::AddStates(std::uint32_t from) { states_[from].resize(endpoints_); }

Network::LinkState& Network::StateOf(std::uint32_t from, std::uint32_t to) {
  if (states_[from].empty()) [[unlikely]]
    AddStates(from);
  return states_[from][to];
}

// Advances the link's state by one packet, regardless of the packet's fate, so that a cut or a fault does not affect
// later packets. Returns whether the link loses the packet in a burst.
template <class Choices>
bool Network::Advance(const LinkPlan& plan, std::uint32_t from, std::uint32_t to, std::uint32_t number,
                      Choices& chooser) {
  LinkState& state = StateOf(from, to);
  if (state.base.count() < 0) {
    const std::uint32_t first = std::min(from, to), second = std::max(from, to);
    const auto spread = static_cast<std::uint64_t>((plan.base_latency.max - plan.base_latency.min).count()) + 1;
    state.base = plan.base_latency.min;
    if (spread > 1) state.base += core::Duration{chooser.Choose({core::Purpose::kBase, first, second, 0}, spread)};
  }
  if (plan.correlation.parts_per_billion > 0) {
    const core::Duration fresh = Drawn(plan, from, to, 2 * std::uint64_t{number}, chooser);
    state.delay = state.delay.count() < 0 ? fresh : Mix(state.delay, fresh, plan.correlation);
  }
  if (plan.loss_burst.begins.parts_per_billion == 0) return false;
  LinkDraws draw(chooser, core::Purpose::kBurst, from, to, number);
  const bool changes = (state.in_burst ? plan.loss_burst.ends : plan.loss_burst.begins).Happens(draw);
  state.in_burst = state.in_burst != changes;
  return state.in_burst && plan.loss_burst.loss.Happens(draw);
}

// Queues the packet after those that are being sent. False: there was no room.
bool Network::Enqueue(const LinkPlan& plan, std::uint32_t from, std::uint32_t to, core::TrueTime now,
                      std::uint64_t size, core::Chooser& chooser, Fate& fate) {
  if (plan.queue > 0 && Overflows(plan, from, to, now, fate.number, chooser)) {
    if (plan.overflow != Overflow::kBackpressure) return false;
    ++counts_.held_back;
  }
  LinkState& state = StateOf(from, to);
  state.free_at = std::max(state.free_at, now) + TimeToSend(size, plan.bandwidth);
  fate.queued = state.free_at - now;
  if (plan.queue > 0) {
    state.leaving[state.oldest] = state.free_at;
    state.oldest = (state.oldest + 1) % plan.queue;
  }
  return true;
}

bool Network::Overflows(const LinkPlan& plan, std::uint32_t from, std::uint32_t to, core::TrueTime now,
                        std::uint32_t number, core::Chooser& chooser) {
  LinkState& state = StateOf(from, to);
  if (state.leaving.empty()) state.leaving.resize(plan.queue);
  if (state.leaving[state.oldest] > now) return true;
  if (plan.overflow != Overflow::kRandom) return false;
  const auto waiting = static_cast<std::uint32_t>(
      std::count_if(state.leaving.begin(), state.leaving.end(), [&](core::TrueTime leaves) { return leaves > now; }));
  if (2 * waiting <= plan.queue) return false;
  return chooser.Choose({core::Purpose::kQueue, from, to, number}, plan.queue) < 2 * waiting - plan.queue;
}

void Network::FlipBits(std::uint32_t from, std::uint32_t to, const Fate& fate, std::uint32_t copy,
                       core::Chooser& chooser, std::string& bytes) {
  LinkDraws draw(chooser, core::Purpose::kFlip, from, to, 2 * std::uint64_t{fate.number} + copy);
  // The bits are distinct: each is chosen among those not yet flipped.
  std::array<std::uint64_t, kMostFlips> flipped;
  const std::uint64_t bits = 8 * bytes.size();
  for (std::size_t i = 0; i < fate.flips[copy]; ++i) {
    std::uint64_t bit = draw(bits - i);
    for (std::size_t before = 0; before < i && bit >= flipped[before]; ++before) ++bit;
    bytes[bit / 8] = static_cast<char>(static_cast<unsigned char>(bytes[bit / 8]) ^ (1u << bit % 8));
    flipped[i] = bit;
    std::sort(flipped.begin(), flipped.begin() + static_cast<std::ptrdiff_t>(i) + 1);
  }
}

// Lets every fault on the link edit the packet's fate.
void Network::Edit(std::uint32_t from, std::uint32_t to, core::TrueTime now, core::Chooser& chooser,
                   std::vector<std::uint64_t>& effects, std::uint64_t size, Fate& fate) {
  constexpr std::uint64_t kDrawsPerPacket = 16;
  const LinkClass link = ClassOf(from, to);
  std::optional<std::uint32_t> counted;  // the interferences of one fault are adjacent
  for (const std::uint32_t number : active_) {
    Interference& interference = interferences_[number];
    if (!interference.links.Contains(from, to) || !interference.links.Admits(link)) continue;
    if (interference.message && (link == LinkClass::kClient || interference.message != carried_)) continue;
    PacketScope scope(*this, fate);
    scope.from = from;
    scope.to = to;
    scope.now = now;
    scope.size = size;
    scope.numbers = interference.numbers;
    if (!interference.memory.empty()) scope.memory = &interference.memory[LinkIndex(from, to)];
    scope.chooser_ = &chooser;
    scope.name_ = {core::Purpose::kInterference, interference.fault, static_cast<std::uint32_t>(LinkIndex(from, to)),
                   kDrawsPerPacket * fate.number};
    scope.kind_ = interference.kind;
    scope.effects_ = &effects[interference.kind];
    scope.counted_ = &counted;
    scope.counts_ = &counts_;
    interference.edit(scope);
  }
}

// This copy's delay from the link's latency distribution, its jitter and the regions at its ends.
template <class Choices>
core::Duration Network::Drawn(const LinkPlan& plan, std::uint32_t from, std::uint32_t to, std::uint64_t copy,
                              Choices& chooser) const {
  core::Duration delay = Takes(plan, from, to, copy, chooser) + FarDelay(from, to);
  if (plan.jitter.count() > 0) {
    const auto jitter = DrawOnce(chooser, core::Purpose::kJitter, from, to, copy);
    delay += core::Duration{jitter(static_cast<std::uint64_t>(plan.jitter.count()) + 1)};
  }
  if (!between_regions_.empty()) {
    const Latency& far = between_regions_[region_[from] * regions_ + region_[to]];
    delay += far.Sample(LinkDraws(chooser, core::Purpose::kRegion, from, to, copy));
  }
  return delay;
}

template <class Choices>
core::Duration Network::Delay(const LinkPlan& plan, std::uint32_t from, std::uint32_t to, std::uint64_t copy,
                              Choices& chooser) const {
  core::Duration delay{};
  if (plan.correlation.parts_per_billion == 0) {
    delay = Drawn(plan, from, to, copy, chooser);
  } else {
    // The first copy's delay has been drawn; that of a second copy is close to it.
    delay = StateOf(from, to).delay;
    if (copy % 2 != 0) delay = Mix(delay, Drawn(plan, from, to, copy, chooser), plan.correlation);
  }
  if (plan.reorder.parts_per_billion > 0) {
    LinkDraws reorder(chooser, core::Purpose::kReorder, from, to, copy);
    if (plan.reorder.Happens(reorder)) {
      delay += core::Duration{reorder(static_cast<std::uint64_t>(plan.reorder_delay.count()) + 1)};
    }
  }
  if (has_states_) delay += StateOf(from, to).base;
  return delay;
}

core::Duration Network::InOrder(std::uint32_t from, std::uint32_t to, core::TrueTime now, core::Duration delay) {
  core::TrueTime& last = last_arrival_[LinkIndex(from, to)];
  last = std::max(last, now + delay);
  return last - now;
}

Network::Damage& Network::DamageOf(std::uint32_t from, std::uint32_t to) {
  if (damage_.empty()) damage_.resize(std::size_t{endpoints_} * endpoints_);
  return damage_[LinkIndex(from, to)];
}

// A link that loses every packet is broken, not unlucky. It stays so, or a run could hold without any working link.
void Network::StopLosing() {
  const auto stop = [](Ratio& chance) { chance = chance.parts_per_billion < Ratio::kBillion ? Ratio{} : chance; };
  for (LinkPlan& plan : plans_) {
    stop(plan.loss);
    stop(plan.corrupt);
    plan.loss_burst = {};
    plan.overflow = Overflow::kBackpressure;
  }
  for (PlainLink& link : plain_) stop(link.loss);
}

void Network::Cut(std::uint32_t from, std::uint32_t to, std::uint32_t fault) {
  Damage& damage = DamageOf(from, to);
  is_cut_.resize(damage_.size());
  is_cut_[LinkIndex(from, to)] = true;
  if (damage.cuts++ == 0) ++cut_links_;
  damage.cut_by = static_cast<std::uint16_t>(fault);
}

void Network::Mend(std::uint32_t from, std::uint32_t to) {
  Damage& damage = DamageOf(from, to);
  CHECK(damage.cuts > 0);
  if (--damage.cuts > 0) return;
  is_cut_[LinkIndex(from, to)] = false;
  --cut_links_;
}

Network::Transit& Network::TransitOf(std::uint32_t from, std::uint32_t to) {
  watches_arrivals_ = true;
  if (transits_.empty()) transits_.resize(std::size_t{endpoints_} * endpoints_);
  return transits_[LinkIndex(from, to)];
}

void Network::KillInFlight(std::uint32_t from, std::uint32_t to, std::uint32_t fault) {
  Transit& transit = TransitOf(from, to);
  transit.killed_before = PacketsOf(from, to);
  transit.killed_by = static_cast<std::uint16_t>(fault);
}

void Network::HoldInFlight(std::uint32_t from, std::uint32_t to, core::TrueTime until, std::uint32_t fault) {
  Transit& transit = TransitOf(from, to);
  transit.held_before = PacketsOf(from, to);
  transit.held_until = std::max(transit.held_until, until);
  transit.held_by = static_cast<std::uint16_t>(fault);
}

Network::Arrival Network::Arrive(std::uint32_t from, std::uint32_t to, std::uint32_t number, core::TrueTime now,
                                 std::vector<std::uint64_t>& effects, core::TrueTime* until) {
  if (transits_.empty()) return Arrival::kArrives;
  const Transit& transit = transits_[LinkIndex(from, to)];
  if (number < transit.killed_before) {
    ++counts_.cut;
    ++effects[transit.killed_by];
    mishap_ = CulpritOfFault(transit.killed_by);
    return Arrival::kKilled;
  }
  if (number < transit.held_before && now < transit.held_until) {
    ++effects[transit.held_by];
    mishap_ = CulpritOfFault(transit.held_by);
    *until = transit.held_until;
    return Arrival::kHeld;
  }
  return Arrival::kArrives;
}

std::uint32_t Network::Add(Interference interference) {
  const auto free = std::find_if(interferences_.begin(), interferences_.end(),
                                 [](const Interference& other) { return other.edit == nullptr; });
  const auto number = static_cast<std::uint32_t>(free - interferences_.begin());
  if (free == interferences_.end()) {
    interferences_.push_back(std::move(interference));
  } else {
    *free = std::move(interference);
  }
  active_.push_back(number);
  return number;
}

std::uint32_t Network::FindMessage(std::string_view name) const {
  return static_cast<std::uint32_t>(std::ranges::find(message_names_, name) - message_names_.begin());
}

void Network::WantSizes(std::uint32_t number) {
  CHECK(!interferences_[number].wants_sizes);
  interferences_[number].wants_sizes = true;
  ++need_sizes_;
}

void Network::Remove(std::uint32_t number) {
  if (interferences_[number].wants_sizes) --need_sizes_;
  interferences_[number] = {};
  std::erase(active_, number);
}

}  // namespace sim
