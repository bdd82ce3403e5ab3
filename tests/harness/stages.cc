// The world that most tests of the simulator step through.
#include "protocols/consensus/raft.h"
#include "tools/conformance/witness.h"

template struct harness::Stage<raft::Node>;
