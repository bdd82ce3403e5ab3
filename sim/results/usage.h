// Usage: which types of a protocol's messages, timers and records a run has used. A campaign names those that none of
// its runs used, since a full score says nothing of their handlers.
//
// A message counts once a node has handled it, a timer once it has fired, and a record once a node has written it.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <type_traits>
#include <variant>
#include <vector>

#include "protocols/core/text.h"

namespace sim {

struct ProtocolPart {
  enum class Kind : std::uint8_t { kMessage, kTimer, kRecord };
  static constexpr std::array<std::string_view, 3> kKindNames{"message", "timer", "record"};

  Kind kind{};
  std::string_view name;  // has static storage
  bool is_used = false;
};

class Usage {
 public:
  // `value` is a variant or an enumerator. Any other type has no parts to tell apart.
  template <class T>
  void Note(ProtocolPart::Kind kind, const T& value) {
    std::size_t index = 0;
    if constexpr (core::VariantLike<T>) index = value.index();
    if constexpr (std::is_enum_v<T>) index = static_cast<std::size_t>(value);
    used_[static_cast<std::size_t>(kind)] |= std::uint64_t{1} << std::min(index, kMostParts);
  }

  template <class Protocol>
  [[nodiscard]] std::vector<ProtocolPart> PartsOf() const {
    using Kind = ProtocolPart::Kind;
    std::vector<ProtocolPart> parts;
    List(Kind::kMessage, NamesOf<typename Protocol::Message>(), parts);
    List(Kind::kTimer, NamesOf<typename Protocol::Timer>(), parts);
    List(Kind::kRecord, NamesOf<typename Protocol::Record>(), parts);
    return parts;
  }

 private:
  static constexpr std::size_t kMostParts = 63;  // of a kind; further ones share the last bit, and are not listed

  template <class T>
  static std::span<const std::string_view> NamesOf() {
    if constexpr (core::VariantLike<T>) return core::kTypeNames<T>;
    if constexpr (std::is_enum_v<T>) return core::internal::kNamesOf<T>;
    return {};
  }
  [[gnu::noinline]] void List(ProtocolPart::Kind kind, std::span<const std::string_view> names,
                              std::vector<ProtocolPart>& parts) const {
    for (std::size_t index = 0; index < std::min(names.size(), kMostParts); ++index) {
      if (!names[index].empty() && names[index] != "None")
        parts.push_back({kind, names[index], (used_[static_cast<std::size_t>(kind)] >> index & 1) != 0});
    }
  }

  std::array<std::uint64_t, ProtocolPart::kKindNames.size()> used_{};
};

}  // namespace sim
