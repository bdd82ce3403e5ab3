#include "sim/programs/tracer/fixed_processor.h"

#include <cpuid.h>

#include <cstring>

namespace sim::programs {
namespace {

constexpr std::uint32_t kExtended = 0x8000'0000;
constexpr std::uint32_t kCacheLineBytes = 64;

// XSAVE writes all that the real processor has and the program's mask selects. This is enough with AMX.
constexpr std::uint32_t kSavedStateBytes = 11'008;

constexpr CpuidAnswer CacheOf(std::uint32_t type, std::uint32_t level, std::uint32_t ways, std::uint32_t kibibytes) {
  constexpr std::uint32_t kInitialisesItself = 1 << 8;
  return {type | level << 5 | kInitialisesItself, (ways - 1) << 22 | (kCacheLineBytes - 1),
          kibibytes * 1024 / ways / kCacheLineBytes - 1, 0};
}

CpuidAnswer PartOfBrand(std::uint32_t part) {
  constexpr std::array<char, 3 * sizeof(CpuidAnswer)> kBrand{"simulated processor @ 1.00GHz"};
  CpuidAnswer answer{};
  std::memcpy(answer.data(), &kBrand[part * sizeof answer], sizeof answer);
  return answer;
}

}  // namespace

CpuidAnswer FixedCpuid(std::uint32_t leaf, std::uint32_t subleaf) {
  constexpr std::uint32_t kHaswell = 0x306C3, kOneCore = 1 << 16, kFpu = 1, kTsc = 1 << 4, kClflush = 1 << 19;
  constexpr std::uint32_t kSyscall = 1 << 11, kNoExecute = 1 << 20, kRdtscp = 1 << 27;
  constexpr std::uint32_t kData = 1, kInstructions = 2, kUnified = 3;
  constexpr std::array kCaches{CacheOf(kData, 1, 8, 32), CacheOf(kInstructions, 1, 8, 32), CacheOf(kUnified, 2, 8, 256),
                               CacheOf(kUnified, 3, 16, 8192)};
  switch (leaf) {
    case 0:
      return {0xD, signature_INTEL_ebx, signature_INTEL_ecx, signature_INTEL_edx};
    case 1:
      return {kHaswell, kOneCore | kCacheLineBytes / 8 << 8,
              bit_SSE3 | bit_PCLMUL | bit_SSSE3 | bit_FMA | bit_CMPXCHG16B | bit_SSE4_1 | bit_SSE4_2 | bit_MOVBE |
                  bit_POPCNT | bit_AES | bit_XSAVE | bit_OSXSAVE | bit_AVX | bit_F16C,
              kFpu | kTsc | bit_CMPXCHG8B | bit_CMOV | kClflush | bit_MMX | bit_FXSAVE | bit_SSE | bit_SSE2};
    case 2:  // its only descriptor refers to leaf 4
      return {0xFF01, 0, 0, 0};
    case 4:
      return subleaf < kCaches.size() ? kCaches[subleaf] : CpuidAnswer{};
    case 7:
      return subleaf == 0 ? CpuidAnswer{0, bit_BMI | bit_AVX2 | bit_BMI2, 0, 0} : CpuidAnswer{};
    case 0xB:  // one thread in the core, and one core in the package
      return subleaf < 2 ? CpuidAnswer{0, 1, (subleaf + 1) << 8 | subleaf, 0} : CpuidAnswer{0, 0, subleaf & 0xFF, 0};
    case 0xD:  // subleaf 2 has the size and the offset of AVX's state
      if (subleaf == 0) return {kFixedStateComponents, kSavedStateBytes, kSavedStateBytes, 0};
      return subleaf == 2 ? CpuidAnswer{256, 576, 0, 0} : CpuidAnswer{};
    case kExtended:
      return {kExtended + 8, 0, 0, 0};
    case kExtended + 1:
      return {0, 0, bit_LAHF_LM | bit_LZCNT, kSyscall | kNoExecute | kRdtscp | bit_LM};
    case kExtended + 2:
    case kExtended + 3:
    case kExtended + 4:
      return PartOfBrand(leaf - kExtended - 2);
    case kExtended + 6:  // the second cache again: 256 KiB, 8 ways
      return {0, 0, 256 << 16 | 6 << 12 | kCacheLineBytes, 0};
    case kExtended + 8:  // the bits of a virtual and of a physical address
      return {48 << 8 | 46, 0, 0, 0};
    default:
      return {};
  }
}

CpuidAnswer PossibleFeatures(std::uint32_t leaf, const CpuidAnswer& real) {
  CpuidAnswer answer = FixedCpuid(leaf, 0);
  for (std::size_t i = leaf == 1 ? 2 : 1; i < answer.size(); ++i) answer[i] &= real[i];
  return answer;
}

}  // namespace sim::programs
