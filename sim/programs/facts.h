// The facts that a program may announce about its protocol, in format 1 (docs/servers/facts.md).
#pragma once

#include <algorithm>
#include <array>
#include <bitset>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "protocols/core/types.h"
#include "sim/faults/captures.h"

namespace sim::programs {

inline constexpr std::uint64_t kFactFormat = 1;
// A node that runs, and whose disk is idle, must begin to save the entries that it has committed within this time.
inline constexpr core::Duration kTimeToSave = std::chrono::seconds(4);

enum class FactKind : std::uint8_t {
  kId,
  kTerm,
  kVote,
  kLeader,
  kAppend,
  kTruncate,
  kSnapshot,
  kRecovered,
  kCommit,
  kApply,
  kMatch,
  kCompact,
  kIncarnation,
  kMember,
  kAccuse,
  kDeclare,
  kAnswered,
};

struct FactForm {
  std::string_view name;
  std::array<std::string_view, 3> required{};  // fields
  std::array<std::string_view, 2> optional{};
  std::array<std::string_view, 2> needs{};  // facts without which no invariant could judge this one
  std::string_view comes_with{};            // a scenario declares that fact in place of this one

  [[nodiscard]] bool Has(std::string_view field) const {
    return !field.empty() && std::ranges::count(required, field) + std::ranges::count(optional, field) > 0;
  }
};

// By FactKind.
inline constexpr auto kFactForms = std::to_array<FactForm>({
    {"id", {"id"}},
    {"term", {"term"}},
    {"vote", {"term"}, {"for"}},
    {"leader", {}, {"term"}},
    {"append", {"index", "term", "digest"}, {"hidden"}, {"term"}},
    {"truncate", {"from"}, {}, {}, "append"},
    {"snapshot", {"index", "term"}, {}, {}, "append"},
    {"recovered", {}, {}, {}, "append"},
    {"commit", {"index"}, {}, {"append", "leader"}},
    {"apply", {"index"}, {"term", "digest"}, {"append", "leader"}},
    {"match", {"follower", "index"}, {"next"}, {"commit"}},
    {"compact", {"index"}, {}, {}, "append"},
    {"incarnation", {"incarnation"}, {}, {"member"}},
    {"member", {"member", "incarnation", "status"}, {"at_ms"}, {"incarnation"}},
    {"accuse", {"member"}, {}, {"member", "declare"}},
    {"declare", {"member"}, {"at_ms"}, {"member", "accuse"}},
    {"answered", {"member"}, {}, {"member"}},
});

constexpr const FactForm& FormOf(FactKind kind) { return kFactForms[static_cast<std::size_t>(kind)]; }

inline std::optional<FactKind> FactNamed(std::string_view name) {
  const auto* const form = std::ranges::find(kFactForms, name, &FactForm::name);
  if (form == kFactForms.end()) return std::nullopt;
  return static_cast<FactKind>(form - kFactForms.begin());
}

// All other fields but `hidden` are text.
inline bool IsNumberField(std::string_view field) {
  constexpr auto kNumbers = std::to_array<std::string_view>({"term", "index", "from", "next", "incarnation", "at_ms"});
  return std::ranges::count(kNumbers, field) > 0;
}

class FactKinds {
 public:
  void Add(FactKind kind) { bits_.set(static_cast<std::size_t>(kind)); }
  [[nodiscard]] bool Has(FactKind kind) const { return bits_.test(static_cast<std::size_t>(kind)); }

 private:
  std::bitset<kFactForms.size()> bits_;
};

struct LoggedFact {
  FactKind kind{};
  CapturePattern pattern;
};

struct FactsPlan {
  std::uint32_t first = 0;  // the members that run the program
  std::uint32_t nodes = 0;
  FactKinds written{};  // as lines of JSON
  FactKinds all{};      // also those of `logged`
  std::vector<LoggedFact> logged{};
  core::Duration min_suspicion{};
  bool next_above_match = false;
  bool saves_before_commit = false;

  [[nodiscard]] bool Covers(std::uint32_t node) const { return node - first < nodes; }
};

}  // namespace sim::programs
