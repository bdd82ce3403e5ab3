// The interpreters of the consensus protocols. They are separate from the others, as each takes half a minute to
// compile.
#include "protocols/consensus/multi_paxos.h"
#include "protocols/consensus/raft.h"
#include "protocols/consensus/zab.h"
#include "tests/harness/script.h"

void harness::internal::AddConsensus(InterpreterMap& map) {
  map["multi_paxos"] = MakeScript<multi_paxos::Node>;
  map["raft"] = MakeScript<raft::Node>;
  map["zab"] = MakeScript<zab::Node>;
}
