// Network: decides the fate of each packet, and nothing else. It sees ids, times and the type of a message, never its
// contents.
//
// Endpoints are numbered nodes first, then clients. The plan of a link's class decides its behaviour without faults.
// Then every fault on the link may edit the packet's fate, in the order in which the faults began. Each fault has its
// own draws. A cut acts where packets enter a link: packets in flight still arrive, unless the partition specifies
// otherwise.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "protocols/core/chooser.h"
#include "protocols/core/likely.h"
#include "protocols/core/pool.h"
#include "protocols/core/types.h"
#include "sim/model/culprit.h"
#include "sim/plan.h"
#include "sim/report.h"

namespace sim {

class Network;

// Draws for one packet copy. A distribution may draw several times, and every draw of a link has its own name.
template <class Choices>
class LinkDraws {
 public:
  LinkDraws(Choices& chooser, core::Purpose purpose, std::uint32_t from, std::uint32_t to, std::uint64_t copy)
      : chooser_(chooser), name_{purpose, from, to, copy * kDrawsPerCopy} {}
  std::uint64_t operator()(std::uint64_t bound) {
    const std::uint64_t answer = chooser_.Choose(name_, bound);
    ++name_.occurrence;
    return answer;
  }

 private:
  static constexpr std::uint64_t kDrawsPerCopy = 16;
  Choices& chooser_;
  core::ChoiceName name_;
};

// The ends of a link: two members of the cluster, a client and a member, or an application and a member.
enum class LinkClass : std::uint8_t { kPeer, kClient, kExport };

// The effect of a proxy on the trace context of a call (sim/faults/kinds/header_damage.cc).
enum class HeaderDamage : std::uint8_t { kNone, kStrip, kTruncate, kParent, kTracestate };
void DamageHeaders(HeaderDamage damage, std::string& traceparent, std::string& tracestate);

// An application's number depends on the sizes of the cluster and the tiers. Draws that shape its load are named by
// this number plus its position among the applications instead.
inline constexpr std::uint32_t kFirstApplicationName = 1 << 15;

// The fate of one packet: it arrives `copies` times, each after its delay.
struct Fate {
  std::uint32_t copies = 0;
  core::Duration delay[2] = {};
  std::uint8_t flips[2] = {};  // the number of flipped bits in each copy
  std::uint32_t number = 0;    // its sequence number on its link
  core::Duration queued{};     // the part of each delay that was spent at the sender
  HeaderDamage headers{};
  bool is_unlucky = false;  // the link lost it by chance, or it waits behind a lost one; TCP may yet deliver it
};

// A set of directed links, defined by their ends.
class Links {
 public:
  explicit Links(std::uint32_t endpoints) : ends_(endpoints) {}
  void AddSender(std::uint32_t endpoint) { ends_[endpoint] |= kSends; }
  void AddReceiver(std::uint32_t endpoint) { ends_[endpoint] |= kReceives; }
  // Restricts the set to links from an added sender to an added receiver.
  void RequireBothEnds() { both_ = true; }
  // Restricts the set to links of this class.
  void RequireClass(LinkClass wanted) { class_ = wanted; }
  // Restricts the set to links between an added endpoint and one of `others`.
  void RequireOther(const core::List<core::NodeId>& others) {
    for (const core::NodeId other : others) ends_[core::Number(other)] |= kOther;
    has_others_ = true;
  }

  bool Contains(std::uint32_t from, std::uint32_t to) const {
    const bool sends = (ends_[from] & kSends) != 0;
    const bool receives = (ends_[to] & kReceives) != 0;
    if (has_others_) return (sends && (ends_[to] & kOther) != 0) || (receives && (ends_[from] & kOther) != 0);
    return both_ ? sends && receives : sends || receives;
  }
  bool Admits(LinkClass link) const { return !class_ || *class_ == link; }

 private:
  static constexpr std::uint8_t kSends = 1;
  static constexpr std::uint8_t kReceives = 2;
  static constexpr std::uint8_t kOther = 4;
  core::List<std::uint8_t> ends_;
  bool both_ = false;
  bool has_others_ = false;
  std::optional<LinkClass> class_;
};

// A fault's view of one packet that enters a link. The fault may edit the packet's fate.
class PacketScope {
 public:
  PacketScope(Network& network, Fate& packet_fate) : fate(packet_fate), network_(network) {}

