// The processor that all programs see: one core of the level x86-64-v3 with AES, described as Intel's Haswell.
//
// It has no source of randomness, no transactions and no AVX-512. The fields are those of Intel's Software Developer's
// Manual, volume 2A, "CPUID". Stored seed files depend on every answer.
#pragma once

#include <array>
#include <cstdint>

namespace sim::programs {

using CpuidAnswer = std::array<std::uint32_t, 4>;  // eax, ebx, ecx, edx

inline constexpr std::uint32_t kFixedStateComponents = 7;  // the answer of xgetbv: x87, SSE and AVX

// The leaves whose bits promise instructions. A program must not be promised one that the real processor lacks.
inline constexpr std::array<std::uint32_t, 3> kLeavesOfFeatures{1, 7, 0x8000'0001};

CpuidAnswer FixedCpuid(std::uint32_t leaf, std::uint32_t subleaf);
// The answer for one of kLeavesOfFeatures, without the features that the real answer lacks.
CpuidAnswer PossibleFeatures(std::uint32_t leaf, const CpuidAnswer& real);

}  // namespace sim::programs
