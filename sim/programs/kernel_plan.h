// KernelPlan: the limits of a simulated kernel, and its choices where Linux promises nothing.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

#include "sim/model/distribution.h"
#include "sim/programs/packet.h"

namespace sim::programs {

// The possible losses in a power failure; see files/disk.h. Each model allows all that the earlier ones do.
enum class DiskModel : std::uint8_t { kOrdered, kExt4, kXfs, kPosix };
inline constexpr std::array<std::string_view, 4> kDiskModelNames{"ordered", "ext4", "xfs", "posix"};

// A seed file names the edition of its kernel, since a program takes another course if it finds a new facility.
inline constexpr std::uint32_t kKernelEdition = 6;

struct KernelPlan {
  DiskModel file_system = DiskModel::kExt4;
  bool sorts_listings = false;
  Ratio tcp_splits{};         // the chance that a segment ends at a drawn byte
  std::uint32_t members = 0;  // only segments to these nodes are split, since the others are not under test
  std::uint64_t disk_bytes = std::uint64_t{4} << 30;  // also of the folders in memory
  std::uint32_t mapped_files = 1024;
  std::uint32_t edition = kKernelEdition;

  Ip first_ip = kFirstIp;

  [[nodiscard]] bool is_first_edition() const { return edition == 1; }
  // Earlier editions give "/dev/fd/0" as AT_EXECFN, and lack /proc/PID/auxv.
  [[nodiscard]] bool has_true_auxiliary_vector() const { return edition >= 3; }
  // With `traces`, a program's name is a host name.
  [[nodiscard]] bool names_programs() const { return edition >= 3; }
  // Earlier editions show the real processor, and let the real kernel load programs and place their mappings.
  [[nodiscard]] bool is_portable() const { return edition >= 4; }
  // Earlier editions ignore an image's users and stop signal, JUnit files and OTEL_EXPORTER_OTLP_TRACES_PROTOCOL.
  // Their clients keep fewer keys for the final reads, and their backend's errors of gRPC are shorter.
  [[nodiscard]] bool is_fifth_or_later() const { return edition >= 5; }
  // In earlier editions, the vDSO lacks the raw clock, and the unchanged files of a test's checkout have no blocks.
  // They also keep the rules of 0.4.0 for final reads, `run.core`, the names of JUnit's tests, and facts.
  [[nodiscard]] bool is_sixth_or_later() const { return edition >= 6; }
};

// The kernel of commit 92c520c9.
inline constexpr KernelPlan kFirstKernel{DiskModel::kOrdered, true, {}, 0, std::uint64_t{1} << 30, 64, 1};

}  // namespace sim::programs