  Fate& fate;
  std::uint32_t from = 0;
  std::uint32_t to = 0;
  core::TrueTime now{};
  std::array<std::int64_t, 4> numbers{};  // the values that the fault passed to Interfere
  std::int64_t* memory = nullptr;         // this fault's state for this link; see Interference
  std::uint64_t size = 0;                 // in bytes, if this fault wants sizes

  bool lost() const { return fate.copies == 0; }
  // Uniform in [0, bound), from the fault's own stream.
  std::uint64_t Draw(std::uint64_t bound);
  std::uint64_t operator()(std::uint64_t bound) { return Draw(bound); }
  // True with probability numbers[chance], in parts per billion.
  bool Happens(std::size_t chance) { return Ratio{static_cast<std::uint32_t>(numbers[chance])}.Happens(*this); }
  // Uniform from numbers[min] to numbers[max].
  std::int64_t DrawBetween(std::size_t min, std::size_t max) {
    return numbers[min] + static_cast<std::int64_t>(Draw(static_cast<std::uint64_t>(numbers[max] - numbers[min]) + 1));
  }
  // Counts once per fault and packet, even if the fault has several interferences on the link.
  void Effect() {
    if (*counted_ == name_.subject) return;
    *counted_ = name_.subject;
    ++*effects_;
  }

  void Lose();
  // Adds a copy with its own delay. A packet has at most two copies.
  void Duplicate();
  void Delay(core::Duration by);
  // Multiplies each copy's delay by `times`, but does not delay a copy beyond `until`.
  void Slow(std::int64_t times, core::TrueTime until);
  // A copy that would arrive between these times arrives at the later one.
  void HoldBetween(core::TrueTime begin, core::TrueTime end);
  // Flips this many bits of each copy.
  void Corrupt(std::uint8_t bits);
  // Loses all packets in flight between the two ends, in both directions, including this one.
  void ResetConnection();

 private:
  friend class Network;
  // An effect that loses the packet or holds it up.
  void Mishap();

  Network& network_;
  core::Chooser* chooser_ = nullptr;
  core::ChoiceName name_;
  std::uint32_t kind_ = 0;
  std::uint64_t* effects_ = nullptr;
  std::optional<std::uint32_t>* counted_ = nullptr;  // the last fault that had an effect on this packet
  MessageCounts* counts_ = nullptr;
};
using EditPacket = void (*)(PacketScope&);

// The effect of one window on the packets of its links.
struct Interference {
  EditPacket edit = nullptr;
  std::uint32_t kind = 0;   // the kind of fault under which its effects are counted
  std::uint32_t fault = 0;  // names its draws
  Links links{0};
  std::array<std::int64_t, 4> numbers{};
  core::List<std::int64_t> memory;  // by link; empty unless Network::Remember was called
  bool wants_sizes = false;
  std::optional<std::uint32_t> message{};  // it affects only messages of this type; see Network::FindMessage
};

class Network {
 public:
  Network() = default;
  // `members` nodes form the cluster, the other nodes are applications.
  Network(const Plan& plan, std::uint32_t members, std::uint32_t nodes, std::uint32_t clients);

  template <class Choices>
  Fate Send(std::uint32_t from, std::uint32_t to, core::TrueTime now, Choices& chooser,
            std::vector<std::uint64_t>& effects, std::uint64_t size = 0) {
    // A world's chooser is a Tape. With its concrete type, the draws are inlined.
    using Known = std::conditional_t<std::is_same_v<Choices, core::Tape>, core::Tape, core::Chooser>;
    return FateOf<Known>(from, to, now, chooser, effects, size);
  }

