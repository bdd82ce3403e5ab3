// Boxed: a value whose type is complete in only one source file.
//
// The code that copies, fingerprints and prints a node is instantiated again for every protocol that the node is
// combined with. For a boxed part it is compiled once, by `template class core::Boxed<T>;` after boxed_definitions.h.
#pragma once

#include <string>
#include <utility>

#include "protocols/core/fingerprint.h"

namespace core {

struct WireReader;

template <class T>
class Boxed {
 public:
  Boxed() = default;  // empty
  Boxed(const Boxed& other);
  Boxed(Boxed&& other) noexcept : value_(std::exchange(other.value_, nullptr)) {}
  Boxed& operator=(Boxed other) noexcept {
    std::swap(value_, other.value_);
    return *this;
  }
  ~Boxed() {
    if (value_ != nullptr) Free();
  }

  const T* get() const { return value_; }  // null: it is empty
  // An empty box gets T{} first.
  T& Open() { return value_ != nullptr ? *value_ : Fill(); }

  Fingerprint fingerprint() const;
  void AppendTo(std::string& text) const;

 private:
  [[gnu::noinline]] T& Fill();
  void Free() noexcept;

  T* value_ = nullptr;
};

// For messages and records, which have a wire form too.
template <class T>
class WireBoxed : public Boxed<T> {
 public:
  WireBoxed() = default;
  void AppendWire(std::string& out) const;
  static bool ReadWire(WireReader& in, WireBoxed& into);
};

}  // namespace core
