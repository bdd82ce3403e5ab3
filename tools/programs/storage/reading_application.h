// An application whose backend consists of programs. It exports its spans to them, and queries them for its traces.
//
// A program announces nothing. So the application announces each span as stored and acknowledged when the
// acknowledgement arrives, as protocols/backend/adapter.h does for a backend whose store is hidden.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "protocols/collector/reading.h"
#include "tools/programs/collectors/pipeline.h"
#include "tools/programs/storage/exported_spans.h"

namespace tools::programs::storage {

// The state that the applications share during a run.
struct Readers {
  struct Server {
    std::uint32_t node = 0;
    sim::programs::QueryPlan query;
  };

  // The configuration of collector::Reader, which addresses a query to an index of `servers`.
  std::shared_ptr<collector::Reading> reading;
  std::uint32_t collectors = 0;
  core::Duration load_ends{};

  std::vector<Server> servers{};
  ExportedSpans exported{};
  // By application and member: the exports that the member has not begun to read.
  std::map<std::pair<std::uint32_t, std::uint32_t>, std::vector<tracing::Batch>> unread{};
  bool has_seen_span = false;  // in any answer
};

std::unique_ptr<Behaviour> MakeReadingApplication(Host& host, Pipeline& pipeline, Readers& readers);

}  // namespace tools::programs::storage
