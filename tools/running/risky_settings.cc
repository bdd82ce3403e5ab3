#include "tools/running/risky_settings.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "invariants/traits.h"
#include "protocols/collector/tiers/topology.h"
#include "protocols/core/params.h"
#include "sim/liveness/time_bounds.h"
#include "tools/running/caveats.h"
#include "tools/running/timeouts.h"

namespace tools {
namespace {

using Cure = std::function<void(Experiment&)>;
using collector::tiers::Tier;

// A timeout that is too short is cured with this multiple of the time that it waits for.
constexpr int kAmple = 4;

Cure OnPlan(std::function<void(sim::Plan&)> edit) {
  return [edit = std::move(edit)](Experiment& experiment) { edit(experiment.scenario.plan); };
}
Cure OnTraffic(std::function<void(collector::Traffic&)> edit) {
  return [edit = std::move(edit)](Experiment& experiment) {
    auto traffic = std::make_shared<collector::Traffic>(*experiment.traffic);
    edit(*traffic);
    experiment.traffic = std::move(traffic);
  };
}
Cure OnTier(std::size_t place, std::function<void(Tier&)> edit) {
  return OnTraffic([place, edit = std::move(edit)](collector::Traffic& traffic) {
    auto topology = std::make_shared<collector::tiers::Topology>(*traffic.tiers.topology);
    edit(topology->tiers[place]);
    traffic.tiers.topology = std::move(topology);
  });
}

// An empty value restores the default.
void SetParameter(const core::Parameter& parameter, sim::Plan& plan) {
  std::erase_if(plan.config, [&](const core::Parameter& given) { return given.key == parameter.key; });
  if (!parameter.value.empty()) plan.config.push_back(parameter);
}

void RemoveRevision(const core::Parameter& changed, sim::Plan& plan) {
  const auto makes_it = [&](const auto& fault) {
    const int kind = sim::FindFaultKind(fault.kind);
    return kind >= 0 && sim::SettingOf(*sim::FaultKinds()[static_cast<std::size_t>(kind)], fault.params) == changed;
  };
  std::erase_if(plan.faults, makes_it);
  if (plan.windows) std::erase_if(*plan.windows, makes_it);
}

class RiskFinder {
 public:
  explicit RiskFinder(const Experiment& experiment)
      : experiment_(experiment), protocol_(*experiment.protocol), plan_(experiment.scenario.plan) {}

  std::vector<RiskySetting> Find() {
    const auto& cluster = experiment_.scenario.proto.cluster();
    LookAtProtocol();
    // The callers' links have the settings of cluster.network, unless they have a block of their own.
    const bool has_own = experiment_.traffic ? cluster.has_exports() : cluster.has_clients();
    const auto callers = experiment_.traffic ? &sim::Plan::exporter : &sim::Plan::client;
    LookAtLinks("cluster.network", &sim::Plan::peer, has_own ? &sim::Plan::peer : callers);
    if (has_own) LookAtLinks(experiment_.traffic ? "cluster.exports" : "cluster.clients", callers, callers);
    experiment_.traffic ? LookAtExporters(*experiment_.traffic) : LookAtClients();
    return std::move(risks_);
  }

 private:
  using Links = sim::LinkPlan sim::Plan::*;

  void LookAtProtocol() {
    constexpr std::uint32_t kManyNodes = 100;
    LookAtParameters(plan_);
    std::set<std::string> revisions;  // a seed file repeats each for every window
    for (const core::Parameter& changed : sim::Revisions(plan_)) {
      if (revisions.insert(changed.key + "=" + changed.value).second) LookAtRevision(changed);
    }
    if (const auto drift = NeedsOf(plan_).drift; drift && std::uint64_t{*drift} * 1000 < plan_.clock.max_drift_ppb) {
      risks_.push_back({invariants::NamesWithAny(invariants::kOfFreshReads),
                        "cluster.clock.drift is above the drift that the protocol assumes",
                        OnPlan([](sim::Plan& plan) { plan.clock.max_drift_ppb = 0; })});
    }
    if (plan_.nodes > kManyNodes) {
      risks_.push_back(
          {{"bounded-queues"},
           "with this many cluster.nodes, broadcasts may need a higher run.max_pending",
           OnPlan([](sim::Plan& plan) { plan.max_pending = std::uint64_t{100} * plan.nodes * plan.nodes; })});
    }
  }

