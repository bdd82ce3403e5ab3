// Callers: the clients that wait at a node. One piece of work serves all of them together.
#pragma once

#include <cstdint>
#include <optional>

#include "protocols/coordination/settings.h"
#include "protocols/core/pool.h"
#include "protocols/core/types.h"

namespace coordination::inline shipped {

// A request without content, and its answer.
struct Job {};
struct Done {
  std::optional<std::uint64_t> result;  // none: unavailable
};

// A request that arrived at a node that is not a worker.
struct Forwarded {
  core::RequestId request;
};

struct Callers {
  core::List<core::RequestId> waiting;
  core::List<core::RequestId> served;  // by the work in progress

  // False: this node is not a worker, and has forwarded the request. A client's new request replaces its previous one.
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

}  // namespace coordination::inline shipped
