#include "sim/programs/files/host.h"

#include <fcntl.h>
#include <unistd.h>

#include "absl/strings/match.h"
#include "protocols/core/check.h"
#include "sim/programs/report.h"

namespace sim::programs::files {
namespace {

constexpr std::size_t kMostAbsent = 65'536;
constexpr std::array kFoldersOfSystem{"/etc", "/lib", "/lib64", "/usr/lib", "/usr/lib64", "/usr/share", "/var"};

// The real permissions depend on the umask of the user who made the file.
mode_t ShownMode(const RootFile& file) {
  if (file.kind == RootFile::Kind::kLink) return S_IFLNK | 0777;
  if (file.kind == RootFile::Kind::kFolder) return S_IFDIR | 0755;
  return S_IFREG | (file.is_executable ? 0755 : 0644);
}

// The output of --junit, or the page of a run.
bool IsOwnReport(const RootFile& file) {
  constexpr std::uint64_t kHeadBytes = 512;
  const RealDescriptor real(open(file.contents.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY));
  const std::string head = real && S_ISREG(ShownMode(file)) ? real.Read({0, kHeadBytes}) : "";
  return absl::StrContains(head, R"(<testsuite name="faultline")") ||
         absl::StrContains(head, "<title>faultline</title>");
}

[[noreturn]] void PackLacks(const std::string& what) { throw Unsupported(what + kLackedByPack); }

}  // namespace

Host::Host(const Context& context, const MachinePlan& plan) : context_(context), plan_(plan) {
  if (!plan.scenario_folder.empty() && !plan.packed) scenario_.folder = machine_.Resolve(plan.scenario_folder);
}

bool Host::IsOfScenario(const std::string& path) const {
  return (plan_.packed ? !plan_.scenario_folder.empty() : !scenario_.folder.empty()) && LiesIn(path, kScenarioFolder);
}

std::pair<const Root&, std::string> Host::Locate(const std::string& path) const {
  if (!IsOfScenario(path)) return {plan_.root ? *plan_.root : machine_, path};
  if (plan_.packed) return {*plan_.packed, path};
  return {scenario_, path.substr(kScenarioFolder.size())};
}

// Python lists the folder of its script, and pytest searches all of it. So the files that runs leave there must not
// change the digest of a replay. A corpus even changes during a run.
bool Host::IsLeftByRuns(const Inode& folder, const std::string& name) const {
  if (folder.installed) return false;
  if (name.ends_with(".seed") || name == "__pycache__" ||
      (plan_.is_test && (name == ".pytest_cache" || name == "n0.log")))
    return true;
  if (plan_.packed) return false;
  const std::string path = Locate(PathBelow(folder.host_path, name)).second;
  if (name.ends_with(".pack")) return scenario_.Find(path.substr(0, path.rfind('.')) + ".seed").exists();
  if (plan_.is_test && (name.ends_with(".xml") || name.ends_with(".html"))) return IsOwnReport(scenario_.Find(path));
  const auto has = [&](const char* entry) { return scenario_.Find(path + "/" + entry).exists(); };
  return plan_.is_test && ((has("shards") && has("violations")) || has(kMarkOfExports));
}

InputUse Host::Use() const {
  return {core::ThisThreadsCheckContext().event + 1, plan_.node, context_.calls, CallName(context_.call_number),
          static_cast<std::uint16_t>(context_.digest.Finished().low)};
}

Input& Host::InputAt(const std::string& path) {
  const auto [root, within] = Locate(path);
  if (const auto known = inputs_.find({root.name, path}); known != inputs_.end()) return known->second;
  Input input{real_->Find(root, within), Use()};
  if (IsOfScenario(path)) input.file.modified = 0;  // each checkout has other times
  if (!input.file.exists() && ++absent_ > kMostAbsent) return unnoted_ = input;
  return inputs_[{root.name, path}] = std::move(input);
}

InodeRef Host::Find(Inode& folder, const std::string& name) {
  return IsLeftByRuns(folder, name) ? nullptr : Show(folder, name, PathBelow(folder.host_path, name));
}

InodeRef Host::Show(Inode& folder, const std::string& name, const std::string& path) {
  const RootFile& file = InputAt(path).file;
  if (file.kind == RootFile::Kind::kUnknown) PackLacks("looks for " + path);
  if (!file.exists()) return nullptr;
  InodeRef inode = MakeReadOnly(Store::kHost, ShownMode(file), folder, name);
  inode->host_path = path;
  inode->host_contents = file.contents;
  inode->host_size = file.size;
  inode->text = file.target;
  inode->installed = !IsOfScenario(path);
  if (inode->is_regular() && inode->installed) {
    const std::chrono::seconds time(std::clamp<std::int64_t>(file.modified, 0, UINT32_MAX));
    inode->accessed = inode->modified = inode->changed = time;
  }
  folder.SetEntry(name, inode);
  return inode;
}

std::map<std::string, mode_t> Host::List(const Inode& folder) {
  Input& input = InputAt(folder.host_path);
  if (!input.read) input.read = Use();
  if (!input.file.listing) {
    const auto [root, within] = Locate(folder.host_path);
    if (root.is_packed) PackLacks("needs the listing of " + folder.host_path);
    input.file.listing = root.List(within);
    std::erase_if(*input.file.listing, [&](const auto& entry) { return IsLeftByRuns(folder, entry.first); });
  }
  std::map<std::string, mode_t> types;
  for (const auto& [name, kind] : *input.file.listing) types[name] = ShownMode({kind});
  return types;
}

std::string Host::Resolve(const std::string& path) {
  return ResolveLinks(path, [this](const std::string& plain) { return InputAt(plain).file; });
}

bool Host::IsFolder(const std::string& path) {
  const std::string resolved = Resolve(path);
  return !resolved.empty() && InputAt(resolved).file.kind == RootFile::Kind::kFolder;
}

int Host::Open(const Inode& file) {
  std::size_t place = 0;
  while (place + 1 < opened_.size() && opened_[place].path != file.host_contents) ++place;
  if (file.host_contents.empty() || opened_[place].path != file.host_contents) {
    Input& input = InputAt(file.host_path);
    if (input.file.is_forbidden) return -EACCES;
    if (file.host_contents.empty()) PackLacks("reads " + file.host_path);
    RealDescriptor descriptor(
        open(file.host_contents.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY));
    input.file.is_forbidden = !descriptor && errno == EACCES;
    if (input.file.is_forbidden) return -EACCES;
    if (!descriptor) RealFailure("open " + file.host_contents);
    real_->Keep(file, descriptor);
    opened_[place] = {file.host_contents, std::move(descriptor)};
  }
  for (; place > 0; --place) std::swap(opened_[place], opened_[place - 1]);
  return opened_.front().descriptor.fd();
}

std::string Host::Read(const Inode& file, Range range) {
  range = range.Within({0, file.host_size});
  if (range.empty()) return {};
  if (const std::string* kept = real_->BytesOf(file))
    return kept->substr(std::min<std::uint64_t>(range.begin, kept->size()), range.size());
  if (Open(file) < 0) RealFailure("open " + file.host_contents);
  return opened_.front().descriptor.Read(range);
}

void Host::NoteOpened(const Inode& file) {
  Input& input = InputAt(file.host_path);
  if (input.read) return;
  input.read = Use();
  context_.hardware.OnOpened(file.host_path, file.host_contents);
  const bool is_beside = !plan_.root && !scenario_.folder.empty() && LiesIn(file.host_path, scenario_.folder);
  const auto lies_in = [&](const char* folder) { return LiesIn(file.host_path, folder); };
  const bool is_of_application =
      plan_.root && !plan_.root->name.empty() && std::ranges::none_of(kFoldersOfSystem, lies_in);
  const bool is_named =
      !context_.settings.quirks.shows_real_machine && std::ranges::count(plan_.command, file.host_path) > 0;
  input.is_code = is_beside || is_of_application || is_named || IsOfScenario(file.host_path);
  for (const std::string_view end : {".jar", ".class", "/lib/modules", ".py", ".pyc", ".zip", ".js", ".mjs", ".cjs",
                                     ".wasm", ".rb", ".pl", ".pm", ".lua", ".sh", ".beam", ".dll"}) {
    if (file.host_path.ends_with(end)) input.is_code = true;
  }
}

void Host::NoteMapped(const Inode& file) {
  mapped_names_[file.host_contents] = file.host_path;
  Input& input = InputAt(file.host_path);
  input.is_code = input.is_code || Read(file, {0, kElfMagic.size()}) == kElfMagic;
}

std::string Host::NameOf(const std::string& real_path) const {
  if (context_.settings.quirks.shows_real_machine && !scenario_.folder.empty() && LiesIn(real_path, scenario_.folder))
    return std::string(kScenarioFolder) + real_path.substr(scenario_.folder.size());
  const auto mapped = mapped_names_.find(real_path);
  return mapped == mapped_names_.end() ? real_path : mapped->second;
}

bool Host::HasRealTarget(const Inode& link) const {
  return !plan_.packed && IsOfScenario(link.host_path) &&
         machine_.Follow(scenario_.folder + Locate(link.host_path).second).exists();
}

}  // namespace sim::programs::files
