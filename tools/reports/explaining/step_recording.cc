#include "tools/reports/explaining/step_recording.h"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "protocols/core/params.h"
#include "protocols/core/support/json.h"
#include "scenarios/format/text.h"
#include "sim/observers/difference.h"
#include "sim/observers/timeline.h"
#include "tools/reports/explaining/step_index.h"
#include "tools/support/build_info.h"
#include "tools/support/number_text.h"

namespace tools {
namespace step_recording {
namespace {

using sim::Timeline;
using Kind = StepEffect::Kind;

constexpr std::array<std::string_view, 5> kKindNames{"changes", "writes", "sends", "timer", "other"};

// "Vote" for "Vote{t3 granted}".
std::string TypeIn(std::string_view text) { return std::string(text.substr(0, text.find('{'))); }

std::string ResultOf(const sim::Report& report) {
  if (const auto& violation = report.violation)
    return "violates " + violation->monitor + " at " + Seconds(violation->details.cause_at.value_or(violation->time));
  return "violates nothing in " + Seconds(report.simulated);
}

// --- from a timeline ---

void AddLines(const Timeline::Event& event, RecordedStep& step) {
  step.input = sim::WordsOf(event.entries.front());
  for (std::size_t i = 1; i < event.entries.size(); ++i) {
    const sim::Entry& entry = event.entries[i];
    std::string text = sim::WordsOf(entry);
    const std::string subject = core::Text(entry.node) + " ";
    if (event.places.size() == 1 && text.starts_with(subject)) text.erase(0, subject.size());
    step.effects.push_back({Kind::kOther, std::string(entry.type), std::move(text)});
  }
}

void AddOutputs(const Timeline& timeline, std::vector<RecordedStep>& steps) {
  const auto add = [&](std::uint64_t event, Timeline::Endpoint node, StepEffect effect) {
    RecordedStep& step = steps[event];
    if (step.places.size() > 1) effect.text.insert(0, core::Text(core::NodeId{node}) + " ");
    step.effects.push_back(std::move(effect));
  };
  for (const Timeline::Change& change : timeline.changes) {
    const std::string& field = timeline.fields[change.field];
    if (change.difference.empty() || change.value.starts_with(sim::kNotRecorded)) continue;
    add(change.event, change.node, {Kind::kChanges, field, absl::StrCat("changes ", field, ": ", change.difference)});
  }
  for (const Timeline::Write& write : timeline.writes)
    add(write.event, write.node, {Kind::kWrites, TypeIn(write.record), "writes " + write.record});
  for (const Timeline::TimerChange& change : timeline.timers) {
    const Timeline::Event& event = timeline.events[change.event];
    const bool has_fired = event.kind == Timeline::Kind::kTimer && event.entries.front().content == change.timer;
    if (!change.due && has_fired) continue;
    add(change.event, change.node,
        {Kind::kTimer, TypeIn(change.timer),
         change.due ? absl::StrCat("sets the timer ", change.timer, " to fire in ", Seconds(*change.due - event.time))
                    : "cancels the timer " + change.timer});
  }
  for (const Timeline::Packet& packet : timeline.packets) {
    // A machine has its own line for each packet.
    const bool is_told =
        std::ranges::count(timeline.events[packet.sent].entries, sim::Entry::Kind::kOfMachine, &sim::Entry::kind) > 0;
    if (is_told || packet.copy || packet.from >= timeline.nodes) continue;
    const std::string& content = sim::ContentOf(timeline, packet);
    const std::string receiver = packet.to < timeline.nodes ? core::Text(core::NodeId{packet.to})
                                                            : core::Text(core::ClientId{packet.to - timeline.nodes});
    add(packet.sent, packet.from, {Kind::kSends, TypeIn(content), absl::StrCat("sends ", content, " to ", receiver)});
  }
}

std::vector<RecordedStep> StepsOf(const Timeline& timeline) {
  std::vector<RecordedStep> steps;
  steps.reserve(timeline.events.size());
  const story::StepIndex index(timeline, 0, timeline.events.size() - 1);
  for (const Timeline::Event& event : timeline.events) {
    RecordedStep& step = steps.emplace_back(RecordedStep{steps.size(), event.time, event.places});
    AddLines(event, step);
    if (story::SyncIn(event) != nullptr) step.behind = index.Behind(event.places.front(), step.event);
  }
  AddOutputs(timeline, steps);
  for (RecordedStep& step : steps) std::ranges::stable_sort(step.effects, {}, &StepEffect::kind);
  return steps;
}

// --- from a plain recording ---

// "243 0.242904s  n0->n1 Append{…}". A message shows only as it arrives, so an event's first line is an effect too.
bool AddPlainLine(std::string_view line, std::vector<RecordedStep>& steps) {
  const std::vector<std::string> words = absl::StrSplit(std::string(line), absl::MaxSplits(' ', 2));
  std::uint64_t event = 0;
  if (words.size() < 3 || !absl::SimpleAtoi(words[0], &event) || event + 1 < steps.size()) return false;
  const absl::StatusOr<core::Duration> time = core::ParseDuration(words[1]);
  if (!time.ok()) return false;
  if (event > kMostRecordedSteps) return true;
  const std::string text(absl::StripAsciiWhitespace(words[2]));
  while (steps.size() <= event)
    steps.push_back({steps.size(), steps.empty() ? core::Duration{} : steps.back().time, {0}});
  RecordedStep& step = steps.back();
  step.time = *time;
  if (step.input.empty()) step.input = TypeIn(text);
  step.effects.push_back({Kind::kOther, TypeIn(text), text});
  return true;
}

absl::StatusOr<StepRecording> ParsePlain(std::string_view text, const std::string& name) {
  StepRecording recording{.is_plain = true};
  for (std::size_t number = 1; !text.empty(); ++number) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    if (line.find_first_not_of(" \t\r") == std::string_view::npos || AddPlainLine(line, recording.steps)) continue;
    return absl::InvalidArgumentError(
        absl::StrCat(name, ":", number, ": want a program, or a file that --recording has written"));
  }
  if (recording.steps.empty()) return absl::InvalidArgumentError(name + ": the recording is empty");
  return recording;
}

// --- from JSON ---

template <class Read>
void ReadList(tracing::JsonReader& in, Read read) {
  in.BeginArray();
  while (in.NextElement()) read();
}

StepEffect ReadEffect(tracing::JsonReader& in) {
  std::vector<std::string> parts;
  ReadList(in, [&] { parts.push_back(in.ReadString()); });
  const auto* const kind = parts.size() == 3 ? std::ranges::find(kKindNames, parts[0]) : kKindNames.end();
  if (kind != kKindNames.end()) return {static_cast<Kind>(kind - kKindNames.begin()), parts[1], parts[2]};
  in.Fail("want an effect's kind, name and text");
  return {};
}

RecordedStep ReadStep(tracing::JsonReader& in, std::uint64_t event) {
  RecordedStep step{event};
  in.BeginObject();
  while (const auto key = in.NextKey()) {
    if (*key == "time_ns") {
      step.time = core::Duration(in.ReadInt64());
    } else if (*key == "places") {
      ReadList(in, [&] { step.places.push_back(in.ReadUint32()); });
    } else if (*key == "input") {
      step.input = in.ReadString();
    } else if (*key == "effects") {
      ReadList(in, [&] { step.effects.push_back(ReadEffect(in)); });
    } else {
      in.Skip();
    }
  }
  return step;
}

// Returns the number of steps that must follow.
std::uint64_t ReadRun(tracing::JsonReader& in, StepRecording& recording) {
  std::uint64_t steps = 0;
  in.BeginObject();
  while (const auto key = in.NextKey()) {
    if (*key == "faultline") {
      recording.release = in.ReadString();
    } else if (*key == "scenario") {
      recording.scenario = in.ReadString();
    } else if (*key == "seed") {
      recording.seed = in.ReadUint64();
    } else if (*key == "result") {
      recording.result = in.ReadString();
    } else if (*key == "cut") {
      recording.is_cut = in.ReadBool();
    } else if (*key == "steps") {
      steps = in.ReadUint64();
    } else if (*key == "fields") {
      ReadList(in, [&] { recording.fields.push_back(in.ReadString()); });
    } else {
      in.Skip();
    }
  }
  if (recording.release.empty() || steps == 0) in.Fail("want a program, or a file that --recording has written");
  return steps;
}

// --- to JSON ---

void WriteText(std::string_view key, std::string_view text, tracing::JsonWriter& out) {
  out.Key(key);
  out.String(text);
}

std::string LineOf(const RecordedStep& step) {
  tracing::JsonWriter out;
  out.BeginObject();
  WriteText("time_ns", std::to_string(step.time.count()), out);
  out.Key("places");
  out.BeginArray();
  for (const std::uint32_t place : step.places) out.Number(place);
  out.EndArray();
  WriteText("input", step.input, out);
  out.Key("effects");
  out.BeginArray();
  for (const StepEffect& effect : step.effects) {
    out.BeginArray();
    out.String(kKindNames.at(static_cast<std::size_t>(effect.kind)));
    out.String(effect.name);
    out.String(effect.text);
    out.EndArray();
  }
  out.EndArray();
  out.EndObject();
  return out.Take() + "\n";
}

// Both builds must have the same text for a value, whether or not it has been through a file.
void MakePrintable(std::vector<RecordedStep>& steps) {
  for (RecordedStep& step : steps) {
    step.input = scenarios::Printable(step.input);
    for (StepEffect& effect : step.effects) {
      effect.name = scenarios::Printable(effect.name);
      effect.text = scenarios::Printable(effect.text);
    }
  }
}

}  // namespace
}  // namespace step_recording

