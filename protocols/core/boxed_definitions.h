// The members of Boxed that need the complete type; see boxed.h.
#pragma once

#include <memory>
#include <new>

#include "protocols/core/blocks.h"
#include "protocols/core/boxed.h"
#include "protocols/core/text.h"
#include "protocols/core/wire.h"

namespace core {

template <class T>
Boxed<T>::Boxed(const Boxed& other) {
  if (other.value_ != nullptr) value_ = ::new (PoolAllocator<T>().allocate(1)) T(*other.value_);
}

template <class T>
T& Boxed<T>::Fill() {
  value_ = ::new (PoolAllocator<T>().allocate(1)) T{};
  return *value_;
}

template <class T>
void Boxed<T>::Free() noexcept {
  std::destroy_at(value_);
  PoolAllocator<T>().deallocate(value_, 1);
}

template <class T>
Fingerprint Boxed<T>::fingerprint() const {
  return value_ == nullptr ? Fingerprint{} : FingerprintOf(*value_);
}

template <class T>
void Boxed<T>::AppendTo(std::string& text) const {
  value_ == nullptr ? text.push_back('-') : AppendText(text, *value_);
}

template <class T>
void WireBoxed<T>::AppendWire(std::string& out) const {
  core::AppendWire(out, this->get() != nullptr);
  if (this->get() != nullptr) core::AppendWire(out, *this->get());
}

template <class T>
bool WireBoxed<T>::ReadWire(WireReader& in, WireBoxed& into) {
  bool filled = false;
  core::ReadWire(in, filled);
  into = WireBoxed();
  if (filled) core::ReadWire(in, into.Open());
  return in.ok;
}

}  // namespace core
