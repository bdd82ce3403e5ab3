#include "tools/fuzzing/fuzz_results.h"

#include <algorithm>
#include <charconv>
#include <numeric>
#include <tuple>

#include "scenarios/format/text.h"
#include "tools/fuzzing/fuzz.pb.h"
#include "tools/fuzzing/stored_totals.h"

namespace tools {
namespace {

using Proto = faultline::tools::FuzzResults;

constexpr std::uint32_t kFormat = 1;

core::Fingerprint Sum(const core::Fingerprint& a, const core::Fingerprint& b) {
  return {a.high + b.high, a.low + b.low};
}

absl::StatusOr<core::Fingerprint> FromHex(const std::string& text) {
  core::Fingerprint read;
  const char* const middle = text.data() + std::min<std::size_t>(16, text.size());
  const char* const end = text.data() + text.size();
  const auto high = std::from_chars(text.data(), middle, read.high, 16);
  const auto low = std::from_chars(middle, end, read.low, 16);
  if (text.size() != 32 || high.ptr != middle || low.ptr != end || high.ec != std::errc() || low.ec != std::errc())
    return absl::InvalidArgumentError("digests: want 32 hexadecimal digits");
  return read;
}

// If all shards are present and have reached the same point, replaces them with one share for the whole campaign.
std::vector<ShardProgress> Joined(std::vector<ShardProgress> shares) {
  std::sort(shares.begin(), shares.end());
  const std::uint64_t of = shares.front().of;
  if (shares.size() != of) return shares;
  std::uint64_t next = UINT64_MAX;
  for (std::size_t i = 0; i < shares.size(); ++i) {
    if (shares[i].of != of || shares[i].index != i) return shares;
    next = std::min(next, shares[i].First());
  }
  for (const ShardProgress& share : shares) {
    ShardProgress level = share;
    level.next = next;
    if (share.First() != level.First()) return shares;  // one is ahead of another
  }
  return {{0, 1, next, std::ranges::any_of(shares, &ShardProgress::unfinished)}};
}

bool SameRuns(const ShardProgress& a, const ShardProgress& b) { return a.index == b.index && a.of == b.of; }

// After a merge, shrunk violations that are no longer among the first of their kind are only counted.
void KeepFirstOfEachKind(FuzzResults& results) {
  for (auto& [run, finding] : std::exchange(results.findings, {})) {
    const FuzzResults::Kind kind{finding.target, finding.monitor};
    if (results.WouldShrink(kind, finding.symptom)) {
      results.findings[run] = std::move(finding);
    } else {
      ++results.further[kind];
    }
  }
}

void PrintTargets(const FuzzResults& results, Proto& proto) {
  for (const auto& [kind, traits] : results.traits) {
    auto& added = *proto.add_traits();
    added.set_target(kind.first);
    added.set_monitor(kind.second);
    added.set_runs(traits.runs);
    for (const auto& [name, runs] : traits.with) {
      auto& trait = *added.add_trait();
      trait.set_name(name);
      trait.set_runs(runs);
    }
  }
  for (const auto& [kind, canary] : results.canaries) {
    auto& added = *proto.add_canary();
    added.set_target(kind.first);
    added.set_monitor(kind.second);
    added.set_runs(canary.runs);
    added.set_found(canary.found);
  }
  StoreTotals(results.demands, proto);
  proto.set_max_undecided(results.max_undecided.parts_per_billion);
}

void PrintAssertions(const sim::AssertionCounts& counts, Proto& proto) {
  for (const auto& [assertion, count] : counts) {
    auto& added = *proto.add_assertion();
    added.set_kind(assertion.first);
    added.set_name(assertion.second);
    added.set_held(count.held);
    added.set_failed(count.failed);
    added.set_runs(count.runs);
  }
}

void PrintSpans(const SpanTotals& totals, faultline::tools::Spans& proto) {
  proto.set_runs(totals.runs);
  proto.set_runs_with_loss(totals.runs_with_loss);
  proto.set_spans(totals.spans);
  proto.set_lost(totals.lost);
  proto.set_traces(totals.traces);
  proto.set_incomplete_traces(totals.incomplete_traces);
  proto.set_children(totals.children);
  proto.set_early_children(totals.early_children);
  proto.set_most_early_ns(static_cast<std::uint64_t>(totals.most_early.count()));
  proto.set_accounted_lost(totals.accounted_lost);
  proto.set_acknowledged_lost(totals.acknowledged_lost);
  proto.set_duplicated(totals.duplicated);
  for (const auto& [cause, spans] : totals.losses) {
    faultline::tools::Spans::Loss& loss = *proto.add_losses();
    loss.set_at(cause.first);
    loss.set_reason(cause.second);
    loss.set_spans(spans);
  }
  proto.set_ended_at_first_loss(totals.ended_at_first_loss);
  proto.set_unknown(totals.unknown);
}

SpanTotals ParseSpans(const faultline::tools::Spans& proto) {
  const core::Duration most_early{
      static_cast<std::int64_t>(std::min<std::uint64_t>(proto.most_early_ns(), INT64_MAX / 2))};
  sim::SpanLosses losses;
  for (const auto& loss : proto.losses()) losses[{loss.at(), loss.reason()}] += loss.spans();
  return {proto.runs(),
          proto.runs_with_loss(),
          proto.spans(),
          proto.lost(),
          proto.traces(),
          proto.incomplete_traces(),
          proto.children(),
          proto.early_children(),
          most_early,
          proto.accounted_lost(),
          std::min(proto.acknowledged_lost(), proto.lost()),
          proto.duplicated(),
          losses,
          proto.ended_at_first_loss(),
          proto.unknown()};
}

void ParseTargets(const Proto& proto, FuzzResults& results) {
  for (const auto& one : proto.traits()) {
    Traits& traits = results.traits[{one.target(), one.monitor()}];
    traits.runs = one.runs();
    for (const auto& trait : one.trait()) traits.with[trait.name()] = trait.runs();
  }
  for (const auto& one : proto.canary()) results.canaries[{one.target(), one.monitor()}] = {one.runs(), one.found()};
}

}  // namespace

std::uint64_t ShardProgress::Upcoming(std::uint64_t count) const {
  const std::uint64_t rows_per_column = targets / std::gcd(targets, of);
  const auto run_in = [&](std::uint64_t row) { return row * of + (index + row % targets / rows_per_column) % of; };
  const std::uint64_t row = next / of;
  return run_in(row + (run_in(row) < next ? 1 : 0) + count);
}

void FuzzResults::Add(const std::string& protocol, const sim::Report& report) {
  AddAmounts(report);
  AddVerdict(report);
  if (report.tiers) decided_too_early += report.tiers->traces.decided_too_early;
  digests = Sum(digests, report.digest);
  for (const auto& [kind, name, is_used] : report.parts) {
    const std::string_view of_kind = sim::ProtocolPart::kKindNames[static_cast<std::size_t>(kind)];
    parts[protocol + " " + std::string(of_kind) + " " + std::string(name)] += is_used ? 1 : 0;
  }
  if (!report.drawn.empty()) parameters[protocol].Add(report.drawn);
  for (const sim::CoverageCell& cell : report.coverage) {
    ++cells[protocol + " " + cell.kind + " " + std::string(cell.role) + " " + std::string(cell.phase)];
  }
}

void FuzzResults::AddToTarget(const std::string& target, const std::string& expected, const sim::Report& report) {
  if (report.violation && !report.as_expected) traits[{target, report.violation->monitor}].Add(report);
  if (report.outcome == sim::Outcome::kHolds) traits[{target, ""}].Add(report);
  if (expected.empty()) return;
  Canary& canary = canaries[{target, expected}];
  ++canary.runs;
  canary.found += report.violation && report.as_expected;
}

std::vector<std::uint64_t> FuzzResults::Shrunk(const Kind& kind) const {
  std::vector<std::uint64_t> shrunk;
  for (const auto& [run, finding] : findings) {
    if (Kind{finding.target, finding.monitor} == kind) shrunk.push_back(run);
  }
  return shrunk;
}

bool FuzzResults::WouldShrink(const Kind& kind, const std::string& symptom) const {
  const std::vector<std::uint64_t> shrunk = Shrunk(kind);
  if (symptom.empty()) return shrunk.size() < kShrunkOfAKind;
  // Several invariants may report one symptom.
  return shrunk.size() < kSymptomsOfAKind && std::ranges::none_of(findings, [&](const auto& one) {
           return one.second.target == kind.first && one.second.symptom == symptom;
         });
}

std::uint64_t FuzzResults::MetOnce() const {
  return static_cast<std::uint64_t>(
      std::count_if(cells.begin(), cells.end(), [](const auto& cell) { return cell.second == 1; }));
}

std::string PrintFuzzResults(const FuzzResults& results) {
  Proto proto;
  proto.set_format(kFormat);
  proto.set_version(results.version);
  proto.set_program(results.program);
  proto.set_first_seed(results.first_seed);
  for (const std::string& target : results.targets) proto.add_target(target);
  for (const ShardProgress& share : results.shares) {
    auto& added = *proto.add_share();
    added.set_index(share.index);
    added.set_of(share.of);
    added.set_next(share.next);
    added.set_unfinished(share.unfinished);
    added.set_rotates(share.targets > 1);
  }
  proto.set_runs(results.runs);
  proto.set_events(results.events);
  proto.set_as_expected(results.as_expected);
  proto.set_violated(results.unexpected);
  proto.set_inconclusive(results.inconclusive);
  proto.set_missed(results.missed);
  proto.set_skipped(results.skipped);
  proto.set_decided_too_early(results.decided_too_early);
  proto.set_repeated_runs(results.repeated);
  proto.set_digests(core::ToHex(results.digests));
  for (const auto& [name, total] : results.monitors) {
    auto& added = *proto.add_judged();
    added.set_monitor(name);
    added.set_times(total.judged);
    added.set_violated(total.violated);
    added.set_inconclusive(total.inconclusive);
  }
  for (const auto& [name, total] : results.faults) {
    auto& added = *proto.add_struck();
    added.set_fault(name);
    added.set_windows(total.windows);
    added.set_effects(total.effects);
  }
  for (const auto& [name, runs] : results.cells) {
    auto& added = *proto.add_cell();
    added.set_name(name);
    added.set_runs(runs);
  }
  for (const auto& [protocol, coverage] : results.parameters) {
    for (const auto& [name, runs] : coverage.met) {
      auto& added = *proto.add_drawn();
      added.set_name(protocol + " " + name);
      added.set_runs(runs);
    }
  }
  for (const auto& [run, finding] : results.findings) {
    auto& added = *proto.add_finding();
    added.set_run(run);
    added.set_seed(finding.seed);
    added.set_target(finding.target);
    added.set_monitor(finding.monitor);
    added.set_cause(finding.cause);
    added.set_former_cause(finding.former_cause);
    added.set_steps(finding.steps);
    added.set_symptom(finding.symptom);
  }
  for (const auto& [kind, runs] : results.further) {
    auto& added = *proto.add_further();
    added.set_target(kind.first);
    added.set_monitor(kind.second);
    added.set_runs(runs);
  }
  for (const auto& [reason, runs] : results.known_gaps) {
    auto& added = *proto.add_known_gap();
    added.set_name(reason);
    added.set_runs(runs);
  }
  for (const auto& [reason, runs] : results.unsupported) {
    auto& added = *proto.add_unsupported();
    added.set_name(reason);
    added.set_runs(runs);
  }
  proto.set_stopped_at_violation(results.stopped_at_violation);
  for (const auto& [path, hash] : results.sources) {
    auto& added = *proto.add_source();
    added.set_path(path);
    added.set_hash(hash);
  }
  PrintTargets(results, proto);
  StoreRules(results.rules, proto);
  for (const auto& [name, runs] : results.parts) {
    auto& added = *proto.add_part();
    added.set_name(name);
    added.set_runs(runs);
  }
  PrintAssertions(results.assertions, proto);
  if (results.spans.runs > 0) PrintSpans(results.spans, *proto.mutable_spans());
  return scenarios::PrintText(proto);
}

absl::StatusOr<FuzzResults> ParseFuzzResults(std::string_view text, const std::string& file) {
  Proto proto;
  scenarios::Locations where;
  if (const absl::Status parsed = scenarios::ParseText(text, file, proto, where); !parsed.ok()) return parsed;
  if (proto.format() != kFormat)
    return absl::InvalidArgumentError(where.Error("format", "want 1, got " + std::to_string(proto.format())));
  FuzzResults results;
  results.version = proto.version();
  results.program = proto.program();
  results.first_seed = proto.first_seed();
  results.targets.assign(proto.target().begin(), proto.target().end());
  for (const auto& share : proto.share()) {
    if (share.of() == 0 || share.index() >= share.of())
      return absl::InvalidArgumentError(where.Error("share", "want an index below `of`"));
    const std::uint64_t targets = share.rotates() ? std::max(proto.target_size(), 1) : 1;
    results.shares.push_back({share.index(), share.of(), share.next(), share.unfinished(), targets});
  }
  if (results.shares.empty()) return absl::InvalidArgumentError(where.Error("share", "want at least one"));
  results.runs = proto.runs();
  results.events = proto.events();
  results.as_expected = proto.as_expected();
  results.unexpected = proto.violated();
  results.inconclusive = proto.inconclusive();
  results.missed = proto.missed();
  results.skipped = proto.skipped();
  results.decided_too_early = proto.decided_too_early();
  results.repeated = proto.repeated_runs();
  const absl::StatusOr<core::Fingerprint> digests = FromHex(proto.digests());
  if (!digests.ok()) return absl::InvalidArgumentError(where.Error("digests", std::string(digests.status().message())));
  results.digests = *digests;
  for (const auto& one : proto.judged())
    results.monitors[one.monitor()] = {
        .violated = one.violated(), .inconclusive = one.inconclusive(), .judged = one.times()};
  for (const auto& one : proto.struck()) {
    if (!one.fault().starts_with(kBeforeOperation)) results.faults[one.fault()] = {one.windows(), one.effects()};
  }
  for (const auto& one : proto.cell()) results.cells[one.name()] = one.runs();
  for (const auto& one : proto.drawn()) {
    const std::size_t space = one.name().find(' ');
    if (space == std::string::npos)
      return absl::InvalidArgumentError(where.Error("drawn", "want a protocol and a value"));
    results.parameters[one.name().substr(0, space)].met[one.name().substr(space + 1)] = one.runs();
  }
  for (const auto& one : proto.finding()) {
    // `merge` writes to the folder of this name.
    if (one.cause().find("..") != std::string::npos)
      return absl::InvalidArgumentError(where.Error("finding", "want a cause without \"..\""));
    results.findings[one.run()] = {one.run(),   one.seed(),  one.target(),  one.monitor(),
                                   one.cause(), one.steps(), one.symptom(), one.former_cause()};
  }
  for (const auto& one : proto.further()) results.further[{one.target(), one.monitor()}] = one.runs();
  for (const auto& one : proto.known_gap()) results.known_gaps[one.name()] = one.runs();
  for (const auto& one : proto.unsupported()) results.unsupported[one.name()] = one.runs();
  for (const auto& one : proto.assertion())
    results.assertions[{one.kind(), one.name()}] = {one.held(), one.failed(), one.runs()};
  ParseTargets(proto, results);
  results.rules = ReadRules(proto);
  for (const auto& one : proto.part()) results.parts[one.name()] = one.runs();
  absl::StatusOr<DemandTotals> demands = ReadTotals(proto);
  if (!demands.ok()) return absl::InvalidArgumentError(where.Error("totals", std::string(demands.status().message())));
  results.demands = *std::move(demands);
  results.max_undecided = {proto.max_undecided()};
  results.spans = ParseSpans(proto.spans());
  results.stopped_at_violation = proto.stopped_at_violation();
  for (const auto& one : proto.source()) results.sources[one.path()] = one.hash();
  return results;
}

absl::StatusOr<FuzzResults> Join(const FuzzResults& a, const FuzzResults& b) {
  const auto differ = [](const std::string& what) {
    return absl::InvalidArgumentError("they are not parts of one campaign: " + what);
  };
  if (a.version != b.version) return differ("faultline " + a.version + " ran one, " + b.version + " the other");
  if (a.targets != b.targets) return differ("scenarios or protocols are not the same");
  if (a.first_seed != b.first_seed) {
    return differ("one begins with seed " + std::to_string(a.first_seed) + ", the other with " +
                  std::to_string(b.first_seed));
  }
  for (const ShardProgress& share : a.shares) {
    for (const ShardProgress& other : b.shares) {
      if (share.of == other.of && share.targets != other.targets)
        return differ("their builds divide the runs differently");
      if (!SameRuns(share, other) && share.of == other.of) continue;
      return differ("both have runs of shard " + std::to_string(other.index) + "/" + std::to_string(other.of));
    }
  }
  FuzzResults joined = a;
  if (a.program != b.program) joined.program.clear();
  joined.shares.insert(joined.shares.end(), b.shares.begin(), b.shares.end());
  joined.shares = Joined(std::move(joined.shares));
  joined.Join(b);
  joined.skipped += b.skipped;
  joined.decided_too_early += b.decided_too_early;
  joined.repeated += b.repeated;
  joined.digests = Sum(a.digests, b.digests);
  for (const auto& [name, runs] : b.cells) joined.cells[name] += runs;
  for (const auto& [protocol, coverage] : b.parameters) joined.parameters[protocol].Join(coverage);
  joined.findings.insert(b.findings.begin(), b.findings.end());
  for (const auto& [kind, runs] : b.further) joined.further[kind] += runs;
  for (const auto& [kind, traits] : b.traits) joined.traits[kind].Join(traits);
  for (const auto& [kind, canary] : b.canaries) {
    FuzzResults::Canary& sum = joined.canaries[kind];
    sum = {sum.runs + canary.runs, sum.found + canary.found};
  }
  joined.max_undecided = {std::min(a.max_undecided.parts_per_billion, b.max_undecided.parts_per_billion)};
  for (const auto& [name, runs] : b.parts) joined.parts[name] += runs;
  joined.stopped_at_violation |= b.stopped_at_violation;
  joined.sources.insert(b.sources.begin(), b.sources.end());
  while (joined.sources.size() > kMostSources) joined.sources.erase(std::prev(joined.sources.end()));
  KeepFirstOfEachKind(joined);
  return joined;
}

}  // namespace tools
