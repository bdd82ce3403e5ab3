// Facts of a backend that runs no protocol.
#pragma once

namespace facts {

// All nodes of the cluster write to one store outside the simulation. It survives their crashes and ignores duplicates,
// so SpanStored may repeat and counts for every node. Announced at each start.
struct StoreShared {};

}  // namespace facts
