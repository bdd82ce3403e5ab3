// Conformance of virtual synchrony, and of collectors over it.
#include <memory>

#include "gtest/gtest.h"
#include "protocols/dissemination/virtual_synchrony.h"
#include "protocols/machines/span_store.h"
#include "tests/protocols/conformance.h"

RUN_OF_PROGRAM(virtual_synchrony::Node);
COLLECTORS_OF_PROGRAM(virtual_synchrony::NodeOf<machines::SpanStore>);

namespace conformance {

template <>
struct Tightened<virtual_synchrony::Config> {
  static void Apply(virtual_synchrony::Config& config) {
    TightenReplica(config);
    config.silence = 4;
  }
};

namespace {

struct VirtualSynchronyWithClients : WithoutAgreement<virtual_synchrony::Node> {};
struct CollectorsOverVirtualSynchrony : Collectors<virtual_synchrony::NodeOf<machines::SpanStore>> {};

using VirtualSynchronyCases = testing::Types<VirtualSynchronyWithClients, CollectorsOverVirtualSynchrony>;
INSTANTIATE_TYPED_TEST_SUITE_P(VirtualSynchrony, Conformance, VirtualSynchronyCases, CaseNames);

}  // namespace
}  // namespace conformance
