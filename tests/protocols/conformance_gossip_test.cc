// Conformance of gossip, and of collectors over it.
#include <memory>

#include "gtest/gtest.h"
#include "protocols/convergence/multi_value.h"
#include "protocols/dissemination/gossip.h"
#include "protocols/machines/span_store.h"
#include "tests/protocols/conformance.h"

RUN_OF_PROGRAM(gossip::Node);
RUN_OF_PROGRAM(gossip::NodeOf<convergence::MultiValue>);
RUN_OF_PROGRAM(collector::NodeOf<gossip::NodeOf<machines::SpanStore>>);

// storm_test.cc uses these instantiations too.
template struct harness::Stage<gossip::Node>;
template struct harness::Stage<gossip::NodeOf<convergence::MultiValue>>;

namespace conformance {

template <>
struct Tightened<gossip::Config> {
  static void Apply(gossip::Config& config) {
    TightenReplica(config);
    config.digest_above = 2;
  }
};

namespace {

struct GossipWithClients : WithoutAgreement<gossip::Node> {};
struct GossipWithSiblings : WithoutAgreement<gossip::NodeOf<convergence::MultiValue>> {};
struct CollectorsOverGossip : Collectors<gossip::NodeOf<machines::SpanStore>> {};

using Cases = testing::Types<GossipWithClients, GossipWithSiblings, CollectorsOverGossip>;
INSTANTIATE_TYPED_TEST_SUITE_P(Gossip, Conformance, Cases, CaseNames);

}  // namespace
}  // namespace conformance
