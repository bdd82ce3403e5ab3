// Invariants: checks that run on facts as they are announced. To write one, see docs/protocols/writing-a-protocol.md.
//
// An invariant (`Rule` in the code) is an aggregate with one `Ruling On(NodeId, const F&)` for each fact that it
// handles. Checks that need the whole run go into `std::vector<Ruling> AtEnd()`. Both may take a last parameter `const
// LogViews&`: the replicated logs as rebuilt from all facts so far, including the current one. `On` may instead take
// `core::TrueTime now`, which no node can see. MonitorOf derives copying, fingerprinting and dispatch.
//
// An invariant applies to every protocol that announces all the facts it names, so no list pairs invariants with
// protocols. Each invariant reports how many checks it made. Zero checks prove nothing.
//
// Some invariants check events that a correct run may lack, such as a second election. They define `static constexpr
// std::string_view kNoOccasion`, which names the missing event. If only a single-node cluster can lack the event, the
// constant is called `kNoOccasionAlone`. A reason that depends on the run is a method, `WhyNoOccasion`. Any other
// invariant must make a check in every run.
//
// `check` passes the facts of a real cluster in causal order, which may differ from the order in real time. An
// invariant that relies on real time, as one about leases does, defines `static constexpr bool kNeedsRealTimeOrder =
// true`.
//
// An invariant with a deadline has a member `core::TrueTime alarm` and handles facts::Health, which it gets after the
// first event at or after that time. A run may have no alarms (sim/run.h), so `AtEnd` must find the same violations.
// Facts in `using OptionalFacts = std::variant<…>` are handled if the protocol announces them, and are not required.
//
// `std::optional<std::uint32_t> TakeWhole(NodeId, const StoredRun&, const LogViews&)` is a shortcut for many SpanStored
// facts. If it can show that all of them pass, it has the effect of `On`, and returns the number of checks.
//
// `kTraits` tells the tools how to treat an invariant (traits.h).
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "absl/functional/function_ref.h"
#include "invariants/log_view.h"
#include "invariants/traits.h"
#include "protocols/core/details.h"
#include "protocols/core/facts.h"
#include "protocols/core/facts/health_facts.h"
#include "protocols/core/fingerprint.h"
#include "protocols/core/likely.h"
#include "protocols/core/text.h"
#include "protocols/core/types.h"
#include "protocols/core/variants.h"

namespace invariants {

// Tells the checks of one invariant apart, so that a violation does not shrink into another bug. By default, each place
// that calls Ruling::Broken is a kind of its own.
struct ViolationKind {
  constexpr explicit ViolationKind(std::uint32_t line = __builtin_LINE()) : value(line) {}
  std::uint32_t value;
};

// An invariant's result for one fact.
class [[nodiscard]] Ruling {
 public:
  // The fact was recorded for later, and no check was made.
  static Ruling Noted() { return Ruling(Result::kNoted); }
  static Ruling Fine(std::uint32_t times = 1) {
    Ruling ruling(Result::kFine);
    ruling.times_ = times;
    return ruling;
  }
  // These are inline and leave their work to cold functions. Otherwise the address of a handler's result would escape,
  // and every check would pass its result through memory.
  [[gnu::always_inline]] static Ruling Broken(std::string why, ViolationKind kind = ViolationKind()) {
    return {Result::kBroken, 1, Hold(std::move(why), kind)};
  }
  // The same with the parts of the message, as for core::Texts. A handler that builds no string needs no stack frame.
  // Each NodeId among the parts goes into Details::nodes.
  template <class First, class Second, class... Rest>
  requires(!std::is_same_v<Second, ViolationKind>) [[gnu::always_inline]] static Ruling
      Broken(First first, Second second, Rest... rest) {
    return {Result::kBroken, 1, Join(first, second, rest...)};
  }
  // The invariant cannot be decided, for the reason `why`. The verdict is inconclusive even if earlier checks passed.
  [[gnu::always_inline]] static Ruling Undecided(std::string why) {
    return {Result::kUndecided, 0, Hold(std::move(why), ViolationKind(0))};
  }
  // Undecided for a reason that more time cannot remove. A campaign tolerates no such run.
  [[gnu::cold]] static Ruling Hopeless(std::string why) {
    return Undecided(std::move(why)).With({.is_hopeless = true});
  }
  // For a broken or undecided ruling: `Ruling::Broken(why).With({.key = 3})`.
  [[gnu::cold]] Ruling With(core::Details details) && {
    if (why_ == nullptr) return std::move(*this);
    if (details.nodes.empty()) details.nodes = std::move(why_->details.nodes);
    if (details.work == core::Details::Work::kNone) details.work = why_->details.work;
    details.is_hopeless |= why_->details.is_hopeless;
    why_->details = std::move(details);
    return std::move(*this);
  }
  // Keeps the other details.
  [[gnu::cold]] Ruling WithWork(core::Details::Work work) && {
    if (why_ != nullptr) why_->details.work = work;
    return std::move(*this);
  }
  std::uint32_t judged() const { return times_; }
  bool explained() const { return why_ != nullptr; }  // broken or undecided
  bool broken() const { return result_ == Result::kBroken; }
  bool undecided() const { return result_ == Result::kUndecided; }
  const std::string& why() const { return why_->text; }

