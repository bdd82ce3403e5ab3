// The tables of TCP: which block gets a segment, which ports are free, and which timer comes next.
#include "sim/programs/net/tcp.h"

#include "protocols/core/check.h"

namespace sim::programs::net {
namespace {

// The blocks of one port are neighbours, and those without a peer come first.
constexpr std::uint64_t AddressKey(std::uint16_t port, IpPort remote = {}) {
  return std::uint64_t{port} << 48 | std::uint64_t{remote.port} << 32 | remote.ip;
}
constexpr std::uint64_t PortOfKey(std::uint64_t key) { return key >> 48; }

// Moves an entry without allocating.
template <class Table>
void ChangeKey(Table& table, std::uint64_t id, std::uint64_t& key, std::uint64_t new_key) {
  if (key == new_key) return;
  auto entry = table.extract({key, id});
  CHECK(!entry.empty());
  entry.key().first = key = new_key;
  table.insert(std::move(entry));
}

// socket(7), SO_REUSEADDR and SO_REUSEPORT.
bool MaySharePort(const Tcb& newcomer, const Tcb& owner) {
  if (newcomer.options.reuse_port != 0 && owner.options.reuse_port != 0) return true;
  return newcomer.options.reuse_address != 0 && owner.options.reuse_address != 0 && owner.state != TcpState::kListen;
}

// RFC 9293 §3.3.1. A mistake in these numbers would lose or repeat bytes, which would look like a bug of the program.
void CheckSequenceNumbers(const TcpSender& out, const TcpReceiver& in) {
  CHECK(out.initial <= out.unacknowledged);
  CHECK(out.unacknowledged <= out.next);
  // Each unacknowledged byte is kept for a retransmission. A SYN or a FIN takes one more number.
  CHECK(out.next - out.unacknowledged <= out.bytes.size() + 1);
  CHECK(out.next == (out.flight.empty() ? out.unacknowledged : out.flight.back().end));
  CHECK(out.flight.size() <= kCongestionWindow);
  CHECK(in.acknowledged <= in.next);
  CHECK(in.next <= in.window_end + 1);  // a FIN needs no room
}

}  // namespace

Tcb::Tcb(Tcp& tcp, std::uint64_t id) : tcp_(tcp), ip_(tcp.ip_), id_(id) {}

Tcb& Tcp::Open() {
  const Key key{0, ++last_id_};
  Tcb& block = *by_address_.emplace(key, std::make_unique<Tcb>(*this, last_id_)).first->second;
  by_timer_.emplace(key, &block);
  Refile(block);
  return block;
}

void Tcp::Receive(const Packet& packet) {
  const bool is_syn = packet.kind == Packet::Kind::kSyn;
  if (Tcb* block = Find(DestinationOf(packet), SourceOf(packet))) {
    // RFC 9293 §3.6.1: a new SYN may reopen a connection from TIME-WAIT.
    const bool reopens = is_syn && block->state == TcpState::kTimeWait && packet.sequence != block->in.initial;
    reopens ? block->Finish(0) : block->OnSegment(packet);
    Refile(*block);
    if (!reopens) return;
  }
  if (Tcb* listener = is_syn ? FindListener(packet) : nullptr) return listener->OnSynToListener(packet);
  AnswerWithReset(packet);
}

void Tcp::FireTimers() {
  while (NextTimer() <= ip_.context.now) {
    Tcb& block = *by_timer_.begin()->second;
    block.FireTimer();
    Refile(block);
  }
}

Duration Tcp::NextTimer() const { return by_timer_.empty() ? kNever : Duration(by_timer_.begin()->first.first); }

std::uint32_t Tcp::ResetConnections(Ip peer) {
  const auto blocks = Select([&](const Tcb& b) { return b.remote.ip == peer && !b.closed() && !b.connecting(); });
  for (Tcb* block : blocks) {
    block->FailByReset();
    Refile(*block);
  }
  return static_cast<std::uint32_t>(blocks.size());
}

void Tcp::Forget() {
  for (Tcb* block : Select([](const Tcb& b) { return b.state != TcpState::kListen; })) {
    block->Finish(0);
    Refile(*block);
  }
}

void Tcp::Refile(Tcb& block) {
  const bool is_closed = block.state == TcpState::kClosed;
  CHECK(by_address_.size() == by_timer_.size());
  if (!is_closed && block.state != TcpState::kListen) CheckSequenceNumbers(block.out, block.in);
  if (is_closed && !block.held_) {
    by_timer_.erase(by_timer_.find({block.timer_key_, block.id_}));
    by_address_.erase(by_address_.find({block.address_key_, block.id_}));
    return;
  }
  // A connection that has ended keeps its port only if the user chose the number.
  const bool has_ended = is_closed && block.remote.port != 0;
  ChangeKey(by_address_, block.id_, block.address_key_,
            has_ended ? AddressKey(block.requested_.port) : AddressKey(block.local.port, block.remote));
  ChangeKey(by_timer_, block.id_, block.timer_key_, block.NextTimer().count());
}

std::vector<Tcb*> Tcp::Select(absl::FunctionRef<bool(const Tcb&)> wanted) const {
  std::vector<Tcb*> blocks;
  for (const auto& [key, block] : by_address_) {
    if (wanted(*block)) blocks.push_back(block.get());
  }
  return blocks;
}

Tcb* Tcp::Find(IpPort local, IpPort remote) const {
  const std::uint64_t key = AddressKey(local.port, remote);
  for (auto at = by_address_.lower_bound({key, 0}); at != by_address_.end() && at->first.first == key; ++at) {
    if (Overlap(at->second->local.ip, local.ip)) return at->second.get();
  }
  return nullptr;
}

Tcb* Tcp::FindListener(const Packet& syn) const {
  const std::uint64_t key = AddressKey(syn.to_port);
  Tcb* best = nullptr;
  std::uint64_t best_rank = 0;
  for (auto at = by_address_.lower_bound({key, 0}); at != by_address_.end() && at->first.first == key; ++at) {
    Tcb& block = *at->second;
    if (block.state != TcpState::kListen || !Overlap(block.local.ip, syn.to_ip)) continue;
    const std::uint64_t rank = RankForFlow(syn, IsWildcard(block.local.ip) ? 0 : 1, block.id_);
    if (rank < best_rank) continue;
    best = &block;
    best_rank = rank;
  }
  return best;
}

bool Tcp::Conflicts(const Tcb& block, IpPort address) const {
  for (auto at = by_address_.lower_bound({AddressKey(address.port), 0});
       at != by_address_.end() && PortOfKey(at->first.first) == address.port; ++at) {
    const Tcb& owner = *at->second;
    if (&owner != &block && Overlap(owner.local.ip, address.ip) && !MaySharePort(block, owner)) return true;
  }
  return false;
}

bool Tcp::IsUnused(std::uint16_t port) const {
  const auto at = by_address_.lower_bound({AddressKey(port), 0});
  return at == by_address_.end() || PortOfKey(at->first.first) != port;
}

// RFC 9293 §3.10.7.1.
void Tcp::AnswerWithReset(const Packet& packet) {
  if (packet.kind == Packet::Kind::kReset) return;
  ip_.Send(DestinationOf(packet), SourceOf(packet),
           {.kind = Packet::Kind::kReset, .sequence = packet.acknowledged, .acknowledged = packet.sequence + 1});
}

}  // namespace sim::programs::net
