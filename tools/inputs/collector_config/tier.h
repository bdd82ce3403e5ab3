// Writes the hops of a chain as the tiers of a scenario.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/inputs/collector_config/block.h"
#include "tools/inputs/collector_config/chain.h"

namespace tools::importing {

// The tiers, and those of their properties on which the load and the run depend.
struct Tiers {
  std::list<Field> fields;
  std::uint64_t first_nodes = 1;
  core::Duration waits{};                       // of all processors together
  std::optional<std::uint64_t> threshold_ms{};  // the lowest of the latency policies
  std::vector<std::string> guessed_policies{};  // the names that --matches takes
  std::uint32_t head_samplers = 0;              // so far
};

Tiers WriteTiers(const std::vector<Hop>& chain, const ImportOptions& options, Findings& findings);

// These have files of their own. `decider` is the only hop that may group or sample.
void WriteProcessors(const Hop& hop, const Hop* decider, const ImportOptions& options, Block& tier, Tiers& tiers);
void WritePolicies(const ImportOptions& options, Block& sampler, Tiers& tiers);
void WriteHeadSamplers(const Hop& hop, const ImportOptions& options, Block& tier, Tiers& tiers);
void WriteStorage(const Hop& hop, Block& queue);
Block WriteExporter(const Hop& hop, std::size_t place, Block& tier);  // `place` is among its exits
void WriteLatency(const Hop& hop, const Exit& to_backend, const ImportOptions& options, Block& exporter);

// Reads the value of an option, such as "1%".
std::string ShareOption(const std::string& option, const std::string& typed, Findings& findings);

}  // namespace tools::importing