 private:
  enum class Result : std::uint8_t { kNoted, kFine, kBroken, kUndecided };
  friend class Monitor;
  struct Reason {
    std::string text;
    ViolationKind kind;
    core::Details details{};
  };
  struct Free {
    [[gnu::cold, gnu::noinline]] void operator()(Reason* why) const { delete why; }
  };
  explicit Ruling(Result result) : result_(result) {}
  [[gnu::always_inline]] Ruling(Result result, std::uint32_t times, Reason* why)
      : result_(result), times_(times), why_(why) {}
  // The caller owns the result.
  [[gnu::cold, gnu::noinline, gnu::returns_nonnull]] static Reason* Hold(std::string&& why, ViolationKind kind) {
    return new Reason{std::move(why), kind};
  }
  // No default argument can follow the parts, so the first literal among them identifies the place.
  template <class... Parts>
  [[gnu::cold, gnu::noinline, gnu::returns_nonnull]] static Reason* Join(Parts... parts) {
    std::string_view literal;
    std::vector<core::NodeId> nodes;
    const auto look_at = [&]<class Part>([[maybe_unused]] const Part& part) {
      if constexpr (std::is_same_v<Part, const char*>) literal = literal.empty() ? part : literal;
      if constexpr (std::is_same_v<Part, core::NodeId>) nodes.push_back(part);
    };
    (look_at(parts), ...);
    Reason* const why =
        Hold(core::Texts(parts...), ViolationKind(static_cast<std::uint32_t>(core::FingerprintOf(literal).high)));
    why->details.nodes = std::move(nodes);
    return why;
  }

  Result result_;
  std::uint32_t times_ = 0;            // the number of checks made
  std::unique_ptr<Reason, Free> why_;  // set only if broken or undecided
};

// Identifies a type of fact.
using FactTag = const char*;

namespace internal {

using core::internal::kTagsOf;
using core::internal::kTypeTag;

template <class Rule>
concept JudgesAtEnd = requires(Rule rule) {
  { rule.AtEnd() } -> std::same_as<std::vector<Ruling>>;
};
template <class Rule>
concept JudgesLogsAtEnd = requires(Rule rule, const LogViews& logs) {
  { rule.AtEnd(logs) } -> std::same_as<std::vector<Ruling>>;
};
template <class Rule, class F>
concept TakesLogs = requires(Rule rule, core::NodeId node, const F& fact, const LogViews& logs) {
  rule.On(node, fact, logs);
};
template <class Rule, class F>
concept TakesTime = !TakesLogs<Rule, F> && requires(Rule rule, core::NodeId node, const F& fact, core::TrueTime now) {
  rule.On(node, fact, now);
};
template <class Rule>
concept NeedsRealTimeOrder = Rule::kNeedsRealTimeOrder;
template <class Rule, class F>
concept TakesLogsAndTime = requires(Rule rule, core::NodeId node, const F& fact, const LogViews& logs) {
  rule.On(node, fact, logs, core::TrueTime{});
};
template <class Rule>
concept HasAlarm = TakesLogsAndTime<Rule, facts::Health> && requires(Rule rule) {
  { rule.alarm } -> std::same_as<core::TrueTime&>;
};

}  // namespace internal

template <class F>
constexpr FactTag TagOf() {
  return &internal::kTypeTag<F>;
}

// An observer gets this when an invariant is violated. If a fact has violated it, the observer gets that fact next.
struct Breach {
  std::string_view invariant;
};

// The needs of an invariant, besides its facts in causal order.
struct Demands {
  bool true_time = true;
  bool real_time_order = true;
  bool end_of_run = true;
};

// One invariant with its type erased.
class Monitor {
 public:
  // Passes a fact to the monitor and returns the result of Count. The handler calls Count itself, so the Ruling of an
  // inlined invariant never has to be stored in memory.
  using Handler = bool (*)(Monitor& monitor, core::NodeId node, const void* fact, const LogViews& logs,
                           core::TrueTime now);

