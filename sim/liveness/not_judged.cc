#include "sim/liveness/not_judged.h"

#include <algorithm>

namespace sim {

std::vector<NotJudged> ListNotJudged(std::span<const Silenced> silenced, std::span<const Exclusion> exclusions) {
  std::vector<NotJudged> list;
  std::vector<const Assumption*> broken;
  for (auto next = silenced.begin(); next != silenced.end();) {
    const std::string_view invariant = next->first;
    bool has_reasons = true;
    broken.clear();
    for (; next != silenced.end() && next->first.data() == invariant.data(); ++next) {
      has_reasons &= std::ranges::count(exclusions, next->second, &Exclusion::fact) > 0;
      for (const Exclusion& exclusion : exclusions) {
        if (exclusion.fact == next->second && std::ranges::count(broken, exclusion.broken) == 0)
          broken.push_back(exclusion.broken);
      }
    }
    if (!has_reasons) continue;
    const Assumption::Of most_basic = std::ranges::max(broken, {}, &Assumption::of)->of;
    for (const Assumption* assumption : broken) {
      if (assumption->of == most_basic) list.push_back({std::string(invariant), assumption});
    }
  }
  return list;
}

std::string NeedsOf(std::string_view invariant, std::span<const NotJudged> list) {
  std::string text;
  for (const NotJudged& entry : list) {
    if (entry.invariant == invariant && entry.broken != nullptr)
      text.append(text.empty() ? "it needs " : ", and ").append(entry.broken->need);
  }
  return text;
}

}  // namespace sim
