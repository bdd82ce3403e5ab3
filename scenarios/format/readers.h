// Reads the block `traces.readers`.
#pragma once

#include "scenarios/format/field_reader.h"
#include "scenarios/scenario.pb.h"
#include "sim/plan.h"

namespace scenarios {

sim::ReadersPlan ReadReaders(const faultline::scenarios::Readers& from, bool asks_programs, FieldReader& reader);

}  // namespace scenarios
