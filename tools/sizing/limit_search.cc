#include "tools/sizing/limit_search.h"

#include <algorithm>

#include "tools/comparing/margin.h"

namespace tools::sizing {
namespace {

constexpr std::uint64_t kBracketShare = 8;  // a bracket may be an eighth of its upper end

// Rounds down to two significant digits.
std::uint64_t TwoDigits(std::uint64_t value) { return value < 100 ? value : TwoDigits(value / 10) * 10; }

class SeedSearch {
 public:
  SeedSearch(Trials& trials, Question question, const Settings& settings, const LimitRange& range, std::size_t seed)
      : trials_(trials), question_(question), settings_(settings), range_(range), seed_(seed), margin_(0, range.most) {}

  // Tries `amount`, then moves outwards in growing steps until there is a bracket, and narrows the bracket.
  void From(std::uint64_t amount, std::uint64_t step) {
    Try(amount);
    for (; fails() == 0 && holds() < range_.most; step *= 3) Try(Above(holds(), step));
    if (const std::uint64_t guess = Guess(); guess > holds() && guess < fails() - Step(fails())) {
      Try(guess);
      const std::uint64_t next = holds() == guess ? Above(guess, Step(guess)) : guess - Step(guess);
      if (next > holds() && next < fails()) Try(next);
    }
    for (step = Step(fails()); holds() == 0 && fails() > range_.least; step *= 3)
      Try(TwoDigits(fails() - std::min(step, (fails() + 1) / 2)));
    while (const auto next = margin_.Narrow(kBracketShare)) Try(*next);
  }
  void Near(std::uint64_t amount) { From(amount, Step(amount)); }

  [[nodiscard]] std::uint64_t holds() const { return margin_.Margins().front().holds_at.value_or(0); }
  [[nodiscard]] std::uint64_t fails() const { return margin_.Margins().front().breaks_at.value_or(0); }

 private:
  static std::uint64_t Step(std::uint64_t amount) { return std::max<std::uint64_t>(1, amount / kBracketShare); }
  static std::uint64_t Above(std::uint64_t amount, std::uint64_t step) {
    return std::max(amount + 1, TwoDigits(amount + step));
  }

  void Try(std::uint64_t amount) {
    amount = std::clamp(amount, range_.least, range_.most);
    MarginResult result;
    result.kind = At(amount).lossless() ? MarginResult::Kind::kHolds : MarginResult::Kind::kBroken;
    margin_.Tell(amount, {{"no loss", result}});
  }

  // A full pipeline loses all further spans, so the share lost tells by how much the amount was too large. 0: no guess.
  std::uint64_t Guess() {
    if (fails() == 0) return 0;
    const Trial trial = At(fails());
    if (trial.lost == 0) return 0;
    const std::uint64_t whole = question_ == Question::kOutage ? trial.load / std::chrono::seconds(1) : fails();
    const std::uint64_t excess = whole * trial.lost / (trial.lost + trial.stored);
    return TwoDigits(excess < fails() ? fails() - excess : fails() / 8);
  }

  Trial At(std::uint64_t amount) { return trials_.Run({.question = question_, .amount = amount}, settings_, seed_); }

  Trials& trials_;
  Question question_;
  const Settings& settings_;
  LimitRange range_;
  std::size_t seed_;
  MarginSearch margin_;
};

Limit Combined(const std::vector<SeedSearch>& searches) {
  Limit limit;
  for (const SeedSearch& search : searches) {
    limit.by_seed.push_back(search.holds());
    if (search.fails() != 0 && (limit.fails == 0 || search.fails() < limit.fails)) limit.fails = search.fails();
  }
  limit.holds = std::ranges::min(limit.by_seed);
  return limit;
}

}  // namespace

Limit FindLimit(Trials& trials, Question question, const Settings& settings, const LimitRange& range) {
  std::vector<SeedSearch> searches;
  searches.reserve(trials.seeds());
  for (std::size_t seed = 0; seed < trials.seeds(); ++seed)
    searches.emplace_back(trials, question, settings, range, seed);
  const auto try_all = [&](std::uint64_t amount) {
    trials.ForEachSeed([&](std::size_t seed) { searches[seed].Near(amount); });
    return Combined(searches);
  };
  searches.front().From(range.first, 3 * range.first);
  Limit limit = try_all(searches.front().holds());
  if (range.required != 0 && (limit.fails == 0 || range.required < limit.fails)) limit = try_all(range.required);
  // Back-offs are random, so a seed can fail below an amount at which it held.
  for (std::uint64_t tried = 0; limit.holds != 0 && limit.holds != tried;) {
    tried = limit.holds;
    limit = try_all(tried);
  }
  return limit;
}

}  // namespace tools::sizing
