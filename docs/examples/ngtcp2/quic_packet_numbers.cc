// Packet numbers only rise. The number is the nonce of the packet's protection, so a second use would give away the key
// stream (RFC 9001, §5.3).
#include <utility>

#include "invariants/invariant.h"
#include "protocols/core/pool.h"
#include "protocols/core/text.h"
#include "quic_facts.h"

namespace {

using invariants::Ruling;
using invariants::Story;

struct QuicPacketNumbers {
  core::Map<std::pair<quic::EndpointId, quic::Space>, std::uint64_t> next;

  Ruling On(core::NodeId node, const quic::PacketProtected& f) {
    const std::uint64_t least = std::exchange(next[{f.endpoint, f.space}], f.number + 1);
    if (f.number >= least) return Ruling::Fine();
    return Ruling::Broken(
        core::Texts(node, " sends packet ", f.number, " of the space ", f.space, " after ", least - 1));
  }
};

void Accepted(Story& story) {
  story(0, quic::PacketProtected{{}, quic::Space::kInitial, 0});
  story(0, quic::PacketProtected{{}, quic::Space::kHandshake, 0});
}
void Rejected(Story& story) {
  story(0, quic::PacketProtected{{}, quic::Space::kInitial, 0});
  story(0, quic::PacketProtected{{}, quic::Space::kInitial, 0});
}
REGISTER_INVARIANT("quic-packet-numbers", QuicPacketNumbers,
                   "within a number space, an endpoint's packet numbers only rise", "RFC 9000, §12.3",
                   quic::PacketProtected);

}  // namespace
