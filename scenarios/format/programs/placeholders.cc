#include "scenarios/format/programs/placeholders.h"

#include <algorithm>
#include <filesystem>
#include <optional>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "protocols/core/support/hex.h"
#include "protocols/core/support/nearest.h"
#include "scenarios/format/printable.h"

namespace scenarios {
namespace {

constexpr const char* kLiteralBraces = "{{'{{'}}";
constexpr std::size_t kLongestPlaceholderShown = 40;

std::string_view WithoutBlanks(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
  return text.substr(0, text.find_last_not_of(' ') + 1);
}

// Removes the first word from `text`, and returns it.
std::string_view TakeWord(std::string_view& text) {
  const std::string_view word = text.substr(0, text.find(' '));
  text = WithoutBlanks(text.substr(word.size()));
  return word;
}

bool IsQuotationMark(char c) { return c == '"' || c == '\''; }

// A template file has no other way to write a line end between quotes than \n.
std::optional<std::string> WithoutQuotes(std::string_view text) {
  if (text.size() < 2 || !IsQuotationMark(text[0]) || text.find(text[0], 1) != text.size() - 1) return std::nullopt;
  return absl::StrReplaceAll(std::string(text.substr(1, text.size() - 2)),
                             {{"\\n", "\n"}, {"\\t", "\t"}, {"\\\\", "\\"}});
}

// "9.6" gives {9, 6}, and a name that is no version gives nothing.
std::vector<std::uint32_t> VersionOf(const std::string& name) {
  if (name.find_first_not_of("0123456789.") != std::string::npos) return {};
  std::vector<std::uint32_t> version;
  for (const absl::string_view number : absl::StrSplit(name, '.')) {
    if (!absl::SimpleAtoi(number, &version.emplace_back())) return {};
  }
  return version;
}

// "/opt/db/*/bin/server" gives "/opt/db/17/bin", if 17 is the highest version that has the file. If none has it, the
// star stays: the scenario then loads, and its program is not installed.
std::optional<std::string> FolderOfNewest(std::string_view pattern, const sim::programs::Root* own_root) {
  namespace fs = std::filesystem;
  constexpr std::string_view kVersion = "/*/";
  const std::size_t star = pattern.find(kVersion);
  if (!pattern.starts_with('/') || star == pattern.npos) return std::nullopt;
  std::pair<std::vector<std::uint32_t>, fs::path> newest{{}, pattern};
  const sim::programs::Root machine, &root = own_root == nullptr ? machine : *own_root;
  const fs::path folder = pattern.substr(0, star + 1);
  if (root.Follow(folder.string()).kind != sim::programs::RootFile::Kind::kFolder) return newest.second.parent_path();
  for (const auto& [name, kind] : root.List(root.Resolve(folder.string()))) {
    const std::vector<std::uint32_t> version = VersionOf(name);
    const fs::path file = folder / name / fs::path(pattern.substr(star + kVersion.size())).relative_path();
    // A packed run may have used only the file's neighbours.
    const fs::path needed = root.is_packed ? file.parent_path() : file;
    if (!version.empty() && root.Follow(needed.string()).exists()) newest = std::max(newest, {version, file});
  }
  return newest.second.parent_path().string();
}

class Expander {
 public:
  Expander(std::string_view text, const Viewpoint& viewpoint, std::size_t most_bytes)
      : text_(text), viewpoint_(viewpoint), most_bytes_(most_bytes) {}

  absl::StatusOr<std::string> Expand() && {
    while (const std::optional<std::string_view> placeholder = Next()) {
      std::string_view arguments = *placeholder;
      TakeWord(arguments) == "each" ? Repeat(arguments) : Replace(*placeholder, viewpoint_.node);
    }
    if (!problem_.empty()) return absl::InvalidArgumentError(problem_);
    return std::move(result_);
  }