  void LookAtRevision(const core::Parameter& changed) {
    sim::Plan later = plan_;
    SetParameter(changed, later);
    const std::size_t first = risks_.size();
    LookAtParameters(later);
    for (RiskySetting& risk : std::span(risks_).subspan(first)) {
      risk.text = "after change_parameter, " + risk.text;
      risk.cure = OnPlan([changed](sim::Plan& plan) { RemoveRevision(changed, plan); });
    }
  }

  void LookAtParameters(const sim::Plan& plan) {
    constexpr std::uint64_t kSmallBatch = 8;
    const core::Needs needs = NeedsOf(plan);
    if (!needs.obstacle.empty()) OfProgress("cluster.config." + std::string(needs.obstacle), WithoutObstacle(plan));
    const auto batch = std::ranges::find(plan.config, "max_batch", &core::Parameter::key);
    if (batch != plan.config.end() && core::ParseCount(batch->value).value_or(UINT64_MAX) <= kSmallBatch) {
      risks_.push_back({{"updates-spread"},
                        "cluster.config.max_batch may be too small to catch up on this load",
                        OnPlan([](sim::Plan& cured) {
                          SetParameter({"max_batch", ""}, cured);
                        })});
    }
    const sim::Delay answer = AwaitedAnswer(plan);
    if (!needs.answer || *needs.answer >= answer.typical) return;
    const auto& where = experiment_.scenario.where.where;
    const std::string compared_as = where.contains(kComparedAs) ? where.at(kComparedAs) : "";
    OfProgress(ShortTimeout(protocol_, plan, answer.longest, compared_as),
               OnPlan([&protocol = protocol_, answer](sim::Plan& cured) {
                 LengthenTimeouts(protocol, answer.longest, cured);
                 // Longer timeouts make requests longer, and clients that give up on them would hide the cure.
                 const core::Duration request = RequestAmong(cured.workload.clients, cured, protocol.needs(cured));
                 cured.workload.timeout = std::max(cured.workload.timeout, request);
               }));
  }

  // Resets the parameter that makes the obstacle, or else all.
  [[nodiscard]] Cure WithoutObstacle(const sim::Plan& plan) const {
    for (const core::Parameter& given : plan.config) {
      sim::Plan without = plan;
      SetParameter({given.key, ""}, without);
      if (protocol_.check(without).ok() && NeedsOf(without).obstacle.empty())
        return OnPlan([key = given.key](sim::Plan& cured) { SetParameter({key, ""}, cured); });
    }
    return OnPlan([](sim::Plan& cured) { cured.config.clear(); });
  }

  void LookAtLinks(const char* path, Links links, Links heirs) {
    const auto look_at = [&]<class T>(T sim::LinkPlan::*field, const char* text) {
      if (plan_.*links.*field == T{}) return;
      OfProgress(absl::StrCat(path, text),
                 OnPlan([=](sim::Plan& plan) { plan.*links.*field = plan.*heirs.*field = T{}; }));
    };
    look_at(&sim::LinkPlan::loss, ".loss loses packets without any fault");
    look_at(&sim::LinkPlan::loss_burst, ".loss_burst loses packets without any fault");
    look_at(&sim::LinkPlan::corrupt, ".corrupt loses packets without any fault");
    look_at(&sim::LinkPlan::bandwidth, ".bandwidth may be too low for this load");
  }

