// The subjects of this folder that nothing but the table of calls refers to.
#pragma once

#include "sim/programs/kernel/call.h"

namespace sim::programs {

void AddClockCalls(CallTable& table);
void AddDescriptorCalls(CallTable& table);
void AddEpollCalls(CallTable& table);
void AddEventCounterCalls(CallTable& table);
void AddMappingCalls(CallTable& table);
void AddPollCalls(CallTable& table);
void AddSignalCalls(CallTable& table);
void AddSystemCalls(CallTable& table);

template <Result kResult>
Result AlwaysReturns(Call& /*call*/) {
  return kResult;
}

}  // namespace sim::programs
