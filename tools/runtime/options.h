// A server's command line.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "protocols/core/params.h"
#include "tools/runtime/identity.h"
#include "tools/runtime/limits.h"

namespace tools::runtime {

struct Address {
  std::string host;
  std::uint16_t port{};

  bool operator==(const Address&) const = default;
  [[nodiscard]] std::string Text() const {
    return (host.find(':') == std::string::npos ? host : "[" + host + "]") + ":" + std::to_string(port);
  }
};

inline constexpr const char* kLoopback = "127.0.0.1";

struct Options {
  Identity identity{"faultline", "", "", 1, 0};
  std::filesystem::path data;
  Address listen;
  std::vector<Address> peers;  // of all nodes, including this one; empty: there are no others
  std::vector<core::Parameter> parameters;
  std::uint32_t quota_mib = 256;
  std::uint32_t max_body_mib = limits::kDefaultBodyMiB;
  bool changes_parameters = false;
  bool logs_facts = false;
  bool local = false;  // run all nodes on this machine
};

}  // namespace tools::runtime