  virtual ~Monitor() = default;
  virtual std::unique_ptr<Monitor> Clone() const = 0;
  virtual core::Fingerprint fingerprint() const = 0;
  // False if the invariant has no state of its own and uses only LogViews.
  virtual bool remembers() const = 0;
  // Null if the invariant does not handle this fact.
  virtual Handler HandlerOf(FactTag tag) const = 0;
  virtual std::vector<FactTag> Facts() const = 0;
  virtual std::vector<Ruling> AtEnd(const LogViews& logs) = 0;
  // Why a correct run with this number of nodes may give it nothing to check. Empty if every such run makes a check.
  virtual std::string_view NoOccasion(std::uint32_t nodes) const = 0;
  // The name of a fact that the invariant handles; empty for other facts.
  virtual std::string_view NameOf(FactTag tag) const = 0;
  [[nodiscard]] virtual Demands demands() const { return {}; }
  // When the invariant wants facts::Health next. Null: it has no alarm.
  [[nodiscard]] virtual const core::TrueTime* alarm() const { return nullptr; }

  std::uint64_t judged = 0;
  std::string violation;    // the first violation; empty if there is none
  std::string undecided;    // why the invariant could not be decided; otherwise empty
  std::string excuse;       // why a failed check proves nothing in this run and leaves it undecided; empty: it counts
  std::uint32_t kind = 0;   // of the violation; see ViolationKind
  core::Details details{};  // of the violation, or else of `undecided`
  core::Details::Work work{};  // of all rulings together: kShrinking if that of any ruling is

  // Records the ruling. Returns true if it is the first violation.
  bool Count(const Ruling& ruling) {
    judged += ruling.judged();
    return ruling.explained() && Keep(ruling.result_, *ruling.why_);
  }

 protected:
  // Like Count, but leaves the ruling nothing to free.
  [[gnu::always_inline]] bool CountAndClear(Ruling& ruling) {
    judged += ruling.judged();
    Ruling::Reason* const why = ruling.why_.release();
    return core::Rarely(why != nullptr) && KeepAndFree(ruling.result_, why);
  }

 private:
  // Not cold: g++ 12 would then take the path of a passed check for cold too, and optimise it for size.
  [[gnu::noinline]] bool Keep(Ruling::Result result, const Ruling::Reason& why) {
    const bool broken = result == Ruling::Result::kBroken && excuse.empty();
    const bool first = broken && violation.empty();
    if (violation.empty() && (broken || undecided.empty())) details = why.details;
    if (why.details.work > work) work = why.details.work;
    details.is_hopeless |= !broken && (result == Ruling::Result::kBroken || why.details.is_hopeless);
    if (first) {
      violation = why.text;
      kind = why.kind.value;
    }
    if (!broken && undecided.empty()) undecided = excuse.empty() ? why.text : why.text + "; " + excuse;
    return first;
  }
  [[gnu::noinline]] bool KeepAndFree(Ruling::Result result, Ruling::Reason* why) {
    const std::unique_ptr<Ruling::Reason> owned(why);
    return Keep(result, *owned);
  }
};

// A scripted example, which passes facts to a monitor one by one: `story(1, facts::LeaderElected{{7}})`.
class Story {
 public:
  explicit Story(Monitor& monitor) : monitor_(monitor) {}
  template <class F>
  [[gnu::cold, gnu::noinline]] void operator()(std::uint32_t node, const F& fact) {
    logs_.Observe(core::NodeId{node}, fact, now_);
    const Monitor::Handler handler = monitor_.HandlerOf(TagOf<F>());
    if (handler == nullptr) return;
    handler(monitor_, core::NodeId{node}, &fact, logs_, now_);
  }
  // Sets the true time of the facts that follow.
  void At(core::Duration time) { now_ = core::TrueTime{time}; }
  [[gnu::cold, gnu::noinline]] void AtEnd() {
    for (const Ruling& ruling : monitor_.AtEnd(logs_)) monitor_.Count(ruling);
  }

