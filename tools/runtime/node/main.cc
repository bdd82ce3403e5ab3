// faultline-node: runs the shipped protocols on real sockets and disks.
#include <vector>

#include "tools/runtime/node/offers.h"

int main(int argc, char** argv) {
  std::vector<tools::runtime::Offer> offers;
  tools::runtime::OfferRaft(offers);
  tools::runtime::OfferMultiPaxos(offers);
  tools::runtime::OfferZab(offers);
  tools::runtime::OfferGossip(offers);
  tools::runtime::OfferCausalBroadcast(offers);
  return tools::runtime::Main(argc, argv, offers);
}
