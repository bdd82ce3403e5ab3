#include "sim/programs/kernel/memory.h"

#include <sys/time.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <ctime>

#include "protocols/core/check.h"

namespace sim::programs {
namespace {

constexpr std::uint64_t kMostTransfer = 0x7FFFF000;  // read(2), NOTES

template <class Fraction>
Duration CheckedTime(std::int64_t seconds, Fraction fraction) {
  constexpr std::chrono::seconds kCentury = std::chrono::years(100);
  if (seconds < 0 || fraction.count() < 0 || fraction >= std::chrono::seconds(1)) throw Errno{EINVAL};
  return std::min(std::chrono::seconds(seconds), kCentury) + fraction;
}

class Pointers final : public Memory {
 public:
  void Read(Address address, std::span<char> bytes) override {
    if (!bytes.empty()) std::copy_n(At(address), bytes.size(), bytes.data());
  }
  void Write(Address address, std::string_view bytes) override {
    if (!bytes.empty()) bytes.copy(At(address), bytes.size());
  }

 private:
  [[nodiscard]] std::size_t ReadableFrom(Address /*address*/) const override { return 1; }  // the object may end there
  static char* At(Address address) {
    if (address < kPageBytes) throw Errno{EFAULT};
    return std::bit_cast<char*>(address);
  }
};

}  // namespace

Memory& OwnMemory() {
  static Pointers memory;
  return memory;
}

std::string Memory::Text(Address address, std::size_t most) {
  std::array<char, 256> buffer{};
  for (std::string text; text.size() < most;) {
    const Address at = address + text.size();
    const std::string_view part(buffer.data(), std::min({buffer.size(), ReadableFrom(at), most - text.size()}));
    Read(at, {buffer.data(), part.size()});
    const std::size_t end = part.find('\0');
    text += part.substr(0, end);
    if (end != std::string_view::npos) return text;
  }
  throw Errno{ENAMETOOLONG};
}

Duration Memory::GetTimespec(Address address) {
  const auto time = Get<timespec>(address);
  return CheckedTime(time.tv_sec, Duration(time.tv_nsec));
}

Duration Memory::GetTimeval(Address address) {
  const auto time = Get<timeval>(address);
  return CheckedTime(time.tv_sec, std::chrono::microseconds(time.tv_usec));
}

void Memory::PutTimespec(Address address, Duration time) {
  Put(address, timespec{time.count() / 1'000'000'000, time.count() % 1'000'000'000});
}

void Memory::PutTimeval(Address address, Duration time) {
  Put(address, timeval{time.count() / 1'000'000'000, time.count() % 1'000'000'000 / 1000});
}

Buffers::Buffers(Memory& memory, Address address, std::uint64_t size) : memory_(&memory) { Add({address, size}); }

Buffers Buffers::FromVector(Memory& memory, Address vector, std::uint64_t count) {
  if (count > IOV_MAX) throw Errno{EINVAL};
  absl::InlinedVector<Part, 8> parts(count);
  memory.Read(vector, {reinterpret_cast<char*>(parts.data()), count * sizeof(Part)});
  Buffers buffers(memory, 0, 0);
  for (const Part& part : parts) buffers.Add(part);
  return buffers;
}

bool Buffers::AreAligned(std::uint64_t unit) const {
  const auto is_aligned = [unit](const Part& part) { return (part.address | part.size) % unit == 0; };
  return memory_ == &OwnMemory() || std::ranges::all_of(parts_, is_aligned);
}

void Buffers::Add(Part part) {
  if (part.size > SSIZE_MAX) throw Errno{EINVAL};
  part.size = std::min(part.size, kMostTransfer - size_);
  if (part.size > 0) parts_.push_back(part);
  size_ += part.size;
}

template <class Copy>
void Buffers::ForEachPart(std::size_t offset, std::size_t size, Copy copy) const {
  CHECK(offset + size <= size_);
  std::size_t done = 0;
  for (const Part& part : parts_) {
    const std::size_t skipped = std::min(offset, part.size);
    const std::size_t length = std::min(part.size - skipped, size - done);
    if (length > 0) copy(part.address + skipped, done, length);
    offset -= skipped;
    done += length;
  }
}

void Buffers::Read(std::size_t offset, std::span<char> bytes) const {
  ForEachPart(offset, bytes.size(), [&](Address address, std::size_t from, std::size_t length) {
    memory_->Read(address, bytes.subspan(from, length));
  });
}

void Buffers::Write(std::size_t offset, std::string_view bytes) const {
  ForEachPart(offset, bytes.size(), [&](Address address, std::size_t from, std::size_t length) {
    memory_->Write(address, bytes.substr(from, length));
  });
}

}  // namespace sim::programs
