// Runs the conformance suite on the wrapper of ngtcp2, and tests its invariants on their registered examples.
#include "docs/examples/ngtcp2/ngtcp2.h"
#include "invariants/examples.h"
#include "tools/conformance/suite.h"

RUN_OF_PROGRAM(ngtcp2::Node);
FAULTLINE_CONFORMANCE(Wrapper, conformance::WithClients<ngtcp2::Node>)

TEST(Quic, EachInvariantAcceptsItsGoodExampleAndRejectsItsBadOne) {
  EXPECT_NE(invariants::Find("quic-streams"), nullptr);
  EXPECT_EQ(invariants::MisjudgedExamples(), std::vector<std::string>{});
}
