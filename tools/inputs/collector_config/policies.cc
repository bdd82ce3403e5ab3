// Copies the policies of a tail sampler (tailsamplingprocessor/config.go).
//
// Generated spans lack the user's attributes. So a policy about attributes becomes a share of the traces, and its
// values, which may be secret, are not copied.
#include <algorithm>

#include "absl/strings/str_cat.h"
#include "tools/inputs/collector_config/tier.h"

namespace tools::importing {
namespace {

constexpr const char* kGuessedTypes = "string_attribute numeric_attribute boolean_attribute trace_state ottl_condition";
constexpr const char* kOtherTypes =
    "always_sample latency probabilistic status_code rate_limiting bytes_limiting span_count trace_flags and not drop "
    "composite";

class PolicyWriter {
 public:
  PolicyWriter(const ImportOptions& options, Tiers& tiers, Findings& findings)
      : options_(options), tiers_(tiers), findings_(findings) {}

  // `shares` is the rate_allocation of a composite policy around them.
  void WriteAll(const std::vector<Cursor>& policies, const char* field, Block& parent,
                const std::vector<Cursor>& shares = {}) {
    constexpr std::size_t kMostPolicies = 999;
    int index = 0;
    for (const Cursor& from : policies) {
      if (names_.size() == kMostPolicies) return findings_.Error(parent.from.where, "want fewer than 1000 policies");
      Block policy = parent.Add(absl::StrCat(field, "[", index++, "]"), from);
      Write(policy);
      const auto share = std::find_if(shares.rbegin(), shares.rend(),
                                      [&](const Cursor& one) { return one["policy"].text() == from["name"].text(); });
      if (share != shares.rend()) Block(*share, policy.to, policy.path, findings_).Counts("percent");
    }
  }

 private:
  void Write(Block& policy) {
    const Cursor typed_name = policy.Take("name");
    const std::string name =
        UniqueName(typed_name.text().empty() || typed_name.value->substituted ? "policy" : typed_name.text(), names_);
    policy.Set("name", InQuotes(name), typed_name.where);
    const std::string types = absl::StrCat(kOtherTypes, " ", kGuessedTypes), type = policy.from["type"].text();
    policy.Word("type", types);
    if (type.empty() && findings_.ok()) findings_.Error(policy.from.where, "a policy needs a type");
    if (!Among(type, types)) return;
    Block settings(policy.Take(type), policy.to, policy.path, findings_);
    if (Among(type, kGuessedTypes)) {
      WriteShare(name, settings);
      if (type != "ottl_condition") WriteCondition(type, settings);
    } else {
      CopySettings(type, settings);
    }
    settings.Finish();
    for (const Cursor& other : policy.from.Children()) {
      if (other.set() && !Among(other.value->key, "name type " + type))
        findings_.Ignored(other.where, "a policy of this type does not read it");
    }
  }

  void WriteShare(const std::string& name, Block& settings) {
    tiers_.guessed_policies.push_back(name);
    const std::string option = "--matches " + name + "=SHARE";
    std::optional<std::string> given = OptionFor(options_.matches, name);
    const Cursor values = settings.from["values"];
    if (values.Is(Yaml::Kind::kList) && values.Children().empty()) given = "0%";  // no attribute has one of them
    if (!given) findings_.Assumed(settings.from.where, "10% of the traces meet its condition", option);
    settings.Set("matches", InQuotes(ShareOption("--matches", given.value_or("10%"), findings_)), {.key = option});
    settings.Flags("invert_match");
    for (const std::string& key : SplitWords(
             "key value values min_value max_value enabled_regex_matching cache_max_size error_mode span spanevent"))
      settings.Take(key);
  }

  void CopySettings(const std::string& type, Block& settings) {
    if (type == "latency") {
      settings.Counts("threshold_ms upper_threshold_ms");
      if (const auto threshold = findings_.Count(settings.from["threshold_ms"]))
        tiers_.threshold_ms = std::min(*threshold, tiers_.threshold_ms.value_or(*threshold));
    } else if (type == "probabilistic") {
      settings.Decimals("sampling_percentage");
      WriteSalt(settings);
    } else if (type == "status_code") {
      const Cursor codes = settings.Take("status_codes");
      for (const Cursor& code : findings_.List(codes))
        settings.to.Add("status_codes", InQuotes(findings_.Word(code, "OK ERROR UNSET").value_or("")));
      settings.Locate("status_codes", codes.where);
    } else if (type == "rate_limiting") {
      settings.Counts("spans_per_second burst_capacity");
    } else if (type == "bytes_limiting") {
      settings.Counts("bytes_per_second burst_capacity");
    } else if (type == "span_count") {
      settings.Counts("min_spans max_spans");
    } else if (type == "not") {
      WriteAll({settings.Take("not_sub_policy")}, "sub_policy", settings);
    } else if (type == "and" || type == "drop") {
      WriteAll(findings_.List(settings.Take(type + "_sub_policy")), "sub_policy", settings);
    } else if (type == "composite") {
      settings.Counts("max_total_spans_per_second");
      settings.Harmless("policy_order");  // composite_helper.go does not read it
      const std::vector<Cursor> shares = findings_.List(settings.Take("rate_allocation"));
      WriteAll(findings_.List(settings.Take("composite_sub_policy")), "sub_policy", settings, shares);
    }
  }

  // Policies with equal salts choose the same traces. Nothing else about a salt matters.
  void WriteSalt(Block& settings) {
    const Cursor salt = settings.Take("hash_salt");
    if (!salt.set() || salt.value->text.empty()) return;
    settings.Set("hash_salt", Pseudonym("salt-", salt.value->text, salts_), salt.where);
  }

  // Equal conditions must match the same traces: one policy is often the inverse of another.
  void WriteCondition(const std::string& type, Block& settings) {
    std::string condition = type;
    for (const std::string& key : SplitWords("key value min_value max_value"))
      absl::StrAppend(&condition, "\n", settings.from[key].text());
    for (const Cursor& value : settings.from["values"].Children()) absl::StrAppend(&condition, "\n", value.value->text);
    settings.to.Add(type == "string_attribute" ? "values" : "key", Pseudonym("condition-", condition, conditions_));
  }

  static std::string Pseudonym(const char* prefix, const std::string& text, std::vector<std::string>& known) {
    const auto place = static_cast<std::size_t>(std::find(known.begin(), known.end(), text) - known.begin());
    if (place == known.size()) known.push_back(text);
    return InQuotes(absl::StrCat(prefix, place + 1));
  }

  const ImportOptions& options_;
  Tiers& tiers_;
  Findings& findings_;
  std::vector<std::string> names_, salts_, conditions_;
};

}  // namespace

void WritePolicies(const ImportOptions& options, Block& sampler, Tiers& tiers) {
  const Cursor policies = sampler.Take("policies");
  sampler.Locate("policy", policies.where);
  PolicyWriter(options, tiers, sampler.findings).WriteAll(sampler.findings.List(policies), "policy", sampler);
}

}  // namespace tools::importing