  // The usual case of Send: a link with only loss and a uniform latency, and no fault. Calls `carry(delay)` unless the
  // packet is lost. kUndecided: nothing was done.
  struct Flight {
    enum class Outcome : std::uint32_t { kArrives, kLost, kUndecided };
    std::uint32_t number;  // see Fate
    Outcome outcome;
  };
  template <class Carry>
  Flight SendPlainly(std::uint32_t from, std::uint32_t to, core::Seeded& chooser, Carry&& carry) {
    const PlainLink& link = plain_[static_cast<std::size_t>(ClassOf(from, to))];
    if (core::Rarely(link.latencies == 0) || core::Rarely(!active_.empty()) || core::Rarely(!silences_.empty()) ||
        IsCut(from, to) || IsCall(from, to))
      return {0, Flight::Outcome::kUndecided};
    ++counts_.sent;
    const Fate fate{.number = PacketsOf(from, to)++};
    LinkDraws loss(chooser, core::Purpose::kLoss, from, to, fate.number);
    if (core::Rarely(loss(Ratio::kBillion) < link.loss.parts_per_billion)) {
      ++counts_.lost;
      mishap_ = Culprit::kChance;
      return {fate.number, Flight::Outcome::kLost};
    }
    const std::uint64_t longer = LinkDraws(chooser, core::Purpose::kLatency, from, to, FirstCopy(fate))(link.latencies);
    carry(link.least + core::Duration{longer});
    return {fate.number, Flight::Outcome::kArrives};
  }

  [[nodiscard]] bool has_plain_link() const {
    return std::ranges::any_of(plain_, [](const PlainLink& link) { return link.latencies > 0; });
  }

  // The usual case of Send during a partition: a cut link that is otherwise plain. False: nothing was done.
  bool CutPlainly(std::uint32_t from, std::uint32_t to, std::vector<std::uint64_t>& effects) {
    if (!IsCut(from, to) || has_states_ || PlanOf(from, to).tcp) return false;
    ++counts_.sent;
    ++PacketsOf(from, to);
    ++counts_.cut;
    ++effects[damage_[LinkIndex(from, to)].cut_by];
    mishap_ = CutBy(from, to);
    return true;
  }

  // The names of the protocol's types of messages. They must outlive the network.
  void NameMessages(std::span<const std::string_view> names) { message_names_ = names; }
  // The number of this type. No message has the number of an unknown name.
  std::uint32_t FindMessage(std::string_view name) const;
  // The type of the next packet between two nodes.
  void NextCarries(std::size_t message) { carried_ = static_cast<std::uint32_t>(message); }
  // The next packet belongs to a request with this timeout. It uses TCP on any link.
  void NextIsAwaited(core::Duration timeout) { timeout_of_next_ = timeout; }

  // Returns the culprit that has lost or held up a packet since the last call.
  Culprit TakeMishap() { return std::exchange(mishap_, Culprit::kNone); }
  [[nodiscard]] bool has_mishap() const { return mishap_ != Culprit::kNone; }

  // Whether Send needs packet sizes, in bytes.
  bool needs_sizes() const { return need_sizes_ > 0; }
  // Flips as many bits of this copy as its fate specifies.
  static void FlipBits(std::uint32_t from, std::uint32_t to, const Fate& fate, std::uint32_t copy,
                       core::Chooser& chooser, std::string& bytes);

  // From now on, the links' plans lose, corrupt and drop nothing. Cuts and faults are not affected.
  void StopLosing();

  // Partitions may overlap: a link works again once every cut is mended.
  void Cut(std::uint32_t from, std::uint32_t to, std::uint32_t fault);
  void Mend(std::uint32_t from, std::uint32_t to);

  // Drops the packets now in flight on this link, and counts them for this kind of fault.
  void KillInFlight(std::uint32_t from, std::uint32_t to, std::uint32_t fault);
  // The packets now in flight on this link arrive no earlier than `until`.
  void HoldInFlight(std::uint32_t from, std::uint32_t to, core::TrueTime until, std::uint32_t fault);

  // The process at this endpoint has ended, so TCP repeats no more packets from or to it.
  void CloseConnections(std::uint32_t endpoint);

  // Until when a kept connection holds back the exports or answers on this link. In the past: it holds back none.
  [[nodiscard]] core::TrueTime SilentUntil(std::uint32_t from, std::uint32_t to) const;

