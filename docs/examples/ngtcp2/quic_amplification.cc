// An attacker who forges a victim's address must not be able to use a server to flood that victim.
#include "invariants/invariant.h"
#include "protocols/core/text.h"
#include "quic_facts.h"

namespace {

using invariants::Ruling;
using invariants::Story;

struct QuicAmplification {
  static Ruling On(core::NodeId node, const quic::SentUnvalidated& f) {
    if (f.sent <= 3 * f.received) return Ruling::Fine();
    return Ruling::Broken(core::Texts(node, " has sent ", f.sent,
                                      " bytes to an address it has not validated, and received ", f.received));
  }
};

void Accepted(Story& story) { story(0, quic::SentUnvalidated{3600, 1200}); }
void Rejected(Story& story) { story(0, quic::SentUnvalidated{3601, 1200}); }
REGISTER_INVARIANT("quic-amplification", QuicAmplification,
                   "before it has validated an address, a server sends at most three times what it received from there",
                   "RFC 9000, §8.1", quic::SentUnvalidated);

}  // namespace
