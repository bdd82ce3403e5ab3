#include "invariants/consistency/register_polygraph.h"

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "protocols/core/check.h"

namespace consistency::isolation {

RegisterPolygraph::RegisterPolygraph(const History& history, Members members, Grade level)
    : history_(history), members_(std::move(members)), width_(level.forbids == Class::kSnapshot ? 2 : 1) {
  CHECK(level.forbids >= Class::kSnapshot);
  AddMembers();
  const std::vector<std::span<Use>> keys = CollectUses();
  for (const std::span<Use> uses : keys) LinkReads(uses);
  for (const std::span<Use> uses : keys) AddKey(uses);
  if (level.order == Order::kProcess) AddProcesses();
  if (level.order == Order::kRealTime) AddTimes();
}

std::uint32_t RegisterPolygraph::TransactionAt(std::uint32_t node) const {
  return node / width_ < members_.size() ? members_[node / width_] : kNone;
}

RegisterPolygraph::Label RegisterPolygraph::LabelOf(std::uint32_t edge) const {
  return edge < edge_labels_.size() ? edge_labels_[edge] : interval_labels_[graph.edges[edge].choice.earlier];
}

Schedule RegisterPolygraph::ScheduleOf(const std::vector<std::uint32_t>& order) const {
  Schedule schedule;
  for (const std::uint32_t node : order) {
    if (TransactionAt(node) != kNone && witnesses_[node / width_] != kNone)
      schedule.insert(schedule.end(), 2 / width_, TransactionAt(node));
  }
  return schedule;
}

Members RegisterPolygraph::Supporting(const std::vector<std::uint32_t>& nodes) const {
  std::vector<bool> is_named(members_.size()), is_kept(members_.size()), is_followed(uses_.size());
  for (const std::uint32_t node : nodes) {
    if (TransactionAt(node) == kNone) continue;
    is_named[node / width_] = true;
    is_kept[witnesses_[node / width_]] = true;
  }
  for (std::uint32_t use = 0; use < uses_.size(); ++use) {
    if (uses_[use].member == kNone || !is_named[uses_[use].member]) continue;
    for (std::uint32_t at = use; at != kNone && uses_[at].member != kNone && !is_followed[at]; at = uses_[at].source) {
      is_followed[at] = true;
      is_kept[uses_[at].member] = true;
    }
  }
  Members kept;
  for (std::uint32_t member = 0; member < members_.size(); ++member) {
    if (is_kept[member]) kept.push_back(members_[member]);
  }
  return kept;
}

// Most databases commit just before the reply. If all transactions overlap, their order in the file is the best guess.
// Reads come as early as their edges allow, which keeps the lives of versions short.
void RegisterPolygraph::AddMembers() {
  const bool has_times = std::ranges::any_of(members_, [this](std::uint32_t number) {
    return Precedes(history_.operations[number], history_.operations.back());
  });
  for (std::uint32_t member = 0; member < members_.size(); ++member) {
    const Operation& transaction = OperationOf(member);
    const bool is_ok = transaction.outcome == Outcome::kOk;
    const bool writes = std::ranges::count(history_.StepsOf(transaction), Function::kWrite, &Step::function) > 0;
    const std::int64_t time = is_ok ? transaction.returned : transaction.called;
    const std::int64_t commit = has_times ? time : member;
    witnesses_.push_back(is_ok ? member : kNone);
    if (width_ > 1) graph.AddNode(kAtOnce);
    graph.AddNode(writes ? commit : kAtOnce);
    if (width_ > 1) AddEdge(Snapshot(member), Commit(member), {});
  }
}

// Returns those of each key.
std::vector<std::span<RegisterPolygraph::Use>> RegisterPolygraph::CollectUses() {
  std::vector<std::array<std::uint32_t, 3>> steps;
  for (std::uint32_t member = 0; member < members_.size(); ++member) {
    const Operation& transaction = OperationOf(member);
    for (std::uint32_t step = transaction.first_step; step < transaction.first_step + transaction.steps; ++step) {
      if (transaction.outcome == Outcome::kOk || history_.steps[step].function == Function::kWrite)
        steps.push_back({history_.steps[step].key, member, step});
    }
  }
  std::ranges::stable_sort(steps, {}, [](const auto& step) { return step.front(); });
  for (const auto& [key, member, step] : steps) {
    if (uses_.empty() || uses_.back().key != key) uses_.push_back({.key = key, .member = kNone, .written = kNull});
    if (uses_.back().member != member) uses_.push_back({key, member});
    Use& use = uses_.back();
    if (history_.steps[step].function == Function::kWrite) use.written = history_.steps[step].value;
    if (use.written == kNone) use.read = history_.steps[step].value;
  }
  std::vector<std::span<Use>> keys;
  for (auto first = uses_.begin(); first != uses_.end(); first += std::ssize(keys.back()))
    keys.emplace_back(first, std::ranges::find(first + 1, uses_.end(), kNone, &Use::member));
  return keys;
}

void RegisterPolygraph::LinkReads(std::span<Use> uses) {
  const auto index = [this](const Use& use) { return static_cast<std::uint32_t>(&use - uses_.data()); };
  std::vector<std::pair<ValueId, std::uint32_t>> writers;
  for (const Use& use : uses) {
    if (use.written != kNone) writers.emplace_back(use.written, index(use));
  }
  std::ranges::sort(writers);
  for (Use& use : uses) {
    const auto writer = std::ranges::lower_bound(writers, std::pair(use.read, 0U));
    if (writer == writers.end() || writer->first != use.read) continue;
    use.source = writer->second;
    Use& source = uses_[use.source];
    if (use.written == kNone) {
      use.next_reader = std::exchange(source.first_reader, index(use));
    } else {
      CHECK(source.overwriter == kNone);  // a second one is a lost update
      source.overwriter = index(use);
    }
    if (source.member == kNone) continue;
    if (witnesses_[source.member] == kNone) witnesses_[source.member] = use.member;
    AddEdge(Commit(source.member), Snapshot(use.member), {.kind = Dependency::Kind::kWriteRead, .key = use.key});
  }
}

// The first run is that of the initial value. It precedes the others, so it needs no interval.
void RegisterPolygraph::AddKey(std::span<const Use> uses) {
  std::vector<Run> runs;
  for (const Use& use : uses) {
    const bool commits = use.member == kNone || witnesses_[use.member] != kNone;
    if (commits && use.written != kNone && use.source == kNone) runs.push_back({&use, &FollowRun(use)});
  }
  if (runs.size() == 1) return;
  AddLives(runs);
  if (width_ == 1) return;
  AddWriters(runs);
  DelaySnapshots(std::span(runs).subspan(1));
}

// Adds the anti-dependencies within the run, and returns its last version.
const RegisterPolygraph::Use& RegisterPolygraph::FollowRun(const Use& head) {
  const Use* version = &head;
  for (; version->overwriter != kNone; version = &uses_[version->overwriter]) {
    for (std::uint32_t reader = version->first_reader; reader != kNone; reader = uses_[reader].next_reader) {
      AddEdge(Snapshot(uses_[reader].member), Commit(uses_[version->overwriter].member),
              {.kind = Dependency::Kind::kReadWrite, .key = head.key});
    }
  }
  return *version;
}

void RegisterPolygraph::AddLives(std::span<const Run> runs) {
  const auto label = [](const Run& run) {
    const bool was_read = run.tail->first_reader != kNone;
    return Label{.kind = was_read ? Dependency::Kind::kReadWrite : Dependency::Kind::kWriteWrite, .key = run.tail->key};
  };
  const std::uint32_t initial = EndOfLife(*runs.front().tail), group = graph.groups++;
  for (const Run& run : runs.subspan(1)) {
    if (initial != kNone) AddEdge(initial, Commit(run.head->member), label(runs.front()));
    if (runs.size() == 2) return;
    graph.AddInterval(Commit(run.head->member), EndOfLife(*run.tail), group, HintOf(*run.head));
    interval_labels_.push_back(label(run));
  }
}

void RegisterPolygraph::AddWriters(std::span<const Run> runs) {
  const Use& initial = *runs.front().tail;
  const Label label{.kind = Dependency::Kind::kWriteWrite, .key = initial.key};
  const std::uint32_t group = graph.groups++;
  for (const Run& run : runs.subspan(1)) {
    if (initial.member != kNone) AddEdge(Commit(initial.member), Snapshot(run.head->member), label);
    if (runs.size() == 2) return;
    graph.AddInterval(Snapshot(run.head->member), Commit(run.tail->member), group, HintOf(*run.head));
    interval_labels_.push_back(label);
  }
}

// Guesses that a writer's snapshot follows the commit of the key's previous writer.
void RegisterPolygraph::DelaySnapshots(std::span<Run> runs) {
  std::ranges::stable_sort(runs, {}, [&](const Run& run) { return HintOf(*run.head); });
  for (std::size_t place = 1; place < runs.size(); ++place) {
    std::int64_t& snapshot = graph.nodes[Snapshot(runs[place].head->member)].hint;
    snapshot = std::max(snapshot, std::min(HintOf(*runs[place - 1].tail) + 1, HintOf(*runs[place].head)));
  }
}

// Several readers lead to a relay. kNone: it is an initial value that no member read.
std::uint32_t RegisterPolygraph::EndOfLife(const Use& version) {
  if (version.first_reader == kNone) return version.member == kNone ? kNone : Commit(version.member);
  if (uses_[version.first_reader].next_reader == kNone) return Snapshot(uses_[version.first_reader].member);
  const std::uint32_t relay = graph.AddNode(kAtOnce);
  for (std::uint32_t reader = version.first_reader; reader != kNone; reader = uses_[reader].next_reader)
    AddEdge(Snapshot(uses_[reader].member), relay, {});
  return relay;
}

void RegisterPolygraph::AddProcesses() {
  std::map<std::uint32_t, std::uint32_t> latest;  // by process: a member that returned
  for (std::uint32_t member = 0; member < members_.size(); ++member) {
    const Operation& transaction = OperationOf(member);
    if (const auto before = latest.find(transaction.process); before != latest.end())
      AddEdge(Commit(before->second), Snapshot(member), {Dependency::Kind::kSequence, Order::kProcess});
    if (transaction.outcome == Outcome::kOk) latest[transaction.process] = member;
  }
}

// A chain of relays stands for the moments between a return and the next call.
void RegisterPolygraph::AddTimes() {
  std::vector<std::pair<std::int64_t, std::uint32_t>> ends(members_.size());
  for (std::uint32_t member = 0; member < members_.size(); ++member)
    ends[member] = {OperationOf(member).returned, member};
  std::ranges::sort(ends);
  auto next = ends.begin();  // it never passes the end of `member`
  std::uint32_t moment = kNone;
  for (std::uint32_t member = 0; member < members_.size(); ++member) {
    if (next->first < OperationOf(member).called) {
      const std::uint32_t before = std::exchange(moment, graph.AddNode(kAtOnce));
      if (before != kNone) AddEdge(before, moment, {});
    }
    for (; next->first < OperationOf(member).called; ++next) AddEdge(Commit(next->second), moment, {});
    if (moment != kNone) AddEdge(moment, Snapshot(member), {Dependency::Kind::kSequence, Order::kRealTime});
  }
}

void RegisterPolygraph::AddEdge(std::uint32_t from, std::uint32_t to, Label label) {
  graph.AddEdge(from, to);
  edge_labels_.push_back(label);
}

}  // namespace consistency::isolation
