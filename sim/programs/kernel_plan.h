// KernelPlan: the limits of a simulated kernel, and its choices where Linux promises nothing.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

#include "sim/model/distribution.h"
#include "sim/programs/packet.h"
#include "sim/programs/quirks.h"

namespace sim::programs {

// The possible losses in a power failure; see files/disk.h. Each model allows all that the earlier ones do.
enum class DiskModel : std::uint8_t { kOrdered, kExt4, kXfs, kPosix };
inline constexpr std::array<std::string_view, 4> kDiskModelNames{"ordered", "ext4", "xfs", "posix"};

struct KernelPlan {
  DiskModel file_system = DiskModel::kExt4;
  bool sorts_listings = false;
  Ratio tcp_splits{};         // the chance that a segment ends at a drawn byte
  std::uint32_t members = 0;  // only segments to these nodes are split, since the others are not under test
  std::uint64_t disk_bytes = std::uint64_t{4} << 30;  // also of the folders in memory
  std::uint32_t mapped_files = 1024;
  Ip first_ip = kFirstIp;
  Quirks quirks{};
};

// The defaults with Quirks::has_plain_defaults.
inline constexpr KernelPlan kPlainKernel{DiskModel::kOrdered, true, {}, 0, std::uint64_t{1} << 30, 64};

}  // namespace sim::programs
