// A shared library that prints the way in which a server is to behave, as soon as it is loaded.
#include <cstdio>

namespace {

[[gnu::constructor]] void PrintWay() { std::puts(WAY); }

}  // namespace
