#include "tools/reports/text/story_text.h"

#include <algorithm>
#include <array>
#include <map>

#include "absl/strings/str_join.h"
#include "protocols/core/text.h"
#include "tools/reports/explaining/brief_messages.h"
#include "tools/reports/text/waterfall_text.h"
#include "tools/reports/text/wrapping.h"
#include "tools/support/number_text.h"

namespace tools {
namespace {

struct StoryKindNames {
  const char* json;
  std::string_view counted_as;
};
constexpr std::array<StoryKindNames, static_cast<std::size_t>(story::Kind::kOther) + 1> kStoryKinds{{
    {"request", "request"},
    {"result", ""},
    {"log", "log line"},
    {"role", "role change"},
    {"connection", "packet"},
    {"data", "packet"},
    {"write", "file operation"},
    {"sync", "file operation"},
    {"synced", ""},
    {"file", "file operation"},
    {"loss", "lost change"},
    {"start", ""},
    {"stop", "stop"},
    {"fault", "fault"},
    {"fact", "fact"},
    {"span", "other line"},
    {"message", "message"},
    {"other", "other line"},
}};

const StoryKindNames& KindNamesOf(const story::Line& line) { return kStoryKinds[static_cast<std::size_t>(line.kind)]; }

std::string StoryColumn(const std::string& text, std::size_t width) {
  return std::string(width - std::min(width, text.size()), ' ') + text;
}

// A program's log line may be of any length. A message must keep its fields.
std::string ShortSentence(const story::Story& story, const story::Line& line) {
  constexpr std::size_t kWidest = 200, kWidestMessage = 600;
  const std::string text = story.Shortened(line);
  const std::string fitted =
      Fitted(text, line.kind == story::Kind::kMessage || line.is_required ? kWidestMessage : kWidest);
  return fitted == text ? text : fitted + " ...";
}

// Only in a printed message. A file or a pipe gets asterisks in place of a colour.
std::string WithDecisiveValues(const std::string& text, const story::Story& story, const Style& style) {
  std::size_t at = std::min(text.find('{'), text.size());
  std::string marked = text.substr(0, at);
  while (at < text.size()) {
    const std::size_t size = story::DecisiveValueAt(text, at, story.decisive);
    const std::string part = text.substr(at, std::max<std::size_t>(size, 1));
    marked += size == 0 ? part : style.color ? style.Bad(part) : "*" + part + "*";
    at += part.size();
  }
  return marked;
}

// A sentence goes on below itself. A width of 0 is no limit.
std::string FittedSentence(const std::string& sentence, std::size_t width) {
  constexpr std::size_t kIndent = 23, kLeastRoom = 40;
  if (width < kIndent + kLeastRoom) return sentence;
  std::vector<std::string> rows = WrappedRows(sentence, width - kIndent - 2, SIZE_MAX);
  for (std::string& row : rows) row.resize(row.find_last_not_of(' ') + 1);
  return absl::StrJoin(rows, "\n" + std::string(kIndent + 2, ' '));
}

// A handler of a protocol changes many fields, and its facts say what matters. After a restart, the fields are the
// news. So are the effects of a collector's steps.
bool NeedsEffects(const story::Story& story, const story::Line& line) {
  return (story.trace && line.detail != story::Detail::kStep) || line.kind == story::Kind::kStart || line.tells_effects;
}

// Indented rows below the step.
std::string EffectsText(const story::Line& line, std::size_t width) {
  constexpr std::size_t kIndent = 25, kLeastRoom = 40, kWidthOfFiles = 120;
  if (width < kIndent + kLeastRoom) width = kWidthOfFiles;
  std::string text;
  for (const std::string& row : WrappedRows(scenarios::Printable(line.effects), width - kIndent, SIZE_MAX))
    text.append("\n").append(kIndent, ' ').append(row, 0, row.find_last_not_of(' ') + 1);
  return text;
}

void WriteStoryLine(const story::Story& story, const story::Line& line, FieldWriter& out) {
  out.BeginObject();
  out.Whole("event", line.event);
  out.Time("time_ns", line.time);
  out.Text("kind", KindNamesOf(line).json);
  out.Key("nodes");
  out.BeginArray();
  for (const story::Lane lane : line.lanes) out.String(story.NameOf(lane));
  out.EndArray();
  if (line.peer) out.Text("peer", story.NameOf(*line.peer));
  if (!line.file.empty()) out.Text("file", line.file);
  if (line.bytes && !line.file.empty()) out.Whole("offset", line.bytes->begin);
  if (line.bytes) out.Whole("size", line.bytes->end - line.bytes->begin);
  out.Text("text", story.Sentence(line));
  if (!line.effects.empty()) out.Text("effects", scenarios::Printable(line.effects));
  out.EndObject();
}

}  // namespace

std::string ProgramsOfStory(const story::Story& story) {
  std::string text;
  for (story::Lane lane = 0; lane < story.nodes && !story.programs[lane].empty(); ++lane) {
    if (lane > 0) text += story.programs[lane - 1] == story.programs[lane] ? " " : "; ";
    text += story.NameOf(lane);
    if (lane + 1 == story.nodes || story.programs[lane + 1] != story.programs[lane])
      text += ": " + story.programs[lane];
  }
  return scenarios::Printable(text);
}

std::string StoryText(const story::Story& story, std::size_t most, const Style& style) {
  constexpr std::size_t kEventWidth = 7, kTimeWidth = 13, kWidthOfMessages = 104;
  std::string text = StoryColumn("event", kEventWidth) + StoryColumn("time", kTimeWidth);
  const std::vector<const story::Line*> chosen = story.Choose(most);
  bool has_marks = false;
  std::string rows;
  for (const story::Line* line : chosen) {
    std::string time,
        told = scenarios::Printable(most == story::kAllLines ? story.Sentence(*line) : ShortSentence(story, *line));
    core::AppendDuration(time, line->time);
    told = FittedSentence(
        told, ScreenWidth() == 0 && line->detail == story::Detail::kStep ? kWidthOfMessages : ScreenWidth());
    const std::size_t unmarked = told.size();
    if (!line->proves && line->kind == story::Kind::kMessage) told = WithDecisiveValues(told, story, style);
    has_marks = has_marks || line->proves || (told.size() > unmarked && !style.color);
    if (line->kind == story::Kind::kFault || line->kind == story::Kind::kStop) told = style.Doubtful(told);
    if (story::IsLoss(*line) || line->proves) told = style.Bad(told);
    if (NeedsEffects(story, *line)) told += EffectsText(*line, ScreenWidth());
    rows += StoryColumn(std::to_string(line->event), kEventWidth) + StoryColumn(time, kTimeWidth);
    rows.append(line->proves ? " * " : "   ").append(told).append("\n");
  }
  return text + (has_marks ? "   (* shows the violation)\n" : "\n") + rows;
}

std::string LeftOutOfStory(const story::Story& story, std::size_t most) {
  std::map<std::string_view, std::uint64_t> counts;
  const std::vector<const story::Line*> chosen = story.Choose(most);
  for (std::size_t i = 0; i < story.told; ++i) {
    const story::Line& line = story.lines[i];
    if (!std::ranges::binary_search(chosen, &line) && line.detail != story::Detail::kEnd)
      ++counts[KindNamesOf(line).counted_as];
  }
  std::string text;
  for (const auto& [noun, count] : counts) {
    if (!noun.empty()) text += (text.empty() ? "" : ", ") + Count(count, std::string(noun));
  }
  return text;
}

void WriteStory(const story::Story& story, std::size_t most, FieldWriter& out) {
  const std::vector<const story::Line*> chosen = story.Choose(most);
  out.Key("story");
  out.BeginArray();
  for (const story::Line* line : chosen) WriteStoryLine(story, *line, out);
  out.EndArray();
  out.Whole("left_out", story.told - chosen.size());
  if (!story.subject.empty()) out.Text("subject", story.subject);
  if (story.trace) WriteWaterfall(*story.trace, out);
}

}  // namespace tools
