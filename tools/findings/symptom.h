// Symptom: groups the violations of programs. Shrinking one takes minutes, so a campaign shrinks one of each group.
//
// A crash has its message. All wrong reads look alike, so their circumstances tell them apart.
#pragma once

#include <string>

#include "scenarios/format/seed_file.h"

namespace tools {

// "etcd: wrong read in one node after a kill". The file must record a violation.
// Empty for a protocol, unless it has crashed.
std::string SymptomOf(const scenarios::SeedFile& file);

}  // namespace tools
