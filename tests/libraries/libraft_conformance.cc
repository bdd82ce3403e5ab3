// Runs the conformance suite on the wrapper of libraft, with the corrected library.
#include "docs/examples/libraft/libraft.h"
#include "tools/conformance/suite.h"

RUN_OF_PROGRAM(libraft::Node);

// The runs include membership changes, leadership transfers, and snapshots that some follower needs.
struct Libraft : conformance::WithClients<libraft::Node> {
  static conformance::Experiment<Node> Prepare(std::uint32_t members) {
    conformance::Experiment<Node> experiment = WithClients::Prepare(members);
    experiment.config.least_voters = 3;
    sim::Plan plan = *experiment.plan;
    plan.electorate = experiment.config.Electorate();
    plan.workload.mix.changes = plan.workload.mix.transfers = {20'000'000};
    experiment.plan = std::make_shared<sim::Plan>(plan);
    return experiment;
  }
};
FAULTLINE_CONFORMANCE(Wrapper, Libraft)
