// PartialContext: a short causal context, for a peer whose context agrees with ours on most nodes. It has the full
// entries of some nodes, and one digest of all other entries, which the receiver compares with its own.
//
// Two peers find the nodes on which they differ by descending a Merkle tree. The nodes are the leaves, in order, four
// to a branch. Subtrees with equal digests are skipped (Merkle, "A digital signature based on a conventional encryption
// function", 1987; DeCandia et al., "Dynamo", 2007, §4.7). Contexts of ten thousand entries that differ in one take
// seven steps of a few digests each.
//
// It is usable only while the digest of the other entries matches. The partial context alone could mark an update
// as known while omitting the update that replaced it.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include "protocols/clocks/version_vector.h"
#include "protocols/core/fingerprint.h"
#include "protocols/core/pool.h"
#include "protocols/core/types.h"

namespace convergence::inline shipped {

using clocks::CausalContext;
using clocks::Dot;

// The range number `place` among the ranges of 4^level nodes.
struct Range {
  std::uint32_t level{};
  std::uint32_t place{};
  auto operator<=>(const Range&) const = default;

  static constexpr std::uint32_t kTop = 16;  // the level that covers every possible node

  static Range Of(std::uint32_t nodes) {
    std::uint32_t level = 0;
    while (level < kTop && std::uint64_t{1} << 2 * level < nodes) ++level;
    return {level, 0};
  }
  std::uint64_t begin() const { return std::uint64_t{place} << 2 * std::min(level, kTop); }
  std::uint64_t end() const { return (std::uint64_t{place} + 1) << 2 * std::min(level, kTop); }
  bool Contains(core::NodeId node) const { return begin() <= core::Number(node) && core::Number(node) < end(); }
  template <class F>
  void ForEachBranch(F&& f) const {
    for (std::uint32_t branch = 0; branch < 4; ++branch) f(Range{level - 1, 4 * place + branch});
  }
};

// Calls `f(range)` for the ranges that cover the context: the nodes, and then their writers on each later disk that
// occurs. One range for all would make every descent ten levels deep.
template <class F>
void ForEachRoot(const CausalContext& context, std::uint32_t nodes, F&& f) {
  std::uint32_t new_disks = 0;
  if (!context.all.empty()) new_disks = core::NewDisksOf(context.all.counts.back().process);
  if (!context.exceptions.empty()) new_disks = std::max(new_disks, core::NewDisksOf(context.exceptions.back().node));
  const std::uint32_t level = Range::Of(nodes).level;
  for (std::uint32_t disk = 0; disk <= new_disks; ++disk) {
    f(Range{level, core::Number(core::WriterOf({}, disk)) >> 2 * level});
  }
}

struct RangeDigest {
  Range range;
  core::Fingerprint digest;
};

// The digest of the context's entries for the nodes in the range.
inline RangeDigest DigestOf(const CausalContext& context, const Range& range) {
  core::Fingerprint digest;
  const auto& counts = context.all.counts;
  const auto before = [&range](const auto& count) { return core::Number(count.process) < range.begin(); };
  for (auto at = std::partition_point(counts.begin(), counts.end(), before); at != counts.end(); ++at) {
    if (!range.Contains(at->process)) break;
    core::Absorb(digest, *at);
  }
  digest.Mix(~std::uint64_t{});  // separator: "n1:3" is a prefix before it, and a single dot after it
  for (const Dot& dot : context.exceptions) {
    if (range.Contains(dot.node)) core::Absorb(digest, dot);
  }
  return {range, digest.Finished()};
}

struct PartialContext {
  static constexpr std::string_view kStoredName = "Excerpt";
  core::List<Range> ranges;  // the nodes with full entries; empty: all nodes
  CausalContext told;        // the entries of these nodes
  core::Fingerprint others;  // the digest of all other entries

  static PartialContext Of(const CausalContext& context, core::List<Range> ranges) {
    if (ranges.empty()) return {{}, context, {}};
    PartialContext partial{std::move(ranges), {}, {}};
    auto [told, others] = partial.Divide(context);
    partial.told = std::move(told);
    partial.others = core::FingerprintOf(others);
    return partial;
  }

  // The sender's full context, rebuilt from the receiver's `own`. None: the two differ outside `ranges`.
  std::optional<CausalContext> CompletedBy(const CausalContext& own) const {
    if (ranges.empty()) return told;
    CausalContext whole = Divide(own).second;
    if (core::FingerprintOf(whole) != others) return std::nullopt;
    whole.Join(told);
    return whole;
  }

 private:
  // Splits a context into the entries inside `ranges` and those outside.
  std::pair<CausalContext, CausalContext> Divide(const CausalContext& context) const {
    std::pair<CausalContext, CausalContext> parts;
    const auto part = [&](core::NodeId node) -> CausalContext& {
      const auto contains = [node](const Range& range) { return range.Contains(node); };
      return std::any_of(ranges.begin(), ranges.end(), contains) ? parts.first : parts.second;
    };
    for (const auto& count : context.all.counts) part(count.process).all.counts.push_back(count);
    for (const Dot& dot : context.exceptions) part(dot.node).exceptions.push_back(dot);
    return parts;
  }
};

}  // namespace convergence::inline shipped