absl::StatusOr<RecordedSteps> RecordSteps(const Experiment& experiment, std::uint64_t seed, bool is_plain) {
  // The timeline follows large fields only near this limit, so it must not depend on the length of the run.
  Experiment limited = experiment;
  limited.scenario.plan.max_events = std::min(limited.scenario.plan.max_events, kMostRecordedSteps);
  sim::RunOptions request{.seed = seed, .seeks_causes = false, .record = true, .causes = true};
  if (!is_plain) request.timeline = {.differences = true, .lines = false, .outputs = true};
  absl::StatusOr<sim::Report> report = Run(limited, request);
  if (!report.ok()) return report.status();
  const absl::StatusOr<Experiment> drawn = ForSeed(experiment, seed);
  if (!drawn.ok()) return drawn.status();
  const bool is_cut = report->exhausted_events && report->events >= kMostRecordedSteps;
  const absl::StatusOr<sim::Report> whole =
      is_cut ? Run(experiment, {.seed = seed, .seeks_causes = false}) : sim::Report{};
  if (!whole.ok()) return whole.status();
  // A scenario of programs has the files that they run, which are the very change.
  const std::string scenario =
      experiment.protocol->ways.has_handlers ? scenarios::PrintText(drawn->scenario.proto) : "";
  StepRecording recording{.release = ReleaseOf(Version()),
                          .scenario = core::ToHex(core::FingerprintOf(scenario)),
                          .seed = seed,
                          .result = step_recording::ResultOf(is_cut ? *whole : *report),
                          .is_cut = is_cut,
                          .is_plain = is_plain};
  if (is_plain) {
    for (const std::string& line : report->recording) step_recording::AddPlainLine(line, recording.steps);
  } else if (report->timeline && !report->timeline->events.empty()) {
    recording.fields = report->timeline->fields;
    recording.steps = step_recording::StepsOf(*report->timeline);
  }
  if (recording.steps.empty()) return absl::FailedPreconditionError("this run has no steps that could be recorded");
  step_recording::MakePrintable(recording.steps);
  return RecordedSteps{std::move(recording), std::move(report->causes)};
}