 private:
  Monitor& monitor_;
  LogViews logs_;
  core::TrueTime now_{};
};

struct Invariant {
  std::string_view name;
  std::string_view statement;  // one sentence
  std::string_view source;
  std::unique_ptr<Monitor> (*make)();
  // An example that the invariant must accept after at least one check, and an example that it must reject.
  void (*accepted)(Story&);
  void (*rejected)(Story&);
  bool shipped = false;  // a user's invariant of the same name replaces it
  Traits traits = 0;
};

// All invariants, sorted by name.
const std::vector<Invariant>& Catalogue();
const Invariant* Find(std::string_view name);

// The facts that are not announced under this promise. A Panel uses them to leave out the invariants of guarantees that
// the protocol does not make.
std::vector<FactTag> NotPromised(facts::Promise promise);

namespace internal {

template <class Rule, class... Facts_>
class MonitorOf final : public Monitor {
 public:
  MonitorOf() = default;
  explicit MonitorOf(Rule rule) : rule_(std::move(rule)) {}
  // Avoids make_unique, which would instantiate a std::unique_ptr for each invariant.
  static std::unique_ptr<Monitor> Make() { return std::unique_ptr<Monitor>(new MonitorOf()); }
  [[gnu::cold]] std::unique_ptr<Monitor> Clone() const override {
    return std::unique_ptr<Monitor>(new MonitorOf(*this));
  }
  [[gnu::cold]] core::Fingerprint fingerprint() const override { return core::FingerprintOf(rule_); }
  bool remembers() const override { return !std::is_empty_v<Rule>; }
  Handler HandlerOf(FactTag tag) const override {
    if constexpr (kHandlesStored) {
      if (tag == &kTypeTag<StoredRun>) return &HandleRun<facts::SpanStored>;
    }
    if constexpr (HasAlarm<Rule>) {
      if (tag == &kTypeTag<facts::Health>) return &Handle<facts::Health>;
    }
    if constexpr (requires { typename Rule::OptionalFacts; }) {
      if (const Handler handler = HandlerAmong(tag, std::type_identity<typename Rule::OptionalFacts>())) return handler;
    }
    Handler handler = nullptr;
    ((tag == &kTypeTag<Facts_> ? void(handler = &Handle<Facts_>) : void()), ...);
    return handler;
  }
  std::vector<FactTag> Facts() const override { return {&kTypeTag<Facts_>...}; }
  std::vector<Ruling> AtEnd(const LogViews& logs) override {
    if constexpr (JudgesLogsAtEnd<Rule>) {
      return rule_.AtEnd(logs);
    } else if constexpr (JudgesAtEnd<Rule>) {
      return rule_.AtEnd();
    } else {
      return {};
    }
  }
  std::string_view NoOccasion([[maybe_unused]] std::uint32_t nodes) const override {
    if constexpr (requires { rule_.WhyNoOccasion(); }) return rule_.WhyNoOccasion();
    if constexpr (requires { Rule::kNoOccasion; }) return Rule::kNoOccasion;
    if constexpr (requires { Rule::kNoOccasionAlone; }) return nodes == 1 ? Rule::kNoOccasionAlone : "";
    return "";
  }
  std::string_view NameOf(FactTag tag) const override {
    std::string_view name;
    ((tag == &kTypeTag<Facts_> ? void(name = core::TypeName<Facts_>()) : void()), ...);
    return name;
  }
  [[nodiscard]] Demands demands() const override {
    return {((TakesTime<Rule, Facts_> || TakesLogsAndTime<Rule, Facts_>) || ...), NeedsRealTimeOrder<Rule>,
            JudgesAtEnd<Rule> || JudgesLogsAtEnd<Rule>};
  }
  [[nodiscard]] const core::TrueTime* alarm() const override {
    if constexpr (HasAlarm<Rule>) return &rule_.alarm;
    return nullptr;
  }

