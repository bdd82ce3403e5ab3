// The binding of the plain backend: a world of collectors, and none of clients.
#include "protocols/collector/plain_backend.h"

#include "scenarios/format/load.h"
#include "tools/bind.h"

namespace tools::internal {
namespace {

Protocol DescribePlainBackend() {
  using Node = collector::NodeOf<collector::PlainBackend>;
  constexpr Configuration kConfig = kConfiguration<collector::PlainBackend>;
  const auto& [facts, messages, states, probes] = kNames<Node>;
  Protocol plain;
  plain.name = scenarios::kPlainBackend;
  plain.check = kConfig.check;
  plain.patience = kConfig.patience;
  plain.draw_config = [](core::Duration, const scenarios::SwarmDraw&) { return std::vector<core::Parameter>(); };
  plain.collect = RunCollectors<Node>;
  // The first message is the substrate's placeholder, which is never sent.
  plain.of_collectors = {{facts.begin(), facts.end()}, {messages.begin() + 1, messages.end()}, {}, {}, probes};
  plain.answers_queries = true;
  plain.origin = Origin::kShipped;
  return plain;
}

[[maybe_unused]] const bool kPlainBackendIsBound = (AddUnlisted(DescribePlainBackend()), true);

}  // namespace
}  // namespace tools::internal