std::string ReleaseOf(std::string_view version) {
  return std::string(version.substr(0, version.find_first_of("+ \n")));
}

absl::Status CheckSameRelease(const std::string& name, const std::string& release) {
  const std::string own = ReleaseOf(Version());
  if (release == own) return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::StrCat(name, " is of faultline ", scenarios::Printable(release), ", and this build of faultline ", own,
                   "\n  releases may differ in the simulator itself, so build both versions of your code with ", own));
}

std::string PrintSteps(const StepRecording& recording) {
  using step_recording::WriteText;
  tracing::JsonWriter out;
  out.BeginObject();
  WriteText("faultline", recording.release, out);
  WriteText("scenario", recording.scenario, out);
  WriteText("seed", std::to_string(recording.seed), out);
  WriteText("result", recording.result, out);
  WriteText("steps", std::to_string(recording.steps.size()), out);
  out.Key("cut");
  out.Bool(recording.is_cut);
  out.Key("fields");
  out.BeginArray();
  for (const std::string& field : recording.fields) out.String(field);
  out.EndArray();
  out.EndObject();
  std::string text = out.Take() + "\n";
  for (const RecordedStep& step : recording.steps) text += step_recording::LineOf(step);
  return text;
}

absl::StatusOr<StepRecording> ParseSteps(std::string_view text, const std::string& name) {
  const std::size_t first = text.find_first_not_of(" \t\r\n");
  if (first == std::string_view::npos || text[first] != '{') {
    absl::StatusOr<StepRecording> plain = step_recording::ParsePlain(text, name);
    if (plain.ok()) step_recording::MakePrintable(plain->steps);
    return plain;
  }
  StepRecording recording;
  tracing::JsonReader in(text, name);
  in.NextValue();
  const std::uint64_t steps = step_recording::ReadRun(in, recording);
  if (!in.ok()) return in.status();
  if (absl::Status same = CheckSameRelease(name, recording.release); !same.ok()) return same;
  while (recording.steps.size() <= kMostRecordedSteps && in.NextValue())
    recording.steps.push_back(step_recording::ReadStep(in, recording.steps.size()));
  if (!in.ok()) return in.status();
  if (recording.steps.size() != steps) {
    return absl::InvalidArgumentError(absl::StrCat(name, ": want ", Count(steps, "step"), ", got ",
                                                   Grouped(recording.steps.size()), "; record it again"));
  }
  recording.result = scenarios::Printable(recording.result);
  step_recording::MakePrintable(recording.steps);
  return recording;
}

}  // namespace tools
