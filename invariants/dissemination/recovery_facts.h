// `check` announces these around the first step after each restart of a real node, whose journal may have been replaced
// meanwhile. The simulator does not: it knows what each disk kept.
#pragma once

namespace facts {

struct RecoveryBegan {};
struct RecoveryEnded {};

}  // namespace facts
