// Registers the library with the command line.
#include "libraft.h"

#include "tools/bind.h"

namespace {
const tools::NodeBinding<libraft::Node> kBinding("libraft", "Canonical's C library for Raft, unmodified");
}