 private:
  // Copies the text before the next placeholder, and returns the text between its braces.
  std::optional<std::string_view> Next() {
    std::size_t open = std::min(text_.find("{{", at_), text_.size());
    while (text_.substr(open).starts_with("{{{")) ++open;
    result_ += text_.substr(at_, open - at_);
    at_ = open;
    if (result_.size() > most_bytes_) Fail("the texts of all nodes together are too large");
    if (open == text_.size() || !problem_.empty()) return std::nullopt;
    for (std::size_t close = open; close < text_.size(); ++close) {
      if (IsQuotationMark(text_[close])) close = std::min(text_.find(text_[close], close + 1), text_.size());
      if (!text_.substr(close).starts_with("}}")) continue;
      at_ = close + 2;
      return WithoutBlanks(text_.substr(open + 2, close - open - 2));
    }
    Fail(std::string("want }} after {{, or ") + kLiteralBraces + " for two braces");
    return std::nullopt;
  }

  void Repeat(std::string_view arguments) {
    const std::vector<std::uint32_t> nodes = NodesOf(TakeWord(arguments));
    const std::optional<std::string> separator = arguments.empty() ? "" : WithoutQuotes(arguments);
    if (!separator) return Fail("want a separator in quotes, as in {{each nodes ','}}");
    const std::size_t body = at_, size = result_.size();
    ExpandBody(viewpoint_.node);  // finds the end and the mistakes, even if the set is empty
    result_.resize(size);
    for (const std::uint32_t node : nodes) {
      if (!problem_.empty()) return;
      if (node != nodes.front()) result_ += *separator;
      at_ = body;
      ExpandBody(node);
    }
  }

  void ExpandBody(std::uint32_t node) {
    const std::size_t body = at_;
    while (const std::optional<std::string_view> placeholder = Next()) {
      if (*placeholder == "end") return;
      Replace(*placeholder, node);
    }
    at_ = body;
    Fail("want {{end}} after {{each}}");
  }

  std::vector<std::uint32_t> NodesOf(std::string_view set) {
    std::vector<std::string> known{"nodes", "peers"};
    std::vector<std::uint32_t> nodes;
    for (const sim::programs::GroupPlan& group : viewpoint_.groups) {
      known.push_back(group.name);
      const bool of_peers = set == "peers" && viewpoint_.node - group.first < group.nodes;
      for (std::uint32_t node = group.first; node < group.first + group.nodes; ++node) {
        if (set == "nodes" || set == group.name || (of_peers && node != viewpoint_.node)) nodes.push_back(node);
      }
    }
    if (set == "peers" && viewpoint_.node >= viewpoint_.members) Fail("a client has no peers; write {{each nodes}}");
    if (std::find(known.begin(), known.end(), set) == known.end())
      Fail("want nodes, peers or a program's name after `each`" + core::DidYouMean(set, known));
    return nodes;
  }

  void Replace(std::string_view placeholder, std::uint32_t node) {
    if (const std::optional<std::string> value = ValueOf(placeholder, node)) {
      result_ += *value;
      return;
    }
    if (placeholder == "end") return Fail("this {{end}} closes no {{each}}");
    if (placeholder.starts_with("each ")) return Fail("want {{end}} before the next {{each}}");
    if (placeholder.starts_with("newest "))
      return Fail("want an absolute path with /*/ for the version after `newest`");
    if (placeholder == "backend")
      return Fail("only a scenario with `traces` has a {{backend}}, unless a program has `query`");
    std::vector<std::string> known(kPlaceholderWords.begin(), kPlaceholderWords.end());
    for (const core::Parameter& variable : viewpoint_.variables) known.push_back(variable.key);
    known.push_back("n" + std::to_string(viewpoint_.members - 1) + ".address");
    for (const sim::programs::GroupPlan& group : viewpoint_.groups) known.push_back(group.name + ".address");
    const std::string shown(placeholder.substr(0, kLongestPlaceholderShown));
    const std::string nearest = core::DidYouMean(TakeWord(placeholder), known);
    Fail("no placeholder {{" + shown + "}}" +
         (nearest.empty() ? std::string("; write ") + kLiteralBraces + " for two braces" : nearest));
  }

