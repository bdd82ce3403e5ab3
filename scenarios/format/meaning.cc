#include "scenarios/format/meaning.h"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <unordered_map>
#include <utility>

#include "absl/strings/ascii.h"
#include "protocols/core/support/nearest.h"

namespace scenarios {
namespace meaning {
namespace {

// Each line has words that engineers use for the same thing. It knows nothing of fields, kinds or options.
constexpr auto kSynonyms = std::to_array<std::string_view>({
    "crash kill die death fail failure restart reboot down terminate sigkill power outage failover",
    "shutdown stop drain graceful sigterm",
    "pause freeze suspend sigstop gc hang stall",
    "partition split isolate isolation netsplit disconnect cut brain blackhole",
    "direction asymmetric oneway unidirectional",
    "loss lose lost drop dropped discard",
    "packet message msg network net link",
    "latency delay lag rtt slow ping",
    "duplicate duplication dup copy",
    "reorder reordering shuffle",
    "corrupt corruption flip bitflip rot damage",
    "bandwidth throughput throttle bitrate",
    "offset skew step jump shift",
    "clock time",
    "ntp chrony discipline",
    "disk storage volume fs io durable sector",
    "sync fsync flush",
    "full enospc space capacity quota size",
    "wipe erase empty amnesia",
    "duration length lasts long time for until",
    "lasts heal recover recovery downtime",
    "every interval period frequency rate repeat periodic poll",
    "at start begin after",
    "when trigger on condition event",
    "kind type action class",
    "protocol algorithm consensus algo",
    "node replica server member host instance peer collector machine",
    "read write get put",
    "target victim node who affected",
    "chance probability share rate percent percentage ratio fraction likelihood prob",
    "client user concurrency caller worker",
    "workload load traffic",
    "request operation op",
    "fault failure nemesis chaos injection error",
    "expect assert assertion check invariant property require verify",
    "holds invariant check property",
    "config setting configuration option parameter param arg argument",
    "summary description name title comment",
    "event step tick",
    "max most limit maximum cap",
    "second rate qps rps throughput",
    "min least minimum",
    "region zone datacenter dc site",
    "trace span tracing telemetry",
    "service app application",
    "command cmd exec binary executable",
    "env environment",
    "retry backoff",
    "queue buffer",
    "seed random rng",
    "run iteration trial count case attempt test",
    "job thread parallel parallelism worker cpu core",
    "save output out write export",
    "corpus folder directory dir output out",
    "format json csv yaml output report",
    "for time timeout duration budget",
    "keep continue",
    "verbose verbosity debug level detail",
    "recording trace log dump",
    "quiet silent",
    "replay reproduce repro rerun repeat",
    "shrink minimize minimise reduce simplify",
    "fuzz search explore hunt",
    "explain why story",
    "view visualize visualise draw plot show render",
    "run simulate sim execute start",
    "list ls show",
});

constexpr std::size_t kLongestGuess = 64, kShortestStem = 3, kMostOffered = 3;

// "retries" and "retry" become "retr", and "dropped" becomes "drop".
std::string StemOf(std::string word) {
  for (const std::string_view ending : {"ions", "ies", "ing", "ion", "ed", "es", "s", "e", "y"}) {
    if (!word.ends_with(ending) || word.size() < ending.size() + kShortestStem || word.ends_with("ss")) continue;
    word.resize(word.size() - ending.size());
    const bool is_doubled = word.size() > kShortestStem && word.back() == word[word.size() - 2];
    if (is_doubled && (ending == "ed" || ending == "ing") && !word.ends_with("ll") && !word.ends_with("ss"))
      word.pop_back();
    break;
  }
  return word;
}

// Splits at everything but letters, and where a capital follows a small letter.
std::set<std::string> StemsOf(std::string_view text) {
  std::set<std::string> stems;
  std::string word;
  char before = ' ';
  for (const char letter : std::string(text) + " ") {
    const bool ends = !absl::ascii_isalpha(letter) || (absl::ascii_isupper(letter) && absl::ascii_islower(before));
    if (ends && !word.empty()) stems.insert(StemOf(std::exchange(word, "")));
    if (absl::ascii_isalpha(letter)) word += absl::ascii_tolower(letter);
    before = letter;
  }
  return stems;
}

// Each guess meets the same several hundred names and descriptions, and a file can have many wrong guesses. So stems
// have numbers, and a text has those of its stems.
class StemCache {
 public:
  struct Stems {
    std::vector<std::size_t> numbers;
  };

