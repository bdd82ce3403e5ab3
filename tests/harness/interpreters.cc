// Separate from the other conversation code, so that a mutant does not link the unmodified protocol from here.
#include "protocols/clocks/ntp.h"
#include "protocols/consensus/multi_paxos.h"
#include "protocols/consensus/raft.h"
#include "protocols/consensus/zab.h"
#include "protocols/coordination/saga.h"
#include "protocols/coordination/two_phase_commit.h"
#include "protocols/dissemination/async_replication.h"
#include "protocols/dissemination/causal_broadcast.h"
#include "protocols/dissemination/gossip.h"
#include "protocols/dissemination/virtual_synchrony.h"
#include "tests/harness/script.h"
#include "tools/conformance/run.h"

RUN_OF_PROGRAM(async_replication::Node);
RUN_OF_PROGRAM(causal_broadcast::Node);
RUN_OF_PROGRAM(gossip::Node);
RUN_OF_PROGRAM(multi_paxos::Node);
RUN_OF_PROGRAM(ntp::Node);
RUN_OF_PROGRAM(raft::Node);
RUN_OF_PROGRAM(saga::Node);
RUN_OF_PROGRAM(two_phase_commit::Node);
RUN_OF_PROGRAM(virtual_synchrony::Node);
RUN_OF_PROGRAM(zab::Node);

namespace harness {

const InterpreterMap& Interpreters() {
  static const InterpreterMap kInterpreters{
      {"async_replication", MakeScript<async_replication::Node>},
      {"causal_broadcast", MakeScript<causal_broadcast::Node>},
      {"gossip", MakeScript<gossip::Node>},
      {"multi_paxos", MakeScript<multi_paxos::Node>},
      {"ntp", MakeScript<ntp::Node>},
      {"raft", MakeScript<raft::Node>},
      {"saga", MakeScript<saga::Node>},
      {"two_phase_commit", MakeScript<two_phase_commit::Node>},
      {"virtual_synchrony", MakeScript<virtual_synchrony::Node>},
      {"zab", MakeScript<zab::Node>},
  };
  return kInterpreters;
}

}  // namespace harness
