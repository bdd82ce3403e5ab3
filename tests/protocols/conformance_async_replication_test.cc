// Conformance of asynchronous replication, and of collectors over it.
#include <memory>

#include "gtest/gtest.h"
#include "protocols/dissemination/async_replication.h"
#include "protocols/machines/span_store.h"
#include "tests/protocols/conformance.h"

RUN_OF_PROGRAM(async_replication::Node);
COLLECTORS_OF_PROGRAM(async_replication::NodeOf<machines::SpanStore>);

namespace conformance {

template <>
struct Tightened<async_replication::Config> {
  static void Apply(async_replication::Config& config) {
    TightenReplica(config);
    config.digest_above = 2;
  }
};

namespace {

struct AsyncReplicationWithClients : WithoutAgreement<async_replication::Node> {};
struct CollectorsOverAsyncReplication : Collectors<async_replication::NodeOf<machines::SpanStore>> {};

using AsyncReplicationCases = testing::Types<AsyncReplicationWithClients, CollectorsOverAsyncReplication>;
INSTANTIATE_TYPED_TEST_SUITE_P(AsyncReplication, Conformance, AsyncReplicationCases, CaseNames);

}  // namespace
}  // namespace conformance
