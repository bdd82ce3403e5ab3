// Object: one key of a model as a plain value, and the sequential effect of each operation on it.
//
// It is written only from the table in docs/guides/histories.md. It shares no code with the checkers' states,
// since it is used to test them.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "invariants/consistency/history.h"
#include "invariants/consistency/model.h"

namespace consistency::plain {

struct Register {  // register, cas-register
  ValueId value = kNull;
};
struct Text {  // kv-append
  std::optional<std::string> text;
};
struct Set {
  std::set<ValueId> elements;
};
struct Counter {
  std::int64_t sum = 0;
};
struct Sequence {  // queue, list-append
  std::vector<ValueId> elements;
};
struct Lock {
  bool held = false;
  std::optional<std::int64_t> token;  // while held; none if the acquire's outcome is unknown
  std::int64_t last = 0;
};
struct Mutex {
  bool held = false;
};
using Object = std::variant<Register, Text, Set, Counter, Sequence, Lock, Mutex>;

Object Fresh(ModelKind model);

// Whether the operation affects the verdict. A failed operation does not, unless it observed the state. Neither does a
// read whose result is unknown.
bool TakesPart(const Operation& operation);

// Whether the operation's result is correct in this state. An unknown outcome always is.
bool Fits(const Object& object, const Operation& operation, const Values& values);

// Applies the operation's effect, if it has one in this state: an unknown cas, for example, may find another value.
void Happen(Object& object, const Operation& operation, const Values& values);

}  // namespace consistency::plain
