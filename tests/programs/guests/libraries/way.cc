// A shared library that prints the way in which a server is to behave, as soon as it is loaded.
#include <cstdio>

namespace {

#ifdef FAULTY
constexpr const char* kWay = "fakes write 0";
#else
constexpr const char* kWay = "correct";
#endif

[[gnu::constructor]] void PrintWay() { std::puts(kWay); }

}  // namespace