  // Whether Retransmit and Arrive must be called.
  bool watches_arrivals() const { return watches_arrivals_; }
  struct Retransmission {
    enum class Step : std::uint8_t { kNone, kWaits, kGivenUp };
    Step step = Step::kNone;   // kNone: the packet has reached the end of its link
    std::uint32_t number = 0;  // with kNone: for Arrive
    core::TrueTime until{};    // with kWaits: when to call again
    bool is_unlucky = false;   // as in Fate
  };
  // The event of packet `number` is due. If the packet was lost on a link with TCP, this sends it again.
  Retransmission Retransmit(std::uint32_t from, std::uint32_t to, std::uint32_t number, core::TrueTime now,
                            core::Chooser& chooser, std::vector<std::uint64_t>& effects);
  enum class Arrival : std::uint8_t { kArrives, kKilled, kHeld };
  // Packet `number` has reached the end of its link. For kHeld, `*until` is the time at which to call again.
  Arrival Arrive(std::uint32_t from, std::uint32_t to, std::uint32_t number, core::TrueTime now,
                 std::vector<std::uint64_t>& effects, core::TrueTime* until);

  // Activates the interference. Returns the number to pass to Remove.
  std::uint32_t Add(Interference interference);
  void Remove(std::uint32_t number);
  // Gives the interference one number for each link, 0 at first.
  void Remember(std::uint32_t number) { interferences_[number].memory.resize(std::size_t{endpoints_} * endpoints_); }
  // From now on, the interference sees the sizes of packets.
  void WantSizes(std::uint32_t number);

  std::uint32_t endpoints() const { return endpoints_; }
  std::uint32_t members() const { return members_; }
  bool IsCut(std::uint32_t from, std::uint32_t to) const {
    return cut_links_ > 0 && core::Rarely(is_cut_[LinkIndex(from, to)]);
  }
  [[nodiscard]] bool has_cuts() const { return cut_links_ > 0; }
  // Whether the link between them is uncut in both directions.
  bool Linked(std::uint32_t a, std::uint32_t b) const { return !IsCut(a, b) && !IsCut(b, a); }
  [[nodiscard]] Culprit CutBy(std::uint32_t from, std::uint32_t to) const {
    return IsCut(from, to) ? CulpritOfFault(damage_[LinkIndex(from, to)].cut_by) : Culprit::kNone;
  }
  // Between two members, excluding the delays of faults.
  core::Duration LongestLatency() const;
  // Likewise on this link, with its base latency, as if it joined the most distant regions.
  core::Duration LongestLatencyOf(std::uint32_t from, std::uint32_t to) const;
  std::uint32_t nodes() const { return nodes_; }
  // Members fill the regions in order. Applications and clients are each assigned round-robin, from the first region.
  std::uint32_t region(std::uint32_t endpoint) const { return region_.empty() ? 0 : region_[endpoint]; }
  std::uint32_t regions() const { return regions_; }
  LinkClass ClassOf(std::uint32_t from, std::uint32_t to) const {
    const std::uint32_t outer = from > to ? from : to;
    if (core::Usually(outer < members_)) return LinkClass::kPeer;
    return outer < first_client_ ? LinkClass::kExport : LinkClass::kClient;
  }
  // Whether a packet has found the queue of such a link full, or has needed longer than LongestShortWait to leave it.
  [[nodiscard]] bool HadLongWait(LinkClass link) const { return had_long_wait_[static_cast<std::size_t>(link)]; }
  // Whether that has become true for some class since the last call.
  [[nodiscard]] bool has_new_long_wait() const { return has_new_long_wait_; }
  bool TakeNewLongWait() { return core::Rarely(has_new_long_wait_) && std::exchange(has_new_long_wait_, false); }
  // The packets so far. In a large network, those to other endpoints count too.
  [[nodiscard]] std::uint64_t SentByMembers() const;
  const MessageCounts& counts() const { return counts_; }
  MessageCounts& counts() { return counts_; }
  // For programs: the peers whose connections with this node a fault has reset. The node's machine empties the list.
  core::List<std::uint32_t>& resets(std::uint32_t node) { return resets_[node]; }

