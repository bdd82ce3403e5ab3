// The interpreters of the protocols without consensus, and of NTP, two-phase commit and sagas.
#include "protocols/clocks/ntp.h"
#include "protocols/coordination/saga.h"
#include "protocols/coordination/two_phase_commit.h"
#include "protocols/dissemination/async_replication.h"
#include "protocols/dissemination/causal_broadcast.h"
#include "protocols/dissemination/gossip.h"
#include "protocols/dissemination/virtual_synchrony.h"
#include "tests/harness/script.h"

void harness::internal::AddOthers(InterpreterMap& map) {
  map["async_replication"] = MakeScript<async_replication::Node>;
  map["causal_broadcast"] = MakeScript<causal_broadcast::Node>;
  map["gossip"] = MakeScript<gossip::Node>;
  map["ntp"] = MakeScript<ntp::Node>;
  map["saga"] = MakeScript<saga::Node>;
  map["two_phase_commit"] = MakeScript<two_phase_commit::Node>;
  map["virtual_synchrony"] = MakeScript<virtual_synchrony::Node>;
}
