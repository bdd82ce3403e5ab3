// Makes a tracing backend available to the command line.
//
// This is no part of bind.h, since a program that includes only that header may use the name `backend` itself.
#pragma once

#include <string_view>

#include "protocols/backend/adapter.h"
#include "tools/bind.h"

namespace tools {
namespace internal {

template <class Node>
BoundProtocol BoundBackend() {
  using Adapter = backend::Adapter<Node>;
  using Config = typename Adapter::Config;
  return {.parameters = DescribeParameters<Config>,
          .config = kConfiguration<Adapter>,
          .draw_config = DrawParameters<Config>,
          .needs = NeedsOf<Config>,
          .collectors = CollectorsOver<Adapter>()};
}

}  // namespace internal

// Binds a tracing backend (protocols/backend/backend.h). It serves no clients, and its runs always have readers.
template <class Node>
struct BackendBinding {
  BackendBinding(std::string_view name, std::string_view summary, Origin origin = Origin::kUser) {
    internal::has_unoptimised_protocol |= origin == Origin::kUser && !FAULTLINE_IS_OPTIMISED;
    internal::AddBound(name, summary, internal::BoundBackend<Node>(), origin);
  }
};

}  // namespace tools