 private:
  friend class PacketScope;
  // The plan of a link that has only loss and a uniform latency.
  struct PlainLink {
    core::Duration least{};
    std::uint64_t latencies = 0;  // the number of possible latencies; 0: the link is not plain
    Ratio loss{};
  };
  // The cuts of a link.
  struct Damage {
    std::uint16_t cuts = 0;    // partitions that cut it
    std::uint16_t cut_by = 0;  // the kind of the last of them
  };
  // The effects of faults on a link's packets in flight.
  struct Transit {
    std::uint32_t killed_before = 0;  // packets with smaller numbers
    std::uint32_t held_before = 0;
    std::uint16_t killed_by = 0;
    std::uint16_t held_by = 0;
    core::TrueTime held_until{};
  };
  // The state of a link whose plan has more than latency and independent probabilities.
  struct LinkState {
    core::Duration base{-1};   // negative: not drawn yet
    core::Duration delay{-1};  // the last drawn, for the correlation of the next; negative: there was none
    bool in_burst = false;
    core::TrueTime free_at{};            // when the last packet will have left
    core::List<core::TrueTime> leaving;  // when each of the last `queue` packets leaves, a ring
    std::uint32_t oldest = 0;            // index in the ring
  };
  // A packet that TCP will send later: it was lost, or it waits behind a lost one.
  struct Segment {
    std::uint64_t size = 0;
    std::uint32_t message = 0;  // its type
    core::TrueTime expires = core::TrueTime::max();
    int retries = 0;
    bool is_orphan = false;                     // its connection has ended
    std::optional<std::uint32_t> arrives_as{};  // the number of the copy that got through
    bool is_kept = false;                       // its connection outlasts its request
    bool was_sent = true;
  };
  // One direction of a kept connection that sends nothing new until a lost segment is through.
  struct Silence {
    std::uint32_t segment = 0;  // its first number
    core::TrueTime until{};     // when its next repetition would be acknowledged
    Culprit culprit{};          // that lost it
  };
  // Up to this many endpoints, each link numbers its own packets, so an extra packet on one link does not affect the
  // others. With more endpoints the table would not fit in a cache, so packets are numbered per sender.
  static constexpr std::uint32_t kMostCountedByLink = 256;

  std::size_t LinkIndex(std::uint32_t from, std::uint32_t to) const { return std::size_t{from} * endpoints_ + to; }
  [[nodiscard]] bool IsCall(std::uint32_t from, std::uint32_t to) const {
    return core::Rarely(from >= first_application_ && to >= first_application_) && from < nodes_ && to < nodes_;
  }
  std::uint32_t& PacketsOf(std::uint32_t from, std::uint32_t to) {
    if (IsCall(from, to)) return calls_[from - first_application_];
    return packets_[core::Usually(endpoints_ <= kMostCountedByLink) ? LinkIndex(from, to) : from];
  }
  Damage& DamageOf(std::uint32_t from, std::uint32_t to);
  Transit& TransitOf(std::uint32_t from, std::uint32_t to);
  const LinkPlan& PlanOf(std::uint32_t from, std::uint32_t to) const {
    return plans_[static_cast<std::size_t>(ClassOf(from, to))];
  }
  // Each copy has its own number, which names its draws.
  static std::uint64_t FirstCopy(const Fate& fate) { return 2 * std::uint64_t{fate.number}; }
  template <class Choices>
  [[gnu::flatten, gnu::noinline]] Fate FateOf(std::uint32_t from, std::uint32_t to, core::TrueTime now,
                                              Choices& chooser, std::vector<std::uint64_t>& effects,
                                              std::uint64_t size);
  template <class Choices>
  void Decide(const LinkPlan& plan, std::uint32_t from, std::uint32_t to, core::TrueTime now, Choices& chooser,
              std::vector<std::uint64_t>& effects, std::uint64_t size, Fate& fate);

  // For calls and retransmissions, which are too rare to need a copy of Decide for their chooser.
  [[gnu::flatten, gnu::noinline]] void DecideWithAny(std::uint32_t from, std::uint32_t to, core::TrueTime now,
                                                     core::Chooser& chooser, std::vector<std::uint64_t>& effects,
                                                     std::uint64_t size, Fate& fate);
  // network_tcp.cc
  [[nodiscard]] core::Duration RetransmissionTimeout(std::uint32_t from, std::uint32_t to, int retries) const;
  bool GetsThrough(const Fate& fate);
  [[gnu::noinline]] void KeepIfLost(std::uint32_t from, std::uint32_t to, core::TrueTime now, std::uint64_t size,
                                    Fate& fate);
  [[nodiscard]] bool IsKept(std::uint32_t from, std::uint32_t to) const;
  [[gnu::noinline]] bool WaitsInSilence(std::uint32_t from, std::uint32_t to, core::TrueTime now, std::uint64_t size,
                                        Fate& fate);
  Retransmission SendAgain(std::uint32_t from, std::uint32_t to, std::uint32_t number, Segment& segment,
                           core::TrueTime now, core::Chooser& chooser, std::vector<std::uint64_t>& effects);
  void CloseConnection(std::uint32_t a, std::uint32_t b);

