#include "tools/running/difference.h"

#include <algorithm>
#include <charconv>
#include <optional>

#include "tools/support/number_text.h"

namespace tools {
namespace {

std::string Point(std::uint64_t event, core::Duration time) {
  return "event " + Grouped(event) + " (" + Seconds(time) + ")";
}

// A longer run has its rungs further apart. Returns the rungs of `run` that `other` would have too, and its end.
std::vector<scenarios::Rung> ComparableRungs(const scenarios::Expected& run, const scenarios::Expected& other) {
  const std::uint64_t stride = other.ladder.size() > 1 ? std::max<std::uint64_t>(other.ladder.front().event, 1) : 1;
  std::vector<scenarios::Rung> rungs = run.ladder;
  std::erase_if(rungs,
                [&](const scenarios::Rung& rung) { return rung.event % stride != 0 && rung.event != run.events; });
  return rungs;
}

// Locates the difference between the last checkpoint (rung) that agrees and the first that does not.
std::string BetweenRungs(const scenarios::Expected& then, const scenarios::Expected& now) {
  std::string after = "the start";
  const std::vector<scenarios::Rung> old_rungs = ComparableRungs(then, now);
  const std::vector<scenarios::Rung> new_rungs = ComparableRungs(now, then);
  const std::size_t common = std::min(old_rungs.size(), new_rungs.size());
  for (std::size_t i = 0; i < common; ++i) {
    const scenarios::Rung& rung = old_rungs[i];
    if (rung.event != new_rungs[i].event || rung.digest != new_rungs[i].digest)
      return "first difference between " + after + " and " + Point(rung.event, rung.time);
    after = Point(rung.event, rung.time);
  }
  if (old_rungs.size() == new_rungs.size()) return "all intermediate digests are equal, only the end differs";
  return "equal up to " + after + ", then " + Grouped(now.events) + " events instead of " + Grouped(then.events);
}

// "204 1.230000s n3 term=t7" in its parts.
struct Change {
  std::uint64_t event = UINT64_MAX;     // UINT64_MAX: no more changes
  std::string_view time, field, value;  // the field with its node, "n3 term"
};

Change Parse(std::string_view line) {
  Change change;
  const std::size_t space = line.find(' ');
  const std::size_t equals = std::min(line.find('='), line.size());
  const std::size_t next = std::min(line.find(' ', space + 1), equals);
  std::from_chars(line.data(), line.data() + std::min(space, line.size()), change.event);
  if (space >= next || next >= equals) return change;  // unknown format: use only the event number
  change.time = line.substr(space + 1, next - space - 1);
  change.field = line.substr(next + 1, equals - next - 1);
  change.value = line.substr(std::min(equals + 1, line.size()));
  return change;
}

// The first difference in the nodes' states.
class StateDifference {
 public:
  StateDifference(const sim::Trail& then, const sim::Trail& now)
      : then_(then.changes), now_(now.changes), until_(std::min(then.changes_until, now.changes_until)) {
    while (at_ < then_.size() && at_ < now_.size() && then_[at_] == now_[at_]) ++at_;
    was_ = ChangeAt(then_);
    is_ = ChangeAt(now_);
  }

  bool found() const { return event() <= until_; }
  std::uint64_t event() const { return std::min(was_.event, is_.event); }
  std::string_view time() const { return was_.event <= is_.event ? was_.time : is_.time; }

  // "n3 term: t7, now t8". The field may have changed in only one of the runs.
  std::string Text() const {
    if (was_.event == is_.event && was_.field == is_.field) {
      const bool later = was_.value == is_.value;  // the same change at another time, which may also be earlier
      return Text(was_.field, was_.value, later ? "at " + std::string(is_.time) : is_.value);
    }
    const bool only_now = is_.event < was_.event || (is_.event == was_.event && Has(now_, was_));
    const Change& one = only_now ? is_ : was_;
    const std::string before = Before(one.field);
    return only_now ? Text(one.field, before, one.value) : Text(one.field, one.value, before);
  }

 private:
  static std::string Text(std::string_view field, std::string_view then, std::string_view now) {
    return std::string(field) + ": " + std::string(then) + ", now " + std::string(now);
  }
  Change ChangeAt(const std::vector<std::string>& changes) const {
    return at_ < changes.size() ? Parse(changes[at_]) : Change{};
  }
  // Whether a later entry changes the same field in the same event.
  bool Has(const std::vector<std::string>& changes, const Change& wanted) const {
    for (std::size_t i = at_; i < changes.size(); ++i) {
      const Change change = Parse(changes[i]);
      if (change.event != wanted.event) return false;
      if (change.field == wanted.field) return true;
    }
    return false;
  }
  // The field's last value on which both runs agreed.
  std::string Before(std::string_view field) const {
    for (std::size_t i = at_; i > 0; --i) {
      const Change change = Parse(then_[i - 1]);
      if (change.field == field) return "still " + std::string(change.value);
    }
    return "still the initial value";
  }

  const std::vector<std::string>& then_;
  const std::vector<std::string>& now_;
  const std::uint64_t until_;
  std::size_t at_ = 0;
  Change was_, is_;
};

// The first event whose mark differs; nothing if the marks agree as far as both trails go.
std::optional<std::uint64_t> FirstMark(const sim::Trail& then, const sim::Trail& now) {
  const auto [was, is] = std::mismatch(then.marks.begin(), then.marks.end(), now.marks.begin(), now.marks.end());
  if (was == then.marks.end() || is == now.marks.end()) return std::nullopt;
  return was - then.marks.begin() + 1;
}

}  // namespace

std::uint64_t EventOfDifference(const scenarios::Expected& then, const scenarios::Expected& now) {
  if (const std::optional<std::uint64_t> mark = FirstMark(then.trail, now.trail)) return *mark;
  for (const scenarios::Rung& rung : then.ladder) {
    const auto same = std::ranges::find(now.ladder, rung.event, &scenarios::Rung::event);
    if (same != now.ladder.end() && same->digest != rung.digest) return rung.event;
  }
  return now.events;
}

std::string FirstDifference(const scenarios::Expected& then, const scenarios::Expected& now) {
  if (then.trail.marks.empty() || now.trail.marks.empty()) return BetweenRungs(then, now);
  const std::optional<std::uint64_t> mark = FirstMark(then.trail, now.trail);
  const StateDifference state(then.trail, now.trail);
  if (state.found() && (!mark || state.event() <= *mark)) {
    return "first difference at event " + Grouped(state.event()) + " (" + std::string(state.time()) +
           "): " + state.Text();
  }
  if (mark) {
    return "first difference at event " + Grouped(*mark) +
           (*mark <= std::min(then.trail.changes_until, now.trail.changes_until)
                ? ": the event differs, but the states of the nodes are still equal"
                : ", beyond the recorded states of the nodes");
  }
  return BetweenRungs(then, now);
}

}  // namespace tools
