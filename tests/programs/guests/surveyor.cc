// Prints what it can learn of the real processor and kernel.
#include <cpuid.h>
#include <sys/auxv.h>
#include <sys/mman.h>

#include <array>
#include <cstdio>
#include <random>

int main() {
  std::array<unsigned, 5> brand{};
  __cpuid(0x80000002, brand[0], brand[1], brand[2], brand[3]);
  unsigned components = 0, constant = 0;
  asm volatile("xgetbv" : "=a"(components) : "c"(0) : "rdx");
  asm volatile("mov $0xA20F, %0" : "=r"(constant));  // it has the bytes of cpuid
  std::printf("%s, %u, %x, %lx\n", reinterpret_cast<char*>(brand.data()), components, constant,
              getauxval(AT_MINSIGSTKSZ));

  // A kernel that aligns the large mappings leaves gaps between them.
  constexpr std::size_t kLarge = 4 << 20, kOdd = kLarge + 4096;
  const auto map = [](std::size_t size) {
    return static_cast<char*>(mmap(nullptr, size, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0));
  };
  char* const first = map(kLarge);
  map(kOdd);
  char* const third = map(kLarge);
  char* const moved = static_cast<char*>(mremap(third, kLarge, 2 * kLarge, MREMAP_MAYMOVE));
  std::printf("gaps %td %td\n", first - kOdd - kLarge - third, third - 2 * kLarge - moved);
  std::printf("%x\n", std::random_device()());
}
