#include "scenarios/format/programs/checkout.h"

#include <algorithm>
#include <array>
#include <optional>
#include <string_view>
#include <system_error>
#include <vector>

#include "absl/strings/ascii.h"
#include "sim/programs/machine.h"

namespace scenarios {
namespace checkouts {
namespace {

namespace fs = std::filesystem;
using faultline::scenarios::Platform;
using google::protobuf::FieldDescriptor;

constexpr std::array kMarksOfRoot{".git", ".hg", ".jj", ".svn"};

bool Exists(const fs::path& path) {
  std::error_code ignored;
  return fs::exists(path, ignored);
}

fs::path Real(const fs::path& folder) {
  std::error_code ignored;
  return fs::weakly_canonical(fs::absolute(folder.empty() ? "." : folder, ignored), ignored);
}

// The folder and those above it, the nearest first. Any user may put a program into a shared folder such as /tmp, so
// the list ends below one.
std::vector<fs::path> OwnFoldersUpFrom(fs::path folder) {
  std::vector<fs::path> folders;
  for (std::error_code error; folder.has_relative_path(); folder = folder.parent_path()) {
    const fs::perms mode = fs::status(folder, error).permissions();
    if (!error && (mode & fs::perms::sticky_bit) != fs::perms::none) break;
    folders.push_back(folder);
  }
  return folders;
}

// The roots of the recorded checkout, and of the seed file's own.
struct Move {
  std::string from, to;

  // Replaces whole paths and their beginnings: /a and /a/sim, but neither /ab nor /x/a.
  [[nodiscard]] std::string Of(std::string text) const {
    const auto is_of_name = [](char c) {
      return absl::ascii_isalnum(c) || std::string_view("._-}").find(c) != std::string_view::npos;
    };
    for (std::size_t at = text.find(from); at != std::string::npos; at = text.find(from, at)) {
      const bool is_whole = (at == 0 || !is_of_name(text[at - 1])) && !is_of_name(text[at + from.size()]);
      if (is_whole) text.replace(at, from.size(), to);
      at += is_whole ? to.size() : 1;
    }
    return text;
  }

  void Apply(google::protobuf::Message& message) const {
    const google::protobuf::Reflection& reflection = *message.GetReflection();
    std::vector<const FieldDescriptor*> fields;
    reflection.ListFields(message, &fields);
    for (const FieldDescriptor* field : fields) {
      const bool is_text = field->type() == FieldDescriptor::TYPE_STRING;
      const bool is_block = field->type() == FieldDescriptor::TYPE_MESSAGE;
      if (!field->is_repeated()) {
        if (is_text) reflection.SetString(&message, field, Of(reflection.GetString(message, field)));
        if (is_block) Apply(*reflection.MutableMessage(&message, field));
        continue;
      }
      for (int i = 0; i < reflection.FieldSize(message, field); ++i) {
        if (is_text)
          reflection.SetRepeatedString(&message, field, i, Of(reflection.GetRepeatedString(message, field, i)));
        if (is_block) Apply(*reflection.MutableRepeatedMessage(&message, field, i));
      }
    }
  }
};

bool HasAnyProgram(const fs::path& folder, const Platform& platform) {
  const std::string beside = std::string(sim::programs::kScenarioFolder) + "/";
  return std::ranges::any_of(platform.files(), [&](const auto& file) {
    return file.path().starts_with(beside) && Exists(folder / file.path().substr(beside.size()));
  });
}

// A seed file may also lie in an unrelated repository. Two checkouts of one project share most names at their roots.
bool MayBeSameProject(const fs::path& recorded, const fs::path& root) {
  int balance = 0;
  std::error_code error;
  for (fs::directory_iterator entry(root, error), end; !error && entry != end; entry.increment(error)) {
    const std::string name = entry->path().filename();
    if (!name.starts_with('.')) balance += Exists(recorded / name) ? 1 : -1;
  }
  return balance > 0 || !Exists(recorded);
}

// Without a repository, a copy shows in that both trees have the seed file at the same place.
std::optional<Move> MoveOfCopy(const fs::path& recorded, const fs::path& seed) {
  for (const fs::path& to : OwnFoldersUpFrom(seed.parent_path())) {
    if (recorded.string().append("/").starts_with(to.string() + "/")) break;
    if (to == seed.parent_path()) continue;  // the file alone was copied
    for (const fs::path& from : OwnFoldersUpFrom(recorded)) {
      if (Exists(from / seed.lexically_relative(to))) return Move{from, to};
    }
  }
  return std::nullopt;
}

// Tries the ends of the recorded path below each folder above the seed file: for /a/sim, first a/sim, then sim, and
// then that folder itself.
std::optional<fs::path> SearchForPrograms(const Platform& platform, const fs::path& seed, const fs::path& root) {
  const fs::path recorded = fs::path(platform.scenario_folder()).relative_path();
  for (const fs::path& above : OwnFoldersUpFrom(seed.parent_path())) {
    for (auto first = recorded.begin();; ++first) {
      fs::path folder = above;
      for (auto name = first; name != recorded.end(); ++name) folder /= *name;
      if (HasAnyProgram(folder, platform)) return folder;
      if (first == recorded.end()) break;
    }
    if (above == root) break;
  }
  return std::nullopt;
}

}  // namespace
}  // namespace checkouts

std::filesystem::path CheckoutOf(const std::filesystem::path& folder) {
  for (const std::filesystem::path& above : checkouts::OwnFoldersUpFrom(checkouts::Real(folder))) {
    if (std::ranges::any_of(checkouts::kMarksOfRoot, [&](const char* mark) { return checkouts::Exists(above / mark); }))
      return above;
  }
  return {};
}

void MoveToOwnCheckout(faultline::scenarios::SeedFile& file, const std::string& path) {
  namespace fs = std::filesystem;
  constexpr std::size_t kLongestPath = 4096;
  const std::string recorded = file.platform().scenario_folder();
  std::string from = file.platform().checkout();
  if ((recorded.empty() && from.empty()) || recorded.size() > kLongestPath) return;
  const fs::path seed = checkouts::Real(fs::path(path).parent_path()) / fs::path(path).filename();
  const fs::path root = CheckoutOf(seed.parent_path());
  if (from.empty() && checkouts::Exists(recorded)) from = CheckoutOf(recorded);  // up to 0.2.0, none was recorded
  const std::optional<checkouts::Move> move =
      from.size() > 1 && !root.empty() && checkouts::MayBeSameProject(from, root)
          ? checkouts::Move{from, root}
          : checkouts::MoveOfCopy(recorded.empty() ? from : recorded, seed);
  checkouts::Platform& platform = *file.mutable_platform();
  if (move) {
    // A checkout may have the name of a node's own folder, such as /data, which the commands then mean.
    const auto is_named = [&](const auto& loaded) { return loaded.path().starts_with(move->from + "/"); };
    if (std::ranges::any_of(platform.files(), is_named) || move->from.rfind('/') > 0) {
      move->Apply(*file.mutable_scenario());
      if (file.has_search()) move->Apply(*file.mutable_search()->mutable_scenario());
    }
    // If this checkout has not built its programs, the run must fail, and must not take any others.
    move->Apply(platform);
  } else if (const auto found = checkouts::SearchForPrograms(platform, seed, root)) {
    platform.set_scenario_folder(found->string());
  }
}

}  // namespace scenarios
