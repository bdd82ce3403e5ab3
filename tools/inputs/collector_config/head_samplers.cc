// Copies the processors that drop spans without holding any: `probabilistic_sampler`, and `filter` if its share is
// known.
#include <algorithm>
#include <string>

#include "absl/strings/str_cat.h"
#include "protocols/core/params.h"
#include "tools/inputs/collector_config/tier.h"

namespace tools::importing {
namespace {

constexpr std::uint32_t kAllTraces = 1'000'000'000;
// Seeds of our own make samplers independent of one another.
constexpr std::uint32_t kSeedOfModes = 1'000'000, kSeedOfFilters = 2'000'000;

// The rules of other signals leave spans alone (filterprocessor/config.go).
bool FiltersSpans(const Component& filter) {
  return filter.config["traces"]["span"].set() || filter.config["traces"]["resource"].set() ||
         filter.config["spans"].set() || filter.config["trace_conditions"].set();
}

class SamplerWriter {
 public:
  SamplerWriter(const Hop& hop, const ImportOptions& options, Block& tier, Tiers& tiers)
      : hop_(hop), options_(options), tier_(tier), tiers_(tiers), findings_(tier.findings) {}

  void Write() {
    // A batch before a processor that holds traces is left out.
    bool batch_counts =
        !HasType(hop_.route.processors, "tail_sampling") && !HasType(hop_.route.processors, "groupbytrace");
    for (const Component& processor : hop_.route.processors) {
      batch_counts = batch_counts || Among(processor.type, "groupbytrace tail_sampling");
      if (batch_counts && Among(processor.type, "groupbytrace tail_sampling batch")) after_ = processor.type;
      if (!Drops(processor) || !IsOnEveryRoute(processor)) continue;
      processor.type == "filter" ? WriteFilter(processor) : WriteSampler(processor);
    }
    for (const Exit& exit : hop_.exits) {
      for (const Component& processor : exit.route.processors) {
        if (processor.type == "filter" && !Drops(processor))
          findings_.Ignored(processor.config.where, "has no rule for spans");
        if (!Drops(processor) || IsOnEveryRoute(processor)) continue;
        findings_.NotModelled(processor.config.where, "drops spans on only some routes, but here all pass",
                              kRiskOfFalseLoad,
                              absl::StrCat("--exporter ", hop_.name, "=", SafeName(exit.route.exporter.id)));
      }
    }
  }

 private:
  static bool Drops(const Component& processor) {
    return processor.type == "probabilistic_sampler" || (processor.type == "filter" && FiltersSpans(processor));
  }
  [[nodiscard]] bool IsOnEveryRoute(const Component& processor) const {
    return std::ranges::all_of(hop_.exits,
                               [&](const Exit& exit) { return HasId(exit.route.processors, processor.id); });
  }

  Block Add(const Component& processor) {
    Block block = tier_.Add(absl::StrCat("probabilistic_sampler[", count_++, "]"), processor.config);
    if (processor.id != "probabilistic_sampler") block.to.comment = processor.config.where.key;
    if (!after_.empty()) block.to.Add("after", InQuotes(after_));
    return block;
  }

  // A sampler marks each span that it keeps in the tracestate, and only a `proportional` one then simply takes its
  // share (sampler_mode.go).
  void WriteSampler(const Component& processor) {
    Block block = Add(processor);
    const Cursor percentage = block.Take("sampling_percentage");
    std::string percent = findings_.Decimal(percentage).value_or("0");
    if (ParseScaled(percent, 0) >= 100U) percent = "100";
    block.Set("sampling_percentage", InQuotes(percent), percentage.where);
    const std::string mode =
        findings_.Word(block.Take("mode"), "hash_seed proportional equalizing").value_or("hash_seed");
    const bool fails_closed = findings_.Flag(block.Take("fail_closed")).value_or(true);
    const std::uint32_t earlier = tiers_.head_samplers++;
    if (mode == "hash_seed") {
      block.Counts("hash_seed");
    } else {
      block.to.Add("hash_seed", absl::StrCat(kSeedOfModes + earlier));
      block.Harmless("hash_seed");
    }
    if (earlier > 0 && mode == "hash_seed") {
      findings_.NotModelled(processor.config.where,
                            absl::StrCat("in the mode hash_seed, it ", fails_closed ? "drops" : "keeps",
                                         " every span that an earlier sampler has marked; use the mode proportional"));
    }
    if (earlier > 0 && mode == "equalizing")
      findings_.NotModelled(processor.config.where, "its share depends on the marks of the earlier sampler");
    block.Harmless("sampling_precision attribute_source from_attribute sampling_priority");
    block.Finish();
    findings_.Modelled(processor.config.where, "keeps " + percent + "% of the traces");
  }

  void WriteFilter(const Component& filter) {
    const std::string name = SafeName(filter.id);
    // Filters of one name have one share, and drop the same traces.
    std::vector<std::string>& names = tiers_.guessed_policies;
    const auto number = std::ranges::find(names, name) - names.begin();
    if (number == std::ssize(names)) names.push_back(name);
    const auto names_it = [&](const std::string& option) { return option.starts_with(name + "="); };
    if (std::ranges::none_of(options_.matches, names_it)) {
      return findings_.NotModelled(filter.config.where, "drops spans, but here all pass", kRiskOfFalseLoad,
                                   "--matches " + name + "=SHARE");
    }
    const std::string dropped = ShareOption("--matches", OptionFor(options_.matches, name).value_or(""), findings_);
    const std::uint32_t kept = kAllTraces - core::ParsePartsPerBillion(dropped).value_or(0);
    const Block block = Add(filter);
    constexpr std::uint32_t kPercent = kAllTraces / 100;
    block.to.Add("sampling_percentage",
                 InQuotes(absl::StrCat(kept / kPercent, ".", absl::Dec(kept % kPercent, absl::kZeroPad7))));
    block.to.Add("hash_seed", absl::StrCat(kSeedOfFilters + number));
    findings_.Modelled(filter.config.where, "drops " + dropped + " of the traces");
  }

  const Hop& hop_;
  const ImportOptions& options_;
  Block& tier_;
  Tiers& tiers_;
  Findings& findings_;
  std::string after_;  // the last processor that holds spans
  int count_ = 0;
};

}  // namespace

void WriteHeadSamplers(const Hop& hop, const ImportOptions& options, Block& tier, Tiers& tiers) {
  SamplerWriter(hop, options, tier, tiers).Write();
}

}  // namespace tools::importing
