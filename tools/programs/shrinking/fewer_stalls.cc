#include "tools/programs/shrinking/fewer_stalls.h"

#include <algorithm>
#include <utility>

#include "protocols/core/check.h"
#include "tools/programs/shrinking/pieces.h"

namespace tools::stalls {
namespace {

using sim::programs::Stall;

bool Try(const List& candidate, Trials trials, List& best) {
  std::optional<List> occurred = trials.are_spent() ? std::nullopt : trials.run(candidate);
  // Two processes of one program have the same points, so a listed stall may occur twice.
  if (!occurred || occurred->size() > candidate.size()) return false;
  best = *std::move(occurred);
  return true;
}

std::vector<core::Duration> RoundLengthsUpTo(core::Duration longest) {
  std::vector<core::Duration> lengths;
  for (core::Duration unit = std::chrono::microseconds(10); unit < longest; unit *= 10) {
    for (const int factor : {1, 2, 5}) {
      if (factor * unit < longest) lengths.push_back(factor * unit);
    }
  }
  return lengths;
}

// Finds the lowest limit on the chosen stalls with which the run still fails.
void Limit(absl::FunctionRef<bool(const Stall&)> is_chosen, Trials trials, List& list) {
  core::Duration longest{};
  for (const Stall& stall : list) longest = std::max(longest, is_chosen(stall) ? stall.length : core::Duration{});
  const std::vector<core::Duration> lengths = RoundLengthsUpTo(longest);
  std::size_t too_short = 0, enough = lengths.size();
  while (too_short < enough && !trials.are_spent()) {
    const std::size_t middle = (too_short + enough) / 2;
    List limited = list;
    for (Stall& stall : limited)
      stall.length = is_chosen(stall) ? std::min(stall.length, lengths[middle]) : stall.length;
    Try(limited, trials, list) ? enough = middle : too_short = middle + 1;
  }
  CHECK(too_short <= enough);
  for (Stall& stall : list) {
    if (is_chosen(stall) && too_short > 0) stall.too_short = lengths[too_short - 1];
    if (stall.too_short >= stall.length) stall.too_short = {};
  }
}

}  // namespace

List Fewer(List list, Trials trials) {
  const auto length = [&] { return list.size(); };
  const auto has_budget = [&](std::size_t /*piece*/) { return !trials.are_spent(); };
  const auto try_without = [&](std::size_t begin, std::size_t end) {
    if (trials.are_spent()) return;
    List rest = list;
    rest.erase(rest.begin() + static_cast<std::ptrdiff_t>(begin), rest.begin() + static_cast<std::ptrdiff_t>(end));
    Try(rest, trials, list);
  };
  bool is_shorter = pieces::RemoveHalves(length, has_budget, try_without);
  while (is_shorter) is_shorter = pieces::RemovePieces(1, length, try_without);
  // Stalls may cancel one another, so one alone may suffice although none can be removed singly.
  for (std::size_t i = 0; list.size() > 2 && list.size() <= sim::programs::StallList::kMostTold && i < list.size(); ++i)
    Try({list[i]}, trials, list);
  return list;
}

List Shorter(List list, Trials trials) {
  constexpr std::size_t kMostShortenedAlone = 4;
  Limit([](const Stall& /*any*/) { return true; }, trials, list);
  for (std::size_t i = 0; list.size() <= kMostShortenedAlone && i < list.size(); ++i) {
    const auto key = list[i].key();
    if (list.size() > 1) Limit([&](const Stall& stall) { return stall.key() == key; }, trials, list);
    if (i >= list.size()) break;
    // A stall at its site is easier to read than one inside a callee, and so is a round length.
    List plain = list;
    if (std::exchange(plain[i].steps, 0) > 0) Try(plain, trials, list);
  }
  List round = list;
  for (Stall& stall : round) {
    const std::vector<core::Duration> lengths = RoundLengthsUpTo(2 * Stall::kLongest);
    stall.length = *std::ranges::lower_bound(lengths, stall.length);
  }
  if (!std::ranges::equal(round, list, {}, &Stall::length, &Stall::length)) Try(round, trials, list);
  return list;
}

List Merged(const List& list, Trials trials) {
  const core::Duration length = std::min<core::Duration>(TotalLength(list), Stall::kLongest);
  List longer = list, merged;
  for (Stall& stall : longer) {
    stall.length = length;
    stall.too_short = {};
  }
  if (!Try(longer, trials, merged)) return list;
  merged = Fewer(std::move(merged), trials);
  return merged.size() < list.size() ? merged : list;
}

core::Duration TotalLength(const List& list) {
  core::Duration total{};
  for (const Stall& stall : list) total += stall.length;
  return total;
}

}  // namespace tools::stalls
