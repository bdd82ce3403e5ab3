#include "tests/mutants/guidance.h"

#include <algorithm>
#include <ctime>
#include <set>
#include <span>
#include <string>
#include <utility>

#include "protocols/core/chooser.h"
#include "sim/run.h"

namespace hunter {
namespace {

using sim::internal::Watched;

// The input and the results of one guided run.
struct Tour {
  std::span<const sim::FreshChoices> turns;            // those still to come
  std::map<core::Fingerprint, std::uint64_t> reached;  // after the last turn, with the first event of each
  std::clock_t last_turn = 0;
};
Tour*& CurrentTour() {
  static Tour* tour = nullptr;
  return tour;
}

// 0 for the largest value, 1 for the next, 2 for all others.
template <class T>
std::uint64_t RankOf(std::span<const T> values, std::uint32_t node) {
  const T most = *std::max_element(values.begin(), values.end());
  if (values[node] == most) return 0;
  const auto is_between = [&](const T& other) { return values[node] < other && other < most; };
  return std::any_of(values.begin(), values.end(), is_between) ? 2 : 1;
}

core::Fingerprint StateOf(Watched& watched) {
  const sim::Physics& physics = watched.engine().physics();
  const sim::Roles& roles = physics.roles;
  core::Set<core::Fingerprint> nodes;
  for (std::uint32_t node = 0; node < physics.members; ++node) {
    core::Fingerprint one;
    one.MixBytes(watched.StateName(node));
    one.Mix(physics.processes[node].up() ? 1 : 0);
    one.Mix(RankOf(std::span(roles.epoch).first(physics.members), node));
    one.Mix(RankOf(std::span(roles.log_length).first(physics.members), node));
    one.Mix(roles.membership[node] == roles.membership[0] ? 1 : 0);
    nodes.insert(one);
  }
  return core::FingerprintOf(nodes);
}

// Passes all calls to a world. Between steps, it takes the tour's turns and records states.
class Toured final : public Watched {  // NOLINT(cppcoreguidelines-virtual-class-destructor): final
 public:
  Toured(Watched& world, Tour& tour) : world_(world), tour_(tour) {}

  void Start() override {
    TakeTurns();
    world_.Start();
  }
  void CountInterrupted() override { world_.CountInterrupted(); }
  void Abandon(std::uint32_t node) override { world_.Abandon(node); }
  bool StepTo(std::uint64_t last) override {
    constexpr std::uint64_t kBetweenLooks = 32;
    const std::string* const violated = broken().name;
    do {
      const std::uint64_t look = engine().events() + kBetweenLooks;
      if (!world_.StepTo(std::min(last, tour_.turns.empty() ? look : tour_.turns.front().after_event))) return false;
      if (tour_.turns.empty() && !engine().settling()) tour_.reached.try_emplace(StateOf(world_), engine().events());
      TakeTurns();
    } while (engine().events() < last && broken().name == violated);
    return true;
  }

  sim::Engine& engine() override { return world_.engine(); }
  [[nodiscard]] const sim::internal::StructType& node_type() const override { return world_.node_type(); }
  [[nodiscard]] const void* node(std::uint32_t number) const override { return world_.node(number); }
  [[nodiscard]] std::string_view StateName(std::uint32_t number) const override { return world_.StateName(number); }
  [[nodiscard]] sim::internal::Broken broken() const override { return world_.broken(); }
  [[nodiscard]] bool GoesOn() const override { return world_.GoesOn(); }
  void JudgeVitals() override { world_.JudgeVitals(); }
  void JudgeEnd() override { world_.JudgeEnd(); }
  void PreviewEnd(std::uint32_t nodes, sim::Report& report) override { world_.PreviewEnd(nodes, report); }
  void SettleLonger() override { world_.SettleLonger(); }
  bool BeginsClosing() override { return world_.BeginsClosing(); }
  [[nodiscard]] std::vector<std::pair<std::string, std::uint64_t>> Announced() const override {
    return world_.Announced();
  }
  [[nodiscard]] std::optional<sim::Effort> Measured() const override { return world_.Measured(); }
  sim::internal::Recorder& recorder() override { return world_.recorder(); }
  void ReportMonitors(std::uint32_t nodes, sim::Report& report) override { world_.ReportMonitors(nodes, report); }
  [[nodiscard]] std::string WhyAbsent(const std::string& monitor) const override { return world_.WhyAbsent(monitor); }

 private:
  void TakeTurns() {
    for (; !tour_.turns.empty() && tour_.turns.front().after_event == engine().events();
         tour_.turns = tour_.turns.subspan(1)) {
      engine().Reseed(tour_.turns.front().seed);
      tour_.last_turn = std::clock();
    }
  }

  Watched& world_;
  Tour& tour_;
};

}  // namespace

// The linker sends the calls of sim::internal::Drive to GuidedDrive (--wrap), so the simulator needs no hook for this.
sim::Report RealDrive(Watched& watched, const sim::Plan& plan, sim::Shape shape,
                      const sim::RunOptions& options) asm("__real_" DRIVE_SYMBOL);
sim::Report GuidedDrive(Watched& watched, const sim::Plan& plan, sim::Shape shape,
                        const sim::RunOptions& options) asm("__wrap_" DRIVE_SYMBOL);
sim::Report GuidedDrive(Watched& watched, const sim::Plan& plan, sim::Shape shape, const sim::RunOptions& options) {
  if (CurrentTour() == nullptr) return RealDrive(watched, plan, shape, options);
  Toured toured(watched, *CurrentTour());
  return RealDrive(toured, plan, shape, options);
}

absl::StatusOr<sim::Report> Guide::Run(const tools::Experiment& experiment, std::uint64_t seed) {
  if (search_ == Search::kSeeds) return tools::Run(experiment, {.seed = seed});
  const bool is_guided = ++runs_ % 2 == 0 && !states_.empty();
  const Path path = is_guided ? PathToRareState(seed) : Path{&experiment, seed, {}};
  Tour tour{path.turns, {}, std::clock()};
  const std::clock_t begun = tour.last_turn;
  CurrentTour() = &tour;
  absl::StatusOr<sim::Report> report = tools::Run(*path.experiment, {.seed = path.seed});
  CurrentTour() = nullptr;
  static_assert(CLOCKS_PER_SEC == 1'000'000);
  if (search_ == Search::kRestarts) repeated_ += static_cast<std::uint64_t>(tour.last_turn - begun);
  for (const auto& [state, event] : tour.reached) {
    const auto [place, is_new] = places_.try_emplace(state, states_.size());
    if (is_new) states_.push_back({path, event, 0});
    ++states_[place->second].visits;
  }
  return report;
}

// Takes the least visited of a few random states.
Guide::Path Guide::PathToRareState(std::uint64_t seed) {
  constexpr std::uint64_t kCandidates = 8;
  core::Seeded chooser(seed);
  State* rarest = nullptr;
  for (std::uint64_t draw = 0; draw < kCandidates; ++draw) {
    State& state = states_[chooser.Choose({core::Purpose::kOrder, 0, 0, draw}, states_.size())];
    if (rarest == nullptr || state.visits < rarest->visits) rarest = &state;
  }
  ++rarest->visits;
  Path path = rarest->path;
  if (search_ == Search::kCoverage) path.turns.clear();
  path.turns.push_back({search_ == Search::kCoverage ? 0 : rarest->event, seed});
  return path;
}

}  // namespace hunter
