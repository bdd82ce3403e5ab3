#include "sim/observers/causes.h"

#include <span>

#include "protocols/core/check.h"
#include "sim/observers/causality.h"

namespace sim {

void CauseRecorder::Sent(std::size_t kind, std::uint32_t slot, std::uint64_t event) {
  std::vector<std::uint64_t>& senders = senders_[kind];
  if (senders.size() <= slot) senders.resize(slot + 1);
  senders[slot] = event;
}

void CauseRecorder::Delivered(std::size_t kind, std::uint32_t slot) {
  sent_by_ = slot < senders_[kind].size() ? senders_[kind][slot] : 0;
}

void CauseRecorder::Happened(std::uint64_t event, core::Duration time, std::vector<std::uint32_t> places) {
  CHECK(event == causes_.size() + 1);
  causes_.push_back({time, std::move(places), std::exchange(sent_by_, 0)});
}

std::vector<std::uint64_t> CausalPast(const std::vector<Cause>& causes, std::uint64_t last) {
  if (last == 0 || last > causes.size()) return {};
  return Causality(std::span(causes).first(last)).PastOf({&last, 1});
}

}  // namespace sim
