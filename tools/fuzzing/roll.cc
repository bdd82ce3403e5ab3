#include "tools/fuzzing/roll.h"

#include <algorithm>
#include <map>
#include <utility>

#include "tools/support/number_text.h"

namespace tools {

bool Roll::complete() const { return missing.empty() && std::ranges::none_of(present, &ShardProgress::unfinished); }

Roll RollOf(std::vector<ShardProgress> shares) {
  std::sort(shares.begin(), shares.end());
  Roll roll;
  roll.of = shares.front().of;
  std::uint64_t next = 0;
  for (const ShardProgress& share : shares) {
    if (share.index > next) roll.missing.push_back({next, share.index - 1});
    next = share.index + 1;
  }
  if (next < roll.of) roll.missing.push_back({next, roll.of - 1});
  roll.present = std::move(shares);
  return roll;
}

std::string ShardWords(const Roll& roll, const Roll::Gap& gap) {
  const auto name = [&](std::uint64_t index) { return std::to_string(index) + "/" + std::to_string(roll.of); };
  return gap.first == gap.last ? name(gap.first) : name(gap.first) + " to " + name(gap.last);
}

std::string RollText(const Roll& roll) {
  constexpr std::uint64_t kMostListed = 20;
  const bool few = roll.of <= kMostListed;
  std::map<std::uint64_t, std::string> lines;
  for (const ShardProgress& share : roll.present) {
    if (!few && !share.unfinished) continue;
    lines[share.index] = ShardWords(roll, {share.index, share.index}) + "  done up to run " + Grouped(share.First()) +
                         (share.unfinished ? ", unfinished" : "");
  }
  for (const Roll::Gap& gap : roll.missing) {
    lines[gap.first] = ShardWords(roll, gap) + "  missing";
    for (std::uint64_t i = gap.first; few && i <= gap.last; ++i) lines[i] = ShardWords(roll, {i, i}) + "  missing";
  }
  if (roll.complete()) lines[roll.of] = "the shards are not equally far: run each again with the same --runs";
  std::string text;
  for (const auto& [index, line] : lines) text += (text.empty() ? "shards        " : "              ") + line + "\n";
  return text;
}

void WriteRoll(FieldWriter& out, const Roll& roll) {
  out.Key("shards");
  out.BeginObject();
  out.Whole("of", roll.of);
  out.Key("missing");
  out.BeginArray();
  for (const Roll::Gap& gap : roll.missing) {
    out.BeginObject();
    out.Whole("first", gap.first);
    out.Whole("last", gap.last);
    out.EndObject();
  }
  out.EndArray();
  out.Key("unfinished");
  out.BeginArray();
  for (const ShardProgress& share : roll.present) {
    if (share.unfinished) out.NumberAsString(share.index);
  }
  out.EndArray();
  out.EndObject();
}

}  // namespace tools
