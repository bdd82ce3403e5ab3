// Placeholders: the parts of a program's command, environment and files that differ between nodes.
//
//   {{name}} {{number}} {{address}}      this node: n0, 1, 127.0.1.1
//   {{folder}} {{scenario}} {{backend}}  two folders, and the address that receives spans
//   {{n2.address}} {{redis.name}}        another node, or the first node of a program
//   {{each peers ","}}...{{end}}         once for each node of a set, which is "this node" inside
//   {{"{{"}} {{bytes 00ff}}              literal text and literal bytes
//   {{newest /opt/db/*/bin/server}}      the folder of that file in the highest version: /opt/db/17/bin
//   {{snapshot_count}}                   a variable of the program
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "protocols/core/params.h"
#include "sim/programs/plan.h"

namespace scenarios {

inline constexpr std::array kPlaceholderWords{"name",    "number", "address", "folder", "scenario",
                                              "backend", "each",   "end",     "bytes"};

// The node for which a text is expanded.
struct Viewpoint {
  std::span<const sim::programs::GroupPlan> groups;
  std::uint32_t members = 0;
  std::uint32_t node = 0;  // faultline's own server and the clients follow the members
  sim::programs::OwnServer own_server{};
  std::vector<core::Parameter> variables{};
  sim::programs::Ip first_ip = sim::programs::kFirstIp;
  std::shared_ptr<const sim::programs::Root> root{};  // null: this machine's

  [[nodiscard]] std::uint32_t first_client() const {
    return members + (own_server != sim::programs::OwnServer::kNone ? 1 : 0);
  }
};

// "n2", "c0".
std::string HostName(const Viewpoint& viewpoint);

// An error in a text of several lines names the line. A result above `most_bytes` is an error.
absl::StatusOr<std::string> ExpandPlaceholders(std::string_view text, const Viewpoint& viewpoint,
                                               std::size_t most_bytes);

// Whether a scenario may hold this as a file's `text`: UTF-8, with tabs and line ends as its only control characters.
bool IsFileText(std::string_view text);
// A file text that expands as `text` does.
std::string AsFileText(std::string_view text);
// A file text that expands to `bytes`.
std::string AsLiteralText(std::string_view bytes);

}  // namespace scenarios
