#include "scenarios/format/programs/stall_list.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "protocols/core/params.h"
#include "scenarios/format/printable.h"

namespace scenarios {

using sim::programs::Stall;
using sim::programs::StallList;

faultline::scenarios::Stalls StoredStalls(const StallList& list) {
  faultline::scenarios::Stalls stored;
  stored.set_seed(std::to_string(list.seed));
  stored.set_drawn(list.drawn);
  for (const Stall& stall : list.stalls) {
    faultline::scenarios::Stall& added = *stored.add_stall();
    added.set_node(stall.node);
    added.set_point(std::to_string(stall.point));
    added.set_pass(stall.pass);
    added.set_steps(stall.steps);
    added.set_length(core::FormatDuration(stall.length));
    if (stall.too_short > core::Duration{}) added.set_too_short(core::FormatDuration(stall.too_short));
    added.set_place(Printable(stall.place));
  }
  return stored;
}

absl::StatusOr<StallList> ParseStalls(const faultline::scenarios::Stalls& stored) {
  const absl::StatusOr<std::uint64_t> seed = core::ParseCount(stored.seed());
  if (!seed.ok() || std::cmp_greater(stored.stall_size(), StallList::kMost))
    return absl::InvalidArgumentError("want a `seed`, and at most 100000 stalls");
  StallList list{.seed = *seed, .drawn = stored.drawn()};
  for (const faultline::scenarios::Stall& stall : stored.stall()) {
    const absl::StatusOr<std::uint64_t> point = core::ParseCount(stall.point());
    const absl::StatusOr<core::Duration> length = core::ParseDuration(stall.length());
    if (!point.ok() || !length.ok() || *length > Stall::kLongest || stall.steps() > Stall::kMostSteps)
      return absl::InvalidArgumentError(
          "want a `point`, a `length` of at most 1s, and at most 31 `steps` in each stall");
    list.stalls.push_back({stall.node(), *point, stall.pass(), stall.steps(), *length,
                           core::ParseDuration(stall.too_short()).value_or(core::Duration{}), stall.place()});
  }
  return list;
}

std::vector<std::string> StallLines(const faultline::scenarios::SeedFile& file) {
  // Linux takes the processor from a thread for a few milliseconds at a time. Timeouts are seldom that short, but
  // tests do measure tenths of a millisecond.
  constexpr core::Duration kUsualWait = std::chrono::milliseconds(5), kShortestTimeout = std::chrono::microseconds(50);
  constexpr std::size_t kFewStalls = 3;  // many of them may need their lengths only to keep their order
  const absl::StatusOr<StallList> list = ParseStalls(file.stalls());
  if (!list.ok() || file.stalls().seed() != file.seed()) return {};
  if (list->stalls.empty()) return {"it needs no stall"};
  const auto text = [](core::Duration length) {
    return core::FormatDuration(std::chrono::ceil<std::chrono::microseconds>(length));
  };
  std::vector<std::string> lines;
  for (const Stall& stall : list->stalls) {
    if (!stall.place.empty())
      lines.push_back(absl::StrCat("n", stall.node, " stalls for ", text(stall.length), " in ", stall.place));
  }
  const Stall& longest = *std::ranges::max_element(list->stalls, {}, &Stall::length);
  std::string need = (list->stalls.size() == 1 ? "a stall of " : "stalls of up to ") + text(longest.length) +
                     (list->stalls.size() == 1 ? " is" : " are") + " enough";
  if (longest.too_short > core::Duration{}) need += ", and " + core::FormatDuration(longest.too_short) + " is not";
  if (longest.length <= kUsualWait)
    need += longest.too_short < kShortestTimeout ? ": probably a race" : ": a race, or a very tight timeout";
  if (longest.too_short >= kUsualWait && list->stalls.size() <= kFewStalls)
    need += ": look for a timeout or a sleep of about that length";
  lines.push_back(need);
  return lines;
}

}  // namespace scenarios
