#include "tools/inputs/collector_config/import.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "protocols/core/facts/tier_facts.h"
#include "scenarios/format/file.h"
#include "scenarios/format/kind.h"
#include "scenarios/format/load.h"
#include "scenarios/format/tier_notes.h"
#include "tools/inputs/collector_config/scenario_text.h"

namespace tools {
namespace {

// The user has not seen the scenario, so a problem is reported at its YAML key.
std::optional<scenarios::Scenario> Loaded(const std::string& text, importing::Findings& findings) {
  const scenarios::Origin origin{.name = "imported", .file = "the scenario", .folder = ""};
  std::vector<std::pair<std::string, std::string>> problems;
  scenarios::Scenario proto;
  scenarios::Locations where{.file = origin.file, .where = {}, .problems = &problems};
  absl::Status status = scenarios::ParseText(text, origin.file, proto, where);
  if (status.ok()) {
    absl::StatusOr<scenarios::LoadedScenario> loaded = scenarios::Resolve(std::move(proto), where, origin, "");
    if (loaded.ok()) return std::move(loaded->proto);
    status = loaded.status();
  }
  if (problems.empty()) findings.Error(status);
  for (const auto& [path, problem] : problems)
    findings.Error(findings.result.KeyOf(path).value_or(YamlKey{.key = path}), problem);
  return std::nullopt;
}

// Returns whether the loader added a note.
bool CheckWithLoader(importing::Findings& findings) {
  const Imported& result = findings.result;
  if (result.scenario.size() > scenarios::kMostScenarioBytes) findings.Error({}, "the scenario would exceed 1 MiB");
  if (!findings.ok()) return false;
  const std::optional<scenarios::Scenario> scenario = Loaded(result.scenario, findings);
  if (!scenario) return false;
  using Kind = scenarios::TierNote::Kind;
  const auto unused = scenarios::UnusedTierSettings(*scenario);
  for (const auto& [path, text, kind] : unused) {
    for (std::size_t place = 0; place < result.tiers.size(); ++place) {
      if (path.starts_with(absl::StrCat("traces.tiers[", place, "]"))) findings.tier = result.tiers[place];
    }
    const YamlKey key = result.KeyOf(path).value_or(YamlKey{.key = path});
    if (kind == Kind::kNotModelled) {
      findings.NotModelled(key, text);
    } else if (kind == Kind::kRunsDifferently) {
      findings.Modelled(key, text);
    } else if (key.written) {
      findings.Ignored(key, text);
    }
  }
  findings.tier.clear();
  return !unused.empty();
}

}  // namespace

absl::StatusOr<Imported> Import(const ImportOptions& options) {
  for (const std::string& file : options.files) {
    if (absl::Status other = scenarios::InsteadOfCollectorYaml(file); !other.ok()) return other;
  }
  importing::Sources sources;
  importing::Findings findings;
  return ImportCollectors(FindCollectors(options, sources, findings), options, findings);
}

absl::StatusOr<Imported> importing::ImportCollectors(const std::vector<Collector>& collectors,
                                                     const ImportOptions& options, Findings& findings) {
  if (!findings.ok()) return findings.status();
  const std::vector<importing::Hop> chain = LinkCollectors(collectors, options, findings);
  if (chain.size() > facts::kMostTiers) findings.Error({}, "a scenario has at most 8 tiers: choose with --only");
  if (!findings.ok()) return findings.status();
  const importing::Tiers tiers = WriteTiers(chain, options, findings);
  findings.result.scenario = ScenarioText(tiers, options, findings);
  if (CheckWithLoader(findings)) findings.result.scenario = ScenarioText(tiers, options, findings);
  if (!findings.ok()) return findings.status();
  return std::move(findings.result);
}

std::optional<YamlKey> Imported::KeyOf(std::string_view path) const {
  std::string named(path);
  for (std::size_t place = 0; place < tiers.size(); ++place) {
    const std::string numbered = absl::StrCat("traces.tiers[", place, "]");
    if (named.starts_with(numbered)) named.replace(0, numbered.size(), tiers[place]);
  }
  for (std::size_t end = named.size(); end != std::string::npos && end > 0; end = named.find_last_of(".[", end - 1)) {
    const auto found = keys.find(named.substr(0, end));
    if (found == keys.end()) continue;
    YamlKey key = found->second;
    key.key += named.substr(end);
    key.written = key.written && end == named.size();
    return key;
  }
  return std::nullopt;
}

std::string NoteText(const ImportNote& note) {
  const YamlKey& where = note.where;
  const std::string place = where.line == 0 ? where.file : absl::StrCat(where.file, ":", where.line);
  return scenarios::Printable((place.empty() ? "" : place + ": ") + (where.key.empty() ? "" : where.key + ": ") +
                              note.text);
}

bool IsYamlName(std::string_view file) {
  return scenarios::HasEnding(file, ".yaml") || scenarios::HasEnding(file, ".yml");
}

}  // namespace tools
