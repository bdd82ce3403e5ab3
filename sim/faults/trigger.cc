#include "sim/faults/trigger.h"

#include <algorithm>
#include <charconv>
#include <chrono>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "protocols/core/params.h"
#include "protocols/core/words.h"
#include "sim/faults/pattern.h"

namespace sim {
namespace {

constexpr core::Duration kLongest = std::chrono::hours{24};

std::optional<std::uint32_t> Number(std::string_view text) {
  std::uint32_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (text.empty() || error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return number;
}

std::optional<core::NodeId> ReadNode(std::string_view text) {
  const std::optional<std::uint32_t> number = text.starts_with('n') ? Number(text.substr(1)) : std::nullopt;
  return number ? std::optional(core::NodeId{*number}) : std::nullopt;
}

bool IsName(std::string_view text) {
  constexpr std::string_view kLetters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_";
  return !text.empty() && text.find_first_not_of(kLetters) == std::string_view::npos;
}

// "n1", or "n2->n4".
bool ReadPlaces(std::string_view text, Trigger& trigger) {
  constexpr std::string_view kArrow = "->";
  const std::size_t arrow = text.find(kArrow);
  trigger.node = ReadNode(arrow == std::string_view::npos ? text : text.substr(arrow + kArrow.size()));
  if (arrow != std::string_view::npos) trigger.from = ReadNode(text.substr(0, arrow));
  return trigger.node && trigger.from.has_value() == (arrow != std::string_view::npos);
}

bool ReadWord(std::string_view word, Trigger& trigger) {
  if (word.starts_with('#')) {
    const std::optional<std::uint32_t> occurrence = Number(word.substr(1));
    trigger.occurrence = occurrence.value_or(0);
    return trigger.occurrence > 0;
  }
  if (word.starts_with('+') || word.starts_with('@')) {
    const absl::StatusOr<core::Duration> length = core::ParseDuration(word.substr(1));
    if (length.ok()) (word.front() == '+' ? trigger.after : trigger.since) = *length;
    return length.ok() && *length <= kLongest;
  }
  return ReadPlaces(word, trigger);
}

// The pattern with its quotes, or nothing. It reaches to the last quote, so it may contain others.
std::string_view QuotedPattern(std::string_view text) {
  const std::size_t first = text.find('\''), last = text.rfind('\'');
  return first == last ? std::string_view() : text.substr(first, last - first + 1);
}

}  // namespace

absl::StatusOr<Trigger> ParseTrigger(std::string_view text) {
  Trigger trigger;
  std::string rest(text);
  if (const std::string_view quoted = QuotedPattern(text); !quoted.empty()) {
    trigger.pattern = quoted.substr(1, quoted.size() - 2);
    if (!IsPattern(trigger.pattern)) return absl::InvalidArgumentError(kWantPattern);
    rest.replace(rest.find('\''), quoted.size(), " ");
  }
  const std::vector<std::string_view> words = core::SplitWords(rest);
  const std::size_t most_words = rest.find('@') == std::string_view::npos ? 4 : 5;
  bool understood = !words.empty() && words.size() <= most_words && IsName(words.front());
  for (std::size_t i = 1; understood && i < words.size(); ++i) understood = ReadWord(words[i], trigger);
  if (!understood) {
    return absl::InvalidArgumentError(
        absl::StrCat("want a fact or a message, optionally with a place, an occurrence and a delay, as in "
                     "\"LeaderElected n1 #2\" or \"Append n2->n4 #3 +5ms\", got \"",
                     std::string(text), "\""));
  }
  trigger.what = std::string(words.front());
  return trigger;
}

std::string FormatTrigger(const Trigger& trigger) {
  std::string text = trigger.what;
  if (!trigger.pattern.empty()) text += " '" + trigger.pattern + "'";
  if (trigger.from) text += " n" + std::to_string(core::Number(*trigger.from)) + "->";
  if (trigger.node) text += (trigger.from ? "n" : " n") + std::to_string(core::Number(*trigger.node));
  if (trigger.occurrence != 1) text += " #" + std::to_string(trigger.occurrence);
  if (trigger.since > core::Duration{}) text += " @" + core::FormatDuration(trigger.since);
  if (trigger.after > core::Duration{}) text += " +" + core::FormatDuration(trigger.after);
  return text;
}

void Triggers::Await(std::uint32_t who, const Trigger& trigger, Kind kind, std::uint32_t type, std::uint32_t series) {
  const Awaited added{who, kind, type, trigger.from, trigger.node, trigger.occurrence, trigger.since, series};
  const auto is_later = [&](const Awaited& other) { return other.since > added.since; };
  if (trigger.since == core::Duration{}) {
    awaited_.push_back(added);
  } else {
    dormant_.insert(std::partition_point(dormant_.begin(), dormant_.end(), is_later), added);
  }
  Summarise();
}

void Triggers::ArmNext() {
  const Awaited next = dormant_.back();
  dormant_.pop_back();
  std::erase_if(awaited_, [&](const Awaited& other) { return next.series != 0 && other.series == next.series; });
  awaited_.push_back(next);
  Summarise();
}

void Triggers::Summarise() {
  types_.fill(watches_all_ ? UINT64_MAX : 0);
  for (const Awaited& one : awaited_) types_[static_cast<std::size_t>(one.kind)] |= std::uint64_t{1} << one.type % 64;
  next_since_ = dormant_.empty() ? core::Duration::max() : dormant_.back().since;
}

}  // namespace sim
