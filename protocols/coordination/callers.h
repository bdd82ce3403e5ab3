// Callers: the clients that wait at a node, which serves all of them at once.
#pragma once

#include <cstdint>
#include <optional>

#include "protocols/coordination/settings.h"
#include "protocols/core/pool.h"
#include "protocols/core/types.h"

namespace coordination {

// A request without content, and its answer.
struct Job {};
struct Done {
  std::optional<std::uint64_t> result;  // none: unavailable
};

// A request that came to a node which is no worker.
struct Forwarded {
  core::RequestId request;
};

struct Callers {
  core::List<core::RequestId> waiting;
  core::List<core::RequestId> served;  // by the work at hand

  // False: this node is no worker, and has passed the request on. A client that asks anew has given up on its last.
  bool Take(core::RequestId request, const Nodes& workers, auto& env) {
    if (!workers.Contains(env.self())) {
      env.Send(workers[core::Number(request.client) + request.sequence], Forwarded{request});
      return false;
    }
    core::EraseIf(waiting, [&](const core::RequestId& other) {
      return other.client == request.client && other.sequence <= request.sequence;
    });
    waiting.push_back(request);
    return true;
  }

  void BeginServing() {
    served.clear();
    served.swap(waiting);
  }
  void Answer(std::optional<std::uint64_t> result, auto& env) {
    for (const core::RequestId request : served) env.Reply(request, Done{result});
    served.clear();
  }
};

}  // namespace coordination
