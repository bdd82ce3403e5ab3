// Registers the library with the command line.
#include "ngtcp2.h"

#include "tools/bind.h"

namespace {
const tools::NodeBinding<ngtcp2::Node> kBinding("ngtcp2", "the QUIC library ngtcp2, unmodified: an echo over streams");
}
