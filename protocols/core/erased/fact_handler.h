// Fact handlers: code that knows some types of facts finds its handler for each of a node's facts once, before a run.
#pragma once

#include <variant>

#include "protocols/core/variants.h"

namespace core {

template <class... Context>
using FactHandler = void (*)(const void* fact, Context... context);

namespace internal {

template <class List>
struct HandlerFinder;
template <class... F>
struct HandlerFinder<std::variant<F...>> {
  template <class Fact, class Handle, class... Context>
  static void Call(const void* fact, Context... context) {
    Handle()(*static_cast<const Fact*>(fact), context...);
  }
  template <class Handle, class... Context>
  static FactHandler<Context...> Find(const char* tag) {
    FactHandler<Context...> handler = nullptr;
    static_cast<void>(((tag == &kTypeTag<F> && (handler = &Call<F, Handle, Context...>, true)) || ...));
    return handler;
  }
};

}  // namespace internal

// A function that calls the lambda `handle(fact, context...)`, which captures nothing. Null: `List` lacks this fact.
template <class List, class... Context, class Handle>
FactHandler<Context...> HandlerAmong(const char* tag, Handle /*handle*/) {
  return internal::HandlerFinder<List>::template Find<Handle, Context...>(tag);
}

}  // namespace core
