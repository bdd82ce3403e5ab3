// Sites: the instructions of a program that the tracer replaces, so that they stop their thread.
//
// Their bytes also occur inside other instructions, and in tables between functions. For example, B8 0F A2 00 00 has
// the bytes of cpuid, but is `mov $0xA20F, %eax`. So a decoder begins some way before each candidate, and has found the
// true boundaries by the time that it arrives (Linn and Debray, CCS 2003, §3.1). Tables soon decode to something that
// no compiler emits, so a site must also lie in a long run of usual instructions.
#pragma once

#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

namespace sim::programs {

enum class SiteKind : std::uint8_t {
  kEmulated,  // cpuid, xgetbv and pause
  kLock,      // see lock_sites.h
};

using Sites = std::vector<std::uint64_t>;  // offsets, in rising order

Sites FindEmulated(std::string_view code);
// The candidates at which an instruction begins.
Sites InstructionsAmong(Sites candidates, std::string_view code);

// The sites in a real ELF file. Each file is searched only once.
std::shared_ptr<const Sites> SitesOf(int descriptor, SiteKind kind);

}  // namespace sim::programs
