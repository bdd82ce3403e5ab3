// Memory: a program's address space, as the kernel models see it. A bad address throws Errno{EFAULT}.
//
// Each access costs a real system call. Bytes written here must never depend on the real machine, so clear a struct's
// padding first.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "absl/container/inlined_vector.h"
#include "sim/programs/kernel/context.h"

namespace sim::programs {

class Memory {
 public:
  virtual void Read(Address address, std::span<char> bytes) = 0;
  virtual void Write(Address address, std::string_view bytes) = 0;

  template <class T>
  T Get(Address address) {
    T value{};
    Read(address, {reinterpret_cast<char*>(&value), sizeof value});
    return value;
  }
  template <class T>
  void Put(Address address, const T& value) {
    Write(address, {reinterpret_cast<const char*>(&value), sizeof value});
  }
  // A string that ends in a zero within `most` bytes, or else ENAMETOOLONG.
  std::string Text(Address address, std::size_t most = kPageBytes);
  // A struct timespec or timeval; EINVAL if it is malformed. Times beyond a century are cut to that.
  Duration GetTimespec(Address address);
  Duration GetTimeval(Address address);
  void PutTimespec(Address address, Duration time);
  void PutTimeval(Address address, Duration time);

 protected:
  ~Memory() = default;
  // How many bytes from a valid address on may be read as well.
  [[nodiscard]] virtual std::size_t ReadableFrom(Address address) const { return kPageBytes - address % kPageBytes; }
};

// faultline's own memory: an address is a pointer.
Memory& OwnMemory();

// The buffers of one read or write, as one sequence of bytes. The size is the program's claim and may be 2 GiB.
class Buffers {
 public:
  Buffers(Memory& memory, Address address, std::uint64_t size);
  // From an array of struct iovec.
  static Buffers FromVector(Memory& memory, Address vector, std::uint64_t count);

  [[nodiscard]] std::size_t size() const { return size_; }
  // The same addresses in another process.
  [[nodiscard]] Buffers In(Memory& memory) && {
    memory_ = &memory;
    return std::move(*this);
  }
  // faultline's own buffers always are.
  [[nodiscard]] bool AreAligned(std::uint64_t unit) const;
  // The range must lie within `size`.
  void Read(std::size_t offset, std::span<char> bytes) const;
  void Write(std::size_t offset, std::string_view bytes) const;

 private:
  struct Part {
    Address address;
    std::uint64_t size;
  };
  void Add(Part part);
  template <class Copy>
  void ForEachPart(std::size_t offset, std::size_t size, Copy copy) const;

  Memory* memory_;
  absl::InlinedVector<Part, 8> parts_;
  std::size_t size_ = 0;
};

}  // namespace sim::programs
