// Conformance of gossip, and of collectors over it.
#include <memory>

#include "gtest/gtest.h"
#include "protocols/convergence/multi_value.h"
#include "protocols/dissemination/gossip.h"
#include "protocols/machines/span_store.h"
#include "tests/protocols/conformance.h"

RUN_OF_PROGRAM(gossip::Node);
RUN_OF_PROGRAM(gossip::NodeOf<convergence::MultiValue>);
COLLECTORS_OF_PROGRAM(gossip::NodeOf<machines::SpanStore>);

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

using GossipCases = testing::Types<GossipWithClients, GossipWithSiblings, CollectorsOverGossip>;
INSTANTIATE_TYPED_TEST_SUITE_P(Gossip, Conformance, GossipCases, CaseNames);

}  // namespace
}  // namespace conformance