 private:
  static constexpr bool kHandlesStored = (std::is_same_v<Facts_, facts::SpanStored> || ...) || requires {
    requires core::AlternativeOf<facts::SpanStored, typename Rule::OptionalFacts>;
  };

  template <class... F>
  static Handler HandlerAmong(FactTag tag, std::type_identity<std::variant<F...>> /*facts*/) {
    Handler handler = nullptr;
    ((tag == &kTypeTag<F> ? void(handler = &Handle<F>) : void()), ...);
    return handler;
  }
  template <class F>
  static bool Handle(Monitor& monitor, core::NodeId node, const void* fact, const LogViews& logs, core::TrueTime now) {
    auto& self = static_cast<MonitorOf&>(monitor);
    Ruling ruling = self.Judge(node, *static_cast<const F*>(fact), logs, now);
    self.NoteAlarm(logs);
    return self.CountAndClear(ruling);
  }
  template <class F>
  static bool HandleRun(Monitor& monitor, core::NodeId node, const void* facts, const LogViews& logs,
                        core::TrueTime now) {
    const StoredRun& run = *static_cast<const StoredRun*>(facts);
    if constexpr (requires(Rule & rule) { rule.TakeWhole(node, run, logs); }) {
      if (const std::optional<std::uint32_t> checks =
              static_cast<MonitorOf&>(monitor).rule_.TakeWhole(node, run, logs)) {
        monitor.judged += *checks;
        static_cast<MonitorOf&>(monitor).NoteAlarm(logs);
        return false;
      }
    }
    bool is_broken = false;
    for (const StoredRun::Span& span : run.spans) {
      *run.selected = span.number;
      if (core::Usually(!Handle<F>(monitor, node, span.fact, logs, now))) continue;
      run.broken_at = static_cast<std::size_t>(&span - run.spans.data());
      is_broken = true;
    }
    return is_broken;
  }
  void NoteAlarm([[maybe_unused]] const LogViews& logs) const {
    if constexpr (HasAlarm<Rule>) logs.next_alarm = std::min(logs.next_alarm, rule_.alarm);
  }
  template <class F>
  Ruling Judge(core::NodeId node, const F& f, [[maybe_unused]] const LogViews& logs,
               [[maybe_unused]] core::TrueTime now) {
    if constexpr (TakesLogsAndTime<Rule, F>) {
      return rule_.On(node, f, logs, now);
    } else if constexpr (TakesLogs<Rule, F>) {
      return rule_.On(node, f, logs);
    } else if constexpr (TakesTime<Rule, F>) {
      return rule_.On(node, f, now);
    } else {
      return rule_.On(node, f);
    }
  }
  Rule rule_;
};

template <class Rule>
constexpr Traits TraitsOf() {
  if constexpr (requires { Rule::kTraits; }) return Rule::kTraits;
  return 0;
}

struct Registrar {
  explicit Registrar(Invariant invariant);
};

}  // namespace internal

}  // namespace invariants

#ifndef FAULTLINE_SHIPPED
#define FAULTLINE_SHIPPED false  // the build defines it for our own invariants
#endif

// REGISTER_INVARIANT("name", Rule, "statement", "source", facts…) adds an invariant to the catalogue. Define its two
// examples, the functions `Accepted` and `Rejected`, before it.
#define REGISTER_INVARIANT(NAME, RULE, STATEMENT, SOURCE, ...)                                                   \
  static const ::invariants::internal::Registrar registrar_##RULE(                                               \
      {NAME, STATEMENT, SOURCE, &::invariants::internal::MonitorOf<RULE, __VA_ARGS__>::Make, Accepted, Rejected, \
       FAULTLINE_SHIPPED, ::invariants::internal::TraitsOf<RULE>()})
