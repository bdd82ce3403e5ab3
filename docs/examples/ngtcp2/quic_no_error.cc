// Both ends run the library, and the network forges nothing. So a protocol, flow control or final size error means that
// one end has broken the specification, or that the other end reports it falsely.
#include <string_view>

#include "invariants/invariant.h"
#include "protocols/core/text.h"
#include "quic_facts.h"

namespace {

using invariants::Ruling;
using invariants::Story;

struct QuicNoError {
  static constexpr std::string_view kNoOccasion = "no connection ended";

  static Ruling On(core::NodeId node, const quic::ConnectionClosed& f) {
    return f.timed_out ? Ruling::Fine() : Ruling::Broken(core::Texts(node, " ends a connection with ", f.error));
  }
};

void Accepted(Story& story) { story(0, quic::ConnectionClosed{true, "ERR_IDLE_CLOSE"}); }
void Rejected(Story& story) { story(0, quic::ConnectionClosed{false, "ERR_FLOW_CONTROL"}); }
REGISTER_INVARIANT("quic-no-error", QuicNoError, "between correct endpoints, only a timeout ends a connection",
                   "RFC 9000, §4.1, §10.1 and §11", quic::ConnectionClosed);

}  // namespace
