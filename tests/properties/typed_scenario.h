// Typed scenarios: scenarios as people write them, as test data.
//
// A swarm draws settings that suit one another. This generator shares no code with it and does the opposite: each field
// gets a value from typed_values.h, whatever the other fields are. It keeps every setting with which the scenario
// loads.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <ostream>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "rapidcheck.h"
#include "sim/faults/fault.h"
#include "tests/harness/trial.h"
#include "tests/properties/typed_values.h"
#include "tools/running/experiment.h"
#include "tools/support/shell_words.h"

namespace properties {

// Assignments that are valid only together.
struct Setting {
  std::vector<std::string> sets;
  std::string waives{};
};

// The text that the settings change. The budget keeps the test quick.
inline constexpr const char* kBaseScenario =
    R"(run { max_events: 60000 } variants { name: "other" summary: "Not run." set: "cluster.nodes=2" })";

struct TypedScenario {
  std::uint64_t seed = 1;
  std::vector<Setting> settings{};

  [[nodiscard]] std::vector<std::string> Sets() const {
    std::vector<std::string> sets;
    int faults = 0;  // "faults[]" is numbered here, so that any fault can be removed
    for (const Setting& setting : settings) {
      for (std::string set : setting.sets) {
        if (set.starts_with("faults[]")) set.insert(set.find(']'), std::to_string(faults));
        sets.push_back(std::move(set));
      }
      faults += setting.sets.front().starts_with("faults[]");
    }
    return sets;
  }
  [[nodiscard]] absl::StatusOr<tools::Experiment> Prepare() const {
    auto loaded = scenarios::ParseScenario(kBaseScenario, {.name = "typed", .file = "", .folder = ""}, Sets());
    return loaded.ok() ? tools::Prepare(*std::move(loaded), "") : loaded.status();
  }
  [[nodiscard]] bool Waives(const std::string& monitor) const {
    return std::ranges::any_of(settings, [&](const Setting& setting) {
      return setting.waives == "*" || setting.waives.find(monitor) != std::string::npos;
    });
  }
};

// The command that repeats the run, given an empty file.
inline std::ostream& operator<<(std::ostream& out, const TypedScenario& scenario) {
  out << "faultline run empty.txtpb --seed " << scenario.seed;
  for (const std::string& set : scenario.Sets()) out << " --set " << tools::ShellQuoted(set);
  return out;
}

// Throws for a field without values, so a new field cannot stay untested.
inline const TypedValues& ValuesOf(const google::protobuf::FieldDescriptor& field) {
  static const auto kByField = [] {
    std::map<std::string, const TypedValues*> by_field;
    for (const TypedValues& row : kTypedValues) {
      for (const auto name : absl::StrSplit(std::string(row.fields), ' ')) by_field[std::string(name)] = &row;
    }
    return by_field;
  }();
  const auto found = kByField.find(absl::StrCat(field.containing_type()->name(), ".", field.name()));
  if (found == kByField.end())
    throw std::logic_error(absl::StrCat("typed_values.h has no row for ", field.full_name()));
  return *found->second;
}

class Typist {
 public:
  Typist(const tools::Protocol& protocol, std::uint64_t seed) : protocol_(protocol), dice_{seed} {}

  TypedScenario Type(bool with_traces) {
    scenario_.seed = 1 + dice_(1000);
    scenario_.settings = {{{"cluster.protocol=" + protocol_.name}, protocol_.known_bad ? "*" : ""}};
    Offer({{"cluster.nodes=" + OneOf("0|1|2|3|3|3|3|4|5|5|7")}});
    Offer({{"run.duration=" + OneOf("100ms|1s|2s|3s|3s|6s|20s")}});
    if (dice_.OneIn(8)) TypeRegions();
    TypeParameters();
    with_traces ? TypeTraces() : TypeBlock(*faultline::scenarios::Workload::descriptor(), "workload.");
    TypeBlock(*scenarios::Scenario::descriptor(), "");
    for (std::uint64_t left = dice_(5); left > 0; --left)
      TypeFault(with_traces ? protocol_.of_collectors : protocol_.of_clients);
    if (dice_.OneIn(10)) {
      const std::string gap = "expect." + OneOf("known_gaps|known_gaps|sooner") + "[0].";
      Offer({{gap + "monitor=" + OneOf("progress|majority-serves|one-leader-followed"), gap + "reason=known"}});
    }
    for (Setting& setting : std::exchange(refused_, {})) Offer(std::move(setting));  // some need a later one
    return scenario_;
  }

