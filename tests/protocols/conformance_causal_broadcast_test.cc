// Conformance of causal broadcast, and of collectors over it.
#include <memory>

#include "gtest/gtest.h"
#include "protocols/convergence/multi_value.h"
#include "protocols/dissemination/causal_broadcast.h"
#include "protocols/machines/span_store.h"
#include "tests/protocols/conformance.h"

RUN_OF_PROGRAM(causal_broadcast::Node);
RUN_OF_PROGRAM(causal_broadcast::NodeOf<convergence::MultiValue>);
COLLECTORS_OF_PROGRAM(causal_broadcast::NodeOf<machines::SpanStore>);

namespace conformance {

template <>
struct Tightened<causal_broadcast::Config> {
  static void Apply(causal_broadcast::Config& config) { TightenReplica(config); }
};

namespace {

struct CausalBroadcastWithClients : WithoutAgreement<causal_broadcast::Node> {};
struct CausalBroadcastWithSiblings : WithoutAgreement<causal_broadcast::NodeOf<convergence::MultiValue>> {};
struct CollectorsOverCausalBroadcast : Collectors<causal_broadcast::NodeOf<machines::SpanStore>> {};

using CausalBroadcastCases =
    testing::Types<CausalBroadcastWithClients, CausalBroadcastWithSiblings, CollectorsOverCausalBroadcast>;
INSTANTIATE_TYPED_TEST_SUITE_P(CausalBroadcast, Conformance, CausalBroadcastCases, CaseNames);

}  // namespace
}  // namespace conformance
