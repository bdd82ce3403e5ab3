// Probes: the assertions, fault points and log of a node, which env.h offers as Sometimes, FaultPoint and Log.
//
// A name is a literal like "leader steps down"_name. It has a type of its own, so the program knows each name that a
// node's code uses before any of that code runs. A campaign can thus list an assertion that no run has reached, and a
// swarm can choose among the fault points.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace core {

// One name in the code of one type of node.
struct Probe {
  enum class Kind : std::uint8_t { kSometimes, kFaultPoint };

  Kind kind{};
  std::string_view name;
  std::uint32_t number = 0;  // differs between builds, and only serves as an index
};

// The driver's side.
class Probes {
 public:
  virtual void Sometimes(const Probe& probe, bool holds) const = 0;
  [[nodiscard]] virtual bool Takes(const Probe& point) const = 0;
  [[nodiscard]] virtual bool HasLog() const = 0;
  virtual void Log(std::string line) const = 0;

 protected:
  ~Probes() = default;
};

// The probes of one type of node, and of those within it. It is complete once `main` has begun.
class ProbeList {
 public:
  Probe Add(Probe::Kind kind, std::string_view name);
  void Include(const ProbeList& inner);

  // Sorted by name. Several types of nodes may have the same one.
  [[nodiscard]] std::vector<Probe> OfKind(Probe::Kind kind) const;

 private:
  std::vector<Probe> probes_;
  std::vector<const ProbeList*> inner_;
};

template <class N>
ProbeList& ProbesOf() {
  static ProbeList list;
  return list;
}

template <std::size_t kSize>
struct NameText {
  char letters[kSize]{};

  // NOLINTNEXTLINE(google-explicit-constructor): a literal becomes the argument of a template
  consteval NameText(const char (&text)[kSize]) { std::copy_n(text, kSize, letters); }
};
template <NameText kText>
struct ProbeName {
  static constexpr std::string_view kValue{kText.letters, sizeof(kText.letters) - 1};
  static_assert(!kValue.empty(), "an assertion or a fault point needs a name");
};

namespace internal {

template <class N, Probe::Kind kKind, class Name>
inline const Probe kProbe = [] {
  static_assert(
      requires { Name::kValue; }, "a name is a literal with a suffix: \"leader steps down\"_name");
  return ProbesOf<N>().Add(kKind, Name::kValue);
}();

}  // namespace internal
}  // namespace core

// Not consteval: within a template, clang 14 would emit a call to it, and no definition.
template <core::NameText kText>
constexpr core::ProbeName<kText> operator""_name() {
  return {};
}
