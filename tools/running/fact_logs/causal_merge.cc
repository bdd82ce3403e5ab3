#include "tools/running/fact_logs/causal_merge.h"

#include <utility>

namespace tools::fact_logs {
namespace {

class Merge {
 public:
  Merge(std::map<std::uint32_t, NodeLog>& logs, TakeStep take)
      : nodes_(logs.begin()->second.first().identity.nodes), take_(take) {
    for (auto& [number, log] : logs) nodes_[number].log = &log;
  }

  absl::StatusOr<std::vector<std::string>> Run() {
    for (bool moves = true; std::exchange(moves, false);) {
      for (std::uint32_t number = 0; number < nodes_.size(); ++number) {
        const NodeLog* log = nodes_[number].log;
        if (log != nullptr && !log->IsCaughtUp() && Advance(number)) moves = true;
      }
    }
    std::vector<std::string> gaps;
    for (std::uint32_t number = 0; number < nodes_.size(); ++number) {
      const Node& node = nodes_[number];
      if (node.log == nullptr) gaps.push_back("the logs of n" + std::to_string(number) + " are missing");
      if (node.log != nullptr && status_.ok()) status_ = node.log->VerifyRest();
      if (!node.gap.empty()) gaps.push_back(node.gap);
    }
    if (!status_.ok()) return status_;
    return gaps;
  }

 private:
  struct Node {
    NodeLog* log = nullptr;
    std::vector<std::uint64_t> taken;  // entries, for each start so far
    bool waits = false;                // for the causes of its next step
    bool lacks_causes = false;
    std::string gap;  // in its own logs
  };

  // Takes the node's next step, after its causes. The recursion visits each node at most once.
  bool Advance(std::uint32_t number) {
    Node& node = nodes_[number];
    if (node.lacks_causes || !node.gap.empty() || !status_.ok()) return false;
    if (node.waits) return Refuse(node.log->PathOf(node.taken.size()) + " has a step among its own causes");
    const absl::StatusOr<std::optional<Step>> next = node.log->Next();
    status_ = next.status();
    if (!next.ok()) return false;
    const std::optional<Step>& step = *next;
    if (!step) return DropOut(node, node.log->gap());
    node.waits = true;
    node.lacks_causes = step->heard && !Reach(*step->heard);
    node.waits = false;
    if (node.lacks_causes || !node.gap.empty()) return false;
    node.taken.resize(step->end.start);
    node.taken.back() = step->end.entries;
    status_ = take_(number, *step);
    return status_.ok();
  }

  bool Reach(const runtime::Heard& heard) {
    Node& node = nodes_[heard.from];
    const auto [start, entries, log] = heard.position;
    if (node.log == nullptr) return false;
    if (log == 0 || start == 0)
      return DropOut(node, node.log->PathOf(start) + " is missing; every start needs --facts");
    while (true) {
      const auto header = node.log->headers().find(start);
      if (header != node.log->headers().end() && header->second.log != log)
        return Refuse(node.log->PathOf(start) + " is not the log that the other nodes heard of");
      if (node.taken.size() >= start && node.taken[start - 1] >= entries) return true;
      if (node.taken.size() <= start && Advance(heard.from)) continue;
      if (node.lacks_causes) return false;  // the gap is in another node's logs
      return DropOut(node, node.log->PathOf(start) + " lacks facts that another node heard of");
    }
  }

  static bool DropOut(Node& node, const std::string& gap) {
    if (node.gap.empty()) node.gap = gap;
    return false;
  }
  bool Refuse(const std::string& why) {
    status_.Update(absl::InvalidArgumentError(why + ": the logs are not of one run"));
    return false;
  }

  std::vector<Node> nodes_;
  TakeStep take_;
  absl::Status status_;
};

}  // namespace

absl::StatusOr<std::vector<std::string>> MergeCausally(std::map<std::uint32_t, NodeLog>& logs, TakeStep take) {
  return Merge(logs, take).Run();
}

}  // namespace tools::fact_logs
