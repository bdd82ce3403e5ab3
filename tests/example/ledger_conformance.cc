// The conformance suite, over the ledger.
#include "ledger.h"
#include "tools/conformance/suite.h"

RUN_OF_PROGRAM(ledger::Node);  // ledger.cc has compiled it
FAULTLINE_CONFORMANCE(Ledger, conformance::WithClients<ledger::Node>)
