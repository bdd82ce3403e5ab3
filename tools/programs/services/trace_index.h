// TraceIndex: the calls and spans of a wire log by trace, and the relations between them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/programs/wire_log.h"

namespace tools::programs::services {

using sim::programs::WireCall;
using sim::programs::WireLog;
using sim::programs::WireSpan;

struct Trace {
  std::vector<std::uint32_t> calls, spans;
  core::Duration first = core::Duration::max();  // when a call or an export of it was first read
  std::map<std::uint64_t, std::uint32_t> by_id;
  std::multimap<std::uint64_t, std::uint32_t> by_parent;
  // The first call whose context names that span. Its sender has the span, and later senders only pass it on.
  std::map<std::uint64_t, std::uint32_t> naming;
};

class TraceIndex {
 public:
  // `collectors` says for each member whether it is known to be one.
  TraceIndex(const WireLog& log, std::vector<bool> collectors);

  [[nodiscard]] const WireLog& log() const { return log_; }
  [[nodiscard]] const std::map<facts::TraceId, Trace>& traces() const { return traces_; }
  [[nodiscard]] bool IsMember(std::uint32_t node) const { return node < members_; }
  [[nodiscard]] bool IsCollector(std::uint32_t node) const { return collectors_[node]; }
  // Whether the node has made any span.
  [[nodiscard]] bool IsTraced(std::uint32_t node) const { return traced_[node]; }

  // These need a call with a context. The first gives the span that its receiver has made for it.
  [[nodiscard]] std::optional<std::uint32_t> ChildOf(const WireCall& call) const;
  // The node that has made the span which the call names.
  [[nodiscard]] std::uint32_t OwnerOf(const WireCall& call) const;

 private:
  const WireLog& log_;
  std::size_t members_;
  std::vector<bool> collectors_, traced_;  // by node
  std::map<facts::TraceId, Trace> traces_;
};

// "GET /items/*" for GET /items/42.
std::string RouteOf(const WireCall& call);

}  // namespace tools::programs::services
