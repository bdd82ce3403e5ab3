#include "scenarios/format/seed_file.h"

#include <algorithm>
#include <charconv>
#include <csignal>
#include <filesystem>
#include <optional>
#include <utility>

#include "protocols/core/params.h"
#include "scenarios/format/calls.h"
#include "scenarios/format/file.h"
#include "scenarios/format/kind.h"
#include "scenarios/format/programs/checkout.h"
#include "scenarios/format/programs/platform.h"
#include "scenarios/format/programs/program_trust.h"
#include "scenarios/format/programs/roots/replacement.h"
#include "scenarios/format/programs/stall_list.h"
#include "scenarios/format/seed_summary.h"
#include "scenarios/format/set.h"
#include "scenarios/format/stored_search.h"
#include "scenarios/format/transport.h"
#include "scenarios/program_name.h"
#include "sim/programs/plan.h"
#include "sim/programs/report.h"

namespace scenarios {
namespace {

using faultline::scenarios::SeedFile;

constexpr std::string_view kVerdicts[] = {"holds", "violated", "inconclusive"};
constexpr std::string_view kRequestOperations[] = {"", "read", "write"};

void Write(const std::vector<core::Parameter>& from,
           google::protobuf::RepeatedPtrField<faultline::scenarios::Parameter>& to) {
  for (const core::Parameter& parameter : from) {
    faultline::scenarios::Parameter& added = *to.Add();
    added.set_key(parameter.key);
    added.set_value(parameter.value);
  }
}

void Write(const sim::FaultWindow& from, faultline::scenarios::Window& to) {
  to.set_kind(from.kind);
  to.set_begin(core::FormatDuration(from.begin));
  to.set_end(core::FormatDuration(from.end));
  for (const core::NodeId node : from.nodes) to.add_nodes(core::Number(node));
  Write(from.params, *to.mutable_params());
  to.set_fault(from.fault);
  to.set_ordinal(from.ordinal);
  if (from.when) to.set_when(sim::FormatTrigger(*from.when));
  for (const std::string& target : from.targets) to.add_targets(target);
}

constexpr int kMostRequests = 1'000'000;
constexpr int kMostWindowTargets = 1000;
constexpr std::uint32_t kMostRunsOfRate = 100'000;
// The most applications that can replay recorded traces. The actual number is known only after the traces are read.
constexpr std::uint32_t kMostReplaying = 256;
constexpr std::size_t kMarkDigits = 4, kMarksPerLine = 64;

void Write(const sim::Trail& from, faultline::scenarios::Trail& to) {
  constexpr std::string_view kDigits = "0123456789abcdef";
  for (std::size_t i = 0; i < from.marks.size(); ++i) {
    std::string& line = i % kMarksPerLine == 0 ? *to.add_marks() : *to.mutable_marks()->rbegin();
    for (const int shift : {12, 8, 4, 0}) line += kDigits[(from.marks[i] >> shift) & 15];
  }
  for (const std::string& change : from.changes) to.add_changes(change);
  to.set_changes_until(std::to_string(from.changes_until));
}

void Write(const std::vector<sim::SentRequest>& from, faultline::scenarios::Requests& to) {
  for (const sim::SentRequest& request : from) {
    faultline::scenarios::Request& added = *to.add_request();
    added.set_client(request.client);
    added.set_sequence(std::to_string(request.sequence));
    added.set_at(core::FormatDuration(request.at));
    added.set_draws(std::to_string(request.draws));
    added.set_node(request.node);
    added.set_operation(std::string(kRequestOperations[static_cast<std::size_t>(request.operation)]));
    added.set_key(request.key);
    if (request.call) *added.mutable_call() = StoredCall(*request.call);
  }
}

void Write(const Expected& from, faultline::scenarios::Expected& to) {
  to.set_verdict(std::string(OutcomeName(from.verdict)));
  if (!from.monitor.empty()) {
    to.set_monitor(from.monitor);
    to.set_event(std::to_string(from.event));
    to.set_explanation(from.explanation);
    to.set_signature(from.signature);
    for (const std::string& test : from.tests) to.add_tests(test);
    for (const std::string& test : from.failed_tests) to.add_failed_tests(test);
    to.set_assertion(from.assertion);
    to.set_function(from.function);
  }
  to.set_digest(from.digest);
  to.set_events(std::to_string(from.events));
  for (const Rung& rung : from.ladder) {
    faultline::scenarios::Rung& added = *to.add_ladder();
    added.set_event(std::to_string(rung.event));
    added.set_time(core::FormatDuration(rung.time));
    added.set_digest(rung.digest);
  }
  if (!from.trail.marks.empty()) Write(from.trail, *to.mutable_trail());
}

bool IsDigest(std::string_view text) {
  constexpr std::size_t kDigits = 32;
  return text.size() == kDigits && text.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

// The inverse of Write. Keeps the first error.
class Reader {
 public:
  explicit Reader(const Locations& where) : where_(where) {}

  // `others`: applications, which are numbered after the cluster's nodes.
  void Read(const faultline::scenarios::Window& from, const std::string& path, std::uint32_t nodes,
            std::uint32_t others, sim::FaultWindow& to) {
    to.kind = from.kind();
    to.fault = from.fault();
    to.ordinal = from.ordinal();
    Value(path + ".begin", from.begin(), core::ParseDuration, to.begin);
    Value(path + ".end", from.end(), core::ParseDuration, to.end);
    if (to.end < to.begin) Problem(path + ".end", "want an end after the beginning");
    if (!from.when().empty()) Value(path + ".when", from.when(), sim::ParseTrigger, to.when.emplace());
    if (from.targets_size() > kMostWindowTargets) Problem(path + ".targets", "want at most 1000 targets");
    to.targets.assign(from.targets().begin(), from.targets().end());
    for (const std::uint32_t node : from.nodes()) {
      if (node >= nodes + others)
        Problem(path + ".nodes", "no node n" + std::to_string(node) + " in a cluster of " + std::to_string(nodes));
      to.nodes.push_back(core::NodeId{node});
    }
    for (const faultline::scenarios::Parameter& parameter : from.params()) {
      to.params.push_back({parameter.key(), parameter.value()});
    }
  }

  // The engine requires requests sorted by time, and each client's requests sorted by sequence number.
  void Read(const faultline::scenarios::Requests& from, const sim::Plan& plan, std::vector<sim::SentRequest>& to) {
    if (from.request_size() > kMostRequests)
      return Problem("requests", "want at most " + std::to_string(kMostRequests) + ", got more");
    std::vector<std::uint64_t> last(plan.workload.clients);
    for (int i = 0; i < from.request_size(); ++i) {
      const std::string path = "requests.request[" + std::to_string(i) + "]";
      const faultline::scenarios::Request& request = from.request(i);
      sim::SentRequest& read = to.emplace_back();
      read.client = request.client();
      read.node = request.node();
      Value(path + ".sequence", request.sequence(), core::ParseCount, read.sequence);
      Value(path + ".at", request.at(), core::ParseDuration, read.at);
      Value(path + ".draws", request.draws(), core::ParseCount, read.draws);
      if (read.client >= plan.workload.clients)
        return Problem(path + ".client", "no c" + std::to_string(read.client) + " among " +
                                             std::to_string(plan.workload.clients) + " clients");
      if (read.node >= plan.nodes) Problem(path + ".node", "no node n" + std::to_string(read.node));
      if (i > 0 && read.at < to[to.size() - 2].at) Problem(path + ".at", "want requests in the order of their times");
      if (read.sequence <= last[read.client])
        Problem(path + ".sequence", "want increasing numbers for each client, from 1");
      last[read.client] = read.sequence;
      if (!request.operation().empty() || request.key() != 0) ReadOperation(request, path, plan, read);
      if (!request.has_call()) continue;
      const absl::StatusOr<core::ClientCall> call = ParseCall(request.call());
      if (!call.ok()) return Problem(path + ".call", std::string(call.status().message()));
      read.call = *call;
    }
  }

  void ReadOperation(const faultline::scenarios::Request& from, const std::string& path, const sim::Plan& plan,
                     sim::SentRequest& to) {
    if (!plan.programs || !plan.programs->maelstrom.empty() || !plan.workload.model.empty())
      return Problem(path + ".operation", "only requests of client programs have an operation and a key");
    const auto* found = std::find(std::begin(kRequestOperations) + 1, std::end(kRequestOperations), from.operation());
    if (found == std::end(kRequestOperations)) return Problem(path + ".operation", "want read or write");
    // The key `keys` tests for readiness. Higher ones replace the keys that stay untouched.
    const std::uint32_t keys = plan.workload.mix.keys;
    if (!plan.quirks.overwrites_promises && from.key() == keys)
      return Problem(path + ".key", "want another number than workload.keys");
    if (plan.quirks.overwrites_promises && from.key() >= keys)
      return Problem(path + ".key", "want a number below workload.keys");
    to.operation = static_cast<sim::SentRequest::Operation>(found - std::begin(kRequestOperations));
    to.key = from.key();
  }

  void Read(const faultline::scenarios::Expected& from, Expected& to) {
    const auto* verdict = std::find(std::begin(kVerdicts), std::end(kVerdicts), from.verdict());
    if (verdict == std::end(kVerdicts))
      return Problem("expected.verdict", "want holds, violated or inconclusive, got \"" + from.verdict() + "\"");
    to.verdict = static_cast<sim::Outcome>(verdict - std::begin(kVerdicts));
    to.monitor = from.monitor();
    const bool names_one = !to.monitor.empty();
    if (names_one != (to.verdict == sim::Outcome::kViolated))
      Problem("expected.monitor", "want the violated invariant exactly if the verdict is violated");
    if (names_one) Value("expected.event", from.event(), core::ParseCount, to.event);
    to.explanation = from.explanation();
    to.signature = from.signature();
    to.tests.assign(from.tests().begin(), from.tests().end());
    to.failed_tests.assign(from.failed_tests().begin(), from.failed_tests().end());
    to.assertion = from.assertion();
    to.function = from.function();
    Digest("expected.digest", from.digest(), to.digest);
    Value("expected.events", from.events(), core::ParseCount, to.events);
    for (int i = 0; i < from.ladder_size(); ++i) {
      const std::string path = "expected.ladder[" + std::to_string(i) + "]";
      Rung& rung = to.ladder.emplace_back();
      Value(path + ".event", from.ladder(i).event(), core::ParseCount, rung.event);
      Value(path + ".time", from.ladder(i).time(), core::ParseDuration, rung.time);
      Digest(path + ".digest", from.ladder(i).digest(), rung.digest);
    }
    if (from.has_trail()) Read(from.trail(), to.trail);
  }

  void Read(const faultline::scenarios::Trail& from, sim::Trail& to) {
    for (const std::string& line : from.marks()) {
      for (std::size_t at = 0; at < line.size(); at += kMarkDigits) {
        const char* const end = line.data() + std::min(at + kMarkDigits, line.size());
        std::uint16_t mark = 0;
        const auto [stop, error] = std::from_chars(line.data() + at, end, mark, 16);
        if (error != std::errc() || stop != end || line.size() % kMarkDigits != 0)
          return Problem("expected.trail.marks", "want groups of four hexadecimal digits");
        to.marks.push_back(mark);
      }
    }
    to.changes.assign(from.changes().begin(), from.changes().end());
    Value("expected.trail.changes_until", from.changes_until(), core::ParseCount, to.changes_until);
  }

  // Moves the exports' bytes.
  void Read(google::protobuf::RepeatedPtrField<faultline::scenarios::Input>& from, const std::string& path,
            std::vector<InputExport>& to) {
    for (int i = 0; i < from.size(); ++i) {
      InputExport& input = to.emplace_back();
      Value(path + "[" + std::to_string(i) + "].at", from[i].at(), core::ParseDuration, input.at);
      input.request = std::move(*from[i].mutable_request());
    }
  }

  void Read(Search from, LoadedSearch& to) {
    to.stored = from;
    to.lacks_an_edit = from.lacks_an_edit();
    Value("search.first_seed", from.first_seed(), core::ParseCount, to.first_seed);
    Value("search.runs", from.runs(), core::ParseCount, to.runs);
    if (to.runs == 0) Problem("search.runs", "want at least 1");
    Read(*from.mutable_input(), "search.input", to.input);
  }

  template <class T, class Parse>
  void Value(const std::string& path, const std::string& text, Parse parse, T& to) {
    const absl::StatusOr<T> value = parse(text);
    if (value.ok()) {
      to = *value;
    } else {
      Problem(path, std::string(value.status().message()));
    }
  }

  void Problem(const std::string& path, const std::string& problem) {
    if (status_.ok()) status_ = absl::InvalidArgumentError(where_.Error(path, problem));
  }
  const absl::Status& status() const { return status_; }

 private:
  void Digest(const std::string& path, const std::string& text, std::string& to) {
    if (!IsDigest(text)) Problem(path, "want 32 hexadecimal digits, got \"" + text.substr(0, 40) + "\"");
    to = text;
  }

  const Locations& where_;
  absl::Status status_;
};

absl::Status CheckFormat(std::uint32_t format, const std::string& file) {
  if (format == kSeedFileFormat) return absl::OkStatus();
  if (format == 0)
    return absl::InvalidArgumentError(file + ": format: not a seed file: it does not say `format: 1`; `" +
                                      ProgramName() + " run SCENARIO --save FILE` writes one");
  return absl::InvalidArgumentError(
      file + ": format: " + std::to_string(format) +
      " is newer than this program, which reads 1: replay it with the version that wrote it");
}

bool SourceIsEmbedded(const std::string& source) {
  static const std::vector<std::string> known = EmbeddedSources();
  return source.empty() || std::find(known.begin(), known.end(), source) != known.end();
}

// On another machine, the files that lay beside the scenario are expected beside the seed file.
std::string ScenarioFolderOf(const SeedFile& proto, const std::string& file) {
  const faultline::scenarios::Platform& platform = proto.platform();
  const std::string& recorded = platform.scenario_folder().empty() ? platform.checkout() : platform.scenario_folder();
  std::error_code ignored;
  if (!proto.has_platform() || std::filesystem::is_directory(recorded, ignored)) return recorded;
  return std::filesystem::path(file).parent_path().string();
}

void FindPrograms(SeedFile& file, const std::string& path) {
  if (!file.has_platform() || !file.platform().pack().empty()) return;
  MoveToOwnCheckout(file, path);
  PreferSources(*file.mutable_scenario(), ScenarioFolderOf(file, path));
}

std::string FirstLine(const std::string& name) { return "# faultline replay " + name + ".seed\n"; }

}  // namespace

std::string_view OutcomeName(sim::Outcome outcome) { return kVerdicts[static_cast<std::size_t>(outcome)]; }

std::string FaultingFunction(const sim::Violation& violation) {
  constexpr int kSignalInShell = 128;
  const int status = violation.details.exit_status.value_or(0), signal = status < 0 ? -status : status - kSignalInShell;
  if (signal != SIGSEGV && signal != SIGBUS && signal != SIGFPE) return "";
  const std::vector<std::string>& stack = violation.details.stack;
  const auto own = std::ranges::find_if(stack, [](const std::string& frame) { return frame.ends_with(')'); });
  return own == stack.end() ? "" : Printable(own->substr(0, own->rfind(" (")));
}

Expected ExpectedOf(const sim::Report& report) {
  Expected expected;
  expected.verdict = report.outcome;
  expected.digest = core::ToHex(report.digest);
  expected.events = report.events;
  if (report.violation) {
    expected.monitor = report.violation->monitor;
    expected.event = report.violation->event;
    expected.explanation = Printable(report.violation->explanation);
    expected.signature = Printable(report.violation->details.signature);
    expected.tests = sim::programs::ReportOf(report).tests.suspects;
    for (const std::string& test : report.violation->details.tests) expected.failed_tests.push_back(Printable(test));
    expected.assertion = Printable(report.violation->details.assertion);
    expected.function = FaultingFunction(*report.violation);
  }
  for (const sim::Checkpoint& checkpoint : report.ladder) {
    expected.ladder.push_back({checkpoint.event, checkpoint.time, core::ToHex(checkpoint.digest)});
  }
  expected.trail = report.trail;
  for (std::string& change : expected.trail.changes) change = Printable(change);
  return expected;
}

SeedFile SeedFileOf(const LoadedScenario& scenario, const sim::Report& report, const std::vector<InputExport>& input,
                    std::string_view version) {
  SeedFile file;
  file.set_format(kSeedFileFormat);
  file.set_version(std::string(version));
  file.set_name(scenario.plan.name);
  file.set_seed(std::to_string(report.seed));
  *file.mutable_scenario() = scenario.proto;
  if (scenario.plan.settles_until_done && !scenario.proto.run().settle().starts_with(kSettleAtLeast))
    file.mutable_scenario()->mutable_run()->set_settle(std::string(kSettleUntilDone));
  file.set_exports_over_tcp(scenario.plan.exporter.tcp);
  file.set_awaits_late_spans(!scenario.plan.quirks.loses_given_up_spans && scenario.plan.max_dropped.has_value());
  file.set_follows_progress(!scenario.plan.quirks.ignores_progress);
  if (scenario.plan.quirks.edition > 1) file.set_model(scenario.plan.quirks.edition);
  file.set_needs_effect(!report.violation && std::ranges::any_of(report.demands, [](const sim::Demand& demand) {
    return demand.kind == sim::Demand::Kind::kFaultEffect && demand.subject.empty() && demand.met == 0;
  }));
  if (!input.empty()) file.mutable_scenario()->mutable_traces()->set_source("input");
  auto awaited = report.awaited.begin();
  for (sim::FaultWindow window : report.windows) {
    sim::programs::Shift(window, -sim::programs::ReportOf(report).storm_began);
    for (; awaited != report.awaited.end() && std::cmp_equal(awaited->first, file.windows_size()); ++awaited)
      Write(awaited->second, *file.add_windows());
    Write(window, *file.add_windows());
  }
  for (const InputExport& one : input) {
    faultline::scenarios::Input& added = *file.add_input();
    added.set_at(core::FormatDuration(one.at));
    added.set_request(one.request);
  }
  if (scenario.plan.workload.sent) {
    Write(*scenario.plan.workload.sent, *file.mutable_requests());
    file.mutable_requests()->set_idle_in_gaps(scenario.plan.workload.idle_in_gaps);
  }
  const sim::Plan& plan = scenario.plan;
  file.set_tests_promises(!plan.quirks.overwrites_promises && (plan.programs || !plan.workload.model.empty()) &&
                          (plan.windows || !plan.faults.empty()));
  Write(ExpectedOf(report), *file.mutable_expected());
  if (!report.programs) return file;
  *file.mutable_platform() = PlatformOf(scenario, report);
  if (const auto& listed = plan.programs->machines.front().threads.listed; listed && listed->seed == report.seed)
    *file.mutable_stalls() = StoredStalls(*listed);
  // A replay would take a swarm's idle, late or skipped faults for typed ones, and call the run inconclusive.
  const bool must_all_count =
      plan.programs->has_test ||
      std::ranges::any_of(plan.programs->operators, [](const auto& one) { return !one.operations.empty(); });
  const bool has_spare_faults = must_all_count && plan.typed_faults < plan.faults.size();
  const auto is_idle = [](const sim::FaultReport& fault) { return fault.effects == 0; };
  if (report.outcome == sim::Outcome::kHolds && (has_spare_faults || std::ranges::all_of(report.faults, is_idle)))
    file.mutable_scenario()->clear_faults();
  return file;
}

std::string PrintSeedFile(const SeedFile& file) { return FirstLine(file.name()) + SummaryOf(file) + PrintText(file); }

absl::Status SaveSeedFile(const std::string& path, const LoadedScenario& scenario, const sim::Report& report,
                          const std::vector<InputExport>& input, std::string_view version) {
  return SaveSeedFile(path, SeedFileOf(scenario, report, input, version));
}

absl::Status SaveSeedFile(const std::string& path, const SeedFile& file) {
  const std::string text = PrintSeedFile(file);
  if (text.size() > kMostSeedFileBytes)
    return absl::InvalidArgumentError(path + ": the traces make it larger than 256 MiB: run with fewer");
  return WriteFile(path, text);
}

namespace {

absl::Status ParseMessage(std::string_view text, const std::string& file, SeedFile& proto, Locations& where) {
  absl::Status parsed = Together(where, {ParseText(text, file, proto, where)});
  absl::Status format = CheckFormat(proto.format(), file);
  if (!parsed.ok() && proto.format() == 0) {
    return absl::InvalidArgumentError(std::string(parsed.message()) + "\n  want a seed file: `" + ProgramName() +
                                      " run SCENARIO --save FILE` writes one");
  }
  if (!format.ok()) return format;  // a newer format explains any unknown fields, so report it first
  if (proto.has_search()) NoteEditOfScenario(proto);
  return parsed;
}

absl::StatusOr<LoadedSeed> ResolveWithResult(SeedFile proto, Locations where, const std::string& file,
                                             std::shared_ptr<const Pack> pack) {
  Expected expected;
  Reader reader(where);
  reader.Read(proto.expected(), expected);
  const absl::Status read = reader.status();
  absl::StatusOr<LoadedSeed> loaded = ResolveIn(std::move(pack), std::move(proto), std::move(where), file);
  if (!loaded.ok() || !read.ok()) return loaded.ok() ? read : loaded.status();
  loaded->expected = std::move(expected);
  return loaded;
}

}  // namespace

absl::StatusOr<LoadedSeed> ParseSeedFile(std::string_view text, const std::string& file) {
  SeedFile proto;
  Locations where;
  if (absl::Status parsed = ParseMessage(text, file, proto, where); !parsed.ok()) return parsed;
  FindPrograms(proto, file);
  return ResolveWithResult(std::move(proto), std::move(where), file, nullptr);
}

absl::StatusOr<LoadedSeed> LoadPack(const std::string& path, const std::vector<std::string>& replacements) {
  const absl::StatusOr<std::shared_ptr<const Pack>> opened = OpenPack(path);
  if (!opened.ok()) return opened.status();
  const auto pack = std::make_shared<Pack>(**opened);
  SeedFile proto;
  Locations where;
  absl::Status status = ParseMessage(pack->seed_file, Printable(path), proto, where);
  for (const std::string& typed : replacements) status.Update(ReplaceInPack(typed, *pack, *proto.mutable_scenario()));
  if (!status.ok()) return status;
  absl::StatusOr<LoadedSeed> loaded = ResolveWithResult(std::move(proto), std::move(where), Printable(path), pack);
  if (!loaded.ok() || !loaded->search) return loaded;
  Pack unused = **opened;  // the search runs in `pack` too, but has its own copies of the scenario's files
  for (const std::string& typed : replacements)
    loaded->search->problem.Update(ReplaceInPack(typed, unused, *loaded->search->stored.mutable_scenario()));
  return loaded;
}

absl::StatusOr<LoadedSeed> Resolve(SeedFile proto, Locations where, const std::string& file) {
  return ResolveIn(nullptr, std::move(proto), std::move(where), file);
}

absl::StatusOr<LoadedSeed> ResolveIn(std::shared_ptr<const Pack> pack, SeedFile proto, Locations where,
                                     const std::string& file) {
  if (!pack && !proto.platform().pack().empty()) {
    const absl::StatusOr<std::shared_ptr<const Pack>> named = OpenPack(proto.platform().pack());
    if (!named.ok()) return named.status();
    pack = *named;
  }
  const std::string& source = proto.scenario().traces().source();
  if (proto.input().empty() && !SourceIsEmbedded(source)) {
    return absl::InvalidArgumentError(
        where.Error("scenario.traces.source", "\"" + source + "\" is not built in and the file has no `input`"));
  }
  const Origin origin{.name = proto.name(),
                      .file = file,
                      .folder = ScenarioFolderOf(proto, file),
                      .own_input = !proto.input().empty(),
                      .pack = std::move(pack),
                      .quirks = {.edition = std::max(proto.model(), 1U)},
                      .program_quirks = sim::programs::Quirks{.edition = std::max(proto.platform().kernel(), 1U)}};
  if (proto.model() > sim::kModelEdition)
    return absl::InvalidArgumentError(where.Error("model", "this edition is newer than this program"));
  if (proto.platform().kernel() > sim::programs::kKernelEdition)
    return absl::InvalidArgumentError(where.Error("platform.kernel", "this edition is newer than this program"));
  // A file keeps the transport that was the default when it was saved.
  if (!proto.exports_over_tcp() && proto.scenario().traces().transport().empty() && ExportsOverTcp(proto.scenario()))
    proto.mutable_scenario()->mutable_traces()->set_transport(std::string(kAsMessages));
  absl::StatusOr<LoadedScenario> scenario =
      Resolve(std::move(*proto.mutable_scenario()), std::move(where), origin, "scenario.");
  if (!scenario.ok()) return scenario.status();

  LoadedSeed loaded;
  loaded.file = file;
  loaded.version = proto.version();
  loaded.shrunk = proto.shrunk();
  loaded.platform = proto.platform();
  loaded.rate = proto.rate();
  loaded.scenario = *std::move(scenario);
  sim::Plan& plan = loaded.scenario.plan;
  // Releases up to commit 92c520c9 settled for exactly 10 s by default. Later seed files name their time to settle.
  if (loaded.scenario.proto.run().settle().empty()) plan.settles_until_done = false;
  plan.quirks.ignores_progress = !proto.follows_progress();
  plan.quirks.loses_given_up_spans = !proto.awaits_late_spans();
  plan.quirks.overwrites_promises = !proto.tests_promises();
  plan.needs_effect = proto.needs_effect() || plan.programs != nullptr;
  Reader reader(loaded.scenario.where);
  if (proto.name().empty()) reader.Problem("name", "want the scenario's name");
  if (loaded.rate.runs() > kMostRunsOfRate) reader.Problem("rate.runs", "want at most 100000");
  if (loaded.rate.violated() > loaded.rate.runs()) reader.Problem("rate.violated", "want at most rate.runs");
  reader.Value("seed", proto.seed(), core::ParseCount, loaded.seed);
  std::vector<sim::FaultWindow>& windows = plan.windows.emplace();
  const std::optional<TracesPlan>& traces = loaded.scenario.traces;
  std::uint32_t others = traces ? kMostReplaying + traces->generated.services : 0;
  for (const sim::TierPlan& tier : loaded.scenario.plan.tiers) others += tier.nodes;
  if (plan.programs) others += plan.workload.clients + 2;  // also a test, and a node that faultline plays
  for (int i = 0; i < proto.windows_size(); ++i) {
    reader.Read(proto.windows(i), "windows[" + std::to_string(i) + "]", plan.nodes, others, windows.emplace_back());
  }
  if (proto.has_stalls()) {
    const absl::StatusOr<sim::programs::StallList> list =
        plan.programs ? ParseStalls(proto.stalls()) : absl::InvalidArgumentError("only programs have threads");
    if (list.ok()) sim::programs::ListStalls(std::make_shared<sim::programs::StallList>(*list), plan);
    if (!list.ok()) reader.Problem("stalls", std::string(list.status().message()));
  }
  if (proto.has_requests()) {
    reader.Read(proto.requests(), plan, plan.workload.sent.emplace());
    plan.workload.idle_in_gaps = proto.requests().idle_in_gaps();
  }
  if (!proto.input().empty()) reader.Read(*proto.mutable_input(), "input", loaded.input);
  if (proto.has_search()) reader.Read(std::move(*proto.mutable_search()), loaded.search.emplace());
  if (!reader.status().ok()) return reader.status();
  return loaded;
}

absl::StatusOr<LoadedSeed> LoadSeedFile(const std::string& path) {
  if (HasEnding(path, kPackEnding)) return LoadPack(path, {});
  const absl::StatusOr<std::string> text = ReadTextFile(path, kMostSeedFileBytes);
  absl::StatusOr<LoadedSeed> loaded = text.ok() ? ParseSeedFile(*text, Printable(path)) : text.status();
  const absl::Status other = loaded.ok() ? absl::OkStatus() : InsteadOfSeedFile(path);
  if (!other.ok()) return other;
  return loaded;
}

absl::StatusOr<SeedFile> ReadSeedFile(const std::string& path) {
  const absl::StatusOr<LoadedSeed> checked = LoadSeedFile(path);
  if (!checked.ok()) return checked.status();
  const std::shared_ptr<const Pack>& pack = checked->scenario.origin.pack;
  const absl::StatusOr<std::string> text =
      HasEnding(path, kPackEnding) ? pack->seed_file : ReadTextFile(path, kMostSeedFileBytes);
  if (!text.ok()) return text.status();
  SeedFile file;
  Locations where;
  if (const absl::Status parsed = ParseText(*text, Printable(path), file, where); !parsed.ok()) return parsed;
  if (pack) file.mutable_platform()->set_pack(pack->path);
  FindPrograms(file, path);
  if (file.has_platform()) file.mutable_platform()->set_scenario_folder(ScenarioFolderOf(file, path));
  return file;
}

absl::StatusOr<LoadedSeed> LoadChangedSeedFile(const std::string& path, const std::vector<std::string>& sets) {
  if (sets.empty()) return LoadSeedFile(path);
  absl::StatusOr<SeedFile> file = ReadSeedFile(path);
  if (!file.ok()) return file.status();
  Locations changed, where{.file = Printable(path), .where = {}};
  for (const std::string& set : sets) {
    for (const std::string_view fixed : {"faults", "swarm", "run.seed"}) {
      if (!set.starts_with(fixed)) continue;
      return absl::InvalidArgumentError(
          "--set " + Printable(set) +
          ": a seed file has its own seed, and its faults as they happened; run the scenario instead");
    }
    if (absl::Status done = Set(set, *file->mutable_scenario(), changed); !done.ok()) return done;
  }
  for (const auto& [field, option] : changed.where) where.where["scenario." + field] = option;
  absl::StatusOr<LoadedSeed> loaded = ResolveWithResult(*std::move(file), std::move(where), Printable(path), nullptr);
  if (!loaded.ok() || !loaded->search) return loaded;
  for (const std::string& set : sets)
    loaded->search->problem.Update(Set(set, *loaded->search->stored.mutable_scenario(), changed));
  return loaded;
}

}  // namespace scenarios