 private:
  std::string OneOf(const std::vector<std::string>& values) { return values[dice_(values.size())]; }
  std::string OneOf(std::string_view values) {
    return OneOf(static_cast<std::vector<std::string>>(absl::StrSplit(std::string(values), '|')));
  }
  void Offer(Setting setting) {
    scenario_.settings.push_back(setting);
    if (scenario_.Prepare().ok()) return;
    scenario_.settings.pop_back();
    refused_.push_back(std::move(setting));
  }

  void TypeBlock(const google::protobuf::Descriptor& block, const std::string& prefix) {
    for (int i = 0; i < block.field_count(); ++i) {
      const google::protobuf::FieldDescriptor& field = *block.field(i);
      const TypedValues& row = ValuesOf(field);
      if (dice_(100) >= row.percent) continue;
      const std::string path = absl::StrCat(prefix, field.name(), field.is_repeated() ? "[0]" : "");
      if (field.message_type() != nullptr) {
        TypeBlock(*field.message_type(), path + ".");
        if (field.name() == "exporters" && dice_.OneIn(8))
          Offer({{prefix + "exporters[1]." + OneOf("standby|alternates") + "=true"}, ""});
      } else if (block.name() == "Policy" && field.name() == "type" && dice_.OneIn(8)) {
        Offer({{path + "=status_code", prefix + "status_codes=" + OneOf("ERROR|UNSET")}, std::string(row.waives)});
      } else if (Setting setting{{path + "=" + OneOf(row.values)}, std::string(row.waives)}; path == "traces.source") {
        refused_.push_back(std::move(setting));  // last, since each later setting would read it again
      } else {
        Offer(std::move(setting));
      }
    }
  }

  void TypeRegions() {
    const std::uint32_t nodes = scenario_.Prepare()->scenario.plan.nodes;
    Offer({{"cluster.regions[0].name=eu", absl::StrCat("cluster.regions[0].nodes=", nodes - nodes / 2),
            "cluster.regions[1].name=us", absl::StrCat("cluster.regions[1].nodes=", nodes / 2),
            "cluster.region_links[0].from=eu", "cluster.region_links[0].to=us",
            "cluster.region_links[0].latency=" + OneOf("2ms|40ms..45ms|150ms")}});
  }

  std::string ValueFor(const tools::Parameter& parameter) {
    if (!parameter.words.empty()) return OneOf(parameter.words);
    if (parameter.fallback.find("..") != std::string::npos) return OneOf("10ms..20ms|200ms|300ms..900ms|5s..10s");
    return OneOf(parameter.fallback.ends_with("s") ? "5ms|30ms|250ms|2s|20s" : "1|2|3|8|40|5000|none");
  }
  void TypeParameters() {
    for (const tools::Parameter& parameter : protocol_.parameters) {
      if (dice_(protocol_.parameters.size() + 2) >= 2) continue;
      const std::string value = ValueFor(parameter);
      const bool has_mistakes =
          parameter.name == "on_silence" || parameter.name == "ticks" || parameter.name == "isolation";
      Offer(
          {{"cluster.config." + parameter.name + "=" + value}, has_mistakes && value != parameter.fallback ? "*" : ""});
    }
  }

  void TypeTraces() {
    Offer({{"traces.generated.services=" + OneOf("1|2|3")}});
    TypeBlock(*faultline::scenarios::Traces::descriptor(), "traces.");
    const std::uint64_t tiers = dice_(3);
    for (std::uint64_t i = 0; i < tiers; ++i) Offer({{absl::StrCat("traces.tiers[", i, "].name=t", i)}});
    for (std::uint64_t i = 0; i < tiers; ++i)
      TypeBlock(*faultline::scenarios::Tier::descriptor(), absl::StrCat("traces.tiers[", i, "]."));
    if (tiers == 0) return;
    targets_ += "|tier:t0|tier:t0/0|tier:t0/0|tier:t0/any|tier:t0/any|tier:t1|tier:t1/1|tier:t0/eu";
    if (dice_.OneIn(4)) Offer({{"t0.exporters[0]." + OneOf("headers|protocol.otlp.headers") + ".tenant=a"}});
    if (!dice_.OneIn(5)) return;
    Offer({{absl::StrCat("traces.tiers[", tiers, "].name=store"), "store.nodes=" + OneOf("2|3"),
            "store.store.replicate.acks=region", absl::StrCat("t", tiers - 1, ".exporters[0].endpoint=backend"),
            absl::StrCat("t", tiers - 1, ".exporters[1].endpoint=store")}});
    TypeBlock(*faultline::scenarios::Tier::Replicate::descriptor(), "store.store.replicate.");
    targets_ += "|tier:store/0|tier:store";
  }