  // For the rules of service, a timeout below the time of a request is a caveat.
  void LookAtClients() {
    const core::Duration request = RequestAmong(plan_.workload.clients, plan_, NeedsOf(plan_));
    const core::Duration timeout = plan_.workload.timeout;
    const Cure cure = OnPlan([request](sim::Plan& plan) { plan.workload.timeout = kAmple * request; });
    // Clients that get no answer keep asking after the faults, and a protocol's load may end its leaders' terms.
    if (timeout < request)
      return risks_.push_back({invariants::NamesWithAny(invariants::kOfHealedCore),
                               "clients keep asking, since workload.timeout is too short", cure});
    if (timeout >= std::min(request * 3 / 2, sim::RequestOf(plan_).longest)) return;
    risks_.push_back(
        {invariants::NamesWithAny(invariants::kOfService), "many requests take longer than workload.timeout", cure});
  }

  // Exporters belong to the system under test, so their settings excuse nothing.
  void LookAtExporters(const collector::Traffic& traffic) {
    const core::Duration request = RequestAmong(traffic.generated.services, plan_, NeedsOf(plan_));
    const core::Duration ample = kAmple * std::max(request, sim::RequestOf(plan_).longest);
    const auto look_at = [&](core::Duration timeout, const std::string& field, Cure cure) {
      if (timeout == core::Duration{} || timeout >= request) return;
      const std::string time = core::FormatDuration(std::chrono::ceil<std::chrono::milliseconds>(request));
      OfProgress(absl::StrCat(field, " is too short: an export may take ", time), std::move(cure));
    };
    look_at(traffic.exporter.timeout, "traces.exporter.timeout",
            OnTraffic([ample](collector::Traffic& cured) { cured.exporter.timeout = ample; }));
    look_at(traffic.exporter.deadline, "traces.exporter.deadline",
            OnTraffic([](collector::Traffic& cured) { cured.exporter.deadline = {}; }));
    for (std::size_t place = 0; traffic.tiers.topology && place < traffic.tiers.topology->tiers.size(); ++place) {
      const Tier& tier = traffic.tiers.topology->tiers[place];
      for (std::size_t i = 0; i < tier.exporters.size(); ++i) {
        const std::string path = absl::StrCat(tier.name, ".exporters[", i, "]");
        look_at(tier.exporters[i].queue.timeout, path + ".timeout",
                OnTier(place, [=](Tier& cured) { cured.exporters[i].queue.timeout = ample; }));
        if (!tier.exporters[i].resolver) continue;
        look_at(tier.exporters[i].resolver->timeout, path + ".resolver.timeout",
                OnTier(place, [=](Tier& cured) { cured.exporters[i].resolver->timeout = ample; }));
      }
      if (!tier.assemble) continue;
      look_at(tier.assemble->fetch_timeout, tier.name + ".assemble.fetch_timeout",
              OnTier(place, [=](Tier& cured) { cured.assemble->fetch_timeout = ample; }));
      risks_.push_back({{"skew-tolerance"},
                        "clocks differ by more than " + tier.name + ".assemble.max_clock_skew",
                        OnTier(place, [](Tier& cured) { cured.assemble->max_clock_skew = std::chrono::years(1); })});
    }
  }

  [[nodiscard]] core::Needs NeedsOf(const sim::Plan& plan) const {
    return protocol_.needs ? protocol_.needs(plan) : core::Needs{};
  }
  void OfProgress(std::string text, Cure cure) {
    constexpr invariants::Traits kLiveness = invariants::kOfHealedCore | invariants::kOfService | invariants::kOfPace;
    risks_.push_back({invariants::NamesWithAny(kLiveness), std::move(text), std::move(cure)});
  }

  const Experiment& experiment_;
  const Protocol& protocol_;
  const sim::Plan& plan_;
  std::vector<RiskySetting> risks_;
};

}  // namespace

std::vector<RiskySetting> RiskySettingsOf(const Experiment& experiment) { return RiskFinder(experiment).Find(); }

}  // namespace tools
