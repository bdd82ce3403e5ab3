// Hints for conditions in the step loop, where a jump that is taken costs more than one that is not.
//
// [[likely]] applies to a statement. If the condition has && or ||, g++ applies it to the last operand only.
#pragma once

namespace core {

[[gnu::always_inline]] constexpr bool Usually(bool condition) {
  return __builtin_expect(static_cast<long>(condition), 1) != 0;
}
[[gnu::always_inline]] constexpr bool Rarely(bool condition) {
  return __builtin_expect(static_cast<long>(condition), 0) != 0;
}

}  // namespace core
