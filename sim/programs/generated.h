// The data that tracer/build_time/generate.cc writes during the build.
#pragma once

#include <array>
#include <string_view>

namespace sim::programs {

extern const std::string_view kVdsoImage;
extern const std::string_view kSeccompFilter;          // an array of struct sock_filter
extern const std::array<const char*, 512> kCallNames;  // empty: libseccomp does not know the number

extern const std::string_view kSeccompFilterOfFixedLayout;

// For a process with the simulator inside. It may use only this descriptor, which is its /proc/self/mem.
extern const std::string_view kSeccompFilterInside;
inline constexpr int kDescriptorOfMemory = 0;

// The filter of the fixed layout stops the mappings of at least this size.
inline constexpr std::size_t kHugePageBytes = std::size_t{2} << 20;

}  // namespace sim::programs
