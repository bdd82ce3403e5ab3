// Conformance of causal broadcast, and of collectors over it.
#include <memory>

#include "gtest/gtest.h"
#include "protocols/convergence/multi_value.h"
#include "protocols/dissemination/causal_broadcast.h"
#include "protocols/machines/span_store.h"
#include "tests/protocols/conformance.h"

RUN_OF_PROGRAM(causal_broadcast::Node);
RUN_OF_PROGRAM(causal_broadcast::NodeOf<convergence::MultiValue>);
RUN_OF_PROGRAM(collector::NodeOf<causal_broadcast::NodeOf<machines::SpanStore>>);

// storm_test.cc uses these instantiations too.
template struct harness::Stage<causal_broadcast::Node>;
template struct harness::Stage<causal_broadcast::NodeOf<convergence::MultiValue>>;

namespace conformance {

template <>
struct Tightened<causal_broadcast::Config> {
  static void Apply(causal_broadcast::Config& config) { TightenReplica(config); }
};

namespace {

struct CausalBroadcastWithClients : WithoutAgreement<causal_broadcast::Node> {};
struct CausalBroadcastWithSiblings : WithoutAgreement<causal_broadcast::NodeOf<convergence::MultiValue>> {};
struct CollectorsOverCausalBroadcast : Collectors<causal_broadcast::NodeOf<machines::SpanStore>> {};

using Cases = testing::Types<CausalBroadcastWithClients, CausalBroadcastWithSiblings, CollectorsOverCausalBroadcast>;
INSTANTIATE_TYPED_TEST_SUITE_P(CausalBroadcast, Conformance, Cases, CaseNames);

}  // namespace
}  // namespace conformance