  [[gnu::noinline]] void AddStates(std::uint32_t from);
  LinkState& StateOf(std::uint32_t from, std::uint32_t to);
  const LinkState& StateOf(std::uint32_t from, std::uint32_t to) const { return states_[from][to]; }
  template <class Choices>
  bool Advance(const LinkPlan& plan, std::uint32_t from, std::uint32_t to, std::uint32_t number, Choices& chooser);
  [[gnu::noinline]] bool Enqueue(const LinkPlan& plan, std::uint32_t from, std::uint32_t to, core::TrueTime now,
                                 std::uint64_t size, core::Chooser& chooser, Fate& fate);
  bool Overflows(const LinkPlan& plan, std::uint32_t from, std::uint32_t to, core::TrueTime now, std::uint32_t number,
                 core::Chooser& chooser);
  template <class Choices>
  core::Duration Drawn(const LinkPlan& plan, std::uint32_t from, std::uint32_t to, std::uint64_t copy,
                       Choices& chooser) const;
  template <class Choices>
  core::Duration Delay(const LinkPlan& plan, std::uint32_t from, std::uint32_t to, std::uint64_t copy,
                       Choices& chooser) const;
  [[gnu::noinline]] void Edit(std::uint32_t from, std::uint32_t to, core::TrueTime now, core::Chooser& chooser,
                              std::vector<std::uint64_t>& effects, std::uint64_t size, Fate& fate);
  core::Duration InOrder(std::uint32_t from, std::uint32_t to, core::TrueTime now, core::Duration delay);

  [[nodiscard]] core::Duration FarDelay(std::uint32_t from, std::uint32_t to) const;

  void Deal(const std::vector<RegionPlan>& regions);
  void Connect(const std::vector<RegionLink>& links);

  std::array<LinkPlan, 3> plans_;   // by class
  std::array<PlainLink, 3> plain_;  // likewise
  bool has_states_ = false;         // some plan needs a LinkState
  std::uint32_t need_sizes_ = 0;    // the number of plans and faults that need packet sizes
  std::uint32_t members_ = 0;
  std::uint32_t nodes_ = 0;
  std::uint32_t endpoints_ = 0;
  std::uint32_t regions_ = 1;
  std::uint32_t first_application_ = 0;
  std::uint32_t first_client_ = nodes_;         // the machines of client programs count as clients
  std::vector<std::uint32_t> region_;           // by endpoint; empty: there is one region
  std::vector<Latency> between_regions_;        // by source region, then destination; empty: no extra latency
  std::vector<std::vector<LinkState>> states_;  // by from, then to; empty where nothing was sent
  std::vector<std::uint32_t> packets_;          // sent so far, by link or by sender: names the decisions
  std::vector<Damage> damage_;                  // by from, then to; empty until the first cut
  std::vector<bool> is_cut_;                    // likewise; unlike `damage_`, it fits in a cache
  std::size_t cut_links_ = 0;
  std::vector<Transit> transits_;             // likewise
  std::vector<core::TrueTime> last_arrival_;  // likewise, only if some link is fifo
  std::vector<Interference> interferences_;   // by number; those removed have no edit
  std::vector<std::uint32_t> active_;         // numbers, in the order in which they were added
  std::span<const std::string_view> message_names_;
  std::uint32_t carried_ = 0;
  std::optional<core::Duration> timeout_of_next_;
  MessageCounts counts_;
  std::vector<std::uint32_t> calls_;               // by application: packets sent to other applications
  std::vector<core::List<std::uint32_t>> resets_;  // by node; empty unless the nodes are programs
  std::vector<FarLink> far_links_;
  core::Map<std::array<std::uint32_t, 3>, Segment> unacknowledged_;  // by sender, receiver and first number
  bool watches_arrivals_ = false;
  bool probes_tail_ = true;
  std::vector<KeptLink> kept_links_;
  core::Map<std::array<std::uint32_t, 2>, Silence> silences_;  // by sender and receiver
  core::Duration longest_short_wait_{};
  std::array<bool, 3> had_long_wait_{};  // by class
  bool has_new_long_wait_ = false;
  Culprit mishap_{};
};

}  // namespace sim
