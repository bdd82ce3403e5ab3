// Statement: one fact as a program states it, in a line of JSON or in a line of its log.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "protocols/core/facts/member_facts.h"
#include "protocols/core/fingerprint.h"
#include "sim/programs/facts.h"

namespace tools::programs {

using sim::programs::FactKind;

struct Statement {
  FactKind kind{};
  bool is_logged = false;  // so it may not be on disk yet
  std::optional<std::uint64_t> term{}, next{}, at_ms{};
  std::uint64_t index = 0;  // also `from`
  std::uint64_t incarnation = 0;
  std::optional<std::string> name{};  // `id`, `for`, `follower` or `member`, as the program calls that node
  std::optional<core::Fingerprint> digest{};
  facts::MemberStatus status{};
  bool is_hidden = false;

  core::NodeId other{};  // the node with that name, or else the one that speaks; the reader leaves it unset
};

// `object` is valid JSON. An error says what is malformed. Its code is kOutOfRange for a number that no log can have.
absl::StatusOr<Statement> ReadStatement(std::string_view object);
// Unset: the line does not match.
std::optional<absl::StatusOr<Statement>> ReadStatement(const sim::programs::LoggedFact& logged, std::string_view line);

// Thrown for a statement that cannot be true together with earlier ones. A bug of the library may be the reason.
struct Contradiction {
  std::string why;
  const char* kind;  // for facts::FactImpossible
};
// Thrown for a statement that cannot be judged, since the adapter or a pattern has not kept the rules of the format.
struct Misuse {
  std::string why;
};

}  // namespace tools::programs
