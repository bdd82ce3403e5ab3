// The nodes of faultline-node. Each protocol is compiled in a file of its own, which offers.cc.in generates.
#pragma once

#include <vector>

#include "tools/runtime/service.h"

namespace tools::runtime {

void OfferRaft(std::vector<Offer>& offers);
void OfferMultiPaxos(std::vector<Offer>& offers);
void OfferZab(std::vector<Offer>& offers);
void OfferGossip(std::vector<Offer>& offers);
void OfferCausalBroadcast(std::vector<Offer>& offers);

}  // namespace tools::runtime
