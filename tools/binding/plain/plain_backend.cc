// The binding of the plain backend: a world of collectors, and none of clients.
#include "protocols/collector/plain_backend.h"

#include "scenarios/format/load.h"
#include "tools/bind.h"

namespace tools::internal {
namespace {

Protocol DescribePlainBackend() {
  const WorldOfCollectors world = CollectorsOver<collector::PlainBackend>();
  Protocol plain;
  plain.name = scenarios::kPlainBackend;
  plain.check = world.config.check;
  plain.patience = world.config.patience;
  plain.draw_config = [](core::Duration, const scenarios::SwarmDraw&) { return std::vector<core::Parameter>(); };
  plain.collect = [world](const Job& job) { return RunWithCollectors(job, world); };
  plain.of_collectors = VocabularyOf(*world.type);
  // Its swarms also aim at the facts for the witness, so their digests depend on this list.
  const auto triggers = world.type->fact_names;
  plain.of_collectors.facts.assign(triggers.begin(), triggers.end() - std::variant_size_v<facts::OfReaders>);
  // The first message is the substrate's placeholder, which is never sent.
  plain.of_collectors.messages.erase(plain.of_collectors.messages.begin());
  plain.answers_queries = true;
  plain.origin = Origin::kShipped;
  return plain;
}

[[maybe_unused]] const bool kPlainBackendIsBound = (AddUnlisted(DescribePlainBackend()), true);

}  // namespace
}  // namespace tools::internal
