// The wrapper of ngtcp2 takes the conformance suite, and its invariants judge their own stories.
#include "invariants/examples.h"
#include "tests/example_ngtcp2/ngtcp2.h"
#include "tools/conformance/suite.h"

RUN_OF_PROGRAM(ngtcp2::Node);
FAULTLINE_CONFORMANCE(Wrapper, conformance::WithClients<ngtcp2::Node>)

TEST(Quic, EachInvariantAcceptsItsGoodStoryAndRejectsItsBadOne) {
  EXPECT_NE(invariants::Find("quic-streams"), nullptr);
  EXPECT_EQ(invariants::MisjudgedExamples(), std::vector<std::string>{});
}