  [[nodiscard]] std::optional<std::string> ValueOf(std::string_view placeholder, std::uint32_t node) const {
    if (std::optional<std::string> literal = WithoutQuotes(placeholder)) return literal;
    for (const auto& [key, value] : viewpoint_.variables) {
      if (key == placeholder) return value;
    }
    if (placeholder == "folder") return std::string(sim::programs::kNodeFolder);
    if (placeholder == "scenario") return std::string(sim::programs::kScenarioFolder);
    if (placeholder == "backend" && viewpoint_.own_server == sim::programs::OwnServer::kBackend)
      return Property("address", viewpoint_.members);
    if (std::string_view digits = placeholder; TakeWord(digits) == "bytes") return core::DecodeHex(digits);
    if (std::string_view pattern = placeholder; TakeWord(pattern) == "newest")
      return FolderOfNewest(pattern, viewpoint_.root.get());
    const std::size_t dot = placeholder.find('.');
    if (dot == placeholder.npos) return Property(placeholder, node);
    const std::optional<std::uint32_t> other = NodeNamed(placeholder.substr(0, dot));
    return other ? Property(placeholder.substr(dot + 1), *other) : std::nullopt;
  }

  [[nodiscard]] std::optional<std::string> Property(std::string_view property, std::uint32_t node) const {
    const std::uint32_t members = viewpoint_.members;
    if (property == "name") return HostName({viewpoint_.groups, members, node, viewpoint_.own_server});
    if (property == "number") return std::to_string((node < members ? node : node - viewpoint_.first_client()) + 1);
    if (property == "address") return sim::programs::IpText(sim::programs::IpOf(node, viewpoint_.first_ip));
    return std::nullopt;
  }

  [[nodiscard]] std::optional<std::uint32_t> NodeNamed(std::string_view name) const {
    for (const sim::programs::GroupPlan& group : viewpoint_.groups) {
      if (group.name == name) return group.first;
    }
    for (std::uint32_t node = 0; node < viewpoint_.members; ++node) {
      if (name == "n" + std::to_string(node)) return node;
    }
    return std::nullopt;
  }

  void Fail(const std::string& problem) {
    if (!problem_.empty()) return;
    if (text_.find('\n') != text_.npos)
      problem_ = "line " + std::to_string(std::count(text_.begin(), text_.begin() + at_, '\n') + 1) + ": ";
    problem_ += problem;
  }

  const std::string_view text_;
  const Viewpoint& viewpoint_;
  const std::size_t most_bytes_;
  std::size_t at_ = 0;
  std::string result_, problem_;
};

std::string BytesPlaceholder(std::string_view bytes) {
  return "{{bytes " + absl::BytesToHexString(std::string(bytes)) + "}}";
}

// `printed` is the character that Printable gives for `c`.
bool SuitsFileText(char c, char printed) { return c == printed || c == '\n' || c == '\r' || c == '\t'; }

// Like Printable, but a file may have the controls U+0080 to U+009F.
std::string PrintableInFile(std::string_view text) {
  std::string printed = Printable(text);
  for (std::size_t i = 0; i + 1 < text.size(); ++i) {
    if (text[i] == '\xC2' && (static_cast<unsigned char>(text[i + 1]) & 0xE0) == 0x80)
      printed.replace(i, 2, text, i, 2);
  }
  return printed;
}

}  // namespace

std::string HostName(const Viewpoint& viewpoint) {
  return viewpoint.node < viewpoint.members ? "n" + std::to_string(viewpoint.node)
                                            : "c" + std::to_string(viewpoint.node - viewpoint.first_client());
}

absl::StatusOr<std::string> ExpandPlaceholders(std::string_view text, const Viewpoint& viewpoint,
                                               std::size_t most_bytes) {
  return Expander(text, viewpoint, most_bytes).Expand();
}

bool IsFileText(std::string_view text) {
  return std::equal(text.begin(), text.end(), PrintableInFile(text).begin(), SuitsFileText);
}

std::string AsFileText(std::string_view text) {
  const std::string printed = PrintableInFile(text);
  std::string result;
  for (std::size_t i = 0; i < text.size(); ++i)
    result += SuitsFileText(text[i], printed[i]) ? std::string(1, text[i]) : BytesPlaceholder(text.substr(i, 1));
  return result;
}

std::string AsLiteralText(std::string_view bytes) {
  if (!IsFileText(bytes)) return BytesPlaceholder(bytes);
  return absl::StrReplaceAll(std::string(bytes), {{"{{", kLiteralBraces}});
}

}  // namespace scenarios
