#include "tools/binding/catalog.h"

#include <utility>

#include "tools/binding/parameter_limits.h"

namespace tools {
namespace {

// Filled before main by the generated bindings.
std::map<std::string, Protocol, std::less<>>& All() {
  static std::map<std::string, Protocol, std::less<>> all;
  return all;
}

std::map<std::string, Protocol, std::less<>>& Unlisted() {
  static std::map<std::string, Protocol, std::less<>> unlisted;
  return unlisted;
}

}  // namespace

const std::map<std::string, Protocol, std::less<>>& Catalog() { return All(); }

void AddToCatalog(Protocol protocol) {
  const std::string name = protocol.name;
  if (protocol.origin == Origin::kShipped) {
    if (All().contains(name)) return;
    protocol.check = [name, parameters = protocol.parameters, own = std::move(protocol.check)](const sim::Plan& plan) {
      const absl::Status status = own(plan);
      return status.ok() ? CheckTimeoutProducts(name, parameters, plan) : status;
    };
  }
  All()[name] = std::move(protocol);
}

void AddUnlisted(Protocol protocol) {
  const std::string name = protocol.name;
  Unlisted()[name] = std::move(protocol);
}

std::vector<std::string> Vocabulary::FaultPoints() const {
  std::vector<std::string> names;
  if (probes == nullptr) return names;
  for (const core::Probe& point : probes->OfKind(core::Probe::Kind::kFaultPoint)) {
    if (names.empty() || names.back() != point.name) names.emplace_back(point.name);
  }
  return names;
}

const Protocol* FindProtocol(std::string_view name) {
  for (const auto* protocols : {&All(), &Unlisted()}) {
    if (const auto found = protocols->find(name); found != protocols->end()) return &found->second;
  }
  return nullptr;
}

}  // namespace tools
