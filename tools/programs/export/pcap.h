// Pcap: simulated packets as real IPv4 packets, in the format of pcap-savefile(5).
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "protocols/core/types.h"
#include "sim/programs/packet.h"

namespace tools::programs {

class Pcap {
 public:
  // The file ends before the first packet that would make it longer than this.
  explicit Pcap(std::size_t most_bytes);

  // `time` counts from 1970.
  void Add(core::Duration time, const sim::programs::Packet& packet);

  [[nodiscard]] const std::string& bytes() const { return bytes_; }
  [[nodiscard]] std::uint64_t packets() const { return packets_; }
  [[nodiscard]] std::uint64_t left_out() const { return left_out_; }

 private:
  std::size_t most_bytes_;
  std::string bytes_;
  std::uint64_t packets_ = 0;
  std::uint64_t left_out_ = 0;
};

}  // namespace tools::programs