  std::string ValueFor(const sim::FaultParameter& parameter, const tools::Vocabulary& known) {
    using enum sim::FaultParameter::Form;
    switch (parameter.form) {
      case kDuration:
        return OneOf("1ms|20ms..200ms|2s|15s");
      case kShare:
        return OneOf("0.01%|5%|50%|100%");
      case kCount:
        return OneOf("1|3|100|1000");
      case kFlag:
        return OneOf("true|false");
      case kWord:
        return OneOf(parameter.limits);
      case kPlace:
        return OneOf("n0|n1|zone:eu");
      case kMessage:
        return OneOf(known.messages);
      case kSetting:
      case kText:
        break;
    }
    return OneOf("election_timeout=1s..2s|heartbeat=20ms|heartbeat=2s|max_batch=1|pause=1s|tick=200ms|retry=1s");
  }
  void TypeFault(const tools::Vocabulary& known) {
    const std::string usual = OneOf("crash|crash|partition|pause|shutdown|wipe|export_refusal|remove_member");
    const std::size_t number = dice_.OneIn(2) ? sim::FindFaultKind(usual) : dice_(sim::FaultKinds().size());
    const sim::FaultKind& kind = *sim::FaultKinds()[number];
    const bool lies = kind.name == "sync_lie" || kind.name == "clock_bound_violated";
    Setting fault{{"faults[].kind=" + std::string(kind.name)}, lies ? "*" : ""};
    const auto add = [&](const std::string& set) { fault.sets.push_back("faults[]." + set); };
    const std::uint64_t timing = dice_(10);
    if (timing < 5) add("at=" + OneOf("0s|50ms|500ms|950ms|1s|1900ms|2950ms"));
    if (timing >= 5 && timing < 8) add("every=" + OneOf("100ms|500ms..1s|2s|1m"));
    if (timing >= 7)
      add("when=" + OneOf(dice_.OneIn(2) ? known.facts : known.messages) + OneOf("|| #3| #500| n1| +300ms| @1s"));
    if (!dice_.OneIn(4)) add("lasts=" + OneOf("0s|10ms|200ms..600ms|2s|15s|1h"));
    if (!dice_.OneIn(4)) add("targets[0]=" + OneOf(targets_));
    for (const sim::FaultParameter& parameter : kind.parameters) {
      if (parameter.fallback.empty() || dice_.OneIn(3))
        add("params." + std::string(parameter.name) + "=" + ValueFor(parameter, known));
    }
    Offer(std::move(fault));
  }

  const tools::Protocol& protocol_;
  harness::Dice dice_;
  TypedScenario scenario_;
  std::vector<Setting> refused_;
  std::string targets_ =
      "n0|n1|n2|leader|leader|follower|current_leader|all|any|minority|majority|application|trigger|zone:eu";
};

// The scenarios that lack one setting and still load.
inline rc::Seq<TypedScenario> WithFewerSettings(const TypedScenario& scenario) {
  const auto without = [scenario](std::size_t place) {
    TypedScenario fewer = scenario;
    fewer.settings.erase(fewer.settings.begin() + static_cast<std::ptrdiff_t>(place));
    return fewer;
  };
  return rc::seq::filter(rc::seq::map(rc::seq::range<std::size_t>(scenario.settings.size() - 1, 0), without),
                         [](const TypedScenario& fewer) { return fewer.Prepare().ok(); });
}

// A scenario for one of these protocols. It has traces in this share of the cases, if the protocol carries collectors.
// A tracing backend always has them.
inline TypedScenario TypeScenario(const std::vector<std::string>& protocols, std::uint32_t traces_percent,
                                  std::uint64_t seed) {
  harness::Dice dice{seed};
  const tools::Protocol& protocol = tools::Catalog().at(protocols[dice(protocols.size())]);
  return Typist(protocol, dice(UINT64_MAX))
      .Type(tools::HidesStore(protocol) || (protocol.collect && dice(100) < traces_percent));
}

inline rc::Gen<TypedScenario> AnyTypedScenario(const std::vector<std::string>& protocols,
                                               std::uint32_t traces_percent) {
  const auto seeds = rc::gen::noShrink(rc::gen::resize(rc::kNominalSize, rc::gen::arbitrary<std::uint64_t>()));
  const auto type = [=](std::uint64_t seed) { return TypeScenario(protocols, traces_percent, seed); };
  return rc::gen::shrink(rc::gen::map(seeds, type), &WithFewerSettings);
}

}  // namespace properties
