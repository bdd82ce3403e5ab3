// Runs the conformance suite on the ledger.
#include "ledger.h"
#include "tools/conformance/suite.h"

RUN_OF_PROGRAM(ledger::Node);  // already compiled in ledger.cc
FAULTLINE_CONFORMANCE(Ledger, conformance::WithClients<ledger::Node>)