  std::size_t NumberOf(const std::string& stem) { return numbers_.try_emplace(stem, numbers_.size()).first->second; }
  // The result is valid until the next call of Trim.
  const Stems& Of(const std::string& text) {
    const auto [place, is_new] = stems_.try_emplace(text);
    if (!is_new) return place->second;
    for (const std::string& stem : StemsOf(text)) place->second.numbers.push_back(NumberOf(stem));
    return place->second;
  }
  void Trim() {
    constexpr std::size_t kMostTexts = 10000;
    if (stems_.size() > kMostTexts || numbers_.size() > kMostTexts) *this = {};
  }

 private:
  std::unordered_map<std::string, std::size_t> numbers_;
  std::unordered_map<std::string, Stems> stems_;
};

const std::set<std::string>& SynonymsOf(const std::string& stem) {
  static const auto by_stem = [] {
    std::map<std::string, std::set<std::string>> all{{"", {}}};
    for (const std::string_view line : kSynonyms) {
      const std::set<std::string> stems = StemsOf(line);
      for (const std::string& one : stems) all[one].insert(stems.begin(), stems.end());
    }
    return all;
  }();
  return by_stem.at(by_stem.contains(stem) ? stem : "");
}

struct GuessedWord {
  std::size_t stem = 0;
  StemCache::Stems synonyms;
  bool is_long = false, is_qualifier = false;
};
using Guess = std::vector<GuessedWord>;

bool Has(const StemCache::Stems& stems, std::size_t stem) {
  return std::ranges::find(stems.numbers, stem) != stems.numbers.end();
}

// The points of a word of the guess, by where it occurs.
constexpr int kInName = 100, kSynonymInName = 70, kInContext = 60, kSynonymInContext = 45, kInDescription = 40,
              kSynonymInDescription = 10;
constexpr int kForWholeName = 40;    // if the guess accounts for every word of the name
constexpr int kForLackingWord = 20;  // "disk_corruption" is nearer to `bit_rot` than to `disk_full`
constexpr int kEnough = 40;

// "time_limit" may mean `duration`, and "timeout_ms" `timeout`.
bool IsQualifier(const std::string& stem) {
  static const std::set<std::string> qualifiers =
      StemsOf("max limit total enable enabled use initial ms millis secs seconds pct percent");
  return qualifiers.contains(stem);
}

[[gnu::flatten]] int PointsOf(const Guess& guess, const Described& candidate, StemCache& stems) {
  const StemCache::Stems& name = stems.Of(candidate.name);
  const StemCache::Stems& context = stems.Of(candidate.context);
  const StemCache::Stems& description = stems.Of(candidate.description);
  int points = 0, counted = 0;
  bool is_described = false, is_named = false, lacks_word = false, is_vague = false, is_in_name = false;
  for (const GuessedWord& word : guess) {
    const auto in = [&](const StemCache::Stems& words, int itself, int synonym) {
      const auto is_among_them = [&words](std::size_t other) { return Has(words, other); };
      return is_among_them(word.stem)                                    ? itself
             : std::ranges::any_of(word.synonyms.numbers, is_among_them) ? synonym
                                                                         : 0;
    };
    is_described |= word.is_long && Has(description, word.stem);
    const int own = std::max({in(name, kInName, kSynonymInName), in(context, kInContext, kSynonymInContext),
                              in(description, kInDescription, kSynonymInDescription)});
    if (own == 0 && word.is_qualifier) continue;
    ++counted;
    is_vague |= own <= kSynonymInDescription;
    is_in_name |= Has(name, word.stem);
    is_named |= Has(name, word.stem) || Has(context, word.stem);
    lacks_word |= own == 0;
    points += own;
  }
  if (candidate.is_at_hand) return points;
  // A name from elsewhere must explain each word of the guess, unless it stands in the guess and is near at hand.
  const bool is_spelled = !candidate.is_foreign && candidate.bonus > 0 && is_in_name;
  if (candidate.is_remote && is_vague && !is_spelled) return 0;
  const auto matched = static_cast<std::size_t>(std::ranges::count_if(name.numbers, [&](std::size_t part) {
    return std::ranges::any_of(
        guess, [part](const GuessedWord& word) { return word.stem == part || Has(word.synonyms, part); });
  }));
  if ((matched == 0 && !is_described) || (candidate.is_foreign && !is_named)) return 0;
  const auto share = static_cast<int>(kForWholeName * matched / std::max<std::size_t>(name.numbers.size(), 1));
  points = points / std::max(counted, 1) + share;
  return points < kEnough ? 0 : points + candidate.bonus - (lacks_word ? kForLackingWord : 0);
}

}  // namespace
}  // namespace meaning

std::vector<std::size_t> ClosestInMeaning(std::string_view guess, const std::vector<Described>& candidates,
                                          std::size_t most) {
  std::vector<const Described*> all;
  all.reserve(candidates.size());
  for (const Described& candidate : candidates) all.push_back(&candidate);
  return ClosestInMeaning(guess, all, most);
}

std::vector<std::size_t> ClosestInMeaning(std::string_view guess, std::span<const Described* const> candidates,
                                          std::size_t most) {
  constexpr int kMostBehind = 20;
  if (guess.size() > meaning::kLongestGuess) return {};
  thread_local meaning::StemCache stems;
  stems.Trim();
  std::set<std::string> typed = meaning::StemsOf(guess);
  for (const char* filler : {"per", "of", "the", "num", "number"}) typed.erase(filler);
  meaning::Guess words;
  for (const std::string& stem : typed) {
    words.push_back({stems.NumberOf(stem), {}, stem.size() >= meaning::kShortestStem, meaning::IsQualifier(stem)});
    for (const std::string& other : meaning::SynonymsOf(stem))
      words.back().synonyms.numbers.push_back(stems.NumberOf(other));
  }
  if (words.empty()) return {};
  std::vector<std::pair<int, std::size_t>> ranked;
  for (std::size_t place = 0; place < candidates.size(); ++place) {
    const int points = meaning::PointsOf(words, *candidates[place], stems);
    if (points > 0) ranked.emplace_back(-points, place);
  }
  std::ranges::sort(ranked);
  std::vector<std::size_t> places;
  for (const auto& [rank, place] : ranked) {
    if (places.size() < most && rank <= ranked.front().first + kMostBehind) places.push_back(place);
  }
  return places;
}

bool IsTypo(std::string_view guess, std::string_view name) {
  return !name.empty() && guess.size() >= meaning::kShortestStem && core::EditDistance(guess, name) <= 1;
}

std::string DidYouMeanOneOf(std::string_view guess, const std::vector<Described>& candidates) {
  std::vector<std::string> names;
  names.reserve(candidates.size());
  for (const Described& candidate : candidates) names.push_back(candidate.name);
  const std::string_view nearest = core::Nearest(guess, names);
  const std::vector<std::size_t> places = ClosestInMeaning(guess, candidates, meaning::kMostOffered);
  if (IsTypo(guess, nearest) || places.empty()) return core::DidYouMean(guess, names);
  std::string text;
  for (const std::size_t place : places) text += (text.empty() ? "\"" : " or \"") + names[place] + "\"";
  return "; did you mean " + text + "?";
}

std::string MeaningLines(const std::vector<Described>& names) {
  constexpr std::size_t kWidestColumn = 34, kWidth = 118;
  std::size_t column = 0;
  for (const Described& one : names) column = std::max(column, one.name.size() > kWidestColumn ? 0 : one.name.size());
  std::string text;
  for (const Described& one : names) {
    std::string line = "    " + one.name + std::string(std::max(column, one.name.size()) - one.name.size() + 2, ' ');
    const std::size_t begin = line.size();
    line += one.description;
    std::ranges::replace(line, '\n', ' ');
    // Whole clauses go first, and then words.
    while (line.size() > kWidth && std::max(line.rfind("; ") + 1, line.rfind(". ") + 1) > begin)
      line.resize(std::max(line.rfind("; ") + 1, line.rfind(". ") + 1) - 1);
    if (line.size() > kWidth) line = line.substr(0, line.rfind(' ', kWidth - 2)) + " ...";
    absl::StripTrailingAsciiWhitespace(&line);
    text += "\n" + line;
  }
  return text;
}

std::string MeaningsOfClosest(std::string_view guess, const std::vector<Described>& candidates) {
  if (std::ranges::any_of(candidates, [&](const Described& one) { return IsTypo(guess, one.name); })) return "";
  std::vector<Described> closest;
  for (const std::size_t place : ClosestInMeaning(guess, candidates, meaning::kMostOffered)) {
    if (!candidates[place].description.empty()) closest.push_back(candidates[place]);
  }
  return MeaningLines(closest);
}

}  // namespace scenarios
