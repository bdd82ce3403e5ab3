#include "tools/reports/explaining/verdict_names.h"

#include <algorithm>
#include <array>
#include <set>
#include <string_view>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "tools/reports/explaining/brief_messages.h"

namespace tools::story {
namespace verdict_names {
namespace {

// The nouns that stand before a number. Those of one row mean the same, and messages print them as its letter.
struct Noun {
  std::array<std::string_view, 4> words;
  std::string_view letter{};
};
constexpr auto kNouns = std::to_array<Noun>({{{"entry", "slot", "index", "position"}, "i"},
                                             {{"term", "epoch", "ballot"}, "t"},
                                             {{"view"}},
                                             {{"transaction"}},
                                             {{"session"}},
                                             {{"saga"}},
                                             {{"holder"}},
                                             {{"token"}},
                                             {{"update"}}});

bool HasDigit(std::string_view word) { return std::ranges::any_of(word, absl::ascii_isdigit); }
bool IsPartOfWord(char letter) { return absl::ascii_isalnum(letter) || letter == '#' || letter == '_'; }

bool HasWords(std::string_view text, std::string_view words) {
  for (std::size_t at = text.find(words); at != std::string_view::npos; at = text.find(words, at + 1)) {
    const std::size_t end = at + words.size();
    if ((at == 0 || !IsPartOfWord(text[at - 1])) && (end == text.size() || !IsPartOfWord(text[end]))) return true;
  }
  return false;
}

bool HasAnySpelling(std::string_view text, const Named& named) {
  return std::ranges::any_of(named.spellings, [&](const std::string& words) { return HasWords(text, words); });
}

// Nothing if the two words are no noun with its number. Entry 0 and term 0 stand for none.
std::optional<Named> NounWithNumber(const std::string& word, const std::string& number) {
  const auto* const noun =
      std::ranges::find_if(kNouns, [&](const Noun& one) { return std::ranges::count(one.words, word) > 0; });
  if (noun == kNouns.end() || !HasDigit(number) || (number == "0" && !noun->letter.empty())) return std::nullopt;
  Named named;
  for (const std::string_view spelling : noun->words) {
    if (!spelling.empty()) named.spellings.push_back(absl::StrCat(std::string(spelling), " ", number));
  }
  if (!absl::ascii_isdigit(number.front()) || number.find_first_of(".:") != std::string::npos) {
    named.spellings.push_back(number);
  } else if (!noun->letter.empty()) {
    named.spellings.push_back(std::string(noun->letter) + number);
  }
  return named;
}

// A request "c4#36", an update "n0:1", a transaction "n1.t3.1", or a value that a client wrote. Where there are no
// clients, a long number is an amount or a timestamp.
bool IsIdentifier(const std::string& word, const Story& story) {
  const std::size_t end_of_node = word.starts_with('n') ? word.find_first_not_of("0123456789", 1) : std::string::npos;
  if (end_of_node != std::string::npos && end_of_node > 1) return word[end_of_node] == ':' || word[end_of_node] == '.';
  if (DecisiveValuesOf(word).empty()) return false;
  return !absl::ascii_isdigit(word.front()) || std::ranges::any_of(story.lines, [&](const Line& line) {
    return (line.kind == Kind::kRequest || line.kind == Kind::kResult) && HasWords(line.text, word);
  });
}

bool IsInSentence(const Line& line, const Named& named) {
  if (named.lane && (IsAt(line, *named.lane) || line.peer == named.lane)) return line.lanes.size() <= kMostNamed;
  return HasAnySpelling(line.text, named) || HasAnySpelling(line.remark, named);
}

// The first of these lines, and the last at each node that the verdict names.
Places FirstAndLast(const Story& story, const Places& places, const std::set<Lane>& blamed) {
  Places chosen{places.front()};
  std::set<Lane> seen;
  for (auto at = places.rbegin(); at != places.rend(); ++at) {
    const Line& line = story.lines[*at];
    if (line.lanes.empty() || !blamed.contains(line.lanes.front()) || line.detail == Detail::kRecovered) continue;
    if (seen.size() < 2 && seen.insert(line.lanes.front()).second && *at != places.front()) chosen.push_back(*at);
  }
  return chosen;
}

// A client's line lacks the number of its request, which matters only here.
void NumberRequest(Story& story, const Named& named) {
  const std::string& request = named.spellings.front();
  if (request.find('#') == std::string::npos) return;
  const std::vector<Topic> topics{TopicOfRequest(request)};
  for (Line& line : story.lines) {
    if (line.kind == Kind::kRequest && line.topics == topics) AddRemark(line, request);
  }
}

Places BestLinesOf(Story& story, const Named& named, const std::set<Lane>& blamed) {
  Places heard, facts, steps, effects;
  for (std::size_t at = 0; at < story.told; ++at) {
    const Line& line = story.lines[at];
    if (IsInSentence(line, named)) {
      (line.is_heard || line.proves || (line.kind == Kind::kRequest && !named.lane && !line.remark.empty()) ? heard
       : line.is_step || line.kind == Kind::kData                                                           ? steps
                                                                                                            : facts)
          .push_back(at);
    } else if (HasAnySpelling(line.effects, named)) {
      effects.push_back(at);
    }
  }
  for (const Places* places : {&heard, &facts}) {
    if (!places->empty()) return named.lane ? Places{places->back()} : FirstAndLast(story, *places, blamed);
  }
  if (!steps.empty()) return {steps.back()};
  if (effects.empty()) return {};
  story.lines[effects.back()].tells_effects = true;
  return {effects.back()};
}

}  // namespace
}  // namespace verdict_names

std::vector<Named> NamedByVerdict(const Story& story) {
  std::vector<std::string> words = absl::StrSplit(story.violation, absl::ByAnyChar(" ,;()'[]{}"), absl::SkipEmpty());
  for (std::string& word : words) word.resize(word.find_last_not_of(":.") + 1);
  std::vector<Named> all;
  const auto add = [&all](Named named) {
    if (std::ranges::count(all, named.spellings, &Named::spellings) == 0) all.push_back(std::move(named));
  };
  for (std::size_t i = 0; i < words.size(); ++i) {
    if (const auto named = i > 0 ? verdict_names::NounWithNumber(words[i - 1], words[i]) : std::nullopt) {
      add(*named);
    } else if (verdict_names::IsIdentifier(words[i], story)) {
      add({{words[i]}});
    }
  }
  for (Lane lane = 0; lane < story.nodes; ++lane) {
    if (std::ranges::count(words, story.NameOf(lane)) > 0) add({{story.NameOf(lane)}, lane});
  }
  return all;
}

bool Shows(const Line& line, const Named& named) {
  return verdict_names::IsInSentence(line, named) ||
         (line.tells_effects && verdict_names::HasAnySpelling(line.effects, named));
}

// Nodes come last, so most of them are shown already.
Places LinesOfNamed(Story& story) {
  const std::vector<Named> all = NamedByVerdict(story);
  std::set<Lane> blamed;
  for (const Named& named : all) {
    if (named.lane) blamed.insert(*named.lane);
    verdict_names::NumberRequest(story, named);
  }
  Places places;
  for (const Named& named : all) {
    const auto shows = [&](std::size_t at) { return Shows(story.lines[at], named); };
    if (named.lane && (blamed.size() > kMostNamed || std::ranges::any_of(places, shows))) continue;
    for (const std::size_t at : verdict_names::BestLinesOf(story, named, blamed)) {
      if (std::ranges::count(places, at) == 0) places.push_back(at);
    }
  }
  return places;
}

std::vector<std::string> UntoldNames(const Story& story) {
  const std::vector<const Line*> chosen = story.Choose(story.most_explained);
  std::vector<std::string> untold;
  for (const Named& named : NamedByVerdict(story)) {
    if (std::ranges::none_of(chosen, [&](const Line* line) { return Shows(*line, named); }))
      untold.push_back(named.spellings.front());
  }
  return untold;
}

}  // namespace tools::story
