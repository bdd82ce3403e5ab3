// Smaller versions of a seed file's collector tiers and generated traces, as candidates for the shrinker.
//
// A tier's fields are not reset one by one. Without `fsync` or `late_spans`, for example, correct code would violate
// the same invariant as the bug. So candidates only omit parts on which no promise depends, or wait less.
#pragma once

#include <cstddef>
#include <vector>

#include "tools/findings/shrinking/reduce.h"

namespace scenarios {

bool HasProcessor(const faultline::scenarios::Tier& tier);

// The tiers' nodes, processors, policies and exporters, and the generated services.
std::size_t CountTierParts(const SeedFile& file);

// Each candidate lacks a tier, some of its nodes, one processor, policy or option, or the backend's protocol, or has
// shorter waits.
std::vector<SeedFile> WithSimplerTiers(const SeedFile& file);

// Each candidate has fewer services, or smaller call trees.
std::vector<SeedFile> WithFewerSpans(const SeedFile& file);

}  // namespace scenarios
